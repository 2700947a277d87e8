{{/*
Names, labels and the list of roles.

Most templates accept a role, which is a dict with these keys:
  top       the chart's root context
  role      the role's name, such as "gateway" or "signer-default"
  daemon    the kind of program, such as "gateway" or "signer"
  pool      the signer pool, or ""
  settings  the role's workload settings, merged over podDefaults
*/}}

{{/* Returns the prefix of all object names. Accepts the root context. */}}
{{- define "countersign.fullname" -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-countersign" .Release.Name) (contains "countersign" .Release.Name)) -}}
{{- end }}

{{/* Returns the name of a role's objects. StatefulSets and CronJobs append 11 characters to it in a label. */}}
{{- define "countersign.name" -}}
{{- $name := printf "%s-%s" (include "countersign.fullname" .top) .role -}}
{{- if gt (len $name) 52 -}}
{{- fail (printf "the name %s is longer than 52 characters; set a shorter fullnameOverride" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* Returns the labels that select all pods of this release. Accepts the root context. */}}
{{- define "countersign.releaseSelector" -}}
app.kubernetes.io/name: countersign
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Returns the labels that select a role's daemons. They do not select its jobs and tests. */}}
{{- define "countersign.selector" -}}
{{ include "countersign.releaseSelector" .top }}
app.kubernetes.io/component: {{ .daemon }}
countersign/role: {{ .role }}
{{- end }}

{{/* Returns the metadata of an object. Accepts a role, or a dict with "top" and "role", and optional "name" and "labels". */}}
{{- define "countersign.metadata" -}}
name: {{ .name | default (include "countersign.name" .) }}
namespace: {{ .top.Release.Namespace | quote }}
labels:
  {{- include "countersign.releaseSelector" .top | nindent 2 }}
  app.kubernetes.io/version: {{ .top.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .top.Release.Service }}
  helm.sh/chart: {{ printf "%s-%s" .top.Chart.Name .top.Chart.Version | replace "+" "_" }}
  {{- with .labels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* Returns the roles of all daemons as a YAML map by name, without the key "top". Accepts the root context. */}}
{{- define "countersign.daemons" -}}
{{- $roles := dict -}}
{{- range $name := list "gateway" "scheduler" "notifier" "auditor" -}}
{{- $settings := mergeOverwrite (deepCopy $.Values.podDefaults) (deepCopy (get $.Values $name)) -}}
{{- $_ := set $roles $name (dict "role" $name "daemon" $name "pool" "" "settings" $settings) -}}
{{- end -}}
{{- range $pool, $own := .Values.pools -}}
{{- $name := printf "signer-%s" $pool -}}
{{- $settings := mergeOverwrite (deepCopy $.Values.podDefaults) (deepCopy $.Values.signerDefaults) (deepCopy $own) -}}
{{- $_ := set $roles $name (dict "role" $name "daemon" "signer" "pool" $pool "settings" $settings) -}}
{{- end -}}
{{- toYaml $roles -}}
{{- end }}

{{/* Returns the name of a role's service account. */}}
{{- define "countersign.serviceAccountName" -}}
{{- .settings.serviceAccount.name | default (include "countersign.name" .) -}}
{{- end }}

{{/* Returns the image reference. Accepts the root context. */}}
{{- define "countersign.image" -}}
{{- with .Values.image -}}
{{- .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end -}}
{{- end -}}
{{- end }}

{{/* Returns the host name of publicUrl. Accepts the root context. */}}
{{- define "countersign.publicHost" -}}
{{- (urlParse .Values.publicUrl).hostname -}}
{{- end }}
