# Installs what the servers need besides their programs: data files, systemd units, manual pages and the manual.
# lib/base/install_paths.h describes the layout.
set(deploy ${CMAKE_SOURCE_DIR}/deploy)
set(modes FILE_PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)

# The build tree gets the same share/countersign as an installation, as links, so that the options' defaults work in both.
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/share/countersign)
foreach(source web/dist deploy/sql deploy/kafka deploy/prometheus deploy/grafana deploy/examples)
  string(REGEX REPLACE "^deploy/|/dist$" "" name ${source})
  file(CREATE_LINK ${CMAKE_SOURCE_DIR}/${source} ${CMAKE_BINARY_DIR}/share/countersign/${name} SYMBOLIC)
  if(name STREQUAL web)
    install(CODE "if(NOT EXISTS \"${CMAKE_SOURCE_DIR}/web/dist/app.html\")
                    message(FATAL_ERROR \"The web pages are not built; run deploy/dev/pages, and install again\")
                  endif()")
  endif()
  install(DIRECTORY ${CMAKE_SOURCE_DIR}/${source}/ DESTINATION share/countersign/${name} ${modes})
endforeach()
install(DIRECTORY ${deploy}/systemd/examples/ DESTINATION share/countersign/examples/systemd ${modes})
install(FILES ${deploy}/stunnel/redis.conf DESTINATION share/countersign/examples/stunnel)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/docs/ DESTINATION share/doc/countersign/manual ${modes}
        FILES_MATCHING PATTERN *.md PATTERN *.png PATTERN *.yaml PATTERN __pycache__ EXCLUDE)

# The units name programs under /usr. `cmake --install --prefix` chooses the real prefix, so it is replaced at that time.
install(CODE "set(units \"${deploy}/systemd\")")
install(CODE [[
  file(GLOB names RELATIVE "${units}" "${units}/*.service" "${units}/*.timer" "${units}/*.target")
  cmake_path(ABSOLUTE_PATH CMAKE_INSTALL_PREFIX OUTPUT_VARIABLE prefix)
  foreach(name ${names})
    file(INSTALL "${units}/${name}" DESTINATION "${prefix}/lib/systemd/system" TYPE FILE)
    file(READ "${units}/${name}" text)
    string(REPLACE "ExecStart=/usr/" "ExecStart=${prefix}/" text "${text}")
    file(WRITE "$ENV{DESTDIR}${prefix}/lib/systemd/system/${name}" "${text}")
  endforeach()
]])
install(DIRECTORY ${deploy}/systemd/sysusers.d ${deploy}/systemd/tmpfiles.d DESTINATION lib ${modes})
install(PROGRAMS ${deploy}/systemd/scheduled-backup DESTINATION libexec/countersign)

# cli/CMakeLists.txt writes the manual pages of countersign. The other programs' pages come from their --help.
get_property(programs GLOBAL PROPERTY CS_INSTALLED_PROGRAMS)
set(pages ${CMAKE_BINARY_DIR}/man)
add_custom_command(OUTPUT ${pages}/man8/countersign-gateway.8.gz
  COMMAND python3 ${CMAKE_CURRENT_LIST_DIR}/man_pages.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} ${pages} ${CS_VERSION}
  DEPENDS ${programs} ${CMAKE_CURRENT_LIST_DIR}/man_pages.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/countersign-backup
  COMMENT "Writing the servers' manual pages"
  VERBATIM)
add_custom_target(server-man-pages ALL DEPENDS ${pages}/man8/countersign-gateway.8.gz)
install(DIRECTORY ${pages}/ DESTINATION share/man ${modes})

# Builds everything that is installed, except the web pages.
add_custom_target(product)
add_dependencies(product cli server-man-pages)
