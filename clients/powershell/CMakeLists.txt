# The PowerShell module: nothing to build.
install(DIRECTORY Countersign DESTINATION share/powershell/Modules COMPONENT cli)
