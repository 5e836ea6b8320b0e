# An example configuration of one Ledgerline node: `ledgerline serve --config node.yaml`. The file is the same on every
# node except for `node` and `listen`. docs/reference/configuration.md explains every key, and lists the environment
# variables that override them. Values under `cluster`, `storage`, `limits` and `log` show the defaults.

node:
  id: n1
  data: /var/lib/ledgerline # permanently tied to this node id and cluster

# The addresses to bind, if they differ from this node's addresses in cluster.initialMembers.
listen:
  client: 0.0.0.0:7401
  peer: 0.0.0.0:7501

cluster:
  # The nodes that bootstrap the cluster. `peer` is the address that other nodes dial, `client` the one for clients.
  initialMembers:
    - { id: n1, peer: "n1:7501", client: "n1:7401" }
    - { id: n2, peer: "n2:7501", client: "n2:7401" }
    - { id: n3, peer: "n3:7501", client: "n3:7401" }
  # Instead, to join a running cluster:
  #   join: ["n1:7501", "n2:7501", "n3:7501"]
  # Instead, for the pods of a StatefulSet:
  #   places: { first: 3, peer: "ledgerline-{n}.ledgerline:7501", client: "ledgerline-{n}.ledgerline:7401" }

  # These keys are fixed at bootstrap, and must be identical on every node.
  partitions: 1
  limits:
    transactionBytesMax: 1048576 # the encoded size of one transaction
    locksMax: 256 # locks per transaction
    lockRows: 262144 # recent lock writes that are tracked
    recentKeys: 1048576 # generated idempotency keys to remember
  acknowledge: durable # with `received`, a crash can lose acknowledged transactions

storage:
  # In production, configure the archive and set { bytes: 10GiB }. Otherwise, replacing a node takes ever longer.
  retention: everything # or snapshot, { bytes: 10GiB }, { age: 30d }
  snapshotInterval: 24MiB # the minimum log growth between two snapshots
  spaceReserve: 256MiB # with less free space, the node refuses transactions
  # keyMemory: 512MiB # for the filters of the key index; by default a fifth of the node's memory
  scrubRate: 1MiB # bytes per second that are reread to detect corruption

# Uploads the log and its snapshots continuously. Entries that retention drops stay readable: docs/operating/archive.md.
# archive:
#   url: s3://acme-ledger/production # or gs://BUCKET/PREFIX, azblob://CONTAINER/PREFIX, file:///EXISTING/PATH
#   region: eu-west-1 # only for S3
#   endpoint: https://s3.example.com # for an S3 store other than AWS, or https://ACCOUNT.blob.core.windows.net
#   pathStyle: true # only for S3; the default with an endpoint
#   credentials: static # a key from the provider's variables; or instance, web-identity, container (only for S3)
#   proxy: http://proxy.example.com:3128 # only if the store cannot be reached directly
#   serverSideEncryption: aws:kms # only if the policy of an S3 bucket requires it; or AES256, aws:kms:dsse
#   kmsKeyId: alias/ledger
#   keyFile: archive.key # encrypts the archive; keep a copy outside the site
#   cache: 128MiB

# A node that listens beyond loopback needs `tls`, or the variable LEDGERLINE_PLAINTEXT=accepted: docs/operating/tls.md.
# Its other keys are `passphraseFile` and `plain`.
# tls: { ca: ca.crt, certificate: n1.crt, key: n1.key, revoked: crl.pem }

# Per-client limits on this node: docs/operating/sizing.md. The rates are unlimited by default.
limits:
  connections: 1000
  streams: 10000 # open calls
  # requestsPerSecond: 5000
  # bytesPerSecond: 20MiB
# Use the same values on all nodes. Earlier releases refuse this section.
# accounts:
#   limitsRole: admin # the minimum role to allow a negative balance, change a limit or a status, or force a posting
#   memory: 1.5GiB # for the accounts and open holds of all partitions; the default fits the memory of the node

log:
  level: info
  # file: /var/log/ledgerline/node.log

# audit:
#   file: /var/log/ledgerline/audit.log

# The HTTP port for /metrics and the health probes.
# metrics:
#   listen: 127.0.0.1:7601

# tracing:
#   endpoint: http://127.0.0.1:4318/v1/traces
