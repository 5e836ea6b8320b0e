// The `decision` object of one run of a transaction function: its reads, writes and refusal. run-reads.ts obtains the
// values. Writes after the end of a run throw, because they would be lost.

import type { OperationKind } from '../../protocol/account-operations.ts';
import type { WireDelta } from '../../protocol/deltas.ts';
import type { WireAccountOperation } from '../../protocol/messages-accounts.ts';
import type { WireLock } from '../../protocol/transaction.ts';
import { asBuffer, latin1 } from '../../protocol/wire.ts';
import type { DeltaInput } from '../api/api.ts';
import type {
  AccountAdjust,
  AccountCapture,
  AccountHoldInput,
  AccountOpen,
  AccountRelease,
  AccountRequire,
  AccountReverse,
  AccountUpdate,
} from '../api/api-account-inputs.gen.ts';
import type { AccountTransferInput } from '../api/api-accounts.ts';
import type { Decision, RowsDecision } from '../api/api-transact.ts';
import { invalid } from '../api/errors.ts';
import { copyBytes } from '../input/copy-input.ts';
import { checkCommitBefore, checkDelta, stateKey } from '../input/transaction-input.ts';
import { openOperations, singleOperation, transferOperations } from '../submit/account-input.ts';
import type { RunTime } from './decision-clock.ts';
import { type RunReads, SnapshotInvalidated } from './run-reads.ts';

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

const NO_REQUEST = Promise.resolve();

interface RunCalls {
  readonly partition: number;
  readonly time: RunTime;
  readonly reads: RunReads;
  readonly payloadText: (payload: unknown) => string;
  /** Set if the function reads a view: the offset that its rows reflect. */
  readonly rowsAt?: number | undefined;
}

