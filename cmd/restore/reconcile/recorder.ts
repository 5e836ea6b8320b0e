// Decides what one run of `reconcile` adds to the reconciliation records, and reports what still blocks `resume`.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { CommandError } from '../../shared/exit.ts';
import type { ReconciliationRecord } from '../reconciliation-record.ts';
import type { RecordedSource } from '../recorded-runs.ts';
import type { ReconcileContext } from './context.ts';
import { earlierRunsOf } from './earlier-runs.ts';
import type { NextStep } from './next-step.ts';
import type { OldLog } from './old-log.ts';
import type { Partition } from './partition.ts';
import { RUN_AGAIN } from './restored-log.ts';
import type { Source } from './sources.ts';
import type { Summary } from './summary.ts';

export class Recorder implements AsyncDisposable {
  readonly #cluster: string;
  readonly #client: ReconcileContext;
  readonly #records: readonly ReconciliationRecord[];
  /** Why the pause must continue although this run has found nothing to repair. */
  readonly #objections: string[] = [];
  #admin: Ledgerline | undefined;
  #isApplying = false;

  constructor(source: Source, partitions: readonly Partition[], client: ReconcileContext) {
    this.#cluster = source.cluster;
    this.#client = client;
    this.#records = partitions.map(({ record }) => record);
  }

  /** Call it before the first write of `--apply`. Leaves the indexes of the restored log up to date. */
  async begin(partitions: readonly Partition[]): Promise<void> {
    this.#isApplying = true;
    for (const { old } of partitions) await this.#markBegun(old);
    for (const { restored } of partitions) await restored.catchUp();
  }

  /** Records the result of each paused partition. */
  async end(summaries: readonly Summary[]): Promise<void> {
    for (const summary of summaries) {
      const { old, restored } = summary.partition;
      if (!restored.isPaused) continue;
      const isStale = old.lastOffset < old.sourceEnd;
      if (isStale)
        this.#objections.push(
          `partition ${old.partition} of the source ends at offset ${old.lastOffset}, but the source of the restore reached ${old.sourceEnd}`,
        );
      if (summary.isClean && !isStale) await this.#markClean(summary.partition);
      // A concurrent run with other exclusions may have cleared the record.
      else if (this.#isApplying) await this.#markBegun(old);
    }
  }

  /** Whether `resume` would refuse, whatever this run has found. Call it after `end`. */
  get isBlocked(): boolean {
    return this.#objections.length > 0;
  }

  /** Replaces a next step that leads to `resume` too early. Call it after `end`. */
  corrected(next: NextStep): NextStep {
    if (!this.isBlocked || (next.step !== 'resume' && next.step !== 'records')) return next;
    const text = `${this.#objections.join('; ')}. Run this command with a source that reaches that offset, as an admin`;
    return { step: 'later-source', text };
  }

  async #markBegun(old: OldLog): Promise<void> {
    const record = await this.#recordOf(old);
    const source = { cluster: this.#cluster, end: Math.max(old.lastOffset, old.sourceEnd) };
    if (!record.hasBegun(source)) await this.#write(record, 'begun', source);
  }

  async #markClean(partition: Partition): Promise<void> {
    const record = await this.#recordOf(partition.old);
    const source = { cluster: this.#cluster, end: partition.old.lastOffset };
    try {
      // This comes first, so that an interruption leaves one of the two runs unfinished.
      await this.#takeOver(partition);
      if (!record.hasClean(source)) await this.#write(record, 'clean', source);
    } catch (error) {
      // A reader may compare the logs.
      if (this.#isApplying || !LedgerlineError.is(error) || error.code !== 'FORBIDDEN') throw error;
    }
    if (record.objection !== undefined) this.#objections.push(record.objection);
  }

  /** The restored log now has all that the source has, so it is as far with the earlier clusters as the source was. */
  async #takeOver(partition: Partition): Promise<void> {
    const { record } = partition;
    const { unfinished = [], clean = [], abandoned = [] } = (await earlierRunsOf(partition, this.#client.signal)) ?? {};
    for (const source of unfinished) if (!record.hasClean(source) && !record.hasBegun(source)) await this.#write(record, 'begun', source);
    for (const source of [...clean, ...abandoned.filter(({ cluster }) => !record.hasOwnRun(cluster))])
      if (record.stateOf(source.cluster) === 'unfinished' && !record.hasClean(source)) await this.#write(record, 'clean', source);
  }

  async #recordOf({ partition }: OldLog): Promise<ReconciliationRecord> {
    const record = defined(this.#records[partition - 1], 'a partition');
    await record.catchUp();
    return record;
  }

  async #write(record: ReconciliationRecord, kind: 'begun' | 'clean', source: RecordedSource): Promise<void> {
    const admin = await this.admin();
    await this.#client.writes.send(
      () => RUN_AGAIN,
      () => record.write(kind, source, admin),
    );
  }

  /** The connection that may write during the pause. */
  async admin(): Promise<Ledgerline> {
    const { connect, ledger } = this.#client;
    this.#admin ??= await connect();
    const admin = this.#admin;
    if (admin.cluster !== ledger.cluster)
      throw new CommandError(`the URL leads to both cluster ${ledger.cluster} and cluster ${admin.cluster}`, {
        code: 'WRONG_CLUSTER',
        hint: 'stop the old nodes, and list only restored nodes in the URL',
      });
    return admin;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#admin?.close();
  }
}
