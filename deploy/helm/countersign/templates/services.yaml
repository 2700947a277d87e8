{{- range $role := include "countersign.daemons" . | fromYaml }}
{{- $_ := set $role "top" $ }}
{{- if has .daemon (list "gateway" "auditor" "signer") }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
  {{- with (.settings.service).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  selector:
    {{- include "countersign.selector" . | nindent 4 }}
  {{- if eq .daemon "gateway" }}
  type: {{ .settings.service.type }}
  ports:
    - name: api
      port: {{ .settings.service.port }}
      targetPort: api
      appProtocol: {{ ternary "http" "https" (empty (get $.Values.config.gateway "tls.certificate")) }}
  {{- else }}
  clusterIP: None
  ports:
    - {name: health, port: 9100}
    {{- if eq .daemon "auditor" }}
    - {name: log, port: 8090}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
