# The short test of the Helm chart. `./run-tests kubernetes` runs the long ones.
add_test(NAME integration_helm_chart COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_chart.py)
set_tests_properties(integration_helm_chart PROPERTIES LABELS integration TIMEOUT 900 SKIP_RETURN_CODE 77
  ENVIRONMENT "COUNTERSIGN_BUILD=${CMAKE_BINARY_DIR};COUNTERSIGN_DEPS=${CMAKE_SOURCE_DIR}/.run/deps")
