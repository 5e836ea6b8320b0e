// A node without Raft or disk, for tests of the client port. Each submit message commits as one entry at the end of the
// event-loop iteration.

import { deltasOf, splitTransactions } from '@ledgerline/client/internal';
import { genesisMembership, type IntendedSet, type Membership, membershipOf } from '../../consensus/ports/membership.ts';
import type {
  ClockStatus,
  FollowerStatus,
  MembersChange,
  MembersRefusal,
  MembersResult,
  NodeService,
  PartitionService,
  ReadAt,
  StateAnswer,
  StateQuery,
  StorageStatus,
  SubmitReply,
} from '../../consensus/ports/service.ts';
import { batchTransactions, encodeBatch } from '../../consensus/vocabulary/batch.ts';
import type { Unfit } from '../../consensus/vocabulary/fitness.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../consensus/vocabulary/limits.ts';
import type {
  Entry,
  Genesis,
  Key,
  LogBase,
  Member,
  NodeId,
  Refusal,
  SnapshotInfo,
  Submission,
  SubmitResult,
} from '../../consensus/vocabulary/types.ts';
import { emptyBase } from '../../log/format/log-end.ts';

export const CLUSTER_ID = 'c'.repeat(64);

const MEMBERS: readonly Member[] = [{ id: 'n1' as NodeId, incarnation: 'a'.repeat(32), peerAddress: 'h:1', clientAddress: 'h:2' }];

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

export class FakePartition implements PartitionService {
  readonly partition: number;
  readonly entries: Entry[] = [];
  /** Returns a result for a transaction instead of committing it. */
  answer: ((submission: Submission) => SubmitResult | undefined) | undefined;
  /** While set, submits get no response. */
  isStalled = false;
  appliedOffset = 0;
  first = 1;
  leader: NodeId | undefined = 'n1' as NodeId;
  openStreams = 0;
  listeners = new Set<() => void>();
  stalled: (() => void)[] = [];
  submitted = 0;
  readonly stateReads: { readonly query: StateQuery; readonly at: ReadAt; readonly timeoutMs: number }[] = [];
  /** Newest first. */
  readonly snapshotFiles: { readonly info: SnapshotInfo; readonly file: Uint8Array }[] = [];
  /** The maximum number of bytes that one snapshot read returns. */
  snapshotPiece = 7;
  /** Verification errors, by snapshot index. */
  readonly snapshotErrors = new Map<number, string>();
  storage: StorageStatus = {
    firstIndex: 1,
    logBytes: 0,
    stateIndex: 0,
    snapshotIndex: 0,
    damage: [],
    repairedRanges: 0,
    lost: [],
    claim: undefined,
    scrubbedAt: 0,
    scrubbedIndex: 0,
    diverged: [],
    freeBytes: 0,
    isFull: false,
  };

  membership: Membership;
  membershipIndex = 0;
  isMembershipCommitted = true;
  followers: readonly FollowerStatus[] = [];
  unfit: Unfit | undefined;

  constructor(partition: number) {
    this.partition = partition;
    this.membership = genesisMembership({ members: MEMBERS }, partition);
  }

  status() {
    const lastIndex = this.entries.length;
    const common = { partition: this.partition, role: 'leader' as const, term: 3, leader: this.leader, appliedOffset: this.appliedOffset };
    const { membership, membershipIndex, isMembershipCommitted, followers } = this;
    const configured = { membership, membershipIndex, isMembershipCommitted, followers };
    return {
      ...common,
      ...configured,
      lastIndex,
      commitIndex: lastIndex,
      appliedIndex: lastIndex,
      ...(this.unfit && { unfit: this.unfit }),
    };
  }

  openSubmitStream() {
    this.openStreams++;
    let isOpen = true;
    return {
      submit: (submissions: readonly Submission[], reply: SubmitReply) => {
        this.submitted += submissions.length;
        const run = (): void => {
          if (isOpen) this.#commit(submissions, reply);
        };
        if (this.isStalled) this.stalled.push(run);
        else setImmediate(run);
      },
      close: () => {
        if (isOpen) this.openStreams--;
        isOpen = false;
      },
    };
  }

  /** Commits one entry with these transactions. */
  commit(transactions: readonly Submission[]): void {
    this.#append({ type: 'batch', count: transactions.length, payload: encodeBatch(transactions) });
    this.appliedOffset += transactions.length;
    for (const listener of this.listeners) listener();
  }

