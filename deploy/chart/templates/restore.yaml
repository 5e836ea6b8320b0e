{{- /* The hook that creates the bootstrap record of every release, and the pods that export surviving claims. */}}

{{- /* See `releaseSpec` in spec.ts. */}}
{{- define "ledgerline.prepare.spec" }}
{{- $name := include "ledgerline.fullname" . }}
issuerKind: {{ include "ledgerline.issuerKind" . | quote }}
hasExternalCa: {{ empty (include "ledgerline.builtInCa" .) }}
formerNames: {{ .Values.formerNames | default list | toJson }}
storage: {{ toJson .Values.storage }}
deployments: {
  {{- range $component, $settings := include "ledgerline.workloads" . | fromJson }}
  {{ $name }}-{{ $component }}: {{ if include "ledgerline.off" (list $ $component $settings) }}0{{ else }}{{ dig "replicas" 1 $settings }}{{ end }},
  {{- end }}
  }
feeds: {
  {{- range $component, $settings := include "ledgerline.workloads" . | fromJson }}
  {{- if $settings.databaseSecret }}
  {{- /* The hook cannot read a variable that comes from another object, and takes such a mode as chosen. */}}
  {{- $variables := dict }}
  {{- range $settings.extraEnv }}
  {{- if eq .name "PGSSLMODE" }}{{ $_ := set $variables .name (ternary "verify-full" (toString .value) (hasKey . "valueFrom")) }}{{ end }}
  {{- if eq .name "PGHOST" }}{{ $_ := set $variables .name (.value | default "remote") }}{{ end }}
  {{- end }}
  {{ $component }}: {{ dict "startsNow" (eq ($settings.from | default "") "now") "databaseVariable" (include "ledgerline.prepare.variable" $component) "variables" $variables | toJson }},
  {{- end }}
  {{- end }}
  }
filters: {{ include "ledgerline.prepare.filters" . }}
{{- end }}

{{- /* The running webhooks and publishers that have flags or a grant. The hook connects as each, to check its filters. */}}
{{- define "ledgerline.prepare.filters" }}
{{- $filters := dict }}
{{- range $kind, $feeds := omit (include "ledgerline.feeds" . | fromJson) "mirror" }}
{{- range $feed, $settings := $feeds }}
{{- $component := print $kind "-" $feed }}
{{- $runs := and $.Values.replicas (dig "replicas" 1 $settings) (not (include "ledgerline.off" (list $ $component $settings))) }}
{{- if and $runs (or $settings.args (eq ($settings.role | default "") "scoped")) }}
{{- $secret := printf "%s-%s-tls" (include "ledgerline.fullname" $) $feed }}
{{- $_ := set $filters $component (dict "args" ($settings.args | default list) "secret" $secret "directory" (print "/etc/ledgerline/feeds/" $feed)) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $filters }}
{{- end }}

{{- /* Takes the component of a feed. The hook's variable with the URL of its database. */}}
{{- define "ledgerline.prepare.variable" }}DATABASE_OF_{{ replace "-" "_" . | upper }}{{ end }}

{{- $name := include "ledgerline.fullname" . }}
{{- $restore := .Values.restore }}
{{- if $restore }}
{{- if not (or $restore.from $restore.fromClaims) }}
{{- fail "restore needs from, fromClaims or both: docs/operating/restore.md" }}
{{- else if $restore.drill }}
{{- include "ledgerline.restore.checkDrill" . }}
{{- else if not $restore.fenced }}
{{- fail "make sure that no old node can run again, and then set restore.fenced=true: docs/operating/restore.md" }}
{{- else if or (not .Values.archive.enabled) (eq ($restore.from | default "") .Values.archive.url) }}
{{- fail "a restore needs an unused archive.url: set it to a new prefix" }}
{{- end }}
{{- include "ledgerline.checkSourceStore" . }}
{{- end }}
{{- $prepare := list . "prepare" }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade,pre-rollback" "argocd.argoproj.io/hook" "PreSync" }}
{{- $access := merge (dict "helm.sh/hook-weight" "-40" "argocd.argoproj.io/sync-wave" "-40" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded") $hook }}
{{- /* An existing account has the cloud role with which a restore reads the archive. */}}
{{- $account := include "ledgerline.serviceAccount" . }}
{{- if dig "create" true .Values.serviceAccount }}
{{- $account = print $name "-prepare" }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "ledgerline.metadata" $prepare | nindent 2 }}
  annotations: {{ merge dict $access .Values.serviceAccount.annotations | toJson }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "ledgerline.metadata" $prepare | nindent 2 }}
  annotations: {{ toJson $access }}
rules:
  - { apiGroups: [""], resources: [configmaps], verbs: [create, get, list] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-bootstrap, {{ $name }}-feeds], verbs: [update] }
  - { apiGroups: [""], resources: [persistentvolumeclaims, pods], verbs: [get] }
  - { apiGroups: [apps], resources: [statefulsets, deployments], verbs: [get] }
  {{- if .Values.tls.issuerRef }}
  - { apiGroups: [cert-manager.io], resources: [certificates], resourceNames: [{{ $name }}-0-tls], verbs: [get] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "ledgerline.metadata" $prepare | nindent 2 }}
  annotations: {{ toJson $access }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-prepare }
subjects:
  - { kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote .Release.Namespace }} }
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "ledgerline.metadata" $prepare | nindent 2 }}
  {{- $own := merge (dict "helm.sh/hook-weight" "-30" "argocd.argoproj.io/sync-wave" "-30" "helm.sh/hook-output-log-policy" "hook-failed") $hook }}
  annotations: {{ include "ledgerline.jobAnnotations" (list . $own) }}
