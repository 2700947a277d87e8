# Defines the command Submit-SigningRequest.
# SPDX-License-Identifier: Apache-2.0

function Submit-SigningRequest {
    <#
    .SYNOPSIS
    Has a file signed, and returns the id of the signing request.

    .DESCRIPTION
    Sends a file or a link to it, or names an earlier request whose file is to be signed under another policy. With -WaitForCompletion it waits and
    saves the signed file; without it, Get-SignedArtifact does that later. A build that runs again finds the request that it has made.

    Every failure ends the calling script. Its FullyQualifiedErrorId is a stable code, its TargetObject the request's id once there is one.

    .EXAMPLE
    Submit-SigningRequest -InputArtifactPath app.exe -ProjectSlug hello -SigningPolicySlug test-signing -WaitForCompletion -OutputArtifactPath signed/app.exe -Force

    .LINK
    Get-SignedArtifact
    #>
    [CmdletBinding(PositionalBinding = $false)]
    [OutputType([string])]
    param(
        # The file to sign: a path without wildcards, or what Get-Item returns.
        $InputArtifactPath,
        # Instead of a file: an https address from which the gateway fetches it.
        [string] $ArtifactRetrievalLink,
        # What the linked file is called.
        [string] $ArtifactRetrievalLinkFileName,
        # Its SHA-256, as Get-FileHash says it. The gateway needs it.
        [string] $ArtifactRetrievalLinkSha256Hash,
        # Headers that the gateway sends when it fetches the file.
        [Collections.IDictionary] $ArtifactRetrievalLinkHttpHeaders,
        # Signs the file of -OriginalSigningRequestId once more.
        [switch] $Resubmit,
        # The request whose file, origin and parameters -Resubmit takes.
        [string] $OriginalSigningRequestId,
        # The project. Default: COUNTERSIGN_PROJECT.
        [string] $ProjectSlug,
        # One of its signing policies. Default: COUNTERSIGN_POLICY.
        [string] $SigningPolicySlug,
        # One of its artifact configurations. Default: the project's own.
        [string] $ArtifactConfigurationSlug,
        # The signing policy by id, instead of all slugs.
        [string] $SigningPolicyId,
        # The artifact configuration by id, with -SigningPolicyId.
        [string] $ArtifactConfigurationId,
        # A text for those who approve.
        [string] $Description,
        # Values for the parameters of the artifact configuration.
        [Collections.IDictionary] $Parameters,
        # Where the file comes from, in nested tables or with dotted names: RepositoryData.CommitId, BuildData.Url, BuildData.BuildSettingsFile ('@path') and so on.
        [Collections.IDictionary] $Origin,
        # Names this build, so that another attempt finds its request. Default: COUNTERSIGN_BUILD_NAME, or what the CI system's variables say.
        [string] $BuildName,
        # Waits for the signature and saves the signed file.
        [switch] $WaitForCompletion,
        # Where the signed file goes. Default: app.signed.exe beside app.exe.
        $OutputArtifactPath,
        # Replaces a file that is there.
        [switch] $Force,
        # How long the signature is waited for.
        [int] $WaitForCompletionTimeoutInSeconds = 600,
        # When the gateway cancels a request that is not finished; 0: only the policy's times hold. Default: as long as is waited, if it is.
        [Nullable[int]] $CancellationTimeoutInSeconds,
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
        # How long an upload or download may stand still before it is tried again.
        [int] $UploadAndDownloadRequestTimeoutInSeconds = 300
    )
    $ErrorActionPreference = 'Stop'
    $given = Get-Given $PSCmdlet
    $connection = $request = $null
    try {
        $connection = Open-Connection $given
        $values = Get-Submission $given
        $output = Get-SubmissionOutput $given $values.Artifact
        $request = Send-Submission $connection $values $BuildName
        if ($WaitForCompletion) {
            $clock = [Diagnostics.Stopwatch]::StartNew()
            $status = Wait-Request $connection $request.Id $WaitForCompletionTimeoutInSeconds $clock
            if ($request.Earlier -and $status.failure.code -eq 'request.timeout' -and $clock.Elapsed.TotalSeconds -lt $WaitForCompletionTimeoutInSeconds) {
                # The timeout that expired belonged to the previous attempt.
                $request = Send-Submission $connection $values $BuildName
                $status = Wait-Request $connection $request.Id $WaitForCompletionTimeoutInSeconds $clock
            }
            Assert-Completed $status
            Save-SignedFile $connection $status $output $Force
        }
    } catch {
        throw (ConvertTo-ErrorRecord $_.Exception $request.Id)
    } finally {
        if ($connection) { $connection.Client.Dispose() }
    }
    $request.Id
}
