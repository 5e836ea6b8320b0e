{{- /* The built-in CA: a hook and a daily Job run the same command. See docs/internals/rollout.md. */}}

{{- /* (list ROOT COMPONENT ANNOTATIONS) */}}
{{- define "ledgerline.certificates.account" }}
{{- $root := first . }}
{{- $spec := include "ledgerline.certificates.spec" $root | fromYaml }}
{{- $metadata := set (include "ledgerline.metadata" (initial .) | fromYaml) "annotations" (last .) }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- toYaml $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- toYaml $metadata | nindent 2 }}
rules:
  # Kubernetes cannot restrict `create` to names.
  - { apiGroups: [""], resources: [secrets, configmaps], verbs: [create] }
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, update]
    resourceNames:
      - {{ quote $spec.caSecret }}
      {{- range $spec.certificates }}
      {{- range prepend (.copies | default list) .secret }}
      - {{ . }}
      {{- end }}
      {{- end }}
  {{- with $spec.withdrawn }}
  - { apiGroups: [""], resources: [secrets], resourceNames: [{{ .secret }}], verbs: [get, delete] }
  {{- end }}
  {{- with $spec.sourceCaSecret }}
  - { apiGroups: [""], resources: [secrets], resourceNames: [{{ . }}], verbs: [get] }
  {{- end }}
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $spec.crlConfigMap }}], verbs: [get, update] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ include "ledgerline.fullname" $root }}-bootstrap], verbs: [get] }
  - { apiGroups: [""], resources: [persistentvolumeclaims], resourceNames: {{ toJson $spec.claims }}, verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $metadata.name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $metadata.name }}, namespace: {{ quote $metadata.namespace }} }
{{- end }}

{{- define "ledgerline.certificates.spec" }}
{{- $name := include "ledgerline.fullname" . }}
caSecret: {{ include "ledgerline.caSecret" . | quote }}
{{- $restore := .Values.restore | default dict }}
{{- /* A drill has its own CA, so that its certificates do not work in production, nor those of production in it. */}}
{{- if and $restore (not $restore.drill) }}
sourceCaSecret: {{ include "ledgerline.restore.release" . | default $name }}-ca
{{- end }}
crlConfigMap: {{ $name }}-crl
claims:
  {{- range until 7 }}
  - data-{{ $name }}-{{ . }}
  {{- end }}
# Argo CD can prune objects that have the instance label.
{{- $labels := dict "app.kubernetes.io/name" (print $name "-certificates") "app.kubernetes.io/part-of" "ledgerline" }}
labels: {{ omit (merge $labels (.Values.commonLabels | default dict)) "app.kubernetes.io/instance" | toJson }}
days: {{ .Values.tls.days }}
revoke: {{ if $restore.drill }}{}{{ else }}{{ .Values.tls.revoke | default dict | toJson }}{{ end }}
{{- with .Values.tls.replaceCa }}
replaceCa: {{ merge (ternary dict (dict "url" (include "ledgerline.url" $)) (empty $.Values.replicas)) . | toJson }}
{{- end }}
{{- if $restore.reconciled }}
withdrawn: { name: reconcile.gateway, secret: {{ $name }}-reconcile.gateway-tls }
{{- end }}
certificates: {{ include "ledgerline.certificates" . | fromYamlArray | toJson }}
{{- end }}

{{- /* (list ROOT COMPONENT) */}}
{{- define "ledgerline.certificates.job" -}}
{{- $root := first . -}}
backoffLimit: 1
activeDeadlineSeconds: 900
template:
  metadata:
    labels: {{- include "ledgerline.podLabels" . | nindent 6 }}
    annotations: {{ toJson $root.Values.jobs.podAnnotations }}
  spec:
    restartPolicy: Never
    serviceAccountName: {{ include "ledgerline.fullname" $root }}-{{ last . }}
    {{- include "ledgerline.podSettings" (list $root $root.Values.jobs) | nindent 4 }}
    containers:
      - name: certificates
        {{- include "ledgerline.container" $root | nindent 8 }}
        args: [kubernetes, certificates, --spec, {{ include "ledgerline.certificates.spec" $root | fromYaml | toJson | quote }}]
        env: {{- include "ledgerline.restore.env" $root | nindent 10 }}
        resources: {{ toJson $root.Values.jobs.resources }}
        volumeMounts: {{- include "ledgerline.scratchMount" $root | nindent 10 }}
    volumes:
      # Keeps the CA's key off the machine's disk.
      - { name: scratch, emptyDir: { medium: Memory } }
{{- end }}

{{- /* Takes the weight. */}}
{{- define "ledgerline.certificates.hook" -}}
helm.sh/hook: pre-install,pre-upgrade,pre-rollback
helm.sh/hook-weight: {{ quote . }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
helm.sh/hook-output-log-policy: hook-failed
argocd.argoproj.io/hook: PreSync
argocd.argoproj.io/sync-wave: {{ quote . }}
argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
{{- end }}

{{- if include "ledgerline.builtInCa" . }}
{{- /* The hook runs before the release's objects exist or are updated, so it has its own account. */}}
{{- include "ledgerline.certificates.account" (list . "certificates-hook" (include "ledgerline.certificates.hook" -15 | fromYaml)) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "ledgerline.metadata" (list . "certificates") | nindent 2 }}
  annotations: {{ include "ledgerline.jobAnnotations" (list . (include "ledgerline.certificates.hook" -10 | fromYaml)) }}
spec: {{- include "ledgerline.certificates.job" (list . "certificates-hook") | nindent 2 }}
{{- include "ledgerline.certificates.account" (list . "certificates" dict) }}
---
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "ledgerline.metadata" (list . "certificates") | nindent 2 }}
spec:
  schedule: "41 2 * * *"
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  jobTemplate:
    metadata:
      labels: {{- include "ledgerline.labels" (list . "certificates") | nindent 8 }}
      annotations: {{ include "ledgerline.jobAnnotations" (list . dict) }}
    spec: {{- include "ledgerline.certificates.job" (list . "certificates") | nindent 6 }}
{{- end }}
