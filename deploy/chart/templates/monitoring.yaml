{{- $name := include "ledgerline.fullname" . }}
{{- $settings := .Values.monitoring }}
{{- $labels := merge (deepCopy $settings.labels) (include "ledgerline.labels" (list . "monitoring") | fromYaml) }}
{{- $enabled := dict "true" true "auto" (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1") }}
{{- if get $enabled (toString $settings.podMonitor) }}
{{- /* The alerts identify the kind of a target by the beginning of its job label, and the cluster by the whole label. */}}
{{- $jobs := dict "ledgerline" (list "node") "feeds" (list "mirror" "webhook") }}
{{- if .Values.publishers }}{{ $_ := set $jobs "feeds" (append $jobs.feeds "publisher") }}{{ end }}
{{- if include "ledgerline.scrapesGateways" . }}{{ $_ := set $jobs "gateways" (list "gateway") }}{{ end }}
{{- range $job, $components := $jobs }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-{{ replace "ledgerline" "nodes" $job }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: { app.kubernetes.io/instance: {{ quote $.Release.Name }}, app.kubernetes.io/part-of: ledgerline }
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: {{ toJson $components }} }
  podMetricsEndpoints:
    - relabelings:
        - { action: replace, targetLabel: job, replacement: {{ $job }}-{{ $.Release.Namespace }}-{{ $name }} }
        # Unlike its address, the name of a node's pod survives a restart.
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
      {{- if eq $job "gateways" }}
      port: https
      scheme: https
      tlsConfig:
        serverName: {{ $name }}-gateway
        ca: { secret: { name: {{ $name }}-prometheus-tls, key: ca.crt } }
        cert: { secret: { name: {{ $name }}-prometheus-tls, key: tls.crt } }
        keySecret: { name: {{ $name }}-prometheus-tls, key: tls.key }
      {{- else }}
      port: metrics
      {{- end }}
{{- end }}
{{- end }}
{{- if get $enabled (toString $settings.rules) }}
{{- $cronJobs := printf "{namespace=%q, cronjob=~\"%s-(verify|certificates)\"}" .Release.Namespace $name }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ quote $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  groups:
    {{- (.Files.Get "files/alerts.yaml" | fromYaml).groups | toYaml | nindent 4 }}
    - name: ledgerline-jobs
      rules:
        # These metrics come from kube-state-metrics.
        - alert: LedgerlineCronJobFailed
          expr: >-
            kube_cronjob_status_last_schedule_time{{ $cronJobs }}
            unless kube_cronjob_status_last_successful_time >= kube_cronjob_status_last_schedule_time
            unless (kube_cronjob_status_active > 0 and time() - kube_cronjob_status_last_schedule_time < 86400)
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: {{ quote "{{ $labels.namespace }}: the last run of {{ $labels.cronjob }} failed, or has taken a day" }}
            description: "The log or the events of its pod have the reason: docs/operating/runbook.md#a-cronjob-failed"
{{- end }}
{{- if $settings.dashboard }}
{{- /* Grafana needs a separate file name, uid and title for the copy of each release. */}}
{{- $id := printf "%s.%s" $name .Release.Namespace }}
{{- $identity := dict "uid" (sha1sum $id) "title" (printf "Ledgerline (%s)" $id) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ quote .Release.Namespace }}
  labels: {{- mergeOverwrite (dict "grafana_dashboard" "1") $labels | toYaml | nindent 4 }}
data:
  {{ $id }}.json: {{ mergeOverwrite (.Files.Get "files/dashboard.json" | fromJson) $identity | toJson | quote }}
{{- end }}
