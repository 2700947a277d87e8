{{- if .Values.purge.enabled }}
{{- with set (set (include "countersign.daemons" . | fromYaml).gateway "top" $) "component" "purge" }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "countersign.metadata" (dict "top" $ "role" "purge") | nindent 2 }}
spec:
  schedule: {{ $.Values.purge.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels:
            {{- include "countersign.podLabels" . | nindent 12 }}
          annotations: {{ toJson .settings.podAnnotations }}
        spec:
          {{- include "countersign.podSettings" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: purge
              command: [countersign-gateway, --config, /etc/countersign/gateway.yaml, purge]
              {{- include "countersign.container" . | nindent 14 }}
          volumes:
            {{- include "countersign.volumes" . | nindent 12 }}
{{- end }}
{{- end }}
