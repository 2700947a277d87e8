# Installs the PowerShell module, which needs no build step.
install(DIRECTORY Countersign DESTINATION share/powershell/Modules COMPONENT cli)
