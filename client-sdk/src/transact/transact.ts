// Runs a decision again until it commits, or the call's time is over. What it read is locked, so it commits only while
// that is true. An attempt whose outcome is unknown ends the call: another run could decide otherwise.
import type { CallOptions, SubmitReceipt } from '../api/api.ts';
import { tell } from '../api/api-events.ts';
import type { Decision, RowsDecision, Transacted } from '../api/api-transact.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { backoffMs, sleep } from '../cluster/backoff.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Ledgerline } from '../ledgerline.ts';
import type { RetryCalls } from '../submit/retries.ts';
import type { UnsettledKeys } from '../submit/unsettled-keys.ts';
import { ANSWER_TYPE, answerOf, digestOf, isAnswerTo, maybeAnswerIn, recordOf } from './first-answer.ts';
import { Moment, type ReadState } from './moment.ts';
import type { TransactPlan } from './plan.ts';

/** The log went on while the decision was made: it is made again. */
const RIVALS: readonly string[] = ['CONFLICT', 'STALE'];
/** The time ran out, whatever was going on just then. */
const LATE: readonly string[] = ['DEADLINE', 'UNREACHABLE'];
/** Another run would fail in the same way. */
const LASTING: readonly string[] = ['INVALID', 'TOO_LARGE', 'TOO_MANY_LOCKS'];
/** What is committed may be a refusal: nobody may take it for the payment. */
const SAME_REQUEST =
  'a repeat needs the `type` and the `request` of the first call, and gets its answer. Another request needs another key';
/** What to do if the outcome of a decision with a key is unknown. */
export const AGAIN = 'the transaction may be in the log: call `transact` again with the same `key`, or settle it with `resolve(error.key)`';
const RESOLVE = 'the transaction may be in the log: `resolve(error.key)` says whether it is. Only then decide again';

/** What a decision needs of its client. */
export interface TransactCalls extends Pick<Ledgerline, 'state'>, RetryCalls {
  /** Of the partition. */
  readonly unsettledKeys: UnsettledKeys;
}

/** `db`: where the rows are, if it is a decision on a view. */
export type Decide<T> = (decision: Decision & RowsDecision, db: unknown) => T | Promise<T>;
type Decided<T> =
  | { readonly kind: 'done'; readonly value: T }
  | { readonly kind: 'failed'; readonly error: unknown }
  | { readonly kind: 'passed' };
type Tried<T> = Transacted<T> | { readonly rival: LedgerlineError };

/** `decide` threw this, whatever it is. */
class Undecided {
  readonly error: unknown;

  constructor(error: unknown) {
    this.error = error;
  }
}

export class Transact<T> {
  readonly #calls: TransactCalls;
  readonly #plan: TransactPlan;
  readonly #decide: Decide<T>;
  readonly #scope: CallScope;

  constructor(calls: TransactCalls, plan: TransactPlan, decide: Decide<T>, scope: CallScope) {
    this.#calls = calls;
    this.#plan = plan;
    this.#decide = decide;
    this.#scope = scope;
  }

