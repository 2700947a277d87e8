{{- /* Helm creates ordinary objects after this hook, so the Job's ConfigMap and service account are hooks too. */}}
{{- if .Values.setupJob.enabled }}
{{- with dict "top" $ "role" "operator" "daemon" "operator" "pool" "" "settings" (mergeOverwrite (deepCopy .Values.podDefaults) (deepCopy .Values.setupJob)) }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $first := merge (dict "helm.sh/hook-weight" "-1") $hook }}
{{- if not .settings.serviceAccount.name }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
  annotations:
    {{- toYaml (merge (dict) $first .settings.serviceAccount.annotations) | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
  annotations:
    {{- toYaml $first | nindent 4 }}
data:
  {{- include "countersign.configData" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "countersign.metadata" (dict "top" $ "role" "setup") | nindent 2 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
spec:
  backoffLimit: 2
  activeDeadlineSeconds: {{ int .settings.timeoutSeconds }}
  template:
    metadata:
      labels:
        {{- include "countersign.podLabels" . | nindent 8 }}
      annotations: {{ toJson .settings.podAnnotations }}
    spec:
      {{- include "countersign.podSettings" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: setup
          command: [countersign, setup, servers, --config, /etc/countersign/operator.yaml]
          {{- include "countersign.container" . | nindent 10 }}
      volumes:
        {{- include "countersign.volumes" . | nindent 8 }}
{{- end }}
{{- end }}
