{{- range $role := include "countersign.daemons" . | fromYaml }}
{{- $_ := set $role "top" $ }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
data:
  {{- include "countersign.configData" . | nindent 2 }}
{{- end }}
