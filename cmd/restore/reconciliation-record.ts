// The reconciliation record of a partition: voids in the restored log that state whether `--apply` has finished. It
// continues the records of the ancestors that never resumed. `reconcile` writes it, and `resume` obeys it.
// docs/internals/restores.md has the rules.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { ancestryOf, resumeKeyOf } from '@ledgerline/client/internal';
import { latin1 } from '#protocol';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { batchRows } from '../../consensus/vocabulary/batch.ts';
import { postedOf } from '../../consensus/vocabulary/posted.ts';
import { CommandError } from '../shared/exit.ts';
import { RecordedRuns, type RecordedSource, type Run, runKeyOf, runOf, startKeyOf } from './recorded-runs.ts';

/** A write is repeated only if its random digits were in use, or a concurrent run has reversed it. */
const ATTEMPTS_MAX = 8;

export interface Reader {
  readonly ledger: Ledgerline;
  readonly signal: AbortSignal;
  /** The deadline of each call, including its retries. */
  readonly timeoutMs: number;
}

/** What the log has of the ancestors that it does not show to have resumed. */
export interface Inheritance {
  /** Newest first. */
  readonly clusters: readonly string[];
  /** Those among them that have a record. */
  readonly recording: readonly string[];
  /** In log order. */
  readonly runs: readonly Run[];
}

export class ReconciliationRecord {
  readonly partition: number;
  readonly #client: Reader;
  /** The inherited runs, followed by this cluster's. */
  readonly #runs = new RecordedRuns();
  readonly #ownRuns = new RecordedRuns();
  /** The old clusters with an unfinished run of this cluster after each void of the record, in log order. */
  readonly #history: { readonly offset: number; readonly unfinished: readonly string[] }[] = [];
  #inheritance: Inheritance | undefined;
  /** The last offset that has been read. `undefined` while this cluster has no record. */
  #lastOffset: number | undefined;

  constructor(partition: number, client: Reader) {
    this.partition = partition;
    this.#client = client;
  }

  get exists(): boolean {
    return this.#lastOffset !== undefined;
  }

