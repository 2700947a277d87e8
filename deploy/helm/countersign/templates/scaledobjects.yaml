{{- /*
Kafka lag cannot measure the backlog, because the scheduler holds most waiting requests back.
One scheduler reports the backlog. During a handover two may report it, so the query uses the larger total.
A maximum for each lane would count a request twice if it left inspection between the two reports.
An empty result means that Prometheus sees no reporting scheduler. KEDA treats it as an error and keeps the signers.
*/}}
{{- range $role := include "countersign.daemons" . | fromYaml }}
{{- $_ := set $role "top" $ }}
{{- if and .pool .settings.autoscaling.enabled }}
{{- $scaling := .settings.autoscaling }}
{{- $most := int ($scaling.maxReplicas | default .settings.partitions) }}
{{- if gt $most (int .settings.partitions) }}
{{- fail (printf "the pool %s has maxReplicas %d but only %d partitions, so some signers would be idle; add partitions first" .pool $most (int .settings.partitions)) }}
{{- end }}
{{- if gt (int $scaling.minReplicas) $most }}
{{- fail (printf "the pool %s has minReplicas %d, which is above its maximum of %d; lower minReplicas" .pool (int $scaling.minReplicas) $most) }}
{{- end }}
{{- $series := printf `cs_scheduler_unbegun_requests{namespace="%s",pod=~"%s-scheduler-.+",pool="%s"}` $.Release.Namespace (include "countersign.fullname" $) .pool }}
{{- $trigger := dict "query" (printf "max(sum by (pod) (%s))" $series) "threshold" (toJson $scaling.backlogPerSigner) "ignoreNullValues" "false" }}
{{- $_ := set $trigger "serverAddress" (required "autoscaling requires keda.prometheusUrl, the URL of the Prometheus that scrapes the schedulers" $.Values.keda.prometheusUrl) }}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: {{ include "countersign.name" . }}
  minReplicaCount: {{ $scaling.minReplicas }}
  maxReplicaCount: {{ $most }}
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          stabilizationWindowSeconds: {{ $scaling.scaleDownDelaySeconds }}
          {{- /* Each signer that leaves causes a rebalance. */}}
          policies:
            - {type: Pods, value: 1, periodSeconds: 60}
  triggers:
    - type: prometheus
      metricType: AverageValue
      metadata:
        {{- toYaml (mergeOverwrite $trigger $.Values.keda.triggerMetadata) | nindent 8 }}
      {{- with $.Values.keda.authenticationRef }}
      authenticationRef: {{ toJson . }}
      {{- end }}
{{- end }}
{{- end }}
