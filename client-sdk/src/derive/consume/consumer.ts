// A consumer: the instance that holds the lease consumes all partitions concurrently, until it is closed, loses the
// lease or stops. This file has the public calls, and decides where each partition starts.
import { setMaxListeners } from 'node:events';
import type { CallOptions } from '../../api/api.ts';
import type { ConsumeOptions, Consumer, FollowState, FollowStatus, SetAside } from '../../api/api-derive.ts';
import { LedgerlineError } from '../../api/errors.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { checkDeadline } from '../../cluster/call-scope.ts';
import { checkOptions, shown } from '../../input/arguments.ts';
import { checkOffset, checkPartition } from '../../input/transaction-input.ts';
import type { Ledgerline } from '../../ledgerline.ts';
import { STORE_HINT } from '../follow-options.ts';
import { measureLag } from '../lag.ts';
import { StallWatch } from '../stall-watch.ts';
import { StateTeller } from '../state-teller.ts';
import { transactionId } from '../transaction-id.ts';
import { inTurn } from '../turn.ts';
import { type Attempt, attemptOf } from './callbacks.ts';
import { PartitionConsumer, pauseMs, setAside } from './partition-consumer.ts';
import { PlaceMoved } from './place-keeper.ts';
import { type Checkpoint, ConsumerPlaces, type Handled, offsetOf } from './places.ts';
import { type ConsumerPlan, consumerPlanOf } from './plan.ts';

/** The default deadline of `status`. */
const STATUS_MS = 10_000;

/** What a consumer needs of its client. */
export type ConsumedLedger = Pick<Ledgerline, 'tail' | 'get' | 'committedOffset' | 'partitions'>;

export class LogConsumer implements Consumer {
  readonly #ledger: ConsumedLedger;
  readonly #plan: ConsumerPlan;
  readonly #places: ConsumerPlaces;
  readonly #attempt: Attempt;
  readonly #pauseMs: (failures: number) => number;
  readonly #closing = new AbortController();
  /** Aborted when the consumer closes, or its client is about to. */
  readonly #signal: AbortSignal;
  readonly #ended: Promise<void>;
  /** The latest state of each partition. */
  readonly #states = new Map<number, FollowState>();
  readonly #teller: StateTeller;
  #isWatched: boolean;

  /**
   * Throws INVALID. `ending` is aborted before the client starts to refuse calls, so that those refusals do not count
   * as failed attempts. `pause`: the backoff after a number of failures.
   */
  constructor(
    ledger: ConsumedLedger,
    options: ConsumeOptions,
    { ending, pause = pauseMs }: { readonly ending: AbortSignal; readonly pause?: (failures: number) => number },
  ) {
    const plan = consumerPlanOf(options, ledger.partitions);
    const { who, slowMs, onState } = plan;
    this.#ledger = ledger;
    this.#plan = plan;
    this.#places = new ConsumerPlaces(plan.store, plan.name);
    this.#pauseMs = pause;
    this.#isWatched = onState !== undefined;
    this.#teller = new StateTeller(who, onState);
    this.#attempt = attemptOf(plan, new StallWatch({ who, slowMs, onStall: (stall) => this.#teller.setStall(stall) }));
    this.#signal = AbortSignal.any([this.#closing.signal, ending]);
    this.#ended = this.#run();
    // The error reaches the service through `ended`, `onState` or a warning.
    this.#ended.catch(() => {});
  }

  get ended(): Promise<void> {
    this.#isWatched = true;
    return this.#ended;
  }

