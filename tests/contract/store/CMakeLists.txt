add_test(NAME contract_store_move COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_move.py)
set_tests_properties(contract_store_move PROPERTIES LABELS contract TIMEOUT 600 ENVIRONMENT "COUNTERSIGN_BUILD=${CMAKE_BINARY_DIR}")
