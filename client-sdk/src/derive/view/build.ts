// One build of a view: tables that follow the log from its start. Each write commits the rows together with the
// checkpoint (`progress`), and only if the checkpoint is still the one that this instance last saw. After any failure
// the build rereads the checkpoint, so it need not know whether a failed write was committed.
import type { CommittedTransaction } from '../../api/api.ts';
import type { FollowState } from '../../api/api-derive.ts';
import type { Records, WriteOptions, WriteScope } from '../../api/api-store.ts';
import { LedgerlineError } from '../../api/errors.ts';
import { IsolationError } from '../../api/isolation-error.ts';
import { StoppedError } from '../../api/stopped-error.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { otherHistory, parsePlace } from '../../input/place.ts';
import type { Ledgerline } from '../../ledgerline.ts';
import { isFor } from '../follow-options.ts';
import { writerAfter } from './coverage.ts';
import { bytesOf, LogFeed, type LogItem, type LogPlace } from './log-feed.ts';
import type { ViewPlan } from './plan.ts';
import {
  clearFailure,
  countAside,
  decode,
  encode,
  hasAll,
  NOTHING_APPLIED,
  type PartitionProgress,
  type Progress,
  progressText,
  setAside,
  setFailure,
  setProgress,
  type Wanted,
} from './records.ts';
import { beginsLater, stateSteps } from './state-steps.ts';

/** Transactions in one transaction of the database: it is synced once for all, and readers see them soon. */
const BATCH_MAX = 1_000;
const BATCH_BYTES_MAX = 1024 * 1024;
/** After so long it is committed, milliseconds: readers wait for it, and so does whoever closes the view. */
const BATCH_MS = 200;
/** If so many cannot be applied, the mistake is not in the transactions. */
const ASIDE_MAX = 1_000;

export type ViewLedger = Pick<Ledgerline, 'cluster' | 'tail' | 'state' | 'get' | 'committedOffset'>;

export type Ending =
  | { readonly kind: 'aborted' }
  /** Nobody gets on from here. `isRecorded`: readers of other instances see it, too. */
  | { readonly kind: 'failed'; readonly error: Error; readonly isRecorded: boolean }
  /** The log has gone on without this build, or its tables are gone. A new build can begin with the state. */
  | { readonly kind: 'lost' };

export interface BuildOptions<Db> {
  readonly plan: ViewPlan<Db>;
  readonly ledger: ViewLedger;
  readonly space: string;
  /** Readers see it: then it must not begin again, nor go through a state that no log ever had. */
  readonly isServing: boolean;
  /** Runs before each commit. Rejects if the service's functions have changed tables that they must not. */
  readonly checkTables: (scope: WriteScope | undefined) => Promise<void>;
  readonly onLateStatement: (error: Error) => Promise<void>;
  readonly onProgress: () => void;
  readonly onState: (state: FollowState) => void;
}

/** Runs one of the service's functions, under the store's supervision if it offers that. */
type Call<Db> = (run: (db: Db) => unknown, options?: { readonly isSetup: boolean }) => Promise<unknown>;

/** Another instance has written to the build, or the database was restored. */
class Overtaken extends Error {}
class Lost extends Error {}

export class Build<Db> {
  readonly #options: BuildOptions<Db>;
  /** The progress as it was last read or written, and its text. */
  #progress: Progress | undefined;
  #text: string | undefined;
  #batchMax = BATCH_MAX;
  #failures = 0;

  constructor(options: BuildOptions<Db>) {
    this.#options = options;
  }

  has(wanted: Wanted): boolean {
    return this.#progress !== undefined && hasAll(this.#progress, this.#options.ledger.cluster, wanted);
  }

