// Counts the occurrences of each event that the simulator should reach. A fault that is never injected, or a response
// that never occurs, is not tested.

import type { Message } from '../../consensus/vocabulary/messages.ts';
import type { Role } from '../../consensus/vocabulary/types.ts';
import { REASONS } from '../support/account-books.ts';
import { BUDGET_CASES } from '../support/budget-operations.ts';
import { CARD_CASES, CARD_OPERATIONS, CASES_AT_THE_EXPIRY, UPGRADE_CASES } from '../support/card-cases.ts';
import { REFUND_CASES } from '../support/refund-operations.ts';
import { DIRECTIONS, DISTURBANCES, LINK_LOSSES, NODE_FAULTS, REPLACEMENTS, STORAGE_PARTS } from './availability-plan.ts';
import type { Feature } from './features.ts';
import { TRANSFER_STEPS } from './observed-keys.ts';
import { LASTING_FAULTS, SUDDEN_FAULTS } from './plan.ts';
import { DAMAGE_KINDS } from './store-damage.ts';

type MessageKind = Message['kind'];

export class Coverage {
  readonly #counts = new Map<string, number>();
  /** Counts by message kind and role. They are kept separately for speed, because messages are frequent. */
  readonly #received = new Map<MessageKind, Map<Role, number>>();
  readonly #sent = new Map<MessageKind, number>();

