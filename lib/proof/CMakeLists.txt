# Reads, writes and verifies proof files and receipts.
cs_library(cs_proof SOURCES file.c check.c DEPS cs_base cs_tlog cs_trust cs_proto PACKAGES PkgConfig::JANSSON)
