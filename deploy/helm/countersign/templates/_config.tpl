{{/* The configuration files. _names.tpl describes the argument "role". */}}

{{/*
Returns a configuration file. Accepts a dict with these keys:
  path      where the user's options are in the values, for error messages
  options   the user's options; those that are null are left out
  defaults  options that the user may override
  fixed     options that the pod's volumes, ports and probes depend on
*/}}
{{- define "countersign.optionFile" -}}
{{- $options := dict -}}
{{- range $name, $value := .options -}}
{{- if not (kindIs "invalid" $value) -}}
{{- $_ := set $options $name $value -}}
{{- end -}}
{{- end -}}
{{- range $name, $value := .fixed -}}
{{- if and (hasKey $options $name) (ne (toString (get $options $name)) (toString $value)) -}}
{{- fail (printf "%s sets %s to %v, but the chart sets it to %v; remove it from the values" $.path $name (get $options $name) $value) -}}
{{- end -}}
{{- end -}}
{{- range $name, $value := mergeOverwrite (dict) (.defaults | default dict) $options (.fixed | default dict) }}
{{- /* JSON prints large integers without an exponent. */}}
{{ $name }}: {{ toRawJson $value }}
{{- end -}}
{{- end }}

{{/* Returns common.yaml. Accepts the root context. */}}
{{- define "countersign.commonFile" -}}
{{- $common := .Values.config.common -}}
{{- $defaults := dict "log.format" "json" "topics.pools" (keys .Values.pools | sortAlpha | join ",") -}}
{{- $_ := set $defaults "topics.file" "/usr/share/countersign/kafka/topics.yaml" -}}
{{- $_ := set $defaults "trust.root" "/etc/countersign/trust/root.pub" -}}
{{- $_ := set $defaults "trust.registry" "/etc/countersign/trust/registry.bin" -}}
{{- $listed := get $common "topics.pools" | default (get $defaults "topics.pools") -}}
{{- range $pool := keys .Values.pools -}}
{{- if not (has $pool (splitList "," $listed)) -}}
{{- fail (printf "the pool %s is missing from topics.pools (%s) in config.common; add the pool to the site file and run 'countersign setup init' again" $pool $listed) -}}
{{- end -}}
{{- end -}}
{{- $fixed := dict -}}
{{- if and .Values.artifacts.existingClaim (get $common "blob.s3.url") -}}
{{- fail "both artifacts.existingClaim and blob.s3.url in config.common are set; remove one of them" -}}
{{- else if .Values.artifacts.existingClaim -}}
{{- $_ := set $fixed "blob.directory" "/var/lib/countersign/artifacts" -}}
{{- else if not (get $common "blob.s3.url") -}}
{{- fail "no artifact store is configured; set artifacts.existingClaim, or blob.s3.url in config.common" -}}
{{- end -}}
{{- include "countersign.optionFile" (dict "path" "config.common" "options" $common "defaults" $defaults "fixed" $fixed) -}}
{{- end }}

{{/* Returns a role's own configuration file. */}}
{{- define "countersign.roleFile" -}}
{{- $values := .top.Values -}}
{{- $state := printf "/var/lib/countersign/%s" .role -}}
{{- $file := dict "path" (printf "config.%s" .role) "options" (get $values.config .role) -}}
{{- $defaults := dict -}}
{{- $fixed := dict -}}
{{- if ne .daemon "operator" -}}
{{- $_ := set $defaults "service.key" (printf "/etc/countersign/secrets/%s/service.key" .role) -}}
{{- $_ := set $fixed "health.listen" (printf "%s:9100" $values.listenAddress) -}}
{{- $_ := set $fixed "drain_timeout" (printf "%ds" (int .settings.drainSeconds)) -}}
{{- end -}}
{{- if not $values.artifacts.existingClaim -}}
{{- $_ := set $fixed "blob.spool" (printf "%s/spool" $state) -}}
{{- end -}}
{{- if $values.artifacts.webIdentityAudience -}}
{{- $_ := set $fixed "blob.s3.web_identity_token_file" "/run/countersign-identity/token" -}}
{{- end -}}
{{- if eq .daemon "gateway" -}}
{{- $scheme := ternary "http" "https" (empty (get $values.config.auditor "log.tls_certificate")) -}}
{{- $_ := set $defaults "log.url" (printf "%s://%s-auditor:8090" $scheme (include "countersign.fullname" .top)) -}}
{{- $_ := set $fixed "listen" (printf "%s:8080" $values.listenAddress) -}}
{{- $_ := set $fixed "public_url" $values.publicUrl -}}
{{- else if eq .daemon "notifier" -}}
{{- $_ := set $fixed "public_url" $values.publicUrl -}}
{{- else if eq .daemon "auditor" -}}
{{- $_ := set $fixed "log.listen" (printf "%s:8090" $values.listenAddress) -}}
{{- $_ := set $fixed "log.directory" (printf "%s/log" $state) -}}
{{- else if eq .daemon "signer" -}}
{{- $file = dict "path" (printf "pools.%s.signer" .pool) "options" .settings.signer -}}
{{- $_ := set $fixed "pool" .pool -}}
{{- $_ := set $fixed "keyd.socket" (printf "/run/countersign-keyd-%s/socket" .pool) -}}
{{- end -}}
{{- include "countersign.optionFile" (merge $file (dict "defaults" $defaults "fixed" $fixed)) -}}
{{- end }}

{{/* Returns the configuration file of a signer's key daemon. */}}
{{- define "countersign.keydFile" -}}
{{- $defaults := dict "keyd.key" (printf "/etc/countersign/secrets/keyd-%s/service.key" .pool) -}}
{{- $fixed := dict "pool" .pool "keyd.worker_user" "10001" "keyd.spool" "/tmp" -}}
{{- $_ := set $fixed "keyd.socket" (printf "/run/countersign-keyd-%s/socket" .pool) -}}
{{- $_ := set $fixed "keyd.state_directory" (printf "/var/lib/countersign/keyd-%s" .pool) -}}
{{- include "countersign.optionFile" (dict "path" (printf "pools.%s.keyd" .pool) "options" .settings.keyd "defaults" $defaults "fixed" $fixed) -}}
{{- end }}

{{/* Returns the data of a role's ConfigMap. */}}
{{- define "countersign.configData" -}}
common.yaml: |
  {{- include "countersign.commonFile" .top | trim | nindent 2 }}
{{ .role }}.yaml: |
  {{- include "countersign.roleFile" . | trim | default "{}" | nindent 2 }}
{{- if .pool }}
keyd-{{ .pool }}.yaml: |
  {{- include "countersign.keydFile" . | trim | nindent 2 }}
{{- end }}
{{- end }}
