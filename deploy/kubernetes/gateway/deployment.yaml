# Two stateless gateways, which share one certificate and one tokens file.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ledgerline-gateway
  labels: { app.kubernetes.io/name: ledgerline-gateway }
spec:
  replicas: 2
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels: { app.kubernetes.io/name: ledgerline-gateway }
  template:
    metadata:
      labels: { app.kubernetes.io/name: ledgerline-gateway }
    spec:
      automountServiceAccountToken: false
      # The preStop delay, and up to 15 seconds for the requests in flight.
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: ledgerline-gateway }
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: gateway
          image: ledgerline
          args: [gateway]
          env:
            - name: LEDGERLINE_URL
              value: ledgerline://ledgerline-0.ledgerline:7401,ledgerline-1.ledgerline:7401,ledgerline-2.ledgerline:7401
            - { name: LEDGERLINE_TLS_CA, value: /etc/ledgerline/certs/ca.crt }
            - { name: LEDGERLINE_TLS_CERTIFICATE, value: /etc/ledgerline/certs/tls.crt }
            - { name: LEDGERLINE_TLS_KEY, value: /etc/ledgerline/certs/tls.key }
            - { name: LEDGERLINE_GATEWAY_LISTEN, value: "0.0.0.0:7400" }
            - { name: LEDGERLINE_GATEWAY_HTTPS_CERTIFICATE, value: /etc/ledgerline/certs/tls.crt }
            - { name: LEDGERLINE_GATEWAY_HTTPS_KEY, value: /etc/ledgerline/certs/tls.key }
            - { name: LEDGERLINE_GATEWAY_HTTPS_CLIENT_CA, value: /etc/ledgerline/certs/ca.crt }
            - { name: LEDGERLINE_GATEWAY_TOKENS, value: /etc/ledgerline/gateway/tokens.txt }
          ports:
            - { name: https, containerPort: 7400 }
          startupProbe:
            httpGet: { scheme: HTTPS, port: https, path: /livez }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          # A gateway must not be killed because the cluster is down.
          livenessProbe:
            httpGet: { scheme: HTTPS, port: https, path: /livez }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { scheme: HTTPS, port: https, path: /readyz }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          # Keeps accepting connections until the Service has stopped sending them.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          resources:
            requests: { cpu: 250m, memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          # Without subPath, so that a changed secret reaches the running gateway.
          volumeMounts:
            - { name: certificates, mountPath: /etc/ledgerline/certs, readOnly: true }
            - { name: tokens, mountPath: /etc/ledgerline/gateway, readOnly: true }
      volumes:
        - name: certificates
          projected:
            sources:
              - secret: { name: ledgerline-gateway-tls }
              # The CRL, next to ca.crt, which is its default location.
              - configMap: { name: ledgerline-crl, optional: true }
        - name: tokens
          projected:
            sources:
              - secret: { name: ledgerline-gateway-tokens }
