# The configuration of every pod; see docs/reference/configuration.md. LEDGERLINE_NODE_ID is the name of the pod.
node: { id: ledgerline-0, data: /var/lib/ledgerline }
listen: { client: "0.0.0.0:7401", peer: "0.0.0.0:7501" }
cluster:
  places:
    first: 3
    peer: "ledgerline-{n}.ledgerline:7501"
    client: "ledgerline-{n}.ledgerline:7401"
# The nodes keep the whole log. To limit it, first add an archive: docs/operating/archive.md.
# For Prometheus, and for the probes, which cannot present a certificate.
metrics: { listen: "0.0.0.0:7601" }
