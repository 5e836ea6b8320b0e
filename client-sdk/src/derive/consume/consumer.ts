// A consumer: the instance that holds the lease consumes all partitions concurrently, until it is closed, loses the
// lease or stops. This file implements the public methods, and decides where each partition starts.

import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { CallOptions, CommittedTransaction, ReadOptions } from '../../api/api.ts';
import type { ConsumeOptions, Consumer, DeadLetter, FollowState, FollowStatus } from '../../api/api-derive.ts';
import { LedgerlineError } from '../../api/errors.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { checkDeadline } from '../../cluster/call-scope.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { within } from '../../cluster/within.ts';
import { checkOptions, shown } from '../../input/arguments.ts';
import { isOfCluster, parseCursor } from '../../input/cursor.ts';
import { wildcardsInFilter } from '../../input/literal-wildcards.ts';
import { checkOffset, checkPartition } from '../../input/transaction-input.ts';
import { checkOptionNames } from '../../input/unknown-options.ts';
import { checkOffsetInLineage, divergedAt, forkOf, lineageFor } from '../../read/ancestry.ts';
import { positionId, transactionId } from '../../read/committed-transaction.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { checkCanMatch, isUnmatchable } from '../../read/literal-names.ts';
import { readPosition } from '../../read/read-position.ts';
import { checkStillVisible, idempotencyKeyOf, withTags } from '../../read/scoped-transaction.ts';
import { CallerCheck, type RightsAt } from '../caller-check.ts';
import { withRightsChanges } from '../caller-records.ts';
import { checkKeepsIds, keepsIds, wouldChangeIds } from '../changing-ids.ts';
import { findOutage } from '../cluster-probe.ts';
import { conditionsOf, STORE_HINT } from '../follow-options.ts';
import type { LogWorker } from '../graceful-close.ts';
import { measureLag } from '../lag.ts';
import { withLease } from '../lease.ts';
import { StallWatch } from '../stall-watch.ts';
import { StateReporter } from '../state-reporter.ts';
import { StoreTimeouts } from '../store-timeouts.ts';
import type { BatchHandler } from './batch-queue.ts';
import { CheckpointMoved } from './checkpoint-writer.ts';
import { type ConsumerPlan, consumerPlanOf } from './consumer-plan.ts';
import {
  type Ahead,
  type Checkpoint,
  type ConsumerPosition,
  ConsumerRecords,
  isOffsetOnly,
  needsBinding,
  offsetOf,
  type Rewind,
} from './consumer-records.ts';
import { FilterCatchUp } from './filter-catch-up.ts';
import { type Attempt, handlerOf } from './handler-calls.ts';
import { InstanceStart } from './instance-start.ts';
import { deadLetterOf, PartitionConsumer, pauseMs } from './partition-consumer.ts';
import { lastOffsetOf } from './reach.ts';

/** The default deadline of `status`. */
const STATUS_MS = 10_000;
/** The timeout for the second read of a dead letter's transaction. */
const DETAILS_MS = 10_000;
/** The longest wait to record the end of a run. Without that record, the run counts as crashed. */
const END_RUN_MS = 2_000;

/** The client methods that a consumer uses. */
export type ConsumedLedger = Pick<LedgerReader, 'tail' | 'get' | 'committedOffset' | 'partitions' | 'cluster'>;

interface ConsumerContext {
  readonly closing: AbortSignal;
  /** Without it, the caller has no credentials, and never yields the lease. */
  readonly cluster?: Cluster;
  readonly pause?: (failures: number) => number;
}

export class LogConsumer implements Consumer {
  readonly #ledger: ConsumedLedger;
  readonly #plan: ConsumerPlan;
  readonly #records: ConsumerRecords;
  readonly #callers: CallerCheck;
  readonly #isScoped: () => boolean;
  /** `undefined` if all instances have the same filter. */
  readonly #catchUp: FilterCatchUp | undefined;
  /** By partition, if `from: 'now'` or a change of the filter can need it. */
  readonly #starts = new Map<number, InstanceStart>();
  readonly #stalls: StallWatch;
  readonly #handler: Attempt | BatchHandler;
  readonly #pauseMs: (failures: number) => number;
  readonly #closing = new AbortController();
  /** Aborted when the consumer closes, or when its client is about to close. */
  readonly #signal: AbortSignal;
  readonly #ended: Promise<void>;
  /** The latest state of each partition. */
  readonly #states = new Map<number, FollowState>();
  readonly #reporter: StateReporter;
  readonly #timeouts = new StoreTimeouts();
  #hasListener: boolean;

