# Three nodes on Kubernetes, for existing installations. deploy/README.md explains updates, and the move to the chart.
#
# Each pod needs a Secret with its certificate, which expires after 90 days. Nodes reload changed Secrets. With the CA in
# $certs, renew it as follows. For a new pod, use `certs init $pod --san $pod.ledgerline` in place of `certs renew $pod`.
#   ledgerline certs renew $pod --dir "$certs"
#   kubectl create secret generic $pod-tls --from-file="$certs/ca.crt" --from-file=tls.crt="$certs/$pod.crt" \
#     --from-file=tls.key="$certs/$pod.key" --dry-run=client -o yaml | kubectl apply -f -
# After `ledgerline certs revoke`:
#   kubectl create configmap ledgerline-crl --from-file="$certs/crl.pem" --dry-run=client -o yaml | kubectl apply -f -
# With cert-manager, give each Certificate the pod's name as commonName, the organization ledgerline-node, and the usages
# `server auth` and `client auth`.
#
# To enable TLS on a running cluster (docs/operating/tls.md), first add `tls: { plain: accepted }` to node.yaml.
# For an archive, patch the container with `envFrom` for the Secret of the credentials, and mount the Secret of the key
# at the path of archive.keyFile.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [account.yaml, role.yaml, role-binding.yaml, service.yaml, stateful-set.yaml, disruption-budget.yaml]
patches:
  # Clears this field in a StatefulSet that was created with the default strategy, because it conflicts with OnDelete.
  - target: { kind: StatefulSet, name: ledgerline }
    patch: '[{ "op": "add", "path": "/spec/updateStrategy/rollingUpdate", "value": null }]'
images:
  # Set this to where you pushed the image built from deploy/Dockerfile.
  - { name: ledgerline, newName: ledgerline, newTag: 0.9.0 }
configMapGenerator:
  # Changing the file creates a new pod revision. The name must be unique, or Kustomize also rewrites it in the role.
  - name: ledgerline-node
    files: [node.yaml]
