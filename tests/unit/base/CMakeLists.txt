cs_test(test_base SOURCES test_base.c DEPS cs_base cs_harness)
cs_test(test_atomic_output SOURCES test_atomic_output.c DEPS cs_base cs_harness PACKAGES Threads::Threads)
cs_test(test_metric SOURCES test_metric.c DEPS cs_base cs_harness)
cs_test(test_trace SOURCES test_trace.c DEPS cs_base cs_harness)
