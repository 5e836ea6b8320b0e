# The HTTP gateway for the cluster in the parent directory: kubectl apply -k deploy/kubernetes/gateway.
# It needs Kubernetes 1.30. The labels differ from those of the nodes, so that neither selects the other's pods.
#
# Renew the certificate `gateway` in the Secret ledgerline-gateway-tls like that of a pod (../kustomization.yaml).
# After you create or revoke a token, update its Secret:
#   kubectl create secret generic ledgerline-gateway-tokens --from-file="$certs/tokens.txt" \
#     --dry-run=client -o yaml | kubectl replace -f -
# A revoked token works for another minute or two, until the kubelet has synchronized the volume.
# `kubectl rollout restart deployment/ledgerline-gateway` applies the change sooner.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [deployment.yaml, service.yaml, disruption-budget.yaml]
images:
  # Set this to where you pushed the image built from deploy/Dockerfile.
  - { name: ledgerline, newName: ledgerline, newTag: 0.9.0 }