  /** Applies what is committed until the signal is aborted, or nothing more can be done. Never rejects. */
  async run(signal: AbortSignal): Promise<Ending> {
    while (!signal.aborted) {
      try {
        await this.#follow(signal);
      } catch (error) {
        // Whoever closes the client closes what runs on it.
        if (signal.aborted || (LedgerlineError.is(error) && error.code === 'CLOSED')) break;
        if (error instanceof Lost || (isCompacted(error) && this.#options.plan.applyState !== undefined)) return { kind: 'lost' };
        const ending = error instanceof Overtaken || this.#isTransient(error) ? undefined : await this.fail(error);
        if (ending !== undefined) return ending;
        this.#failures++;
        if (!(error instanceof Overtaken)) this.#options.onState({ kind: 'retrying', cause: error });
        await sleep(backoffMs(this.#failures), signal);
      }
    }
    return { kind: 'aborted' };
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { plan, ledger, onState } = this.#options;
    await this.#begin(signal);
    for (const partition of plan.partitions) await this.#maybeBeginWithState(partition, signal);
    const starts = plan.partitions.map((partition) => {
      const { offset, place } = this.#exact(partition);
      return { partition, offset, place };
    });
    const feed = new LogFeed({ ledger, starts, types: plan.types, signal, onState });
    try {
      for (;;) {
        const items = await feed.take();
        if (items.length === 0) await this.#checkUnchanged();
        await this.#applyAll(items, signal);
      }
    } finally {
      feed.close();
    }
  }

  /** If the database was restored to an older state, or has lost its last commits, the view goes on from there. */
  async #checkUnchanged(): Promise<void> {
    const { store } = this.#options.plan;
    await store.write(this.#options.space, (_, records) => this.#checkCurrent(records));
  }

  /** Locks the progress until the write ends. Throws Overtaken if it is not what this instance has seen. */
  async #checkCurrent(records: Records): Promise<void> {
    if ((await progressText(records)) !== this.#text) throw new Overtaken();
  }

  /** Finds out how far the build is. A new one gets its empty tables. */
  async #begin(signal: AbortSignal): Promise<void> {
    const { plan, ledger, isServing } = this.#options;
    const empty = encode({ cluster: ledger.cluster, partitions: {} } satisfies Progress);
    this.#text = undefined;
    const begin = async (call: Call<Db>, records: Records): Promise<string> => {
      const found = await progressText(records);
      // Readers wait again: this instance may get past what others have failed at.
      await clearFailure(records);
      if (found !== undefined) return found;
      if (isServing) throw new Lost();
      await call((db) => plan.clear(db), { isSetup: true });
      await setProgress(records, empty);
      return empty;
    };
    // The previous lease holder may be paused inside a write.
    this.#text = await this.#transact(begin, { takeoverMs: plan.takeoverMs });
    this.#progress = decode<Progress>(this.#text);
    if (this.#progress !== undefined && this.#progress.cluster !== ledger.cluster) await this.#moveToCluster(this.#progress, signal);
    this.#options.onProgress();
  }

  /** The cluster was restored, or is another one: its log must hold all that was applied. */
  async #moveToCluster({ partitions }: Progress, signal: AbortSignal): Promise<void> {
    for (const progress of Object.values(partitions)) {
      if (progress.kind !== 'log') throw new Lost();
      if (progress.offset > 0) await checkHolds(this.#options.ledger, progress, signal);
    }
    await this.#write(async () => ({}));
  }

  /** What is known of a partition whose tables are exact. */
  #exact(partition: number): Extract<PartitionProgress, { readonly kind: 'log' }> {
    const progress = this.#progress?.partitions[partition] ?? NOTHING_APPLIED;
    if (progress.kind !== 'log') throw new Lost();
    return progress;
  }

  async #maybeBeginWithState(partition: number, signal: AbortSignal): Promise<void> {
    const { plan, ledger, isServing } = this.#options;
    const { applyState, who } = plan;
    let progress = this.#progress?.partitions[partition];
    if (applyState === undefined || isServing) return;
    if (progress === undefined && (await beginsLater(ledger, partition, signal))) progress = { kind: 'state', from: '' };
    if (progress === undefined || progress.kind === 'log') return;
    for await (const { changes, next, offset } of stateSteps(ledger, partition, progress, signal)) {
      await this.#write(async (call) => {
        if (changes.length > 0) await call((db) => applyState(changes, db));
        return { [partition]: next };
      }).catch((error: unknown) => {
        throw error instanceof Overtaken || this.#isTransient(error) ? error : new StoppedError(who, { partition, offset }, error);
      });
    }
  }

