{{/* Names, labels, and the parts that pods share. A template takes the root context unless its comment has a list. */}}
{{/* `helm upgrade --reuse-values` omits the defaults that a later chart adds, so every new value can be missing. */}}

{{- define "ledgerline.fullname" -}}
{{ .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{/* The domain of the namespace's Services. */}}
{{- define "ledgerline.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* An IPv6 socket also accepts IPv4, but cannot be opened on a machine where IPv6 is disabled. */}}
{{- define "ledgerline.listenHost" -}}
{{ if .Values.ipv6 }}[::]{{ else }}0.0.0.0{{ end }}
{{- end }}

{{- define "ledgerline.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (include "ledgerline.fullname" .) | quote }}
{{- end }}

{{/* The number of pods that bootstrap the cluster. It is fixed at bootstrap, so it must not follow `replicas`. */}}
{{- define "ledgerline.first" -}}
{{ dig "cluster" "places" "first" 3 .Values.config }}
{{- end }}

{{- define "ledgerline.url" -}}
{{- $name := include "ledgerline.fullname" . -}}
ledgerline://
{{- range until (include "ledgerline.first" . | int) -}}
{{ if . }},{{ end }}{{ $name }}-{{ . }}.{{ $name }}.{{ include "ledgerline.domain" $ }}:7401
{{- end }}
{{- if (.Values.restore).drill }}?drill=true{{ end }}
{{- end }}

{{/*
(list ROOT COMPONENT). The immutable selectors of the manifests have only the name label. Its value is therefore the
workload's name: with the chart's name, those selectors would match Jobs, and the nodes of a restored release.
*/}}
{{- define "ledgerline.selector" -}}
{{- $root := first . -}}
app.kubernetes.io/name: "{{ include "ledgerline.fullname" $root }}{{ if ne (last .) "node" }}-{{ last . }}{{ end }}"
{{- if not $root.Values.fromManifests }}
app.kubernetes.io/instance: {{ quote $root.Release.Name }}
{{- end }}
{{- end }}

{{/* (list ROOT COMPONENT) */}}
{{- define "ledgerline.componentLabels" -}}
{{ include "ledgerline.selector" . }}
{{- if (first .).Values.fromManifests }}
app.kubernetes.io/instance: {{ quote (first .).Release.Name }}
{{- end }}
app.kubernetes.io/component: {{ last . | splitList "-" | first }}
app.kubernetes.io/part-of: ledgerline
{{- end }}

{{/* (list ROOT COMPONENT). Pods have no version label, so that a new chart alone does not restart them. */}}
{{- define "ledgerline.podLabels" -}}
{{ merge (include "ledgerline.componentLabels" . | fromYaml) (first .).Values.podLabels ((first .).Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{/* (list ROOT COMPONENT) */}}
{{- define "ledgerline.labels" -}}
{{- $root := first . -}}
{{- $labels := include "ledgerline.componentLabels" . | fromYaml -}}
{{- $_ := set $labels "app.kubernetes.io/version" $root.Chart.AppVersion -}}
{{- $_ = set $labels "app.kubernetes.io/managed-by" $root.Release.Service -}}
{{- $_ = set $labels "helm.sh/chart" (print $root.Chart.Name "-" $root.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_.") -}}
{{ merge $labels ($root.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{/* (list ROOT COMPONENT). The name, namespace and labels of a component's objects. */}}
{{- define "ledgerline.metadata" -}}
name: {{ get (include "ledgerline.selector" . | fromYaml) "app.kubernetes.io/name" | quote }}
namespace: {{ quote (first .).Release.Namespace }}
labels: {{- include "ledgerline.labels" . | nindent 2 }}
{{- end }}

{{/* (list ROOT ANNOTATIONS). Adds `jobs.annotations` to the chart's own annotations of a Job. */}}
{{- define "ledgerline.jobAnnotations" -}}
{{ merge dict (last .) ((first .).Values.jobs.annotations | default dict) | toJson }}
{{- end }}

{{/* Renders the items of a list, or nothing for an empty one. Takes the list. */}}
{{- define "ledgerline.items" -}}
{{ with . }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* (list ROOT SETTINGS). SETTINGS are the component's values, which can override the scheduling of the nodes. */}}
{{- define "ledgerline.podSettings" -}}
{{- $values := (first .).Values -}}
{{- $settings := last . -}}
{{/* A Service named ledgerline-gateway would otherwise set LEDGERLINE_GATEWAY_* variables. */ -}}
enableServiceLinks: false
securityContext: {{- toYaml $values.podSecurityContext | nindent 2 }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get (ternary $settings $values (hasKey $settings $key)) $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "ledgerline.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{- define "ledgerline.scratchMount" -}}
- { name: scratch, mountPath: /tmp }
{{- end }}

{{- define "ledgerline.scratchVolume" -}}
- name: scratch
  {{- .Values.scratch | default (dict "emptyDir" dict) | toYaml | nindent 2 }}
{{- end }}

{{/* Not empty during the pause of a restore. */}}
{{- define "ledgerline.unreconciled" -}}
{{ if and .Values.restore (not .Values.restore.reconciled) }}true{{ end }}
{{- end }}

{{/* The settings of each feed, by kind and name. */}}
{{- define "ledgerline.feeds" -}}
{{ dict "mirror" .Values.mirrors "webhook" .Values.webhooks "publisher" .Values.publishers | toJson }}
{{- end }}

{{/* (list ROOT COMPONENT SETTINGS). Not empty if a restore keeps this Deployment at 0 replicas. */}}
{{- define "ledgerline.off" -}}
{{- $root := first . -}}
{{- $kind := index . 1 | splitList "-" | first -}}
{{- $runsInPause := or (eq $kind "reconcile") (and (eq $kind "mirror") (last .).rewind) -}}
{{- if and ($root.Values.restore).drill (hasKey (include "ledgerline.feeds" $root | fromJson) $kind) }}true
{{- else if not $runsInPause }}{{ include "ledgerline.unreconciled" $root }}
{{- end }}
{{- end }}

{{/* The settings of each gateway and feed, by component. */}}
{{- define "ledgerline.workloads" -}}
{{- $all := dict -}}
{{- if .Values.gateway.replicas }}{{ $_ := set $all "gateway" .Values.gateway }}{{ end -}}
{{- if include "ledgerline.unreconciled" . }}{{ $_ := set $all "reconcile" (set (deepCopy .Values.gateway) "replicas" 1) }}{{ end -}}
{{- range $kind, $feeds := include "ledgerline.feeds" . | fromJson -}}
{{- range $feed, $settings := $feeds }}{{ $_ := set $all (print $kind "-" $feed) $settings }}{{ end -}}
{{- end -}}
{{ toJson $all }}
{{- end }}

{{/* The former names that are in effect, as a JSON list. */}}
{{- define "ledgerline.formerNames" -}}
{{ if include "ledgerline.unreconciled" . }}[]{{ else }}{{ .Values.formerNames | default list | toJson }}{{ end }}
{{- end }}

{{- define "ledgerline.clientEnv" -}}
- { name: LEDGERLINE_URL, value: {{ include "ledgerline.url" . | quote }} }
- { name: LEDGERLINE_TLS_CA, value: /etc/ledgerline/certs/ca.crt }
- { name: LEDGERLINE_TLS_CERTIFICATE, value: /etc/ledgerline/certs/tls.crt }
- { name: LEDGERLINE_TLS_KEY, value: /etc/ledgerline/certs/tls.key }
{{- end }}

{{- define "ledgerline.clientMounts" -}}
- { name: certificates, mountPath: /etc/ledgerline/certs, readOnly: true }
{{ include "ledgerline.scratchMount" . }}
{{- end }}

{{/* (list ROOT CERTIFICATE) */}}
{{- define "ledgerline.clientVolumes" -}}
{{- $name := include "ledgerline.fullname" (first .) -}}
- name: certificates
  projected:
    sources:
      - secret: { name: {{ $name }}-{{ last . }}-tls }
      - configMap: { name: {{ $name }}-crl, optional: true }
- { name: scratch, emptyDir: {} }
{{- end }}

{{- define "ledgerline.builtInCa" -}}
{{ if not (or .Values.tls.issuerRef .Values.tls.existingSecrets) }}true{{ end }}
{{- end }}

{{- define "ledgerline.caSecret" -}}
{{ .Values.tls.caSecret | default (printf "%s-ca" (include "ledgerline.fullname" .)) }}
{{- end }}

{{/* (list ROOT HOST). Every DNS name of a host of this namespace. NAME in HOST is each name of the release. */}}
{{- define "ledgerline.dnsNames" -}}
{{- $root := first . -}}
{{- $names := list -}}
{{- range prepend ($root.Values.formerNames | default list) (include "ledgerline.fullname" $root) -}}
{{- $host := replace "NAME" . (last $) -}}
{{- $qualified := print $host "." $root.Release.Namespace -}}
{{- $names = concat $names (list $host $qualified (print $qualified ".svc") (print $qualified ".svc." $root.Values.clusterDomain)) -}}
{{- end -}}
{{ toJson $names }}
{{- end }}

{{/* (list ROOT CLIENT). The Secrets that a client had under the former names. */}}
{{- define "ledgerline.formerSecrets" -}}
[{{ range include "ledgerline.formerNames" (first .) | fromJsonArray }}{{ . }}-{{ last $ }}-tls, {{ end }}]
{{- end }}

{{/* The metrics of a gateway need a certificate that can read the ledger, so `auto` does not scrape them. */}}
{{- define "ledgerline.scrapesGateways" -}}
{{ if and .Values.gateway.replicas (eq (toString .Values.monitoring.podMonitor) "true") }}true{{ end }}
{{- end }}

{{/* Every certificate of the release, as a list of { name, role, secret, sans, copies }. */}}
{{- define "ledgerline.certificates" -}}
{{- $name := include "ledgerline.fullname" . -}}
{{- range until (max .Values.replicas (include "ledgerline.first" .) | int) }}
- name: {{ $name }}-{{ . }}
  role: node
  secret: {{ $name }}-{{ . }}-tls
  sans: {{ include "ledgerline.dnsNames" (list $ (printf "NAME-%d.NAME" .)) }}
{{- end }}
- { name: operator, role: admin, secret: {{ $name }}-operator-tls, sans: [], copies: {{ include "ledgerline.formerSecrets" (list . "operator") }} }
{{- if .Values.gateway.replicas }}
{{- $service := include "ledgerline.dnsNames" (list . "NAME-gateway") | fromJsonArray }}
- name: gateway
  role: {{ .Values.gateway.role }}
  secret: {{ $name }}-gateway-tls
  sans: {{ concat $service (list "localhost") .Values.gateway.hosts | uniq | toJson }}
{{- if include "ledgerline.scrapesGateways" . }}
- { name: prometheus, role: reader, secret: {{ $name }}-prometheus-tls, sans: [] }
{{- end }}
{{- end }}
{{- if include "ledgerline.unreconciled" . }}
{{- /* No client can have a name with a dot. The certificate has none of the names that new traffic uses. */}}
- name: reconcile.gateway
  role: admin
  secret: {{ $name }}-reconcile.gateway-tls
  sans: {{ append (include "ledgerline.dnsNames" (list . (print $name "-reconcile")) | fromJsonArray) "localhost" | uniq | toJson }}
{{- end }}
{{- range list .Values.clients .Values.mirrors .Values.webhooks .Values.publishers }}
{{- range $client, $settings := . }}
{{- if not $settings.serviceAccount }}
- name: {{ quote $client }}
  role: {{ $settings.role | default "reader" }}
  secret: {{ $name }}-{{ $client }}-tls
  sans: []
  {{- if hasKey $.Values.clients $client }}
  copies: {{ include "ledgerline.formerSecrets" (list $ $client) }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the port and scheme of httpGet. These probes must not be stricter: a restart cannot repair another process. */}}
{{- define "ledgerline.livenessProbes" -}}
{{- $request := merge (dict "path" "/livez") . | toJson -}}
startupProbe: { httpGet: {{ $request }}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300 }
livenessProbe: { httpGet: {{ $request }}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
{{- end }}

{{/* (list ROOT COMPONENT SETTINGS). The Deployment of a gateway, feed or proxy. The caller continues the pod's spec. */}}
{{- define "ledgerline.deployment" -}}
{{- $root := first . -}}
{{- $component := initial . -}}
{{- $settings := last . -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "ledgerline.metadata" $component | nindent 2 }}
spec:
  replicas: {{ if include "ledgerline.off" . }}0{{ else }}{{ dig "replicas" 1 $settings }}{{ end }}
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels: {{- include "ledgerline.selector" $component | nindent 6 }}
  template:
    metadata:
      labels: {{- include "ledgerline.podLabels" $component | nindent 8 }}
        {{- /* The labels of pods from several Deployments that are spread together. */}}
        {{- with $settings.group }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with $settings.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "ledgerline.podSettings" (list $root $settings) | nindent 6 }}
      automountServiceAccountToken: false
      {{- with $settings.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ $settings.group | default (include "ledgerline.selector" $component | fromYaml) | toJson }}
{{- end }}

{{/* The rule of a NetworkPolicy for the client and metrics ports. */}}
{{- define "ledgerline.clientIngress" -}}
- ports: [{ port: 7401 }, { port: 7601 }]
  {{- with .Values.networkPolicy.from }}
  from:
    - podSelector: {}
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
