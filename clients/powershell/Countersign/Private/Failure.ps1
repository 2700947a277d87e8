# Failures: exceptions with a stable code inside the module, error records outside.
# SPDX-License-Identifier: Apache-2.0

function New-Failure([string] $Code, [string] $Message) {
    $failure = [InvalidOperationException]::new($Message)
    $failure.Data['Code'] = $Code
    $failure
}

# One that another try may cure. $After: the seconds that the gateway asks for, 0 when nobody says.
function New-PassingFailure([string] $Code, [string] $Message, [int] $After = 0) {
    $failure = New-Failure $Code $Message
    $failure.Data['RetryAfter'] = $After
    $failure
}

# The innermost exception names the cause; the others say that there was one.
function Get-Cause([Exception] $Exception) {
    while ($Exception.InnerException) { $Exception = $Exception.InnerException }
    $Exception.Message.TrimEnd('.')
}

# What the commands throw. Unlike ThrowTerminatingError, 'throw' ends the calling script whatever its $ErrorActionPreference is.
function ConvertTo-ErrorRecord([Exception] $Exception, [string] $RequestId) {
    $code = $Exception.Data['Code']
    if (-not $code) { $code = 'unexpected' }
    [Management.Automation.ErrorRecord]::new($Exception, $code, [Management.Automation.ErrorCategory]::InvalidOperation, $RequestId)
}
