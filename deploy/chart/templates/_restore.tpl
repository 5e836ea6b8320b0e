{{/* What the bootstrap record and a restore add to a node's pod. See docs/operating/restore.md. */}}

{{/* The full name of the old release, if it is known and in this namespace. */}}
{{- define "ledgerline.restore.release" -}}
{{- $claim := .Values.restore.fromClaims | default (list "") | first -}}
{{- $owner := regexReplaceAll "^data-|-[0-9]+$" (regexFind "^data-.+-[0-9]+$" $claim) "" -}}
{{ .Values.restore.release | default $owner | regexFind "^[^/]+$" }}
{{- end }}

{{/* Refuses the values with which a drill would take something from production. */}}
{{- define "ledgerline.restore.checkDrill" -}}
{{- $shared := dict
  "formerNames" .Values.formerNames
  "gateway.hosts" .Values.gateway.hosts
  "gateway.service.annotations" .Values.gateway.service.annotations
  "restore.fromClaims" .Values.restore.fromClaims
  "restore.laterClaims" .Values.restore.laterClaims
  "tls.caSecret" .Values.tls.caSecret -}}
{{- $set := list }}
{{- range $key, $value := $shared }}{{ if $value }}{{ $set = append $set $key }}{{ end }}{{ end }}
{{- with $set }}
{{- fail (print "a drill must not use the addresses, volumes or CA of production: remove " (join ", " .)) }}
{{- end }}
{{- if eq .Values.restore.from .Values.archive.url }}
{{- fail "a drill needs an unused archive.url: set it to a new prefix" }}
{{- end }}
{{- end }}

{{- define "ledgerline.restore.env" -}}
- { name: LEDGERLINE_BOOTSTRAP_RECORD, value: "configmap:{{ include "ledgerline.fullname" . }}-bootstrap" }
{{- end }}

{{/* Each pod fills its own claim, so that the scheduler places the volumes as in any other installation. */}}
{{- define "ledgerline.restore.initContainers" -}}
{{- if .Values.restore -}}
- name: restore
  {{- include "ledgerline.nodeContainer" . | nindent 2 }}
  args: [kubernetes, restore, --config, /etc/ledgerline/node.yaml]
{{- end }}
{{- end }}

{{/* The environment of the first node, for a pod with another name. */}}
{{- define "ledgerline.restore.firstNodeEnv" -}}
- { name: LEDGERLINE_NODE_ID, value: {{ include "ledgerline.fullname" . }}-0 }
{{- range include "ledgerline.nodeEnv" . | fromYamlArray }}
{{- if ne .name "LEDGERLINE_NODE_ID" }}
- {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}
