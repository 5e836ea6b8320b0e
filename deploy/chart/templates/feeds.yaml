{{- range $kind, $feeds := include "ledgerline.feeds" . | fromJson }}
{{- range $name, $settings := $feeds }}
{{- $hasBrokerFiles := or $settings.credentialsSecret $settings.brokerCaSecret $settings.brokerCertificateSecret }}
---
{{ include "ledgerline.deployment" (list $ (print $kind "-" $name) $settings) }}
      containers:
        - name: {{ $kind }}
          {{- include "ledgerline.container" $ | nindent 10 }}
          args:
            - {{ replace "publisher" "publish" $kind }}
            - run
            {{- if ne $kind "mirror" }}
            - {{ replace "-" "_" $name | quote }}
            - {{ print "--to=" $settings.to | quote }}
            - {{ print "--from=" (replace "now" "$(FEED_START)" $settings.from) | quote }}
            {{- end }}
            {{- if eq $kind "webhook" }}
            - --secret-file=/etc/ledgerline/webhook/secret
            {{- else if eq $kind "publisher" }}
            {{- include "ledgerline.brokerFlags" $settings | nindent 12 }}
            {{- end }}
            {{- if $settings.rewind }}
            - --rewind
            {{- end }}
            - --listen={{ include "ledgerline.listenHost" $ }}:7602
            {{- include "ledgerline.items" $settings.args | nindent 12 }}
          env:
            {{- include "ledgerline.clientEnv" $ | nindent 12 }}
            - name: LEDGERLINE_DATABASE
              valueFrom: { secretKeyRef: { name: {{ quote $settings.databaseSecret }}, key: url } }
            {{- if eq ($settings.from | default "") "now" }}
            # The first hook records the time.
            - name: FEED_START
              valueFrom: { configMapKeyRef: { name: {{ include "ledgerline.fullname" $ }}-feeds, key: {{ $kind }}-{{ $name }} } }
            {{- end }}
            {{- include "ledgerline.items" $settings.extraEnv | nindent 12 }}
          ports:
            - { name: metrics, containerPort: 7602 }
          # There is no readiness probe, because a failing database or receiver must not block an upgrade.
          {{- include "ledgerline.livenessProbes" (dict "port" "metrics") | nindent 10 }}
          resources: {{ $settings.resources | default (dict "requests" (dict "cpu" "100m" "memory" "256Mi")) | toJson }}
          volumeMounts:
            {{- include "ledgerline.clientMounts" $ | nindent 12 }}
            {{- if $settings.secret }}
            - { name: signing-secret, mountPath: /etc/ledgerline/webhook, readOnly: true }
            {{- end }}
            {{- if $hasBrokerFiles }}
            - { name: broker, mountPath: /etc/ledgerline/broker, readOnly: true }
            {{- end }}
            {{- include "ledgerline.items" $settings.extraVolumeMounts | nindent 12 }}
      volumes:
        {{- include "ledgerline.clientVolumes" (list $ $name) | nindent 8 }}
        {{- with $settings.secret }}
        - { name: signing-secret, secret: { secretName: {{ quote . }}, items: [{ key: secret, path: secret }] } }
        {{- end }}
        {{- if $hasBrokerFiles }}
        {{- include "ledgerline.brokerVolume" (list $ $settings) | nindent 8 }}
        {{- end }}
        {{- include "ledgerline.items" $settings.extraVolumes | nindent 8 }}
{{- end }}
{{- end }}
