{{- /*
The addresses of the releases that this one has replaced. A pod has only one host name, so a proxy holds each former
name of a node. An EndpointSlice could hold them too, but the administrator of a namespace may not create one.
*/}}
{{- $name := include "ledgerline.fullname" . }}
{{- range $former := include "ledgerline.formerNames" . | fromJsonArray }}
{{- if $.Values.gateway.replicas }}
---
# It has no load balancer, which would compete with that of the current name for its annotations.
apiVersion: v1
kind: Service
metadata:
  name: {{ $former }}-gateway
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "ledgerline.labels" (list $ "gateway") | nindent 4 }}
spec:
  selector: { app.kubernetes.io/name: {{ $name }}-gateway }
  ports:
    - { name: https, port: 7400, targetPort: https }
{{- end }}
{{- $membership := dict "ledgerline/former-name" $former }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ quote $former }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "ledgerline.labels" (list $ "proxy") | nindent 4 }}
spec:
  clusterIP: None
  selector: {{ toJson $membership }}
  ports: [{ name: client, port: 7401 }]
{{- if $.Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "ledgerline.metadata" (list $ (print "proxy-" (sha256sum $former | trunc 8))) | nindent 2 }}
spec:
  podSelector: { matchLabels: {{ toJson $membership }} }
  policyTypes: [Ingress]
  ingress: {{- include "ledgerline.clientIngress" $ | nindent 4 }}
{{- end }}
{{- range until (int $.Values.replicas) }}
---
{{ include "ledgerline.deployment" (list $ (printf "proxy-%s-%d" (sha256sum $former | trunc 8) .) (dict "group" $membership)) }}
      hostname: {{ $former }}-{{ . }}
      subdomain: {{ quote $former }}
      containers:
        - name: proxy
          {{- include "ledgerline.container" $ | nindent 10 }}
          command:
            - node
            - --input-type=module
            - {{ print "--eval=" ($.Files.Get "files/proxy.mjs") | quote }}
            - {{ $name }}-{{ . }}.{{ $name }}.{{ include "ledgerline.domain" $ }}
          resources: {{ toJson $.Values.jobs.resources }}
{{- end }}
{{- end }}
