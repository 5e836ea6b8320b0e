// The shared record that names a view's serving build and the build in progress. Every read consults it, so all
// instances switch to a new build as soon as the record changes.
import type { Records, Store } from '../../api/api-store.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { SDK_SPACE } from '../lease.ts';
import { coverageOf } from './coverage.ts';
import { type BuildStatus, type Coverage, decode, encode, isBuild, readBuildStatus, type ViewRecord } from './records.ts';
import { storedFilter, type ViewFilter } from './stored-filter.ts';
import type { ViewPlan } from './view-plan.ts';

/** The SQLSTATE for the schema of another login. */
const INSUFFICIENT_PRIVILEGE = '42501';

/** Replaces the build in progress, whose space belongs to something else. */
export function withSkippedBuild(record: ViewRecord): ViewRecord {
  const { last, skipped = [] } = record;
  return { ...record, building: last + 1, last: last + 1, skipped: [...skipped, last] };
}

export function isFirstBuild({ skipped = [] }: ViewRecord, build: number): boolean {
  return skipped.filter((number) => number < build).length === build - 1;
}

export class Builds<Db> {
  readonly #store: Store<Db>;
  readonly #name: string;
  readonly #key: string;
  readonly #initial: ViewRecord;
  #hasSdkSpace = false;
  /** From the latest read of the record. Restores the coverage if an older client rewrites the record without it. */
  #observed: Coverage | undefined;

  constructor({ store, name, ...filter }: Pick<ViewPlan<Db>, 'store' | 'name'> & ViewFilter) {
    this.#store = store;
    this.#name = name;
    this.#key = `view/${name}`;
    this.#initial = { building: 1, last: 1, types: storedFilter(filter) };
  }

  spaceOf(build: number): string {
    return `${this.#name}_${build}`;
  }