  hit(what: string): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + 1);
  }

  countOf(what: string): number {
    return this.#counts.get(what) ?? 0;
  }

  sent(kind: MessageKind): void {
    this.#sent.set(kind, (this.#sent.get(kind) ?? 0) + 1);
  }

  /** Records that a node in this role received a message of this kind. */
  received(kind: MessageKind, role: Role): void {
    let roles = this.#received.get(kind);
    if (roles === undefined) {
      roles = new Map();
      this.#received.set(kind, roles);
    }
    roles.set(role, (roles.get(role) ?? 0) + 1);
  }

  counts(): Readonly<Record<string, number>> {
    const counts = new Map(this.#counts);
    for (const [kind, roles] of this.#received) for (const [role, count] of roles) counts.set(receivedBy(kind, role), count);
    for (const [kind, count] of this.#sent) counts.set(`message: ${kind}`, count);
    return Object.fromEntries(counts);
  }
}

export function receivedBy(kind: MessageKind, role: Role): string {
  return `received: ${kind}, as ${role}`;
}

/** Adds the counts of one run to the totals. */
export function addCounts(total: Map<string, { hits: number; runs: number }>, counts: Readonly<Record<string, number>>): void {
  for (const [what, hits] of Object.entries(counts)) {
    const so = total.get(what) ?? { hits: 0, runs: 0 };
    total.set(what, { hits: so.hits + hits, runs: so.runs + 1 });
  }
}

const ROLES: readonly Role[] = ['follower', 'pre-candidate', 'candidate', 'leader'];

/** All message kinds. The coverage test fails if an unlisted kind is sent. */
export const MESSAGE_KINDS: readonly MessageKind[] = [
  'pre-vote-request',
  'pre-vote-reply',
  'vote-request',
  'vote-reply',
  'append',
  'append-accepted',
  'append-received',
  'append-rejected',
  'install-snapshot',
  'heartbeat',
  'heartbeat-reply',
  'timeout-now',
];

/**
 * Events that are too rare to require of a long run. `--coverage` over many seeds shows whether they occur. Any
 * message can be delayed, so each is possible in every role. The golden scenarios cover all of them.
 */
export const SELDOM: ReadonlyMap<string, string> = new Map([
  [receivedBy('append-accepted', 'candidate'), 'a former leader is a candidate for milliseconds, while a reply is still in flight'],
  [receivedBy('append-rejected', 'candidate'), 'a former leader is a candidate for milliseconds, while a reply is still in flight'],
  [receivedBy('append-rejected', 'pre-candidate'), 'a former leader starts a pre-vote while a reply is still in flight'],
  [receivedBy('append-received', 'candidate'), 'the same, in the one cluster in seven that has `acknowledge: received`'],
  [receivedBy('append-received', 'pre-candidate'), 'the same, in the one cluster in seven that has `acknowledge: received`'],
  [receivedBy('vote-reply', 'pre-candidate'), 'an election timeout passes between a vote and its arrival'],
  [
    receivedBy('install-snapshot', 'pre-candidate'),
    'a node behind the compacted log loses its leader, and the offer overtakes the heartbeat',
  ],
  [
    receivedBy('install-snapshot', 'candidate'),
    'a node behind the compacted log becomes a candidate only if no reachable node is ahead of it',
  ],
  [receivedBy('install-snapshot', 'leader'), 'a node that needed a snapshot becomes leader before an old offer arrives'],
  [
    receivedBy('timeout-now', 'pre-candidate'),
    'the target of a transfer starts its own pre-vote while the only request of its term is in flight',
  ],
  ['keys: a node without snapshots fetches a thin one', 'it needs `snapshot-rot`, a compacted log and no other damage'],
  ['keys: a node without snapshots resets its log to a thin one', 'the same, and its peers must replace their snapshots meanwhile'],
  ['driver: install-failed', 'the leader deletes the snapshot, or is lost, during the milliseconds of the fetch'],
  ['driver: snapshot-failed', 'an fsync fails during the milliseconds in which a snapshot is written'],
  ['driver: write-queue-full', 'a disk stalls while far more arrives than the write queue holds'],
  ['driver: began-anew', 'corruption that shortened a log is repaired while the node runs; it has unit tests'],
  ...CASES_AT_THE_EXPIRY.map((what) => [`cards: ${what}`, 'no request can aim at one millisecond; it has unit tests'] as const),
]);

/**
 * Events that must occur at least once in a long run: every kind of fault, every message in every role, every recovery
 * branch, and every kind of storage change.
 */
export const MUST_HAPPEN: readonly string[] = [
  ...[...LASTING_FAULTS, ...SUDDEN_FAULTS].map((fault) => `fault: ${fault}`),
  ...MESSAGE_KINDS.flatMap((kind) => ROLES.map((role) => receivedBy(kind, role))).filter((what) => !SELDOM.has(what)),
  'core: configuration-changed',
  'core: claim-settled',
  'core: stepped-down',
  'core: stepped-down, removed',
  'core: transfer-began',
  'core: transfer-failed',
  'driver: claim',
  'driver: claim-dropped',
  'driver: clock-differs',
  'driver: clock-jumped',
  'driver: compacted',
  'driver: damage-found',
  'driver: installed',
  'driver: installing',
  'driver: repaired',
  'driver: snapshot-completed',
  'driver: snapshot-damaged',
  'driver: snapshot-skipped',
  'driver: snapshot-taken',
  'driver: space-back',
  'driver: space-low',
  'driver: waiting-for-repair',
  'log: acknowledged entries claimed',
  'log: restarted after a snapshot',
  'log: claim dropped',
  'log: claim raised',
  'log: compacted',
  'log: conflicting suffix cut',
  'log: damage found at the start',
  'log: entry reassembled',
  'log: recovered after a base',
  'log: recovered unacknowledged entries',
  'log: recovered several segments',
  'log: repaired',
  'log: scrubber found damage',
  'log: torn write cut',
  'log: unclear end claimed',
  'lookup: committed',
  'lookup: not-yet',
  'fault: every-copy',
  'full disk: made progress',
  'fault: lost-disk',
  'joining: joined',
  'members: a change is truncated',
  'members: a follower loses its disk',
  'members: a leader loses its disk',
  'members: a new node begins with a snapshot',
  'members: a new node dies before it has joined',
  'members: a node ends in a joint configuration',
  'members: a node with a lost disk is rejected',
  'members: add done',
  'members: sender verdict removed',
  'members: sender verdict stranger',
  'members: outcome unknown',
  'members: promote done',
  'members: refused ALREADY_A_MEMBER',
  'members: refused ALREADY_FORMED',
  'members: refused CHANGE_UNDER_WAY',
  'members: refused LAST_VOTER',
  'members: refused NO_QUORUM',
  'members: refused TOO_MANY_MEMBERS',
  'members: refused UNKNOWN_MEMBER',
  'members: refused UNREACHABLE',
  'members: remove done',
  'members: remove was a no-op',
  'members: replace done',
  'node: dies while starting',
  'node: fails with its disk',
  'node: has shut down',
  'node: is killed',
  'node: is told that it was removed',
  'node: loses key-index',
  'node: loses power and all',
  'node: loses power and garbage',
  'node: loses power and newest-first',
  'node: loses power and none',
  'node: loses power and sectors',
  'node: loses power and writes',
  'node: loses state',
  'node: resumes',
  'quorum phase: a node is cut off',
  'quorum phase: a node is deaf',
  'quorum phase: a node is down',
  'quorum phase: a node is mute',
  'quorum phase: a node is paused',
  'quorum phase: made progress',
  'refused: CONFLICT, none',
  'refused: KEY_EXPIRED, none',
  'refused: KEY_REUSED, none',
  'refused: LEADERSHIP_LOST, unknown',
  'refused: NO_SPACE, none',
  'refused: OVERLOADED, none',
  'refused: STALE, none',
  'refused: VOID, none',
  'resolve: committed',
  'resolve: void',
  'rot: bits',
  'rot: cut short',
  'rot: garbage',
  'rot: hard state',
  'rot: helix',
  'rot: last write',
  'rot: lost segment',
  'rot: misdirected',
  'rot: seal',
  'rot: segment header',
  'rot: snapshot',
  'rot: the only copy',
  'rot: zeros',
  'snapshot: requested',
  'snapshot: damaged one found at the start',
  'snapshot: read',
  'snapshot: received',
  'snapshot: taken',
  'snapshot: thin one read',
  'snapshot: thin one taken',
  'state: get-many',
  'state: range',
  'submit: accepted',
  'submit: committed',
  'submit: duplicate',
];

export const REPORT_ADVANCED = 'accounts: a past report reads more of the log';
/** A message with several transfers in one set of columns. */
export const GROUP_RECEIVED = 'accounts: a leader receives a group of transfers';

/** Events that must occur at least once in the account workloads. */
export const MUST_HAPPEN_TO_ACCOUNTS: readonly string[] = [
  ...['open', 'update', 'leg', 'hold', 'capture', 'release', 'reverse', 'expire', 'closePeriod'].map((kind) => `accounts: ${kind}`),
  ...['forced', 'backdated', 'dated ahead', 'inherited tags', 'decline without its history'].map((what) => `accounts: ${what}`),
  ...REASONS.filter((reason) => !['CONDITION_FAILED', 'EXCEEDS_ORIGINAL', 'BUDGET_EXCEEDED'].includes(reason)).map(
    (reason) => `accounts: declined ${reason}`,
  ),
  ...['get', 'asOf', 'statement', 'holds', 'totals', 'below retention'].map((kind) => `accounts: read ${kind}`),
  ...['dated balances', 'dated statement', 'later page', 'past report', 'search', 'transaction'].map((kind) => `accounts: read ${kind}`),
  GROUP_RECEIVED,
  'accounts: repeat',
  'accounts: repeat after retention',
  'accounts: repeat of a decline',
  'driver: clock-jumped',
  'driver: compacted',
  'driver: installed',
  'log: recovered after a base',
  'refused: COMPACTED, none',
  'refused: INVALID, none',
  'refused: KEY_REUSED, none',
  'refused: LEADERSHIP_LOST, unknown',
];

/** Events that must occur at least once in the workloads with cards. */
export const MUST_HAPPEN_TO_CARDS: readonly string[] = [
  ...[
    ...CARD_CASES.filter((what) => !SELDOM.has(`cards: ${what}`)),
    ...UPGRADE_CASES,
    ...CARD_OPERATIONS.flatMap((name) => [`${name} retried`, `${name} across a failover`]),
    ...['increase', 'decrease', 'checked', 'forced capture'].map((name) => `${name} of a compacted hold`),
    ...['an open hold', 'an ended hold'].flatMap((hold) => [`read ${hold}`, `read ${hold} from format 2`]),
    'read hold below retention',
    'read transactions below retention',
    'renewal pending at the old expiry',
    'late clearing overtaken by the expiry',
    'late clearing below retention',
    'incomplete late clearing',
  ].map((what) => `cards: ${what}`),
  'accounts: read history of a hold',
  'refused: NOT_FINALIZED, none',
  'refused: TOO_LATE, none',
];

/** Events that must occur at least once in the workloads with refunds. */
export const MUST_HAPPEN_TO_REFUNDS: readonly string[] = [
  ...[...REFUND_CASES, 'across a failover', 'invalid'].map((what) => `refunds: ${what}`),
  'driver: installed',
  'grants: committed',
  'refused: COMPACTED, none',
  'refused: NOT_FINALIZED, none',
];

/** Events that must occur at least once in the workloads with budgets. */
export const MUST_HAPPEN_TO_BUDGETS: readonly string[] = [
  ...[...BUDGET_CASES, 'across a failover'].map((what) => `budgets: ${what}`),
  'driver: installed',
  'refused: NOT_FINALIZED, none',
];

/** Events that must occur at least once in the seeds whose key index has levels. */
export const MUST_HAPPEN_TO_KEY_LEVELS: readonly string[] = [
  ...['a tier', 'level 1', 'level 2'].map((where) => `keys: a disk search in ${where}`),
  'keys: a node adds a gap',
  'driver: installed',
];

/** Events that must occur at least once in 400 of the same seeds. */
const MUST_HAPPEN_TO_KEY_TRANSFERS: readonly string[] = [
  ...MUST_HAPPEN_TO_KEY_LEVELS,
  ...TRANSFER_STEPS.map((step) => `keys: a power cut while a node ${step}`),
  ...[
    ...['as a late follower', 'as a new member', 'after an upgrade'].map((when) => `installs a thin snapshot ${when}`),
    'finishes an installation at startup',
    'restarts with a gap',
    'promotes a successor with a gap',
    'has a gap while a peer has one',
    'leads with a gap',
    'continues after the loss of its donor',
    'refetches a deleted index',
    'loses a run',
    'gets an empty run',
  ].map((what) => `keys: a node ${what}`),
  'keys: key-blocks-repaired',
  'keys: a removal is requested during a transfer',
  ...['reverse', 'read search', 'repeat after retention'].map((what) => `accounts: ${what}`),
];

/** Events that must occur at least once in the workloads with grants. */
export const MUST_HAPPEN_TO_GRANTS: readonly string[] = [
  ...['submit', 'duplicate', 'resolve', 'read', 'read on a follower'].flatMap((call) => [
    `grants: ${call} allowed`,
    `grants: ${call} refused`,
  ]),
  ...['submit', 'duplicate', 'read', 'read on a follower'].flatMap((call) =>
    ['grant', 'revocation'].map((change) => `grants: ${call} races with a ${change}`),
  ),
  'grants: committed',
  'grants: declined',
];

/** Events that must occur at least once in the workloads with scoped tails. */
export const MUST_HAPPEN_TO_SCOPED_TAILS: readonly string[] = [
  ...['start of a tail', 'tail on a follower', 'tail from the archive'].flatMap((call) =>
    ['allowed', 'refused', 'races with a grant', 'races with a revocation'].map((what) => `grants: ${call} ${what}`),
  ),
  'grants: tail on a leader allowed',
  'grants: tail on a leader refused',
  ...['on a leader', 'on a follower', 'from the archive'].map((source) => `tails: delivers ${source} after a change of the grant`),
  ...['accounts', 'accountPrefixes', 'callers', 'tags', 'declined', 'assets'].map((name) => `tails: delivers with ${name}`),
  'tails: delivers after a failover',
  'tails: ends by a revocation',
  'tails: ends by an unreadable account',
  'grants: refused by holdsMax',
  'refused: NOT_FINALIZED, none',
];

/** The states that only compaction up to thin snapshots reaches. The seeds of `make test-all` must reach them. */
export const MUST_HAPPEN_TO_THIN_LOGS: readonly string[] = [
  'archive: a node needs the keys of a peer',
  'archive: compacted past the last complete snapshot',
  'archive: completed on request of a peer',
  'archive: installed while the leader holds its log',
  'archive: logs are within their bound',
  'archive: snapshot uploaded',
];

/** Events that must occur at least once in 400 seeds with an archive. */
const MUST_HAPPEN_TO_ARCHIVES: readonly string[] = [
  ...MUST_HAPPEN_TO_THIN_LOGS,
  ...[...SUDDEN_FAULTS, 'archive-start', 'lost-disk', 'lost-keys', 'store-outage'].map((fault) => `fault: ${fault}`),
  ...DAMAGE_KINDS.map((kind) => `store: ${kind}`),
  'archive: an absent store is reported',
  'archive: in order after damage',
  'archive: needs an operator after damage',
  'archive: keys rebuilt',
  'archive: keys rebuilt while a peer is down',
  'archive: replayed into a key index',
  'archive: starts after entry 1',
  'archiver: chunk-refilled',
  'archiver: failed, DAMAGED',
  'archiver: failed, STORE',
  'archiver: failed, UNRESTORABLE',
  'members: a new node begins with a snapshot',
];

/** Events that must occur at least once in the seeds with packs. */
export const MUST_HAPPEN_TO_PACKS: readonly string[] = [
  ...['packs', 'balances'].flatMap((kind) => ['read', 'lost', 'corrupt', 'half written', 'raced'].map((what) => `${kind}: ${what}`)),
  'packer: pack-uploaded',
  'packer: balances-uploaded',
  'reader: skips pack',
  'reader: skips balances',
  'archiver: chunk-refilled',
];

/** Events that must occur at least once in the seeds with a paused restore. */
const MUST_HAPPEN_TO_PAUSES: readonly string[] = [
  'restored from a snapshot',
  'restored from the first entry',
  'an ordinary write is refused',
  'a reconciling write commits',
  'a write would be declined',
  'a key that would have been declined commits',
  'an inherited key is a duplicate',
  'an overdue hold is captured',
  'an overdue hold expires after the resume',
  'a write races with the resume',
  'the resume is repeated',
  'writes commit under several leaders',
  ...['paused', 'resumed'].flatMap((state) => [`a node restarts and is ${state}`, `a node installs a snapshot and is ${state}`]),
  'the members change',
].map((what) => `pause: ${what}`);

export const KEYS_FETCHED_WHILE_SICK = 'keys: a node fetches keys during permanent faults';

/** Events that must occur at least once in 400 seeds with permanent faults. */
const MUST_HAPPEN_TO_SICK_NODES: readonly string[] = [
  ...[
    ...NODE_FAULTS,
    ...Object.keys(STORAGE_PARTS).map((part) => `hung ${part}`),
    'slow disk',
    ...LINK_LOSSES.flatMap((what) => DIRECTIONS.map((direction) => `lost ${what}, ${direction}`)),
    'one partition of several',
  ].map((fault) => `sick node: ${fault}`),
  ...STORAGE_PARTS.disk.map((work) => `node: hangs in ${work}`),
  ...['full-disk', 'loading-keys', 'slow-links', 'slow disk', 'slow log writes', 'slow state writes'].map((fault) => `all nodes: ${fault}`),
  ...['full-disk', 'stalled-disk', 'stalled-network', 'loading', 'lagging', 'slow-disk', 'no leader'].map((why) => `reader leaves: ${why}`),
  ...DISTURBANCES.flatMap((disturbance) => [`healthy leader: ${disturbance}`, `leader of equally slow nodes: ${disturbance}`]),
  ...REPLACEMENTS.map((replacement) => `replacement: ${replacement}`),
  KEYS_FETCHED_WHILE_SICK,
  'members: replace done',
  'submit: accepted',
];

/** The events that are required in addition to `MUST_HAPPEN`, by the feature that causes them. */
export const FEATURE_EVENTS: ReadonlyMap<Feature, readonly string[]> = new Map([
  ['accounts', MUST_HAPPEN_TO_ACCOUNTS],
  ['cards', MUST_HAPPEN_TO_CARDS],
  ['refunds', MUST_HAPPEN_TO_REFUNDS],
  ['budgets', MUST_HAPPEN_TO_BUDGETS],
  ['grants', MUST_HAPPEN_TO_GRANTS],
  ['scoped-tails', MUST_HAPPEN_TO_SCOPED_TAILS],
  ['archive', MUST_HAPPEN_TO_ARCHIVES],
  ['packs', MUST_HAPPEN_TO_PACKS],
  ['mixed-retention', ['log: preserved at a snapshot']],
  ['key-transfers', MUST_HAPPEN_TO_KEY_TRANSFERS],
  ['restore-recovery', MUST_HAPPEN_TO_PAUSES],
  ['permanent-faults', MUST_HAPPEN_TO_SICK_NODES],
]);

/** The required events that did not occur. */
export function missingOf(total: ReadonlyMap<string, unknown>, wanted: readonly string[]): string[] {
  return wanted.filter((what) => !total.has(what));
}
