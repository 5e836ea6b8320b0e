# Every value of the chart, with its default. Only `image.repository` and `archive` are required.
# The manual is docs/operating/kubernetes.md. RELEASE stands for the name of the release, or `fullnameOverride`.

image:
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The number of nodes: 3 to 7, or 0 to pause the cluster.
replicas: 3
# The volume of each node. To change its size, follow "Grow the volumes" in the manual.
storage:
  size: 20Gi
  className: ""
  # For new claims.
  annotations: {}
# The memory request and limit of each node, its CPU request, and an optional CPU limit.
memory: 2Gi
cpu: 500m
cpuLimit: ""
# Merged into node.yaml: docs/reference/configuration.md. For example, `archive: { region: eu-west-1 }`.
# In production, bound the log with `storage: { retention: { bytes: 10GiB } }`.
config: {}

archive:
  enabled: true
  # An unused location, such as s3://acme/ledger, gs://acme/ledger or azblob://acme/ledger. A file:// URL needs a shared
  # volume in `extraVolumes`. Create its directory first.
  url: ""
  # A Secret with the AWS_* variables, with AZURE_STORAGE_CONNECTION_STRING, or with Google's key as the file google.json.
  # For an IAM role or a workload identity, set `serviceAccount.annotations` and `config.archive.credentials` instead.
  credentialsSecret: ""
  # A Secret with the file archive.key. Without it, the archive is not encrypted.
  keySecret: ""
  # The cron schedule of `ledgerline backup verify`. An empty one disables it.
  verifySchedule: "17 3 * * 0"

# The gateway, each feed and `jobs` also accept nodeSelector, tolerations and priorityClassName, which default to
# those of the nodes. The gateway and each feed accept affinity, podAnnotations, extraEnv, extraVolumes and
# extraVolumeMounts too.
gateway:
  replicas: 2
  # Names for its certificate and its Host check, in addition to those of the Service.
  hosts: []
  # A Secret with the file tokens.txt. The callers of `clients` and `issuers` do not need it.
  tokensSecret: ""
  # The contents of the issuers file: docs/operating/sign-in.md. A change replaces the gateway's pods. In `keys`,
  # `token` is the gateway's service account token, and `ca.crt` the CA of Kubernetes. Other files need `extraVolumes`.
  #   staff:
  #     issuer: https://id.example.com
  #     audiences: [console]
  #     rules: [{ claims: { groups: finance }, role: reader }]
  issuers: {}
  # The highest role that a caller can have through the gateway.
  role: admin
  # Further flags of `ledgerline gateway`, such as --sign-out-url=/oauth2/sign_out.
  args: []
  service: { type: ClusterIP, annotations: {} }
  # Routes `hosts` to the gateway. `tls` is as in an Ingress. The controller must connect with HTTPS, which the chart
  # configures only for ingress-nginx. Callers with certificates need TLS passthrough.
  ingress: { enabled: false, className: "", annotations: {}, tls: [] }
  resources:
    requests: { cpu: 250m, memory: 256Mi }

# Each client gets a certificate in the Secret RELEASE-NAME-tls, unless it has a `serviceAccount` (NAMESPACE/NAME).
# The pods of that account call the gateway with a projected token, and the client `shop` is then the caller k8s:shop.
#   cards: { role: scoped }
#   shop: { role: scoped, serviceAccount: pay/checkout }
clients: {}

#   books:
#     databaseSecret: books    # a Secret whose key `url` is a PostgreSQL URL, with an sslmode for a remote host
#     replicas: 1              # a second instance is a standby
#     rewind: false            # after a restore, continues where the histories part; a mirror then runs in the pause
#     args: []                 # further flags, such as --schema=books
#     resources: { requests: { cpu: 100m, memory: 256Mi } }
mirrors: {}

# A webhook has the keys of a mirror, and these. In `ledgerline webhook` commands, its name has _ in place of -.
#   orders:
#     to: https://orders.example.com/ledger
#     from: beginning          # or a time such as 2027-01-05T09:30:00Z, or now, which the chart records as a time
#     secret: orders           # a Secret whose key `secret` is the output of `ledgerline webhook secret`
#     role: reader             # sends every transaction; `scoped` sends what the grant `orders` may read
webhooks: {}

