// Keeps a view up to date while this instance holds the lease. It runs one round for each state of the view's record. A
// round updates the serving build and any new one, until the new one has caught up. The record then changes, which
// starts the next round. An instance may crash at any point: its successor continues from the record.
//
//   record                        the round                                           next record
//   { building: 1 }               applies 1 until it has caught up                    { serving: 1 }
//   { serving: 1 }                applies 1                                           -
//   { serving: 1, building: 2 }   applies both; once 2 has caught up, only 2          { serving: 2 }
//   any                           ends on `rebuild()`, on compaction past a build,    building: the next number
//                                 or on a change of the filter or the rights
import type { FollowState } from '../../api/api-derive.ts';
import { LedgerlineError } from '../../api/errors.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import type { ClientContext } from '../../cluster/call-scope.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { type CallerCheck, callerRefusalOf } from '../caller-check.ts';
import { findOutage } from '../cluster-probe.ts';
import { withLease } from '../lease.ts';
import type { StateReporter } from '../state-reporter.ts';
import { StoreTimeouts } from '../store-timeouts.ts';
import { Build } from './build.ts';
import { BuildIsolation } from './build-isolation.ts';
import { type Builds, isFirstBuild, withSkippedBuild } from './builds.ts';
import { committedIn } from './committed.ts';
import type { ConditionVariable } from './condition-variable.ts';
import type { RequiredOffsets, ViewRecord } from './records.ts';
import { storedFilter } from './stored-filter.ts';
import type { ViewPlan } from './view-plan.ts';

/** How often the record is polled. Another instance may have requested a rebuild. */
const POLL_MS = 1_000;

export interface WorkerOptions<Db> {
  readonly plan: ViewPlan<Db>;
  readonly ledger: LedgerReader;
  readonly context: Pick<ClientContext, 'cluster'>;
  readonly callers: CallerCheck;
  readonly builds: Builds<Db>;
  /** Notified when the tables have changed. */
  readonly progress: ConditionVariable;
  readonly reporter: StateReporter;
}

export class ViewWorker<Db> {
  readonly #options: WorkerOptions<Db>;
  readonly #compactedPartitions = new Set<number>();
  readonly #reporter: StateReporter;
  readonly #timeouts = new StoreTimeouts();
  readonly #isolation: BuildIsolation<Db>;
  #closing = new AbortController().signal;
  #failure: unknown;
  #unrecorded: Error | undefined;
  #sweeping: Promise<void> | undefined;
  #needsSweep = false;
  /** Ends the current round. */
  #round = new AbortController();

  constructor(options: WorkerOptions<Db>) {
    this.#isolation = new BuildIsolation(options.plan, () => this.endRound());
    this.#options = options;
    this.#reporter = options.reporter;
  }

  /** Why this instance has stopped, if it could not store the failure for other instances. */
  get unrecorded(): Error | undefined {
    return this.#unrecorded;
  }

  /** The error after which this instance is retrying. `undefined` if there is none, or it does not hold the lease. */
  get problem(): unknown {
    return this.#failure;
  }

  /** Whether this instance is starting or holds the lease, and so may yet succeed where another one failed. */
  get isTrying(): boolean {
    const state = this.#reporter.last?.kind;
    return state !== 'waiting' && state !== 'stopped';
  }

  /** Updates the view whenever this instance holds the lease, until the signal is aborted. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { plan, context } = this.#options;
    const { store, takeoverMs } = plan;
    const onRetry = (cause: unknown): void => this.#report({ kind: 'retrying', cause });
    const lease = { store, takeoverMs, name: `view/${plan.name}`, onWait: () => this.#report({ kind: 'waiting' }), onRetry };
    const probe = async () => (this.#reporter.last?.kind === 'live' ? undefined : findOutage(context.cluster, plan.partitions));
    this.#closing = signal;
    while (!signal.aborted) {
      try {
        await withLease({ ...lease, findOutage: probe, timeouts: this.#timeouts }, (held) => this.#work(held, signal), signal);
      } catch (thrown) {
        const isRecorded = thrown instanceof Stopped && thrown.isRecorded;
        const error = thrown instanceof Stopped ? thrown.error : (thrown as Error);
        if (!isRecorded) this.#unrecorded = error;
        this.#report({ kind: 'stopped', error });
        // A grant or a `rebuild()` can end the refusal at any time.
        await (callerRefusalOf(error) === undefined ? this.#waitForOtherInstance(signal) : sleep(POLL_MS, signal));
        this.#unrecorded = undefined;
      }
    }
  }

  /** Ends the current round, so that the next one rereads the record. */
  endRound(): void {
    this.#round.abort();
  }

