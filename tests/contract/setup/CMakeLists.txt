# Tests `countersign setup`: without servers (bundles.py), and against a private Kafka, MariaDB and Redis (installs.py).
function(setup_test name file labels)
  add_test(NAME setup_${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${file} $<TARGET_FILE_DIR:countersign> ${ARGN})
  set_tests_properties(setup_${name} PROPERTIES LABELS "${labels}" TIMEOUT 900)
endfunction()
setup_test(bundles bundles.py contract)
setup_test(starts_an_installation installs.py contract Installs.test_starts_an_installation)
setup_test(installs_a_single_host_with_tls_and_acls installs.py "contract;long" Installs.test_installs_a_single_host_with_tls_and_acls)
setup_test(prints_commands_for_sasl_and_foreign_servers installs.py "contract;long" Installs.test_prints_commands_for_sasl_and_foreign_servers)