  /**
   * Throws INVALID. `closing` is aborted before the client starts to reject calls, so that those rejections do not
   * count as failed attempts. `pause` returns the backoff after a number of failures.
   */
  constructor(ledger: ConsumedLedger, options: ConsumeOptions, { closing, cluster, pause = pauseMs }: ConsumerContext) {
    const plan = consumerPlanOf(checkOptionNames('consume', options), ledger.partitions);
    const { label, slowMs, onState } = plan;
    this.#ledger = ledger;
    this.#plan = plan;
    this.#records = new ConsumerRecords(plan.store, plan.name, plan.kind);
    this.#pauseMs = pause;
    this.#hasListener = onState !== undefined;
    this.#reporter = new StateReporter(label, onState);
    this.#stalls = new StallWatch({ label, slowMs, onStall: (stall) => this.#reporter.setStall(stall) });
    this.#handler = handlerOf(plan, this.#stalls);
    this.#signal = AbortSignal.any([this.#closing.signal, closing]);
    this.#callers = new CallerCheck({
      ...{ ledger, label, forwardsBodies: plan.forwardsBodies, signal: this.#signal },
      caller: () => cluster?.caller() ?? { name: '', isScoped: false },
      filter: { ...conditionsOf(plan), declined: plan.declined },
      acceptHint: plan.acceptHint ?? moveHint,
    });
    this.#isScoped = () => cluster?.caller().isScoped ?? false;
    for (const partition of plan.from === 'now' || (plan.mixesFilters && cluster) ? plan.partitions : []) {
      const known = cluster?.appliedOffset(partition) ?? 0;
      this.#starts.set(partition, new InstanceStart(ledger, { partition, known, signal: this.#signal }));
    }
    const catchUp = { ledger, plan, records: this.#records, starts: this.#starts, positionAt: this.#positionAt.bind(this) };
    this.#catchUp = plan.mixesFilters ? new FilterCatchUp(catchUp) : undefined;
    this.#ended = this.#run(cluster);
    // The error reaches the service through `ended`, `onState` or a warning.
    this.#ended.catch(() => {});
  }

