// The replica of a participating partition: runs the core and the ledger on top of the ports. It processes each Ready
// in order: entries go to the cache and the write queue, messages are sent, replies are held until their writes are
// durable, and committed entries go to the ledger. It contains no Raft or transaction rules.

import type { CoreEvent, Ready, Status } from '../core/interface.ts';
import { Ledger } from '../ledger/ledger.ts';
import { configurationOf } from '../ports/membership.ts';
import type { LogReset } from '../ports/partition-storage.ts';
import { assert, defined } from '../vocabulary/assert.ts';
import { participantsOf } from '../vocabulary/configuration.ts';
import { PENDING_READS_MAX } from '../vocabulary/limits.ts';
import type { PeerMessage } from '../vocabulary/messages.ts';
import type { Entry, LogBase, LogPosition, NodeId, SnapshotInfo } from '../vocabulary/types.ts';
import { AccountHistory } from './accounts/account-history.ts';
import type { Installation, PartitionContext, PlainInput, ReadResult, ReplicaHost, RunningReplica } from './background/context.ts';
import { Admission } from './clients/admission.ts';
import { ClientReplies } from './clients/client-replies.ts';
import { LinearizableReads } from './clients/linearizable-reads.ts';
import { ReplicaCore } from './core/replica-core.ts';
import { LeadershipTransferer } from './leadership/leadership-transfer.ts';
import { Resignation } from './leadership/resignation.ts';
import { SnapshotFallback } from './leadership/snapshot-fallback.ts';
import { SpaceGuard } from './leadership/space-guard.ts';
import { EntryCache } from './log/entry-cache.ts';
import { composeEntries, type EntryContents } from './log/entry-composer.ts';
import { EntryReader } from './log/entry-reader.ts';
import { HistoryReader } from './log/history-reader.ts';
import { LogWriter } from './log/log-writer.ts';
import { LossReader } from './log/loss-reader.ts';
import type { StartingPoint } from './log/starting-point.ts';
import { MembershipLog } from './membership/membership-log.ts';
import { ReplicaMembership } from './membership/replica-membership.ts';
import { KnownCommitted } from './peers/known-committed.ts';
import { Outbox } from './peers/outbox.ts';
import { ReceivedAppends } from './peers/received-appends.ts';
import { SnapshotCompleter } from './snapshots/snapshot-completer.ts';
import { progressOf } from './snapshots/snapshot-loading.ts';
import { SnapshotPoints } from './snapshots/snapshot-points.ts';
import { SnapshotRestorer } from './snapshots/snapshot-restorer.ts';
import { SnapshotTaker } from './snapshots/snapshot-taker.ts';
import { Applier } from './state/applier.ts';
import { Pause } from './state/pause.ts';
import { StateApplier } from './state/state-applier.ts';

export class Replica implements RunningReplica {
  readonly partition: number;
  readonly admission: Admission;
  readonly reader: EntryReader;
  readonly historyReader: HistoryReader;
  readonly ledger: Ledger;
  readonly pause: Pause;
  readonly history: AccountHistory;
  readonly state: StateApplier;
  readonly restorer: SnapshotRestorer;
  readonly leadershipTransfer: LeadershipTransferer;
  readonly resignation: Resignation;
  readonly membership: ReplicaMembership;
  readonly points: SnapshotPoints;
  readonly completer: SnapshotCompleter;
  readonly outbox: Outbox;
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
  readonly #fallback: SnapshotFallback;
  readonly #receivedAppends: ReceivedAppends;
  /** The index of the no-op entry that this node appended when it became leader. */
  #noOpIndex = 0;
  #installation: Installation;

