// The reads, writes and refusal of one run of a transaction function. Its reads happen at different times, so each one
// also fetches the keys read earlier. If one of them has changed, the run is abandoned and transact.ts starts another.
// Writes after the end of a run throw, because they would be lost.
import type { DeltaInput, Lock } from '../api/api.ts';
import type { StateValues } from '../api/api-storage.ts';
import type { Decision, RowsDecision } from '../api/api-transact.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { latin1 } from '../codec/wire.ts';
import { copyBytes } from '../input/copy-input.ts';
import { checkCommitBefore, checkDeltas, stateKey } from '../input/transaction-input.ts';
import { UPGRADE_HINT } from '../submit/time-limit.ts';
import type { RunTime } from './decision-clock.ts';

/** The values of these keys, all at one offset, from a linearizable read. */
export type ReadState = (keys: readonly Uint8Array[]) => Promise<StateValues>;

interface Known {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** Aborts a run whose reads are no longer one consistent snapshot. */
class MomentPassed extends Error {
  override readonly name = 'MomentPassed';
}

/** Unwinds the function after `refuse`. The refusal is recorded first, so catching this does not undo it. */
class DecisionRefused extends Error {
  override readonly name = 'DecisionRefused';

  constructor() {
    super('`decision.refuse()` ended the transaction function');
  }
}

/** Stops a run that uses `now` before the time was fetched. Catching it does not prevent the restart. */
class TimeNeeded extends Error {
  override readonly name = 'TimeNeeded';

