{{- /* The policies select pods by role, so a role's jobs and tests follow the same rules as its daemon. */}}
{{- with .Values.networkPolicy }}
{{- if .enabled }}
{{- $policy := . }}
{{- $release := include "countersign.releaseSelector" $ | fromYaml }}
{{- $ownPods := dict "podSelector" (dict "matchLabels" $release) }}
{{- $roles := append (include "countersign.daemons" $ | fromYaml | keys | sortAlpha) "operator" }}
{{- range $name := keys .egress }}
{{- if not (has $name (append $roles "all")) }}
{{- fail (printf "networkPolicy.egress has rules for the unknown role %s; use all or one of: %s" $name (join ", " $roles)) }}
{{- end }}
{{- end }}
{{- range $role := $roles }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "countersign.metadata" (dict "top" $ "role" $role) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ toJson (merge (dict "countersign/role" $role) $release) }}
  policyTypes: [Ingress{{ if $policy.egress }}, Egress{{ end }}]
  ingress:
    - ports: [{port: 9100}]
      from: {{ toJson (prepend $policy.metricsFrom $ownPods) }}
    {{- if eq $role "gateway" }}
    - ports: [{port: 8080}]
      {{- with $policy.gatewayFrom }}
      from: {{ toJson (prepend . $ownPods) }}
      {{- end }}
    {{- else if eq $role "auditor" }}
    - ports: [{port: 8090}]
      from: {{ toJson (prepend $policy.auditLogFrom (dict "podSelector" (dict "matchLabels" (merge (dict "countersign/role" "gateway") $release)))) }}
    {{- end }}
  {{- if $policy.egress }}
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    - to: [{{ toJson $ownPods }}]
    {{- range concat (get $policy.egress "all" | default list) (get $policy.egress $role | default list) }}
    - {{ toJson . }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