  async status(options: CallOptions = {}): Promise<FollowStatus> {
    const { deadlineMs = STATUS_MS, signal } = checkOptions(options);
    const endsAt = performance.now() + checkDeadline(deadlineMs);
    const read = async (partition: number) => [partition, offsetOf((await this.#places.read(partition)) ?? '0')] as const;
    const waiting = new AbortController();
    const over = sleep(deadlineMs, signal === undefined ? waiting.signal : AbortSignal.any([signal, waiting.signal]));
    const checkpoints = await Promise.race([Promise.all(this.#plan.partitions.map(read)), over]).finally(() => waiting.abort());
    if (signal?.aborted) throw new LedgerlineError('ABORTED', 'the call was aborted by its signal', { cause: signal.reason });
    if (checkpoints === undefined)
      throw new LedgerlineError('DEADLINE', `${this.#plan.who}: the store did not respond for ${deadlineMs} ms`, { hint: STORE_HINT });
    const remaining = { deadlineMs: Math.max(1, Math.ceil(endsAt - performance.now())), signal };
    return { ...(await measureLag(this.#ledger, new Map(checkpoints), remaining)), state: this.#teller.last };
  }

  async setAside(): Promise<readonly SetAside[]> {
    return this.#places.setAside();
  }

  async retrySetAside(): Promise<readonly SetAside[]> {
    const left: SetAside[] = [];
    for (const one of await this.#places.setAside()) {
      try {
        const transaction = await this.#ledger.get(one.offset, { partition: one.partition });
        if (transaction === undefined) throw new Error('the cluster does not have it');
        const idempotencyKey = transactionId(transaction.key);
        if ((one.idempotencyKey ?? idempotencyKey) !== idempotencyKey)
          throw new Error('the cluster was restored, and has another transaction there');
        await this.#attempt(transaction, { attempt: 0, idempotencyKey, signal: this.#signal });
        await this.#places.forget(one);
      } catch (cause) {
        left.push(setAside(one, cause));
      }
    }
    return left;
  }

  async moveTo({ partition, offset }: { readonly partition: number; readonly offset: number }): Promise<void> {
    const before = checkOffset(offset, { min: 1, what: 'offset' }) - 1;
    await this.#places.reset(checkPartition(partition, this.#ledger.partitions), String(before));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#ended.catch(() => {});
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(): Promise<void> {
    const { store, takeoverMs } = this.#plan;
    const onWait = (): void => void this.#teller.tell({ kind: 'waiting' });
    const onRetry = (cause: unknown): void => void this.#teller.tell({ kind: 'retrying', cause });
    const turn = { store, name: this.#places.turn, takeoverMs, onWait, onRetry };
    try {
      await inTurn(turn, (signal) => this.#work(signal), this.#signal);
    } catch (error) {
      // Closing the client closes its consumers.
      if (LedgerlineError.is(error) && error.code === 'CLOSED') return;
      this.#onStop(error instanceof Error ? error : new Error(shown(error), { cause: error }));
      throw error;
    }
  }

  /** Consumes all partitions until the signal is aborted. If one stops, the others finish their running handlers. */
  async #work(signal: AbortSignal): Promise<void> {
    const failing = new AbortController();
    const either = AbortSignal.any([signal, failing.signal]);
    // Every partition listens to it.
    setMaxListeners(0, either);
    let failure: { readonly error: unknown } | undefined;
    this.#states.clear();
    const follow = async (partition: number): Promise<void> => {
      try {
        await this.#consume(partition, either);
      } catch (error) {
        failure ??= { error };
        failing.abort();
      }
    };
    await Promise.all(this.#plan.partitions.map(follow));
    if (failure !== undefined) throw failure.error;
  }

  /** Starts again from the stored checkpoint whenever another instance or `moveTo` has changed it. */
  async #consume(partition: number, signal: AbortSignal): Promise<void> {
    const onState = (state: FollowState): void => this.#note(partition, state);
    const shared = { ledger: this.#ledger, plan: this.#plan, places: this.#places, attempt: this.#attempt, pauseMs: this.#pauseMs };
    while (!signal.aborted) {
      try {
        onState({ kind: 'catching-up' });
        const stored = await this.#stored(partition, signal);
        if (stored === undefined) return;
        // Reading the checkpoint may have needed retries.
        onState({ kind: 'catching-up' });
        await new PartitionConsumer({ ...shared, partition, stored, onState, signal }).run();
      } catch (error) {
        if (!(error instanceof PlaceMoved)) throw this.#withNextStep(error, partition);
      }
    }
  }

  /** The checkpoint of a partition; a new consumer stores its first one. `undefined` if the signal was aborted. */
  async #stored(partition: number, signal: AbortSignal): Promise<Checkpoint | undefined> {
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        const stored = await this.#places.resume(partition);
        return stored ?? { place: await this.#places.begin(partition, await this.#first(partition, signal)), ahead: undefined };
      } catch (cause) {
        if (signal.aborted) break;
        if (!(LedgerlineError.is(cause) ? cause.retryable : this.#plan.store.isTransient(cause))) throw cause;
        this.#note(partition, { kind: 'retrying', cause });
        await sleep(backoffMs(failures), signal);
      }
    }
    return undefined;
  }

  /** The first checkpoint of a new consumer. */
  async #first(partition: number, signal: AbortSignal): Promise<Handled> {
    const offset = this.#plan.from === 'now' ? await this.#ledger.committedOffset({ partition, signal }) : 0;
    if (offset === 0) return '0';
    const last = await this.#ledger.get(offset, { partition, signal }).catch((error: unknown) => {
      if (LedgerlineError.is(error) && error.code === 'COMPACTED') return undefined;
      throw error;
    });
    return last?.place ?? String(offset);
  }

  #withNextStep(error: unknown, partition: number): unknown {
    if (!LedgerlineError.is(error) || (error.code !== 'COMPACTED' && error.code !== 'OTHER_HISTORY')) return error;
    const { code, offset, snapshot, message } = error;
    const move = `then \`consumer.moveTo({ partition: ${partition}, offset })\`, and start the consumer again`;
    const hint =
      code === 'COMPACTED'
        ? `the log begins at offset ${offset}: find out from the state or a backup what was missed, ${move}`
        : `the cluster was restored from a backup, or is a new one: find out which of its transactions were handled, ${move}`;
    const where = `${this.#plan.who} cannot go on in partition ${partition}`;
    return new LedgerlineError(code, `${where}: ${message}`, { offset, snapshot, hint, cause: error });
  }

  /** The consumer's state is the worst of its partitions. */
  #note(partition: number, state: FollowState): void {
    this.#states.set(partition, state);
    const states = [state, ...this.#states.values()];
    this.#teller.tell(states.find(({ kind }) => kind === 'retrying') ?? states.find(({ kind }) => kind === 'catching-up') ?? state);
  }

  #onStop(error: Error): void {
    this.#teller.tell({ kind: 'stopped', error });
    // Without a listener, the side effects would stop unnoticed.
    const hint: unknown = Reflect.get(error, 'hint');
    if (!this.#isWatched) process.emitWarning(typeof hint === 'string' ? `${error.message}. ${hint}` : error.message, error.name);
  }
}
