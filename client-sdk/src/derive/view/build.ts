// One build of a view: tables that follow the log from its start. Each write commits the rows together with the
// checkpoint (`progress`), and only if the checkpoint is still the one that this instance last saw. After any failure
// the build rereads the checkpoint, so it need not know whether a failed write was committed.
import type { CommittedTransaction } from '../../api/api.ts';
import type { FollowState } from '../../api/api-derive.ts';
import type { Records, WriteOptions, WriteScope } from '../../api/api-store.ts';
import { invalid, isOutOfScope, LedgerlineError } from '../../api/errors.ts';
import { foreignSpaceError, isForeignSpace } from '../../api/foreign-space.ts';
import { IsolationError } from '../../api/isolation-error.ts';
import { StoppedError } from '../../api/stopped-error.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { Timer } from '../../cluster/timer.ts';
import { parseCursor } from '../../input/cursor.ts';
import { checkOffsetInLineage } from '../../read/ancestry.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { isSameRights, type ReadRights } from '../../read/read-rights.ts';
import { withTags } from '../../read/scoped-transaction.ts';
import type { CallerCheck } from '../caller-check.ts';
import { type CallerRecords, callerKey, changeCaller, listCallers } from '../caller-records.ts';
import { conditionsOf, shouldDeliver } from '../follow-options.ts';
import { writerAfter } from './coverage.ts';
import { maybeTakeRollback } from './forced-rollback.ts';
import { type AppliedPosition, bytesOf, LogFeed, type LogItem } from './log-feed.ts';
import {
  addDeadLetter,
  clearFailure,
  countDeadLetters,
  decode,
  encode,
  hasAll,
  isMirror,
  NOTHING_APPLIED,
  offsetIn,
  type PartitionProgress,
  type Progress,
  progressText,
  type RequiredOffsets,
  setFailure,
  setProgress,
} from './records.ts';
import { hasAccounts, isStartCompacted, stateSteps } from './state-steps.ts';
import { storedFilter } from './stored-filter.ts';
import type { ViewPlan } from './view-plan.ts';

/**
 * The maximum number of log transactions per database transaction. Larger batches amortize the fsync, but delay
 * the visibility of their rows.
 */
const BATCH_MAX = 1_000;
const BATCH_BYTES_MAX = 1024 * 1024;
/** A batch is committed after this long, because readers and `close` wait for it. */
const BATCH_MS = 200;
/** A view is no longer live if the transactions that it has taken need this long, or `slowMs` if that is longer. */
const BEHIND_MS_MIN = 10_000;
/** More dead letters than this mean that `apply` itself is broken. */
const DEAD_LETTERS_MAX = 1_000;

export type BuildResult =
  | { readonly kind: 'aborted' }
  /** The build cannot continue. `isRecorded` is true if the failure was stored for the readers of other instances. */
  | { readonly kind: 'failed'; readonly error: Error; readonly isRecorded: boolean }
  /** A new build is needed: the log was compacted past this one, its tables are gone, or it has other rights. */
  | { readonly kind: 'lost'; readonly isForeign?: boolean };

export interface BuildOptions<Db> {
  readonly plan: ViewPlan<Db>;
  readonly ledger: LedgerReader;
  readonly callers: CallerCheck;
  readonly space: string;
  /** The build may belong to another caller, and `rebuild()` is replacing it. */
  readonly isTransferred: boolean;
  /** The build serves reads, so it must not restart, and its tables must always match a prefix of the log. */
  readonly isServing: boolean;
  /** The partitions that the next build loads from the state. A log with a hole still has its first offset. */
  readonly compactedPartitions: Set<number>;
  /** Runs before each commit. Rejects if the view's callbacks wrote to tables that they must not modify. */
  readonly checkTables: (scope: WriteScope | undefined) => Promise<void>;
  readonly onLateStatement: (error: Error) => Promise<void>;
  readonly onProgress: () => void;
  readonly onState: (state: FollowState) => void;
}

