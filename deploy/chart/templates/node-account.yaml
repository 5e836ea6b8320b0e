{{- $name := include "ledgerline.fullname" . }}
{{- $metadata := include "ledgerline.metadata" (list . "node") | nindent 2 }}
{{- if dig "create" true .Values.serviceAccount }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "ledgerline.serviceAccount" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ledgerline.labels" (list . "node") | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata }}
rules:
  # A stopping node reads the replica count, and leaves the cluster after a scale-down.
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ quote $name }}], verbs: [get] }
  # The bootstrap record, which prevents an empty ledger and a second restore.
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-bootstrap], verbs: [get, update] }
  # The record of a restore that has replaced this release. Its name is not known in advance.
  - { apiGroups: [""], resources: [configmaps], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "ledgerline.serviceAccount" . }}, namespace: {{ quote .Release.Namespace }} }
