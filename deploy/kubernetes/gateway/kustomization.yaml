# The HTTP gateway for the cluster in the parent directory: kubectl apply -k deploy/kubernetes/gateway.
# deploy/README.md has the steps. The labels differ from those of the nodes, so that neither selects the other's pods.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [deployment.yaml, service.yaml, disruption-budget.yaml]
images:
  # Set this to where you pushed the image built from deploy/Dockerfile.
  - { name: ledgerline, newName: ledgerline, newTag: 0.5.0 }