  async run(): Promise<Transacted<T>> {
    if (this.#plan.isRepeat) this.#note('unknown');
    let rival: LedgerlineError | undefined;
    try {
      for (let attempt = 0; ; attempt++) {
        const result = await this.#try(attempt, rival?.offset);
        if (!('rival' in result)) return result;
        rival = result.rival;
        const { partition, type } = this.#plan;
        const { code, lock } = result.rival;
        tell('ledgerline:rerun', () => ({ partition, type, attempts: attempt + 1, code, lock }));
        await sleep(backoffMs(attempt + 1), this.#scope.signal);
      }
    } catch (error) {
      // The time ran out in the middle of an attempt: what used it up were the rivals.
      const isLate = LedgerlineError.is(error) && LATE.includes(error.code) && error.outcome === 'none';
      throw this.#withOutcome(isLate ? (rival ?? error) : error);
    }
  }

  /** No error may say that nothing was written while an earlier call under the key has no answer. */
  #withOutcome(error: unknown): unknown {
    const { key } = this.#plan;
    const isUnknown = LedgerlineError.is(error) && error.outcome === 'unknown';
    if (!isUnknown && (key === undefined || !this.#calls.unsettledKeys.has(key))) return error;
    const details = { outcome: 'unknown', key, unknownHint: key === undefined ? RESOLVE : AGAIN, cause: error } as const;
    if (!LedgerlineError.is(error))
      return new LedgerlineError('DEADLINE', 'the decision failed, and an earlier call under its key has no answer yet', details);
    return new LedgerlineError(error.code, error.message, {
      ...details,
      key: key ?? error.key,
      attempts: error.attempts,
      cause: error.cause ?? error,
    });
  }

  /** What is known now of all calls under the key. */
  #note(outcome: 'unknown' | 'none' | 'committed'): void {
    if (this.#plan.key !== undefined) this.#calls.unsettledKeys.note(this.#plan.key, outcome);
  }

  /** What is left of the call's time, for the next part of it. */
  #options(): CallOptions {
    return { deadlineMs: Math.ceil(this.#scope.remainingMs), signal: this.#plan.signal };
  }

  /** Throws if the call is over. */
  #checkTime(): void {
    if (!this.#scope.isOver) return;
    const error = this.#scope.failure();
    if (error.code === 'ABORTED' || error.code === 'CLOSED') throw error;
    throw new LedgerlineError('DEADLINE', `no decision was made within ${this.#plan.deadlineMs} ms`);
  }

  /** `after`: the offset of the rival that came first. */
  async #try(attempt: number, after: number | undefined): Promise<Tried<T>> {
    try {
      return await this.#decideAndCommit(attempt, after);
    } catch (failure) {
      const { key } = this.#plan;
      const isFinal = failure instanceof Undecided || !LedgerlineError.is(failure) || LASTING.includes(failure.code);
      // A request that was answered has its answer, also if nobody can decide it any more.
      const first = isFinal && key !== undefined ? await this.#firstAnswer(key) : undefined;
      if (first !== undefined) return first;
      throw failure instanceof Undecided ? failure.error : failure;
    }
  }

  async #decideAndCommit(attempt: number, after: number | undefined): Promise<Tried<T>> {
    const { moment, decided } = await this.#decideOnce(attempt, after);
    if (decided.kind === 'passed')
      return { rival: new LedgerlineError('CONFLICT', 'what the decision read kept changing until the time ran out') };
    if (decided.kind === 'failed') throw new Undecided(decided.error);
    if (moment.deltas.length > 0 && !moment.hasPayload && this.#calls.payloads.has(this.#plan.type))
      throw invalid(`the type ${this.#plan.type} has a schema: a decision that writes calls \`decision.payload(…)\`, too`);
    if (moment.lacksLock)
      throw invalid('a decision on a view that writes calls `decision.lock(name)`, too: it names what the rows that were read follow from');
    if (this.#plan.key === undefined && moment.deltas.length === 0) return { value: decided.value, receipt: undefined };
    return this.#commit(moment, decided.value);
  }

  async #decideOnce(attempt: number, after: number | undefined): Promise<{ readonly moment: Moment; readonly decided: Decided<T> }> {
    const { partition, rows, type } = this.#plan;
    const state = this.#calls.state({ partition });
    const read: ReadState = (keys) => state.multiGet(keys, this.#options());
    const payloadText = (payload: unknown): string => this.#calls.payloads.textOf(type, payload);
    if (rows === undefined) {
      const moment = new Moment(attempt, { read, payloadText });
      return { moment, decided: await this.#decided(moment, undefined) };
    }
    const decide = async (db: unknown, seen: number) => {
      const moment = new Moment(attempt, { read, payloadText, rowsAt: seen });
      const decided = await this.#decided(moment, db);
      if (decided.kind === 'failed' && rows.isTransient(decided.error)) throw decided.error;
      return { moment, decided };
    };
    return rows.read({ partition, offset: after }, decide, this.#options());
  }

  async #decided(moment: Moment, db: unknown): Promise<Decided<T>> {
    this.#checkTime();
    let decided: Decided<T>;
    try {
      const value = await Promise.race([this.#decide(moment, db), moment.refused, this.#over()]);
      this.#checkTime();
      if (moment.refusal === undefined) await checkAwaited(moment, value);
      decided = { kind: 'done', value: (value as unknown) === moment ? (undefined as T) : (value as T) };
    } catch (error) {
      decided = { kind: 'failed', error };
    }
    await moment.end();
    // A refusal overrides whatever the function returned or threw afterwards.
    if (moment.refusal !== undefined) decided = { kind: 'done', value: moment.refusal.value as T };
    // An error that comes of reads which do not belong together says nothing.
    if (moment.hasPassed) return { kind: 'passed' };
    if (moment.failure === undefined) return decided;
    if (decided.kind === 'done' || decided.error === moment.failure || this.#scope.isOver) throw moment.failure;
    return decided;
  }

  /** Resolves when the call is over. */
  #over(): Promise<void> {
    const { signal } = this.#scope;
    return new Promise((resolve) => {
      if (signal.aborted) resolve();
      else signal.addEventListener('abort', () => resolve(), { once: true });
    });
  }

  async #commit(moment: Moment, decided: T): Promise<Tried<T>> {
    const { key, type, header, partition } = this.#plan;
    const isAnswerOnly = moment.deltas.length === 0;
    // A filter for payments, by type or by header, must not match a declined request.
    const kind = isAnswerOnly ? { type: ANSWER_TYPE } : { type, header };
    const value = key === undefined ? decided : (answerOf(decided) as T);
    const record = (): string => recordOf({ request: digestOf(this.#plan), type: isAnswerOnly ? type : undefined, value });
    const deltas = key === undefined ? moment.deltas : [...moment.deltas, { record: record() }];
    const input = { ...kind, partition, key: key?.named, seen: moment.seen, locks: moment.locks, deltas };
    this.#checkTime();
    try {
      return { value, receipt: await this.#calls.submit(input, this.#options()) };
    } catch (error) {
      if (!LedgerlineError.is(error)) throw error;
      if (error.outcome === 'none' && RIVALS.includes(error.code)) return { rival: error };
      if (error.code !== 'KEY_REUSED' || error.offset === undefined) throw error;
      return this.#repeated(error.offset, error);
    }
  }

  /** The answer that is committed under the key, if one is. */
  async #firstAnswer(key: NonNullable<TransactPlan['key']>): Promise<Transacted<T> | undefined> {
    const found = await this.#calls.lookup(key, this.#options());
    if (found.kind !== 'committed') return undefined;
    if (!found.isVoid) return this.#repeated(found.offset);
    this.#note('none');
    return undefined;
  }

  async #repeated(offset: number, refusal?: LedgerlineError): Promise<Transacted<T>> {
    const { partition, key } = this.#plan;
    // Until its answer is read, nobody may take this call for one that failed.
    this.#note('unknown');
    const transaction = await this.#calls.get(offset, { partition, ...this.#options() }).catch((cause: unknown) => {
      if (!LedgerlineError.is(cause) || cause.code !== 'COMPACTED') throw cause;
      this.#note('committed');
      const hint = 'the request was carried out, or declined, at that time: see the state. Do not repeat it under another key';
      const message = `the request was answered at offset ${offset}, and its answer was compacted away`;
      throw new LedgerlineError('COMPACTED', message, { offset: cause.offset, snapshot: cause.snapshot, key, hint, cause });
    });
    if (transaction === undefined) throw new LedgerlineError('PROTOCOL', `offset ${offset} is committed, and was not found`);
    this.#note('committed');
    const first = maybeAnswerIn(transaction);
    if (first === undefined || !isAnswerTo(this.#plan, first, transaction.type)) {
      const why = first === undefined ? 'no answer of `transact` is kept there' : 'that was another request';
      const message = `a transaction with this key is committed at offset ${offset}, and ${why}`;
      throw new LedgerlineError('KEY_REUSED', message, { offset, key, hint: first && SAME_REQUEST, cause: refusal });
    }
    const receipt: SubmitReceipt = {
      partition,
      offset,
      duplicate: true,
      durable: true,
      key: key ?? transaction.key,
      place: transaction.place,
    };
    return { value: first.value as T, receipt };
  }
}

/** Throws INVALID if the function returned `value` while work that it started could still write. */
async function checkAwaited(moment: Moment, value: unknown): Promise<void> {
  // After one event-loop iteration, work that was not awaited has finished or is waiting for a read.
  const wasReading = moment.isReading;
  await new Promise((resolve) => setImmediate(resolve));
  if (!wasReading && !moment.isReading) return;
  // An early answer, as from a rejected `Promise.all`, is valid if the abandoned branches write nothing either.
  if (value !== undefined && moment.deltas.length === 0) {
    await moment.drain();
    if (!moment.isReading && moment.deltas.length === 0) return;
  }
  throw invalid(
    '`decide` returned while it was still reading: `await` every read and every function that reads, or end early with `decision.refuse(value)`',
  );
}
