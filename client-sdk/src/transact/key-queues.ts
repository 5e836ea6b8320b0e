// Schedules the transaction functions of one client that contend for keys of one partition. Each key that this client
// is writing has a queue. The call at its head holds the turn, a local advisory lock that only prevents wasted runs.
// The leader validates every commit, so a turn can safely be skipped or revoked to avoid a deadlock.
import { randomBytes } from 'node:crypto';
import { channel } from 'node:diagnostics_channel';
import { PIPELINING_ID_BYTES } from '../../protocol/pipelining.ts';
import { Fifo } from '../submit/fifo.ts';
import type { PendingWrite } from './pending-write.ts';

const GROUP_MAX = 64;
/** A `SubmitGroup` is sent after this many event-loop iterations without a new member: the next function is blocked. */
const IDLE_ITERATIONS_MAX = 2;

/** How long a function may hold a contended turn, not counting waits for its reads. Doubles with each rerun. */
const TURN_MS = 100;
const TURN_DOUBLINGS_MAX = 4;
const SWEEP_MS = 25;
/** After this many consecutive turns without a write, the key is only being read, and its queue is disabled. */
const IDLE_TURNS_MAX = 16;
/** A turn without a write counts again at this interval, so readers delay a queue by about 200 ms at most. */
const IDLE_TURN_MS = 12;
/** The size of the sequence number in a pipelining id. The remaining bytes are random. */
const SEQUENCE_BYTES = 6;

/** `memoryLedger` publishes here before it runs a concurrent writer, which must not queue behind the paused write. */
export const OVERTAKING_CHANNEL = Symbol.for('ledgerline.overtaking');
const overtaking = channel(OVERTAKING_CHANNEL);

interface Waiter {
  readonly contender: Contender;
  readonly wake: () => void;
}

/** The client's state for a key, kept while at least one call uses it. */
export class KeyState {
  readonly id: string;
  users = 0;
  /** The last write that this client submitted, and the offset of the last one that committed. */
  lastWrite: PendingWrite | undefined;
  committedOffset = 0;
  /** How long that commit took. */
  commitMs = 0;
  /** The last write conflicted with another client. The next one may too, so no write may be pipelined behind it. */
  isContested = false;
  /** Since when this client has been writing the key continuously, without yielding to other clients. */
  busySince: number | undefined;
  idleTurns = IDLE_TURNS_MAX;
  holder: Contender | undefined;
  /** Reruns come first, so that a call cannot lose repeatedly to newer ones. Created on first use. */
  queues: { readonly reruns: Fifo<Waiter>; readonly firstRuns: Fifo<Waiter> } | undefined;

  constructor(id: string) {
    this.id = id;
  }

  /** A read of the key should take the turn. */
  get isQueued(): boolean {
    return this.idleTurns < IDLE_TURNS_MAX;
  }

  get waiting(): number {
    return this.queues === undefined ? 0 : this.queues.reruns.size + this.queues.firstRuns.size;
  }
}

/** One call of `transact`. It waits for at most one turn at a time. */
export class Contender {
  readonly keys = new Map<string, KeyState>();
  /** The turns that it was granted. Some may have been revoked since. */
  turns: KeyState[] = [];
  waitingFor: KeyState | undefined;
  attempt = 0;
  /** When the function last resumed, or `undefined` while it waits for a read. */
  runningSince: number | undefined;
}

export class KeyQueues {
  readonly submissions = new SubmitGroup();
  readonly #keys = new Map<string, KeyState>();
  readonly #withWaiters = new Set<KeyState>();
  readonly #id = randomBytes(PIPELINING_ID_BYTES);
  #sequence = 0;
  #sweepTimer: NodeJS.Timeout | undefined;
  /** Subscribed only while keys are in use, so that the channel keeps no client alive. */
  readonly #abandonWrites = (): void => {
    for (const { lastWrite } of this.#keys.values()) lastWrite?.abandon();
  };

  nextPipeliningId(): string {
    this.#id.writeUIntBE(++this.#sequence, 0, SEQUENCE_BYTES);
    return this.#id.toString('latin1');
  }

