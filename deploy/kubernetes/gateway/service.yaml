# Balances connections across the gateways that are ready, at https://ledgerline-gateway:7400.
apiVersion: v1
kind: Service
metadata:
  name: ledgerline-gateway
  labels: { app.kubernetes.io/name: ledgerline-gateway }
spec:
  selector: { app.kubernetes.io/name: ledgerline-gateway }
  ports:
    - { name: https, port: 7400, targetPort: https }
