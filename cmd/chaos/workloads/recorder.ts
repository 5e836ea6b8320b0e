// Turns calls into lines of the history. This is the only place that maps the errors of the SDK to outcomes.
import { type CallOptions, type KeyInput, type Ledgerline, LedgerlineError, type SubmitReceipt } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { type Call, now, type WriteCall } from '../record/calls.ts';

/** A connection, and its name in the history. */
export interface Client {
  readonly name: string;
  readonly ledger: Ledgerline;
}

type Fields<Line> = Line extends unknown ? Omit<Line, 'id' | 'client' | 'start' | 'end' | 'outcome'> : never;
/** The part of a line that is known before the call. */
export type CallRequest = Fields<Call>;
export type WriteRequest = Fields<WriteCall>;
export type TransferRequest = Extract<WriteRequest, { op: 'transfer' }>;
export type TransferCall = Extract<Call, { op: 'transfer' }>;
export type ResolveCall = Extract<Call, { op: 'resolve' }>;

/** An idempotency key as recorded in the history. */
export interface HistoryKey {
  readonly key: string;
  readonly partition?: number;
  /** The SDK generated it, and `key` is its hexadecimal digits. */
  readonly isGenerated?: boolean;
}

export class Recorder {
  readonly #record: (call: Call) => void;
  readonly #idPrefix: string;
  #count = 0;

  /** Recorders that write to the same file need different values of `idPrefix`. */
  constructor(record: (call: Call) => void, idPrefix = '') {
    this.#record = record;
    this.#idPrefix = idPrefix;
  }

  /**
   * Runs `send`, and records `request` together with the fields that `send` returns. The outcome is `ok`, unless it
   * is one of those fields. A LedgerlineError becomes the outcome. Any other exception leaves the outcome in doubt, so
   * it is recorded as `unknown` and then rethrown.
   */
  async call<Request extends CallRequest>(
    client: Pick<Client, 'name'>,
    request: Request,
    send: () => Promise<Partial<Extract<Call, { op: Request['op'] }>>>,
  ): Promise<Extract<Call, { op: Request['op'] }>> {
    const start = now();
    const finish = (result: object) => {
      const call = { id: `${this.#idPrefix}${++this.#count}`, client: client.name, start, end: now(), ...request, ...result };
      this.#record(call as unknown as Call);
      return call as unknown as Extract<Call, { op: Request['op'] }>;
    };
    let result: object;
    try {
      result = { outcome: 'ok', ...(await send()) };
    } catch (error) {
      if (LedgerlineError.is(error)) return finish({ ...failureOf(error), ...('key' in request && generatedKeyField(error.key)) });
      finish({ outcome: 'unknown', error: 'EXCEPTION' });
      throw error;
    }
    return finish(result);
  }

  /** Records one line for each transfer of a batch. `send` returns the fields or the error of each, in order. */
  batch(client: Client, requests: readonly TransferRequest[], send: () => Promise<readonly object[]>): Promise<TransferCall[]> {
    const id = `${this.#idPrefix}${++this.#count}`;
    // The request is deferred until every line has its start time.
    const results = Promise.resolve().then(send);
    const resultAt = async (position: number): Promise<object> => {
      const result = defined((await results)[position], 'a result for each transfer');
      if (LedgerlineError.is(result)) throw result;
      return result;
    };
    return Promise.all(
      requests.map((request, position) => this.call(client, { ...request, batch: { id, position } }, () => resultAt(position))),
    );
  }

  /** Resolves a key permanently. */
  resolve(client: Client, { key, partition = 1, isGenerated }: HistoryKey, options: CallOptions): Promise<ResolveCall> {
    return this.call(client, { op: 'resolve', key, ...(partition === 1 ? {} : { partition }) }, async () => {
      // The upgrade test also uses the client of the first release, which does not accept a bare string.
      const handle: KeyInput = isGenerated ? { generated: Buffer.from(key, 'hex') } : { named: key };
      const answer = await client.ledger.resolve(handle, { ...options, partition });
      // The checker compares the result with the log, in which the refusal of a `transact` is a transaction.
      const logged =
        answer.kind === 'void' && answer.isRefused
          ? await client.ledger.lookup(handle, { ...options, partition, linearizable: true })
          : answer;
      return 'offset' in logged ? { result: 'committed', offset: logged.offset } : { result: 'void' };
    });
  }
}

/** The fields of a receipt that the history keeps. */
export function receiptFields({ offset, duplicate, key }: SubmitReceipt) {
  return { offset, ...(duplicate && { duplicate }), ...generatedKeyField(key) };
}

/** A generated key is known only after the call. Its hexadecimal digits replace the `key` of the request. */
function generatedKeyField(key: KeyInput | undefined): { readonly key?: string } {
  return key !== undefined && 'generated' in key ? { key: Buffer.from(key.generated).toString('hex') } : {};
}

function failureOf({ code, outcome, offset, duplicate, reason }: LedgerlineError): object {
  if (outcome === 'unknown') return { outcome: 'unknown', error: code };
  if (code !== 'DECLINED') return { outcome: 'refused', error: code };
  return { outcome: 'declined', error: code, reason, offset, ...(duplicate === true ? { duplicate } : {}) };
}