  /** Call `catchUp` first. */
  get inheritance(): Inheritance {
    return defined(this.#inheritance, 'a record that was read');
  }

  /** Why the partition must not resume, if so. */
  get objection(): string | undefined {
    const needs = this.#runs.unfinished.map(({ cluster, end }) => `a source of cluster ${cluster} that reaches offset ${end}`);
    if (needs.length === 0 && (!this.exists || this.#history.length > 0)) return undefined;
    const remedy = needs.length === 0 ? '' : `: it needs a clean run with ${needs.join(', and one with ')}`;
    return `the reconciliation of partition ${this.partition} is unfinished${remedy}`;
  }

  /** Reads everything that was acknowledged before the call. Rejects with `COMPACTED` if a part is no longer kept. */
  async catchUp(): Promise<void> {
    const { ledger, signal } = this.#client;
    if (this.#inheritance === undefined) {
      this.#inheritance = await this.#readInheritance();
      for (const run of this.#inheritance.runs) this.#runs.add(run);
    }
    this.#lastOffset ??= await this.#offsetOf(startKeyOf(ledger.cluster));
    if (this.#lastOffset === undefined) return;
    const last = await ledger.committedOffset({ partition: this.partition, signal });
    for await (const { run, offset } of this.#read([ledger.cluster], { first: this.#lastOffset + 1, last })) {
      this.#runs.add(run);
      this.#ownRuns.add(run);
      this.#history.push({ offset, unfinished: this.#ownRuns.unfinished.map(({ cluster }) => cluster) });
    }
    this.#lastOffset = Math.max(this.#lastOffset, last);
  }

  /** How far the reconciliation of an old cluster is, as last read. */
  stateOf(cluster: string): 'absent' | 'unfinished' | 'clean' {
    return this.#runs.stateOf(cluster);
  }

  /** Whether a run for the old cluster has begun since the last restore, and is unfinished, as last read. */
  hasOwnRun(cluster: string): boolean {
    return this.#ownRuns.stateOf(cluster) === 'unfinished';
  }

  /** Whether a cluster other than this one had an unfinished run at this offset, as last read. */
  hadOtherRunAt(offset: number, cluster: string): boolean {
    const { unfinished = [] } = this.#history.findLast((entry) => entry.offset < offset) ?? {};
    return unfinished.some((digits) => !cluster.startsWith(digits));
  }

  /** Whether this cluster's record, as last read, already objects until a run with this source is clean. */
  hasBegun(source: RecordedSource): boolean {
    return this.#ownRuns.hasBegun(source);
  }

  /** Whether a clean run with this source would add nothing to the record, as last read. */
  hasClean(source: RecordedSource): boolean {
    return this.#ownRuns.hasClean(source);
  }

  /** Resolves once the record has the run. `admin` must be connected with `reconcile: true`. */
  async write(kind: Run['kind'], source: RecordedSource, admin: Ledgerline): Promise<void> {
    const { ledger, signal } = this.#client;
    const options = { partition: this.partition, signal };
    if (!this.exists) await admin.resolve(startKeyOf(ledger.cluster), options);
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      await admin.resolve(runKeyOf(ledger.cluster, { ...source, kind }), options);
      await this.catchUp();
      if (kind === 'begun' ? this.hasBegun(source) : this.hasClean(source)) return;
    }
    throw new CommandError(`partition ${this.partition}: other runs keep changing the reconciliation record`, {
      code: 'FAILED',
      hint: 'stop the other runs of ledgerline reconcile, and run this one again',
    });
  }

  /** A resume settles everything before it, because it was either reconciled or forced. */
  async #readInheritance(): Promise<Inheritance> {
    const ancestry = await ancestryOf(this.#client.ledger);
    const at = this.partition - 1;
    const clusters: string[] = [];
    const recording: string[] = [];
    let first: number | undefined;
    for (const { cluster } of ancestry) {
      if ((await this.#offsetOf(resumeKeyOf(cluster))) !== undefined) break;
      clusters.push(cluster);
      const start = await this.#offsetOf(startKeyOf(cluster));
      if (start === undefined) continue;
      recording.push(cluster);
      first = start;
    }
    if (first === undefined) return { clusters, recording, runs: [] };
    // The fork can be lower than what was restored, if that is not proven to be committed.
    const { ledger, signal } = this.#client;
    const last =
      (await this.#offsetOf(startKeyOf(ledger.cluster))) ?? (await ledger.committedOffset({ partition: this.partition, signal }));
    try {
      const runs: Run[] = [];
      for await (const { run } of this.#read(clusters, { first: first + 1, last })) runs.push(run);
      return { clusters, recording, runs };
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
      // Each record may have an unfinished run for the cluster that its own has replaced.
      const replaced = ancestry.filter((_, position) => recording.includes(ancestry[position - 1]?.cluster ?? ''));
      const runs = replaced.map(({ cluster, forks, sourceEnds = forks }): Run => ({ kind: 'begun', cluster, end: sourceEnds[at] ?? 0 }));
      return { clusters, recording, runs };
    }
  }

  async #offsetOf(key: string): Promise<number | undefined> {
    const { ledger, signal } = this.#client;
    const found = await ledger.lookup(key, { partition: this.partition, signal, linearizable: true });
    return found.kind === 'not-yet' ? undefined : found.offset;
  }

  /** Yields the runs that the records of these clusters have in a range of offsets. */
  async *#read(
    clusters: readonly string[],
    { first, last }: { readonly first: number; readonly last: number },
  ): AsyncGenerator<{ readonly run: Run; readonly offset: number }, void, undefined> {
    if (last < first) return;
    const { ledger, signal, timeoutMs } = this.#client;
    const options = { partition: this.partition, signal };
    const indexOf = async (offset: number) => defined(await ledger.get(offset, options), 'a committed transaction').index;
    const [from, to] = await Promise.all([indexOf(first), indexOf(last)]);
    for await (const entries of ledger.entries({ ...options, from, to, deadlineMs: timeoutMs })) {
      for (const { type, payload, count, firstOffset } of entries) {
        if (type !== 'batch') continue;
        for (const [at, row] of batchRows(payload, count).entries()) {
          if (!row.isVoid || firstOffset + at < first) continue;
          const key = latin1(postedOf(row).label().key.bytes);
          yield* clusters.flatMap((cluster) => runOf(key, cluster) ?? []).map((run) => ({ run, offset: firstOffset + at }));
        }
      }
    }
  }
}
