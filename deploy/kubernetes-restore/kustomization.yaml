# The pods of ../kubernetes with their volumes, configuration and credentials, but without a running node, so that
# `ledgerline restore` can run in them. docs/operating/restore.md explains the commands and their reports.
#
# 1. Stop the services, the gateways and the nodes. Keep every volume: it can have later transactions than the archive.
#      kubectl scale statefulset/ledgerline --replicas=0
#      kubectl wait --for=delete pod -l app.kubernetes.io/name=ledgerline --timeout=5m
# 2. Set archive.url in ../kubernetes/node.yaml to a new prefix. Until step 6, do not apply ../kubernetes: its pods would
#    bootstrap an empty ledger there. Start the idle pods, which become Running but not ready:
#      kubectl apply -k deploy/kubernetes-restore
# 3. If a volume has data, save it in its pod, and copy the backup out, because /tmp is deleted with the pod. With an
#    archive, add `--from-data OLD_URL --key-file FILE` to the save. With several such volumes, copy each
#    backup to the next pod, and add it with another --from-data.
#      kubectl exec $pod -- ledgerline backup save /tmp/left --from-data /var/lib/ledgerline
#      kubectl cp $pod:/tmp/left left
#      ledgerline backup verify left
# 4. Only then give those pods empty volumes. Retain the old ones until the services are reconciled:
#      volume=$(kubectl get pvc data-$pod -o jsonpath='{.spec.volumeName}')
#      kubectl patch pv $volume -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}' &&
#        kubectl delete pvc data-$pod --wait=false && kubectl delete pod $pod
# 5. Restore each of the first three pods from the backup, or from the old archive's URL if no volume had data. If the
#    first prints --to flags, pass them to the others. Further pods join later. --replace fences the old cluster.
#      kubectl cp left $pod:/tmp/left
#      kubectl exec $pod -- ledgerline restore /tmp/left --replace --config /etc/ledgerline/node.yaml
# 6. When all three have succeeded, repeat the commands of step 1, and start the nodes, which are paused:
#      kubectl apply -k deploy/kubernetes
#      sh deploy/kubernetes-rollout.sh
# 7. Reconcile (docs/operating/reconcile.md). Then resume, and restart the gateways and the services:
#      kubectl cp left ledgerline-0:/tmp/left
#      kubectl exec -i ledgerline-0 -- ledgerline reconcile /tmp/left --apply
#      kubectl exec ledgerline-0 -- ledgerline resume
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
