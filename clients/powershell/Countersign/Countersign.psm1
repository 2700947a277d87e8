# Puts the module together. All of it is ASCII, and uses only what Windows PowerShell 5.1 and .NET Framework 4.6.2 have.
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
