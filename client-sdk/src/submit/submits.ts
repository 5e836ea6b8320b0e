// The entry point of every write of one client: applies the payload schema, validates the transaction, and hands it to
// the submitter of its partition.

import { OPERATIONS } from '../../protocol/account-operations.ts';
import { KeyGenerator } from '../../protocol/generated-key.ts';
import type { WritableKey } from '../../protocol/transaction.ts';
import type { CallOptions, KeyInput, RetryInput, SubmitReceipt, TransactionInput } from '../api/api.ts';
import type { TransactOptions } from '../api/api-transact.ts';
import { asUnknown, LedgerlineError } from '../api/errors.ts';
import { type ClientContext, checkDeadline, withScope } from '../cluster/call-scope.ts';
import { Callbacks } from '../cluster/callbacks.ts';
import { checkOptions, checkTransactionRecord, NO_OPTIONS } from '../input/arguments.ts';
import { copyInput } from '../input/copy-input.ts';
import { isKeyHandle, keyOfFailed, submittedKey } from '../input/keys.ts';
import { keylessError, refusalOf, withKeyOfWrite } from '../input/refused-write.ts';
import { checkReplaces, type ListedKeys, type Replacement } from '../input/replaced-keys.ts';
import { checkKeyForm, isSuspiciousKey, maybeKeyRefusal } from '../input/suspicious-keys.ts';
import { type CheckedInput, checkInput, checkPartition, KnownTypes } from '../input/transaction-input.ts';
import { checkFieldNames, checkSubmitOptionNames } from '../input/unknown-options.ts';
import { type EncodedPayload, withPayloadText } from '../payload/payloads.ts';
import { rejectWithCallerStack } from './caller-stack.ts';
import { resolveEarlierAttempts } from './earlier-attempts.ts';
import type { KeySearch } from './expired-key.ts';
import { FirstUse } from './first-use.ts';
import type { InDoubtKeys } from './in-doubt-keys.ts';
import type { CommitStatus } from './receipts.ts';
import { type ResultChecks, type RetryCalls, submitIfKeyTaken } from './retries.ts';
import { type RetryCheck, SubmitCall, type SubmitCallOptions } from './submit-call.ts';
import { SubmitEvents } from './submit-events.ts';
import { SpanStarter } from './submit-span.ts';
import { Submitter } from './submitter.ts';
import { TRANSFER_BYTES_MAX, type TransferTarget, TransferWriter, type WrittenTransfer } from './transfer-writer.ts';

export const NO_PAYLOAD: RetryCheck = { original: undefined };
/** These errors mean that the leader has checked the key, so they resolve all calls under it. */
const RESOLVING_CODES: readonly string[] = ['KEY_REUSED', 'VOID', 'DECLINED'];

/** A transaction whose payload, if it has one, is encoded into its data or deltas. */
export interface PreparedInput {
  readonly input: TransactionInput | RetryInput;
  readonly payload: EncodedPayload | undefined;
  /** Set if the key is suspicious. */
  readonly firstUse: FirstUse | undefined;
}

export interface TransferOptions extends CallOptions {
  readonly receipts?: boolean | undefined;
}

interface Completion {
  resolve(receipt: SubmitReceipt): void;
  reject(error: unknown): void;
}

type Keyed = Pick<TransactOptions, 'key' | 'partition' | 'route'>;

/** The dependencies that the client provides to `Submits`. */
export interface SubmitsParts extends Pick<RetryCalls, 'get' | 'transaction' | 'readStored' | 'lookup' | 'resolve'> {
  readonly search: KeySearch;
  limits(): Parameters<typeof checkInput>[2]['limits'];
  /** Throws CLOSED if the client is closed. */
  checkOpen(): void;
  /** Throws CLOSED if the client is closed or closing. */
  checkAcceptsWrites(): void;
}

