// The scopes of the search: the initial states of three or four nodes, and a budget for each kind of event.

import { jointOf, type Members } from './members.ts';

/** The maximum number of each kind of event in one history. The remaining budget is part of the state. */
export interface Budget {
  /** Election timeouts, which bound the number of new terms. */
  readonly timeouts: number;
  readonly proposals: number;
  readonly crashes: number;
  readonly heartbeats: number;
  /** Leaders that step down for lack of a quorum. */
  readonly stepDowns: number;
  readonly reads: number;
  /** Snapshots, each followed by a compaction. */
  readonly compactions: number;
  /** Leadership transfers. */
  readonly transfers: number;
  /** Configuration entries. A change of voters takes two: one enters a joint configuration, and one leaves it. */
  readonly changes: number;
}

export const BUDGET_NAMES = [
  'timeouts',
  'proposals',
  'crashes',
  'heartbeats',
  'stepDowns',
  'reads',
  'compactions',
  'transfers',
  'changes',
] as const;

/**
 * A node's initial log and hard state. An entry is [term, creating node], and a membership entry is [term, node,
 * members].
 */
export interface Start {
  readonly term: number;
  readonly votedFor?: number;
  readonly entries: readonly (readonly [term: number, node: number, members?: Members])[];
}

export interface Scope {
  readonly name: string;
  readonly story: string;
  /** Whether an append carries one entry or all available ones. */
  readonly appends: 'single' | 'batched';
  /** The first three nodes are the voters of the genesis. An optional fourth node is not a member. */
  readonly start: readonly Start[];
  /** The voter sets that a leader may change to, as bit masks. */
  readonly targets?: readonly number[];
  /** The number of committed entries at the start of the longest initial log. */
  readonly committed: number;
  readonly budget: Partial<Budget>;
}

const GENESIS = 0b0111;
/** Any one of the three voters is removed. */
const REMOVALS = [0b0011, 0b0101, 0b0110];
/** n4 replaces any one of them. */
const REPLACEMENTS = [0b1011, 0b1101, 0b1110];
/** The first entry of n1, which adds n4 as a learner. */
const WITH_LEARNER = [1, 0, GENESIS + 256 * 0b1000] as const;

const NEW: readonly Start[] = [0, 1, 2].map(() => ({ term: 0, entries: [] }));

export const SCOPES: readonly Scope[] = [
  {
    name: 'elections',
    story: 'new nodes campaign and crash',
    appends: 'batched',
    start: NEW,
    committed: 0,
    budget: { timeouts: 2, crashes: 2 },
  },
  {
    name: 'replication',
    story: 'new nodes: two terms, three entries, two crashes',
    appends: 'batched',
    start: NEW,
    committed: 0,
    budget: { timeouts: 2, proposals: 1, crashes: 2, heartbeats: 1 },
  },
  {
    name: 'divergent',
    story: 'two divergent logs from crashed leaders (Raft Figure 8), and two more terms',
    appends: 'single',
    start: [
      { term: 2, entries: [[1, 0]] },
      { term: 2, votedFor: 2, entries: [] },
      { term: 2, votedFor: 2, entries: [[2, 2]] },
    ],
    committed: 0,
    budget: { timeouts: 2, crashes: 1 },
  },
  {
    name: 'reads',
    story: 'two reads during leader changes',
    appends: 'batched',
    start: NEW,
    committed: 0,
    budget: { timeouts: 2, reads: 2, heartbeats: 1, stepDowns: 1 },
  },
  {
    name: 'snapshots',
    story: 'one node lacks a compacted entry, and has an uncommitted one',
    appends: 'single',
    start: [
      { term: 2, votedFor: 0, entries: [[2, 0]] },
      { term: 2, votedFor: 0, entries: [[2, 0]] },
      { term: 2, entries: [[1, 2]] },
    ],
    committed: 1,
    budget: { timeouts: 2, compactions: 1, crashes: 1, heartbeats: 1 },
  },
  {
    name: 'transfer',
    story: 'a leadership transfer, while another node campaigns',
    appends: 'batched',
    start: NEW,
    committed: 0,
    budget: { timeouts: 2, transfers: 1, proposals: 1, crashes: 1, heartbeats: 1 },
  },
  {
    name: 'removal',
    story: 'new nodes, one of which is removed, perhaps the leader: two terms, two crashes',
    appends: 'batched',
    start: NEW,
    committed: 0,
    targets: REMOVALS,
    budget: { timeouts: 2, changes: 2, crashes: 2, heartbeats: 1 },
  },
  {
    name: 'addition',
    story: 'a fourth node joins during leader changes',
    appends: 'batched',
    start: [...[0, 1, 2].map(() => ({ term: 1, votedFor: 0, entries: [[1, 0]] as const })), { term: 0, entries: [] }],
    committed: 1,
    targets: [0b1111],
    budget: { timeouts: 2, changes: 2, crashes: 1 },
  },
  {
    name: 'left-joint',
    story: 'a leader crashed with a joint configuration only in its own log, and the others start a different change',
    appends: 'single',
    start: [
      {
        term: 1,
        votedFor: 0,
        entries: [
          [1, 0],
          [1, 0, jointOf(GENESIS, 0b1011)],
        ],
      },
      { term: 1, votedFor: 0, entries: [[1, 0]] },
      { term: 1, votedFor: 0, entries: [[1, 0]] },
      { term: 1, entries: [] },
    ],
    committed: 1,
    targets: [...REMOVALS, ...REPLACEMENTS],
    budget: { timeouts: 2, changes: 1, crashes: 1 },
  },
  {
    name: 'newer-learner',
    story: 'one node has started to promote a learner, which has the only other copy of a later term',
    appends: 'single',
    start: [
      { term: 2, entries: [WITH_LEARNER, [1, 0, jointOf(GENESIS, 0b1111)]] },
      { term: 2, votedFor: 2, entries: [WITH_LEARNER] },
      { term: 2, votedFor: 2, entries: [WITH_LEARNER, [2, 2]] },
      { term: 2, entries: [WITH_LEARNER, [2, 2]] },
    ],
    committed: 1,
    targets: [0b1111, ...REPLACEMENTS],
    budget: { timeouts: 2, changes: 1, crashes: 1 },
  },
];
