# Prometheus alerts for the metrics in docs/reference/metrics.md. `critical`: clients cannot write, or data is at risk.
# `warning`: investigate today. The scrape configuration's `job` label identifies the cluster, and begins with `ledgerline`.
groups:
  - name: ledgerline
    rules:
      - alert: LedgerlineNoLeader
        expr: max by (job, partition) (ledgerline_has_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: partition {{ $labels.partition }} has no leader, and no client can write to it"
          description: "Start the nodes that are down: docs/operating/runbook.md#no-quorum"
      - alert: LedgerlineNothingCommits
        expr: ledgerline_outage{why="not-acknowledged"} > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: partition {{ $labels.partition }} cannot commit, although {{ $labels.node }} is its leader"
          description: "Disks or links are stalled. `ledgerline status` shows which: docs/operating/runbook.md#nothing-commits"
      # A follower may not have applied the end of the pause yet.
      - alert: LedgerlinePaused
        expr: max by (job) (ledgerline_paused and ledgerline_is_leader == 1) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the cluster is paused after a restore, and refuses writes"
          description: "Reconcile it, then run `ledgerline resume`: docs/operating/runbook.md#the-cluster-is-paused"
      # Nodes of earlier releases report only a full disk.
      - alert: LedgerlineMajorityUnfit
        expr: >-
          2 * count by (job, partition) (
          (ledgerline_can_serve == 0 or (ledgerline_voters and on (job, node) ledgerline_disk_full > 0))
          unless ledgerline_is_voter == 0) >= max by (job, partition) (ledgerline_voters)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the voters that can serve partition {{ $labels.partition }} are not a majority"
          description: "`ledgerline status` shows the reasons: docs/operating/runbook.md#a-majority-is-unfit"
      - alert: LedgerlineNodeDown
        expr: up{job=~"ledgerline.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the node at {{ $labels.instance }} is unreachable"
          description: "The last line of its log has the reason: docs/operating/runbook.md#a-node-is-down"
      # With service discovery, a pod that is deleted or cannot be scheduled has no `up` series at all.
      - alert: LedgerlineClusterGone
        expr: >-
          (group by (job) (max_over_time(up{job=~"ledgerline.*"}[1d])) unless group by (job) (up{job=~"ledgerline.*"}))
          or on () absent(up{job=~"ledgerline.*"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ or $labels.job "ledgerline" }}: Prometheus finds no node to scrape'
          description: "Check that the pods or machines exist, and the service discovery: docs/operating/runbook.md#all-nodes-are-missing"
      - alert: LedgerlineNodeMissing
        expr: >-
          group by (job, follower) (ledgerline_follower_active == 0)
          and on (job) (max by (job) (ledgerline_voters) > count by (job) (up{job=~"ledgerline.*"}))
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.follower }} does not respond to its leader, and is no longer a scrape target"
          description: "Check why its pod or machine is gone: docs/operating/runbook.md#a-node-is-missing"
      - alert: LedgerlineNodeCutOff
        expr: >-
          group by (job, node) (label_replace(ledgerline_follower_active == 0, "node", "$1", "follower", "(.+)"))
          and on (job, node) ledgerline_has_leader
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} is running, but is cut off from its leader"
          description: "Check the peer ports, firewalls and certificates, and stop no other node: docs/operating/runbook.md#a-node-is-cut-off"
      - alert: LedgerlineNotServing
        expr: ledgerline_ready == 0 unless on (job, node) ledgerline_has_leader
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} is running, but has not bootstrapped or joined a cluster, or recovered its log"
          description: "Its log shows what it is waiting for: docs/operating/runbook.md#a-node-does-not-serve"
      - alert: LedgerlineRestarts
        expr: changes(process_start_time_seconds{job=~"ledgerline.*"}[30m]) > 3
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the node at {{ $labels.instance }} is in a crash loop"
          description: "The last line of its log before each restart has the reason: docs/operating/runbook.md#a-crash-loop"
      - alert: LedgerlineRolledBack
        expr: increase(ledgerline_rolled_back_nodes_total[1d]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: a node has lost entries that it acknowledged to {{ $labels.node }}, and was refused"
          description: "Preserve its data directory, and never start it from a stale copy: docs/operating/runbook.md#a-rolled-back-node"
      - alert: LedgerlineEntriesLost
        expr: ledgerline_lost_ranges > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: no node has an intact copy of some entries of partition {{ $labels.partition }}"
          description: "Preserve the disks of all nodes: docs/operating/runbook.md#lost-entries"
      - alert: LedgerlineStatesDiffer
        expr: ledgerline_diverged_nodes > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the state of {{ $labels.node }} differs from that of another node"
          description: "Find the divergent node: docs/operating/runbook.md#divergent-states-or-histories"
      - alert: LedgerlineEndUnclear
        expr: ledgerline_unclear_end > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the log tail of {{ $labels.node }} is in doubt after a crash"
          description: "Start all voters, so that they can resolve it: docs/operating/runbook.md#an-unreadable-log-tail"
      # A fetch that makes progress can take hours, and needs no operator.
      - alert: LedgerlineKeyFetchStalled
        expr: ledgerline_key_fetch_stalled_seconds >= 300
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} cannot fetch its missing keys of partition {{ $labels.partition }}"
          description: "Its log has the cause. Stop no other node: docs/operating/runbook.md#missing-keys"
      - alert: LedgerlineDiskFull
        expr: ledgerline_disk_full > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the disk of {{ $labels.node }} is full, and the node refuses transactions"
          description: "Free space, and the node resumes automatically: docs/operating/runbook.md#full-disk"
      # Followers trail the uploads, so the lag is that of the nodes with the highest archived offset.
      - alert: LedgerlineArchiveLag
        expr: >-
          max by (job, partition) (ledgerline_archive_lag_seconds
          and (ledgerline_archive_offset == on (job, partition) group_left () max by (job, partition) (ledgerline_archive_offset))) > 30
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the archive of partition {{ $labels.partition }} lags by {{ $value | humanizeDuration }}"
          description: "Newer transactions exist only on the nodes. Check the store: docs/operating/runbook.md#the-archive-lags"
      # Only the leader audits a healthy archive. If it finds none, it reports a failure, and 0 for both offsets.
      - alert: LedgerlineUnrestorable
        expr: >-
          max by (job, partition) ((ledgerline_archive_restorable_offset < ledgerline_archive_offset
          or (ledgerline_archive_restorable_offset == 0 and ledgerline_archive_failing == 1))
          and on (job, node, partition) ledgerline_is_leader == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }}: the archive can restore partition {{ $labels.partition }} only up to offset {{ $value | printf "%.0f" }}'
          description: "`ledgerline status` shows the cause: docs/operating/runbook.md#the-archive-cannot-be-restored"
      - alert: LedgerlineArchiveFails
        expr: max by (job, node) (ledgerline_archive_failing) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} cannot archive, or has found that archived history is missing"
          description: "`ledgerline status` shows the cause: docs/operating/runbook.md#a-node-cannot-archive"
      - alert: LedgerlineDiskFilling
        expr: predict_linear(ledgerline_disk_free_bytes[6h], 3 * 86400) < 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the disk of {{ $labels.node }} will be full within three days"
          description: "Free space, or retain less of the log: docs/operating/runbook.md#a-disk-is-filling"
      # Merges take turns, and an attempt that fails later interrupts the wait, so this uses the median.
      - alert: LedgerlineKeyMergeWaits
        expr: quantile_over_time(0.5, ledgerline_key_index_waiting_merges[1h]) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} lacks the disk space to merge its key index"
          description: "Key lookups slow down until you free space: docs/operating/runbook.md#a-key-merge-waits"
      - alert: LedgerlineAccountMemory
        expr: >-
          sum by (job, node) (ledgerline_account_memory_bytes)
          > 0.9 * max by (job, node) (ledgerline_account_memory_limit_bytes)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: accounts and open holds use more than 90% of accounts.memory on {{ $labels.node }}"
          description: "At the limit, new accounts are refused: docs/operating/runbook.md#account-memory-is-nearly-full"
      - alert: LedgerlineKeyMemory
        expr: >-
          ledgerline_key_index_memory_needed_bytes > ledgerline_key_index_memory_bytes
          or ledgerline_key_index_memory_needed_bytes > ledgerline_key_index_memory_limit_bytes
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the key index of {{ $labels.node }} has outgrown storage.keyMemory"
          description: "Beyond it, payments cost disk reads: docs/operating/runbook.md#the-key-index-exceeds-its-memory"
      - alert: LedgerlineDamage
        expr: >-
          ledgerline_damaged_ranges > 0 or increase(ledgerline_damage_repaired_total[1d]) > 0
          or increase(ledgerline_key_blocks_repaired_total[1d]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: entries or keys on the disk of {{ $labels.node }} were corrupt"
          description: "Repair is automatic, but the disk may be failing: docs/operating/runbook.md#disk-corruption"
      # Disk space, clocks, the archive and keys have their own alerts. A large ledger loads for minutes at every start.
      - alert: LedgerlineNodeUnfit
        expr: >-
          group by (job, node) (ledgerline_unfit_seconds{reason!~"full-disk|wrong-clock|unreachable-archive|missing-keys|loading"} >= 10
          or ledgerline_unfit_seconds{reason="loading"} >= 600)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} is running, but is stalled, slow or behind"
          description: "`ledgerline status` shows the reason. Stop no other node: docs/operating/runbook.md#an-unfit-node"
      - alert: LedgerlineLinkStalled
        expr: group by (job, node, follower) (ledgerline_follower_link_stalled > 0)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the network loses some of the traffic between {{ $labels.node }} and {{ $labels.follower }}"
          description: "Check the MTU and the firewalls between the peer ports: docs/operating/runbook.md#a-stalled-link"
      - alert: LedgerlineFollowerBehind
        expr: ledgerline_follower_lag_entries > 10000 or ledgerline_follower_active == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.follower }} lags behind the leader of partition {{ $labels.partition }}"
          description: "Check its disk, network and log, and stop no other node: docs/operating/runbook.md#a-follower-lags"
      - alert: LedgerlineEvenVoters
        expr: max by (job, partition) (ledgerline_voters) % 2 == 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: partition {{ $labels.partition }} has {{ $value }} voters, which tolerate no more failures than one fewer"
          description: "Add or remove a voter, unless half are in each of two regions: docs/operating/runbook.md#an-even-number-of-voters"
      - alert: LedgerlineVersionsDiffer
        expr: max by (job) (ledgerline_nodes_of_other_versions) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the nodes have run different versions for an hour"
          description: "Complete the upgrade, or roll back: docs/operating/runbook.md#mixed-versions"
      - alert: LedgerlineSlowDisk
        expr: histogram_quantile(0.99, sum by (job, node, le) (rate(ledgerline_sync_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: p99 fsync latency on {{ $labels.node }} is above 250 ms"
          description: "Every transaction waits for an fsync. Check the volume for throttling: docs/operating/runbook.md#a-slow-disk"
      - alert: LedgerlineElections
        expr: sum by (job, partition) (increase(ledgerline_elections_total[15m])) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: partition {{ $labels.partition }} has frequent elections"
          description: "Nodes are overloaded or losing connections. Check CPU, disks and network: docs/operating/runbook.md#frequent-elections"
      - alert: LedgerlineClock
        expr: ledgerline_clock_difference_seconds != 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the clock of {{ $labels.about }} is wrong"
          description: "Set up NTP on that machine: docs/operating/runbook.md#clock-skew"
      - alert: LedgerlineAudit
        expr: ledgerline_audit_lines_waiting > 0 or increase(ledgerline_audit_lines_missing_total[1d]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} cannot write its audit log"
          description: "Free space on its disk: docs/operating/runbook.md#the-audit-log-fails"
      - alert: LedgerlineCertificate
        expr: ledgerline_certificate_ends_soon > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the certificate of {{ $labels.node }} expires soon"
          description: "Renew the certificate or its CA while the node runs: docs/operating/runbook.md#a-node-certificate-expires"
      - alert: LedgerlineClientExpiry
        expr: max by (job, client) (ledgerline_client_cert_ends_soon) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the certificate of the client {{ $labels.client }} expires soon"
          description: "Renew the certificate or its CA: docs/operating/runbook.md#a-client-certificate-expires"
      - alert: LedgerlineRefusals
        expr: increase(ledgerline_certificate_refusals_total[10m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} keeps refusing certificates"
          description: "The log event client-refused has the client and the reason: docs/operating/runbook.md#refused-certificates"
      - alert: LedgerlineCrlUnusable
        expr: ledgerline_crl_unusable > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} cannot use a CRL, so revoked certificates may be accepted"
          description: "The log event certificates-refused has the reason: docs/operating/runbook.md#an-unusable-crl"
      - alert: LedgerlineUnprotected
        expr: ledgerline_unprotected > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: any client that can reach {{ $labels.node }} can read and write the ledger"
          description: "Enable TLS, which needs no downtime: docs/operating/runbook.md#an-unprotected-node"
  # A job has gateways if its name says so, or if one has reported in the last day.
  - name: ledgerline-gateways
    rules:
      - alert: LedgerlineNoGateway
        expr: >-
          group by (job) (max_over_time(ledgerline_gateway_ready[1d]) or up{job=~"gateways?([-_].*)?"} == 0)
          unless (max by (job) (ledgerline_gateway_ready) == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: no gateway is ready, so HTTP callers cannot write"
          description: "Check /readyz and the log of each gateway: docs/operating/runbook.md#no-gateway-is-ready"
      - alert: LedgerlineGatewayDown
        expr: ledgerline_gateway_ready == 0 or (up{job!~"ledgerline.*"} == 0 and on (job) ledgerline_gateway_ready)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the gateway at {{ $labels.instance }} is unreachable or not ready"
          description: "Check its /readyz and its log: docs/operating/runbook.md#a-gateway-is-down"
      - alert: LedgerlineIssuerKeys
        expr: ledgerline_gateway_issuers_failing > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the gateway at {{ $labels.instance }} cannot fetch the keys of an issuer"
          description: "A restart would discard its cached keys. Its log has the cause: docs/operating/runbook.md#issuer-keys-are-unavailable"
  - name: ledgerline-feeds
    rules:
      # A feed that has exited has no series, so this remembers the feeds of the last day.
      - alert: LedgerlineFeedStopped
        expr: >-
          group by (job, feed) (max_over_time(ledgerline_feed_active[1d]))
          unless (max by (job, feed) (ledgerline_feed_active) == 1)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: every instance of {{ $labels.feed }} has exited or keeps failing"
          description: "The last lines of its log have the reason: docs/operating/runbook.md#a-feed-has-stopped"
      # A feed that never started has no metrics of its own, so only the name of its job identifies it.
      - alert: LedgerlineFeedDown
        expr: up{job=~"feeds?([-_].*)?"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the feed at {{ $labels.instance }} has exited or never started"
          description: "The last lines of its log have the reason: docs/operating/runbook.md#a-feed-is-down"
      - alert: LedgerlineFeedLag
        expr: max by (job, feed, partition) (ledgerline_feed_lag_seconds) > 60
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.feed }} is more than a minute behind partition {{ $labels.partition }}"
          description: "Check the speed of its database or receiver: docs/operating/runbook.md#a-feed-lags"