  static workerOf(consumer: LogConsumer): LogWorker {
    return { callbacks: consumer.#stalls.callbacks, ended: consumer.#ended };
  }

  get ended(): Promise<void> {
    this.#hasListener = true;
    return this.#ended;
  }

  async status(options: CallOptions = {}): Promise<FollowStatus> {
    const { deadlineMs = STATUS_MS, signal } = checkOptionNames('consumer.status', checkOptions(options));
    const endsAt = performance.now() + checkDeadline(deadlineMs);
    const read = async (partition: number) => [partition, offsetOf((await this.#records.read(partition)) ?? '0')] as const;
    const readAll = () => Promise.all([Promise.all(this.#plan.partitions.map(read)), this.#records.callers()]);
    // Many calls may share the caller's signal, and Node.js warns if it has more than ten listeners.
    const [checkpoints, callers] = (await within(readAll, { timeoutMs: deadlineMs, signal: signal && AbortSignal.any([signal]) })) ?? [];
    if (signal?.aborted) throw new LedgerlineError('ABORTED', 'the call was aborted by its signal', { cause: signal.reason });
    if (checkpoints === undefined)
      throw new LedgerlineError('DEADLINE', `${this.#plan.label}: the store did not respond for ${deadlineMs} ms`, { hint: STORE_HINT });
    const remaining = { deadlineMs: Math.max(1, Math.ceil(endsAt - performance.now())), signal };
    return { ...withRightsChanges(await measureLag(this.#ledger, new Map(checkpoints), remaining), callers), state: this.#reporter.last };
  }

  async deadLetters(): Promise<readonly DeadLetter[]> {
    await this.#admit();
    return (await this.#records.deadLetters()).map(({ visible: _, ...one }) => one);
  }

  async retryDeadLetters(): Promise<readonly DeadLetter[]> {
    // A batch handler takes no single transaction.
    if (typeof this.#handler !== 'function') return this.deadLetters();
    await this.#admit();
    const stillFailing: DeadLetter[] = [];
    for (const { visible, ...one } of await this.#records.deadLetters()) {
      try {
        const transaction = await this.#transactionOf(one);
        // The receiver may have seen the recorded key, so it is kept even if the role has changed since.
        const { idempotencyKey = idempotencyKeyOf(transaction) } = one;
        checkIdentifies(idempotencyKey, transaction);
        if (visible !== undefined) checkStillVisible(visible, transaction);
        await this.#handler(transaction, { attempt: 0, idempotencyKey, signal: this.#signal });
        await this.#records.forget(one);
      } catch (cause) {
        stillFailing.push(deadLetterOf(one, cause));
      }
    }
    return stillFailing;
  }

  /** The transaction at the offset of a dead letter, with the fields that the options of the consumer add. */
  async #transactionOf({ partition, offset }: DeadLetter): Promise<CommittedTransaction> {
    const { declined, assets } = this.#plan;
    // A tail would wait for an offset that a restored cluster does not have.
    const transaction = await this.#ledger.get(offset, { partition });
    if (transaction !== undefined) {
      if (!declined && !assets) return withTags(transaction);
      const range = { partition, from: offset, to: offset, signal: AbortSignal.timeout(DETAILS_MS) };
      for await (const detailed of this.#ledger.tail({ ...range, declined, assets })) return withTags(detailed);
    }
    throw new Error('the cluster has no transaction at this offset');
  }

  async moveTo(position: { readonly partition: number; readonly offset: number }): Promise<void> {
    const { partition, offset } = checkOptionNames('consumer.moveTo', position);
    const before = checkOffset(offset, { min: 1, what: 'offset' }) - 1;
    const number = checkPartition(partition, this.#ledger.partitions);
    // A move also works without the cluster, or without a grant.
    const rights = this.#signal.aborted ? undefined : await this.#callers.rightsAtStart(number, undefined).catch(() => undefined);
    const lost = await this.#findRewind(number).catch(() => undefined);
    await this.#records.atomically(async (records) => {
      // The dead letters that a restore has lost could never be retried.
      if (lost !== undefined) await records.rewind(number, lost);
      await this.#catchUp?.settle(records, { partition: number, offset: before });
      const caller = (await records.callers()).get(number);
      // What counts as handled includes the offsets that other rights hid, or that another cluster had.
      const isSameCaller = caller === undefined || (caller.changedAt === undefined && this.#callers.readsLike(caller));
      const isValid = ({ through }: Ahead) =>
        isSameCaller && !isOffsetOnly(through) && isOfCluster(parseCursor(through), this.#ledger.cluster);
      await records.reset(number, String(before), isValid, this.#ledger.cluster);
      await records.acceptCluster(number, this.#ledger.cluster);
      // The recorded caller keeps its checkpoint, or another one could adopt it as soon as the lease is revoked.
      if (rights !== undefined && caller?.name === rights.name)
        await records.changeCaller(number, () => ({ ...rights, filter: caller.filter }));
      else await records.forgetCaller(number);
    });
  }

  /** `undefined` unless a restore has lost a transaction that was handled. */
  async #findRewind(partition: number): Promise<Rewind | undefined> {
    const stored = await this.#records.resume(partition);
    const through = stored?.ahead?.through ?? stored?.position;
    if (stored === undefined || through === undefined || isOffsetOnly(through)) return undefined;
    const cursor = parseCursor(through);
    const { restoredOffset } = divergedAt(cursor, await lineageFor(this.#ledger, cursor));
    return restoredOffset === undefined
      ? undefined
      : { from: stored.position, fork: String(restoredOffset), cluster: this.#ledger.cluster };
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#stalls.callbacks.waitUnlessInside(this.#ended);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Rejects if a checkpoint belongs to another caller. Returns whether every partition has a recorded caller. */
  async #admit(): Promise<boolean> {
    const { partitions } = this.#plan;
    const all = [...(await this.#records.callers())];
    const followed = all.filter(([partition]) => partitions.includes(partition));
    // Callers without a common partition would still share the lease and the dead letters.
    for (const [partition, stored] of followed.length > 0 ? followed : all) {
      await this.#callers.admit(new Map([[partition, stored]])).catch((error: unknown) => Promise.reject(this.#withHint(error, partition)));
    }
    return followed.length === partitions.length;
  }

  /** Returns false after a transient failure. Each partition is checked again before it is read. */
  #maybeAdmit(): Promise<boolean> {
    return this.#admit().catch((error: unknown) => (this.#signal.aborted || this.#isTransient(error) ? false : Promise.reject(error)));
  }

  /** Records what this waiting instance needs. Returns false after a transient failure. */
  async #maybeAnnounce(): Promise<boolean> {
    try {
      for (const partition of this.#plan.partitions) {
        // The lease holder may not follow this partition.
        const now = this.#plan.from === 'now' && (await this.#records.read(partition)) === undefined;
        if (now) await this.#loadCheckpoint(partition, this.#signal);
        else await this.#catchUp?.announce(partition, this.#signal);
      }
      return true;
    } catch (error) {
      if (this.#signal.aborted || this.#isTransient(error)) return false;
      throw error;
    }
  }

  #recordRights(at: RightsAt): Promise<void> {
    return this.#records.changeCaller(at.partition, (stored) => {
      this.#callers.checkNoLoss(stored, at);
      return this.#callers.nextRecord(stored, at);
    });
  }

  /** An instance with a mistaken filter must fail at once, and not when it takes over. */
  async #checkWildcards(): Promise<void> {
    const [partition = 1] = this.#plan.partitions;
    await checkCanMatch(this.#ledger, { ...conditionsOf(this.#plan), partition, signal: this.#signal }).catch((error: unknown) =>
      this.#signal.aborted ? undefined : Promise.reject(this.#withHint(error, partition)),
    );
  }

  #isTransient(error: unknown): boolean {
    return LedgerlineError.is(error) ? error.retryable : this.#plan.store.isTransient(error);
  }

  async #run(cluster: Cluster | undefined): Promise<void> {
    const { store, takeoverMs, partitions } = this.#plan;
    let isAdmitted = false;
    let isAnnounced = false;
    const onWait = async (): Promise<void> => {
      // An instance of another caller must never appear to be a healthy standby.
      if (!isAdmitted) isAdmitted = await this.#maybeAdmit();
      if (!isAnnounced) isAnnounced = await this.#maybeAnnounce();
      this.#reporter.report({ kind: 'waiting' });
    };
    const probe = async () => (cluster === undefined || this.#reporter.last?.kind === 'live' ? undefined : findOutage(cluster, partitions));
    const onRetry = (cause: unknown): void => void this.#reporter.report({ kind: 'retrying', cause });
    const lease = { store, name: this.#records.leaseName, takeoverMs, onWait, onRetry, findOutage: probe, timeouts: this.#timeouts };
    try {
      if (wildcardsInFilter(this.#plan).length > 0) await this.#checkWildcards();
      await withLease(lease, (signal) => this.#consumeAll(signal), this.#signal);
    } catch (error) {
      // Closing the client closes its consumers.
      if (LedgerlineError.is(error) && error.code === 'CLOSED') return;
      this.#onStop(error instanceof Error ? error : new Error(shown(error), { cause: error }));
      throw error;
    }
  }

  /** Consumes all partitions until the signal is aborted. If one stops, the others finish their running handlers. */
  async #consumeAll(signal: AbortSignal): Promise<void> {
    // A caller that one partition refuses must not start in another.
    await this.#maybeAdmit();
    const failing = new AbortController();
    const either = AbortSignal.any([signal, failing.signal]);
    // Every partition listens to it.
    setMaxListeners(0, either);
    let failure: { readonly error: unknown } | undefined;
    this.#states.clear();
    const follow = async (partition: number): Promise<void> => {
      try {
        await this.#consume(partition, either);
      } catch (error) {
        failure ??= { error };
        failing.abort();
      }
    };
    await Promise.all(this.#plan.partitions.map(follow));
    if (failure !== undefined) throw failure.error;
  }

  /** Reloads the checkpoint whenever another instance or `moveTo` has changed it, or after a rewind. */
  async #consume(partition: number, signal: AbortSignal): Promise<void> {
    const onState = (state: FollowState): void => this.#reportState(partition, state);
    const shared = { ledger: this.#ledger, plan: this.#plan, records: this.#records, handler: this.#handler, pauseMs: this.#pauseMs };
    while (!signal.aborted) {
      let position: ConsumerPosition | undefined;
      try {
        onState({ kind: 'catching-up' });
        const start = await this.#retrying(partition, signal, async () => {
          const stored = await this.#loadCheckpoint(partition, signal);
          position = stored.position;
          await this.#checkBinding(partition, position);
          await this.#checkReach(partition, position);
          return this.#takeOver(partition, stored, signal);
        });
        if (start === undefined || signal.aborted) return;
        // Reading the checkpoint may have needed retries.
        onState({ kind: 'catching-up' });
        const consumer = new PartitionConsumer({
          ...shared,
          ...start,
          partition,
          recordRights: (at) => this.#recordRights(at),
          onState,
          signal,
        });
        await (this.#isScoped() ? this.#runWithReach(partition, consumer, signal) : consumer.run());
      } catch (error) {
        const fork = LedgerlineError.is(error) ? error.restoredOffset : undefined;
        if (LedgerlineError.is(error) && fork !== undefined && position !== undefined)
          await this.#rewind(partition, { from: position, fork, error }, signal).catch((cause: unknown) =>
            Promise.reject(this.#withHint(cause, partition)),
          );
        else if (!(error instanceof CheckpointMoved)) throw this.#withHint(error, partition);
      }
    }
  }

  /** A new consumer stores its first checkpoint. */
  async #loadCheckpoint(partition: number, signal: AbortSignal): Promise<Checkpoint> {
    const found = await this.#records.resume(partition);
    if (found !== undefined) return found;
    return { position: await this.#records.begin(partition, await this.#first(partition, signal), this.#ledger.cluster), ahead: undefined };
  }

  /** The tail checks a cursor. This rejects with OTHER_HISTORY if a bare offset was set in another history. */
  async #checkBinding(partition: number, position: ConsumerPosition): Promise<void> {
    if (!needsBinding(position)) return;
    const cluster = await this.#records.bind(partition, { position, cluster: this.#ledger.cluster });
    await checkOffsetInLineage(this.#ledger, { cluster, partition, offset: offsetOf(position) });
  }

  /** Rejects with OTHER_HISTORY if a handler may have passed the fork of a restore, although the checkpoint has not. */
  async #checkReach(partition: number, position: ConsumerPosition): Promise<void> {
    const reach = this.#isScoped() ? await this.#records.reach(partition) : undefined;
    if (reach === undefined || reach.cluster === this.#ledger.cluster) return;
    const handled = { cluster: reach.cluster, partition, offset: offsetOf(position) };
    const fork = forkOf(handled, await lineageFor(this.#ledger, handled))?.offset;
    // The tail checks a checkpoint beyond the fork.
    if (fork === undefined || handled.offset > fork || lastOffsetOf(reach) <= fork) return;
    if (keepsIds({ stored: (await this.#records.callers()).get(partition), isScoped: true })) return;
    const message = `it was interrupted before a restore up to offset ${fork}, and may have handled later offsets that its checkpoint lacks`;
    throw new LedgerlineError('OTHER_HISTORY', message, { offset: handled.offset, restoredOffset: fork });
  }

  async #runWithReach(partition: number, consumer: PartitionConsumer, signal: AbortSignal): Promise<void> {
    const run = { cluster: this.#ledger.cluster, run: randomUUID() };
    const earlier = await this.#retrying(partition, signal, () => this.#records.beginRun(partition, run));
    if (earlier === undefined) return;
    try {
      await consumer.run();
    } finally {
      const through = consumer.reachAfter(earlier);
      const end = () => this.#records.endRun(partition, { ...run, through }).catch(() => {});
      if (Number.isFinite(through)) await within(end, { timeoutMs: END_RUN_MS });
    }
  }

  /** Records the filter and the rights of this lease holder. Returns those rights, and the checkpoint to start at. */
  async #takeOver(partition: number, found: Checkpoint, signal: AbortSignal) {
    const caller = (await this.#records.callers()).get(partition);
    const rights = await this.#callers.rightsAtStart(partition, caller);
    const at = rights && { partition, offset: offsetOf(found.position) + 1, rights };
    const checkRights = (read: RightsAt): void => this.#callers.checkNoLoss(caller, read);
    if (at !== undefined) checkRights(at);
    if (signal.aborted) return undefined;
    const stored = (await this.#catchUp?.takeOver({ partition, stored: found, checkRights, signal })) ?? found;
    if (at !== undefined && !signal.aborted) await this.#recordRights(at);
    return { stored, rights };
  }

  /** Rejects with `error` without the option `rewind`, and if a replayed transaction would get another key. */
  #rewind(
    partition: number,
    { from, fork, error }: { readonly from: ConsumerPosition; readonly fork: number; readonly error: LedgerlineError },
    signal: AbortSignal,
  ): Promise<void> {
    const { label, rewind, acceptHint = moveHint } = this.#plan;
    return this.#retrying(partition, signal, async () => {
      const stored = (await this.#records.callers()).get(partition);
      const move = acceptHint(partition, Math.min(offsetOf(from), fork) + 1);
      checkKeepsIds(error, { label, partition, stored, isScoped: this.#isScoped(), move });
      if (!rewind) throw error;
      await this.#records.rewind(partition, {
        from,
        fork: await this.#positionAt(fork, { partition, signal }),
        cluster: this.#ledger.cluster,
      });
    });
  }

  /** Repeats `step` after transient failures. Resolves with `undefined` if the signal was aborted. */
  async #retrying<T>(partition: number, signal: AbortSignal, step: () => Promise<T>): Promise<T | undefined> {
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        return await step();
      } catch (cause) {
        if (signal.aborted) break;
        if (!this.#isTransient(cause)) throw cause;
        this.#reportState(partition, { kind: 'retrying', cause });
        await sleep(backoffMs(failures), signal);
      }
    }
    return undefined;
  }

  /** The first checkpoint of a new consumer. */
  async #first(partition: number, signal: AbortSignal): Promise<ConsumerPosition> {
    if (this.#plan.from !== 'now') return '0';
    const offset = (await this.#starts.get(partition)?.end) ?? (await this.#ledger.committedOffset({ partition, signal }));
    return this.#positionAt(offset, { partition, signal });
  }

  async #positionAt(offset: number, options: ReadOptions): Promise<ConsumerPosition> {
    if (offset === 0) return '0';
    const last = await readPosition(this.#ledger, offset, options);
    return last.place ?? String(offset);
  }

  #withHint(error: unknown, partition: number): unknown {
    if (this.#plan.explain !== undefined) return this.#plan.explain(error, partition);
    if (wouldChangeIds(error)) return error;
    if (isUnmatchable(error)) {
      // What precedes the start of a consumer may have been handled in another way.
      const move = moveHint(partition, this.#plan.from === 'now' ? undefined : 1);
      const hint = `correct the filter or the grant. If the consumer has run with them, it has skipped transactions. To get them, ${move}`;
      return new LedgerlineError('INVALID', `${this.#plan.label}: ${error.message}`, { hint, cause: error });
    }
    if (!LedgerlineError.is(error) || (error.code !== 'COMPACTED' && error.code !== 'OTHER_HISTORY')) return error;
    const { code, offset, restoredOffset, snapshot, message } = error;
    const move = `then \`consumer.moveTo({ partition: ${partition}, offset })\`, and start the consumer again`;
    const diverged =
      restoredOffset === undefined
        ? `the cluster was restored from a backup, or is a new one: find out which of its transactions were handled, ${move}`
        : `start the consumer with \`rewind: true\` to continue from offset ${restoredOffset + 1}. It handles resubmitted transactions again`;
    const hint =
      code === 'COMPACTED' ? `the log begins at offset ${offset}: find out from the state or a backup what was missed, ${move}` : diverged;
    const where = `${this.#plan.label} cannot continue in partition ${partition}`;
    return new LedgerlineError(code, `${where}: ${message}`, { offset, restoredOffset, snapshot, hint, cause: error });
  }

  /** The consumer reports the worst state among its partitions. */
  #reportState(partition: number, state: FollowState): void {
    this.#states.set(partition, state);
    const states = [state, ...this.#states.values()];
    this.#reporter.report(states.find(({ kind }) => kind === 'retrying') ?? states.find(({ kind }) => kind === 'catching-up') ?? state);
    if (state.kind === 'retrying') this.#timeouts.note(state.cause);
  }

  #onStop(error: Error): void {
    this.#reporter.report({ kind: 'stopped', error });
    // Without a listener, the side effects would stop unnoticed.
    const hint: unknown = Reflect.get(error, 'hint');
    if (!this.#hasListener) process.emitWarning(typeof hint === 'string' ? `${error.message}. ${hint}` : error.message, error.name);
  }
}

function moveHint(partition: number, next: number | undefined): string {
  if (next !== undefined) return `call \`consumer.moveTo({ partition: ${partition}, offset: ${next} })\``;
  return `call \`consumer.moveTo({ partition: ${partition}, offset })\` with the next offset to deliver`;
}

/** Throws unless a consumer of some role derives this idempotency key from the transaction. */
function checkIdentifies(idempotencyKey: string, transaction: CommittedTransaction): void {
  if (idempotencyKey === positionId(transaction)) return;
  if (transaction.key === undefined)
    throw new Error('the cluster was restored, or the dead letter was recorded with a role or key prefix that could read its key');
  if (idempotencyKey !== transactionId(transaction.key))
    throw new Error('the cluster was restored, and has a different transaction at this offset');
}
