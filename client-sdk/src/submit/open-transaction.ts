// A transaction that is built piece by piece: `begin`, then puts, deletes and records, then `commit` or `rollback`.
import type { CallOptions, DeltaInput, LockMode, SubmitReceipt, TransactionInput } from '../api/api.ts';
import { invalid } from '../api/errors.ts';
import { DELTAS_MAX } from '../codec/deltas.ts';
import { checkList } from '../input/arguments.ts';
import { copyBytes, copyInput } from '../input/copy-input.ts';
import { checkDeltas } from '../input/transaction-input.ts';
import { copyJson } from '../payload/json.ts';

/** All fields of a transaction except its content. */
export type BeginOptions = Omit<TransactionInput, 'data' | 'deltas'>;

/** Nothing is sent before `commit`, which is atomic. Every method copies its arguments. */
export class OpenTransaction implements AsyncDisposable {
  readonly #input: BeginOptions;
  readonly #submit: (input: TransactionInput, options: CallOptions | undefined) => Promise<SubmitReceipt>;
  readonly #deltas: DeltaInput[] = [];
  readonly #locks: { readonly mode: LockMode; readonly name: string | Uint8Array }[];
  #isOpen = true;

  constructor(input: BeginOptions, submit: (input: TransactionInput, options: CallOptions | undefined) => Promise<SubmitReceipt>) {
    const fields = { ...copyInput(input), payload: copyJson(Reflect.get(input, 'payload')) };
    this.#input = fields;
    this.#submit = submit;
    if (Reflect.get(input, 'deltas') !== undefined)
      throw invalid('deltas: a transaction that is begun gets them by `put`, `delete` and `log`');
    this.#locks = [...checkList(fields.locks ?? [], 'locks')];
  }

  /** Neither committed nor rolled back. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Sets a key of the state. Takes a write lock on the key, unless the transaction already has a lock of that name.
   * Throws INVALID or TOO_LARGE.
   */
  put(key: string | Uint8Array, value: string | Uint8Array): this {
    return this.#add({ put: copyBytes(key), value: copyBytes(value) });
  }

  /** Removes a key of the state. */
  delete(key: string | Uint8Array): this {
    return this.#add({ delete: copyBytes(key) });
  }

  /** Adds a record for the readers of the log. */
  log(record: string | Uint8Array): this {
    return this.#add({ record: copyBytes(record) });
  }

  lock(mode: LockMode, name: string | Uint8Array): this {
    this.#checkOpen();
    this.#locks.push({ mode, name: copyBytes(name) });
    return this;
  }

  /**
   * Submits everything. Only once. Fails as `submit` does: if the outcome is `unknown`, settle `error.key`. To try
   * again after `none`, call `begin` again.
   */
  async commit(options?: CallOptions): Promise<SubmitReceipt> {
    this.#checkOpen();
    this.#isOpen = false;
    return this.#submit({ ...this.#input, locks: this.#locks, deltas: this.#deltas }, options);
  }

  /** Discards everything; nothing was sent. Idempotent. Does nothing after `commit`. */
  rollback(): void {
    this.#isOpen = false;
    this.#deltas.length = 0;
  }

  /** Rolls back what was not committed. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isOpen) this.rollback();
  }

  #add(delta: DeltaInput): this {
    this.#checkOpen();
    if (this.#deltas.length >= DELTAS_MAX) throw invalid(`a transaction has at most ${DELTAS_MAX} deltas`);
    checkDeltas([delta]);
    this.#deltas.push(delta);
    return this;
  }

  #checkOpen(): void {
    if (!this.#isOpen) throw invalid('the transaction was committed or rolled back: begin another');
  }
}
