# Countersign: five daemons, one command line, one build.
cmake_minimum_required(VERSION 3.25)
project(countersign VERSION 0.3.0 LANGUAGES C)
set(CS_VERSION ${PROJECT_VERSION}-dev) # What the programs report. A release has no suffix.

set(CMAKE_C_STANDARD 17)
set(CMAKE_C_EXTENSIONS ON)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)

option(CS_SANITIZE_ADDRESS "AddressSanitizer, UndefinedBehaviorSanitizer and LeakSanitizer" OFF)
option(CS_SANITIZE_THREAD "ThreadSanitizer" OFF)
option(CS_FUZZ "libFuzzer targets (needs clang)" OFF)
option(CS_TEST_BUILD "Guards can be taken out with CS_GUARD_OFF; never for production" OFF)
option(CS_WITH_TESTS "Also build the tests and benchmarks" ON)
option(CS_CLI_ONLY "Only what a build agent needs (component cli): no servers, no tests" OFF)

include(CountersignFlags)
include(CountersignTargets)
include(CountersignDependencies)
enable_testing()

# What `cmake --install build --component cli` installs; a client adds its targets to it.
add_custom_target(cli)
include(CountersignPackages)

if(CS_CLI_ONLY)
  foreach(part lib/base lib/crypto lib/digest lib/adapter/curl lib/api_client)
    add_subdirectory(${part} EXCLUDE_FROM_ALL)
  endforeach()
else()
  add_subdirectory(proto)
  add_subdirectory(lib)
endif()
set(parts cli clients/pkcs11 clients/powershell)
if(NOT CS_CLI_ONLY)
  list(APPEND parts gateway scheduler signer notifier auditor deploy/tools/backup deploy/tools/topics deploy/tools/migrate
       deploy/tools/recover deploy/dev/tsa)
  if(CS_WITH_TESTS)
    list(APPEND parts tests bench)
  endif()
endif()
foreach(part ${parts})
  if(EXISTS ${CMAKE_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
