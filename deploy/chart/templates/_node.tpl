{{/* The configuration, environment and volumes of a node, and of the other containers that read its archive. */}}

{{- define "ledgerline.defaultConfig" -}}
{{- $name := include "ledgerline.fullname" . -}}
{{- $listen := include "ledgerline.listenHost" . -}}
{{- $host := printf "%s-{n}.%s" $name $name -}}
{{- if not .Values.fromManifests }}{{ $host = print $host "." (include "ledgerline.domain" .) }}{{ end -}}
node: { id: {{ $name }}-0, data: /var/lib/ledgerline }
listen: { client: "{{ $listen }}:7401", peer: "{{ $listen }}:7501" }
metrics: { listen: "{{ $listen }}:7601" }
cluster:
  places: { first: {{ include "ledgerline.first" . }}, peer: "{{ $host }}:7501", client: "{{ $host }}:7401" }
{{- if .Values.archive.enabled }}
archive:
  url: {{ quote .Values.archive.url }}
  {{- if .Values.archive.keySecret }}
  keyFile: /etc/ledgerline/archive/archive.key
  {{- end }}
{{- end }}
{{- end }}

{{- define "ledgerline.nodeConfig" -}}
{{ mergeOverwrite (include "ledgerline.defaultConfig" . | fromYaml) (deepCopy .Values.config) | toYaml }}
{{- end }}

{{- define "ledgerline.archiveEnvFrom" -}}
{{- with .Values.archive.credentialsSecret -}}
envFrom:
  - secretRef: { name: {{ quote . }} }
{{- end }}
{{- end }}

{{- define "ledgerline.archiveMounts" -}}
{{- if .Values.archive.keySecret -}}
- { name: archive-key, mountPath: /etc/ledgerline/archive, readOnly: true }
{{- end }}
{{- if include "ledgerline.mountsGoogleKey" . }}
- { name: archive-credentials, mountPath: /etc/ledgerline/credentials, readOnly: true }
{{- end }}
{{ include "ledgerline.items" .Values.extraVolumeMounts }}
{{- end }}

{{- define "ledgerline.archiveVolumes" -}}
{{- with .Values.archive.keySecret -}}
- { name: archive-key, secret: { secretName: {{ quote . }} } }
{{- end }}
{{- if include "ledgerline.mountsGoogleKey" . }}
- { name: archive-credentials, secret: { secretName: {{ quote .Values.archive.credentialsSecret }} } }
{{- end }}
{{ include "ledgerline.items" .Values.extraVolumes }}
{{- end }}

{{/* The node's archive settings, as the flags of a command. */}}
{{- define "ledgerline.archiveFlags" -}}
{{- $archive := (include "ledgerline.nodeConfig" . | fromYaml).archive | default dict -}}
{{- range $key, $value := pick $archive "endpoint" "region" "pathStyle" "credentials" "proxy" }}
- {{ printf "--s3-%s=%v" (kebabcase $key) $value | quote }}
{{- end }}
{{- with $archive.keyFile }}
- {{ print "--key-file=" . | quote }}
{{- end }}
{{- end }}

{{- define "ledgerline.nodeEnv" -}}
- name: LEDGERLINE_NODE_ID
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- { name: LEDGERLINE_TLS_CA, value: /etc/ledgerline/certs/$(LEDGERLINE_NODE_ID)/ca.crt }
- { name: LEDGERLINE_TLS_CERTIFICATE, value: /etc/ledgerline/certs/$(LEDGERLINE_NODE_ID)/tls.crt }
- { name: LEDGERLINE_TLS_KEY, value: /etc/ledgerline/certs/$(LEDGERLINE_NODE_ID)/tls.key }
- { name: LEDGERLINE_URL, value: {{ include "ledgerline.url" . | quote }} }
{{ include "ledgerline.items" (include "ledgerline.archiveEnv" . | fromJsonArray) }}
{{- end }}

{{- define "ledgerline.nodeMounts" -}}
- { name: data, mountPath: /var/lib/ledgerline }
- { name: configuration, mountPath: /etc/ledgerline/node.yaml, subPath: node.yaml, readOnly: true }
{{ include "ledgerline.clientMounts" . }}
{{ include "ledgerline.archiveMounts" . }}
{{- end }}

{{- define "ledgerline.nodeResources" -}}
requests: { cpu: {{ quote .Values.cpu }}, memory: {{ .Values.memory }} }
limits: { memory: {{ .Values.memory }}{{ with .Values.cpuLimit }}, cpu: {{ quote . }}{{ end }} }
{{- end }}

{{- define "ledgerline.nodeContainer" -}}
{{ include "ledgerline.container" . }}
env:
  {{- include "ledgerline.nodeEnv" . | nindent 2 }}
  {{- include "ledgerline.restore.env" . | nindent 2 }}
{{ include "ledgerline.archiveEnvFrom" . }}
resources: {{- include "ledgerline.nodeResources" . | nindent 2 }}
volumeMounts: {{- include "ledgerline.nodeMounts" . | nindent 2 }}
{{- end }}

{{/*
A pod template cannot select a Secret by ordinal, so every pod mounts the certificates of all seven possible nodes.
The list does not depend on `replicas`, so scaling restarts no pod.
*/}}
{{- define "ledgerline.nodeVolumes" -}}
{{- $name := include "ledgerline.fullname" . -}}
- { name: configuration, configMap: { name: {{ $name }}-node } }
- name: certificates
  projected:
    sources:
      - configMap:
          name: {{ $name }}-crl
          optional: true
          items:
            {{- range until 7 }}
            - { key: crl.pem, path: {{ $name }}-{{ . }}/crl.pem }
            {{- end }}
      {{- range $ordinal := until 7 }}
      - secret:
          name: {{ $name }}-{{ $ordinal }}-tls
          optional: {{ ge $ordinal (include "ledgerline.first" $ | int) }}
          items:
            {{- range list "ca.crt" "tls.crt" "tls.key" }}
            - { key: {{ . }}, path: {{ $name }}-{{ $ordinal }}/{{ . }} }
            {{- end }}
      {{- end }}
{{ include "ledgerline.scratchVolume" . }}
{{ include "ledgerline.archiveVolumes" . }}
{{- end }}

{{/* It is immutable, so it must not have the chart's labels. */}}
{{- define "ledgerline.claimTemplate" -}}
{{- /* Claims inherit the selector's instance label, by which Argo CD can select objects to prune. */ -}}
{{- $own := ternary dict (dict "argocd.argoproj.io/sync-options" "Prune=false,Delete=false") .Values.fromManifests -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  {{- with merge $own (.Values.storage.annotations | default dict) }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: {{ .Values.storage.size }} } }
  {{- with .Values.storage.className }}
  storageClassName: {{ quote . }}
  {{- end }}
{{- end }}

{{/* With the defaults of cert-manager. */}}
{{- define "ledgerline.issuerKind" -}}
{{ with .Values.tls.issuerRef }}{{ .kind | default "Issuer" }}.{{ .group | default "cert-manager.io" }}{{ end }}
{{- end }}
