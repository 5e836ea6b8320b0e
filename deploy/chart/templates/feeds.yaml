{{- range $kind, $feeds := dict "mirror" .Values.mirrors "webhook" .Values.webhooks }}
{{- range $name, $settings := $feeds }}
---
{{ include "ledgerline.deployment" (list $ (print $kind "-" $name) $settings) }}
      containers:
        - name: {{ $kind }}
          {{- include "ledgerline.container" $ | nindent 10 }}
          args:
            - {{ $kind }}
            - run
            {{- if eq $kind "webhook" }}
            - {{ replace "-" "_" $name | quote }}
            - {{ print "--to=" $settings.to | quote }}
            - --from={{ $settings.from }}
            - --secret-file=/etc/ledgerline/webhook/secret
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
            {{- include "ledgerline.items" $settings.extraVolumeMounts | nindent 12 }}
      volumes:
        {{- include "ledgerline.clientVolumes" (list $ $name) | nindent 8 }}
        {{- with $settings.secret }}
        - { name: signing-secret, secret: { secretName: {{ quote . }}, items: [{ key: secret, path: secret }] } }
        {{- end }}
        {{- include "ledgerline.items" $settings.extraVolumes | nindent 8 }}
{{- end }}
{{- end }}
