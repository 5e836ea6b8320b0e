# Three nodes on Kubernetes: kubectl apply -k deploy/kubernetes. deploy/README.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [account.yaml, role.yaml, role-binding.yaml, service.yaml, stateful-set.yaml, disruption-budget.yaml]
patches:
  # Clears the field in a StatefulSet that was created with the default strategy; OnDelete is refused beside it.
  - target: { kind: StatefulSet, name: ledgerline }
    patch: '[{ "op": "add", "path": "/spec/updateStrategy/rollingUpdate", "value": null }]'
images:
  # Where you pushed the image of deploy/Dockerfile.
  - { name: ledgerline, newName: ledgerline, newTag: 0.2.0 }
configMapGenerator:
  # A changed file makes a new revision of the pods. The name must be unique, or Kustomize also rewrites it in the role.
  - name: ledgerline-node
    files: [node.yaml]
