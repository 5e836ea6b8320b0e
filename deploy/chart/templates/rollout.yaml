{{- /* The Job that replaces outdated pods. See docs/internals/rollout.md. */}}

{{- /* (list NAME SETTINGS SECRET...). A workload, and the Secrets that its pods read only at startup. */}}
{{- define "ledgerline.rollout.target" }}
{{- $secrets := rest (rest .) }}
{{- range (index . 1).extraEnv }}{{ $secrets = append $secrets (dig "valueFrom" "secretKeyRef" "name" "" .) }}{{ end }}
{{- range (index . 1).extraVolumes }}{{ $secrets = append $secrets (dig "secret" "secretName" "" .) }}{{ end }}
{{- dict "name" (first .) "secrets" ($secrets | compact | uniq) | toJson }}
{{- end }}

{{- define "ledgerline.rollout.hook" }}
helm.sh/hook: post-install,post-upgrade,post-rollback
helm.sh/hook-delete-policy: before-hook-creation
helm.sh/hook-output-log-policy: hook-failed
# A PostSync hook would wait for the broken pods that this Job must replace.
argocd.argoproj.io/hook: Sync
argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
{{- end }}

{{- define "ledgerline.rollout.spec" }}
{{- $name := include "ledgerline.fullname" . }}
timeoutSeconds: {{ int .Values.rollout.timeoutSeconds }}
statefulSet: {{ include "ledgerline.rollout.target" (list $name .Values .Values.archive.credentialsSecret .Values.archive.keySecret) }}
deployments: [
  {{- range $component, $settings := include "ledgerline.workloads" . | fromJson }}
  {{- if and $.Values.replicas (not (include "ledgerline.off" (list $ $component $settings))) }}
  {{ include "ledgerline.rollout.target" (list (print $name "-" $component) $settings .databaseSecret .secret) }},
  {{- end }}
  {{- end }}
  ]
{{- end }}

{{- $name := include "ledgerline.fullname" . }}
{{- $metadata := include "ledgerline.metadata" (list . "rollout") }}
{{- $spec := include "ledgerline.rollout.spec" . | fromYaml }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules:
  - { apiGroups: [""], resources: [pods], verbs: [list, delete] }
  - { apiGroups: [""], resources: [pods/eviction], verbs: [create] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-bootstrap], verbs: [get] }
  {{- range prepend $spec.deployments $spec.statefulSet }}
  - { apiGroups: [apps], resources: [statefulsets, deployments], resourceNames: [{{ quote .name }}], verbs: [get] }
  {{- /* An empty list of names would allow all Secrets. */}}
  {{- with .secrets }}
  - { apiGroups: [""], resources: [secrets], resourceNames: {{ toJson . }}, verbs: [get] }
  {{- end }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-rollout }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-rollout, namespace: {{ quote .Release.Namespace }} }
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $metadata | nindent 2 }}
  annotations: {{ include "ledgerline.jobAnnotations" (list . (include "ledgerline.rollout.hook" . | fromYaml)) }}
spec:
  backoffLimit: 0
  # Helm does not uninstall hooks.
  ttlSecondsAfterFinished: 604800
  podFailurePolicy:
    rules:
      - { action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }
  template:
    metadata:
      labels: {{- include "ledgerline.podLabels" (list . "rollout") | nindent 8 }}
      annotations: {{ toJson $.Values.jobs.podAnnotations }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}-rollout
      {{- include "ledgerline.podSettings" (list . .Values.jobs) | nindent 6 }}
      containers:
        - name: rollout
          {{- include "ledgerline.container" . | nindent 10 }}
          args: [kubernetes, rollout, --spec, {{ toJson $spec | quote }}]
          env: {{- include "ledgerline.clientEnv" . | nindent 12 }}
          resources: {{ toJson .Values.jobs.resources }}
          volumeMounts: {{- include "ledgerline.clientMounts" . | nindent 12 }}
      volumes: {{- include "ledgerline.clientVolumes" (list . "operator") | nindent 8 }}
