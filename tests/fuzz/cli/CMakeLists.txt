cs_fuzzer(fuzz_args SOURCES fuzz_args.c ${CMAKE_SOURCE_DIR}/cli/args.c DEPS cs_base
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-args)
target_include_directories(fuzz_args PRIVATE ${CMAKE_SOURCE_DIR}/cli)
cs_fuzzer(fuzz_scrape SOURCES fuzz_scrape.c DEPS cli_scrape cs_base
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-scrape)
target_include_directories(fuzz_scrape PRIVATE ${CMAKE_SOURCE_DIR}/cli)
cs_fuzzer(fuzz_script_text SOURCES fuzz_script_text.c ${CMAKE_SOURCE_DIR}/cli/artifact/script_text.c DEPS cs_format cs_base PACKAGES PkgConfig::JANSSON
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-script-text)
target_include_directories(fuzz_script_text PRIVATE ${CMAKE_SOURCE_DIR}/cli)
cs_fuzzer(fuzz_teamcity SOURCES fuzz_teamcity.c DEPS cli_build cs_base
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-teamcity)
target_include_directories(fuzz_teamcity PRIVATE ${CMAKE_SOURCE_DIR}/cli)
