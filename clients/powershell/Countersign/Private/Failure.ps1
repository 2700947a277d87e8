# Represents failures as exceptions with a stable code inside the module, and as error records outside it.
# SPDX-License-Identifier: Apache-2.0

function New-Failure([string] $Code, [string] $Message) {
    $failure = [InvalidOperationException]::new($Message)
    $failure.Data['Code'] = $Code
    $failure
}

# Creates a transient failure. $After is the delay in seconds that the gateway requested, or 0 if it gave none.
function New-PassingFailure([string] $Code, [string] $Message, [int] $After = 0) {
    $failure = New-Failure $Code $Message
    $failure.Data['RetryAfter'] = $After
    $failure
}

# Returns the innermost exception, which names the cause; the outer ones only wrap it.
function Get-Cause([Exception] $Exception) {
    while ($Exception.InnerException) { $Exception = $Exception.InnerException }
    $Exception.Message.TrimEnd('.')
}

# Builds the error record that the commands throw. Unlike ThrowTerminatingError, 'throw' stops the calling script regardless of its
# $ErrorActionPreference.
function ConvertTo-ErrorRecord([Exception] $Exception, [string] $RequestId) {
    $code = $Exception.Data['Code']
    if (-not $code) { $code = 'unexpected' }
    [Management.Automation.ErrorRecord]::new($Exception, $code, [Management.Automation.ErrorCategory]::InvalidOperation, $RequestId)
}