/** Runs one of the view's callbacks, through the store's `WriteScope` if it provides one. */
type Call<Db> = (run: (db: Db) => unknown, options?: { readonly isSetup: boolean }) => Promise<unknown>;

/** Another instance has written to the build, or the database was restored. A chaos run also simulates this. */
class CheckpointChanged extends Error {}
class BuildLost extends Error {}

export class Build<Db> {
  readonly #options: BuildOptions<Db>;
  /** The checkpoint as last read or written, and its encoded form. */
  #progress: Progress | undefined;
  #text: string | undefined;
  /** By partition, the rights that this instance has recorded since it read the checkpoint. */
  readonly #rights = new Map<number, ReadRights>();
  #batchMax = BATCH_MAX;
  #failures = 0;

  constructor(options: BuildOptions<Db>) {
    this.#options = options;
  }

  has(wanted: RequiredOffsets): boolean {
    return this.#progress !== undefined && hasAll(this.#progress, this.#options.ledger.cluster, wanted);
  }

  /** Applies committed transactions until the signal is aborted or the build cannot continue. Never rejects. */
  async run(signal: AbortSignal): Promise<BuildResult> {
    while (!signal.aborted) {
      try {
        await this.#follow(signal);
      } catch (error) {
        // Closing the client closes its views.
        if (signal.aborted || (LedgerlineError.is(error) && error.code === 'CLOSED')) break;
        if (isForeignSpace(error)) return { kind: 'lost', isForeign: true };
        if (error instanceof BuildLost || (isCompacted(error) && this.#options.plan.applyState !== undefined)) return { kind: 'lost' };
        if (this.#options.isTransferred && LedgerlineError.is(error) && isOutOfScope(error)) return { kind: 'lost' };
        const result = error instanceof CheckpointChanged || this.#isTransient(error) ? undefined : await this.fail(error);
        if (result !== undefined) return result;
        this.#failures++;
        if (!(error instanceof CheckpointChanged)) this.#options.onState({ kind: 'retrying', cause: error });
        await sleep(backoffMs(this.#failures), signal);
      }
    }
    return { kind: 'aborted' };
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { plan, ledger, onState } = this.#options;
    await this.#begin(signal);
    for (const partition of plan.partitions) await this.#maybeLoadState(partition, signal);
    const starts = plan.partitions.map((partition) => {
      const { offset, place } = this.#logCheckpoint(partition);
      return { partition, offset, place };
    });
    const feed = new LogFeed({ ledger, starts, ...conditionsOf(plan), signal, onState });
    try {
      for (;;) {
        const items = await feed.take();
        if (items.length === 0) await this.#checkUnchanged();
        const slow = new Timer(() => feed.noteBehind(), Math.max(plan.slowMs, BEHIND_MS_MIN)).unref();
        await this.#applyAll(items, signal).finally(() => slow.stop());
      }
    } catch (error) {
      if (isCompacted(error) && feed.failedPartition !== undefined) this.#options.compactedPartitions.add(feed.failedPartition);
      throw error;
    } finally {
      feed.close();
    }
  }

  /**
   * Detects a database that was restored or has lost its last commits. The build then resumes from the older
   * checkpoint.
   */
  async #checkUnchanged(): Promise<void> {
    await this.#writeRecords(async () => {});
  }

  /** A write without the view's callbacks. SQLite attributes their late statements to the latest write of any kind. */
  #writeRecords(change: (records: Records) => Promise<void>): Promise<void> {
    const { plan, space, onLateStatement } = this.#options;
    return plan.store.write(space, (_, records) => this.#checkCurrent(records).then(() => change(records)), { onLateStatement });
  }

  /**
   * Locks the checkpoint until the write ends. Throws CheckpointChanged if it differs from the one that this instance
   * last read or wrote.
   */
  async #checkCurrent(records: Records): Promise<void> {
    if ((await progressText(records)) !== this.#text) throw new CheckpointChanged();
  }

  /** Loads the checkpoint. For a new build, creates the empty tables. */
  async #begin(signal: AbortSignal): Promise<void> {
    const { plan, ledger, isServing } = this.#options;
    const empty = encode({ cluster: ledger.cluster, partitions: {} } satisfies Progress);
    this.#text = undefined;
    this.#rights.clear();
    let recorded: CallerRecords | undefined;
    const begin = async (call: Call<Db>, records: Records): Promise<string> => {
      const found = await progressText(records);
      recorded = await listCallers(records);
      // Clear any recorded failure so that readers wait again: this instance may succeed where another one failed.
      await clearFailure(records);
      if (found !== undefined) return found;
      if (isServing) throw new BuildLost();
      if (await isMirror(records)) throw foreignSpaceError(`${this.#options.space} is a mirror`);
      await call((db) => plan.clear(db), { isSetup: true });
      await setProgress(records, empty);
      return empty;
    };
    // The previous lease holder may be paused inside a write.
    this.#text = await this.#transact(begin, { takeoverMs: plan.takeoverMs });
    this.#progress = decode<Progress>(this.#text);
    for (const partition of plan.partitions)
      await this.#recordRights(partition, await this.#options.callers.rightsAtStart(partition, recorded?.get(partition)));
    if (this.#progress !== undefined && this.#progress.cluster !== ledger.cluster) await this.#moveToCluster(this.#progress, signal);
    this.#options.onProgress();
  }

  /** Rejects if the build belongs to another caller, or if its rows were read with other rights. */
  async #recordRights(partition: number, rights: ReadRights | undefined): Promise<void> {
    const { callers } = this.#options;
    const recorded = this.#rights.get(partition);
    if (rights === undefined || (recorded !== undefined && isSameRights(recorded, rights))) return;
    const offset = (this.#progress === undefined ? 0 : offsetIn(this.#progress, partition)) + 1;
    await this.#writeRecords(async (records) => {
      await changeCaller(records, callerKey(partition), (stored) => {
        // Nothing is stored, so the build can continue if the rebuild fails and the earlier rights return.
        if (stored !== undefined && callers.changeSince(stored, rights, partition) !== undefined) throw new BuildLost();
        return callers.nextRecord(stored, { partition, offset, rights });
      });
    });
    this.#rights.set(partition, rights);
  }

  /** Adopts a restored or different cluster, whose log must contain everything that was applied. */
  async #moveToCluster({ cluster, partitions }: Progress, signal: AbortSignal): Promise<void> {
    const { ledger } = this.#options;
    for (const [partition, progress] of Object.entries(partitions)) {
      if (progress.kind !== 'log') throw new BuildLost();
      const { offset, place } = progress;
      if (offset === 0) continue;
      if (place === undefined) await checkOffsetInLineage(ledger, { cluster, partition: Number(partition), offset });
      else await checkLogContains(ledger, place, signal);
    }
    await this.#write(async () => ({}));
  }

  /** The checkpoint of a partition whose tables match a prefix of the log. */
  #logCheckpoint(partition: number): Extract<PartitionProgress, { readonly kind: 'log' }> {
    const progress = this.#progress?.partitions[partition] ?? NOTHING_APPLIED;
    if (progress.kind !== 'log') throw new BuildLost();
    return progress;
  }

