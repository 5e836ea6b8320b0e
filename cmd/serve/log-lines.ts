// Every line that the log of a node can have: the stable name of its event, its level, and its words. `error` is for
// what a person must act on now, `warn` for what can wait until morning. docs/operating/logs.md explains each event.
import type { NodeEvent } from '../../consensus/node/background/events.ts';
import type { FormingEvent } from '../../consensus/ports/forming-protocol.ts';
import type { RpcEvent } from '../../rpc/events.ts';

type Level = 'debug' | 'info' | 'warn' | 'error' | 'fatal';
/** Without words: those are the message of an error, or what another node says. */
type Line = readonly [Level, string?];
type Lines<Event extends string> = Readonly<Record<Event, Line>>;

/** Of the process itself. */
const PROCESS_LINES = {
  starting: ['info', 'starting'],
  'log-recovered': ['info', 'recovered the log'],
  serving: ['info', 'serving'],
  stopping: ['info', 'stopping'],
  stopped: ['info', 'stopped'],
  failed: ['fatal'],
  removed: ['warn'],
  'lines-missing': ['warn', 'lines of this log are missing: they could not be written for a while'],
  'log-settings-read': ['info', 'read the log settings again; everything else in the configuration needs a restart'],
  'log-settings-refused': ['warn', 'the configuration cannot be read, nothing changes'],
  'signal-ignored': ['info', 'nothing to do: SIGHUP opens the file of the log again'],
  'trace-failed': ['warn', 'the file of --trace cannot be written: no more steps are recorded'],
  'tracing-failed': ['warn', 'the collector of `tracing.endpoint` takes no spans: they are dropped until it does'],
  'tracing-setting-ignored': ['warn', 'an OTEL_* variable has a value that the node cannot use'],
  'tracing-recovered': ['info', 'the collector of `tracing.endpoint` takes spans again'],
  'acknowledge-received': [
    'warn',
    'ACKNOWLEDGE: RECEIVED: this cluster acknowledges transactions before the disks have them; a crash or power cut can lose what was acknowledged',
  ],
  'other-initial-members': [
    'info',
    'cluster.initialMembers is not what the cluster was formed with: this node goes by the members that the cluster has now',
  ],
  unprotected: ['warn', 'UNPROTECTED: whoever reaches these ports can read and write the ledger'],
  'certificates-renewed': ['info', 'took up the new files of the section tls'],
  'certificates-refused': ['error', 'the new certificates cannot be used: the node goes on with those that it has'],
  'audit-end': ['info', 'the audit log ends here: `ledgerline audit verify --log` compares it with this line'],
  'audit-failed': ['warn', 'the audit log cannot be written: lines wait in memory, and the node serves clients as before'],
  'audit-recovered': ['info', 'the audit log is written again'],
  'certificate-invalid': [
    'error',
    'CERTIFICATE: other nodes and clients refuse the certificate of this node, or have to: `reason` says why',
  ],
  'certificate-ends': ['warn', 'the certificate of this node ends soon: put a new one in its place'],
  'client-certificate-ends': ['warn', 'the certificate chain of a client expires soon: renew it'],
  'crl-warning': ['warn', 'a CRL is outdated or from an unknown CA'],
  'place-waiting': ['info', 'waiting to become a voter at this place'],
  'place-changed-members': ['info', 'changed the members of the cluster'],
  'place-lost-data': ['warn', 'the data of this place are lost'],
  'place-given-on': ['warn', 'this node stops; when it is started again, another one takes its place'],
  'place-taken': ['warn', 'deleted the data of the node that lived here before: a new one takes its place'],
  'place-scaled-down': ['info', 'the StatefulSet was scaled down: this node leaves the cluster'],
  'place-not-left': ['warn', 'this node could not find out whether it is to leave the cluster, or could not leave it'],
} as const satisfies Lines<string>;

const FORMING_LINES: Lines<FormingEvent['kind']> = {
  waiting: ['info', 'waiting to be part of a cluster'],
  'configuration-differs': ['error', 'another node has a different configuration: correct one of the two'],
  stranger: ['warn', 'another node does not fit into this cluster: `reason` says why'],
  composed: ['info', 'all initial members agree: created the cluster'],
  'handed-a-genesis': ['info', 'received the cluster from another node'],
  joined: ['info', 'joined the cluster'],
  formed: ['info', 'the cluster is formed'],
};

const RPC_LINES: Lines<RpcEvent['kind']> = {
  'peer-connected': ['info', 'peer connected'],
  'peer-lost': ['warn', 'peer lost'],
  'peer-refused-us': ['error', 'peer refused this node'],
  'peer-refused': ['warn', 'refused a peer'],
  'peer-accepted': ['info', 'peer accepted'],
  'peer-queue-full': ['warn', 'the queue to a peer is full: messages to it are dropped'],
  'client-refused': ['warn', 'closed the stream of a client: `detail` says why'],
  'client-slowed': ['info', 'a client has used up its rate, and is served more slowly: `by` names the limit'],
  'client-acted': ['info', 'a client changed the cluster, settled a key or copied data: `who` says who'],
  'certificate-ended': ['info', 'closed a connection: the certificate at its other end is no longer valid'],
};

