{{- /* The gateway, and during the pause of a restore a second one, through which the same callers reconcile. */}}
{{- range $component, $settings := pick (include "ledgerline.workloads" . | fromJson) "gateway" "reconcile" }}
{{- $name := print (include "ledgerline.fullname" $) "-" $component }}
{{- $gateway := list $ $component }}
{{- $certificate := "gateway" }}
{{- if eq $component "reconcile" }}
{{- $certificate = "reconcile.gateway" }}
{{- $_ := set $settings "service" (dict "type" "ClusterIP") }}
{{- $_ = set $settings "args" (append $settings.args "--reconcile") }}
{{- end }}
{{- $issuers := include "ledgerline.issuers" $ }}
{{- $tokens := $settings.tokensSecret | default (ternary (print (include "ledgerline.fullname" $) "-gateway-tokens") "" $.Values.fromManifests) }}
{{- if $issuers }}
{{- $_ := set $settings "podAnnotations" (set ($settings.podAnnotations | default dict) "ledgerline/issuers" $issuers) }}
{{- end }}
{{- /* A running gateway would get the certificate with these names only a minute after the upgrade. */}}
{{- with $.Values.formerNames }}
{{- $_ := set $settings "podAnnotations" (set ($settings.podAnnotations | default dict) "checksum/names" (toJson . | sha256sum)) }}
{{- end }}
{{- $variables := list }}
{{- range $settings.extraEnv }}{{ $variables = append $variables .name }}{{ end }}
---
# It needs no Role, because every service account can read the cluster's public keys.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "ledgerline.metadata" $gateway | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata: {{- include "ledgerline.metadata" $gateway | nindent 2 }}
  {{- with $settings.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ $settings.service.type }}
  # Only the name, as in the Service of the nodes.
  selector: { app.kubernetes.io/name: {{ $name }} }
  ports:
    - { name: https, port: 7400, targetPort: https }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "ledgerline.metadata" $gateway | nindent 2 }}
spec:
  maxUnavailable: 1
  # A gateway keeps no state, so one that is not ready must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "ledgerline.selector" $gateway | nindent 6 }}
---
{{ include "ledgerline.deployment" (append $gateway $settings) }}
      serviceAccountName: {{ $name }}
      containers:
        - name: gateway
          {{- include "ledgerline.container" $ | nindent 10 }}
          args: {{ prepend $settings.args "gateway" | toJson }}
          env:
            {{- include "ledgerline.clientEnv" $ | nindent 12 }}
            - { name: LEDGERLINE_GATEWAY_LISTEN, value: "{{ include "ledgerline.listenHost" $ }}:7400" }
            - { name: LEDGERLINE_GATEWAY_HTTPS_CERTIFICATE, value: /etc/ledgerline/certs/tls.crt }
            - { name: LEDGERLINE_GATEWAY_HTTPS_KEY, value: /etc/ledgerline/certs/tls.key }
            - { name: LEDGERLINE_GATEWAY_HTTPS_CLIENT_CA, value: /etc/ledgerline/certs/ca.crt }
            {{- if $tokens }}
            - { name: LEDGERLINE_GATEWAY_TOKENS, value: /etc/ledgerline/gateway/tokens.txt }
            {{- end }}
            {{- if $issuers }}
            - { name: LEDGERLINE_GATEWAY_ISSUERS, value: /etc/ledgerline/issuers/issuers.yaml }
            {{- if not (has "LEDGERLINE_GATEWAY_AUDIT_FILE" $variables) }}
            # A file would be lost with the pod. The gateway's own log uses standard error.
            - { name: LEDGERLINE_GATEWAY_AUDIT_FILE, value: /dev/stdout }
            {{- end }}
            {{- end }}
            {{- include "ledgerline.items" $settings.extraEnv | nindent 12 }}
          ports:
            - { name: https, containerPort: 7400 }
          {{- include "ledgerline.livenessProbes" (dict "scheme" "HTTPS" "port" "https") | nindent 10 }}
          readinessProbe:
            httpGet: { scheme: HTTPS, port: https, path: /readyz }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          # Keeps accepting connections until the Service has stopped sending them.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          resources: {{ toJson $settings.resources }}
          volumeMounts:
            {{- include "ledgerline.clientMounts" $ | nindent 12 }}
            {{- if $tokens }}
            - { name: tokens, mountPath: /etc/ledgerline/gateway, readOnly: true }
            {{- end }}
            {{- if $issuers }}
            - { name: issuers, mountPath: /etc/ledgerline/issuers, readOnly: true }
            {{- end }}
            {{- include "ledgerline.items" $settings.extraVolumeMounts | nindent 12 }}
      volumes:
        {{- include "ledgerline.clientVolumes" (list $ $certificate) | nindent 8 }}
        {{- with $tokens }}
        - name: tokens
          projected:
            sources:
              - secret: { name: {{ quote . }} }
        {{- end }}
        {{- if $issuers }}
        {{- include "ledgerline.issuersVolume" $ | nindent 8 }}
        {{- end }}
        {{- include "ledgerline.items" $settings.extraVolumes | nindent 8 }}
{{- end }}