  /** Returns `undefined` if the view does not exist yet. */
  async record(): Promise<ViewRecord | undefined> {
    this.#hasSdkSpace ||= await this.#exists(SDK_SPACE);
    if (!this.#hasSdkSpace) return undefined;
    const record = await this.#store.read(SDK_SPACE, async (_, records) => decode<ViewRecord>(await records.get(this.#key)));
    if (record !== undefined) this.#observed = coverageOf(record, this.#observed) ?? this.#observed;
    return record;
  }

  /**
   * Updates the record and returns the new value. Transient failures are retried, so `change` may be called with its
   * own result. A new build skips the numbers of existing spaces.
   */
  async change(change: (record: ViewRecord) => ViewRecord, signal: AbortSignal): Promise<ViewRecord> {
    // Only the numbers in question are checked, because listing a space can wait for its writer, or fail.
    const isTaken = new Map<number, boolean>();
    for (let failures = 0; ; ) {
      try {
        const result = await this.#store.write(SDK_SPACE, async (_, records) => {
          const stored = await records.get(this.#key);
          const found = decode<ViewRecord>(stored) ?? this.#initial;
          const changed = change(found);
          let next = { ...changed, coverage: coverageOf(changed, coverageOf(found, this.#observed)) };
          // A build is added to the record before it is created, so a space that precedes its number is not one.
          const isNew = stored === undefined || next.last > found.last;
          while (isNew && isTaken.get(next.last)) {
            const later = withSkippedBuild(next);
            next = { ...later, coverage: coverageOf(later, next.coverage) };
          }
          if (isNew && !isTaken.has(next.last)) return { unchecked: next.last };
          if (encode(next) !== stored) await records.set(this.#key, encode(next));
          return next;
        });
        if (!('unchecked' in result)) return result;
        isTaken.set(result.unchecked, await this.#isTaken(result.unchecked));
      } catch (error) {
        if (signal.aborted || !this.#store.isTransient(error)) throw error;
        await sleep(backoffMs(++failures), signal);
      }
    }
  }

  /**
   * Reads one snapshot of the serving build; `undefined` if there is none yet, or its tables are gone. `coverage` was
   * read before the snapshot was taken, and holds for it only if `isCurrent` confirms it afterwards.
   */
  async read<T>(run: (db: Db, records: Records, coverage: Coverage) => Promise<T>): Promise<T | undefined> {
    let failures = 0;
    for (;;) {
      const record = await this.record();
      if (record?.serving === undefined) return undefined;
      const { serving, last } = record;
      const coverage = (await this.#trustedCoverage(record)) ?? { build: serving, last, types: [] };
      const space = this.spaceOf(serving);
      let isOpen = false;
      try {
        return await this.#store.read(space, (db, records) => {
          isOpen = true;
          return run(db, records, coverage);
        });
      } catch (error) {
        if (isOpen) throw error;
        // The build may have been replaced and dropped since the record was read.
        if ((await this.record())?.serving !== serving) continue;
        if (!(await this.#exists(space))) return undefined;
        // The space may have been recreated since.
        if (++failures > 1) throw error;
      }
    }
  }

  /**
   * Readers do not rely on assumed coverage while a rebuild runs. If the rebuild has failed, they would wait forever,
   * so they keep using the serving tables, like the older client that started it.
   */
  async #trustedCoverage(record: ViewRecord): Promise<Coverage | undefined> {
    const coverage = coverageOf(record, this.#observed);
    if (coverage?.isAssumed !== true) return coverage;
    if ((await this.statusOf(record.last, this.#name)).failure === undefined) return undefined;
    this.#observed = { ...coverage, isAssumed: undefined };
    return this.#observed;
  }

  /** Whether `coverage` is still valid: no lease holder with different types has started since it was read. */
  async isCurrent(coverage: Coverage): Promise<boolean> {
    return (await this.record())?.last === coverage.last;
  }

  /** The progress and failure of a build; empty if it does not exist. */
  async statusOf(build: number, label: string): Promise<BuildStatus> {
    const space = this.spaceOf(build);
    for (let failures = 0; await this.#exists(space); ) {
      try {
        return await this.#store.read(space, (_, records) => readBuildStatus(records, label));
      } catch (error) {
        // An obsolete build is dropped, and dropped again if a stale lease holder recreates it.
        const record = await this.record();
        if (build !== record?.serving && build !== record?.building) break;
        if (++failures > 1) throw error;
      }
    }
    return { progress: undefined, failure: undefined };
  }

  /** `undefined` if the build does not exist, or its space belongs to something else. */
  async callersOf(build: number): Promise<BuildStatus['callers']> {
    try {
      return (await this.statusOf(build, this.#name)).callers;
    } catch (error) {
      if (await this.#isBuild(this.spaceOf(build))) throw error;
      return undefined;
    }
  }

  async #exists(space: string): Promise<boolean> {
    return (await this.#store.spaces(space)).includes(space);
  }

  /** Whether a new build must skip the number. A view that has lost its record continues its first build. */
  async #isTaken(build: number): Promise<boolean> {
    const space = this.spaceOf(build);
    return (await this.#exists(space)) && !(build === 1 && (await this.#isBuild(space)));
  }

  async #isBuild(space: string): Promise<boolean> {
    try {
      return await this.#store.read(space, (_, records) => isBuild(records));
    } catch (error) {
      if ((error as { readonly code?: unknown }).code === INSUFFICIENT_PRIVILEGE || !(await this.#exists(space))) return false;
      throw error;
    }
  }

  /** Drops the builds that the record no longer refers to. */
  async sweep(signal: AbortSignal): Promise<void> {
    // List first: a build is added to the record before it is created, and is never added again after its removal.
    const found = await this.#store.spaces(`${this.#name}_`);
    // Use a write, because a pool may send a read to a replica that does not have the newest build yet.
    const { serving, building, last, skipped = [] } = await this.change((now) => now, signal);
    for (const space of found) {
      const build = Number(space.slice(this.#name.length + 1));
      const isOfView = Number.isInteger(build) && this.spaceOf(build) === space && build >= 1 && build <= last;
      if (isOfView && ![serving, building, ...skipped].includes(build) && (await this.#isBuild(space))) await this.#store.drop(space);
    }
  }
}
