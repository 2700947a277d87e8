{{/* The pods of the daemons. _names.tpl describes the argument "role". */}}

{{/* Returns the pod template of a role's daemon. */}}
{{- define "countersign.daemonPod" -}}
{{- $pause := int (.settings.preStopSeconds | default 0) -}}
{{- $annotations := dict "checksum/config" (include "countersign.configData" . | sha256sum) "kubectl.kubernetes.io/default-container" .daemon -}}
{{- if .pool -}}
{{- /* EKS would otherwise give the key daemon the worker's S3 credentials. */ -}}
{{- $_ := set $annotations "eks.amazonaws.com/skip-containers" "keyd" -}}
{{- end -}}
metadata:
  labels:
    {{- include "countersign.podLabels" . | nindent 4 }}
  annotations:
    {{- toYaml (merge $annotations .settings.podAnnotations) | nindent 4 }}
spec:
  {{- include "countersign.podSettings" . | nindent 2 }}
  terminationGracePeriodSeconds: {{ add $pause .settings.drainSeconds 15 }}
  topologySpreadConstraints:
    {{- with .settings.topologySpreadConstraints }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          {{- include "countersign.selector" . | nindent 10 }}
    {{- end }}
  {{- if .pool }}
  initContainers:
    {{- include "countersign.keydContainer" . | nindent 4 }}
  {{- else if .settings.rebuildEmptyVolume }}
  initContainers:
    {{- include "countersign.rebuildContainer" . | nindent 4 }}
  {{- end }}
  containers:
    - name: {{ .daemon }}
      command: [countersign-{{ .daemon }}, --config, /etc/countersign/{{ .role }}.yaml]
      {{- include "countersign.container" . | nindent 6 }}
      ports:
        - {name: health, containerPort: 9100}
        {{- if eq .daemon "gateway" }}
        - {name: api, containerPort: 8080}
        {{- else if eq .daemon "auditor" }}
        - {name: log, containerPort: 8090}
        {{- end }}
      startupProbe:
        httpGet: {path: /livez, port: health}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 150
      livenessProbe:
        httpGet: {path: /livez, port: health}
        periodSeconds: 20
        timeoutSeconds: 10
      readinessProbe:
        httpGet: {path: /readyz, port: health}
        periodSeconds: 5
        timeoutSeconds: 5
      {{- if $pause }}
      lifecycle:
        preStop:
          sleep: {seconds: {{ $pause }}}
      {{- end }}
  volumes:
    {{- include "countersign.volumes" . | nindent 4 }}
    {{- if .pool }}
    - name: keyd-secrets
      secret: {secretName: {{ .top.Values.secretPrefix }}-keyd-{{ .pool }}, defaultMode: 288} # 0440
    - name: keyd-socket
      emptyDir: {medium: Memory, sizeLimit: 1Mi}
    - name: keyd-tmp
      {{- include "countersign.scratch" . | nindent 6 }}
    {{- end }}
{{- end }}

{{/*
Returns the container of a signer's key daemon. It is a sidecar: the kubelet starts it before the worker, and stops it
only after the worker has drained and exited. No other container mounts its Secret or its state.
*/}}
{{- define "countersign.keydContainer" -}}
{{- $own := .settings.keydContainer -}}
{{- $command := list "/usr/libexec/countersign/countersign-keyd" "--config" (printf "/etc/countersign/keyd-%s.yaml" .pool) -}}
- name: keyd
  restartPolicy: Always
  command: {{ toJson $command }}
  image: {{ $own.image | default (include "countersign.image" .top) | quote }}
  imagePullPolicy: {{ .top.Values.image.pullPolicy }}
  terminationMessagePolicy: FallbackToLogsOnError
  {{- include "countersign.containerSecurity" 10002 | nindent 2 }}
  resources: {{ toJson $own.resources }}
  {{- with $own.extraEnv }}
  env: {{ toJson . }}
  {{- end }}
  startupProbe:
    exec: {command: {{ toJson (append $command "ping") }}}
    periodSeconds: 2
    timeoutSeconds: 30
    failureThreshold: 60
  livenessProbe:
    exec: {command: {{ toJson (append $command "ping") }}}
    periodSeconds: 60
    timeoutSeconds: 30
  volumeMounts:
    {{- include "countersign.publicMounts" . | nindent 4 }}
    - {name: keyd-secrets, mountPath: /etc/countersign/secrets/keyd-{{ .pool }}, readOnly: true}
    - {name: keyd-state, mountPath: /var/lib/countersign/keyd-{{ .pool }}}
    - {name: keyd-socket, mountPath: /run/countersign-keyd-{{ .pool }}}
    - {name: keyd-tmp, mountPath: /tmp}
    {{- with $own.extraVolumeMounts }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/*
Returns the auditor's init container. An auditor refuses to continue an existing log from an empty volume, because that
would fork the log. The marker file makes the container repeat a rebuild that was interrupted.
*/}}
{{- define "countersign.rebuildContainer" -}}
- name: rebuild
  command:
    - sh
    - -ec
    - |
      cd /var/lib/countersign/auditor
      if [ -e log/checkpoint ] && [ ! -e rebuilding ]; then exit 0; fi
      touch rebuilding
      countersign-auditor --config /etc/countersign/auditor.yaml rebuild
      rm rebuilding
  {{- include "countersign.container" . | nindent 2 }}
{{- end }}