  #append(body: Pick<Entry, 'type' | 'count' | 'payload'>): number {
    const index = this.entries.length + 1;
    const digest = new Uint8Array(32).fill(index);
    const timestamp = 1_700_000_000_000 + index;
    this.entries.push({
      ...body,
      index,
      term: 3,
      timestamp,
      firstOffset: this.appliedOffset + 1,
      previousDigest: new Uint8Array(32).fill(index - 1),
      digest,
    });
    return index;
  }

  #commit(submissions: readonly Submission[], reply: SubmitReply): void {
    const admitted: { submission: Submission; position: number }[] = [];
    for (const [position, submission] of submissions.entries()) {
      const answer = this.answer?.(submission);
      if (answer === undefined) admitted.push({ submission, position });
      else reply(position, answer, false);
    }
    if (admitted.length === 0) return;
    const first = this.appliedOffset + 1;
    this.commit(admitted.map(({ submission }) => submission));
    const { index, digest } = this.entries.at(-1) ?? { index: 0, digest: new Uint8Array(32) };
    const entry = { index, digest };
    for (const [at, { position }] of admitted.entries())
      reply(position, { kind: 'committed', offset: first + at, duplicate: false, entry }, false);
  }

  async lookup(key: Key) {
    return key.kind === 'named' ? ({ kind: 'committed', offset: 7, isVoid: false } as const) : ({ kind: 'not-yet' } as const);
  }

  async resolve(submission: Submission) {
    return submission.isVoid ? ({ kind: 'void', offset: 9 } as const) : ({ kind: 'committed', offset: 8 } as const);
  }

  async committedOffset() {
    return { kind: 'offset', offset: this.appliedOffset } as const;
  }

  firstOffset(): number {
    return this.first;
  }

  async readApplied({ fromOffset, bytesMax }: { fromOffset: number; bytesMax: number }): Promise<readonly Entry[]> {
    const found: Entry[] = [];
    let bytes = 0;
    for (const entry of this.entries) {
      if (entry.type !== 'batch' || entry.firstOffset + entry.count <= fromOffset) continue;
      if (found.length > 0 && bytes + entry.payload.length > bytesMax) break;
      found.push(entry);
      bytes += entry.payload.length;
    }
    return found;
  }

  onApplied(callback: () => void): () => void {
    this.listeners.add(callback);
    return () => this.listeners.delete(callback);
  }

  async readEntries({ fromIndex, bytesMax }: { fromIndex: number; bytesMax: number }): Promise<readonly Entry[] | Refusal> {
    if (fromIndex < this.storage.firstIndex) return { kind: 'refused', code: 'COMPACTED', outcome: 'none' };
    const found: Entry[] = [];
    let bytes = 0;
    for (const entry of this.entries.slice(fromIndex - 1)) {
      if (found.length > 0 && bytes + entry.payload.length > bytesMax) break;
      found.push(entry);
      bytes += entry.payload.length;
    }
    return found;
  }

  async readState(query: StateQuery, at: ReadAt, timeoutMs: number): Promise<StateAnswer | Refusal> {
    this.stateReads.push({ query, at, timeoutMs });
    if (at.kind === 'at-least' && at.offset > this.appliedOffset) return { kind: 'refused', code: 'OVERLOADED', outcome: 'none' };
    const state = this.stateAt(this.appliedOffset);
    const offset = this.appliedOffset;
    if (query.kind === 'get-many') return { kind: 'values', offset, values: query.keys.map((key) => state.get(hexOf(key))) };
    const to = query.to === undefined ? undefined : hexOf(query.to);
    const keys = [...state.keys()].sort().filter((key) => key >= hexOf(query.from) && (to === undefined || key < to));
    const pairs = keys.slice(0, query.limit).map((key) => ({ key: Buffer.from(key, 'hex'), value: state.get(key) ?? Buffer.alloc(0) }));
    return { kind: 'pairs', offset, pairs, more: keys.length > pairs.length };
  }

  /** This node has no accounts. */
  async readAccounts(): Promise<Refusal> {
    return { kind: 'refused', code: 'NOT_FINALIZED', outcome: 'none' };
  }

  scanAccounts(): Promise<Refusal> {
    return this.readAccounts();
  }

  openScopedLog(): Promise<Refusal> {
    return this.readAccounts();
  }

  assetsOf(): Refusal {
    return { kind: 'refused', code: 'NOT_FINALIZED', outcome: 'none' };
  }

  /** The state at `offset`. Keys are hexadecimal, which preserves their byte order. */
  stateAt(offset: number): Map<string, Uint8Array> {
    const state = new Map<string, Uint8Array>();
    for (const { type, payload, firstOffset } of this.entries) {
      if (type !== 'batch') continue;
      for (const [position, transaction] of splitTransactions(batchTransactions(payload)).entries()) {
        if (firstOffset + position > offset) return state;
        for (const delta of deltasOf(transaction)) {
          if (delta.kind === 'put') state.set(hexOf(delta.key), delta.value);
          if (delta.kind === 'delete') state.delete(hexOf(delta.key));
        }
      }
    }
    return state;
  }

  async transferLeadership(to: NodeId | undefined) {
    return { kind: 'not-taken' as const, to: to ?? ('n2' as NodeId) };
  }

  async takeSnapshot() {
    const index = this.#append({ type: 'snapshot-point', count: 0, payload: new Uint8Array(0) });
    const digest = new Uint8Array(32).fill(index);
    const file = Buffer.from(JSON.stringify([...this.stateAt(this.appliedOffset)].map(([key, value]) => [key, hexOf(value)])));
    const info: SnapshotInfo = {
      partition: this.partition,
      index,
      term: 3,
      nextOffset: this.appliedOffset + 1,
      digest,
      timestamp: 1_700_000_000_000 + index,
      bytes: file.length,
      stateDigest: digest,
      fileDigest: digest,
      stateKeys: this.stateAt(this.appliedOffset).size,
      namedKeys: 0,
    };
    this.snapshotFiles.unshift({ info, file });
    return { kind: 'snapshot-point', index } as const;
  }

  snapshots(): readonly SnapshotInfo[] {
    return this.snapshotFiles.map(({ info }) => info);
  }

  async readSnapshot({ index, position, length }: { index: number; position: number; length: number }): Promise<Uint8Array> {
    const found = this.snapshotFiles.find(({ info }) => info.index === index);
    return found?.file.subarray(position, position + Math.min(length, this.snapshotPiece)) ?? new Uint8Array(0);
  }

  async verifySnapshots() {
    return this.snapshotFiles.map(({ info: { index } }) => ({ index, error: this.snapshotErrors.get(index) }));
  }

  accountStats(): undefined {
    return undefined;
  }

  logBase(): LogBase {
    return { ...emptyBase(), index: this.storage.firstIndex - 1 };
  }

  storageStatus(): StorageStatus {
    return this.storage;
  }

  async digestAt(index: number): Promise<Uint8Array | undefined> {
    return index <= this.entries.length ? new Uint8Array(32).fill(index) : undefined;
  }
}