  async #maybeLoadState(partition: number, signal: AbortSignal): Promise<void> {
    const { plan, ledger, isServing } = this.#options;
    const { applyState, label } = plan;
    let progress = this.#progress?.partitions[partition];
    if (applyState === undefined || isServing) return;
    if (
      progress === undefined &&
      (this.#options.compactedPartitions.delete(partition) || (await isStartCompacted(ledger, partition, signal)))
    )
      progress = { kind: 'state', from: '' };
    if (progress === undefined || progress.kind === 'log') return;
    if (!plan.ignoresAccounts && (await hasAccounts(ledger, partition, signal))) {
      const message = `${label} would lack the compacted legs of partition ${partition}, which \`applyState\` cannot load. Archive the log, and remove \`applyState\`. If the view uses only deltas, set \`ignoresAccounts: true\``;
      throw invalid(message);
    }
    for await (const { changes, next, offset, size } of stateSteps(ledger, partition, progress, {
      signal,
      sizeMax: () => this.#batchMax,
    })) {
      await this.#write(async (call) => {
        if (changes.length > 0) await call((db) => applyState(changes, db));
        return { [partition]: next };
      }).catch((error: unknown) => {
        if (!(error instanceof CheckpointChanged || this.#isTransient(error))) throw new StoppedError(label, { partition, offset }, error);
        // As in `#applyAll`.
        if (size > 0) this.#batchMax = Math.ceil(size / 2);
        throw error;
      });
      this.#batchMax = Math.min(BATCH_MAX, this.#batchMax * 2);
    }
  }

