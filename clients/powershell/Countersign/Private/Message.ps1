# Builds an HTTP request from a description in requests.json and its values.
# SPDX-License-Identifier: Apache-2.0

function Get-CallUrl($Connection, $Call, [hashtable] $Values) {
    $path = $Call.path
    foreach ($found in [regex]::Matches($path, '\{(\w+)\}')) {
        $path = $path.Replace($found.Value, [uri]::EscapeDataString($Values[$found.Groups[1].Value]))
    }
    $query = foreach ($item in $Call.query) {
        $value = "$($Values[$item.from])"
        if ($value) { "$($item.name)=$([uri]::EscapeDataString($value))" }
    }
    if ($query) { $path += '?' + ($query -join '&') }
    $Connection.Api + $path
}

# Returns the parts of a form, each with Name and either Text or Path.
function Get-Parts($Call, [hashtable] $Values) {
    foreach ($part in $Call.parts) {
        $value = $Values[$part.from]
        if ($null -eq $value -or '' -eq $value) { continue }
        switch ($part.kind) {
            'file' { @{ Name = $part.name; Path = $value } }
            'pairs' { Get-PairParts $part $value }
            default { @{ Name = $part.name; Text = "$value" } }
        }
    }
}

function Get-PairParts($Part, [Collections.IDictionary] $Pairs) {
    $n = 0
    foreach ($pair in $Pairs.GetEnumerator()) {
        @{ Name = $Part.name.Replace('{n}', "$n").Replace('{key}', $pair.Key); Text = $pair.($Part.take) }
        $n++
    }
}

# Headers are ASCII, so other names are sent as an RFC 2047 encoded word, as .NET itself does.
function Format-Name([string] $Name) {
    if ($Name -cmatch '\A[\w.\[\] -]+\z' -and $Name -cnotmatch '[^\x20-\x7e]') { return "`"$Name`"" }
    '"=?utf-8?B?' + [Convert]::ToBase64String([Text.Encoding]::UTF8.GetBytes($Name)) + '?="'
}

# Builds a form that reads files while it is sent. The streams are added to $Streams, but the form owns them.
function New-Form([hashtable[]] $Parts, [Collections.IList] $Streams) {
    $form = [Net.Http.MultipartContent]::new('form-data', [guid]::NewGuid().ToString('N'))
    foreach ($part in $Parts) {
        $disposition = "form-data; name=$(Format-Name $part.Name)"
        if ($part.Path) {
            $stream = [IO.File]::OpenRead($part.Path)
            [void] $Streams.Add($stream)
            $content = [Net.Http.StreamContent]::new($stream, 256KB)
            $disposition += "; filename=$(Format-Name ([IO.Path]::GetFileName($part.Path)))"
        } else {
            $content = [Net.Http.ByteArrayContent]::new([Text.Encoding]::UTF8.GetBytes($part.Text))
        }
        [void] $content.Headers.TryAddWithoutValidation('Content-Disposition', $disposition)
        $form.Add($content)
    }
    , $form
}

function New-Message($Connection, $Call, [hashtable] $Values, [Collections.IList] $Streams) {
    $message = [Net.Http.HttpRequestMessage]::new([Net.Http.HttpMethod]::new($Call.method), [uri] (Get-CallUrl $Connection $Call $Values))
    foreach ($header in $Call.headers) {
        if ($Values[$header.from]) { [void] $message.Headers.TryAddWithoutValidation($header.name, [string] $Values[$header.from]) }
    }
    if ($Call.parts) {
        $message.Content = New-Form @(Get-Parts $Call $Values) $Streams
        $message.Headers.ExpectContinue = $Streams.Count -gt 0 # a wrong token or size is refused before the file is sent
    }
    $message
}
