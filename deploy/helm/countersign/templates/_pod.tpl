{{/* The parts that all pods share. _names.tpl describes the argument "role". */}}

{{/* Returns a pod's labels. The role may have a "component" that distinguishes a job or test from the daemon. */}}
{{- define "countersign.podLabels" -}}
{{- $own := include "countersign.selector" (merge (dict "daemon" (.component | default .daemon)) (pick . "top" "role")) | fromYaml -}}
{{- toYaml (merge $own .settings.podLabels) -}}
{{- end }}

{{/* Returns the fields of a pod's spec other than its containers and volumes. */}}
{{- define "countersign.podSettings" -}}
serviceAccountName: {{ include "countersign.serviceAccountName" . }}
automountServiceAccountToken: false
{{- /* A Service named countersign-mariadb would set COUNTERSIGN_MARIADB_PORT, which is also the name of an option. */}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .top.Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
{{- with get $.settings $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* Returns a container's security context. Accepts the user ID. */}}
{{- define "countersign.containerSecurity" -}}
securityContext:
  runAsUser: {{ . }}
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Returns the mounts of the configuration and the public files. A subPath mount would never see a new trust registry. */}}
{{- define "countersign.publicMounts" -}}
- {name: config, mountPath: /etc/countersign, readOnly: true}
- {name: trust, mountPath: /etc/countersign/trust, readOnly: true}
- {name: trust, mountPath: /etc/countersign/tls, readOnly: true}
{{- end }}

{{/* Returns the fields of a container that runs with a role's configuration and secrets, without its name and command. */}}
{{- define "countersign.container" -}}
{{- $values := .top.Values -}}
image: {{ include "countersign.image" .top | quote }}
imagePullPolicy: {{ $values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
{{ include "countersign.containerSecurity" 10001 }}
resources: {{ toJson .settings.resources }}
{{- if or (ne .daemon "operator") .settings.extraEnv }}
env:
  {{- if ne .daemon "operator" }}
  - name: COUNTERSIGN_SERVICE_INSTANCE
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  {{- end }}
  {{- with .settings.extraEnv }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
volumeMounts:
  {{- include "countersign.publicMounts" . | nindent 2 }}
  - {name: secrets, mountPath: /etc/countersign/secrets/{{ .role }}, readOnly: true}
  - {name: state, mountPath: /var/lib/countersign/{{ .role }}}
  - {name: tmp, mountPath: /tmp}
  {{- if $values.artifacts.existingClaim }}
  - {name: artifacts, mountPath: /var/lib/countersign/artifacts}
  {{- end }}
  {{- if $values.artifacts.webIdentityAudience }}
  - {name: identity, mountPath: /run/countersign-identity, readOnly: true}
  {{- end }}
  {{- if .pool }}
  {{- /* The worker can connect to the socket, but cannot replace it. */}}
  - {name: keyd-socket, mountPath: /run/countersign-keyd-{{ .pool }}, readOnly: true}
  {{- end }}
  {{- with .settings.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* Returns the source of a volume for artifacts in progress. */}}
{{- define "countersign.scratch" -}}
emptyDir: {{ with .settings.scratchSizeLimit }}{sizeLimit: {{ . | quote }}}{{ else }}{}{{ end }}
{{- end }}

{{/* Returns the volumes that countersign.container mounts. The auditor's state is a claim of its StatefulSet. */}}
{{- define "countersign.volumes" -}}
{{- $values := .top.Values -}}
- name: config
  configMap: {name: {{ include "countersign.name" . }}}
- name: trust
  configMap: {name: {{ $values.trust.configMap | default (printf "%s-trust" $values.secretPrefix) }}}
- name: secrets
  secret: {secretName: {{ $values.secretPrefix }}-{{ .role }}, defaultMode: 288} # 0440
- name: tmp
  emptyDir: {}
{{- if ne .daemon "auditor" }}
- name: state
  {{- include "countersign.scratch" . | nindent 2 }}
{{- end }}
{{- with $values.artifacts.existingClaim }}
- name: artifacts
  persistentVolumeClaim: {claimName: {{ . | quote }}}
{{- end }}
{{- with $values.artifacts.webIdentityAudience }}
- name: identity
  projected:
    sources:
      - serviceAccountToken: {audience: {{ . | quote }}, path: token, expirationSeconds: 3600}
{{- end }}
{{- with .settings.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Returns a StatefulSet's volume claim template. Accepts a dict with "name" and "storage". */}}
{{- define "countersign.claim" -}}
- metadata:
    name: {{ .name }}
  spec:
    accessModes: [{{ .storage.accessMode }}]
    {{- with .storage.className }}
    storageClassName: {{ . | quote }}
    {{- end }}
    resources:
      requests: {storage: {{ .storage.size | quote }}}
{{- end }}
