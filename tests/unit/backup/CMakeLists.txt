add_test(NAME test_backup_credentials COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_credentials.py)
set_tests_properties(test_backup_credentials PROPERTIES LABELS unit TIMEOUT 300)
add_test(NAME test_backup_owners COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_owners.py)
set_tests_properties(test_backup_owners PROPERTIES LABELS unit TIMEOUT 300)
