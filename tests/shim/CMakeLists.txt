# This PKCS #11 module for tests wraps another one; see pkcs11_shim.c.
add_library(pkcs11_shim MODULE pkcs11_shim.c)
cs_common(pkcs11_shim)
set_target_properties(pkcs11_shim PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_compile_options(pkcs11_shim PRIVATE -fPIC) # after the -fPIE of programs
target_link_libraries(pkcs11_shim PRIVATE PkgConfig::P11KIT dl)
# This library shifts the wall clock of one process; see clock_shim.c.
add_library(clock_shim MODULE clock_shim.c)
cs_common(clock_shim)
set_target_properties(clock_shim PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_compile_options(clock_shim PRIVATE -fPIC)
target_link_libraries(clock_shim PRIVATE dl)