export class Submits {
  /** The transaction functions, for which `idle` waits. */
  readonly callbacks = new Callbacks();
  readonly calls: RetryCalls;
  readonly #context: ClientContext;
  readonly #parts: SubmitsParts;
  readonly #keys = new KeyGenerator();
  readonly #types = new KnownTypes();
  readonly #submitters = new Map<number, Submitter>();
  readonly #transfers: TransferWriter;
  /** `undefined` while it is in use: a getter of the input, or the tracer, may submit another transfer. */
  #scratch: Buffer | undefined = Buffer.allocUnsafe(TRANSFER_BYTES_MAX);

  constructor(context: ClientContext, parts: SubmitsParts) {
    this.#context = context;
    this.#parts = parts;
    this.#transfers = new TransferWriter(context, this.#types);
    this.calls = {
      submit: (input, options, checks = {}) => new Promise((resolve, reject) => this.#send(input, options, { resolve, reject }, checks)),
      payloads: context.payloads,
      get: parts.get,
      isScoped: () => context.cluster.isScoped(),
      transaction: parts.transaction,
      readStored: parts.readStored,
      lookup: parts.lookup,
      resolve: parts.resolve,
    };
  }

  /** The public `submit`. */
  submit(input: TransactionInput | RetryInput, options: CallOptions): Promise<SubmitReceipt> {
    try {
      return this.submitPrepared(this.prepare(input), checkSubmitOptionNames(input, options));
    } catch (error) {
      return Promise.reject(this.unsent(error, input));
    }
  }

  /** Never throws. */
  submitPrepared(prepared: PreparedInput, options: CallOptions): Promise<SubmitReceipt> {
    return new Promise((resolve, reject) => {
      try {
        this.#start(prepared, options, { resolve, reject: rejectWithCallerStack(resolve) });
      } catch (error) {
        reject(this.unsent(error, prepared.input));
      }
    });
  }

  /** See `TransferWriter.maybeWrite`. Throws CLOSED. */
  maybeWriteTransfer(input: unknown, target: TransferTarget): WrittenTransfer | undefined {
    const written = this.#transfers.maybeWrite(input, target);
    if (written !== undefined) this.#parts.checkAcceptsWrites();
    return written;
  }

  /** Submits a transfer, unless it needs the general path. `options` are already validated. Throws CLOSED. */
  maybeSubmitTransfer(input: unknown, partition: number, options: TransferOptions): Promise<SubmitReceipt | CommitStatus> | undefined {
    const buffer = this.#scratch;
    if (buffer === undefined) return undefined;
    this.#scratch = undefined;
    try {
      const { receipts = true } = options;
      const written = this.maybeWriteTransfer(input, { buffer, start: 0, receipts });
      if (written === undefined) return undefined;
      const { tracer, defaultDeadlineMs } = this.#context;
      const owner = this.submitter(partition);
      return new Promise((resolve) => {
        const call = new SubmitCall({
          owner,
          partition,
          givenKey: { named: written.key, partition },
          isInDoubt: false,
          seen: undefined,
          deadlineMs: options.deadlineMs ?? defaultDeadlineMs,
          signal: options.signal,
          span: tracer === undefined ? undefined : new SpanStarter(tracer, { partition, type: written.type }).start(),
          events: SubmitEvents.maybeStart(),
          retry: NO_PAYLOAD,
          wantsReceipt: receipts,
          accountOperations: written.operations,
          annotations: written.annotations,
          resolve,
          reject: rejectWithCallerStack(resolve),
        });
        call.setLocation({ holder: undefined, buffer, start: 0, end: written.end, keyAt: 0 });
        owner.submitEncoded(call, undefined);
      });
    } finally {
      this.#scratch = buffer;
    }
  }

  /** Throws INVALID or CLOSED. */
  prepare(input: TransactionInput | RetryInput): PreparedInput {
    this.#parts.checkAcceptsWrites();
    return this.prepareOwn(checkFieldNames('the transaction', checkTransactionRecord(input)));
  }

  /** Like `prepare`, for a transaction that the SDK has built, whose field names need no check. */
  prepareOwn(input: TransactionInput | RetryInput): PreparedInput {
    this.#parts.checkAcceptsWrites();
    const firstUse = this.checkKey(input);
    const payload = this.#context.payloads.ofInput(input);
    return { input: payload === undefined ? input : withPayloadText(input, payload.text), payload, firstUse };
  }

  /** Throws INVALID if the key of a write is a mistake. Returns the state of the call if the key only may be one. */
  checkKey(write: Keyed): FirstUse | undefined {
    const { key } = write;
    const { cluster, repeatsKeys } = this.#context;
    checkKeyForm(key);
    if (repeatsKeys) return undefined;
    const refusal = maybeKeyRefusal(key);
    if (refusal !== undefined) throw refusal;
    const partition = isSuspiciousKey(key) ? keyOfFailed(write, cluster.partitions)?.partition : undefined;
    return partition === undefined ? undefined : new FirstUse(this.submitter(partition).acknowledged, cluster.appliedOffset(partition));
  }

  /** Submits the transaction. Throws if it is rejected before it is queued: pass that error through `unsent`. */
  #start(prepared: PreparedInput, options: CallOptions, completion: Completion): void {
    const { input, payload, firstUse } = prepared;
    if (input.replaces !== undefined) this.#sendReplacing(prepared, input.replaces, options).then(completion.resolve, completion.reject);
    else if (payload?.refusal === undefined) this.#send(input, options, completion, { retry: payload ?? NO_PAYLOAD, firstUse });
    else this.#sendIfKeyTaken(copyInput(input), options, { retry: payload, firstUse }).then(completion.resolve, completion.reject);
  }

