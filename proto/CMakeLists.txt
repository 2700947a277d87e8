# Generated C lives in the build tree, compiled without our warnings and included as system headers.
set(CS_PROTOS accounts activity audit commands common config envelope events evidence files jobs leases notices results
    signer_internal store trust)
set(generated)
foreach(name ${CS_PROTOS})
  if(NOT EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${name}.proto)
    continue()
  endif()
  set(out ${CMAKE_CURRENT_BINARY_DIR}/gen/proto/${name}.pb-c)
  add_custom_command(
    OUTPUT ${out}.c ${out}.h
    COMMAND ${CMAKE_COMMAND} -E make_directory ${CMAKE_CURRENT_BINARY_DIR}/gen/proto
    COMMAND protoc-c --c_out=${CMAKE_CURRENT_BINARY_DIR}/gen/proto
            --proto_path=${CMAKE_CURRENT_SOURCE_DIR} ${name}.proto
    # The generated initialisers cast const away in our files; the detour keeps -Wcast-qual quiet.
    COMMAND sed -i "s/(char \\*)protobuf_c_empty_string/(char *)(uintptr_t)protobuf_c_empty_string/g"
            ${out}.h ${out}.c
    DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${name}.proto
    VERBATIM)
  list(APPEND generated ${out}.c ${out}.h)
endforeach()
add_library(cs_proto STATIC ${generated})
target_compile_options(cs_proto PRIVATE -O2 -g -fPIE ${CS_SANITIZERS})
target_include_directories(cs_proto SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR}/gen
                           ${CMAKE_CURRENT_BINARY_DIR}/gen/proto)
target_link_libraries(cs_proto PUBLIC PkgConfig::PROTOBUFC)
