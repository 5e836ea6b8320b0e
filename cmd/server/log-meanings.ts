// What each event of log-lines.ts means, and what an operator should do about it. `make pages` writes these texts to
// docs/reference/log-events.md, so links are relative to that page.
import type { LogEvent } from './log-lines.ts';

export const LOG_MEANINGS: Readonly<Record<LogEvent, string>> = {
  starting: 'The process has started, with this `version`, `config` file and `data` directory.',
  'log-recovered': 'The node has opened and checked the log of `partition`, which ends at `lastIndex`.',
  serving: 'The node has started its partitions, and accepts clients. It may still be loading keys or catching up.',
  stopping: 'A graceful shutdown has begun.',
  stopped: 'The graceful shutdown is complete.',
  'stop-timed-out': 'The node abandoned a graceful shutdown that took too long. No durable transaction is lost. Check its disk.',
  failed:
    'The node exits because of an error. [Troubleshooting](../operating/troubleshooting.md#a-node-exited) has the next step for each `code`.',
  removed: 'The node was removed from the cluster, and exits. Stop and disable its service.',
  'lines-missing': 'Log lines were dropped while the log file or pipe was full, slow or hung. Check its volume or the log collector.',
  'log-settings-read': 'After SIGHUP, the node reopened its log file. The log level was `before`, and is `now`.',
  'log-settings-refused': 'After SIGHUP, the configuration or the log file was unusable. Correct `error` before the next restart.',
  'signal-ignored': 'The node received a `signal` that it does not use. SIGHUP reopens the log files.',
  'connection-limit':
    'A `port` is at its [connection limit](limits.md#connections-and-open-files). Find the source of the connections, or raise the open-file limit.',
  'trace-failed': 'The `--trace` file cannot be written, so the node continues without recording. Check its volume.',
  'tracing-failed': 'The node cannot export spans, and drops them. Transactions are not affected. Check the collector.',
  'setting-ignored': 'The configuration turns off a protection that always applies. Remove the key in `error`.',
  'tracing-setting-ignored': 'An `OTEL_*` variable has an invalid value. Correct the one in `error`, and restart the node.',
  'tracing-recovered': 'The collector accepts spans again.',

  'archive-started': 'The node has opened the archive, which holds `partition` up to `offset`.',
  'archive-failed':
    'The node cannot archive, or has found history missing. Commits continue. [The runbook](../operating/runbook.md#a-node-cannot-archive) explains each `code`.',
  'archive-recovered': 'The failure that `archive-failed` reported is over.',
  'archive-chunk-refilled':
    "A chunk was missing from the archive or corrupt, and the node uploaded it again. Check the bucket's lifecycle rules.",
  'archive-snapshot-skipped':
    "An archived snapshot is corrupt or in cold storage, so a restore needs another one. Check the bucket's lifecycle rules.",
  'archive-earlier-missing':
    'The archive does not link to the `earlier` one from which this node was restored. Before retention deletes entries, set `archive.url` to an empty location, on the restored nodes first.',
  'thread-pool-small':
    'A preloaded module, such as one from `--import`, started the thread pool before the node could enlarge it. Disk reads can then delay payments. Set `UV_THREADPOOL_SIZE=64` in the environment of the node.',
  'archive-snapshot-uploaded': 'The archive has a new snapshot, from which a restore can start.',
  'archive-pack-uploaded':
    'The leader combined chunks into a [pack](../operating/archive.md#packs-and-stored-balances), which is faster to read.',
  'archive-balances-uploaded': 'The leader archived the balances at the end of a day, which speed up past reports.',
  'archive-packing-failed': 'A pack or stored balances could not be written. The leader retries. If this persists, check the store.',
  'archive-pack-skipped':
    'A pack is missing or unusable, which slows reads of old history. [Rebuild it](../operating/archive.md#packs-and-stored-balances).',
  'archive-balances-skipped':
    'Stored balances are unusable, which slows past reports. [Rebuild them](../operating/archive.md#packs-and-stored-balances).',
  'acknowledge-received':
    'This cluster acknowledges transactions before they are on disk, so a crash can lose them. Do not use it for payments.',
  'account-history-dropped':
    'Retention deletes history that no archive holds, so older statements and reversals will fail. Add [an archive](../operating/archive.md), or keep the whole log.',

  'format-raised': 'The data directory now has the cluster format `format`. Releases without that format cannot open it.',
  'format-not-raised': 'The node cannot record a new cluster format. [Free space](../operating/runbook.md#full-disk), or repair the disk.',
  'file-repaired': 'The node rewrote the corrupt `file`, and lost nothing. [Check the disk](../operating/runbook.md#disk-corruption).',
  'key-filter-repaired':
    'A filter in `file` of the key index was corrupt, and the node rebuilt it. [Check the disk](../operating/runbook.md#disk-corruption).',
  'key-blocks-repaired':
    'Blocks in `file` of the key index were corrupt, and the node fetched their keys from a peer. [Check the disk](../operating/runbook.md#disk-corruption).',
  'key-file-deleted':
    'Another program has deleted `file`. If it is still open, the node writes a copy. Otherwise it fetches [the keys of a peer](../operating/troubleshooting.md#a-lost-key-index).',
  'key-index-near-limit':
    '`used` has reached half of `max`, a [hard limit](../operating/sizing.md#hard-limits) of `partition`. Estimate when the rest will be used.',
  'key-merge-waiting':
    'A merge in `partition` lacks [temporary space](../operating/sizing.md#temporary-space) for `bytes`. It starts automatically once it fits. If `ledgerline_key_index_waiting_merges` stays above 0, free space.',
  'keys-migrated': 'After an upgrade, the named keys of `partition` have moved to the current format of the key index.',
  'other-initial-members': '`cluster.initialMembers` differs from the members at bootstrap. The node uses the current membership.',

  unprotected:
    'Any client that can reach the addresses in `listen` can read and write. [Enable TLS](../operating/tls.md#enable-tls-on-a-running-cluster).',
  'certificates-renewed': 'The node has loaded a changed certificate, CA or CRL.',
  'certificates-refused':
    'A changed TLS file is unusable or cannot be read, so the previous one stays in effect. Correct `reason` before the next restart.',
  'certificate-invalid':
    "Peers and clients will refuse this node's certificate, for `reason`. [Replace it](../operating/tls.md#certificate-rotation).",
  'certificate-ends': "This node's certificate, or a CA in its chain, expires soon. [Renew it](../operating/tls.md#certificate-rotation).",
  'client-certificate-ends':
    'The certificate chain of the client `name` expires at `ends`. [Renew it](../operating/tls.md#certificate-rotation).',
  'crl-warning': 'A CRL is outdated, or comes from an unknown CA. [Install a current one](../operating/tls.md#revoke-a-certificate).',
  'audit-end':
    'The latest line of the audit log has this `number` and `digest`. [Verification](../operating/monitoring.md#verify-the-audit-log) uses them to detect truncation.',
  'audit-failed':
    'The audit log cannot be written, so its lines [wait in memory](audit-log.md#write-failures). Correct the cause in `why`.',
  'audit-recovered': 'The audit log can be written again. `missing` counts the dropped lines.',

  'place-waiting': 'This [pod](chart.md#stable-pod-identities) is not a voter yet, for `reason`.',
  'place-changed-members': 'This pod made the membership change in `change`, as a step towards becoming a voter.',
  'place-lost-data':
    "The cluster knows this pod, but its volume no longer has that node's data. It rejoins automatically. Find out why the volume was lost.",
  'place-given-on': 'The pod exits once, to rejoin under a new node id after its restart. No action is needed.',
  'place-taken': 'The pod deleted the data of its previous node, and joins as a new node. Stop no other pod until it has caught up.',
  'place-scaled-down': 'The StatefulSet was scaled down to `replicas`, so this pod removes its node from the cluster.',
  'place-not-left':
    'A stopping pod could not check for a scale-down, or could not leave the cluster. If you scaled down, [remove its node](../operating/maintenance.md#remove-a-node).',
  'cluster-replaced':
    '[A restore has replaced this cluster](restore.md#fencing), so the node refuses to serve. Stop it, and use the restored cluster.',
  'replacement-unchecked':
    'The node could not read `source` to check whether [a restore has replaced its cluster](restore.md#fencing). It keeps trying. Correct `error`.',
  'ancestry-not-saved':
    'The node could not store a copy of the offsets up to which its cluster was restored. It still reports them, and tries again at its next start. Check the disk.',
  'archive-notice-failed':
    'The node could not record its new `archive.url` in the former archive at `url`, which could therefore be restored by mistake. Check its write access there.',
  'bootstrap-record-failed':
    'The node could not update the [bootstrap record](../operating/archive.md#bootstrap), which prevents an empty ledger after the loss of all disks. Correct `error`.',

  waiting:
    'The node cannot [bootstrap or join](../operating/troubleshooting.md#a-new-cluster-does-not-bootstrap) yet. `waits` lists what it is waiting for.',
  'configuration-differs':
    'The setting `key` is `ours` on this node, but `theirs` on the node `about`. Make their `cluster` sections equal. For `restoredFrom` or `paused`, restore both from the same source, with the same options.',
  stranger:
    'During bootstrap or a join, the node `about` proved incompatible, for `reason`. Check the peer addresses and its data directory.',
  composed: 'All initial members agreed on their configuration, and this node created the cluster `clusterId`.',
  'handed-a-genesis': 'The node `by` sent this node the genesis, which has the id and the permanent settings of the cluster.',
  joined: 'The node has joined the existing cluster `clusterId`.',
  formed: 'The bootstrap of the cluster is complete.',

  'peer-connected':
    'The node `about` accepted a stream from this node. `lane` is `control` for votes and heartbeats, or `bulk` for entries.',
  'peer-accepted': 'This node accepted a stream from the node `about`, which runs `version`.',
  'peer-lost': 'The stream to the node `about` closed or could not be opened. Unless that node is restarting, check it and the network.',
  'peer-refused-us': 'The node `about` refuses this one. `refusal` has the reason and the next step.',
  'peer-refused': 'This node refused a peer at `remote`. `refusal` has the reason and the next step.',
  'peer-queue-full':
    'Messages for the node `about` are dropped, and Raft resends them. If this persists, check that node and the bandwidth.',
  'client-refused':
    'The node refused a connection or a `call` from `remote`. `detail` has the reason. Correct the client, its certificate or its grant.',
  'client-slowed':
    'The node throttles `client`, which has reached the [rate limit](../operating/sizing.md#rate-limits-and-backpressure) in `by`.',
  'client-acted': 'The client `who` performed the [audited action](audit-log.md#events) in `act`. Bulk reads appear only in the audit log.',
  'scoped-role-ignored':
    'The scoped certificate of `name` also has a higher `role`, so no grant limits it. Revoke it, and issue one with a single role.',
  'certificate-ended': 'The node closed a connection of `name`, whose certificate has expired, was revoked, or is no longer trusted.',

  'became-follower': 'The node is now a follower in `partition`.',
  'became-pre-candidate': 'The node has no contact with a leader, and asks whether it could win an election (a pre-vote).',
  'became-candidate': 'The node has started an election for `term`.',
  'became-leader': 'The node has won the election for `term`.',
  'leader-changed': '`leader` now leads `partition`. Without that field, the node knows no leader.',
  'configuration-changed': 'The voters or learners of `partition` have changed.',
  'stepped-down': 'The node no longer leads `partition`, for `reason`. If this recurs, check its disk, CPU and network.',
  'transfer-began': 'The leader is transferring its leadership to the node `to`. Writes wait meanwhile.',
  'transfer-failed': 'The node `to` did not take over in time, so this node keeps leading. Check that node with `ledgerline status`.',

  outage:
    'The `partitions` have been [unable to commit](../operating/runbook.md#no-quorum) for at least 5 seconds. `silent` lists the voters that do not respond. A leader also lists those whose disk writes hang. If the other nodes still commit, this one is cut off.',
  'outage-over': 'The `partitions` commit again, after `lastedMs`.',
  unfit:
    'The node cannot do its job for `partition`. [The runbook](../operating/runbook.md#an-unfit-node) has the next step for each `reason`.',
  fit: 'The problem that `unfit` reported is over.',
  'append-dropped':
    'The node ignored invalid entries from the node `from`. If this recurs, [report a bug](../operating/troubleshooting.md#report-a-bug).',
  'write-queue-full': 'Entries arrive faster than the disk writes them, so replication to this node slows down. Check its fsync latency.',
  'account-memory-low':
    'Accounts and open holds use 80% of `limitBytes`. [Make room](../operating/runbook.md#account-memory-is-nearly-full).',
  'account-memory-full':
    'The leader has begun to refuse what `refused` names: `accounts` at `limitBytes`, or `holds` at the end of their reserve.',
  'account-memory-back': 'Accounts and open holds use less than 70% of `limitBytes` again.',
  'space-low': 'Less than `reserveBytes` is free, so the node appends nothing. [Free space](../operating/runbook.md#full-disk).',
  'space-back': 'The disk has enough free space again, and the node resumes appending.',

  'damage-found': 'Log entries in `file` are corrupt. The node fetches them from the other nodes, so keep those running.',
  repaired: 'The node has replaced corrupt entries with intact copies. [Check its disk](../operating/runbook.md#disk-corruption).',
  'waiting-for-repair': 'Corrupt entries cannot be repaired yet. Depending on `why`, start the other nodes or free disk space.',
  'entries-lost':
    'No node that responded has an intact copy of some entries. Preserve all disks, and follow [the runbook](../operating/runbook.md#lost-entries).',
  'began-anew':
    'After corruption, the node restarted `partition` with a log that ends at `lastIndex`. The leader sends the rest. Check the disk.',
  claim:
    'The last write to the log is unreadable, and may have been acknowledged. The node cannot lead until the voters have resolved that, so start them all.',
  'claim-settled': 'The unreadable log tail that `claim` reported is resolved, and the node can lead again.',
  'claim-dropped':
    "The node discarded an unreadable log tail that no voter has. If several disks were corrupted at once, it may have held acknowledged transactions. Reconcile with your services' records.",
  'store-rebuilding': 'The key index or the state, as named in `store`, may not match the log. Wait while the node rebuilds it.',
  'key-fetch-started': 'The node lacks keys of `partition`, and fetches them from its peers. Keep the other nodes running.',
  'key-fetch-stalled':
    'No keys have arrived for 10 seconds. Correct the cause in `why`, or see [missing keys](../operating/runbook.md#missing-keys).',
  'key-fetch-finished': 'The node has all keys of `partition` again, after fetching `bytes`.',
  'key-rebuild-stalled':
    'The node cannot rebuild [a lost key index](../operating/troubleshooting.md#a-lost-key-index) from the archive. Correct the cause in `why`, or start the other nodes.',
  diverged:
    'This node and the node `about` have different states at `index`. [Find the divergent node](../operating/runbook.md#divergent-states-or-histories).',

  'snapshot-taken': 'The node wrote a snapshot of `partition` at `index`.',
  'snapshot-completed': 'The node added the named keys to a snapshot that omitted them, so that another node or a restore can use it.',
  'snapshot-skipped': 'The node did not take the snapshot at `index`, for the reason in `why`.',
  'snapshot-failed': 'A snapshot could not be written, and the node tries again later. Check `why` and the free disk space.',
  'snapshot-damaged':
    'The node quarantined a corrupt snapshot. Check the disk. Unless the scrub has replaced it, run `ledgerline snapshot now --partition N`, where N is `partition`.',
  'waiting-for-snapshot':
    'The node cannot start `partition`, because it lacks a valid snapshot or keys: see `why`. It recovers them from its peers or the archive, so keep the other nodes running.',
  installing: 'The node downloads a snapshot, because its own data is lost or corrupt, or it needs entries that its peers have compacted.',
  'install-failed':
    'The download of a snapshot failed, and the node retries. If this persists, check `why`, the disk space and the network.',
  paused:
    'The partition refuses writes and scoped reads, and no hold expires. Finish [the restore](../operating/restore.md). A new member can log this while it catches up.',
  resumed: 'The node has applied `ledgerline resume` at `offset`. The partition serves all callers, and overdue holds expire.',
  installed: 'The node has installed the downloaded snapshot, and catches up from `index`.',
  'log-preserved':
    'The node has moved history that its retention would keep to `directory`, and no longer serves it. [Save and remove it](../operating/troubleshooting.md#a-preserved-log). Every start repeats the warning until then.',
  compacted: 'Retention deleted old entries. The log now starts at `firstIndex`.',

  'preferred-leader-unknown':
    'The [preferred leader](../operating/sizing.md#preferred-leaders) `about` is not a member. Correct the list, unless that node is about to join.',

  'clock-jumped':
    'The system clock was stepped by `byMs`, or the machine was suspended. If you did not expect that, [check NTP](../operating/runbook.md#clock-skew).',
  'clock-differs':
    'The clock of the node `about` differs from the others. [Enable NTP](../operating/runbook.md#clock-skew) on its machine.',
  'time-ahead':
    'The last transaction has a future timestamp, because [a clock was ahead](../operating/runbook.md#clock-skew). New transactions get the same timestamp until that time.',
};
