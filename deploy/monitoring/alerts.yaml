# Alerts for Prometheus on the metrics of docs/operating/metrics.md. `critical`: clients cannot write, or data are at risk. `warning`: look at
# it today. The label `job` tells clusters apart; it is that of the scrape configuration, and begins with `ledgerline`.
groups:
  - name: ledgerline
    rules:
      - alert: LedgerlineNoLeader
        expr: max by (job, partition) (ledgerline_has_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: partition {{ $labels.partition }} has no leader, and no client can write to it"
          description: "Start the nodes that are down: docs/operating/runbook.md, nothing commits."
      - alert: LedgerlineNothingCommits
        expr: ledgerline_outage{why="not-acknowledged"} > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: partition {{ $labels.partition }} commits nothing, though {{ $labels.node }} leads it"
          description: "The disks of other nodes do not answer. The line `outage` in the log of the leader names them: docs/operating/logs.md."
      - alert: LedgerlineNodeDown
        expr: up{job=~"ledgerline.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the node at {{ $labels.instance }} does not answer"
          description: "The last line of its log says why it ended: docs/operating/runbook.md, a node ended."
      # With service discovery, a pod that is deleted or cannot be scheduled has no `up` series at all.
      - alert: LedgerlineClusterGone
        expr: >-
          (group by (job) (max_over_time(up{job=~"ledgerline.*"}[1d])) unless group by (job) (up{job=~"ledgerline.*"}))
          or on () absent(up{job=~"ledgerline.*"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ or $labels.job "ledgerline" }}: Prometheus finds no node to scrape'
          description: "Check that the pods or machines exist, and the service discovery: docs/operating/runbook.md, nothing commits."
      - alert: LedgerlineNodeMissing
        expr: >-
          group by (job, follower) (ledgerline_follower_active == 0)
          and on (job) (max by (job) (ledgerline_voters) > count by (job) (up{job=~"ledgerline.*"}))
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.follower }} does not answer its leader, and is no longer a scrape target"
          description: "Check why its pod or machine is gone: docs/operating/runbook.md, a node ended."
      - alert: LedgerlineNodeCutOff
        expr: >-
          group by (job, node) (label_replace(ledgerline_follower_active == 0, "node", "$1", "follower", "(.+)"))
          and on (job, node) ledgerline_has_leader
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} runs, but is cut off from its leader"
          description: "Check the peer ports, firewalls and certificates, and stop no other node: docs/operating/doctor.md."
      - alert: LedgerlineNotServing
        expr: ledgerline_ready == 0 unless on (job, node) ledgerline_has_leader
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} runs, but has not formed or joined a cluster, or recovered its log"
          description: "Its log names what it is waiting for: docs/operating/logs.md."
      - alert: LedgerlineRestarts
        expr: changes(process_start_time_seconds{job=~"ledgerline.*"}[30m]) > 3
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the node at {{ $labels.instance }} ends again and again, and something restarts it"
          description: "The last line of its log before each start says why: docs/operating/runbook.md, a node ended."
      - alert: LedgerlineRolledBack
        expr: increase(ledgerline_rolled_back_nodes_total[1d]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: a node has forgotten what it acknowledged to {{ $labels.node }}, and was refused"
          description: "Keep its data directory, and start it with no older copy: docs/operating/runbook.md, exit 6."
      - alert: LedgerlineEntriesLost
        expr: ledgerline_lost_ranges > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: no node has a good copy of some entries of partition {{ $labels.partition }}"
          description: "Keep the disks of all nodes, and decide: docs/operating/damage.md, entries are lost."
      - alert: LedgerlineStatesDiffer
        expr: ledgerline_diverged_nodes > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the state of {{ $labels.node }} is not that of another node"
          description: "Find the wrong one: docs/operating/damage.md, states or histories differ."
      - alert: LedgerlineEndUnclear
        expr: ledgerline_unclear_end > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the end of the log of {{ $labels.node }} is unclear after a crash"
          description: "Start all voters, and they settle it: docs/operating/runbook.md."
      - alert: LedgerlineDiskFull
        expr: ledgerline_disk_full > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the disk of {{ $labels.node }} is full, and the node takes no transactions"
          description: "Make room, and it goes on by itself: docs/operating/full-disk.md."
      - alert: LedgerlineDiskFilling
        expr: predict_linear(ledgerline_disk_free_bytes[6h], 3 * 86400) < 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the disk of {{ $labels.node }} will be full within three days"
          description: "Make room, or keep less of the log: docs/operating/full-disk.md."
      - alert: LedgerlineDamage
        expr: ledgerline_damaged_ranges > 0 or increase(ledgerline_damage_repaired_total[1d]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: entries on the disk of {{ $labels.node }} were damaged"
          description: "They are repaired by themselves, but the disk may be dying: docs/operating/damage.md."
      - alert: LedgerlineFollowerBehind
        expr: ledgerline_follower_lag_entries > 10000 or ledgerline_follower_active == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.follower }} does not keep up with the leader of partition {{ $labels.partition }}"
          description: "Look at its disk, its network and its log, or replace it: docs/operating/lost-disk.md. Restart no other node until then."
      - alert: LedgerlineEvenVoters
        expr: max by (job, partition) (ledgerline_voters) % 2 == 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: partition {{ $labels.partition }} has {{ $value }} voters, and with one less it would survive as much"
          description: "Add a voter, or remove one: docs/operating/members.md."
      - alert: LedgerlineVersionsDiffer
        expr: max by (job) (ledgerline_nodes_of_other_versions) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the nodes have run different versions for an hour"
          description: "End the upgrade, or go back: docs/operating/upgrade.md."
      - alert: LedgerlineSlowDisk
        expr: histogram_quantile(0.99, sum by (job, node, le) (rate(ledgerline_sync_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: one of 100 syncs of the disk of {{ $labels.node }} takes more than 250 ms"
          description: "Every transaction waits for a sync: docs/operating/sizing.md says what a disk must do."
      - alert: LedgerlineElections
        expr: sum by (job, partition) (increase(ledgerline_elections_total[15m])) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: partition {{ $labels.partition }} elects leaders again and again"
          description: "Nodes are overloaded or lose each other: look at CPU, disks and network, and at docs/operating/sizing.md."
      - alert: LedgerlineClock
        expr: ledgerline_clock_difference_seconds != 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the clock of {{ $labels.about }} is wrong"
          description: "Set up NTP on that machine: docs/operating/clocks.md."
      - alert: LedgerlineAudit
        expr: ledgerline_audit_lines_waiting > 0 or increase(ledgerline_audit_lines_missing_total[1d]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} cannot write its audit log"
          description: "Make room on its disk: docs/operating/audit.md, if it cannot be written."
      - alert: LedgerlineCertificate
        expr: ledgerline_certificate_ends_soon > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the certificate of {{ $labels.node }} ends soon"
          description: "Renew the certificate or its CA while the node runs: docs/operating/tls.md, renew certificates."
      - alert: LedgerlineClientExpiry
        expr: max by (job, client) (ledgerline_client_cert_ends_soon) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the certificate of the client {{ $labels.client }} expires soon"
          description: "Renew the certificate or its CA: docs/operating/tls.md, renew certificates."
      - alert: LedgerlineRefusals
        expr: increase(ledgerline_certificate_refusals_total[10m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} keeps refusing certificates"
          description: "The log event client-refused has the client and the reason: docs/operating/tls.md, troubleshooting."
      - alert: LedgerlineCrlUnusable
        expr: ledgerline_crl_unusable > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} cannot use a CRL, so revoked certificates may be accepted"
          description: "The log event certificates-refused has the reason: docs/operating/tls.md, revoke a certificate."
      - alert: LedgerlineUnprotected
        expr: ledgerline_unprotected > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: whoever reaches {{ $labels.node }} can read and write the ledger"
          description: "Give the cluster certificates while it runs: docs/operating/tls.md, enable TLS on a running cluster."
