# Three nodes on Kubernetes: kubectl apply -k deploy/kubernetes. deploy/README.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [account.yaml, role.yaml, role-binding.yaml, service.yaml, stateful-set.yaml, disruption-budget.yaml]
patches:
  # Clears this field in a StatefulSet that was created with the default strategy, because it conflicts with OnDelete.
  - target: { kind: StatefulSet, name: ledgerline }
    patch: '[{ "op": "add", "path": "/spec/updateStrategy/rollingUpdate", "value": null }]'
images:
  # Set this to where you pushed the image built from deploy/Dockerfile.
  - { name: ledgerline, newName: ledgerline, newTag: 0.5.0 }
configMapGenerator:
  # Changing the file creates a new pod revision. The name must be unique, or Kustomize also rewrites it in the role.
  - name: ledgerline-node
    files: [node.yaml]
