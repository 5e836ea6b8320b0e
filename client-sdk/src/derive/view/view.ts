// The public API of a view: status, rebuilds, and reads that wait for the tables to catch up. worker.ts updates the
// tables, in this instance or in another, so calls read the worker's progress from the stored records.

import type { CallOptions } from '../../api/api.ts';
import type { BuildProgress, DeadLetter, RebuildOptions, View, ViewReadOptions, ViewStatus } from '../../api/api-derive.ts';
import type { Records } from '../../api/api-store.ts';
import { invalid, isOutOfScope, LedgerlineError } from '../../api/errors.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { type ClientContext, withScope } from '../../cluster/call-scope.ts';
import { within } from '../../cluster/within.ts';
import { checkOptions, checkRecord, shown } from '../../input/arguments.ts';
import { isOfCluster, parseCursor } from '../../input/cursor.ts';
import { checkOptionNames } from '../../input/unknown-options.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { type DecisionRows, type HasRows, ROWS } from '../../transact/rows.ts';
import { CallerCheck } from '../caller-check.ts';
import { listCallers, withRightsChanges } from '../caller-records.ts';
import { conditionsOf } from '../follow-options.ts';
import type { LogWorker } from '../graceful-close.ts';
import { measureLag } from '../lag.ts';
import { StallWatch } from '../stall-watch.ts';
import { notify, StateReporter } from '../state-reporter.ts';
import { checkLogContains } from './build.ts';
import { Builds } from './builds.ts';
import { committedIn, SharedOffsetRequest } from './committed.ts';
import { ConditionVariable } from './condition-variable.ts';
import { describeMissing, type Missing } from './missing-types.ts';
import { countDeadLetters, listDeadLetters, offsetIn, type Progress, type RequiredOffsets, type ViewRecord } from './records.ts';
import { type Query, type Serving, ServingTables } from './serving-tables.ts';
import { type Phase, type Shortfall, ViewCall } from './view-call.ts';
import type { ViewPlan } from './view-plan.ts';
import { ViewWorker, withNewBuild } from './worker.ts';

/** How often the records are polled for the progress of other instances. All waiting calls share one poll. */
const POLL_MS = 25;
/** The deadline of a first request to the cluster. It is short so that a read that times out can report the cause. */
const REQUEST_MS = 1_000;
/** It doubles with each retry, up to this, because the cluster or the link may always be slower. */
const REQUEST_MS_MAX = 16_000;
/** The shortest interval between two progress reports of a rebuild. */
const REPORT_MS = 250;
/** A rebuild has no deadline by default. */
const REBUILD_MS = 2 ** 31 - 1;
const BEHIND_HINT = 'try again, or raise `deadlineMs`. `view.status()` shows the lag, and `onState` of the lease holder shows the cause';
const BUILDING_HINT = 'the build continues: `view.status()` shows its progress. Try again, or raise `deadlineMs`';
const TYPES_HINT = 'finish the deployment: once an instance with these `types` holds the lease, it rebuilds the view';
const OTHER_RIGHTS: Shortfall = {
  message: 'cannot be read yet: its tables were built with other read rights',
  hint: "try again: once an instance with this caller's rights holds the lease, it rebuilds the view. Otherwise call `view.rebuild()`",
  needsBuild: true,
};

export class LedgerView<Db> implements View<Db>, HasRows {
  readonly #plan: ViewPlan<Db>;
  readonly #ledger: LedgerReader;
  readonly #context: ClientContext;
  readonly #builds: Builds<Db>;
  readonly #callers: CallerCheck;
  readonly #tables: ServingTables<Db>;
  readonly #reporter: StateReporter;
  readonly #stalls: StallWatch;
  readonly #worker: ViewWorker<Db>;
  readonly #progress = new ConditionVariable();
  readonly #closing = new AbortController();
  readonly #workerDone: Promise<void>;
  readonly #committedOffsets: SharedOffsetRequest;
  /** The poll that all waiting calls share. */
  #poll: Promise<Serving> | undefined;