  /** Rejects with FORBIDDEN if a build belongs to another caller, unless this caller has requested its replacement. */
  async checkCaller(): Promise<void> {
    const { builds, callers } = this.#options;
    const record = await builds.record();
    if (record === undefined) return;
    for (const build of [this.#isTransferred(record) ? undefined : record.serving, record.building])
      if (build !== undefined) await callers.admit(await builds.callersOf(build));
  }

  #isTransferred({ accepted, serving = 0 }: ViewRecord): boolean {
    return accepted?.name === this.#options.callers.name && serving < accepted.build;
  }

  /** Returns false after a transient failure. Without this check, another caller's filter would start a rebuild. */
  async #maybeAdmit(): Promise<boolean> {
    try {
      await this.checkCaller();
      return true;
    } catch (cause) {
      if (!(LedgerlineError.is(cause) ? cause.retryable : this.#options.plan.store.isTransient(cause))) throw cause;
      if (!this.#closing.aborted) this.#report({ kind: 'retrying', cause });
      return false;
    }
  }

  /** `signal` is aborted when the lease is lost, and `closing` only when the view closes. */
  async #work(signal: AbortSignal, closing: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const stop = this.#isolation.takeStop();
      if (stop !== undefined) throw new Stopped(await stop, false);
      const round = new AbortController();
      this.#round = round;
      const { builds, plan } = this.#options;
      for (let failures = 1; !signal.aborted && !(await this.#maybeAdmit()); failures++) await sleep(backoffMs(failures), signal);
      if (signal.aborted) return;
      const record = await builds.change((now) => withTypes(now, storedFilter(plan)), signal);
      // Drop old builds in the background, because readers may hold them for a long time.
      this.#needsSweep = true;
      this.#sweeping ??= this.#sweep(closing);
      await this.#runRound(record, AbortSignal.any([signal, round.signal]));
    }
  }

  /** Drops the builds that the record no longer refers to. Never rejects. */
  async #sweep(signal: AbortSignal): Promise<void> {
    const { builds, plan } = this.#options;
    while (this.#needsSweep && !signal.aborted) {
      this.#needsSweep = false;
      try {
        await builds.sweep(signal);
      } catch (error) {
        this.#needsSweep = plan.store.isTransient(error);
        if (this.#needsSweep) await sleep(POLL_MS, signal);
      }
    }
    this.#sweeping = undefined;
  }

  /** Runs one round. Rejects with Stopped if no build can make progress. */
  async #runRound(record: ViewRecord, signal: AbortSignal): Promise<void> {
    const { serving, building } = record;
    const old = serving === undefined ? undefined : this.#follow(serving, record, { isServing: true, reportsState: true, signal });
    const next =
      building === undefined ? undefined : this.#follow(building, record, { isServing: false, reportsState: old === undefined, signal });
    const running = [old, next].filter((one) => one !== undefined);
    const failed: Stopped[] = [];
    let stuck = 0;
    const watch = async ({ number, ended }: RunningBuild<Db>): Promise<void> => {
      const result = await ended;
      if (result.kind === 'aborted') return;
      stuck++;
      if (result.kind === 'lost') {
        if (number === serving && stuck < running.length) this.#report({ kind: 'catching-up' });
        const now = await this.#options.builds.change((found) => withReplacement(found, number, result), signal);
        if (now.building !== building) return this.endRound();
      } else {
        failed.push(new Stopped(result.error, result.isRecorded));
        if (number === serving) this.#report({ kind: 'stopped', error: result.error });
        else if (stuck < running.length)
          this.#warn(`the old tables keep serving, because new ones cannot be built: ${result.error.message}`);
      }
      // The old build may have been stopped for a switch to the one that has now failed.
      if (stuck === running.length || old?.isStopped === true) this.endRound();
    };
    const tasks = [...running.map(watch), this.#watchRecord(record, signal)];
    if (next !== undefined) tasks.push(this.#swap(old, next, signal));
    await Promise.all(tasks).catch(async (error: unknown) => {
      this.endRound();
      await Promise.allSettled(tasks);
      throw error;
    });
    const [first] = failed;
    if (first === undefined || stuck < running.length) return;
    // Readers check the serving build. If the log was compacted past it, record the new build's failure in the serving
    // build, or readers would keep waiting.
    if (old !== undefined && failed.length < running.length) await old.build.fail(first.error);
    throw first;
  }

  #follow(
    number: number,
    record: ViewRecord,
    how: { readonly isServing: boolean; readonly reportsState: boolean; readonly signal: AbortSignal },
  ): RunningBuild<Db> {
    const { plan, ledger, builds, progress, callers } = this.#options;
    const onState = (state: FollowState): void => {
      if (how.reportsState) this.#report(state);
      if (state.kind === 'retrying') this.#timeouts.note(state.cause);
    };
    const { isServing } = how;
    const isTransferred = isServing && this.#isTransferred(record);
    const space = builds.spaceOf(number);
    const build = new Build({
      ...{ plan, ledger, callers, space, isServing, isTransferred, onState },
      compactedPartitions: this.#compactedPartitions,
      checkTables: (scope) => this.#isolation.checkTables(scope, { replacesAnother: !isServing && !isFirstBuild(record, number) }),
      onLateStatement: (error) => this.#isolation.discard(space, error, this.#closing),
      onProgress: () => progress.notifyAll(),
    });
    const stopping = new AbortController();
    const ended = build.run(AbortSignal.any([how.signal, stopping.signal]));
    const stop = async (): Promise<void> => {
      stopping.abort();
      await ended;
    };
    return {
      number,
      build,
      ended,
      stop,
      get isStopped() {
        return stopping.signal.aborted;
      },
    };
  }

  /** Switches reads to the new build once it has caught up with the log, and is not behind the old one. */
  async #swap(old: RunningBuild<Db> | undefined, next: RunningBuild<Db>, signal: AbortSignal): Promise<void> {
    await this.#untilCaughtUp(next.build, signal);
    if (signal.aborted) return;
    await old?.stop();
    await this.#untilCaughtUp(next.build, signal);
    if (signal.aborted) return;
    const { number } = next;
    await this.#options.builds.change((now) => (now.building === number ? { ...now, serving: number, building: undefined } : now), signal);
    this.endRound();
  }

  /** Resolves when the build includes everything committed before the call, or the signal is aborted. */
  async #untilCaughtUp(build: Build<Db>, signal: AbortSignal): Promise<void> {
    const { ledger, plan, progress } = this.#options;
    const removeListener = progress.notifyOnAbort(signal);
    let wanted: RequiredOffsets | undefined;
    for (let failures = 1; wanted === undefined && !signal.aborted; failures++) {
      wanted = await committedIn(ledger, plan.partitions, { signal }).catch(() => undefined);
      if (wanted === undefined) await sleep(backoffMs(failures), signal);
    }
    while (wanted !== undefined && !build.has(wanted) && !signal.aborted) await progress.wait();
    removeListener();
  }

  /** Ends the round when another instance has changed the record. */
  async #watchRecord(record: ViewRecord, signal: AbortSignal): Promise<void> {
    for (;;) {
      await sleep(POLL_MS, signal);
      if (signal.aborted) return;
      const now = await this.#options.builds.record().catch(() => record);
      if (now?.serving !== record.serving || now?.building !== record.building) this.endRound();
    }
  }

