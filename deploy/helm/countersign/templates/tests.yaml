{{- /*
`helm test` runs the doctor of the gateway, the scheduler and the notifier, each with its role's identity.
The auditor's and the signers' volumes belong to their running pods. A key daemon with a fresh volume would also retry a
PIN that the HSM has rejected. For these roles the test only checks that their Service has a ready pod that responds.
*/}}
{{- range $role := include "countersign.daemons" . | fromYaml }}
{{- $_ := set (set $role "top" $) "component" "test" }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "countersign.name" . }}-test
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "countersign.podLabels" . | nindent 4 }}
  annotations:
    {{- toYaml (merge (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation") .settings.podAnnotations) | nindent 4 }}
spec:
  {{- include "countersign.podSettings" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: test
  {{- if has .daemon (list "auditor" "signer") }}
      command: [countersign, top, --once, --target, "{{ include "countersign.name" . }}:9100"]
      image: {{ include "countersign.image" $ | quote }}
      imagePullPolicy: {{ $.Values.image.pullPolicy }}
      {{- include "countersign.containerSecurity" 10001 | nindent 6 }}
      resources: {{ toJson $.Values.podDefaults.resources }}
  {{- else }}
      {{- /* No daemon runs in this pod, and port 0 makes the doctor skip its readiness check. */}}
      command: [countersign-{{ .daemon }}, --config, /etc/countersign/{{ .role }}.yaml, "--health.listen=127.0.0.1:0", doctor]
      {{- include "countersign.container" . | nindent 6 }}
  volumes:
    {{- include "countersign.volumes" . | nindent 4 }}
  {{- end }}
{{- end }}
