// The lifecycle of one partition on this node, from opening its files to closing them. It connects the components, and
// stops and starts the replica when recovery/ requires that. client-requests.ts and peer-responder.ts handle requests.

import type { PeerMessage } from '../vocabulary/messages.ts';
import { fitnessTimeoutMs } from '../vocabulary/raft-timing.ts';
import type { NodeId } from '../vocabulary/types.ts';
import { ClosableTimers, ClosedError } from './background/closable-timers.ts';
import type { PartitionContext, PartitionOptions } from './background/context.ts';
import { StorageLock } from './background/storage-lock.ts';
import { ClientRequests, type ServedPartition } from './client-requests.ts';
import { ReplicaFitness } from './fitness/replica-fitness.ts';
import type { Interval } from './fitness/work-meter.ts';
import type { StartingPoint } from './log/starting-point.ts';
import { KnownPeers } from './membership/known-peers.ts';
import { PartitionMemberships } from './membership/partition-memberships.ts';
import { Participation, type ParticipationHost } from './participation.ts';
import { PeerResponder } from './peer-responder.ts';
import { Recovery, type RecoveryHost } from './recovery/recovery.ts';
import { SnapshotSearch } from './recovery/snapshot-search.ts';
import { Sources } from './recovery/sources.ts';
import { UsableLog } from './recovery/usable-log.ts';
import { Repairer, type RepairListener } from './repair/repairer.ts';
import type { Replica } from './replica.ts';
import { Compactor } from './snapshots/compactor.ts';
import { StateComparison } from './state/state-comparison.ts';

export class Partition implements ParticipationHost, RecoveryHost, RepairListener, ServedPartition {
  readonly clientRequests: ClientRequests;
  readonly peerResponder: PeerResponder;
  readonly memberships: PartitionMemberships;
  readonly sources: Sources;
  readonly repairer: Repairer;
  readonly compactor: Compactor;
  readonly usable: UsableLog;
  readonly comparison: StateComparison;
  readonly recovery: Recovery;
  readonly #context: PartitionContext;
  #running: Participation | undefined;
  /** Resolves when the previous participation has stopped. */
  #stopping: Promise<void> = Promise.resolve();
  #closing: Promise<void> | undefined;

