// Every event that a node can log, with its stable name, level and message. `error` needs immediate attention; `warn`
// can wait until working hours. log-meanings.ts explains each event.
import type { NodeEvent } from '../../consensus/node/background/events.ts';
import type { FormingEvent } from '../../consensus/ports/forming-protocol.ts';
import { type RpcEvent, SCOPED_ROLE_IGNORED } from '../../rpc/events.ts';
import { LINES_MISSING } from '../shared/line-writer.ts';

type Level = 'debug' | 'info' | 'warn' | 'error' | 'fatal';
/** A level and a message. If the message is omitted, the caller supplies one, from an error or from another node. */
type Line = readonly [Level, string?];
type Lines<Event extends string> = Readonly<Record<Event, Line>>;

/** Events of the server process. */
const PROCESS_LINES = {
  starting: ['info', 'starting'],
  'log-recovered': ['info', 'recovered the log'],
  serving: ['info', 'serving'],
  stopping: ['info', 'stopping'],
  stopped: ['info', 'stopped'],
  'stop-timed-out': ['warn', 'the shutdown did not finish in time, so the node exits now: check its disk'],
  failed: ['fatal'],
  removed: ['warn'],
  'lines-missing': LINES_MISSING,
  'log-settings-read': ['info', 'reloaded the log settings; other configuration changes need a restart'],
  'log-settings-refused': ['warn', 'cannot reload the configuration: keeping the current settings'],
  'signal-ignored': ['info', 'ignored this signal: use SIGHUP to reopen the log file'],
  'connection-limit': ['warn', 'too many connections: closing idle ones first; find their source, or raise the open-file limit'],
  'trace-failed': ['warn', 'cannot write the --trace file: recording has stopped'],
  'tracing-failed': ['warn', 'cannot export spans to the collector: dropping them until it recovers'],
  'setting-ignored': ['warn', 'a key of the configuration has no effect'],
  'tracing-setting-ignored': ['warn', 'an OTEL_* variable has a value that the node cannot use'],
  'tracing-recovered': ['info', 'exporting spans to the collector again'],
  'archive-started': ['info', 'connected to the archive, which holds this partition up to `offset`'],
  'archive-failed': ['warn', 'the archive of this partition needs attention: commits continue, and retention keeps the unarchived entries'],
  'archive-recovered': ['info', 'archiving this partition again'],
  'archive-chunk-refilled': ['warn', 'uploaded a chunk again that was missing from the archive, or corrupt'],
  'archive-snapshot-skipped': ['warn', 'a snapshot in the archive is corrupt or in cold storage, so a restore needs another one'],
  'archive-earlier-missing': [
    'warn',
    'the archive does not name the `earlier` one, from which this node was restored: use a new, empty archive.url',
  ],
  'thread-pool-small': ['warn', 'the thread pool was started before the node could enlarge it: disk reads can delay payments'],
  'archive-snapshot-uploaded': ['info', 'uploaded a snapshot to the archive'],
  'archive-pack-uploaded': ['info', 'combined chunks of the archive into a pack'],
  'archive-balances-uploaded': ['info', 'stored the balances at the end of a day in the archive'],
  'archive-packing-failed': [
    'warn',
    'failed to write a pack or stored balances: will retry, and reads of old history may be slow meanwhile',
  ],
  'archive-pack-skipped': ['warn', 'a pack is missing or unusable, so its chunks are read: run ledgerline backup verify'],
  'archive-balances-skipped': ['warn', 'stored balances are unusable, so a report reads more of the log: delete the object to rebuild it'],
  'acknowledge-received': [
    'warn',
    'ACKNOWLEDGE: RECEIVED: this cluster acknowledges transactions before they are on disk; a crash or power cut can lose acknowledged transactions',
  ],
  'account-history-dropped': [
    'warn',
    'this node has accounts, and its retention deletes history without an archive: older statements and reversals will fail',
  ],
  'log-preserved': ['warn', 'a snapshot has replaced the log of this node: its old segments are in `directory`, and may be the only copy'],
  'format-raised': ['info', 'this node has a higher cluster format: versions without that format cannot open its data'],
  'file-repaired': ['warn', 'rewrote a corrupt file of the data directory; check the disk'],
  'key-filter-repaired': ['warn', 'derived a corrupt filter of the key index again from its keys; check the disk'],
  'key-blocks-repaired': ['warn', 'replaced corrupt blocks of the key index with the keys of a peer; check the disk'],
  'key-file-deleted': ['warn', 'another program has deleted a file of the key index: replacing it'],
  'key-index-near-limit': ['warn', 'the key index of this partition has reached half of a hard limit; see docs/operating/sizing.md'],
  'key-merge-waiting': ['warn', 'a merge of the key index is waiting for disk space; see docs/operating/sizing.md'],
  'keys-migrated': ['info', 'moved the named keys of this partition from LevelDB to sorted runs'],
  'format-not-raised': ['error', 'cannot write the cluster format to the data directory: free space or repair the disk'],
  'other-initial-members': ['info', 'cluster.initialMembers differs from the bootstrap members: using the current membership'],
  unprotected: ['warn', 'UNPROTECTED: any client that can reach these ports can read and write the ledger'],
  'certificates-renewed': ['info', 'reloaded the TLS files'],
  'certificates-refused': ['error', 'the new certificates cannot be used: keeping the current ones'],
  'audit-end': ['info', 'latest audit log digest, for `ledgerline audit verify --log`'],
  'audit-failed': ['warn', 'cannot write the audit log: buffering lines in memory; clients are not affected'],
  'audit-recovered': ['info', 'writing the audit log again'],
  'certificate-invalid': ['error', 'CERTIFICATE: the certificate of this node is not valid for peers and clients: see `reason`'],
  'certificate-ends': ['warn', 'the certificate of this node expires soon: renew it'],
  'client-certificate-ends': ['warn', 'the certificate chain of a client expires soon: renew it'],
  'crl-warning': ['warn', 'a CRL is outdated or from an unknown CA'],
  'place-waiting': ['info', 'waiting to become a voter under this pod identity'],
  'place-changed-members': ['info', 'changed the cluster membership'],
  'place-lost-data': ['warn', 'this pod has lost its data'],
  'place-given-on': ['warn', 'exiting: after a restart, this pod joins as a new node'],
  'place-taken': ['warn', 'deleted the data of the previous node: this pod joins as a new node'],
  'place-scaled-down': ['info', 'the StatefulSet was scaled down: this node leaves the cluster'],
  'cluster-replaced': ['error', 'a restore has replaced this cluster, so this node does not serve'],
  'replacement-unchecked': ['warn', 'could not check yet whether a restore has replaced this cluster'],
  'ancestry-not-saved': ['warn', 'could not store the ancestry of the restored cluster'],
  'archive-notice-failed': ['warn', 'could not record the new archive.url in a former archive'],
  'bootstrap-record-failed': ['warn', 'could not update the bootstrap record, which prevents an empty ledger after the loss of all disks'],
  'place-not-left': ['warn', 'could not check for a scale-down, or could not leave the cluster'],
} as const satisfies Lines<string>;