  async #applyAll(items: readonly LogItem[], signal: AbortSignal): Promise<void> {
    for (let from = 0; from < items.length && !signal.aborted; ) {
      const batch = this.#batchAt(items, from);
      const [first] = batch;
      if (first?.rights !== undefined) await this.#recordRights(first.partition, first.rights);
      // The number of applied items. After an exception, this is the position of the item that failed, or -1 if the
      // database failed before the first one.
      let applied = -1;
      try {
        await this.#write(async (call) => {
          const end = performance.now() + BATCH_MS;
          let hasCalledApply = false;
          for (applied = 0; applied < batch.length && (applied === 0 || performance.now() < end); applied++)
            if (await this.#maybeApply(batch[applied]?.transaction, call)) hasCalledApply = true;
          if (hasCalledApply && maybeTakeRollback(this.#options.plan.label)) throw new CheckpointChanged();
          return progressAfter(batch.slice(0, applied));
        });
        this.#batchMax = Math.min(BATCH_MAX, this.#batchMax * 2);
        from += applied;
      } catch (error) {
        if (error instanceof CheckpointChanged || this.#isTransient(error)) {
          // A batch that has exceeded a timeout of the database would exceed it again.
          if (applied !== -1) this.#batchMax = Math.max(1, Math.floor(applied / 2));
          throw error;
        }
        if (batch.length === 1 && applied !== -1 && first?.transaction !== undefined) {
          await this.#onPoisonTransaction(first.transaction, error);
          from++;
        } else if (batch.length === 1) throw error;
        // Isolate the failure: commit the items before it, then retry it alone. If all items were applied, the commit
        // itself failed without identifying the cause, so bisect the batch.
        else this.#batchMax = applied < batch.length ? Math.max(1, applied) : Math.ceil(applied / 2);
      }
    }
  }

