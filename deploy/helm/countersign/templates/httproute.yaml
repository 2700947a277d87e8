{{- with .Values.httpRoute }}
{{- if .enabled }}
{{- if not .parentRefs }}
{{- fail "httpRoute.parentRefs is empty; name the Gateway that serves publicUrl" }}
{{- end }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "countersign.metadata" (dict "top" $ "role" "gateway") | nindent 2 }}
  {{- with .annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  parentRefs: {{ toJson .parentRefs }}
  hostnames: [{{ include "countersign.publicHost" $ | quote }}]
  rules:
    - backendRefs:
        - name: {{ include "countersign.fullname" $ }}-gateway
          port: {{ $.Values.gateway.service.port }}
      {{- /* Large uploads and long polls exceed the default time limit of most implementations. */}}
      timeouts: {request: 0s}
{{- end }}
{{- end }}