const FORMING_LINES: Lines<FormingEvent['kind']> = {
  waiting: ['info', 'waiting to be part of a cluster'],
  'configuration-differs': ['error', 'another node has a different configuration: correct one of the two'],
  stranger: ['warn', 'another node is incompatible with this cluster: see `reason`'],
  composed: ['info', 'all initial members agree: created the cluster'],
  'handed-a-genesis': ['info', 'received the genesis from another node'],
  joined: ['info', 'joined the cluster'],
  formed: ['info', 'cluster bootstrap is complete'],
};

const RPC_LINES: Lines<RpcEvent['kind']> = {
  'peer-connected': ['info', 'peer connected'],
  'peer-lost': ['warn', 'peer lost'],
  'peer-refused-us': ['error', 'peer refused this node'],
  'peer-refused': ['warn', 'refused a peer'],
  'peer-accepted': ['info', 'peer accepted'],
  'peer-queue-full': ['warn', 'the send queue for a peer is full: dropping messages'],
  'client-refused': ['warn', 'refused a request of a client: see `detail`'],
  'client-slowed': ['info', 'throttling a client that reached the rate limit in `by`'],
  'client-acted': ['info', 'the client in `who` changed the cluster or an account, resolved a key or copied data'],
  'scoped-role-ignored': ['warn', SCOPED_ROLE_IGNORED],
  'certificate-ended': ['info', 'closed a connection whose certificate is no longer valid'],
};

/** A node without a quorum starts a pre-vote every half second, so that event has the level `debug`. */
const CORE_LINES: Lines<Extract<NodeEvent, { kind: 'core' }>['event']['kind']> = {
  'became-follower': ['info', 'became follower'],
  'became-pre-candidate': ['debug', 'became pre-candidate'],
  'became-candidate': ['info', 'became candidate'],
  'became-leader': ['info', 'became leader'],
  'leader-changed': ['info', 'leader changed'],
  'configuration-changed': ['info', 'partition membership changed'],
  'stepped-down': ['warn', 'stepped down as leader'],
  'transfer-began': ['info', 'transferring leadership to another node'],
  'transfer-failed': ['warn', 'leadership transfer failed: this node remains the leader'],
  'claim-settled': ['info', 'resolved the unreadable log tail: this node can become leader again'],
};

