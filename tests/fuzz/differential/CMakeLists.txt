# Compares our results with third-party programs, one process per file. This is slower than a fuzz target, but they do
# not share our mistakes. tests/interop compares the log with Go's.
# CTest uses one fixed seed. `./run-tests fuzz --seconds N` runs both comparisons with a new seed each time
# (tests/fuzz/run).
add_executable(pe_digest pe_digest.c)
set_target_properties(pe_digest PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
cs_common(pe_digest)
target_link_libraries(pe_digest PRIVATE cs_format cs_digest)
add_dependencies(fuzzers pe_digest tlog_tool)
add_test(NAME fuzz_pe_against_osslsigncode COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/pe_against_osslsigncode.py $<TARGET_FILE:pe_digest>)
set_tests_properties(fuzz_pe_against_osslsigncode PROPERTIES LABELS fuzz TIMEOUT 300)
