// Commits a list of transactions in list order, one message at a time. If an item fails but a retry of it could still
// commit, nothing more is sent: a later transfer could overtake the deposit that funds it and be declined permanently.

import type { BufferPool } from '../../protocol/buffer-pool.ts';
import type { CallOptions, SubmitReceipt } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { NO_OPTIONS } from '../input/arguments.ts';
import { ACCOUNT_OPERATIONS, ANNOTATIONS, type WithAccountOperations } from '../input/copy-input.ts';
import { CallSequence, stoppedText, stopsSequence } from './call-sequence.ts';
import type { PreparedInput, Submits } from './submits.ts';

export type OrderedResult =
  | { readonly ok: true; readonly receipt: SubmitReceipt }
  | { readonly ok: false; readonly error: LedgerlineError };

/** A private copy of the caller's transaction, or the reason why it is invalid. */
export type OrderedItem = (PreparedInput & { readonly options: CallOptions }) | LedgerlineError;

export class OrderedSubmit {
  readonly #submits: Submits;
  readonly #buffers: BufferPool;
  readonly #items: readonly OrderedItem[];
  readonly #results: (OrderedResult | undefined)[];
  readonly #startedAt = performance.now();
  /** The first item that has not been started. */
  #next = 0;
  /** The first failure that stops the list. */
  #failure: LedgerlineError | undefined;
  /** The highest `requirementOf` an item that has committed. */
  #metRequirement = 0;

  constructor(submits: Submits, buffers: BufferPool, items: readonly OrderedItem[]) {
    this.#submits = submits;
    this.#buffers = buffers;
    this.#items = items;
    this.#results = items.map(() => undefined);
  }

  /** Never rejects. */
  async run(): Promise<OrderedResult[]> {
    while (this.#next < this.#items.length && this.#failure === undefined) await this.#submitMessage();
    return this.#items.map((item, at) => this.#results[at] ?? { ok: false, error: this.#notSent(item) });
  }

  /** Submits the items that fit into one message, and resolves when all of them have a result. */
  #submitMessage(): Promise<void> {
    return new Promise((done) => {
      const sequence = new CallSequence(this.#items.length - this.#next, this.#buffers);
      const elapsedMs = performance.now() - this.#startedAt;
      let open = 1;
      let requirement = 0;
      const settle = (at: number, result: OrderedResult): void => {
        this.#results[at] = result;
        if (result.ok) this.#metRequirement = Math.max(this.#metRequirement, requirementOf(this.#items[at]));
        else if (stopsSequence(result.error)) this.#failure ??= result.error;
        if (--open === 0) done();
      };
      while (!sequence.staging.isFull && this.#failure === undefined) {
        const item = this.#items[this.#next];
        // A payload that readers would parse differently needs a key lookup first, so it cannot share a message.
        const isAlone = !(item instanceof LedgerlineError) && item?.payload?.unstable !== undefined;
        if (item === undefined || (isAlone && open > 1)) break;
        if (requirementOf(item) < requirement && requirement > this.#metRequirement) break;
        requirement = Math.max(requirement, requirementOf(item));
        const at = this.#next++;
        open++;
        const resolve = (receipt: SubmitReceipt): void => settle(at, { ok: true, receipt });
        const reject = (error: unknown): void => settle(at, { ok: false, error: itemError(error) });
        if (item instanceof LedgerlineError) reject(item);
        else this.#start(item, elapsedMs, { resolve, reject, sequence });
        if (isAlone) break;
      }
      if (--open === 0) done();
    });
  }

  /** A given `deadlineMs` counts from the start of the list. The client's default applies to each message. */
  #start(item: Exclude<OrderedItem, LedgerlineError>, elapsedMs: number, completion: Parameters<Submits['start']>[2]): void {
    const { deadlineMs, signal } = item.options;
    try {
      if (deadlineMs !== undefined && elapsedMs >= deadlineMs)
        throw new LedgerlineError('DEADLINE', `the list was not completed within ${deadlineMs} ms`, {
          key: this.#submits.handleOf(item.input),
        });
      const remainingMs = deadlineMs === undefined ? undefined : Math.max(1, Math.ceil(deadlineMs - elapsedMs));
      const options = remainingMs === undefined && signal === undefined ? NO_OPTIONS : { deadlineMs: remainingMs, signal };
      this.#submits.start(item, options, completion);
    } catch (error) {
      completion.reject(this.#submits.unsent(error, item.input));
    }
  }

  #notSent(item: OrderedItem): LedgerlineError {
    if (item instanceof LedgerlineError) return item;
    const cause = itemError(this.#failure);
    const hint = 'retry the list from its first failed item, with the same keys';
    const error = new LedgerlineError(cause.code, stoppedText(cause), { key: this.#submits.handleOf(item.input), hint, cause });
    return itemError(this.#submits.unsent(error, item.input));
  }
}

/**
 * 1 if the item needs cluster format 3, and 2 if it also needs the role for `force`. A leader that rejects it for that
 * reason still admits later items with a lower requirement, so those wait until it has succeeded.
 */
function requirementOf(item: OrderedItem | undefined): number {
  if (item === undefined || item instanceof LedgerlineError) return 0;
  const { [ACCOUNT_OPERATIONS]: operations, [ANNOTATIONS]: annotations } = item.input as WithAccountOperations;
  return operations?.some((one) => one.kind === 'leg' && one.force) ? 2 : Number(annotations !== undefined);
}

/** Any error other than a LedgerlineError comes from the caller's objects, such as a getter that throws. */
export function itemError(error: unknown): LedgerlineError {
  return LedgerlineError.is(error) ? error : new LedgerlineError('INVALID', 'the item could not be read', { cause: error });
}
