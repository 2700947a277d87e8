configure_file(backup.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/countersign-backup COPYONLY)
install(PROGRAMS backup.py DESTINATION bin RENAME countersign-backup)
