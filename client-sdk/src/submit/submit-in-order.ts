// Commits a list of transactions in list order, one message at a time. If an item fails but a retry of it could still
// commit, nothing more is sent: a later transfer could overtake the deposit that funds it and be declined permanently.

import type { Writable } from '../../protocol/transaction.ts';
import type { CallOptions, SubmitReceipt } from '../api/api.ts';
import type { AccountTransferStatus } from '../api/api-accounts.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { copyBytes, copyInput } from '../input/copy-input.ts';
import { withText } from '../input/key-forms.ts';
import { isKeyHandle, type SubmittedKey, submittedKey } from '../input/keys.ts';
import { BULK_ITEMS_MIN, type BulkAttempt, type BulkItems, callsOf } from './bulk-attempt.ts';
import { CallSequence, stoppedText, stopsSequence } from './call-sequence.ts';
import { type BatchItem, EncodedBatch, type ItemSettings, REQUIRES, type Requirement } from './encoded-batch.ts';
import { ListErrors, withoutStackTraces } from './list-errors.ts';
import { type CommitStatus, statusOf } from './receipts.ts';
import { type OrderedCalls, SubmitCall } from './submit-call.ts';
import { SubmitEvents } from './submit-events.ts';
import { SpanStarter, type SubmitSpan } from './submit-span.ts';
import { NO_PAYLOAD, type PreparedInput, type Submits } from './submits.ts';
import type { Submitter } from './submitter.ts';

export type OrderedResult = { readonly ok: true; readonly receipt: SubmitReceipt } | AccountTransferStatus;

export interface OrderedList {
  readonly partition: number;
  readonly length: number;
  readonly receipts: boolean;
}

type Key = BatchItem['key'] | undefined;

/** Indexes into a batch. `end` is exclusive. */
interface ItemRange {
  readonly first: number;
  readonly end: number;
}

interface ItemCallOptions {
  readonly owner: Submitter;
  readonly sequence: OrderedCalls;
  readonly deadlineMs: number;
  readonly span: SubmitSpan | undefined;
  readonly events: SubmitEvents | undefined;
}

/** A payload that readers would parse differently needs a key lookup first, so it cannot share a message. */
interface LoneItem extends PreparedInput {
  readonly position: number;
  readonly options: CallOptions;
}

export class OrderedSubmit {
  readonly #submits: Submits;
  readonly #context: ClientContext;
  readonly #list: OrderedList;
  /** The valid items, in order. */
  readonly #parts: (EncodedBatch | LoneItem)[] = [];
  /** The last part, if it is a batch. */
  #batch: EncodedBatch | undefined;
  readonly #invalid: { readonly position: number; readonly key: Key; readonly error: LedgerlineError }[] = [];
  readonly #results: OrderedResult[];
  readonly #errors = new ListErrors();
  #startedAt = 0;
  /** The most items in the next message. */
  #messageLimit = 0;
  /** The first failure that stops the list, and its position. */
  #failure: { readonly error: LedgerlineError; readonly position: number } | undefined;
  /** The highest requirement of an item that has committed. */
  #metRequirement: Requirement = REQUIRES.nothing;
  /** The number of started items without a result, and the callback for when none is left. */
  #open = 0;
  #onSettled: (() => void) | undefined;
  /** Stops watching the signal for the current bulk attempt. */
  #unwatch: (() => void) | undefined;

  constructor(submits: Submits, context: ClientContext, list: OrderedList) {
    this.#submits = submits;
    this.#context = context;
    this.#list = list;
    this.#results = new Array(list.length);
  }

