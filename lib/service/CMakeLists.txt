cs_library(cs_service SOURCES common_file.c doctor.c file.c health.c operator_file.c options.c privileges.c service.c
  DEPS cs_base cs_curl cs_otlp cs_yaml
  PACKAGES PkgConfig::JANSSON PkgConfig::MICROHTTPD PkgConfig::SYSTEMD Threads::Threads)

# To report a misspelled option in common.yaml, a program needs the option names of all programs.
# The configuration reference lists them, and lint_references keeps it current.
set(reference ${PROJECT_SOURCE_DIR}/docs/reference/configuration.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${reference})
file(READ ${reference} page)
string(REGEX MATCHALL "\n\\| `[a-z0-9_.]+`" names "${page}")
list(TRANSFORM names REPLACE "\n\\| `(.*)`" "\"\\1\"")
list(REMOVE_DUPLICATES names)
list(JOIN names ",\n" names)
file(CONFIGURE OUTPUT generated/option_names.h
  CONTENT "#pragma once\nstatic const char *const option_names[] = {\n${names}};\n")
target_include_directories(cs_service PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
