# Which build this is, and the request that it has made before.
# SPDX-License-Identifier: Apache-2.0

# As in cli/build_key.c: the first variable is there in this system alone, the second one tells its builds apart, none counts attempts.
$script:BuildSystems = @(
    'GITHUB_ACTIONS GITHUB_RUN_ID GITHUB_SERVER_URL GITHUB_REPOSITORY GITHUB_JOB'
    'GITLAB_CI CI_PIPELINE_ID CI_SERVER_URL CI_PROJECT_ID CI_JOB_NAME'
    'TF_BUILD BUILD_BUILDID SYSTEM_COLLECTIONURI SYSTEM_TEAMPROJECTID RELEASE_RELEASEID SYSTEM_STAGENAME SYSTEM_PHASENAME SYSTEM_JOBNAME'
    'TEAMCITY_VERSION BUILD_NUMBER TEAMCITY_PROJECT_NAME TEAMCITY_BUILDCONF_NAME BUILD_URL'
    'JENKINS_HOME BUILD_NUMBER JENKINS_URL JOB_NAME'
    'CI_SYSTEM_NAME CI_COMMIT_SHA CI_REPO_URL CI_COMMIT_REF CI_PIPELINE_EVENT CI_WORKFLOW_NAME CI_STEP_NAME'
)
$script:MostRequests = 1000

# Nothing outside a build.
function Get-BuildName {
    if ($env:COUNTERSIGN_BUILD_NAME) { return $env:COUNTERSIGN_BUILD_NAME }
    foreach ($system in $script:BuildSystems) {
        $names = $system.Split(' ')
        $facts = foreach ($name in $names) { "$([Environment]::GetEnvironmentVariable($name))" }
        if ($facts[0] -and $facts[1]) { return (@($names[0]) + $facts[1..($facts.Count - 1)]) -join "`n" }
    }
}

function Get-Sha256([IO.Stream] $Stream) {
    $hash = [Security.Cryptography.SHA256]::Create()
    try { [BitConverter]::ToString($hash.ComputeHash($Stream)).Replace('-', '').ToLowerInvariant() } finally { $hash.Dispose() }
}

# A file counts by name and content: agents differ in their directories.
function Get-PartText([hashtable] $Part) {
    if (-not $Part.Path) { return $Part.Text }
    $stream = [IO.FileStream]::new($Part.Path, 'Open', 'Read', 'Read', 1MB)
    try { "$(Get-Sha256 $stream) $([IO.Path]::GetFileName($Part.Path))" } finally { $stream.Dispose() }
}

# A digest of the build and of everything that is sent, but for the way to a linked file: its credentials change from one attempt to the next.
function Get-BuildKey([string] $BuildName, $Call, [hashtable] $Values) {
    $lasting = $Values.Clone()
    $lasting.Link = $lasting.LinkHeaders = $null
    $texts = @($BuildName, $Call.path) + @(foreach ($part in Get-Parts $Call $lasting) { $part.Name; Get-PartText $part })
    $joined = -join $(foreach ($text in $texts) { "$($text.Length):$text" })
    Get-Sha256 ([IO.MemoryStream]::new([Text.Encoding]::UTF8.GetBytes($joined)))
}

# The gateway looks by project and artifact configuration, and a resubmission leaves those to its original.
function Get-RepeatValues($Connection, [hashtable] $Values) {
    $asked = $Values.Clone()
    if (-not $Values.Original) { return $asked }
    $original = Invoke-Call $Connection 'status' @{ RequestId = $Values.Original }
    $inherited = 'ProjectSlug', 'ArtifactConfigurationSlug'
    if ($Values.SigningPolicyId) { $inherited = 'ArtifactConfigurationId' }
    foreach ($name in $inherited) {
        if (-not $asked[$name]) { $asked[$name] = $original.$name }
    }
    $asked
}

# The request of this build that still counts. Without one, $Values.Key becomes the build's first key under which there is nothing.
function Find-EarlierRequest($Connection, $Call, [hashtable] $Values, [string] $BuildName) {
    $key = Get-BuildKey $BuildName $Call $Values
    $asked = Get-RepeatValues $Connection $Values
    for ($n = 0; $n -lt $script:MostRequests; $n++) {
        $Values.Key = $asked.Key = "$key-$n"
        $known = Invoke-Call $Connection 'repeat' $asked
        if (-not $known.found) { return $null }
        if ($known.current) { return $known }
    }
    throw (New-Failure 'build.exhausted' "This build has submitted the same $script:MostRequests times, and no request came to anything: start a new build.")
}