  /**
   * Validates and encodes the next item, which has a named key and account operations. `options` are already validated.
   * Nothing refers to the caller's objects afterwards. If this throws, pass the error to `addInvalid`.
   */
  add(position: number, { input, payload, firstUse }: PreparedInput, options: CallOptions): void {
    if (payload?.refusal !== undefined) {
      this.#parts.push({ position, input: copyInput(input), payload, firstUse, options });
      this.#batch = undefined;
      return;
    }
    const { wire, handle } = submittedKey(input, this.#context.cluster.partitions) as SubmittedKey;
    const checked = this.#submits.check(input, wire);
    if (this.#batch === undefined || this.#batch.isFull) {
      this.#batch = new EncodedBatch(this.#list.length - position, this.#context.buffers);
      this.#parts.push(this.#batch);
    }
    const { commitBefore, accountOperations } = checked.fields;
    this.#batch.add(checked, {
      position,
      key: isKeyHandle(input.key) ? handle : copyBytes(input.key as string | Uint8Array),
      settings: {
        type: input.type,
        commitBefore,
        options,
        retry: payload ?? NO_PAYLOAD,
        requirement: requirementOf(checked.fields),
        firstUse,
      },
      // Copies, to avoid pretenuring: see `receiptOf` in receipts.ts.
      operations: this.#list.receipts ? accountOperations?.map((operation) => ({ ...operation })) : undefined,
    });
  }

  /** Like `add`, for the caller's own object. Returns false if the item needs `add`, which also allocates the space. */
  maybeAddTransfer(position: number, input: unknown, options: CallOptions): boolean {
    const batch = this.#batch;
    if (batch === undefined || batch.isFull) return false;
    const written = this.#submits.maybeWriteTransfer(input, { buffer: batch.buffer, start: batch.bytes, receipts: this.#list.receipts });
    if (written === undefined) return false;
    const { end, key, type, operations, annotations } = written;
    const settings = {
      type,
      commitBefore: undefined,
      options,
      retry: NO_PAYLOAD,
      requirement: requirementOf({ annotations }),
      firstUse: undefined,
    };
    batch.addWritten(end, { position, key, settings, operations });
    return true;
  }

  addInvalid(position: number, key: Key, cause: unknown): void {
    const error = this.#errors.compact(this.#unsent(cause, key));
    this.#invalid.push({ position, key: isKeyHandle(key) ? undefined : copyBytes(key), error });
    this.#noteFailure(error, position);
  }

  /** Sends the items. Rejects only if the client is closed. */
  async run(): Promise<OrderedResult[]> {
    // A closed client has no submitter, so request one only if there are valid items.
    if (this.#parts.length > 0) {
      const submitter = this.#submits.submitter(this.#list.partition);
      await submitter.during(() => this.#submitParts(submitter));
    }
    // Another item under the same key may have become in doubt since the validation.
    for (const { position, key, error } of this.#invalid)
      this.#results[position] = { ok: false, error: error.outcome === 'unknown' ? error : this.#unsent(error, key) };
    return this.#results;
  }

  async #submitParts(submitter: Submitter): Promise<void> {
    this.#startedAt = performance.now();
    this.#messageLimit = submitter.sizer.firstLimit(this.#list.length);
    for (const part of this.#parts) {
      if (part instanceof EncodedBatch) await this.#submitBatch(part, submitter);
      else await this.#submitAlone(part);
    }
  }

  async #submitBatch(batch: EncodedBatch, submitter: Submitter): Promise<void> {
    const { sizer } = submitter;
    for (let next = 0; next < batch.length; ) {
      const first = next;
      if (this.#isStoppedAt(batch.item(first).position)) {
        withoutStackTraces(() => this.#failUnsent(batch, first));
        break;
      }
      const sentAt = performance.now();
      const rangeOf = (limit: number) => ({ first, end: Math.min(batch.length, first + limit) });
      const bulk = rangeOf(sizer.bulkLimit(this.#messageLimit));
      next = this.#maybeStartBulk(batch, bulk, submitter) ?? this.#startMessage(batch, rangeOf(this.#messageLimit));
      if (this.#open > 0)
        await new Promise<void>((resolve) => {
          this.#onSettled = resolve;
        });
      this.#unwatch?.();
      this.#unwatch = undefined;
      const hasFailed = this.#isStoppedAt(batch.item(next - 1).position + 1);
      this.#messageLimit = sizer.nextLimit(this.#messageLimit, { count: next - first, elapsedMs: performance.now() - sentAt, hasFailed });
      for (let at = first; at < next; at++) {
        const { position, settings } = batch.item(at);
        if (settings.requirement > this.#metRequirement && this.#results[position]?.ok) this.#metRequirement = settings.requirement;
      }
    }
    batch.release();
  }

  /** Fails the items from `first` on, after the list has stopped. */
  #failUnsent(batch: EncodedBatch, first: number): void {
    for (let at = first; at < batch.length; at++) {
      const { position, key } = batch.item(at);
      this.#results[position] = { ok: false, error: this.#errors.compact(this.#unsent(this.#stoppedError(key), key)) };
    }
  }

  /** Starts a bulk attempt, unless an item needs a call of its own. Returns the index after the started items. */
  #maybeStartBulk(batch: EncodedBatch, range: ItemRange, owner: Submitter): number | undefined {
    const { first, end } = range;
    const { partition, receipts } = this.#list;
    if (receipts || end - first < BULK_ITEMS_MIN) return undefined;
    const { settings } = batch.item(first);
    const { type, options } = settings;
    // The signal is watched after `submitBulk`. A custom implementation could throw or abort at that point.
    if (options.signal !== undefined && !(options.signal instanceof AbortSignal)) return undefined;
    const deadlineMs = this.#remainingMs(options, performance.now() - this.#startedAt);
    const isAvailable = this.#canSendBulk(batch, range, owner);
    if (deadlineMs <= 0 || !isAvailable) return undefined;
    const events = SubmitEvents.maybeStart();
    const spans = this.#startSpans(end - first, settings, owner);
    // The tracer may have aborted, closed or submitted.
    const isStillAvailable = spans === undefined || this.#canSendBulk(batch, range, owner);
    const count = spans?.length ?? end - first;
    const start = batch.startOf(first);
    const items: BulkItems = {
      count,
      deadlineMs,
      spans,
      bytes: batch.buffer.subarray(start, batch.startOf(first + count)),
      startOf: (item) => batch.startOf(first + item) - start,
      commit: (item, offset) => {
        const { key, position } = batch.item(first + item);
        const named = key as string;
        owner.inDoubtKeys.note({ named, partition }, 'committed');
        events?.publish({
          partition,
          type,
          key: withText({ named, partition }),
          outcome: 'committed',
          code: undefined,
          offset,
          attempts: 1,
        });
        spans?.[item]?.end({ outcome: 'committed', code: undefined, offset, attempts: 1 });
        this.#resolve(statusOf({ offset, duplicate: false }), position);
      },
      callOf: (item, sequence) => this.#callOf(batch.item(first + item), { owner, sequence, deadlineMs, span: spans?.[item], events }),
    };
    this.#open += count;
    // Released programs may rely on cancelling such a list in the tick of the call, and on others being sent at once.
    const isDeferred = (options.signal ?? spans ?? events) !== undefined;
    if (!isStillAvailable) for (const call of callsOf(items)) owner.submitEncoded(call, undefined);
    else this.#watch(options.signal, owner.submitBulk(items, isDeferred));
    return first + count;
  }

  /** Whether all items of the range can be sent now, as a bulk attempt. */
  #canSendBulk(batch: EncodedBatch, { first, end }: ItemRange, owner: Submitter): boolean {
    const { partition } = this.#list;
    const { settings, position } = batch.item(end - 1);
    if (settings.commitBefore !== undefined || settings.options.signal?.aborted || this.#isStoppedAt(position)) return false;
    if (!owner.sender.canSendBulk(end - first)) return false;
    for (let at = first; at < end; at++) {
      const { key, settings: own } = batch.item(at);
      if (own !== settings || typeof key !== 'string' || owner.inDoubtKeys.has({ named: key, partition })) return false;
    }
    return true;
  }

  /** Starts `count` spans, or fewer if the tracer aborts the signal or closes the client. */
  #startSpans(count: number, { type, options }: ItemSettings, { sender }: Submitter): BulkItems['spans'] {
    const starter = this.#spanStarter(type);
    if (starter === undefined) return undefined;
    const spans: (SubmitSpan | undefined)[] = [];
    do spans.push(starter.start());
    while (spans.length < count && !options.signal?.aborted && !sender.isClosed);
    return spans;
  }

  #spanStarter(type: string): SpanStarter | undefined {
    const { tracer } = this.#context;
    return tracer === undefined ? undefined : new SpanStarter(tracer, { partition: this.#list.partition, type });
  }

  #watch(signal: AbortSignal | undefined, attempt: BulkAttempt): void {
    if (signal === undefined) return;
    this.#context.aborts.watch(signal, attempt);
    this.#unwatch = () => this.#context.aborts.unwatch(signal, attempt);
  }

  /** Starts the first items of the range that may share a message, and returns the index after them. */
  #startMessage(batch: EncodedBatch, { first, end }: ItemRange): number {
    const sequence = new CallSequence();
    const elapsedMs = performance.now() - this.#startedAt;
    let requirement: Requirement = REQUIRES.nothing;
    for (let at = first; at < end; at++) {
      const item = batch.item(at);
      const { position, key, settings } = item;
      if (settings.requirement < requirement && requirement > this.#metRequirement) return at;
      // The outcome of an unsent item depends on the results of earlier items with the same key.
      if (this.#isStoppedAt(position)) return at;
      if (settings.requirement > requirement) requirement = settings.requirement;
      this.#open++;
      try {
        const deadlineMs = this.#checkRemainingMs(settings.options, elapsedMs, key);
        const owner = this.#submits.submitter(this.#list.partition);
        const span = this.#spanStarter(settings.type)?.start();
        const call = this.#callOf(item, { owner, sequence, deadlineMs, span, events: SubmitEvents.maybeStart() });
        call.setLocation(batch.location(at));
        owner.submitEncoded(call, settings.commitBefore);
        if (call.isDone) return at + 1;
      } catch (error) {
        this.#reject(this.#unsent(error, key), position);
        // The transactions of a sequence must be adjacent.
        return at + 1;
      }
    }
    return end;
  }

  #callOf({ position, key, settings, operations }: BatchItem, { owner, sequence, deadlineMs, span, events }: ItemCallOptions): SubmitCall {
    const { partition, receipts } = this.#list;
    return new SubmitCall({
      owner,
      partition,
      givenKey: isKeyHandle(key) ? key : { named: key, partition },
      isInDoubt: isKeyHandle(key),
      seen: undefined,
      deadlineMs,
      signal: settings.options.signal,
      span,
      events,
      retry: settings.retry,
      firstUse: settings.firstUse,
      wantsReceipt: receipts,
      accountOperations: operations,
      sequence,
      position,
      resolve: this.#resolve,
      reject: this.#reject,
    });
  }

  async #submitAlone(item: LoneItem): Promise<void> {
    const { position, options, input } = item;
    this.#open++;
    try {
      if (this.#isStoppedAt(position)) throw this.#stoppedError(input.key);
      const deadlineMs = this.#checkRemainingMs(options, performance.now() - this.#startedAt, input.key);
      await this.#submits.submitPrepared(item, { deadlineMs, signal: options.signal }).then(
        (receipt) => this.#resolve(this.#list.receipts ? receipt : statusOf(receipt), position),
        (error: unknown) => this.#reject(error, position),
      );
    } catch (error) {
      this.#reject(this.#unsent(error, input.key), position);
    }
  }

  readonly #resolve = (result: SubmitReceipt | CommitStatus, position: number): void => {
    this.#results[position] = 'ok' in result ? result : { ok: true, receipt: result };
    if (--this.#open === 0) this.#onSettled?.();
  };

  readonly #reject = (cause: unknown, position: number): void => {
    const error = this.#errors.compact(itemError(cause));
    this.#results[position] = { ok: false, error };
    this.#noteFailure(error, position);
    if (--this.#open === 0) this.#onSettled?.();
  };

  #noteFailure(error: LedgerlineError, position: number): void {
    if (!this.#isStoppedAt(position) && stopsSequence(error)) this.#failure = { error, position };
  }

  #isStoppedAt(position: number): boolean {
    return this.#failure !== undefined && this.#failure.position < position;
  }

  #stoppedError(key: Key): LedgerlineError {
    const cause = itemError(this.#failure?.error);
    const hint = 'retry the list from its first failed item, with the same keys';
    return new LedgerlineError(cause.code, stoppedText(cause), { key: this.#handleOf(key), hint, cause });
  }

  /** A given `deadlineMs` counts from the start of the list. The client's default applies to each message. */
  #remainingMs({ deadlineMs }: CallOptions, elapsedMs: number): number {
    return deadlineMs === undefined ? this.#context.defaultDeadlineMs : Math.ceil(deadlineMs - elapsedMs);
  }

  #checkRemainingMs(options: CallOptions, elapsedMs: number, key: Key): number {
    const remainingMs = this.#remainingMs(options, elapsedMs);
    if (remainingMs > 0) return remainingMs;
    throw new LedgerlineError('DEADLINE', `the list was not completed within ${options.deadlineMs} ms`, { key: this.#handleOf(key) });
  }

  #handleOf(key: Key): LedgerlineError['key'] {
    return this.#submits.handleOf({ key, partition: this.#list.partition });
  }

  #unsent(error: unknown, key: Key): LedgerlineError {
    return itemError(this.#submits.unsent(error, { key, partition: this.#list.partition }));
  }
}

function requirementOf({ accountOperations, annotations }: Pick<Writable, 'accountOperations' | 'annotations'>): Requirement {
  if (accountOperations?.some((one) => one.kind === 'leg' && one.force)) return REQUIRES.forceRole;
  return annotations === undefined ? REQUIRES.nothing : REQUIRES.format3;
}

/** Any error other than a LedgerlineError comes from the caller's objects, such as a getter that throws. */
function itemError(error: unknown): LedgerlineError {
  return LedgerlineError.is(error) ? error : new LedgerlineError('INVALID', 'the item could not be read', { cause: error });
}
