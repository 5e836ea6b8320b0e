{{- /* An Ingress cannot route by IP address. */}}
{{- define "ledgerline.ingressHosts" }}
{{- range .Values.gateway.hosts }}
{{- if not (regexMatch "^[0-9.]+$|:" .) }}
- {{ quote . }}
{{- end }}
{{- end }}
{{- end }}

{{- $settings := .Values.gateway.ingress | default dict }}
{{- if and $settings.enabled .Values.gateway.replicas }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "ledgerline.metadata" (list . "gateway") | nindent 2 }}
  {{- $https := dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS" }}
  annotations: {{ merge dict ($settings.annotations | default dict) $https | toJson }}
spec:
  {{- with $settings.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- $hosts := include "ledgerline.ingressHosts" . | fromYamlArray }}
  tls: {{ $settings.tls | default (list (dict "hosts" $hosts)) | toJson }}
  rules:
    {{- range $hosts }}
    - host: {{ quote . }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ include "ledgerline.fullname" $ }}-gateway, port: { name: https } }
    {{- end }}
{{- end }}
