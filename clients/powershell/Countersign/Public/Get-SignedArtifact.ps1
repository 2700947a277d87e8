# Defines the command Get-SignedArtifact.
# SPDX-License-Identifier: Apache-2.0

function Get-SignedArtifact {
    <#
    .SYNOPSIS
    Waits for a signing request, and saves its signed file.

    .DESCRIPTION
    The file appears whole, with the SHA-256 that the gateway says, or not at all.

    Every failure ends the calling script. Its FullyQualifiedErrorId is a stable code, its TargetObject the request's id.

    .EXAMPLE
    Get-SignedArtifact -SigningRequestId $id -OutputArtifactPath signed/app.exe -Force

    .LINK
    Submit-SigningRequest
    #>
    [CmdletBinding(PositionalBinding = $false)]
    param(
        # What Submit-SigningRequest has returned.
        [string] $SigningRequestId,
        # Where the signed file goes.
        $OutputArtifactPath,
        # Replaces a file that is there.
        [switch] $Force,
        # How long the signature is waited for.
        [int] $WaitForCompletionTimeoutInSeconds = 600,
        # The gateway, with or without /Api. Default: COUNTERSIGN_URL.
        [string] $ApiUrl,
        # Default: COUNTERSIGN_ORGANIZATION_ID.
        [string] $OrganizationId,
        # A string or a SecureString. Default: COUNTERSIGN_TOKEN.
        [Alias('CIUserToken')] $ApiToken,
        # For a gateway or proxy that asks for one; with its private key.
        [Security.Cryptography.X509Certificates.X509Certificate2] $ClientCertificate,
        # How long one call is tried again while the gateway is away or busy.
        [int] $ServiceUnavailableTimeoutInSeconds = 600,
        # How long the download may stand still before it is tried again.
        [int] $UploadAndDownloadRequestTimeoutInSeconds = 300
    )
    $ErrorActionPreference = 'Stop'
    $connection = $id = $null
    try {
        $connection = Open-Connection (Get-Given $PSCmdlet)
        $id = ConvertTo-Id $SigningRequestId 'SigningRequestId'
        $output = Resolve-Output $OutputArtifactPath $Force
        $status = Wait-Request $connection $id $WaitForCompletionTimeoutInSeconds ([Diagnostics.Stopwatch]::StartNew())
        Assert-Completed $status
        Save-SignedFile $connection $status $output $Force
    } catch {
        throw (ConvertTo-ErrorRecord $_.Exception $id)
    } finally {
        if ($connection) { $connection.Client.Dispose() }
    }
}