  constructor() {
    super('`decision.now` stopped the transaction function, which restarts with the time of the cluster');
  }
}

interface MomentCalls {
  readonly time: RunTime;
  readonly read: ReadState;
  readonly payloadText: (payload: unknown) => string;
  /** Set if the function reads a view: the offset that its rows reflect. */
  readonly rowsAt?: number | undefined;
}

export class Moment implements Decision, RowsDecision {
  readonly attempt: number;
  // Properties instead of methods, so that `decide` can destructure them: `({ text, put }) => …`.
  readonly get = (key: string | Uint8Array): Promise<Uint8Array | undefined> => this.#noted(this.#get(key).then(copyBytes));
  readonly text = (key: string | Uint8Array): Promise<string | undefined> => this.#noted(this.#get(key).then(textOf));
  readonly put = (key: string | Uint8Array, value: string | Uint8Array): this =>
    this.#add({ put: copyBytes(key), value: copyBytes(value) });
  readonly delete = (key: string | Uint8Array): this => this.#add({ delete: copyBytes(key) });
  readonly log = (record: string | Uint8Array): this => this.#add({ record: copyBytes(record) });
  readonly payload = (value: unknown): this => {
    if (this.#isRefused) return this;
    this.#checkOpen();
    this.#payload = this.#payloadText(value);
    return this;
  };
  readonly lock = (name: string | Uint8Array): this => {
    if (this.#isRefused) return this;
    this.#checkOpen();
    const bytes = stateKey(name);
    this.#named.set(latin1(bytes), bytes);
    return this;
  };
  readonly commitBefore = (time: number | Date): this => {
    if (this.#isRefused) return this;
    this.#checkOpen();
    this.#timeLimit = Math.min(checkCommitBefore(time), this.#timeLimit ?? Number.POSITIVE_INFINITY);
    return this;
  };
  readonly refuse = (value?: unknown): never => {
    if (!this.#isRefused) {
      this.#checkOpen();
      this.#refusal = { value };
      this.#deltas.length = 0;
      this.#written.clear();
      this.#payload = undefined;
      this.#timeLimit = undefined;
      this.#onRefused();
    }
    throw new DecisionRefused();
  };
  #refusal: { readonly value: unknown } | undefined;
  #onRefused = (): void => {};
  /** Resolves at the first call of `refuse`. */
  readonly refused = new Promise<void>((resolve) => {
    this.#onRefused = resolve;
  });
  /** The names passed to `lock`. */
  readonly #named = new Map<string, Uint8Array>();
  /** The offset that the view's rows reflect, or `undefined` if the function reads the state. */
  readonly #rowsAt: number | undefined;
  readonly #read: ReadState;
  readonly #payloadText: (payload: unknown) => string;
  readonly #time: RunTime;
  #needsTime = false;
  #timeLimit: number | undefined;
  #payload: string | undefined;
  readonly #known = new Map<string, Known>();
  readonly #wanted = new Map<string, Uint8Array>();
  /** What this run has written, by key. A deleted key maps to `undefined`. */
  readonly #written = new Map<string, Uint8Array | undefined>();
  readonly #deltas: DeltaInput[] = [];
  /** The queued request, which fetches every key in `#wanted` when it starts. */
  #next: Promise<void> | undefined;
  #last: Promise<void> = Promise.resolve();
  #offset: number | undefined;
  /** The number of pending `get` and `text` calls. */
  #unanswered = 0;
  #failure: unknown;
  #isOver = false;

  constructor(attempt: number, calls: MomentCalls) {
    this.attempt = attempt;
    this.#rowsAt = calls.rowsAt;
    this.#time = calls.time;
    this.#read = calls.read;
    this.#payloadText = calls.payloadText;
  }

  get now(): number {
    if (typeof this.#time === 'number') return this.#time;
    if (this.#isRefused) throw new DecisionRefused();
    this.#checkOpen();
    if (this.#time === 'not-fetched') {
      this.#needsTime = true;
      throw new TimeNeeded();
    }
    const message = 'the leader runs an earlier release, which does not provide `decision.now`';
    this.#failure ??= new LedgerlineError('VERSION_SKEW', message, { hint: UPGRADE_HINT });
    throw this.#failure;
  }

  /** The function used `now` before the time was fetched, so the result of this run must be discarded. */
  get needsTime(): boolean {
    return this.#needsTime;
  }

  /** The earliest argument of `commitBefore`. */
  get timeLimit(): number | undefined {
    return this.#timeLimit;
  }

  get #isRefused(): boolean {
    return this.#refusal !== undefined;
  }

  #add(delta: DeltaInput): this {
    // Concurrent branches may still write after a refusal. Nothing awaits them any more, so they must not throw.
    if (this.#isRefused) return this;
    this.#checkOpen();
    const [checked] = checkDeltas([delta]);
    if (checked?.kind === 'put') this.#written.set(latin1(checked.key), checked.value);
    if (checked?.kind === 'delete') this.#written.set(latin1(checked.key), undefined);
    this.#deltas.push(delta);
    return this;
  }

  #checkOpen(): void {
    if (this.#isOver) throw invalid('the decision is over, and takes no more reads and writes: `await` all that belongs to it');
  }

  /** Records a failed read, and marks it as handled, even if the function does not await it. */
  #noted<T>(read: Promise<T>): Promise<T> {
    this.#unanswered++;
    const done = (): void => {
      this.#unanswered--;
    };
    read.then(done, (error: unknown) => {
      done();
      // A refusal cannot depend on a read that fails after it.
      if (!this.#isRefused) this.#failure ??= error;
    });
    return read;
  }

  async #get(key: string | Uint8Array): Promise<Uint8Array | undefined> {
    if (this.#isRefused) throw new DecisionRefused();
    this.#checkOpen();
    // The state may be at a different offset than the rows.
    if (this.#rowsAt !== undefined)
      throw invalid('a decision on a view reads its rows, not the state: query what `decide` is handed second');
    const bytes = stateKey(key);
    const id = latin1(bytes);
    if (this.#written.has(id)) return this.#written.get(id);
    if (!this.#known.has(id)) {
      this.#wanted.set(id, bytes);
      await this.#readWanted();
    }
    return this.#known.get(id)?.value;
  }

  /** Batches the reads of one microtask into one request. */
  #readWanted(): Promise<void> {
    if (this.#next === undefined) {
      this.#last = this.#last.then(() => this.#readAll());
      this.#next = this.#last;
    }
    return this.#next;
  }

  async #readAll(): Promise<void> {
    this.#next = undefined;
    const before = [...this.#known.entries()];
    const wanted = [...this.#wanted.entries()];
    this.#wanted.clear();
    const { values, offset } = await this.#read([...before.map(([, { key }]) => key), ...wanted.map(([, key]) => key)]);
    if (before.some(([, { value }], at) => !isEqual(value, values[at])))
      throw new MomentPassed('what was read before has changed: the decision is made again');
    for (const [at, [id, key]] of wanted.entries()) this.#known.set(id, { key, value: values[before.length + at] });
    this.#offset = offset;
  }

  /** Waits for the pending reads, and for the promise callbacks that depend on them. */
  async drain(): Promise<void> {
    await this.#last.catch(() => {});
    await new Promise((resolve) => setImmediate(resolve));
  }

  /** Rejects further reads and writes, and waits for the pending reads. */
  async end(): Promise<void> {
    this.#isOver = true;
    await this.#last.catch(() => {});
  }

  /** The argument of the first call of `refuse`, if there was one. */
  get refusal(): { readonly value: unknown } | undefined {
    return this.#refusal;
  }

  get isReading(): boolean {
    return this.#unanswered > 0;
  }

  /** A key changed between two reads of this run. */
  get hasPassed(): boolean {
    return this.#failure instanceof MomentPassed;
  }

  /** The error of the first read that failed. */
  get failure(): unknown {
    return this.#failure;
  }

  /** The offset of the snapshot that was read, or `undefined` if nothing was read. */
  get seen(): number | undefined {
    return this.#rowsAt ?? this.#offset;
  }

  /** The function wrote based on a view's rows, but locked nothing that protects them. */
  get lacksLock(): boolean {
    return this.#rowsAt !== undefined && this.deltas.length > 0 && this.#named.size === 0;
  }

  get deltas(): readonly DeltaInput[] {
    return this.#payload === undefined ? this.#deltas : [{ record: this.#payload }, ...this.#deltas];
  }

  get hasPayload(): boolean {
    return this.#payload !== undefined;
  }

  /** Keys that were read are checked for conflicts. A blind write cannot conflict, so it takes an append lock. */
  get locks(): readonly Lock[] {
    if (this.#rowsAt !== undefined) return this.#locksOfRows;
    const read = [...this.#known.entries()].map(([id, { key }]): Lock => ({ mode: this.#written.has(id) ? 'write' : 'read', name: key }));
    const unread = [...this.#written.keys()].filter((id) => !this.#known.has(id));
    return [...read, ...unread.map((id): Lock => ({ mode: 'append', name: Buffer.from(id, 'latin1') }))];
  }

  /**
   * A transaction can change rows without putting a key, so a writer takes a write lock on every name. Of two writers
   * that read the same rows, the second then conflicts and runs again.
   */
  get #locksOfRows(): readonly Lock[] {
    const mode = this.deltas.length === 0 ? 'read' : 'write';
    return [...new Set([...this.#named.keys(), ...this.#written.keys()])].map((id) => ({ mode, name: Buffer.from(id, 'latin1') }));
  }
}

function textOf(value: Uint8Array | undefined): string | undefined {
  return value === undefined ? undefined : Buffer.from(value).toString();
}

function isEqual(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return Buffer.compare(one, other) === 0;
}
