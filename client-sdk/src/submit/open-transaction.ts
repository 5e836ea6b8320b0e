// The transaction builder that `begin` returns: puts, deletes, records and account writes, then `commit` or `rollback`.

import { DELTAS_MAX } from '../../protocol/deltas.ts';
import type { WireAccountOperation } from '../../protocol/messages-accounts.ts';
import type { CallOptions, DeltaInput, LockMode, RetryInput, SubmitReceipt, TransactionInput } from '../api/api.ts';
import type { AnnotationOptions } from '../api/api-account-annotations.ts';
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
import type { AccountOperations, AccountTransferInput } from '../api/api-accounts.ts';
import { invalid } from '../api/errors.ts';
import { checkAnnotations } from '../input/annotations.ts';
import { checkList } from '../input/arguments.ts';
import { ACCOUNT_OPERATIONS, ANNOTATIONS, copyBytes, copyInput } from '../input/copy-input.ts';
import { isKeyHandle } from '../input/keys.ts';
import { checkDeltas } from '../input/transaction-input.ts';
import { copyJson } from '../payload/json.ts';
import { openOperations, singleOperation, transferOperations } from './account-input.ts';

/**
 * The options of `ledger.begin()`: the fields of a transaction except `deltas`, and its tags and value date. `data`
 * cannot be combined with `put`, `delete` or `log`.
 */
export type BeginOptions = Omit<TransactionInput | RetryInput, 'deltas'> & AnnotationOptions;

/** The client functionality that a transaction uses. */
interface TransactionCalls {
  submit(input: TransactionInput | RetryInput, options: CallOptions | undefined): Promise<SubmitReceipt>;
  /** See `Submits.unsent`. */
  unsent(error: unknown, input: TransactionInput | RetryInput): unknown;
}

/**
 * A transaction that is being built. Nothing is sent before `commit`, which is atomic. Every method copies its
 * arguments.
 */
export class OpenTransaction implements AccountOperations, AsyncDisposable {
  readonly #input: TransactionInput | RetryInput;
  readonly #calls: TransactionCalls;
  readonly #deltas: DeltaInput[] = [];
  readonly #locks: { readonly mode: LockMode; readonly name: string | Uint8Array }[];
  readonly #operations: WireAccountOperation[] = [];
  #isOpen = true;

  constructor(input: BeginOptions, calls: TransactionCalls) {
    const fields = {
      ...copyInput(input as TransactionInput | RetryInput),
      payload: copyJson(Reflect.get(input, 'payload')),
      [ANNOTATIONS]: checkAnnotations(input, 'begin'),
    };
    this.#input = fields;
    this.#calls = calls;
    if (Reflect.get(input, 'deltas') !== undefined)
      throw invalid('deltas: not an option of `begin`; add them with `put`, `delete` and `log`');
    this.#locks = [...checkList(fields.locks ?? [], 'locks')];
  }

  /** True until `commit` or `rollback` is called. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Sets a state key. Takes a write lock on the key, unless the transaction has a write or append lock of that name.
   * Throws INVALID or TOO_LARGE.
   */
  put(key: string | Uint8Array, value: string | Uint8Array): this {
    return this.#add({ put: copyBytes(key), value: copyBytes(value) });
  }

  /** Deletes a state key, and locks it as `put` does. */
  delete(key: string | Uint8Array): this {
    return this.#add({ delete: copyBytes(key) });
  }

  /** Appends a record for readers of the log. It does not change the state. */
  log(record: string | Uint8Array): this {
    return this.#add({ record: copyBytes(record) });
  }

  /** Opens one or several accounts. */
  open(accounts: AccountOpen | readonly AccountOpen[]): this {
    return this.#addOperations(() => openOperations(accounts));
  }

  /** Changes the limits, status or metadata of an account. */
  update(input: AccountUpdate): this {
    return this.#addOperations(() => singleOperation('update', input));
  }

  /** Moves money between accounts. */
  transfer(input: AccountTransferInput): this {
    return this.#addOperations(() => transferOperations(input));
  }

  /** Reserves an amount on both accounts. The id of the hold is required. */
  hold(input: AccountHoldInput & { readonly id: string }): this {
    return this.#addOperations(() => singleOperation('hold', input));
  }

  /** Changes the amount or the expiry time of an open hold. */
  adjust(input: AccountAdjust): this {
    return this.#addOperations(() => singleOperation('adjust', input));
  }

  /** Posts a held amount. */
  capture(input: AccountCapture): this {
    return this.#addOperations(() => singleOperation('capture', input));
  }

  /** Ends a hold and frees its remaining amount. */
  release(input: AccountRelease): this {
    return this.#addOperations(() => singleOperation('release', input));
  }

  /** Posts the legs of an earlier transaction in the opposite direction. */
  reverse(input: AccountReverse): this {
    const { key } = this.#input;
    const partition = this.#input.partition ?? (isKeyHandle(key) ? key.partition : undefined) ?? 1;
    return this.#addOperations(() => singleOperation('reverse', input, { partition }));
  }

  /** Declines the transaction with CONDITION_FAILED unless the account meets the condition at this point. */
  require(input: AccountRequire): this {
    return this.#addOperations(() => singleOperation('require', input));
  }

  /** Adds a conflict key of 1 to 256 bytes. A `read` lock requires `seen` in the options of `begin`. */
  lock(mode: LockMode, name: string | Uint8Array): this {
    this.#checkOpen();
    this.#locks.push({ mode, name: copyBytes(name) });
    return this;
  }

  /**
   * Submits the transaction. It can be called only once, and fails as `submit` does. If the outcome is `unknown`,
   * resolve `error.key`. To retry after the outcome `none`, call `begin` again.
   */
  async commit(options?: CallOptions): Promise<SubmitReceipt> {
    this.#checkOpen();
    this.#isOpen = false;
    const operations = this.#operations.length === 0 ? undefined : this.#operations;
    const input = { ...this.#input, locks: this.#locks, deltas: this.#deltas, [ACCOUNT_OPERATIONS]: operations };
    return this.#calls.submit(input, options);
  }

  /** Discards the transaction. Idempotent. It has no effect after `commit`. */
  rollback(): void {
    this.#isOpen = false;
    this.#deltas.length = 0;
  }

  /** Rolls back an uncommitted transaction at the end of an `await using` block. */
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

  #addOperations(validate: () => readonly WireAccountOperation[]): this {
    this.#checkOpen();
    try {
      for (const operation of validate()) this.#operations.push(operation);
    } catch (error) {
      throw this.#calls.unsent(error, this.#input);
    }
    return this;
  }

  #checkOpen(): void {
    if (!this.#isOpen) throw invalid('the transaction was committed or rolled back: begin another');
  }
}