  constructor(plan: ViewPlan<Db>, ledger: LedgerReader, context: ClientContext) {
    const { label, slowMs, partitions } = plan;
    const { signal } = this.#closing;
    const builds = new Builds(plan);
    const reporter = new StateReporter(label, plan.onState);
    const { cluster } = context;
    const callers = new CallerCheck({
      ...{ ledger, label, signal, filter: conditionsOf(plan) },
      caller: () => cluster.caller(),
      acceptHint: () => 'call `view.rebuild()`',
    });
    this.#callers = callers;
    this.#plan = plan;
    this.#ledger = ledger;
    this.#context = context;
    this.#builds = builds;
    this.#tables = new ServingTables({ plan, ledger, builds, callers, signal });
    this.#reporter = reporter;
    this.#stalls = new StallWatch({ label, slowMs, onStall: (stall) => reporter.setStall(stall) });
    this.#worker = new ViewWorker({
      plan: watched(plan, this.#stalls),
      ledger,
      context,
      callers,
      builds,
      progress: this.#progress,
      reporter,
    });
    this.#committedOffsets = new SharedOffsetRequest((deadlineMs) => committedIn(ledger, partitions, { signal, deadlineMs }));
    context.closing.add(this);
    this.#workerDone = this.#worker.run(signal);
  }

  static workerOf<Db>(view: LedgerView<Db>): LogWorker {
    return { callbacks: view.#stalls.callbacks, ended: view.#workerDone, stop: () => view.onClose() };
  }

  async read<T>(query: (db: Db) => T | Promise<T>, options: ViewReadOptions = {}): Promise<T> {
    checkOptionNames('view.read', options);
    if (typeof query !== 'function') throw invalid(`read: expected a function, found ${shown(query)}`);
    const { after = 'everything' } = checkOptions(options);
    return this.#call(options, async (call) => this.#readAt(await this.#requiredOffsets(after, call), (db) => query(db), call));
  }

  /** For `transact({ view })`. */
  get [ROWS](): DecisionRows<unknown> {
    return {
      read: (at, decide, options) => this.#decide(at, decide, options),
      isTransient: (error) => this.#plan.store.isTransient(error),
    };
  }

  #decide<T>(
    { partition, offset }: { readonly partition: number; readonly offset: number | undefined },
    decide: (db: Db, seen: number) => Promise<T>,
    options: CallOptions,
  ): Promise<T> {
    this.#checkFollows(partition);
    const { usesDeadLetters, label } = this.#plan;
    if (usesDeadLetters)
      throw invalid(`${label} skips failed transactions, so its rows may be wrong: a transaction function cannot use them`);
    return this.#call(options, async (call) => {
      const committed = (deadlineMs: number) => committedIn(this.#ledger, [partition], { signal: call.scope.signal, deadlineMs });
      const wanted = offset === undefined ? await this.#retry(call, 'cluster', committed) : new Map([[partition, offset]]);
      const query = async (db: Db, progress: Progress, records: Records): Promise<T> => {
        // Other instances, and earlier runs of this one, may have used a different `onFailure`.
        if ((await countDeadLetters(records)) > 0)
          throw invalid(`${label} has dead letters, so its rows may be wrong: a transaction function cannot use them before \`rebuild()\``);
        return decide(db, offsetIn(progress, partition));
      };
      return this.#readAt(wanted, query, call);
    });
  }

  async rebuild(options: RebuildOptions = {}): Promise<void> {
    checkOptionNames('view.rebuild', options);
    const { restart = false, onProgress, ...callOptions } = checkRecord(options, 'the options');
    const { deadlineMs = REBUILD_MS } = checkOptions(callOptions);
    if (typeof restart !== 'boolean') throw invalid(`restart: expected true or false, found ${shown(restart)}`);
    if (onProgress !== undefined && typeof onProgress !== 'function') throw invalid('onProgress: expected a function');
    await this.#call({ ...callOptions, deadlineMs }, async (call) => {
      const build = await this.#startOrJoin({ restart }, call);
      await this.#untilServing(build, call, (progress) => notify(`${this.#plan.label}: \`onProgress\``, onProgress, progress));
    });
  }

  /** Returns the number of the build to wait for. A build that has failed, or is another caller's, is replaced. */
  async #startOrJoin({ restart }: { readonly restart: boolean }, call: ViewCall): Promise<number> {
    const running = (await this.#retry(call, 'store', () => this.#builds.record()))?.building;
    const failure = running === undefined ? undefined : await this.#retry(call, 'store', () => this.#tables.failureOf(running));
    const isTransfer = await this.#retry(call, 'store', () => this.#worker.checkCaller()).then(
      () => false,
      (error: unknown) => (LedgerlineError.is(error) && isOutOfScope(error)) || Promise.reject(error),
    );
    const discarded = restart || isTransfer || failure !== undefined ? running : undefined;
    let isStarted = false;
    const start = (record: ViewRecord): ViewRecord => {
      if (record.building !== undefined && record.building !== discarded) return record;
      isStarted = true;
      const next = withNewBuild(record);
      return isTransfer ? { ...next, accepted: { name: this.#callers.name, build: next.last } } : next;
    };
    const { last } = await this.#builds.change(start, call.scope.signal);
    if (isStarted) this.#worker.endRound();
    return last;
  }

  /** Waits until build `first`, or a later one that replaced it, serves reads and covers this instance's types. */
  async #untilServing(first: number, call: ViewCall, report: (progress: BuildProgress) => void): Promise<void> {
    const { label } = this.#plan;
    let reported: BuildProgress | undefined;
    for (let reportAt = 0; ; ) {
      const record = await this.#retry(call, 'store', () => this.#builds.record());
      const isServing = (record?.serving ?? 0) >= first;
      const missing = isServing ? await this.#findMissing(await this.#retry(call, 'store', () => this.#tables.state()), call) : undefined;
      if (missing !== undefined && record?.building === undefined) {
        const message = `${label} was rebuilt by another instance: the tables ${describeMissing(missing)}`;
        throw new LedgerlineError('VERSION_SKEW', message, { hint: TYPES_HINT });
      }
      const isDone = isServing && missing === undefined;
      const build = (isDone ? record?.serving : record?.building) ?? first;
      const { progress, failure, callers } = await this.#retry(call, isDone ? 'store' : 'tables', () =>
        this.#builds.statusOf(build, label),
      );
      // The lease holder makes the build, and it may be another caller.
      await this.#retry(call, 'cluster', () => this.#callers.admit(callers));
      const applied = this.#sumOf(progress);
      if (isDone) return report({ build, applied, total: applied });
      if (failure !== undefined) throw failure;
      if (performance.now() >= reportAt) {
        const total = Math.max(applied, sum(await this.#retry(call, 'cluster', (deadlineMs) => this.#committedOffsets.get(deadlineMs))));
        if (build !== reported?.build || applied !== reported.applied) report({ build, applied, total });
        reported = { build, applied, total };
        reportAt = performance.now() + REPORT_MS;
        const hint = 'the build continues: call `rebuild()` again to wait for it, unless `view.status()` shows that it has finished';
        call.shortfall = { message: `is still being rebuilt: ${applied} of ${total} offsets are applied`, hint, needsBuild: true };
      }
      await this.#retry(call, 'tables', () => this.#nextPoll());
    }
  }

  async status(options: CallOptions = {}): Promise<ViewStatus> {
    checkOptionNames('view.status', options);
    return this.#call(checkOptions(options), async (call) => {
      const { label } = this.#plan;
      const build = (await this.#retry(call, 'store', () => this.#builds.record()))?.building;
      const next = build === undefined ? undefined : await this.#retry(call, 'store', () => this.#builds.statusOf(build, label));
      const serving = await this.#retry(call, 'store', () => this.#tables.state());
      const lag = await this.#retry(call, 'cluster', (deadlineMs) =>
        measureLag(this.#ledger, this.#offsetsOf(serving.progress), { signal: call.scope.signal, deadlineMs }),
      );
      const total = lag.partitions.reduce((all, { committed }) => all + committed, 0);
      const building = build === undefined ? undefined : { build, applied: this.#sumOf(next?.progress), total };
      const lacksTypes = (await this.#findMissing(serving, call)) !== undefined;
      return { ...withRightsChanges(lag, serving.callers), building, lacksTypes, state: this.#reporter.last };
    });
  }

  /** The offsets of a build in this cluster's log. */
  #offsetsOf(progress: Progress | undefined): RequiredOffsets {
    const offsetOf = (partition: number) => (progress?.cluster === this.#ledger.cluster ? Math.max(0, offsetIn(progress, partition)) : 0);
    return new Map(this.#plan.partitions.map((partition) => [partition, offsetOf(partition)]));
  }

  #sumOf(progress: Progress | undefined): number {
    return sum(this.#offsetsOf(progress));
  }

  async deadLetters(): Promise<readonly DeadLetter[]> {
    this.#checkOpen();
    const found = await this.#builds.read(async (_, records) => ({
      callers: await listCallers(records),
      all: await listDeadLetters(records),
    }));
    await this.#callers.admit(found?.callers, { mayBeStale: true });
    return found?.all ?? [];
  }

  async close(): Promise<void> {
    this.onClose();
    // If the database does not respond, the lease expires after this time anyway.
    const waiting = new AbortController();
    const closed = within(() => this.#workerDone, { timeoutMs: this.#plan.takeoverMs, signal: waiting.signal });
    await this.#stalls.callbacks.waitUnlessInside(closed);
    waiting.abort();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Called when the client closes. */
  onClose(): void {
    this.#closing.abort();
    this.#progress.notifyAll();
    this.#context.closing.delete(this);
  }

  #checkOpen(): void {
    if (this.#closing.signal.aborted) throw new LedgerlineError('CLOSED', `${this.#plan.label} was closed`);
  }

  /** Rejects at the deadline, even if the database does not respond. */
  async #call<T>(options: CallOptions, run: (call: ViewCall) => Promise<T>): Promise<T> {
    this.#checkOpen();
    return withScope(this.#context, { ...options, partition: 0 }, async (scope) => {
      const { label, partitions } = this.#plan;
      const worker = () => ({ problem: this.#worker.problem, running: this.#stalls.oldest });
      const call = new ViewCall(scope, { label, partitions, cluster: this.#context.cluster, worker });
      const orElse = (): never => {
        throw call.failure();
      };
      return within(() => run(call), { signal: scope.signal, orElse });
    });
  }

  /** The offsets that the tables must include. Rejects with OTHER_HISTORY if the log does not contain the cursor. */
  async #requiredOffsets(after: string, call: ViewCall): Promise<RequiredOffsets> {
    if (after === 'anything') return new Map();
    if (after === 'everything') return this.#retry(call, 'cluster', (deadlineMs) => this.#committedOffsets.get(deadlineMs));
    const cursor = parseCursor(after);
    const { partition, offset } = cursor;
    this.#checkFollows(partition);
    if (!isOfCluster(cursor, this.#ledger.cluster))
      await this.#retry(call, 'cluster', () => checkLogContains(this.#ledger, after, call.scope.signal));
    return new Map([[partition, offset]]);
  }

  #checkFollows(partition: number): void {
    if (!this.#plan.partitions.includes(partition)) throw invalid(`${this.#plan.label} does not follow partition ${partition}`);
  }

  /** Waits until the tables include the `wanted` offsets, then runs `query` on that snapshot. */
  async #readAt<T>(wanted: RequiredOffsets, query: Query<Db, T>, call: ViewCall): Promise<T> {
    for (;;) {
      const answer = await this.#retry(call, 'store', () => this.#tables.maybeQuery(query, wanted, call));
      if ('value' in answer) return answer.value;
      await this.#untilReadable(answer, wanted, call);
    }
  }

  async #untilReadable(first: Serving, wanted: RequiredOffsets, call: ViewCall): Promise<void> {
    for (let serving = first; ; serving = await this.#retry(call, 'tables', () => this.#nextPoll())) {
      const hasOtherRights = await this.#retry(call, 'cluster', () => this.#tables.hasOtherRights(serving.callers, wanted));
      const missing = wanted.size === 0 ? undefined : await this.#findMissing(serving, call);
      if (!hasOtherRights && missing === undefined && this.#tables.includes(serving.progress, wanted)) return;
      call.shortfall = hasOtherRights ? OTHER_RIGHTS : this.#shortfallOf(serving.progress, wanted, missing);
      // Only a new build can add a skipped transaction.
      const next = missing === undefined ? undefined : await this.#retry(call, 'tables', () => this.#tables.failureOfNext());
      // An instance that has just started may be about to retry that build.
      // A failed rebuild can also make readers fall back to the serving build: see `Builds.read`.
      if (next !== undefined && this.#reporter.last !== undefined && (await this.#isStillMissing(call))) throw next;
      const failure = serving.failure ?? this.#worker.unrecorded;
      if (failure !== undefined && !this.#worker.isTrying) throw failure;
    }
  }

  #findMissing(serving: Serving, call: ViewCall): Promise<Missing | undefined> {
    return this.#retry(call, 'search', () => this.#tables.findMissing(serving));
  }

  async #isStillMissing(call: ViewCall): Promise<boolean> {
    return (await this.#findMissing(await this.#retry(call, 'store', () => this.#tables.state()), call)) !== undefined;
  }

  #shortfallOf(progress: Progress | undefined, wanted: RequiredOffsets, missing: Missing | undefined): Shortfall {
    if (missing !== undefined)
      return { message: `cannot be read yet: its tables ${describeMissing(missing)}`, hint: TYPES_HINT, needsBuild: true };
    if (progress === undefined) return { message: 'has not finished its first build', hint: BUILDING_HINT, needsBuild: true };
    const offsets = this.#offsetsOf(progress);
    const behind = [...wanted].find(([partition, offset]) => (offsets.get(partition) ?? 0) < offset);
    const detail =
      behind === undefined || progress.cluster !== this.#ledger.cluster
        ? 'its tables were built from the log of another cluster'
        : `partition ${behind[0]} is applied up to offset ${offsets.get(behind[0])}, and offset ${behind[1]} is needed`;
    return { message: `did not catch up in time: ${detail}`, hint: BEHIND_HINT };
  }

  /** Retries transient failures of the cluster and the store. Rejects when the call ends or the view is closed. */
  async #retry<T>(call: ViewCall, phase: Phase, run: (requestMs: number) => Promise<T>): Promise<T> {
    const { scope } = call;
    for (let failures = 1; ; failures++) {
      scope.check();
      this.#checkOpen();
      call.enter(phase);
      try {
        const result = await run(Math.min(REQUEST_MS * 2 ** (failures - 1), REQUEST_MS_MAX));
        scope.lastFailure = undefined;
        return result;
      } catch (error) {
        if (LedgerlineError.is(error) ? !error.retryable : !this.#plan.store.isTransient(error)) throw error;
        scope.lastFailure = error;
        if (phase === 'tables') call.enter('store');
        await sleep(backoffMs(failures), scope.signal);
      }
    }
  }

  /** The state of the tables after this instance's next write, or after `POLL_MS`. */
  #nextPoll(): Promise<Serving> {
    this.#poll ??= this.#progress
      .waitAtMost(POLL_MS)
      .then(() => this.#tables.state())
      .finally(() => {
        this.#poll = undefined;
      });
    return this.#poll;
  }
}

/** The same plan, with the application's callbacks monitored for stalls. */
function watched<Db>(plan: ViewPlan<Db>, stalls: StallWatch): ViewPlan<Db> {
  const { clear, apply, applyState } = plan;
  return {
    ...plan,
    clear: (db) => stalls.watch('clear', undefined, () => clear(db)),
    apply: (transaction, db) => stalls.watch('apply', transaction, () => apply(transaction, db)),
    applyState: applyState && ((changes, db) => stalls.watch('applyState', undefined, () => applyState(changes, db))),
  };
}

function sum(offsets: RequiredOffsets): number {
  return [...offsets.values()].reduce((all, offset) => all + offset, 0);
}
