# The files web/tests/*.test.js, which test pages in Chromium against a stand-in gateway. They need node, npm and chromium.
file(GLOB web_tests CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/web/tests/*.test.js)
foreach(file ${web_tests})
  get_filename_component(name ${file} NAME_WE)
  add_test(NAME web-${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${CMAKE_SOURCE_DIR}/web ${file})
  set_tests_properties(web-${name} PROPERTIES LABELS "web" TIMEOUT 900 RESOURCE_LOCK chromium COST 950)
endforeach()
