# spin searches a model of one request's life cycle. Use `run --quick` with every build, and `run` without arguments
# occasionally.
add_test(NAME model COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --quick)
set_tests_properties(model PROPERTIES LABELS faults TIMEOUT 1200)
# Checks that the model matches the code: its transitions must be those of the scheduler's table.
add_executable(model_table table.c)
cs_common(model_table)
set_target_properties(model_table PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests-bin)
target_include_directories(model_table PRIVATE ${CMAKE_SOURCE_DIR}/scheduler)
target_link_libraries(model_table PRIVATE cs_scheduler_core)
add_test(NAME model_transitions COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/transitions.py
  ${CMAKE_CURRENT_SOURCE_DIR}/countersign.pml $<TARGET_FILE:model_table>)
set_tests_properties(model_transitions PROPERTIES LABELS faults TIMEOUT 300)