  #batchAt(items: readonly LogItem[], from: number): readonly LogItem[] {
    let bytes = 0;
    let to = from;
    while (to < items.length && to - from < this.#batchMax && bytes < BATCH_BYTES_MAX) {
      if (to > from && items[to]?.rights !== undefined) break;
      const item = items[to++];
      if (item !== undefined) bytes += bytesOf(item);
    }
    return items.slice(from, to);
  }

  async #maybeApply(transaction: CommittedTransaction | undefined, call: Call<Db>): Promise<boolean> {
    const { types, apply } = this.#options.plan;
    if (transaction === undefined || !shouldDeliver({ types }, transaction)) return false;
    await call((db) => apply(withTags(transaction), db));
    return true;
  }

  /** Handles a transaction that fails even in a batch of its own: stops the view, or stores a dead letter. */
  async #onPoisonTransaction(transaction: CommittedTransaction, error: unknown): Promise<void> {
    const { label, usesDeadLetters } = this.#options.plan;
    if (!usesDeadLetters || IsolationError.is(error)) throw new StoppedError(label, transaction, error);
    await this.#write(async (_, records) => {
      if ((await countDeadLetters(records)) >= DEAD_LETTERS_MAX)
        throw new StoppedError(label, transaction, new Error(`the view already has ${DEAD_LETTERS_MAX} dead letters`, { cause: error }));
      await addDeadLetter(records, transaction, error);
      return progressAfter([transaction]);
    });
  }

  /** Runs one database transaction. `change` returns the new checkpoints of the partitions that it advanced. */
  async #write(change: (call: Call<Db>, records: Records) => Promise<Readonly<Record<number, PartitionProgress>>>): Promise<void> {
    const { plan, ledger, onProgress } = this.#options;
    const { progress, text } = await this.#transact(async (call, records) => {
      await this.#checkCurrent(records);
      const changed = await change(call, records);
      const writer = writerAfter(this.#progress, storedFilter(plan));
      const next: Progress = { cluster: ledger.cluster, partitions: { ...this.#progress?.partitions, ...changed }, writer };
      const written = encode(next);
      await setProgress(records, written);
      return { progress: next, text: written };
    });
    this.#progress = progress;
    this.#text = text;
    this.#failures = 0;
    onProgress();
  }

  /** Runs a database transaction in which the view's callbacks may be called. */
  #transact<T>(run: (call: Call<Db>, records: Records) => Promise<T>, options: WriteOptions = {}): Promise<T> {
    const { plan, space, checkTables, onLateStatement } = this.#options;
    const supervised = async (db: Db, records: Records, scope?: WriteScope): Promise<T> => {
      const result = await run(async (called, how) => (scope === undefined ? called(db) : scope.call(() => called(db), how)), records);
      await checkTables(scope);
      return result;
    };
    return plan.store.write(space, supervised, { ...options, onLateStatement });
  }

  /**
   * Records the failure for the readers of all instances. Returns `undefined` if another instance has advanced past it.
   */
  async fail(thrown: unknown): Promise<BuildResult | undefined> {
    const { plan, space } = this.#options;
    const error = LedgerlineError.is(thrown) || StoppedError.is(thrown) ? thrown : new StoppedError(plan.label, {}, thrown);
    // Another instance may have the role that this one lacks.
    if (LedgerlineError.is(error) && isOutOfScope(error)) return { kind: 'failed', error, isRecorded: false };
    try {
      await plan.store.write(space, async (_, records) => {
        await this.#checkCurrent(records);
        await setFailure(records, this.#text, error);
      });
      return { kind: 'failed', error, isRecorded: true };
    } catch (cause) {
      return cause instanceof CheckpointChanged ? undefined : { kind: 'failed', error, isRecorded: false };
    }
  }

  /** Whether a retry may succeed, based on the error and its causes. */
  #isTransient(thrown: unknown): boolean {
    for (let error = thrown; error instanceof Error; error = error.cause) {
      if (StoppedError.is(error)) return false;
      if (LedgerlineError.is(error)) return error.retryable;
      if (this.#options.plan.store.isTransient(error)) return true;
    }
    return false;
  }
}

function isCompacted(error: unknown): boolean {
  return LedgerlineError.is(error) && error.code === 'COMPACTED';
}

/** The checkpoints after these positions. The last position of each partition wins. */
function progressAfter(positions: readonly AppliedPosition[]): Record<number, PartitionProgress> {
  const partitions: Record<number, PartitionProgress> = {};
  for (const { partition, offset, place } of positions) partitions[partition] = { kind: 'log', offset, place };
  return partitions;
}

/** Rejects with OTHER_HISTORY if the log does not contain the applied transaction. */
export async function checkLogContains(ledger: Pick<LedgerReader, 'tail'>, place: string, signal: AbortSignal): Promise<void> {
  for await (const _ of ledger.tail({ after: place, to: parseCursor(place).offset, signal }));
}
