# A drain stops one gateway at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ledgerline-gateway
spec:
  maxUnavailable: 1
  # A gateway keeps no state, so one that is not ready must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: ledgerline-gateway }
