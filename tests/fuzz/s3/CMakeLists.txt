cs_fuzzer(fuzz_s3_response SOURCES fuzz_s3_response.c DEPS cs_s3 CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus)
