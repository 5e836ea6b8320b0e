// Runs a query on the serving build, if its snapshot has the wanted offsets and lacks no transaction of the reader's
// types. Waiting and retrying are left to view.ts.
import type { Records } from '../../api/api-store.ts';
import { startPlainTimer, within } from '../../cluster/within.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import type { CallerCheck } from '../caller-check.ts';
import { type CallerRecords, listCallers } from '../caller-records.ts';
import type { Builds } from './builds.ts';
import { uncertainOffsets } from './coverage.ts';
import { type Missing, MissingTypes } from './missing-types.ts';
import {
  type BuildStatus,
  type Coverage,
  decode,
  hasAll,
  type Progress,
  progressText,
  type RequiredOffsets,
  readBuildStatus,
} from './records.ts';
import type { ViewCall } from './view-call.ts';
import type { ViewPlan } from './view-plan.ts';

/** A longer search of the log continues outside the snapshot, so that it does not hold a database connection. */
const SEARCH_IN_SNAPSHOT_MS = 250;

export type Query<Db, T> = (db: Db, progress: Progress, records: Records) => T | Promise<T>;

/** The state of the serving build. Until the first build serves reads, this holds only its failure, if any. */
export interface Serving extends BuildStatus {
  readonly coverage?: Coverage | undefined;
}

export interface ServingTablesOptions<Db> {
  readonly plan: ViewPlan<Db>;
  readonly ledger: LedgerReader;
  readonly builds: Builds<Db>;
  readonly callers: CallerCheck;
  /** Aborted when the view closes. */
  readonly signal: AbortSignal;
}

export class ServingTables<Db> {
  readonly #options: ServingTablesOptions<Db>;
  readonly #missing: MissingTypes;
  /** The coverage and the uncertain offsets that `#confirm` last checked against the view's record. */
  #confirmed: string | undefined;

  constructor(options: ServingTablesOptions<Db>) {
    this.#options = options;
    this.#missing = new MissingTypes(options.ledger, options.plan, options.signal);
  }

  async state(): Promise<Serving> {
    const { builds } = this.#options;
    return (await builds.read((_, records, coverage) => this.#stateIn(records, coverage))) ?? this.#stateBeforeFirstBuild();
  }

  async #stateIn(records: Records, coverage: Coverage): Promise<Serving> {
    return { ...(await readBuildStatus(records, this.#options.plan.label)), coverage };
  }

  async #stateBeforeFirstBuild(): Promise<Serving> {
    return { progress: undefined, failure: await this.failureOfNext() };
  }

  /** Why the build in progress cannot continue, if it has failed. */
  async failureOfNext(): Promise<Error | undefined> {
    const building = (await this.#options.builds.record())?.building;
    return building === undefined ? undefined : this.failureOf(building);
  }

  async failureOf(build: number): Promise<Error | undefined> {
    const { builds, plan } = this.#options;
    return (await builds.statusOf(build, plan.label)).failure;
  }

  includes(progress: Progress | undefined, wanted: RequiredOffsets): progress is Progress {
    return progress !== undefined && hasAll(progress, this.#options.ledger.cluster, wanted);
  }

  /** Whether a read must wait for a build with the present rights. Rejects if the rows belong to another caller. */
  async hasOtherRights(recorded: CallerRecords | undefined, wanted: RequiredOffsets): Promise<boolean> {
    const { callers } = this.#options;
    const mayBeStale = wanted.size === 0;
    return (await callers.admit(recorded, { mayBeStale })) && !mayBeStale;
  }

  /** A transaction of the reader's types that the build may have skipped. */
  async findMissing({ progress, coverage }: Pick<Serving, 'progress' | 'coverage'>): Promise<Missing | undefined> {
    const { ledger, plan } = this.#options;
    if (coverage === undefined || progress?.cluster !== ledger.cluster) return undefined;
    return this.#missing.find(coverage.types, uncertainOffsets(progress, plan));
  }

  /** Returns the query's result, or the tables' state if they cannot serve it. An empty `wanted` always qualifies. */
  async maybeQuery<T>(query: Query<Db, T>, wanted: RequiredOffsets, call: ViewCall): Promise<{ readonly value: T } | Serving> {
    const { builds, plan } = this.#options;
    let confirmation: Promise<boolean> | undefined;
    const reading = builds.read(async (db, records, coverage) => {
      const progress = decode<Progress>(await progressText(records));
      if (!this.includes(progress, wanted)) return this.#stateIn(records, coverage);
      if (await this.hasOtherRights(await listCallers(records), wanted)) return this.#stateIn(records, coverage);
      const uncertain = wanted.size === 0 ? wanted : uncertainOffsets(progress, plan);
      if (uncertain.size > 0) {
        call.enter('search');
        const isComplete = await this.#isCompleteWithinTimeout(progress, coverage);
        call.enter('store');
        if (!isComplete) return this.#stateIn(records, coverage);
        // Awaited only after the snapshot is released: it needs a second connection, and the pool may have none.
        confirmation = this.#confirm(coverage, uncertain);
        confirmation.catch(() => undefined);
      }
      call.scope.check();
      call.enter('query');
      const value = await query(db, progress, records);
      call.enter('store');
      return { value };
    });
    // Discard the result or exception if it may come from incomplete rows.
    await reading.catch(() => undefined);
    if (confirmation !== undefined && !(await confirmation)) return this.state();
    return (await reading) ?? this.#stateBeforeFirstBuild();
  }

  async #isCompleteWithinTimeout(progress: Progress, coverage: Coverage): Promise<boolean> {
    const bound = { timeoutMs: SEARCH_IN_SNAPSHOT_MS, startTimer: startPlainTimer, orElse: () => 'late' };
    return (await within(() => this.findMissing({ progress, coverage }), bound)) === undefined;
  }

  /** After the record was read and before the snapshot, a new lease holder with different types may have written. */
  async #confirm(coverage: Coverage, uncertain: RequiredOffsets): Promise<boolean> {
    const key = JSON.stringify([coverage, [...uncertain]]);
    if (key !== this.#confirmed && !(await this.#options.builds.isCurrent(coverage))) return false;
    this.#confirmed = key;
    return true;
  }
}
