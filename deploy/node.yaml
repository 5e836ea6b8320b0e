# Configuration of one Ledgerline node: `ledgerline serve --config node.yaml`. YAML or JSON; an unknown key is an error.
# The file is the same on every node except for `node` and `listen`.

node:
  # Name of this node: 1 to 64 characters of a-z, 0-9 and -. One of cluster.initialMembers, or, for a node that joins, one that no
  # node of the cluster ever had.                                                               LEDGERLINE_NODE_ID
  id: n1
  # Data directory, made when it is missing; relative to this file, ~/ is the home directory. It belongs to this node of
  # this cluster for ever: a node whose directory was wiped cannot come back under its old id.  LEDGERLINE_NODE_DATA
  data: /var/lib/ledgerline

# What this process binds. Default: this node's addresses in cluster.initialMembers. Set it where those are not local addresses,
# e.g. in a container or with NAT, and in a node that joins.
listen:
  client: 0.0.0.0:7401 # LEDGERLINE_LISTEN_CLIENT
  peer: 0.0.0.0:7501 # LEDGERLINE_LISTEN_PEER

cluster:
  # The nodes that form the cluster, equal on all of them. `peer` is where the other nodes dial a node, `client` where clients do.
  # The cluster forms once, when all of them are up and agree on everything in this section. After that the cluster itself knows its members. The
  # list may stay as it was when they come, go or move, or be brought up to date. Everything else here stays what the cluster was formed with.
  # A node that joins a cluster which runs has `join` in its place: peer addresses of some of its nodes. It waits until somebody says
  # `ledgerline members add` to a running node. partitions, limits and acknowledge then come from the cluster and can be left out.
  #   join: ["n1:7501", "n2:7501", "n3:7501"]
  # Where an orchestrator gives names that come back, such as the pods of a StatefulSet, `places` stands for both. node.id is then the name of
  # a place, and ends with its number. `first` places form the cluster. Nodes at later ones join by themselves, and so does a node that lost its
  # data directory: it gets a new id, and ends once, to be started again. docs/operating/members.md explains it.
  #   places: { first: 3, peer: "ledgerline-{n}.ledgerline:7501", client: "ledgerline-{n}.ledgerline:7401" }
  initialMembers:
    - { id: n1, peer: "n1:7501", client: "n1:7401" }
    - { id: n2, peer: "n2:7501", client: "n2:7401" }
    - { id: n3, peer: "n3:7501", client: "n3:7401" }
  # Totally ordered logs, each led independently: 1 to 64. Default 1.
  partitions: 1
  # Limits that every node must apply alike; fixed when the cluster forms. The defaults are shown.
  limits:
    transactionBytesMax: 1048576 # one transaction, encoded
    locksMax: 256 # locks of one transaction
    lockRows: 262144 # newest lock writes that are known exactly; older `seen` offsets are refused as STALE
    recentKeys: 1048576 # generated keys remembered; named keys are remembered for ever
  # When a transaction is acknowledged. `durable`: synced on a majority. `received`: in the memory of a majority, synced within milliseconds; faster where a
  # sync is slow, and a crash can lose what was acknowledged. docs/acknowledge-received.md says exactly what. Fixed when the cluster forms.
  acknowledge: durable

# How this node keeps its data; the nodes of a cluster may differ. Sizes have a unit: B, KiB, MiB, GiB or TiB;
# times, too: ms, s, m, h or d. A plain number is refused where another unit may have been meant.
storage:
  # What may be dropped, never above the older of the two newest snapshots: `everything` keeps the whole log (the default: the log is the
  # source of truth), `snapshot` only what came after the snapshots, `{ bytes: 10GiB }` or `{ age: 30d }` what is beyond that.
  # Who reads below it gets COMPACTED and starts from the state of a snapshot.             LEDGERLINE_STORAGE_RETENTION
  retention: everything
  # Bytes of log, at least, between two snapshots. Up to three times as many if snapshots are large, and always as many as one has.
  snapshotInterval: 24MiB
  # Bytes of the file system that stay free. Below them the node takes no transactions, hands over what it leads, serves readers, and
  # goes on by itself when there is space again.
  spaceReserve: 256MiB
  # Bytes a second at which old segments are read again, at most once an hour, to find damage before it is needed; 0: never.
  scrubRate: 1MiB

# Certificates for both ports, PEM files relative to this one. Without this section whoever reaches a port can read and write the ledger.
# docs/operating/tls.md says what the certificates of nodes and clients need.          LEDGERLINE_TLS_CA, _CERTIFICATE, _KEY
# tls: { ca: ca.crt, certificate: n1.crt, key: n1.key, revoked: crl.pem }
# `revoked` holds the revocation lists; by default the node reads crl.pem beside `ca`, if it exists.
# For an encrypted key, `passphraseFile` names a file with the passphrase.              LEDGERLINE_TLS_PASSPHRASE_FILE
# With `plain: accepted` both ports also take connections without TLS: only while a running cluster gets its certificates.

# What one client may use of this node: the name in its certificate, or its address where there is no TLS. docs/operating/limits.md says what
# happens at each limit.
limits:
  connections: 1000
  streams: 10000 # open calls
  # Calls and transactions, and bytes sent and received. Above them the node serves this client more slowly. Default: no limit.
  # requestsPerSecond: 5000
  # bytesPerSecond: 20MiB

log:
  # trace, debug, info, warn, error, fatal or silent. Default info: one line of JSON per change of state.     LEDGERLINE_LOG_LEVEL
  level: info
  # Where the lines go: a file, relative to this one. Default: standard output. At SIGHUP the node reads both keys again and opens the file again,
  # so that logs can be rotated.                                                                   LEDGERLINE_LOG_FILE
  # file: /var/log/ledgerline/node.log

# Who changed the cluster, copied its data or was refused: docs/operating/audit.md. A file outside of the data directory, relative to this one.
# Default: audit.log in the directory that systemd gives the node for logs; elsewhere there is none.            LEDGERLINE_AUDIT_FILE
# audit:
#   file: /var/log/ledgerline/audit.log

# What monitoring reads over HTTP: /metrics for Prometheus, /livez, /readyz and /caught-up. Off by default. A port alone is opened on 127.0.0.1 only.
# docs/operating/metrics.md lists all metrics.                                               LEDGERLINE_METRICS_LISTEN
# metrics:
#   listen: 127.0.0.1:7601

# Where the node sends its spans, if services record traces: a URL that takes OTLP over HTTP. Off by default: docs/operating/tracing.md.
#                                                                                            LEDGERLINE_TRACING_ENDPOINT
# tracing:
#   endpoint: http://127.0.0.1:4318/v1/traces