/** A node without a quorum tries again every half second: only for debugging. */
const CORE_LINES: Lines<Extract<NodeEvent, { kind: 'core' }>['event']['kind']> = {
  'became-follower': ['info', 'became follower'],
  'became-pre-candidate': ['debug', 'became pre-candidate'],
  'became-candidate': ['info', 'became candidate'],
  'became-leader': ['info', 'became leader'],
  'leader-changed': ['info', 'leader changed'],
  'configuration-changed': ['info', 'the members of this partition changed'],
  'stepped-down': ['warn', 'this node stopped leading'],
  'transfer-began': ['info', 'handing the leadership over to another node'],
  'transfer-failed': ['warn', 'the other node did not take over in time: this node still leads'],
  'claim-settled': ['info', 'the unclear end of the log is settled: this node can lead again'],
};

const DRIVER_LINES: Lines<Exclude<NodeEvent['kind'], 'core'>> = {
  outage: ['error', 'OUTAGE: nothing commits in these partitions, as far as this node can see'],
  'outage-over': ['info', 'the outage is over: transactions commit again in these partitions'],
  'append-dropped': ['warn', 'ignored invalid entries from another node'],
  'write-queue-full': ['warn', 'the disk is too slow: new entries wait until earlier ones are written'],
  'damage-found': ['warn', 'found damaged entries: fetching them from the other nodes'],
  repaired: ['warn', 'repaired damaged entries'],
  'waiting-for-repair': ['warn', 'waiting for repair of damaged entries: this node tries again by itself'],
  'entries-lost': ['error', 'no node has a good copy of these entries: run `ledgerline status`, which says what to do'],
  'waiting-for-snapshot': ['warn', 'this node has no valid snapshot to start from: fetching one from another node'],
  'began-anew': ['warn', 'restarted this partition: its damaged entries were repaired, or no node has them'],
  claim: ['warn', 'the end of the log is unclear: start all voters, they settle it'],
  'claim-dropped': ['error', 'dropped the unclear end of the log: no voter has these entries'],
  'snapshot-taken': ['info', 'took a snapshot'],
  'snapshot-failed': ['warn', 'failed to take a snapshot: this node tries again later'],
  'snapshot-skipped': ['info', 'skipped a snapshot'],
  'snapshot-damaged': ['warn', 'found a damaged snapshot and set it aside: `ledgerline snapshot now` takes a new one'],
  installing: ['info', 'fetching a snapshot: the leader no longer has the entries that this node needs'],
  'install-failed': ['warn', 'failed to fetch a snapshot: this node tries again'],
  installed: ['info', 'installed a snapshot'],
  compacted: ['info', 'compacted the log'],
  diverged: ['error', 'this node and another one have different states: run `ledgerline snapshot list` to see which is wrong'],
  'clock-jumped': ['warn', 'the clock of this machine was set, or the machine slept: transactions get the new time after a minute'],
  'clock-differs': ['warn', 'the clock of a node is far from the others: set up NTP on that machine (see timedatectl)'],
  'time-ahead': ['warn', 'the last transaction has a time in the future: until then all new ones get the same time'],
  'space-low': ['error', 'too little space is free: this node refuses transactions until you free some'],
  'space-back': ['info', 'enough space is free again'],
};

/** No name stands in two of the tables: a test counts them. */
export const LINE_TABLES = [PROCESS_LINES, FORMING_LINES, RPC_LINES, CORE_LINES, DRIVER_LINES] as const;

export const LOG_LINES = { ...PROCESS_LINES, ...FORMING_LINES, ...RPC_LINES, ...CORE_LINES, ...DRIVER_LINES };

export type LogEvent = keyof typeof LOG_LINES;

export type LogFields = Readonly<Record<string, unknown>>;

/** Writes the line of this event. `words`: for those that have none in the table. Never throws. */
export type Log = (event: LogEvent, fields?: LogFields, words?: string) => void;

/**
 * What others can cause many times a second, with the fields that tell one cause from another: each is said once a
 * minute.
 */
export const REPEATED_BY: Partial<Readonly<Record<LogEvent, readonly string[]>>> = {
  'append-dropped': ['partition', 'from'],
  'write-queue-full': ['partition'],
  'client-refused': ['remote', 'call', 'code'],
  'client-acted': ['remote', 'act', 'change', 'member', 'outcome'],
  'certificate-ended': ['name', 'why'],
};