  /**
   * Waits after this instance has stopped. It competes for the lease again once another instance, perhaps with newer
   * code, has made progress, or once the database is readable again.
   */
  async #waitForOtherInstance(signal: AbortSignal): Promise<void> {
    const { builds, plan } = this.#options;
    const poll = async (): Promise<string | undefined> => {
      const record = await builds.record();
      const numbers = [record?.serving, record?.building].filter((number) => number !== undefined);
      const statuses = await Promise.all(numbers.map((number) => builds.statusOf(number, plan.label)));
      return JSON.stringify([record, statuses.map(({ progress }) => progress)]);
    };
    let first: string | undefined;
    while (!signal.aborted) {
      const now = await poll().catch(() => 'unreadable');
      if (first !== undefined && now !== first) return;
      first = now;
      await sleep(POLL_MS, signal);
    }
  }

  #report(state: FollowState): void {
    // Every retry starts with `catching-up`, so that state does not clear the failure.
    if (state.kind !== 'catching-up') this.#failure = state.kind === 'retrying' ? state.cause : undefined;
    const isChanged = this.#reporter.report(state);
    // Without a listener or a reader, the tables would go stale unnoticed.
    if (isChanged && state.kind === 'stopped' && this.#options.plan.onState === undefined)
      process.emitWarning(state.error.message, state.error.name);
  }

  #warn(what: string): void {
    process.emitWarning(`${this.#options.plan.label}: ${what}`);
  }
}

/** A build that this instance is updating. */
interface RunningBuild<Db> {
  readonly number: number;
  readonly build: Build<Db>;
  readonly ended: ReturnType<Build<Db>['run']>;
  readonly isStopped: boolean;
  stop(): Promise<void>;
}

/** No build can make progress until an operator intervenes. */
class Stopped extends Error {
  readonly error: Error;
  readonly isRecorded: boolean;

  constructor(error: Error, isRecorded: boolean) {
    super(error.message);
    this.error = error;
    this.isRecorded = isRecorded;
  }
}

/** Starts a new build to replace one that cannot continue, unless a replacement is already running. */
function withReplacement(record: ViewRecord, lost: number, { isForeign = false }): ViewRecord {
  if (isForeign && record.building === lost) return withSkippedBuild(record);
  const isNeeded = record.building === lost || (record.serving === lost && record.building === undefined);
  return isNeeded ? withNewBuild(record) : record;
}

export function withNewBuild(record: ViewRecord): ViewRecord {
  const number = record.last + 1;
  return { ...record, building: number, last: number };
}

/** Starts a new build if the filter has changed, because the tables would lack transactions or have extra ones. */
function withTypes(record: ViewRecord, types: readonly string[] | undefined): ViewRecord {
  return JSON.stringify(record.types) === JSON.stringify(types) ? record : { ...withNewBuild(record), types };
}