  async #applyAll(items: readonly LogItem[], signal: AbortSignal): Promise<void> {
    for (let from = 0; from < items.length && !signal.aborted; ) {
      const batch = this.#batchAt(items, from);
      // How many were applied: if it throws, the next one is that for which `apply` was called last. -1: the database
      // failed before any was.
      let applied = -1;
      try {
        await this.#write(async (call) => {
          const end = performance.now() + BATCH_MS;
          for (applied = 0; applied < batch.length && (applied === 0 || performance.now() < end); applied++)
            await this.#apply(batch[applied]?.transaction, call);
          return progressAfter(batch.slice(0, applied));
        });
        this.#batchMax = Math.min(BATCH_MAX, this.#batchMax * 2);
        from += applied;
      } catch (error) {
        if (error instanceof Overtaken || this.#isTransient(error)) throw error;
        const [first] = batch;
        if (batch.length === 1 && applied !== -1 && first?.transaction !== undefined) {
          await this.#refused(first.transaction, error);
          from++;
        } else if (batch.length === 1) throw error;
        // Those before it get a transaction of their own, and then it has one. If all were applied, the database
        // refused to commit, and does not say because of which.
        else this.#batchMax = applied < batch.length ? Math.max(1, applied) : Math.ceil(applied / 2);
      }
    }
  }

  #batchAt(items: readonly LogItem[], from: number): readonly LogItem[] {
    let bytes = 0;
    let to = from;
    while (to < items.length && to - from < this.#batchMax && bytes < BATCH_BYTES_MAX) {
      const item = items[to++];
      if (item !== undefined) bytes += bytesOf(item);
    }
    return items.slice(from, to);
  }

  async #apply(transaction: CommittedTransaction | undefined, call: Call<Db>): Promise<void> {
    const { types, apply } = this.#options.plan;
    if (transaction !== undefined && isFor(types, transaction)) await call((db) => apply(transaction, db));
  }

  /** `apply` cannot take this transaction, not even alone. */
  async #refused(transaction: CommittedTransaction, error: unknown): Promise<void> {
    const { who, setsAside } = this.#options.plan;
    if (!setsAside || IsolationError.is(error)) throw new StoppedError(who, transaction, error);
    await this.#write(async (_, records) => {
      if ((await countAside(records)) >= ASIDE_MAX)
        throw new StoppedError(who, transaction, new Error(`${ASIDE_MAX} transactions are set aside already`, { cause: error }));
      await setAside(records, transaction, error);
      return progressAfter([transaction]);
    });
  }

  /** One transaction of the database. `change` answers how far the partitions are with it. */
  async #write(change: (call: Call<Db>, records: Records) => Promise<Readonly<Record<number, PartitionProgress>>>): Promise<void> {
    const { plan, ledger, onProgress } = this.#options;
    const { progress, text } = await this.#transact(async (call, records) => {
      await this.#checkCurrent(records);
      const changed = await change(call, records);
      const writer = writerAfter(this.#progress, plan.types);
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

  /** Runs a database transaction in which the service's functions may be called. */
  #transact<T>(run: (call: Call<Db>, records: Records) => Promise<T>, options: WriteOptions = {}): Promise<T> {
    const { plan, space, checkTables, onLateStatement } = this.#options;
    const supervised = async (db: Db, records: Records, scope?: WriteScope): Promise<T> => {
      const result = await run(async (called, how) => (scope === undefined ? called(db) : scope.call(() => called(db), how)), records);
      await checkTables(scope);
      return result;
    };
    return plan.store.write(space, supervised, { ...options, onLateStatement });
  }

  /** Records the failure for the readers of all instances. Returns `undefined` if another instance has got past it. */
  async fail(thrown: unknown): Promise<Ending | undefined> {
    const { plan, space } = this.#options;
    const error = LedgerlineError.is(thrown) || StoppedError.is(thrown) ? thrown : new StoppedError(plan.who, {}, thrown);
    try {
      await plan.store.write(space, async (_, records) => {
        await this.#checkCurrent(records);
        await setFailure(records, this.#text, error);
      });
      return { kind: 'failed', error, isRecorded: true };
    } catch (cause) {
      return cause instanceof Overtaken ? undefined : { kind: 'failed', error, isRecorded: false };
    }
  }

  /** Whether the same may succeed later, by all that is known of the error. */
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

/** Of several places in a partition the last one counts. */
function progressAfter(places: readonly LogPlace[]): Record<number, PartitionProgress> {
  const partitions: Record<number, PartitionProgress> = {};
  for (const { partition, offset, place } of places) partitions[partition] = { kind: 'log', offset, place };
  return partitions;
}

/** Rejects with OTHER_HISTORY if the log does not hold what was applied. */
export async function checkHolds(
  ledger: Pick<Ledgerline, 'tail'>,
  { offset, place }: { readonly offset: number; readonly place?: string | undefined },
  signal: AbortSignal,
): Promise<void> {
  if (place === undefined) throw otherHistory(offset, 'it is of another cluster, and the place of that transaction is not known');
  for await (const _ of ledger.tail({ after: place, to: parsePlace(place).offset, signal }));
}