# A publisher sends transactions to a broker: docs/brokers.md. It has the keys of a webhook except `secret`, and these.
#   events:
#     to: kafka://a:9092,b:9092  # or nats://a:4222, or amqps://mq/VHOST
#     topic: ledger              # Kafka, which also takes `keyTag`. NATS needs `stream`, and RabbitMQ `exchange`
#     subject: ledgerline        # only NATS and RabbitMQ
#     oversize: stop             # or reference
#     credentialsSecret: events  # a Secret whose key `credentials` is the file for --credentials-file
#     brokerCaSecret: kafka-ca   # a Secret whose key `ca.crt` is the broker's CA; by default, the public CAs
#     brokerCertificateSecret: events-client  # a Secret whose keys `tls.crt` and `tls.key` are a client certificate
#     tlsFirst: false            # only NATS: true suits a server with handshake_first
#     allowPlaintext: false      # true connects without TLS
publishers: {}

monitoring:
  # PodMonitors and a PrometheusRule. `auto` creates them if the Prometheus Operator is installed.
  # Only `podMonitor: true` includes the gateways, for which Prometheus gets a certificate with the role reader.
  podMonitor: auto
  rules: auto
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboard: false
  # The labels by which your Prometheus selects these objects.
  labels: {}

# Without `issuerRef` or `existingSecrets`, the chart creates a CA, and issues and renews every certificate.
tls:
  # The lifetime of a certificate.
  days: 90
  # The Secret of the built-in CA. The default is RELEASE-ca.
  caSecret: ""
  # Each new text revokes the existing certificates of a name once, as in `shop: leaked in March`.
  revoke: {}
  # Replaces the built-in CA in three upgrades, as in { reason: leaked in March, step: 1 }.
  replaceCa: {}
  # A cert-manager issuer that provides ca.crt, such as { name: ledger, kind: Issuer }.
  issuerRef: {}
  # You create and renew the Secrets, which the notes of `helm install --dry-run` list.
  existingSecrets: false

# Restores a ledger into this release: docs/operating/restore.md.
#   release: ledger            # the old StatefulSet
#   from: s3://acme/ledger     # its archive; at another provider, list it in config.history.archives
#   fromClaims: []             # its surviving claims
#   to: ["1:1234"]             # a recovery target; or `until`, with a time
#   discard: []                # the archives whose later transactions you give up
#   fenced: false              # confirms that the old nodes cannot run again
#   laterClaims: []            # further old claims to export for `ledgerline reconcile`
#   reconciled: false          # resumes, and starts the gateways and feeds
#   drill: false               # restores beside a running source, which it does not change
restore: {}
# The releases that this one has replaced. Once reconciled, it serves their addresses, and renews their clients' Secrets.
formerNames: []

rollout:
  # The rollout fails after this time without progress.
  timeoutSeconds: 600

# The chart's Jobs and its test.
jobs:
  annotations: {}
  # For example, to disable a sidecar that would keep a Job from completing.
  podAnnotations: {}
  resources:
    requests: { cpu: 100m, memory: 128Mi }

networkPolicy:
  # Only nodes can connect to the peer port. The policy does not restrict gateways. If yours do, allow connections to
  # their port 7400, and from them to the nodes, the issuers and, for service accounts, the Kubernetes API.
  enabled: true
  # The NetworkPolicy peers that can connect to the client and metrics ports, besides this namespace. Empty allows all.
  from: []

# The volume source of /tmp in the nodes and the verification, which needs twice the size of a node's data.
# The default is an emptyDir. For a large ledger, use `ephemeral`.
scratch: {}

# Keeps the selectors, addresses, tokens and settings of an installation that was created from plain manifests.
fromManifests: false
fullnameOverride: ""
clusterDomain: cluster.local
# Listens on IPv6 as well as IPv4. Set it if the pods' primary addresses are IPv6.
ipv6: false
# For the `condition` of a parent chart.
enabled: true
# For the chart's objects and pods, except claims and the bootstrap record.
commonLabels: {}
# Further objects of the release, as maps or strings. Helm renders each as a template.
extraObjects: []

# For the account RELEASE of the nodes and the verification, and RELEASE-prepare, which checks a restore.
serviceAccount:
  # With false, all of them use the existing account `name`. The chart still binds its Roles.
  create: true
  # The default is RELEASE.
  name: ""
  annotations: {}

# For all pods. If the platform assigns ids, as OpenShift does, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
podLabels: {}

# For the nodes. Unless you set `affinity.podAntiAffinity` and `topologySpreadConstraints`, each node needs its own
# machine, and they are spread across zones where possible.
nodeSelector: {}
tolerations: []
priorityClassName: ""
affinity: {}
topologySpreadConstraints: []
podAnnotations: {}

# For the nodes, and the Jobs that read the archive.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
