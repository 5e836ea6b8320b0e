{{/* What the bootstrap record and a restore add to a node's pod. See docs/operating/kubernetes-restore.md. */}}

{{/* The full name of the old release, if it is known and in this namespace. */}}
{{- define "ledgerline.restore.release" -}}
{{- $claim := .Values.restore.fromClaims | default (list "") | first -}}
{{- $owner := regexReplaceAll "^data-|-[0-9]+$" (regexFind "^data-.+-[0-9]+$" $claim) "" -}}
{{ .Values.restore.release | default $owner | regexFind "^[^/]+$" }}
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
