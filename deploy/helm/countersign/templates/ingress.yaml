{{- with .Values.ingress }}
{{- if .enabled }}
{{- $host := include "countersign.publicHost" $ }}
{{- /* The gateway enforces limits.artifact_bytes itself, and streams uploads and downloads. */}}
{{- $nginx := dict "proxy-body-size" "0" "proxy-request-buffering" "off" "proxy-buffering" "off" "proxy-read-timeout" "3600" "proxy-send-timeout" "3600" }}
{{- $_ := set $nginx "backend-protocol" (ternary "HTTP" "HTTPS" (empty (get $.Values.config.gateway "tls.certificate"))) }}
{{- $annotations := dict }}
{{- range $name, $value := $nginx }}
{{- $_ := set $annotations (printf "nginx.ingress.kubernetes.io/%s" $name) $value }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "countersign.metadata" (dict "top" $ "role" "gateway") | nindent 2 }}
  annotations:
    {{- toYaml (mergeOverwrite $annotations .annotations) | nindent 4 }}
spec:
  {{- with .className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with .tlsSecret }}
  tls:
    - hosts: [{{ $host | quote }}]
      secretName: {{ . | quote }}
  {{- end }}
  rules:
    - host: {{ $host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "countersign.fullname" $ }}-gateway
                port: {name: api}
{{- end }}
{{- end }}