export class RunContext implements Decision, RowsDecision {
  readonly attempt: number;
  readonly reads: RunReads;
  // Properties instead of methods, so that `decide` can destructure them: `({ text, put }) => …`.
  readonly get = (key: string | Uint8Array): Promise<Uint8Array | undefined> => this.#trackRead(this.#get(key, copyBytes));
  readonly text = (key: string | Uint8Array): Promise<string | undefined> => this.#trackRead(this.#get(key, textOf));
  readonly put = (key: string | Uint8Array, value: string | Uint8Array): this =>
    this.#add({ put: copyBytes(key), value: copyBytes(value) });
  readonly delete = (key: string | Uint8Array): this => this.#add({ delete: copyBytes(key) });
  readonly log = (record: string | Uint8Array): this => this.#add({ record: copyBytes(record) });
  readonly open = (accounts: AccountOpen | readonly AccountOpen[]): this => this.#addOperations(openOperations, accounts);
  readonly update = (input: AccountUpdate): this => this.#addOperation('update', input);
  readonly transfer = (input: AccountTransferInput): this => this.#addOperations(transferOperations, input);
  readonly hold = (input: AccountHoldInput): this => this.#addOperation('hold', input);
  readonly adjust = (input: AccountAdjust): this => this.#addOperation('adjust', input);
  readonly capture = (input: AccountCapture): this => this.#addOperation('capture', input);
  readonly release = (input: AccountRelease): this => this.#addOperation('release', input);
  readonly reverse = (input: AccountReverse): this => this.#addOperation('reverse', input);
  readonly require = (input: AccountRequire): this => this.#addOperation('require', input);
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
    this.#lockNames ??= new Map();
    this.#lockNames.set(latin1(bytes), bytes);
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
      this.#operations.length = 0;
      this.#written.clear();
      this.#payload = undefined;
      this.#timeLimit = undefined;
      this.onRefused?.();
    }
    throw new DecisionRefused();
  };
  #refusal: { readonly value: unknown } | undefined;
  /** Called at the first call of `refuse`. */
  onRefused: (() => void) | undefined;
  /** The names passed to `lock`. */
  #lockNames: Map<string, Uint8Array> | undefined;
  /** The offset that the view's rows reflect, or `undefined` if the function reads the state. */
  readonly #rowsAt: number | undefined;
  readonly #payloadText: (payload: unknown) => string;
  readonly #time: RunTime;
  #needsTime = false;
  #timeLimit: number | undefined;
  #payload: string | undefined;
  /** What this run has written, by key. A deleted key maps to `undefined`. */
  readonly #written = new Map<string, Uint8Array | undefined>();
  readonly #deltas: WireDelta[] = [];
  readonly #operations: WireAccountOperation[] = [];
  readonly #partition: number;
  /** The keys collected for the next read request. Cleared when that request starts. */
  #batchedKeys: Map<string, Uint8Array> | undefined;
  #lastRequest: Promise<void> = NO_REQUEST;
  /** The number of pending `get` and `text` calls. */
  #pendingReads = 0;
  #failure: unknown;
  #isOver = false;

  constructor(attempt: number, calls: RunCalls) {
    this.attempt = attempt;
    this.#partition = calls.partition;
    this.#rowsAt = calls.rowsAt;
    this.#time = calls.time;
    this.reads = calls.reads;
    this.#payloadText = calls.payloadText;
  }

  get now(): number {
    if (typeof this.#time === 'number') return this.#time;
    if (this.#isRefused) throw new DecisionRefused();
    this.#checkOpen();
    this.#needsTime = true;
    throw new TimeNeeded();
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
    const checked = checkDelta(delta);
    if (checked.kind === 'put') this.#written.set(latin1(checked.key), checked.value);
    if (checked.kind === 'delete') this.#written.set(latin1(checked.key), undefined);
    this.#deltas.push(checked);
    return this;
  }

  #addOperation(kind: OperationKind, input: object): this {
    return this.#addOperations((given) => singleOperation(kind, given, { partition: this.#partition }), input);
  }

  #addOperations<Input>(operationsOf: (input: Input) => readonly WireAccountOperation[], input: Input): this {
    if (this.#isRefused) return this;
    this.#checkOpen();
    for (const operation of checkExact(operationsOf(input))) this.#operations.push(operation);
    return this;
  }

  #checkOpen(): void {
    if (this.#isOver) throw invalid('the transaction function has returned, and can no longer read or write: `await` all of its work');
    this.reads.noteStep();
  }

  /** Records a failed read, and marks it as handled, even if the function does not await it. */
  #trackRead<T>(read: Promise<T>): Promise<T> {
    this.#pendingReads++;
    read.then(this.#onRead, this.#onReadFailed);
    return read;
  }

  readonly #onRead = (): void => {
    this.#pendingReads--;
  };

  readonly #onReadFailed = (error: unknown): void => {
    this.#pendingReads--;
    // A refusal cannot depend on a read that fails after it.
    if (!this.#isRefused) this.#failure ??= error;
  };

  async #get<T>(key: string | Uint8Array, convert: (value: Uint8Array | undefined) => T): Promise<T> {
    if (this.#isRefused) throw new DecisionRefused();
    this.#checkOpen();
    // The state may be at a different offset than the rows.
    if (this.#rowsAt !== undefined)
      throw invalid('a transaction function on a view reads its rows, not the state: query the second argument of `decide`');
    const bytes = stateKey(key);
    const id = latin1(bytes);
    const own = this.#written.has(id) ? { value: this.#written.get(id) } : undefined;
    // Even a key that the run has written is read and locked, because it may be the guard of another read.
    if (!this.reads.known.has(id)) await this.#request(id, bytes);
    const stored = this.reads.deliver(id);
    return convert(own === undefined ? stored : own.value);
  }

  /** Batches the reads of one microtask into one request. */
  #request(id: string, key: Uint8Array): Promise<void> {
    if (this.#batchedKeys === undefined) {
      const wanted = new Map<string, Uint8Array>();
      this.#batchedKeys = wanted;
      this.#lastRequest = this.#lastRequest.then(() => {
        this.#batchedKeys = undefined;
        return this.reads.read(wanted);
      });
    }
    this.#batchedKeys.set(id, key);
    return this.#lastRequest;
  }

  /** Waits for the pending reads, and for the promise callbacks that depend on them. */
  async drain(): Promise<void> {
    await this.#lastRequest.catch(() => {});
    await new Promise((resolve) => setImmediate(resolve));
  }

  /** Rejects further reads and writes. */
  end(): void {
    this.#isOver = true;
  }

  /** Waits for the pending reads. */
  async settled(): Promise<void> {
    await this.#lastRequest.catch(() => {});
  }

  /** The argument of the first call of `refuse`, if there was one. */
  get refusal(): { readonly value: unknown } | undefined {
    return this.#refusal;
  }

  get isReading(): boolean {
    return this.#pendingReads > 0;
  }

  /** A key changed between two reads of this run. */
  get hasStaleReads(): boolean {
    return this.#failure instanceof SnapshotInvalidated;
  }

  /** The error of the first read that failed. */
  get failure(): unknown {
    return this.#failure;
  }

  /** The offset of the snapshot that was read, or `undefined` if nothing was read. */
  get seen(): number | undefined {
    return this.#rowsAt ?? this.reads.seen;
  }

  /** The function wrote based on a view's rows, but locked nothing that protects them. */
  get lacksLock(): boolean {
    return this.#rowsAt !== undefined && this.hasWrites && this.#lockNames === undefined;
  }

  get deltas(): readonly WireDelta[] {
    return this.#payload === undefined ? this.#deltas : [checkDelta({ record: this.#payload }), ...this.#deltas];
  }

  get written(): ReadonlyMap<string, Uint8Array | undefined> {
    return this.#written;
  }

  /** `undefined` if there are none. */
  get accountOperations(): readonly WireAccountOperation[] | undefined {
    return this.#operations.length === 0 ? undefined : this.#operations;
  }

  get hasWrites(): boolean {
    return this.hasPayload || this.#deltas.length + this.#operations.length > 0;
  }

  get hasPayload(): boolean {
    return this.#payload !== undefined;
  }

  /** Keys that were read are checked for conflicts. A blind write cannot conflict, so it takes an append lock. */
  get locks(): readonly WireLock[] {
    if (this.#rowsAt !== undefined) return this.#locksOfRows;
    const { known } = this.reads;
    const locks: WireLock[] = [];
    for (const { key, state } of known.values()) locks.push({ mode: this.#written.has(state.id) ? 'write' : 'read', name: key });
    for (const id of this.#written.keys()) if (!known.has(id)) locks.push({ mode: 'append', name: Buffer.from(id, 'latin1') });
    return locks;
  }

  /**
   * A transaction can change rows without putting a key, so a writer takes a write lock on every name. Of two writers
   * that read the same rows, the second then conflicts and runs again.
   */
  get #locksOfRows(): readonly WireLock[] {
    const mode = this.hasWrites ? 'write' : 'read';
    return [...new Set([...(this.#lockNames?.keys() ?? []), ...this.#written.keys()])].map((id) => ({
      mode,
      name: Buffer.from(id, 'latin1'),
    }));
  }
}

/** A transaction function would not know the amount of an operation with `upTo`. */
function checkExact(operations: readonly WireAccountOperation[]): readonly WireAccountOperation[] {
  const inexact = operations.find((operation) => 'upTo' in operation && operation.upTo);
  if (inexact === undefined) return operations;
  const call = inexact.kind === 'hold' ? 'hold' : 'transfer';
  throw invalid(
    `${call}: a transaction function cannot use \`upTo\`, because it would not know the amount: call \`accounts.${call}\` instead`,
  );
}

function textOf(value: Uint8Array | undefined): string | undefined {
  return value === undefined ? undefined : asBuffer(value).toString();
}
