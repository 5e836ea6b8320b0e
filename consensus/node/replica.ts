// A partition that takes part: runs the core and the ledger over the ports. Carries out each Ready in its order:
// entries into the cache and the write queue, messages that may leave, replies once their sequence is durable,
// committed entries to the ledger. Owns no rule of Raft or of transactions.
import type { CoreEvent, Ready, Status } from '../core/interface.ts';
import { Ledger } from '../ledger/ledger.ts';
import { configurationOf, type Membership } from '../ports/membership.ts';
import { assert } from '../vocabulary/assert.ts';
import { participantsOf } from '../vocabulary/configuration.ts';
import { PENDING_READS_MAX } from '../vocabulary/limits.ts';
import type { PeerMessage } from '../vocabulary/messages.ts';
import type { Entry, LogBase, LogPosition, NodeId, SnapshotInfo } from '../vocabulary/types.ts';
import type { PartitionContext, PlainInput, ReplicaHost, RunningReplica } from './background/context.ts';
import { Admission } from './clients/admission.ts';
import { ClientReplies } from './clients/client-replies.ts';
import { LinearizableReads, type ReadResult } from './clients/linearizable-reads.ts';
import { ReplicaCore } from './core/replica-core.ts';
import { Handover } from './leadership/handover.ts';
import { Room } from './leadership/room.ts';
import { EntryCache } from './log/entry-cache.ts';
import { composeEntries, type Material } from './log/entry-composer.ts';
import { EntryReader } from './log/entry-reader.ts';
import { LogWriter } from './log/log-writer.ts';
import type { StartingPoint } from './log/starting-point.ts';
import { MembershipLog } from './membership/membership-log.ts';
import { ReplicaMembership } from './membership/replica-membership.ts';
import { KnownCommitted } from './peers/known-committed.ts';
import { Outbox } from './peers/outbox.ts';
import { ReceivedAppends } from './peers/received-appends.ts';
import { progressOf } from './snapshots/snapshot-loading.ts';
import { SnapshotPoints } from './snapshots/snapshot-points.ts';
import { SnapshotRestorer } from './snapshots/snapshot-restorer.ts';
import { SnapshotTaker } from './snapshots/snapshot-taker.ts';
import { Applier } from './state/applier.ts';
import { StateApplier } from './state/state-applier.ts';

export class Replica implements RunningReplica {
  readonly partition: number;
  readonly admission: Admission;
  readonly reader: EntryReader;
  readonly ledger: Ledger;
  readonly state: StateApplier;
  readonly restorer: SnapshotRestorer;
  readonly handover: Handover;
  readonly membership: ReplicaMembership;
  readonly points: SnapshotPoints;
  readonly #context: PartitionContext;
  readonly #host: ReplicaHost;
  readonly #core: ReplicaCore;
  readonly #known: KnownCommitted;
  readonly #cache: EntryCache;
  readonly #writer: LogWriter;
  readonly #applier: Applier;
  readonly #taker: SnapshotTaker;
  readonly #replies = new ClientReplies();
  readonly #reads = new LinearizableReads(PENDING_READS_MAX);
  readonly #outbox: Outbox;
  readonly #room: Room;
  readonly #receivedAppends: ReceivedAppends;
  /** The first entry of the leadership of this node. */
  #noOpIndex = 0;
  #installedMembership: Membership;
  /** What the core was told: the disk is full. */
  #isHesitating = false;

