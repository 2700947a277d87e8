{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "countersign.metadata" (dict "top" $ "role" "daemons" "labels" .Values.podMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "countersign.releaseSelector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: health
      interval: {{ .Values.podMonitor.interval }}
      {{- /* The alert rules and the dashboard use these three labels. */}}
      relabelings:
        - {action: replace, targetLabel: job, replacement: countersign}
        - {action: replace, targetLabel: daemon, sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
{{- /* files/alerts.yml is a symbolic link to deploy/prometheus/alerts.yml. `helm package` stores the file's contents. */}}
{{- $rules := .Files.Get "files/alerts.yml" | fromYaml }}
{{- if not $rules.groups }}
{{- fail "files/alerts.yml in the chart has no rules; copy the chart with 'helm package', which follows its symbolic link" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "countersign.metadata" (dict "top" $ "role" "alerts" "labels" .Values.prometheusRule.labels) | nindent 2 }}
spec:
  {{- toYaml $rules | nindent 2 }}
{{- end }}
