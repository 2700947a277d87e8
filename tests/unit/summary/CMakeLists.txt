# Other tests also use these manifests, for mails and for the gateway's responses.
cs_library(archive_example SOURCES archive.c DEPS cs_codec cs_proto)
target_include_directories(archive_example PUBLIC ${CMAKE_SOURCE_DIR}/tests)
cs_test(test_summary SOURCES test_summary.c DEPS archive_example cs_summary cs_harness cs_base)