  constructor(options: PartitionOptions) {
    const { id, partition, conditions, timers, timing, keyIndex, transport, observe } = options;
    const fitness = new ReplicaFitness({
      ...conditions,
      archive: options.archive,
      id,
      partition,
      run: options.seed + 1,
      timeoutMs: fitnessTimeoutMs(timing),
      monotonic: () => timers.monotonic(),
      isLoading: () => this.replica === undefined || this.replica.restorer.isActive || keyIndex.isLoading?.(partition) === true,
      keyTransfer: () => keyIndex.transfer?.(partition),
      isRebuilding: () => this.replica !== undefined && (this.replica.restorer.isActive || this.replica.membership.isReplaying),
      observe,
    });
    const context: PartitionContext = {
      ...options,
      fitness,
      transport: { send: (to, message) => transport.send(to, fitness.annotate(message)) },
      lock: new StorageLock(),
      closableTimers: new ClosableTimers(options.timers),
      peers: new KnownPeers(options, () => this.memberships.newestWithTerm()),
      replica: () => this.#running?.replica,
      background: (work) => this.#background(work),
    };
    this.#context = context;
    this.memberships = new PartitionMemberships(context);
    this.sources = new Sources({ ...context, links: conditions.links, leader: () => this.replica?.status().leader });
    this.repairer = new Repairer(context, this.sources, this);
    this.compactor = new Compactor(context, this.repairer);
    const search = new SnapshotSearch(context, this.sources);
    this.usable = new UsableLog(context, { repairer: this.repairer, search }, () => this.#restart());
    this.recovery = new Recovery(context, { repairer: this.repairer, usable: this.usable, sources: this.sources, search }, this);
    this.comparison = new StateComparison(context);
    this.peerResponder = new PeerResponder(context, this.repairer, this.memberships, {
      isMissing: () => this.recovery.isWaitingForSnapshot,
      complete: (index) => this.replica?.completer.request(index) ?? false,
      handleRead: () => this.compactor.outdated.handleUse(),
    });
    this.clientRequests = new ClientRequests(context, this);
    options.storage.onFailure((error) => {
      if (!context.closableTimers.isClosed) options.fatal(error);
    });
    options.space.onLow(() => this.compactor.runInBackground());
    options.archive?.progress?.onArchived(() => this.compactor.handleArchived());
    options.space.onChanged(() => this.replica?.resignation.check());
  }

  /**
   * Starts the replica immediately if the log is intact. Otherwise it resolves early, and the replica starts after a
   * background repair or snapshot fetch. Rejects with `LostEntriesError`, with store errors, and with
   * `MissingSnapshotError` if neither a peer nor the archive can help. Later failures go to `fatal`.
   */
  start(): Promise<void> {
    return this.recovery.start();
  }

  /** Handles a message from an authenticated peer. It is dropped while the partition is not participating. */
  receive(from: NodeId, message: PeerMessage): void {
    const running = this.#running;
    this.#context.fitness.record(from, message);
    // The sender may have the data that is missing locally.
    if (running === undefined || this.#context.storage.damage.length > 0) this.#context.peers.markSeen(from);
    if (running === undefined) return;
    const { replica, hasFullLog } = running;
    if (hasFullLog || !this.usable.blocksTruncation(replica, from, message)) replica.receive(from, message);
  }

  /** Updates the verdict on this replica, and acts on it. */
  checkFitness(interval: Interval, first: Partition): void {
    this.#context.fitness.hasStaleMembership = first !== this && first.#context.fitness.isLongBehind;
    const hasChanged = this.#context.fitness.check(interval, this.replica?.status());
    this.replica?.resignation.check();
    this.recovery.checkKeys();
    if (hasChanged) this.clientRequests.applied();
  }

  /** Called when the connection to `node` is lost. */
  unreachable(node: NodeId): void {
    this.#running?.replica.sendDelayedMessages();
    this.#running?.replica.input({ kind: 'unreachable', node });
  }

  /** `undefined` while the partition is not participating. */
  get running(): Participation | undefined {
    return this.#running;
  }

  /** `undefined` while the partition is not participating. */
  get replica(): Replica | undefined {
    return this.#running?.replica;
  }

  /** Schedules a check of the membership against the intended set. Relevant only on the leader. */
  scheduleMembershipCheck(): void {
    this.#running?.reconciler.scheduleCheck();
  }

  /** Stops the replica, completes all pending requests, and resolves when the log is closed. Idempotent. */
  close(): Promise<void> {
    this.#closing ??= this.#closeOnce();
    return this.#closing;
  }

  /** See `SnapshotCompleter.completeIfDue`. */
  completeIfDue(): void {
    this.replica?.completer.completeIfDue(this.compactor.hold.isHeld);
  }

  participate(start: StartingPoint): void {
    this.#running = new Participation(this.#context, this, start);
    this.#running.begin();
  }

  findPeers(): Promise<void> {
    return this.memberships.find();
  }

  transferToNextVoter(): void {
    this.replica?.leadershipTransfer.transferToNextVoter();
  }

  handleKeysFetched(): void {
    this.replica?.admission.schedule();
    this.completeIfDue();
  }

  requestRestart(): void {
    this.usable.requestRestart();
  }

  handleUnrepairable(): void {
    this.compactor.runInBackground();
  }

  handleAttempt(hasRepaired: boolean): void {
    // Wake the readers that wait for entries that are now repaired or lost. Otherwise they would wait until the next
    // entry is applied, which might never happen.
    if (hasRepaired || this.repairer.lost.length > 0) this.clientRequests.applied();
    this.usable.handleAttempt();
    this.completeIfDue();
  }

  async #restart(): Promise<void> {
    await this.#stop();
    await this.recovery.startWhenPossible();
    const now = this.#running?.replica.status().lastIndex;
    if (now !== undefined) this.#context.observe({ kind: 'began-anew', partition: this.#context.partition, lastIndex: now });
  }

  /** See `PartitionContext`. */
  #background(work: () => Promise<void>): void {
    const { closableTimers, fatal } = this.#context;
    if (closableTimers.isClosed) return;
    work().catch((error: unknown) => {
      if (!closableTimers.isClosed && !(error instanceof ClosedError)) fatal(error);
    });
  }

  async #closeOnce(): Promise<void> {
    const { closableTimers, lock, storage } = this.#context;
    closableTimers.close();
    this.clientRequests.close();
    await this.#stop();
    await lock.close();
    await storage.close();
  }

  /** Stops the replica, and resolves when all its work has finished. The partition may start a new one later. */
  #stop(): Promise<void> {
    const running = this.#running;
    this.memberships.keep();
    this.#running = undefined;
    const before = this.#stopping.catch(() => undefined);
    this.#stopping = before.then(async () => {
      await running?.close();
      await this.#context.lock.run(() => Promise.resolve());
    });
    return this.#stopping;
  }
}