const DRIVER_LINES: Lines<Exclude<NodeEvent['kind'], 'core'>> = {
  outage: ['error', 'OUTAGE: this node sees no commits in these partitions'],
  'outage-over': ['info', 'the outage is over: transactions commit again in these partitions'],
  'append-dropped': ['warn', 'ignored invalid entries from another node'],
  'write-queue-full': ['warn', 'the disk is too slow: new entries wait until earlier ones are written'],
  'damage-found': ['warn', 'found damaged entries: fetching them from the other nodes'],
  repaired: ['warn', 'repaired damaged entries'],
  'waiting-for-repair': ['warn', 'waiting for repair of damaged entries: retrying'],
  'entries-lost': ['error', 'no node has a valid copy of these entries: run `ledgerline status` for the next step'],
  'waiting-for-snapshot': ['warn', 'this node lacks a snapshot or keys that it needs to start: recovering them'],
  'began-anew': ['warn', 'restarted this partition: its damaged entries were repaired, or no node has them'],
  claim: ['warn', 'the log tail is unreadable: start all voters so that they can resolve it'],
  'claim-dropped': ['error', 'discarded the unreadable log tail: no voter has these entries'],
  'snapshot-taken': ['info', 'took a snapshot'],
  'snapshot-completed': ['info', 'wrote a complete snapshot, with the named keys, from a thin one'],
  'snapshot-failed': ['warn', 'failed to take a snapshot: will retry'],
  'snapshot-skipped': ['info', 'skipped a snapshot'],
  'snapshot-damaged': ['warn', 'found a damaged snapshot and quarantined it: `ledgerline snapshot now --partition N` takes a new one'],
  'store-rebuilding': ['warn', 'rebuilding a store that is not known to match the log: the partition is available afterwards'],
  'key-fetch-started': ['info', 'fetching missing keys from the peers: this node votes, but accepts no transactions meanwhile'],
  'key-fetch-stalled': ['warn', 'cannot fetch the missing keys: see `why`, and start the other nodes'],
  'key-fetch-finished': ['info', 'fetched all missing keys'],
  'key-rebuild-stalled': ['warn', 'cannot rebuild the key index from the archive: see `why`, or start the other nodes'],
  installing: ['info', 'fetching a snapshot: this node has lost data, or needs entries that its peers have compacted'],
  'install-failed': ['warn', 'failed to fetch a snapshot: will retry'],
  paused: ['warn', 'this partition is paused after a restore: reconcile it, then run `ledgerline resume`'],
  resumed: ['info', 'the pause of this partition has ended'],
  installed: ['info', 'installed a snapshot'],
  compacted: ['info', 'compacted the log'],
  diverged: ['error', 'the state of this node differs from that of a peer: run `ledgerline snapshot list` to see which is wrong'],
  'preferred-leader-unknown': [
    'warn',
    'raft.preferredLeaders lists a node that is not a member: compare it with `ledgerline members list`',
  ],
  'clock-jumped': ['warn', 'the system clock was stepped, or the machine was suspended: transactions get the new time after a minute'],
  'clock-differs': ['warn', 'detected clock skew on a node: set up NTP on that machine (see timedatectl)'],
  'time-ahead': ['warn', 'the last transaction has a future timestamp: new transactions get the same one until it passes'],
  'account-memory-low': ['warn', 'account memory is nearly full: release leaked holds, or add memory and raise accounts.memory'],
  'account-memory-full': ['error', 'account memory is full: transactions that need more are refused with ACCOUNTS_FULL'],
  'account-memory-back': ['info', 'account memory is no longer nearly full'],
  'space-low': ['error', 'low disk space: this node refuses transactions until space is freed'],
  unfit: ['warn', 'this node cannot do its job for the partition; leadership and readers move to a fitter node, if there is one'],
  fit: ['info', 'this node can do its job for the partition again'],
  'space-back': ['info', 'disk space has recovered'],
};

/** Event names are unique across the tables, which a test checks. */
export const LINE_TABLES = [PROCESS_LINES, FORMING_LINES, RPC_LINES, CORE_LINES, DRIVER_LINES] as const;

export const LOG_LINES = { ...PROCESS_LINES, ...FORMING_LINES, ...RPC_LINES, ...CORE_LINES, ...DRIVER_LINES };

export type LogEvent = keyof typeof LOG_LINES;

export type LogFields = Readonly<Record<string, unknown>>;

/** Logs an event. `message` is the message for an event that has none in the table. Never throws. */
export type Log = (event: LogEvent, fields?: LogFields, message?: string) => void;

/**
 * Events that peers or clients can trigger many times a second. Each is logged at most once a minute for each
 * combination of values in the listed fields.
 */
export const REPEATED_BY: Partial<Readonly<Record<LogEvent, readonly string[]>>> = {
  'format-not-raised': [],
  'archive-failed': ['partition', 'code'],
  'archive-packing-failed': ['partition'],
  'archive-pack-skipped': ['partition'],
  'archive-balances-skipped': ['partition'],
  'key-fetch-stalled': ['partition'],
  'key-rebuild-stalled': ['partition', 'code'],
  'append-dropped': ['partition', 'from'],
  'write-queue-full': ['partition'],
  'connection-limit': ['port'],
  'client-refused': ['remote', 'call', 'code'],
  'client-acted': ['remote', 'act', 'change', 'member', 'outcome'],
  'certificate-ended': ['name', 'why'],
};
