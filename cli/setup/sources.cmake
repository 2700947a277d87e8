# Adds `countersign setup` to countersign-admin.
set(setup_sources authority bundle bundle_write child context health_ports install kubernetes organization registry roles servers settings site site_check steps units)
list(TRANSFORM setup_sources REPLACE ".+" "setup/\\0.c")
target_sources(countersign-admin PRIVATE ${setup_sources})
target_link_libraries(countersign-admin PRIVATE cs_yaml)
