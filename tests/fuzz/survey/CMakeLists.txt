cs_fuzzer(fuzz_survey SOURCES fuzz_survey.c DEPS cs_summary cs_base
  CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus-survey)
