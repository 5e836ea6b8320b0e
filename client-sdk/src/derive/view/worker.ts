// Keeps a view up to date while this instance has the turn. It works in rounds, each as the record of the view says:
// the build that serves is applied, and the one that is being made beside it, until that one has everything. Then the
// record changes, and with it begins the next round. An instance may die anywhere: the next one reads the record.
//
//   record                        what a round does                                   it ends with
//   { building: 1 }               applies 1 until it has everything                   { serving: 1 }
//   { serving: 1 }                applies 1                                           -
//   { serving: 1, building: 2 }   applies both; when 2 has caught up, only 2          { serving: 2 }
//   any                           `rebuild()`, or a build that the log left behind    building: the next number
//                                 or that was made of other types
import type { FollowState } from '../../api/api-derive.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import type { StateTeller } from '../state-teller.ts';
import { inTurn } from '../turn.ts';
import type { Bell } from './bell.ts';
import { Build, type ViewLedger } from './build.ts';
import { BuildIsolation } from './build-isolation.ts';
import type { Builds } from './builds.ts';
import { committedIn } from './committed.ts';
import type { ViewPlan } from './plan.ts';
import type { ViewRecord, Wanted } from './records.ts';

/** How often the record is looked at: another instance may have asked for a rebuild. */
const LOOK_MS = 1_000;

export interface WorkerOptions<Db> {
  readonly plan: ViewPlan<Db>;
  readonly ledger: ViewLedger;
  readonly builds: Builds<Db>;
  /** Rings when tables have changed. */
  readonly progress: Bell;
  readonly teller: StateTeller;
}

export class ViewWorker<Db> {
  readonly #options: WorkerOptions<Db>;
  readonly #teller: StateTeller;
  readonly #isolation: BuildIsolation<Db>;
  #closing = new AbortController().signal;
  #trouble: unknown;
  #unrecorded: Error | undefined;
  #sweeping: Promise<void> | undefined;
  #isUnswept = false;
  /** Ends the round that is under way. */
  #round = new AbortController();

  constructor(options: WorkerOptions<Db>) {
    this.#isolation = new BuildIsolation(options.plan, () => this.look());
    this.#options = options;
    this.#teller = options.teller;
  }

  /** Why this instance has stopped, if it could not write that down for all. */
  get unrecorded(): Error | undefined {
    return this.#unrecorded;
  }

  /** What keeps this instance from getting on for now; `undefined`: nothing, or another one does the work. */
  get trouble(): unknown {
    return this.#trouble;
  }

  /** This instance begins, or has the turn, and may yet get past what another one has failed at. */
  get isTrying(): boolean {
    const state = this.#teller.last?.kind;
    return state !== 'waiting' && state !== 'stopped';
  }

  /** Works whenever it has the turn, until the signal is aborted. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { plan } = this.#options;
    const { store, takeoverMs } = plan;
    const onRetry = (cause: unknown): void => this.#tell({ kind: 'retrying', cause });
    const turn = { store, takeoverMs, name: `view/${plan.name}`, onWait: () => this.#tell({ kind: 'waiting' }), onRetry };
    this.#closing = signal;
    while (!signal.aborted) {
      try {
        await inTurn(turn, (held) => this.#work(held, signal), signal);
      } catch (thrown) {
        const isRecorded = thrown instanceof Stopped && thrown.isRecorded;
        const error = thrown instanceof Stopped ? thrown.error : (thrown as Error);
        if (!isRecorded) this.#unrecorded = error;
        this.#tell({ kind: 'stopped', error });
        await this.#untilOthersGetOn(signal);
        this.#unrecorded = undefined;
      }
    }
  }

  /** The record has changed. */
  look(): void {
    this.#round.abort();
  }

