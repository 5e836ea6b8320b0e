# The pods of ../kubernetes with their volumes, configuration and credentials, but without a running node, so that
# `ledgerline restore` can run in them. deploy/README.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: ledgerline }
      spec:
        template:
          spec:
            containers:
              - name: ledgerline
                command: [node, -e, "process.on('SIGTERM', () => process.exit()); setInterval(() => {}, 60000)"]
                startupProbe: null
                livenessProbe: null