  /** The state of a key, which is kept at least until `leave`. */
  use(contender: Contender, id: string): KeyState {
    let key = contender.keys.get(id);
    if (key !== undefined) return key;
    key = this.#keys.get(id);
    if (key === undefined) {
      if (this.#keys.size === 0) overtaking.subscribe(this.#abandonWrites);
      key = new KeyState(id);
      this.#keys.set(id, key);
    }
    key.users++;
    contender.keys.set(id, key);
    return key;
  }

  /** Calls `wake` when the contender may read the key: with the turn, or without it if waiting would deadlock. */
  acquire(contender: Contender, key: KeyState, wake: () => void): void {
    if (key.holder === undefined) grant(key, contender);
    if (dependsOn(key, contender)) {
      wake();
      return;
    }
    contender.waitingFor = key;
    key.queues ??= { reruns: new Fifo(), firstRuns: new Fifo() };
    (contender.attempt > 0 ? key.queues.reruns : key.queues.firstRuns).push({ contender, wake });
    this.#withWaiters.add(key);
    this.#scheduleSweep();
  }

  /** Passes the turn to the next call, if the contender holds it. */
  release(contender: Contender, key: KeyState): void {
    if (key.holder !== contender) return;
    key.holder = undefined;
    while (key.holder === undefined) {
      const waiter = key.queues?.reruns.shift() ?? key.queues?.firstRuns.shift();
      if (waiter === undefined) break;
      // Skip a waiter whose call has ended.
      if (waiter.contender.waitingFor !== key) continue;
      waiter.contender.waitingFor = undefined;
      if (key.isQueued) grant(key, waiter.contender);
      waiter.wake();
    }
    if (key.waiting === 0) this.#withWaiters.delete(key);
  }

  /** Releases the turns at the end of a run. `isIdle` returns whether the run finished without writing that key. */
  releaseAll(contender: Contender, { isIdle }: { readonly isIdle: (key: KeyState) => boolean }): void {
    const { turns } = contender;
    if (turns.length === 0) return;
    contender.turns = [];
    for (const key of turns) {
      if (key.holder === contender && isIdle(key)) noteIdleTurn(key, contender);
      this.release(contender, key);
    }
  }

  /** Releases everything when the call ends. */
  leave(contender: Contender): void {
    contender.waitingFor = undefined;
    this.releaseAll(contender, { isIdle: () => false });
    for (const key of contender.keys.values()) if (--key.users === 0) this.#keys.delete(key.id);
    if (contender.keys.size > 0 && this.#keys.size === 0) overtaking.unsubscribe(this.#abandonWrites);
  }

  #scheduleSweep(): void {
    // Waiting calls keep the process alive through their deadlines.
    this.#sweepTimer ??= setTimeout(() => this.#sweep(), SWEEP_MS).unref();
  }

  /** Revokes the turns of slow functions, because a holder may be awaiting a call that is queued behind it. */
  #sweep(): void {
    this.#sweepTimer = undefined;
    const now = performance.now();
    for (const key of this.#withWaiters) {
      const { holder } = key;
      if (holder?.runningSince === undefined) continue;
      if (now - holder.runningSince <= TURN_MS * 2 ** Math.min(holder.attempt, TURN_DOUBLINGS_MAX)) continue;
      noteIdleTurn(key, holder);
      this.release(holder, key);
    }
    if (this.#withWaiters.size > 0) this.#scheduleSweep();
  }
}

function grant(key: KeyState, contender: Contender): void {
  key.holder = contender;
  contender.turns.push(key);
}

function noteIdleTurn(key: KeyState, { runningSince }: Contender): void {
  key.idleTurns += 1 + (runningSince === undefined ? 0 : Math.floor((performance.now() - runningSince) / IDLE_TURN_MS));
}

/** Whether the turn is held by the contender, or by a call that waits for it. The wait-for graph has no cycles. */
function dependsOn(key: KeyState, contender: Contender): boolean {
  let { holder } = key;
  while (holder !== undefined && holder !== contender) holder = holder.waitingFor?.holder;
  return holder === contender;
}

/**
 * Groups the submissions of queued transaction functions. A queue advances by one function per event-loop iteration, so
 * without grouping each transaction would be sent, fsynced and acknowledged alone.
 */
class SubmitGroup {
  #members: (() => void)[] = [];
  #idleIterations = 0;
  #isWatching = false;

  /** Calls `submit` after all earlier submissions. It is delayed only if a successor is expected. */
  add<T>(submit: () => Promise<T>, { expectsSuccessor }: { readonly expectsSuccessor: boolean }): Promise<T> {
    if (!expectsSuccessor && this.#members.length === 0) return submit();
    const sent = new Promise<void>((resolve) => {
      this.#members.push(resolve);
      this.#idleIterations = 0;
      if (!expectsSuccessor || this.#members.length >= GROUP_MAX) this.#send();
      else if (!this.#isWatching) this.#watch();
    });
    // A promise callback runs in the caller's async context, where a tracer finds the parent span.
    return sent.then(submit);
  }

  #watch(): void {
    if (this.#idleIterations++ > IDLE_ITERATIONS_MAX) this.#send();
    this.#isWatching = this.#members.length > 0;
    if (this.#isWatching) setImmediate(() => this.#watch());
  }

  #send(): void {
    for (const send of this.#members.splice(0)) send();
  }
}
