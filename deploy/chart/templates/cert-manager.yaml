{{- if .Values.tls.issuerRef }}
{{- if include "ledgerline.unreconciled" . }}
# cert-manager fills this Secret, but would not delete it after the pause.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "ledgerline.fullname" . }}-reconcile.gateway-tls
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ledgerline.labels" (list . "certificates") | nindent 4 }}
{{- end }}
{{- range $certificate := include "ledgerline.certificates" . | fromYamlArray }}
{{- $addresses := list }}
{{- $names := list }}
{{- range .sans }}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end }}
{{- end }}
{{- range $secret := prepend (.copies | default list) .secret }}
{{- with $certificate }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $secret }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "ledgerline.labels" (list $ "certificates") | nindent 4 }}
spec:
  secretName: {{ $secret }}
  issuerRef: {{ toJson $.Values.tls.issuerRef }}
  commonName: {{ quote .name }}
  subject: { organizations: [ledgerline-{{ .role }}] }
  {{- with $names }}
  dnsNames: {{ toJson . }}
  {{- end }}
  {{- with $addresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
  usages: [digital signature, client auth{{ if .sans }}, server auth{{ end }}]
  duration: {{ mul $.Values.tls.days 24 }}h0m0s
  # After a third of the lifetime, as with the built-in CA, which is well before the expiry warnings.
  renewBefore: {{ mul $.Values.tls.days 16 }}h0m0s
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always }
{{- end }}
{{- end }}
{{- end }}
{{- end }}