  constructor(partitionContext: PartitionContext, start: StartingPoint, host: ReplicaHost) {
    const core = new ReplicaCore(partitionContext, start, (ready, contents) => this.#processReady(ready, contents));
    // A failing component halts the replica before the node is notified.
    const context = { ...partitionContext, fatal: (error: unknown) => core.fail(error) };
    const { partition, storage } = context;
    this.partition = partition;
    this.#context = context;
    this.#host = host;
    this.#core = core;
    this.#installation = { membership: context.initialMembership, preserveAfter: 0 };
    this.#cache = new EntryCache(context.budget.entryCaches);
    if (start.last !== undefined) this.#cache.put(start.last);
    const reader = new EntryReader(this.#cache, storage, () => void host.repaired(), context.fitness.meters.logRead);
    this.pause = new Pause(context, this, () => core.guard(() => this.#handlePauseChanged()));
    const ledger = ledgerOf(context, start, this.pause);
    const log = new MembershipLog(start.membership, start.laterMemberships);
    const membership = new ReplicaMembership(context, core, log, () => this.#handleMembershipChanged());
    // Deferred to the end of the iteration, so that acknowledgements from several partitions to one peer are batched.
    const writer = new LogWriter(context, (sequence) =>
      context.timers.endOfIteration(() => core.guard(() => this.#handleDurable(sequence))),
    );
    const state = new StateApplier(context, start.progress);
    const applier = new Applier(context, start, {
      ledger,
      reader,
      state,
      host,
      onSnapshotPoint: (entry) => taker.handlePoint(entry),
      onApplied: (entries) => core.guard(() => this.#handleApplied(entries)),
    });
    const taker = new SnapshotTaker(context, { ledger, state, applier, membership, host, onIdle: () => this.points.schedule() });
    const onRestored = (info: SnapshotInfo) => core.guard(() => this.#handleRestored(info));
    this.points = new SnapshotPoints(context, core, taker);
    this.leadershipTransfer = new LeadershipTransferer(context, core);
    this.#fallback = new SnapshotFallback(context, core, this.leadershipTransfer);
    const completer = new SnapshotCompleter(context, host, this.#fallback);
    this.completer = completer;
    this.restorer = new SnapshotRestorer(context, { core, ledger, reader, state, applier, taker, completer, onRestored });
    this.resignation = new Resignation(context, core);
    this.historyReader = new HistoryReader(context, new LossReader(reader, host.damage), () => core.bases.readers);
    this.history = new AccountHistory(context, { core, ledger, reader: this.historyReader, isRestoring: () => this.restorer.isActive });
    this.admission = new Admission(context, {
      core,
      ledger,
      reader,
      history: this.history,
      replies: this.#replies,
      pause: this.pause,
      spaceGuard: new SpaceGuard(context, core, this.resignation),
      read: (done) => this.read(done),
    });
    this.#known = new KnownCommitted(partition, start.committed, core.raft);
    this.outbox = new Outbox(context, core, reader, (offer) => completer.offerFor(offer, core.bases.core.index));
    this.#receivedAppends = new ReceivedAppends(context, { core, reader, writer, membership, known: this.#known });
    this.#writer = writer;
    this.#applier = applier;
    this.#taker = taker;
    this.reader = reader;
    this.ledger = ledger;
    this.state = state;
    this.membership = membership;
  }

  // ---- Queries and inputs (see `RunningReplica` for the undocumented ones) ----

  /** Whether the replica has closed or failed. It then acknowledges nothing and serves no reads. */
  get isHalted(): boolean {
    return this.#core.isHalted;
  }

  get base(): LogBase {
    return this.#core.bases.readers;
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

  /** Handles a message from an authenticated peer. */
  receive(from: NodeId, peerMessage: PeerMessage): void {
    this.#core.guard(() => {
      if ('entries' in peerMessage) this.#receivedAppends.receive(from, peerMessage);
      else {
        this.outbox.recordResponse(peerMessage);
        this.#core.step({ kind: 'receive', message: this.#known.checked(peerMessage) });
      }
    });
  }

  input(input: PlainInput): void {
    this.#core.input(input);
  }

  /** See `Outbox.resetQuorum`. */
  sendDelayedMessages(): void {
    this.#core.guard(() => this.outbox.resetQuorum());
  }

  installed({ index, term }: SnapshotInfo, installation: Installation): void {
    this.#core.guard(() => {
      this.#installation = installation;
      this.#core.step({ kind: 'installed', position: { index, term }, configuration: configurationOf(installation.membership) });
    });
  }

  async flushKeys(offset: number): Promise<void> {
    if (this.isHalted || this.restorer.isActive || offset > this.ledger.appliedOffset) return;
    await this.#applier.indexThrough(offset).catch(this.#context.fatal);
  }

  compacted(base: LogBase): void {
    this.#core.bases.compactedTo(base);
    // Wake the readers that are waiting because their range was compacted during the read.
    this.#host.handleStateChange();
  }

  leadFromBase(base: LogBase, through: number): void {
    this.input({ kind: 'snapshotted', position: { index: base.index, term: base.term } });
    this.#core.bases.leadFromBase(base, through);
    this.input({ kind: 'hold-back', isHeldBack: false });
  }

  read(done: (result: ReadResult) => void): void {
    const id = this.#reads.add(done);
    if (id !== undefined) this.input({ kind: 'read', id });
  }

  canTransferTo(node: NodeId): boolean {
    if (!this.#context.fitness.isStableTarget(node, this.status().configuration)) return false;
    return this.#core.leadership === 'ready' && !this.#fallback.isFollowerWaiting && this.#core.raft.canTransferTo(node);
  }

  leaderHint(): { readonly leader?: NodeId } {
    return this.#core.leaderHint();
  }

  /**
   * Stops the replica, completes all pending requests, and resolves when all writes have finished. The caller closes
   * the storage.
   */
  async close(): Promise<void> {
    this.#core.close();
    this.outbox.close();
    this.#rejectPendingRequests('SHUTTING_DOWN');
    this.leadershipTransfer.close();
    this.#context.budget.forget(this.partition);
    await this.#writer.close();
    await Promise.all([this.#applier.close(), this.state.close(), this.#taker.cancel(), this.completer.cancel()]);
    await this.restorer.close();
    this.#cache.close();
  }

  // ---- Steps ----

  #processReady(ready: Ready, contents: EntryContents): void {
    assert(!ready.rejectedProposal, 'only a leader proposes');
    // An event may change the leader or the configuration, or begin a leadership transfer.
    if (ready.events.length > 0) this.outbox.resetQuorum();
    for (const event of ready.events) this.#handleEvent(event);
    if (ready.write !== undefined) {
      const { sequence, hardState, append } = ready.write;
      const reset = ready.write.reset === undefined ? undefined : this.#beginReset(sequence, ready.write.reset);
      const entries =
        append === undefined ? [] : composeEntries(this.#core.tip, append, contents, () => this.#context.time.next(this.lastTime));
      for (const entry of entries) this.#cache.put(entry);
      this.membership.appended(entries);
      for (const event of ready.events) this.membership.check(event);
      this.#context.entrySteps?.appended(this.partition, entries);
      this.#writer.enqueue({ sequence, hardState, reset, entries });
    }
    this.outbox.sendAll(ready.messages);
    this.outbox.hold(ready.replies, ready.replySequence);
    if (this.#context.genesis.acknowledge === 'received' && isUrgentWrite(ready)) this.#writer.flush();
    if (ready.accepted !== undefined) this.#replies.acceptedEntries(ready.accepted.to);
    if (ready.commit !== undefined) {
      this.#context.entrySteps?.committed(this.partition, ready.commit.to);
      this.#applier.commit(ready.commit.to);
      // On a follower, start the write before applying: the leader waits for the fsync, but not for entries to be
      // applied.
      if (ready.write?.append?.source.kind === 'message')
        this.#context.timers.endOfIteration(() => this.#core.guard(() => this.#applier.apply()));
      else this.#applier.apply();
    }
    if (ready.install !== undefined) this.#host.handleInstallWanted(ready.install);
    for (const { id, index } of ready.reads) this.#reads.granted(id, index, this.#applier.appliedIndex);
    for (const id of ready.rejectedReads) this.#reads.rejected(id);
    // Wake the clients that are waiting for a leader.
    if (ready.events.some(({ kind }) => kind === 'leader-changed')) this.#host.handleStateChange();
  }

  #handleDurable(sequence: number): void {
    this.#cache.evict(this.#context.storage.lastIndex);
    this.outbox.durable(sequence);
    this.restorer.durable(sequence);
    this.#core.step({ kind: 'persisted', sequence });
  }

  #handleApplied(entries: readonly Entry[]): void {
    if (this.#core.leadership !== 'none') {
      for (const entry of entries) if (entry.index > this.#noOpIndex) this.#core.appendedBytes -= entry.payload.length;
    }
    this.pause.update();
    this.points.applied(entries);
    this.completer.applied(entries);
    this.#replies.appliedEntries(entries);
    this.#reads.applied(this.appliedIndex);
    if (this.#core.leadership === 'starting' && this.appliedIndex >= this.#noOpIndex) {
      this.#core.leadership = 'ready';
      this.resignation.check();
      this.admission.schedule();
      this.#host.handleMembershipChanged();
    }
    this.points.scheduleIfDue();
    this.admission.expiry.watch();
    this.#core.step({ kind: 'applied', index: this.appliedIndex });
    this.membership.handleApplied(this.appliedIndex);
    this.#host.handleStateChange();
  }

  #handlePauseChanged(): void {
    this.admission.schedule();
    this.admission.expiry.watch();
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
      this.#rejectPendingRequests('LEADERSHIP_LOST');
    } else if (event.kind === 'transfer-began') {
      this.#core.leadership = 'transferring';
    } else if (event.kind === 'transfer-failed') {
      this.#core.leadership = this.#applier.appliedIndex >= this.#noOpIndex ? 'ready' : 'starting';
      this.admission.schedule();
    } else if (event.kind === 'claim-settled') {
      this.#host.handleClaimResolved();
    }
    this.leadershipTransfer.handle(event);
    this.#context.observe({ kind: 'core', partition: this.partition, event });
  }

  #handleMembershipChanged(): void {
    this.outbox.keepOnly(participantsOf(this.membership.log.newest.membership));
    this.#host.handleMembershipChanged();
  }

  #rejectPendingRequests(code: 'LEADERSHIP_LOST' | 'SHUTTING_DOWN'): void {
    this.#replies.lost({ leader: this.#core.raft.status().leader, code });
    this.points.lost({ kind: 'refused', code, outcome: 'unknown', ...this.leaderHint() });
    this.membership.lost({ kind: 'refused', code, outcome: 'unknown', ...this.leaderHint() });
    this.admission.refuseWaiting(code === 'SHUTTING_DOWN' ? code : 'NOT_LEADER');
    if (code === 'SHUTTING_DOWN') this.#reads.rejectAll();
  }

  // ---- Installed snapshots ----

  /** Resets the log to the snapshot at `position`. Earlier entries are no longer applied, read or sent. */
  #beginReset(sequence: number, position: LogPosition): LogReset {
    const { index, term, nextOffset, digest, timestamp } = this.restorer.begin(sequence, position);
    const base = { index, term, nextOffset, digest };
    this.#core.bases.reset(base);
    this.#cache.clear();
    this.#core.tip.moveToBase(base, timestamp);
    this.membership.reset({ index, membership: this.#installation.membership });
    return { ...base, preserveAfter: this.#installation.preserveAfter };
  }

  #handleRestored(info: SnapshotInfo): void {
    this.pause.lookUp();
    this.points.restart();
    this.#context.observe({ kind: 'installed', partition: this.partition, index: info.index });
    this.#core.step({ kind: 'applied', index: info.index });
    this.membership.handleApplied(info.index);
    this.state.resume(progressOf(info));
    this.#applier.resume(progressOf(info));
    this.#reads.applied(this.#applier.appliedIndex);
    this.#host.handleStateChange();
    this.#host.handleInstalled();
  }
}

/**
 * Whether this step's write is urgent, as for a vote or a leader's first entry. Acknowledgements of batches may be
 * delayed, if the cluster allows that.
 */
function isUrgentWrite({ write, replies }: Ready): boolean {
  return write?.append?.source.kind === 'no-op' || replies.some(({ kind }) => kind !== 'append-accepted');
}

function ledgerOf(
  { genesis, partition, seed, budget, accountMemory, zones }: PartitionContext,
  start: StartingPoint,
  pause: Pause,
): Ledger {
  const isPaused = () => pause.state !== 'resumed';
  const hasAccountsCapacity = accountMemory.admits.bind(accountMemory);
  const options = {
    limits: genesis.limits,
    namedKeysIndexedThrough: start.indexedThrough,
    seed,
    hasAccountsCapacity,
    isPaused,
    zones,
  };
  const { snapshot } = start;
  const ledger = snapshot === undefined ? new Ledger(options) : Ledger.restored({ ...options, tables: defined(snapshot.tables, 'tables') });
  if (snapshot !== undefined) snapshot.tables = undefined;
  budget.accounts.set(partition, ledger);
  return ledger;
}
