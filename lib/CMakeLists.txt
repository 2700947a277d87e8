# Each box of ARCHITECTURE.md is a library of its own; the order is bottom up.
foreach(part base yaml crypto model codec survey tlog trust config evidence publish format plan authenticode detached signature digest
        sandbox service adapter registry cluster links topics proof webhook_key)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
