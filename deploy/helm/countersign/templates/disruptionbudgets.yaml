{{- /* The auditor has no budget: it is a single pod, and signing does not wait for it. */}}
{{- range $role := include "countersign.daemons" . | fromYaml }}
{{- $_ := set $role "top" $ }}
{{- if and $.Values.disruptionBudgets.enabled (ne .daemon "auditor") }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "countersign.selector" . | nindent 6 }}
{{- end }}
{{- end }}
