# ctest labels: unit, contract, fuzz (corpus replay), lint, integration, interop, e2e, attack, faults. ./run-tests LABEL runs one.
add_subdirectory(harness)
add_subdirectory(shim)
add_subdirectory(fake)
foreach(part unit contract fuzz integration interop e2e attack faults aged model monitoring packages kubernetes lint)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
