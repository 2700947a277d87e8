# Each box of ARCHITECTURE.md is a library of its own; the order is bottom up.
foreach(part base port yaml crypto webauthn model codec summary tlog trust config evidence publish format plan authenticode detached signature digest
        sandbox service adapter api_client store connections topics doctor proof inspect audit)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
