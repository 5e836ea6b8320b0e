# One pod and one volume for each node.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ledgerline
  labels: { app.kubernetes.io/name: ledgerline }
spec:
  serviceName: ledgerline
  # Before scaling up, create the certificates of the new pods (kustomization.yaml). Nodes join and leave automatically;
  # if one could not leave, run `ledgerline members remove`. Never change places.first in node.yaml.
  # Below three replicas, nodes keep their membership, so 0 pauses the cluster. Scale back to the previous number before
  # any other change. A pod that has left deletes its old data if it is recreated.
  replicas: 3
  # No node is ready until a majority is running, so OrderedReady could neither bootstrap nor restart a cluster.
  podManagementPolicy: Parallel
  # With Parallel, RollingUpdate stops a ready pod even while another one is down, and ignores the disruption budget.
  # deploy/kubernetes-rollout.sh replaces the pods instead.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app.kubernetes.io/name: ledgerline }
  template:
    metadata:
      labels: { app.kubernetes.io/name: ledgerline }
      annotations: { cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: scratch }
    spec:
      serviceAccountName: ledgerline
      # After a scale-down, a node first leaves the cluster, and waits until all partitions have converged.
      terminationGracePeriodSeconds: 120
      # At most one node per machine.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: ledgerline }
      # Spread the nodes across zones where possible.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: ledgerline }
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: ledgerline
          image: ledgerline
          # `debug bundle` writes to the working directory.
          workingDir: /tmp
          env:
            - name: LEDGERLINE_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: LEDGERLINE_TLS_CA, value: /etc/ledgerline/certs/$(LEDGERLINE_NODE_ID)/ca.crt }
            - { name: LEDGERLINE_TLS_CERTIFICATE, value: /etc/ledgerline/certs/$(LEDGERLINE_NODE_ID)/tls.crt }
            - { name: LEDGERLINE_TLS_KEY, value: /etc/ledgerline/certs/$(LEDGERLINE_NODE_ID)/tls.key }
            # For commands in the pod: kubectl exec ledgerline-0 -- ledgerline status
            - name: LEDGERLINE_URL
              value: ledgerline://ledgerline-0.ledgerline:7401,ledgerline-1.ledgerline:7401,ledgerline-2.ledgerline:7401
          ports:
            - { name: client, containerPort: 7401 }
            - { name: peer, containerPort: 7501 }
            - { name: metrics, containerPort: 7601 }
          # Liveness only. Do not make these probes stricter: a node must not be killed because its peers are down.
          startupProbe:
            httpGet: { port: metrics, path: /livez }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { port: metrics, path: /livez }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready means that the node has every committed entry, so that the next pod can be stopped.
          readinessProbe:
            httpGet: { port: metrics, path: /caught-up }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests: { cpu: 500m, memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/ledgerline }
            - { name: configuration, mountPath: /etc/ledgerline/node.yaml, subPath: node.yaml, readOnly: true }
            - { name: certificates, mountPath: /etc/ledgerline/certs, readOnly: true }
            - { name: scratch, mountPath: /tmp }
      volumes:
        # For backups and their trial restores, on the machine's disk. It has no sizeLimit, because exceeding one would
        # evict the node. `kubectl drain` needs --delete-emptydir-data.
        - { name: scratch, emptyDir: {} }
        - name: configuration
          configMap: { name: ledgerline-node }
        # One secret per pod. A pod template cannot select a secret by ordinal, so every pod mounts all of them.
        - name: certificates
          projected:
            sources:
              # The CRL, next to each ca.crt, which is its default location.
              - configMap:
                  name: ledgerline-crl
                  optional: true
                  items:
                    - { key: crl.pem, path: ledgerline-0/crl.pem }
                    - { key: crl.pem, path: ledgerline-1/crl.pem }
                    - { key: crl.pem, path: ledgerline-2/crl.pem }
                    - { key: crl.pem, path: ledgerline-3/crl.pem }
                    - { key: crl.pem, path: ledgerline-4/crl.pem }
                    - { key: crl.pem, path: ledgerline-5/crl.pem }
                    - { key: crl.pem, path: ledgerline-6/crl.pem }
              - secret:
                  name: ledgerline-0-tls
                  items:
                    [
                      { key: ca.crt, path: ledgerline-0/ca.crt },
                      { key: tls.crt, path: ledgerline-0/tls.crt },
                      { key: tls.key, path: ledgerline-0/tls.key },
                    ]
              - secret:
                  name: ledgerline-1-tls
                  items:
                    [
                      { key: ca.crt, path: ledgerline-1/ca.crt },
                      { key: tls.crt, path: ledgerline-1/tls.crt },
                      { key: tls.key, path: ledgerline-1/tls.key },
                    ]
              - secret:
                  name: ledgerline-2-tls
                  items:
                    [
                      { key: ca.crt, path: ledgerline-2/ca.crt },
                      { key: tls.crt, path: ledgerline-2/tls.crt },
                      { key: tls.key, path: ledgerline-2/tls.key },
                    ]
              - secret:
                  name: ledgerline-3-tls
                  optional: true
                  items:
                    [
                      { key: ca.crt, path: ledgerline-3/ca.crt },
                      { key: tls.crt, path: ledgerline-3/tls.crt },
                      { key: tls.key, path: ledgerline-3/tls.key },
                    ]
              - secret:
                  name: ledgerline-4-tls
                  optional: true
                  items:
                    [
                      { key: ca.crt, path: ledgerline-4/ca.crt },
                      { key: tls.crt, path: ledgerline-4/tls.crt },
                      { key: tls.key, path: ledgerline-4/tls.key },
                    ]
              - secret:
                  name: ledgerline-5-tls
                  optional: true
                  items:
                    [
                      { key: ca.crt, path: ledgerline-5/ca.crt },
                      { key: tls.crt, path: ledgerline-5/tls.crt },
                      { key: tls.key, path: ledgerline-5/tls.key },
                    ]
              - secret:
                  name: ledgerline-6-tls
                  optional: true
                  items:
                    [
                      { key: ca.crt, path: ledgerline-6/ca.crt },
                      { key: tls.crt, path: ledgerline-6/tls.crt },
                      { key: tls.key, path: ledgerline-6/tls.key },
                    ]
  # A pod with an empty volume rejoins as a new node. Wait until `ledgerline members list` shows it as a voter before you
  # discard another volume.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 20Gi } }