/** A node with two partitions. */
export class FakeNode implements NodeService {
  readonly id = 'n1' as NodeId;
  readonly genesis: Genesis = {
    clusterId: CLUSTER_ID,
    formatVersion: 1,
    partitions: 2,
    limits: { ...DEFAULT_CLUSTER_LIMITS, transactionBytesMax: 4096, locksMax: 2 },
    members: MEMBERS,
  };
  readonly partitions = [new FakePartition(1), new FakePartition(2)];
  intended: IntendedSet = { voters: ['n1' as NodeId], learners: [], retired: [] };
  book: readonly Member[] = MEMBERS;
  /** The requested membership changes, in order. */
  /** That of the last membership change. */
  probeTimeoutMs: number | undefined;
  readonly changes: MembersChange[] = [];
  /** Returns a response to a change instead of applying it. */
  membersAnswer: ((change: MembersChange) => MembersResult | MembersRefusal | Refusal | undefined) | undefined;
  /** Whether the partitions adopt a new intended set immediately. */
  convergesAtOnce = true;
  clockStatus: ClockStatus = { differences: [], ahead: [] };
  #incarnations = 0;

  clocks(): ClockStatus {
    return this.clockStatus;
  }

  members() {
    return { intended: this.intended, members: this.book };
  }

  /** Behaves like a real node, but without validation. */
  async changeMembers(change: MembersChange, probeTimeoutMs?: number): Promise<MembersResult | MembersRefusal | Refusal> {
    this.probeTimeoutMs = probeTimeoutMs;
    this.changes.push(change);
    const answer = this.membersAnswer?.(change);
    if (answer !== undefined) return answer;
    const before = JSON.stringify([this.intended, this.book]);
    const { voters, learners, retired } = this.intended;
    const others = (ids: readonly NodeId[]) => ids.filter((id) => id !== change.id);
    if (change.kind === 'add') {
      this.#meet(change);
      this.intended = { voters, learners: [...others(learners), change.id], retired };
    } else if (change.kind === 'update') {
      const { id, peerAddress, clientAddress } = change;
      this.book = this.book.map((member) => (member.id === id ? { ...member, peerAddress, clientAddress } : member));
    } else if (change.kind === 'promote') this.intended = { voters: [...others(voters), change.id], learners: others(learners), retired };
    else if (change.kind === 'remove')
      this.intended = { voters: others(voters), learners: others(learners), retired: [...retired, change.id] };
    else {
      this.#meet(change.by);
      this.intended = { voters: [...others(voters), change.by.id], learners, retired: [...retired, change.id] };
    }
    if (this.convergesAtOnce) this.converge();
    return { kind: 'members-changed', changed: JSON.stringify([this.intended, this.book]) !== before, intended: this.intended };
  }

  #meet({ id, peerAddress, clientAddress }: Omit<Member, 'incarnation'>): void {
    const incarnation = String(++this.#incarnations).padStart(32, '0');
    this.book = [...this.book.filter((member) => member.id !== id), { id, incarnation, peerAddress, clientAddress }];
  }

  /** Applies the intended set to every partition. */
  converge(): void {
    const { voters, learners } = this.intended;
    this.book = this.book.filter(({ id }) => voters.includes(id) || learners.includes(id));
    const book = this.book.map((member) => ({ ...member, memberSince: 0 }));
    for (const partition of this.partitions) {
      partition.membership = membershipOf({ voters, outgoing: [], learners }, undefined, book);
      partition.membershipIndex++;
    }
  }

  partition(number: number): FakePartition | undefined {
    return this.partitions[number - 1];
  }
}
