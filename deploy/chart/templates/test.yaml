{{- $test := list . "test" -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "ledgerline.fullname" . }}-test
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ledgerline.podLabels" $test | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    {{- with .Values.jobs.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- include "ledgerline.podSettings" (list . .Values.jobs) | nindent 2 }}
  restartPolicy: Never
  automountServiceAccountToken: false
  containers:
    - name: status
      {{- include "ledgerline.container" . | nindent 6 }}
      args: [status, --check]
      env: {{- include "ledgerline.clientEnv" . | nindent 8 }}
      resources: {{ toJson .Values.jobs.resources }}
      volumeMounts: {{- include "ledgerline.clientMounts" . | nindent 8 }}
  volumes: {{- include "ledgerline.clientVolumes" (list . "operator") | nindent 4 }}
