# The short form of `./run-tests packages`.
add_test(NAME install_into_prefix COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_install.py ${CMAKE_BINARY_DIR})
set_tests_properties(install_into_prefix PROPERTIES LABELS contract TIMEOUT 600)
