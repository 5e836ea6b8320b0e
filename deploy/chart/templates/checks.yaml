{{/* Refuses the combinations of values that values.schema.json cannot express, or cannot explain. */}}
{{- $name := include "ledgerline.fullname" . }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$" $name) }}
{{- fail "the name must start with a letter, and have at most 30 characters of a-z, 0-9 and -: set fullnameOverride" }}
{{- end }}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail (printf "enabled=false has no effect: add `condition: %s.enabled` to the dependency in the parent chart" .Chart.Name) }}
{{- end }}
{{- if has $name (.Values.formerNames | default list) }}
{{- fail (printf "%s is the current name: remove it from formerNames" $name) }}
{{- end }}
{{- if and (.Values.gateway.ingress).enabled (not (include "ledgerline.ingressHosts" . | fromYamlArray)) }}
{{- fail "gateway.ingress needs a host name: add it to gateway.hosts" }}
{{- end }}
{{- if not .Values.image.repository }}
{{- fail "set image.repository to where you pushed the image: deploy/README.md#container-image" }}
{{- end }}
{{- if and .Values.archive.enabled (not .Values.archive.url) }}
{{- fail "set archive.url, or archive.enabled=false to run without an archive" }}
{{- end }}
{{- if and (not .Values.archive.enabled) (or .Values.archive.url .Values.config.archive) }}
{{- fail "archive.enabled is false: remove it, or remove archive.url and config.archive" }}
{{- end }}
{{- range include "ledgerline.stores" . | fromJsonArray }}
{{- if has .scheme (list "gs" "azblob") }}{{ include "ledgerline.checkStore" (list $ .) }}{{ end }}
{{- end }}
{{- $first := include "ledgerline.first" . | int }}
{{- if and .Values.replicas (lt (int .Values.replicas) (min $first 3 | int)) }}
{{- fail "replicas is too low: set it to at least 3, or to 0 to pause the cluster" }}
{{- end }}
{{- if and .Values.tls.issuerRef .Values.tls.existingSecrets }}
{{- fail "set only one of tls.issuerRef and tls.existingSecrets" }}
{{- end }}
{{- if and .Values.tls.revoke (not (include "ledgerline.builtInCa" .)) }}
{{- fail (printf "tls.revoke needs the built-in CA: put the crl.pem of your CA into the ConfigMap %s-crl" $name) }}
{{- end }}
{{- if and .Values.tls.replaceCa (not (include "ledgerline.builtInCa" .)) }}
{{- fail "tls.replaceCa needs the built-in CA: for your own, see docs/operating/tls.md#certificate-rotation" }}
{{- end }}
{{- if and (not (dig "create" true .Values.serviceAccount)) (eq (include "ledgerline.serviceAccount" .) (quote $name)) }}
{{- fail (printf "with serviceAccount.create=false, set serviceAccount.name to an account other than %s, which an upgrade would delete" $name) }}
{{- end }}
{{- $taken := list "ca" "operator" "gateway" "prometheus" }}
{{- range until 7 }}{{ $taken = append $taken (printf "%s-%d" $name .) }}{{ end }}
{{- range keys .Values.clients .Values.mirrors .Values.webhooks (.Values.publishers | default dict) | sortAlpha }}
{{- if has . $taken }}
{{- fail (printf "the name %s is already in use: rename that client, mirror, webhook or publisher" .) }}
{{- end }}
{{- $taken = append $taken . }}
{{- end }}
{{- range $publisher, $settings := .Values.publishers }}
{{- include "ledgerline.checkPublisher" (list $ $publisher $settings) }}
{{- end }}
{{- $owners := dict }}
{{- $ranks := dict "scoped" 0 "reader" 0 "writer" 1 "admin" 2 }}
{{- range $client, $settings := .Values.clients }}
{{- if hasKey $settings "serviceAccount" }}
{{- $account := $settings.serviceAccount }}
{{- if not (regexMatch "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-.a-z0-9]*[a-z0-9])?$" $account) }}
{{- fail (printf "write clients.%s.serviceAccount as NAMESPACE/NAME, such as pay/checkout" $client) }}
{{- end }}
{{- with get $owners $account }}
{{- fail (printf "the clients %s and %s have the same service account %s: give each its own" . $client $account) }}
{{- end }}
{{- $_ := set $owners $account $client }}
{{- if and $.Values.replicas (not $.Values.gateway.replicas) }}
{{- fail (printf "only a gateway accepts clients.%s.serviceAccount: set gateway.replicas to at least 1" $client) }}
{{- end }}
{{- if gt (get $ranks $settings.role) (get $ranks $.Values.gateway.role) }}
{{- fail (printf "clients.%s.role exceeds gateway.role: lower the first, or raise the second" $client) }}
{{- end }}
{{- if hasKey ($.Values.gateway.issuers | default dict) "k8s" }}
{{- fail (printf "clients.%s.serviceAccount defines the issuer k8s: replace it with a rule in gateway.issuers.k8s, or remove that issuer" $client) }}
{{- end }}
{{- end }}
{{- end }}
