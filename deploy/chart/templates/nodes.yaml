{{- $name := include "ledgerline.fullname" . }}
{{- $node := list . "node" }}
{{- $selector := dict "matchLabels" (include "ledgerline.selector" $node | fromYaml) -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-node
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ledgerline.labels" $node | nindent 4 }}
data:
  node.yaml: |
    {{- include "ledgerline.nodeConfig" . | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata: {{- include "ledgerline.metadata" $node | nindent 2 }}
spec:
  clusterIP: None
  # Without a quorum no node is ready, but the nodes must still be able to find each other.
  publishNotReadyAddresses: true
  # Only the name, so that the pods of the manifests stay reachable if a move fails for lack of `fromManifests`.
  selector: { app.kubernetes.io/name: {{ quote $name }} }
  ports:
    - { name: client, port: 7401 }
    - { name: peer, port: 7501 }
    - { name: metrics, port: 7601 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "ledgerline.metadata" $node | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {{ toJson $selector }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "ledgerline.metadata" $node | nindent 2 }}
  # These are separate, because the hook of an earlier chart compares the first with a name.
  annotations:
    ledgerline/issuer: {{ (.Values.tls.issuerRef).name | default "" | quote }}
    ledgerline/issuer-kind: {{ include "ledgerline.issuerKind" . | quote }}
spec:
  serviceName: {{ quote $name }}
  replicas: {{ .Values.replicas }}
  # No node is ready until a majority is running, so OrderedReady could neither bootstrap nor restart a cluster.
  podManagementPolicy: Parallel
  # With Parallel, RollingUpdate stops a ready pod even while another one is down. The rollout Job replaces the pods.
  updateStrategy: { type: OnDelete }
  selector: {{ toJson $selector }}
  template:
    metadata:
      labels: {{- include "ledgerline.archivePodLabels" $node | nindent 8 }}
      {{- $checksum := dict "checksum/config" (include "ledgerline.nodeConfig" . | sha256sum) }}
      annotations: {{- merge $checksum .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "ledgerline.podSettings" (list . .Values) | nindent 6 }}
      serviceAccountName: {{ include "ledgerline.serviceAccount" . }}
      # After a scale-down, a node first leaves the cluster, and waits until all partitions have converged.
      terminationGracePeriodSeconds: 120
      affinity:
        {{- with .Values.affinity }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- if not (hasKey .Values.affinity "podAntiAffinity") }}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {{ toJson $selector }}
        {{- end }}
      topologySpreadConstraints:
        {{- with .Values.topologySpreadConstraints }}{{ toYaml . | nindent 8 }}{{ else }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {{ toJson $selector }}
        {{- end }}
      {{- with include "ledgerline.restore.initContainers" . | trim }}
      initContainers: {{- nindent 8 . }}
      {{- end }}
      containers:
        - name: ledgerline
          {{- include "ledgerline.nodeContainer" . | nindent 10 }}
          args: [serve, --config, /etc/ledgerline/node.yaml]
          ports:
            - { name: client, containerPort: 7401 }
            - { name: peer, containerPort: 7501 }
            - { name: metrics, containerPort: 7601 }
          {{- include "ledgerline.livenessProbes" (dict "port" "metrics") | nindent 10 }}
          # Ready means that the node has every committed entry, so that the next pod can be stopped.
          readinessProbe:
            httpGet: { port: metrics, path: /caught-up }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
      volumes: {{- include "ledgerline.nodeVolumes" . | nindent 8 }}
  volumeClaimTemplates:
    - {{ include "ledgerline.claimTemplate" . | indent 6 | trim }}