spec:
  backoffLimit: 2
  ttlSecondsAfterFinished: 86400
  # Exit status 2 is a refusal, which a retry would only repeat.
  podFailurePolicy:
    rules:
      - { action: FailJob, onExitCodes: { containerName: prepare, operator: In, values: [2] } }
  template:
    metadata:
      labels: {{- include (ternary "ledgerline.podLabels" "ledgerline.archivePodLabels" (empty (include "ledgerline.unreconciled" .))) $prepare | nindent 8 }}
      annotations: {{ toJson $.Values.jobs.podAnnotations }}
    spec:
      {{- include "ledgerline.podSettings" (list . .Values.jobs) | nindent 6 }}
      serviceAccountName: {{ $account }}
      restartPolicy: Never
      containers:
        - name: prepare
          {{- include "ledgerline.container" . | nindent 10 }}
          resources: {{ toJson .Values.jobs.resources }}
          args:
            - kubernetes
            - prepare
            - {{ print "--config-text=" (include "ledgerline.nodeConfig" . | fromYaml | toJson) | quote }}
            - --replicas={{ .Values.replicas }}
            {{- /* An earlier image, which is safe only with options that are not set, refuses this flag. */}}
            - --needs-image=0.9.0
            {{- with (.Values.tls.issuerRef).name }}
            - {{ print "--issuer=" . | quote }}
            {{- end }}
            {{- if $restore }}
            - {{ print "--restore=" (toJson $restore) | quote }}
            {{- end }}
          env:
            {{- include "ledgerline.restore.firstNodeEnv" . | nindent 12 }}
            - { name: LEDGERLINE_HELM_RELEASE, value: "{{ .Release.Name }}/{{ .Chart.Name }}" }
            - { name: LEDGERLINE_HELM_SPEC, value: {{ include "ledgerline.prepare.spec" . | fromYaml | toJson | quote }} }
            {{- range $component, $settings := include "ledgerline.workloads" . | fromJson }}
            {{- if and $settings.databaseSecret (not (include "ledgerline.off" (list $ $component $settings))) }}
            - name: {{ include "ledgerline.prepare.variable" $component }}
              valueFrom: { secretKeyRef: { name: {{ quote $settings.databaseSecret }}, key: url, optional: true } }
            {{- end }}
            {{- end }}
          {{- /* Only a restore reads the archive. */}}
          {{- $isRestoring := include "ledgerline.unreconciled" . }}
          {{- $filters := include "ledgerline.prepare.filters" . | fromJson }}
          {{- if $isRestoring }}
          {{- include "ledgerline.archiveEnvFrom" . | nindent 10 }}
          {{- end }}
          {{- if or $restore $filters }}
          volumeMounts:
            {{- if $isRestoring }}
            {{- include "ledgerline.scratchMount" . | nindent 12 }}
            {{- include "ledgerline.archiveMounts" . | nindent 12 }}
            {{- else if $restore }}
            {{- /* The hook asks the cluster whether it can resume. Before the restore, the Secret does not exist. */}}
            - { name: certificates, mountPath: /etc/ledgerline/certs/{{ $name }}-0, readOnly: true }
            {{- end }}
            {{- range $component, $feed := $filters }}
            - { name: {{ $component }}, mountPath: {{ $feed.directory }}, readOnly: true }
            {{- end }}
      volumes:
        {{- if $isRestoring }}
        - { name: scratch, emptyDir: {} }
        {{- include "ledgerline.archiveVolumes" . | nindent 8 }}
        {{- else if $restore }}
        - { name: certificates, secret: { secretName: {{ $name }}-0-tls, optional: true } }
        {{- end }}
        {{- range $component, $feed := $filters }}
        - { name: {{ $component }}, secret: { secretName: {{ $feed.secret }}, optional: true } }
        {{- end }}
      {{- end }}
{{- if not $restore.reconciled }}
{{- range $claim := concat ($restore.fromClaims | default list) ($restore.laterClaims | default list) | uniq }}
{{- /* `exportAddress` in export-volume.ts derives the same name. */}}
{{- $export := list $ (print "export-" (sha256sum $claim | trunc 8)) }}
---
apiVersion: v1
kind: Service
metadata: {{- include "ledgerline.metadata" $export | nindent 2 }}
spec:
  clusterIP: None
  selector: {{- include "ledgerline.selector" $export | nindent 4 }}
  ports: [{ name: export, port: 7501 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "ledgerline.metadata" $export | nindent 2 }}
spec:
  strategy: { type: Recreate }
  selector:
    matchLabels: {{- include "ledgerline.selector" $export | nindent 6 }}
  template:
    metadata:
      labels: {{- include "ledgerline.podLabels" $export | nindent 8 }}
    spec:
      {{- include "ledgerline.podSettings" (list $ $.Values) | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: export
          {{- include "ledgerline.container" $ | nindent 10 }}
          resources: {{ toJson $.Values.jobs.resources }}
          args: [kubernetes, export, --config, /etc/ledgerline/node.yaml]
          env: {{- include "ledgerline.restore.firstNodeEnv" $ | nindent 12 }}
          volumeMounts:
            {{- range include "ledgerline.nodeMounts" $ | fromYamlArray }}
            - {{ ternary (merge (dict "readOnly" true) .) . (eq .name "data") | toJson }}
            {{- end }}
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: {{ quote $claim }}, readOnly: true } }
        {{- include "ledgerline.nodeVolumes" $ | nindent 8 }}
{{- end }}
{{- end }}
