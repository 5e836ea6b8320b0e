{{- if .Values.networkPolicy.enabled }}
{{- $node := list . "node" -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "ledgerline.metadata" $node | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "ledgerline.selector" $node | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 7501 }]
      from:
        - podSelector:
            matchLabels: {{- include "ledgerline.selector" $node | nindent 14 }}
    {{- include "ledgerline.clientIngress" . | nindent 4 }}
{{- end }}