  /** Throws before it voids any key if the write is invalid. */
  #sendReplacing(prepared: PreparedInput, replaces: ListedKeys, options: CallOptions): Promise<SubmitReceipt> {
    const { cluster, defaultDeadlineMs } = this.#context;
    const input = { ...copyInput(prepared.input), replaces: undefined };
    if (options !== NO_OPTIONS) checkOptions(options);
    const own = submittedKey(input, cluster.partitions);
    const replacement = checkReplaces(replaces, own);
    this.check(input, own?.wire);
    const { deadlineMs = defaultDeadlineMs, signal } = options;
    return this.submitter(replacement.partition).during(async () => {
      const remainingMs = await this.replace(replacement, { deadlineMs, signal, isRetry: isKeyHandle(input.key) });
      return this.submitPrepared({ ...prepared, input }, { deadlineMs: remainingMs, signal });
    });
  }

  /** Resolves the earlier attempts of a write, and returns what is left of `deadlineMs` for sending it. */
  async replace(replacement: Replacement, options: CallOptions & { readonly isRetry: boolean }, unknownHint?: string): Promise<number> {
    const { partition, key } = replacement;
    const { deadlineMs, signal, isRetry } = options;
    try {
      return await withScope(this.#context, { partition, key, deadlineMs, signal }, async (scope) => {
        await resolveEarlierAttempts(this.calls, replacement, { scope, signal });
        scope.check();
        return Math.ceil(scope.remainingMs);
      });
    } catch (error) {
      // No call with this list can have been sent, so ALREADY_PAID is final.
      if (!LedgerlineError.is(error) || error.code === 'ALREADY_PAID') throw error;
      throw isRetry || this.inDoubtKeys(partition)?.has(key) ? asUnknown(error, key, unknownHint) : error;
    }
  }

  /** A payload with a `refusal` is INVALID, unless this is a retry of a committed transaction. */
  async #sendIfKeyTaken(
    input: TransactionInput | RetryInput,
    options: CallOptions,
    checks: ResultChecks & { readonly retry: EncodedPayload },
  ): Promise<SubmitReceipt> {
    try {
      const key = submittedKey(input, this.#context.cluster.partitions)?.handle;
      const { deadlineMs = this.#context.defaultDeadlineMs, signal } = checkOptions(options);
      const receipt = key && (await submitIfKeyTaken(this.calls, { input, key, checks }, { deadlineMs, signal }));
      if (receipt === undefined) throw checks.retry.refusal;
      return receipt;
    } catch (error) {
      throw LedgerlineError.is(error) && RESOLVING_CODES.includes(error.code) ? error : this.unsent(error, input);
    }
  }

  /** Validates and measures a prepared transaction. */
  check(input: TransactionInput | RetryInput, key: WritableKey | undefined): CheckedInput {
    const checked = checkInput(input, key, { limits: this.#context.cluster.limits ?? this.#parts.limits(), types: this.#types });
    if (key === undefined && checked.fields.accountOperations?.some(({ kind }) => OPERATIONS[kind].movesMoney))
      throw keylessError(`a transaction (type ${input.type}) moves money`);
    return checked;
  }

  #send(input: TransactionInput | RetryInput, options: CallOptions, completion: Completion, { retry, firstUse }: ResultChecks): void {
    this.#parts.checkOpen();
    if (options !== NO_OPTIONS) checkOptions(options);
    const { cluster, tracer, defaultDeadlineMs } = this.#context;
    const own = submittedKey(input, cluster.partitions);
    const partition = own?.partition ?? checkPartition(input.partition, cluster.partitions);
    const submitter = this.submitter(partition);
    const checked = this.check(input, own?.wire);
    const { signal } = options;
    const deadlineMs = options.deadlineMs === undefined ? defaultDeadlineMs : checkDeadline(options.deadlineMs);
    const { resolve, reject } = completion;
    const call = new SubmitCall({
      owner: submitter,
      partition,
      givenKey: own?.handle,
      isInDoubt: isKeyHandle(input.key),
      seen: input.seen,
      deadlineMs,
      signal,
      span: tracer === undefined ? undefined : new SpanStarter(tracer, { partition, type: input.type }).start(),
      events: SubmitEvents.maybeStart(),
      retry,
      firstUse,
      accountOperations: checked.fields.accountOperations,
      annotations: checked.fields.annotations,
      resolve: resolve as SubmitCallOptions['resolve'],
      reject,
    });
    submitter.submit(call, checked);
  }

  /**
   * The error of a call that was rejected before anything was sent. Its outcome is `unknown` while an earlier call
   * under the same key is in doubt. Otherwise the caller would make the payment again, under another key.
   */
  unsent(error: unknown, about: Keyed, transact?: { readonly unknownHint: string }): unknown {
    const own = keyOfFailed(about, this.#context.cluster.partitions, { isRouted: transact !== undefined });
    if (!LedgerlineError.is(error)) return error;
    const refusal = refusalOf(error);
    // A key that is invalid here leaves the outcome of a refusal unknown.
    if (refusal !== undefined && (own !== undefined || about.key === undefined)) return withKeyOfWrite(error, refusal, own?.handle);
    if (own === undefined) return error;
    const isInDoubt = isKeyHandle(about.key) || this.inDoubtKeys(own.partition)?.has(own.handle) === true;
    return isInDoubt ? asUnknown(error, own.handle, transact?.unknownHint) : error;
  }

  /** The key of a call in the form that errors carry, or `undefined` if it has no valid key. */
  handleOf(about: Keyed): KeyInput | undefined {
    return keyOfFailed(about, this.#context.cluster.partitions)?.handle;
  }

  /** `undefined` if nothing was submitted to the partition. */
  inDoubtKeys(partition: number): InDoubtKeys | undefined {
    return this.#submitters.get(partition)?.inDoubtKeys;
  }

  /** Throws CLOSED. */
  submitter(partition: number): Submitter {
    this.#parts.checkOpen();
    let submitter = this.#submitters.get(partition);
    if (submitter === undefined) {
      submitter = new Submitter({ context: this.#context, partition, keys: this.#keys, search: this.#parts.search, calls: this.calls });
      this.#submitters.set(partition, submitter);
    }
    return submitter;
  }

  /** Resolves when no write is in progress. */
  async idle(): Promise<void> {
    await Promise.all([...this.#submitters.values()].map((submitter) => submitter.idle()));
  }

  /** Fails all writes in progress with CLOSED. */
  close(): void {
    for (const submitter of this.#submitters.values()) submitter.close();
  }
}
