# Loads the module's scripts. All files are ASCII and use only features of Windows PowerShell 5.1 and .NET Framework 4.6.2.
# SPDX-License-Identifier: Apache-2.0
Set-StrictMode -Version 1 # members that an answer leaves out are $null
$ErrorActionPreference = 'Stop'

$script:OnFramework = $PSVersionTable.PSEdition -eq 'Desktop'
if ($script:OnFramework) {
    Add-Type -AssemblyName System.Net.Http, System.Net.Http.WebRequest
}
$script:Calls = ([IO.File]::ReadAllText([IO.Path]::Combine($PSScriptRoot, 'requests.json')) | ConvertFrom-Json).calls

foreach ($folder in 'Private', 'Public') {
    foreach ($file in [IO.Directory]::GetFiles([IO.Path]::Combine($PSScriptRoot, $folder), '*.ps1')) {
        . $file
    }
}
Export-ModuleMember -Function Submit-SigningRequest, Get-SignedArtifact