  /** `closing`: of the view, which may have the turn again. */
  async #work(signal: AbortSignal, closing: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const stop = this.#isolation.takeStop();
      if (stop !== undefined) throw new Stopped(await stop, false);
      const round = new AbortController();
      this.#round = round;
      const { builds, plan } = this.#options;
      const record = await builds.change((now) => withTypes(now, plan.types), signal);
      // Readers may hold an old build for long, and nobody waits for them.
      this.#isUnswept = true;
      this.#sweeping ??= this.#sweep(closing);
      await this.#workAs(record, AbortSignal.any([signal, round.signal]));
    }
  }

  /** Removes the builds that no record names. Never rejects. */
  async #sweep(signal: AbortSignal): Promise<void> {
    const { builds, plan } = this.#options;
    while (this.#isUnswept && !signal.aborted) {
      this.#isUnswept = false;
      try {
        await builds.sweep(signal);
      } catch (error) {
        this.#isUnswept = plan.store.isTransient(error);
        if (this.#isUnswept) await sleep(LOOK_MS, signal);
      }
    }
    this.#sweeping = undefined;
  }

  /** One round. Rejects with Stopped if no build gets on. */
  async #workAs(record: ViewRecord, signal: AbortSignal): Promise<void> {
    const { serving, building } = record;
    const old = serving === undefined ? undefined : this.#follow(serving, { isServing: true, tells: true, signal });
    const next = building === undefined ? undefined : this.#follow(building, { isServing: false, tells: old === undefined, signal });
    const running = [old, next].filter((one) => one !== undefined);
    const failed: Stopped[] = [];
    let stuck = 0;
    const watch = async ({ number, ended }: Following<Db>): Promise<void> => {
      const ending = await ended;
      if (ending.kind === 'aborted') return;
      stuck++;
      if (ending.kind === 'lost') {
        const now = await this.#options.builds.change((found) => replaced(found, number), signal);
        if (now.building !== building) return this.look();
      } else {
        failed.push(new Stopped(ending.error, ending.isRecorded));
        if (number === serving) this.#tell({ kind: 'stopped', error: ending.error });
        else if (stuck < running.length) this.#warn(`the old tables go on, since new ones cannot be built: ${ending.error.message}`);
      }
      // The old build may have been ended in favour of one that now failed.
      if (stuck === running.length || old?.isStopped === true) this.look();
    };
    const tasks = [...running.map(watch), this.#watchRecord(record, signal)];
    if (next !== undefined) tasks.push(this.#swap(old, next, signal));
    await Promise.all(tasks).catch(async (error: unknown) => {
      this.look();
      await Promise.allSettled(tasks);
      throw error;
    });
    const [first] = failed;
    if (first === undefined || stuck < running.length) return;
    // Readers look at the build that serves. If the log has left that behind, they wait for the one that failed.
    if (old !== undefined && failed.length < running.length) await old.build.fail(first.error);
    throw first;
  }

  #follow(number: number, how: { readonly isServing: boolean; readonly tells: boolean; readonly signal: AbortSignal }): Following<Db> {
    const { plan, ledger, builds, progress } = this.#options;
    const onState = (state: FollowState): void => {
      if (how.tells) this.#tell(state);
    };
    const { isServing } = how;
    const space = builds.spaceOf(number);
    const build = new Build({
      ...{ plan, ledger, space, isServing, onState },
      checkTables: (scope) => this.#isolation.checkTables(scope, { replacesAnother: !isServing && number > 1 }),
      onLateStatement: (error) => this.#isolation.discard(space, error, this.#closing),
      onProgress: () => progress.ring(),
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

  /** Lets the new build serve as soon as it has everything, and nothing less than the old one. */
  async #swap(old: Following<Db> | undefined, next: Following<Db>, signal: AbortSignal): Promise<void> {
    await this.#untilCaughtUp(next.build, signal);
    if (signal.aborted) return;
    await old?.stop();
    await this.#untilCaughtUp(next.build, signal);
    if (signal.aborted) return;
    const { number } = next;
    await this.#options.builds.change((now) => (now.building === number ? { ...now, serving: number, building: undefined } : now), signal);
    this.look();
  }

  /** Resolves when the build has all that was committed before the call, or the signal is aborted. */
  async #untilCaughtUp(build: Build<Db>, signal: AbortSignal): Promise<void> {
    const { ledger, plan, progress } = this.#options;
    const quiet = progress.ringOn(signal);
    let wanted: Wanted | undefined;
    for (let failures = 1; wanted === undefined && !signal.aborted; failures++) {
      wanted = await committedIn(ledger, plan.partitions, { signal }).catch(() => undefined);
      if (wanted === undefined) await sleep(backoffMs(failures), signal);
    }
    while (wanted !== undefined && !build.has(wanted) && !signal.aborted) await progress.next();
    quiet();
  }

  /** Ends the round when another instance has changed the record. */
  async #watchRecord(record: ViewRecord, signal: AbortSignal): Promise<void> {
    for (;;) {
      await sleep(LOOK_MS, signal);
      if (signal.aborted) return;
      const now = await this.#options.builds.record().catch(() => record);
      if (now?.serving !== record.serving || now?.building !== record.building) this.look();
    }
  }

  /**
   * This instance could not get on. If another one can, such as one with newer code, it may take part again. So it may
   * if the database can be read again.
   */
  async #untilOthersGetOn(signal: AbortSignal): Promise<void> {
    const { builds, plan } = this.#options;
    const look = async (): Promise<string | undefined> => {
      const record = await builds.record();
      const numbers = [record?.serving, record?.building].filter((number) => number !== undefined);
      const moments = await Promise.all(numbers.map((number) => builds.momentOf(number, plan.who)));
      return JSON.stringify([record, moments.map(({ progress }) => progress)]);
    };
    let first: string | undefined;
    while (!signal.aborted) {
      const now = await look().catch(() => 'unreadable');
      if (first !== undefined && now !== first) return;
      first = now;
      await sleep(LOOK_MS, signal);
    }
  }

  #tell(state: FollowState): void {
    // Each attempt begins with catching up.
    if (state.kind !== 'catching-up') this.#trouble = state.kind === 'retrying' ? state.cause : undefined;
    const isNews = this.#teller.tell(state);
    // Nobody would notice, if nobody reads: the tables just stay as they are.
    if (isNews && state.kind === 'stopped' && this.#options.plan.onState === undefined)
      process.emitWarning(state.error.message, state.error.name);
  }

  #warn(what: string): void {
    process.emitWarning(`${this.#options.plan.who}: ${what}`);
  }
}

/** A build that this instance applies. */
interface Following<Db> {
  readonly number: number;
  readonly build: Build<Db>;
  readonly ended: ReturnType<Build<Db>['run']>;
  readonly isStopped: boolean;
  stop(): Promise<void>;
}

/** No build gets on, until somebody has looked. */
class Stopped extends Error {
  readonly error: Error;
  readonly isRecorded: boolean;

  constructor(error: Error, isRecorded: boolean) {
    super(error.message);
    this.error = error;
    this.isRecorded = isRecorded;
  }
}

/** A build cannot go on, so another one is made, unless one is already. */
function replaced(record: ViewRecord, lost: number): ViewRecord {
  const isNeeded = record.building === lost || (record.serving === lost && record.building === undefined);
  return isNeeded ? anew(record) : record;
}

export function anew(record: ViewRecord): ViewRecord {
  const number = record.last + 1;
  return { ...record, building: number, last: number };
}

/** Tables that were made of other types lack transactions, or have too many: so they are made again. */
function withTypes(record: ViewRecord, types: readonly string[] | undefined): ViewRecord {
  return JSON.stringify(record.types) === JSON.stringify(types) ? record : { ...anew(record), types };
}