  constructor(partitionContext: PartitionContext, start: StartingPoint, host: ReplicaHost) {
    const core = new ReplicaCore(partitionContext, start, (ready, material) => this.#carryOut(ready, material));
    // A part that fails halts the replica before the node is told.
    const context = { ...partitionContext, fatal: (error: unknown) => core.fail(error) };
    const { partition, storage } = context;
    this.partition = partition;
    this.#context = context;
    this.#host = host;
    this.#core = core;
    this.#installedMembership = context.initialMembership;
    this.#cache = new EntryCache(context.budget.entryCaches);
    if (start.last !== undefined) this.#cache.put(start.last);
    const reader = new EntryReader(this.#cache, storage, () => void host.repaired());
    const ledger = ledgerOf(context, start);
    const log = new MembershipLog(start.membership, start.laterMemberships);
    const membership = new ReplicaMembership(context, core, log, () => this.#handleMembershipChanged());
    // At the end of the turn: what several partitions acknowledge to one node then leaves together.
    const writer = new LogWriter(context, (sequence) => context.timers.endOfTurn(() => core.guard(() => this.#handleDurable(sequence))));
    const state = new StateApplier(context, start.progress);
    const applier = new Applier(context, start, {
      ledger,
      reader,
      state,
      host,
      onSnapshotPoint: (entry) => taker.handlePoint(entry),
      onApplied: (entries) => core.guard(() => this.#handleApplied(entries)),
    });
    const taker = new SnapshotTaker(context, { ledger, state, applier, membership, host, onIdle: () => this.points.soon() });
    const onRestored = (info: SnapshotInfo) => core.guard(() => this.#handleRestored(info));
    this.points = new SnapshotPoints(context, core, taker);
    this.restorer = new SnapshotRestorer(context, { core, ledger, reader, state, applier, taker, onRestored });
    this.handover = new Handover(context, core);
    this.#room = new Room(context, core, this.handover);
    this.admission = new Admission(context, { core, ledger, reader, replies: this.#replies, room: this.#room });
    this.#known = new KnownCommitted(partition, start.committed, core.raft);
    this.#outbox = new Outbox(context, core, reader);
    this.#receivedAppends = new ReceivedAppends(context, { core, reader, writer, membership, known: this.#known });
    this.#writer = writer;
    this.#applier = applier;
    this.#taker = taker;
    this.reader = reader;
    this.ledger = ledger;
    this.state = state;
    this.membership = membership;
  }

  // ---- What can be asked, and handed in: without a comment as `RunningReplica` says ----

  /** It is closed or failed: nothing is promised or read any more. */
  get isHalted(): boolean {
    return this.#core.isHalted;
  }

  get base(): LogBase {
    return this.#core.beginning.readers;
  }

  get appliedIndex(): number {
    return this.#applier.appliedIndex;
  }

  get lastTime(): number {
    return this.#core.tip.timestamp;
  }

  nextTimestamp(): number {
    return this.#core.nextTimestamp();
  }

  get queuedBytes(): number {
    return this.#writer.queuedBytes;
  }

  status(): Status {
    return this.#core.raft.status();
  }

  /** A message from a peer whose identity was checked. */
  receive(from: NodeId, peerMessage: PeerMessage): void {
    this.#core.guard(() => {
      if ('entries' in peerMessage) this.#receivedAppends.receive(from, peerMessage);
      else this.#core.step({ kind: 'receive', message: this.#known.checked(peerMessage) });
    });
  }

  input(input: PlainInput): void {
    this.#core.input(input);
  }

  installed({ index, term }: SnapshotInfo, membership: Membership): void {
    this.#core.guard(() => {
      this.#installedMembership = membership;
      this.#core.step({ kind: 'installed', position: { index, term }, configuration: configurationOf(membership) });
    });
  }

  compacted(base: LogBase): void {
    this.#core.beginning.compactedTo(base);
    // Whoever read there meanwhile found nothing, and waits.
    this.#host.handleApplied();
  }

  leadAfter(base: LogBase, through: number): void {
    this.input({ kind: 'snapshotted', position: { index: base.index, term: base.term } });
    this.#core.beginning.leadAfter(base, through);
    this.input({ kind: 'hold-back', isHeldBack: false });
  }

  read(done: (result: ReadResult) => void): void {
    const id = this.#reads.add(done);
    if (id !== undefined) this.input({ kind: 'read', id });
  }

  canHandOverTo(node: NodeId): boolean {
    return this.#core.leadership === 'ready' && this.#core.raft.canHandOverTo(node);
  }

  leaderHint(): { readonly leader?: NodeId } {
    return this.#core.leaderHint();
  }

  handleSpace(): void {
    const isHesitating = this.#context.space.isFull;
    if (isHesitating !== this.#isHesitating) {
      this.#isHesitating = isHesitating;
      this.input({ kind: 'hesitate', isHesitating });
    }
    this.#room.look();
  }

  /**
   * Takes no more part; answers everything that waits; resolves when nothing is written any more. The storage is the
   * caller's.
   */
  async close(): Promise<void> {
    this.#core.close();
    this.#outbox.close();
    this.#answerAllLost('SHUTTING_DOWN');
    this.handover.close();
    this.#context.budget.forget(this.partition);
    await this.#writer.close();
    await Promise.all([this.#applier.close(), this.state.close(), this.#taker.cancel()]);
    await this.restorer.close();
    this.#cache.close();
  }

  // ---- Steps ----

  #carryOut(ready: Ready, material: Material): void {
    assert(!ready.rejectedProposal, 'only a leader proposes');
    for (const event of ready.events) this.#handleEvent(event);
    if (ready.write !== undefined) {
      const { sequence, hardState, append } = ready.write;
      const reset = ready.write.reset === undefined ? undefined : this.#beginReset(sequence, ready.write.reset);
      const entries =
        append === undefined ? [] : composeEntries(this.#core.tip, append, material, () => this.#context.time.next(this.lastTime));
      for (const entry of entries) this.#cache.put(entry);
      this.membership.appended(entries);
      for (const event of ready.events) this.membership.check(event);
      this.#context.entrySteps?.appended(this.partition, entries);
      this.#writer.enqueue({ sequence, hardState, reset, entries });
    }
    for (const message of ready.messages) this.#outbox.send(message);
    this.#outbox.hold(ready.replies, ready.replySequence);
    if (this.#context.genesis.acknowledge === 'received' && isAwaited(ready)) this.#writer.hurry();
    if (ready.accepted !== undefined) this.#replies.acceptedEntries(ready.accepted.to);
    if (ready.commit !== undefined) {
      this.#context.entrySteps?.committed(this.partition, ready.commit.to);
      this.#applier.commit(ready.commit.to);
      // A leader waits for the disk of a follower, so the write begins first. Nobody waits for what is applied there.
      if (ready.write?.append?.source.kind === 'message')
        this.#context.timers.endOfTurn(() => this.#core.guard(() => this.#applier.apply()));
      else this.#applier.apply();
    }
    if (ready.install !== undefined) this.#host.handleInstallWanted(ready.install);
    for (const { id, index } of ready.reads) this.#reads.granted(id, index, this.#applier.appliedIndex);
    for (const id of ready.rejectedReads) this.#reads.rejected(id);
    // Clients that look for a leader wait for this.
    if (ready.events.some(({ kind }) => kind === 'leader-changed')) this.#host.handleApplied();
  }

  #handleDurable(sequence: number): void {
    this.#cache.evict(this.#context.storage.lastIndex);
    this.#outbox.durable(sequence);
    this.restorer.durable(sequence);
    this.#core.step({ kind: 'persisted', sequence });
  }

  #handleApplied(entries: readonly Entry[]): void {
    if (this.#core.leadership !== 'none') {
      for (const entry of entries) if (entry.index > this.#noOpIndex) this.#core.appendedBytes -= entry.payload.length;
    }
    this.points.applied(entries);
    this.#replies.appliedEntries(entries);
    this.#reads.applied(this.appliedIndex);
    if (this.#core.leadership === 'starting' && this.appliedIndex >= this.#noOpIndex) {
      this.#core.leadership = 'ready';
      this.#room.look();
      this.admission.schedule();
      this.#host.handleMembershipChanged();
    }
    this.points.soonIfDue();
    this.#core.step({ kind: 'applied', index: this.appliedIndex });
    this.membership.handleApplied(this.appliedIndex);
    this.#host.handleApplied();
  }

  // ---- Leadership ----

  #handleEvent(event: CoreEvent): void {
    if (event.kind === 'became-leader') {
      this.#core.leadership = 'starting';
      this.#noOpIndex = event.noOpIndex;
      this.#core.appendedBytes = 0;
    } else if (event.kind === 'stepped-down') {
      this.#core.leadership = 'none';
      this.ledger.dropPending();
      this.#answerAllLost('LEADERSHIP_LOST');
    } else if (event.kind === 'transfer-began') {
      this.#core.leadership = 'handing-over';
    } else if (event.kind === 'transfer-failed') {
      this.#core.leadership = this.#applier.appliedIndex >= this.#noOpIndex ? 'ready' : 'starting';
      this.admission.schedule();
    } else if (event.kind === 'claim-settled') {
      this.#host.handleClaimSettled();
    }
    this.handover.handle(event);
    this.#context.observe({ kind: 'core', partition: this.partition, event });
  }

  #handleMembershipChanged(): void {
    this.#outbox.keepOnly(participantsOf(this.membership.log.newest.membership));
    this.#host.handleMembershipChanged();
  }

  #answerAllLost(code: 'LEADERSHIP_LOST' | 'SHUTTING_DOWN'): void {
    this.#replies.lost({ leader: this.#core.raft.status().leader, code });
    this.points.lost({ kind: 'refused', code, outcome: 'unknown', ...this.leaderHint() });
    this.membership.lost({ kind: 'refused', code, outcome: 'unknown', ...this.leaderHint() });
    this.admission.refuseWaiting(code === 'SHUTTING_DOWN' ? code : 'NOT_LEADER');
    if (code === 'SHUTTING_DOWN') this.#reads.rejectAll();
  }

  // ---- Installed snapshots ----

  /** The log restarts after the snapshot of `position`. No old entry is applied, read or sent any more. */
  #beginReset(sequence: number, position: LogPosition): LogBase {
    const { index, term, nextOffset, digest, timestamp } = this.restorer.begin(sequence, position);
    const base = { index, term, nextOffset, digest };
    this.#core.beginning.reset(base);
    this.#cache.clear();
    this.#core.tip.moveToBase(base, timestamp);
    this.membership.reset({ index, membership: this.#installedMembership });
    return base;
  }

  #handleRestored(info: SnapshotInfo): void {
    this.points.restart();
    this.#context.observe({ kind: 'installed', partition: this.partition, index: info.index });
    this.#core.step({ kind: 'applied', index: info.index });
    this.membership.handleApplied(info.index);
    this.state.resume(progressOf(info));
    this.#applier.resume(progressOf(info));
    this.#reads.applied(this.#applier.appliedIndex);
    this.#host.handleApplied();
    this.#host.handleInstalled();
  }
}

/**
 * Whether someone waits for what this step writes: a vote, or the first entry of a leader. Acknowledgements of batches
 * may gather, where that is allowed at all.
 */
function isAwaited({ write, replies }: Ready): boolean {
  return write?.append?.source.kind === 'no-op' || replies.some(({ kind }) => kind !== 'append-accepted');
}

function ledgerOf({ genesis }: PartitionContext, start: StartingPoint): Ledger {
  const options = { limits: genesis.limits, namedKeysIndexedThrough: start.indexedThrough };
  return start.snapshot === undefined ? new Ledger(options) : Ledger.restored({ ...options, tables: start.snapshot.tables });
}
