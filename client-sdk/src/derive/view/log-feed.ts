// Merges the logs of several partitions in arrival order, keeping the order within each. A view applies them serially,
// because they share its tables.
import type { CommittedTransaction } from '../../api/api.ts';
import type { FollowState } from '../../api/api-derive.ts';
import type { TailState } from '../../api/api-tail.ts';
import { effectsBytes } from '../../read/committed-transaction.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { isSameRights, type ReadRights, rightsOf } from '../../read/read-rights.ts';
import { conditionsOf } from '../follow-options.ts';
import { ConditionVariable } from './condition-variable.ts';
import type { ViewFilter } from './stored-filter.ts';

/** The maximum bytes waiting to be applied. Beyond this, the tails pause and apply backpressure to their nodes. */
const WAITING_BYTES_MAX = 4 * 1024 * 1024;
/** The approximate overhead of an item, excluding the data of its transaction. */
const ITEM_BYTES = 500;
/** How often an idle view checks its checkpoint. The database may have failed over to a server with older data. */
const IDLE_MS = 1_000;

/** The position up to which a partition was applied. Offset 0 means that nothing was applied yet. */
export interface AppliedPosition {
  readonly partition: number;
  readonly offset: number;
  readonly place?: string | undefined;
}

/** A position, and its transaction if that matches the filter. Applying the item advances the checkpoint there. */
export interface LogItem extends AppliedPosition {
  readonly transaction: CommittedTransaction | undefined;
  /** Set on the first item of a partition, and wherever the rights that selected the items change. */
  readonly rights?: ReadRights;
}

export interface LogFeedOptions extends ViewFilter {
  readonly ledger: Pick<LedgerReader, 'tail'>;
  readonly starts: readonly AppliedPosition[];
  readonly signal: AbortSignal;
  readonly onState: (state: FollowState) => void;
}

export class LogFeed {
  readonly #options: LogFeedOptions;
  readonly #closing = new AbortController();
  readonly #signal: AbortSignal;
  readonly #arrived = new ConditionVariable();
  readonly #taken = new ConditionVariable();
  readonly #states = new Map<number, TailState>();
  #waiting: LogItem[] = [];
  #waitingBytes = 0;
  #failure: { readonly error: unknown; readonly partition: number } | undefined;
  /** All items that `take` has returned have been applied. */
  #isIdle = false;
  #isLive = false;

  constructor(options: LogFeedOptions) {
    const { starts, signal } = options;
    this.#options = options;
    this.#signal = AbortSignal.any([signal, this.#closing.signal]);
    for (const start of starts) this.#states.set(start.partition, { kind: 'connecting', attempt: 1 });
    for (const start of starts) {
      this.#read(start).catch((error: unknown) => {
        this.#failure ??= { error, partition: start.partition };
        // Stop the other partitions too. If they were always busy, they would mask this failure.
        this.#closing.abort();
        this.#arrived.notifyAll();
      });
    }
  }

  /**
   * Returns the items received since the previous call. The caller must apply them before it calls again. Returns an
   * empty list after `IDLE_MS` without input. If a tail fails, this rejects once all earlier items have been returned.
   */
  async take(): Promise<readonly LogItem[]> {
    this.#isIdle = true;
    this.#reportState();
    if (this.#waiting.length === 0 && this.#failure === undefined) await this.#arrived.waitAtMost(IDLE_MS);
    if (this.#waiting.length === 0 && this.#failure !== undefined) throw this.#failure.error;
    const taken = this.#waiting;
    this.#isIdle = false;
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#taken.notifyAll();
    return taken;
  }

  /** The caller is slow to apply its items. The feed is not live until it has caught up again. */
  noteBehind(): void {
    this.#isLive = false;
    this.#reportState();
  }

  get failedPartition(): number | undefined {
    return this.#failure?.partition;
  }

  close(): void {
    this.#closing.abort();
    this.#taken.notifyAll();
  }

  #reportState(): void {
    if (this.#signal.aborted) return;
    const states = [...this.#states.values()];
    const isAllLive = states.every(({ kind }) => kind === 'live');
    // Once live, the feed stays live while it applies newly arriving transactions.
    this.#isLive = isAllLive && (this.#isLive || (this.#isIdle && this.#waiting.length === 0));
    const broken = states.find((state) => state.kind === 'reconnecting');
    if (broken !== undefined) this.#options.onState({ kind: 'retrying', cause: broken.cause });
    else this.#options.onState({ kind: this.#isLive ? 'live' : 'catching-up' });
  }

  async #read({ partition, offset, place }: AppliedPosition): Promise<void> {
    const onState = (state: TailState): void => {
      this.#states.set(partition, state);
      this.#reportState();
    };
    const from = place === undefined ? offset + 1 : undefined;
    const tail = this.#options.ledger.tail({
      partition,
      ...conditionsOf(this.#options),
      after: place,
      from,
      signal: this.#signal,
      onState,
    });
    let last: ReadRights | undefined;
    for await (const page of tail.pages()) {
      const start = this.#waiting.length;
      for (const transaction of page.transactions) this.#push({ ...positionOf(transaction), transaction });
      if (page.transactions.at(-1)?.offset !== page.offset) this.#push({ ...positionOf(page), transaction: undefined });
      const [rights, first] = [rightsOf(page), this.#waiting[start]];
      if (rights !== undefined && rights !== last && first !== undefined) {
        if (last === undefined || !isSameRights(last, rights)) this.#waiting[start] = { ...first, rights };
        last = rights;
      }
      this.#arrived.notifyAll();
      while (this.#waitingBytes > WAITING_BYTES_MAX && !this.#signal.aborted) await this.#taken.wait();
    }
  }

  #push(item: LogItem): void {
    this.#waiting.push(item);
    this.#waitingBytes += bytesOf(item);
  }
}

function positionOf({ partition, offset, place }: AppliedPosition): AppliedPosition {
  return { partition, offset, place };
}

export function bytesOf({ transaction }: LogItem): number {
  if (transaction === undefined) return ITEM_BYTES;
  // A grant may hide the data and the deltas.
  let bytes = ITEM_BYTES + (transaction.data?.length ?? 0) + effectsBytes(transaction);
  for (const delta of transaction.deltas ?? []) {
    if (delta.kind === 'put') bytes += delta.value.length;
    if (delta.kind === 'record') bytes += delta.data.length;
  }
  return bytes;
}
