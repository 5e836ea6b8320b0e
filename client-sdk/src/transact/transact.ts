// Runs a transaction function until it commits or the deadline passes. The keys that a run read are locked, so it
// commits only if they are unchanged. An unknown outcome ends the call, because another run could decide differently.
import type { CallOptions, SubmitReceipt } from '../api/api.ts';
import { tell } from '../api/api-events.ts';
import type { Decision, RowsDecision, Transacted } from '../api/api-transact.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { backoffMs, sleep } from '../cluster/backoff.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Ledgerline } from '../ledgerline.ts';
import type { RetryCalls } from '../submit/retries.ts';
import type { UnsettledKeys } from '../submit/unsettled-keys.ts';
import type { DecisionClock } from './decision-clock.ts';
import { ANSWER_TYPE, answerOf, digestOf, isAnswerTo, maybeAnswerIn, recordOf } from './first-answer.ts';
import { Moment, type ReadState } from './moment.ts';
import type { TransactPlan } from './plan.ts';
import { TimeSpent } from './time-spent.ts';

/** A concurrent transaction invalidated the run, so the function runs again. */
const RIVALS: readonly string[] = ['CONFLICT', 'STALE'];
/** Another run would fail in the same way. */
const LASTING: readonly string[] = ['INVALID', 'TOO_LARGE', 'TOO_MANY_LOCKS', 'VERSION_SKEW'];
/** The committed transaction may be a refusal, so the hint must not suggest that the payment was made. */
const SAME_REQUEST =
  'a repeat needs the `type` and the `request` of the first call, and gets its answer. Only a different request needs another key, and a new version of the type may differ only in a final `.vN`';
/** What to do if the outcome of a decision with a key is unknown. */
export const AGAIN = 'the transaction may be in the log: call `transact` again with the same `key`, or settle it with `resolve(error.key)`';
const RESOLVE = 'the transaction may be in the log: `resolve(error.key)` says whether it is. Only then decide again';

/** What a decision needs of its client. */
export interface TransactCalls extends Pick<Ledgerline, 'state'>, RetryCalls {
  /** The keys in doubt in the partition. */
  readonly unsettledKeys: UnsettledKeys;
  readonly clock: DecisionClock;
}

/** `db` is the snapshot of the view, if the call has one. */
export type Decide<T> = (decision: Decision & RowsDecision, db: unknown) => T | Promise<T>;
type Decided<T> =
  | { readonly kind: 'done'; readonly value: T }
  | { readonly kind: 'failed'; readonly error: unknown }
  | { readonly kind: 'passed' };
type Tried<T> = Transacted<T> | { readonly rival: LedgerlineError };

/** Wraps an exception from `decide`, to tell it from the client's own errors. */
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
  readonly #time: TimeSpent;
  /** A run has missed its `commitBefore`. */
  #wasLate = false;

  constructor(calls: TransactCalls, plan: TransactPlan, decide: Decide<T>, scope: CallScope) {
    this.#calls = calls;
    this.#plan = plan;
    this.#decide = decide;
    this.#scope = scope;
    this.#time = new TimeSpent(plan.deadlineMs);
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
        if (code !== 'TOO_LATE') this.#time.noteConflict(rival);
        this.#checkTime();
        // The scope expires up to two ticks late. A commit sent now would probably end with an unknown outcome.
        if (this.#scope.remainingMs <= 1) throw this.#time.expired(this.#plan.key);
      }
    } catch (error) {
      throw this.#withOutcome(this.#time.explain(error));
    }
  }

  /** While an earlier call under the key is in doubt, every error has the outcome `unknown`. */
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

  /** Records the combined outcome of all calls under the key. */
  #note(outcome: 'unknown' | 'none' | 'committed'): void {
    if (this.#plan.key !== undefined) this.#calls.unsettledKeys.note(this.#plan.key, outcome);
  }

  /** The options of the next request, with the remaining time. */
  #options(): CallOptions {
    this.#time.noteRequest();
    return { deadlineMs: Math.ceil(this.#scope.remainingMs), signal: this.#plan.signal };
  }

  /** Throws if the call is over. */
  #checkTime(): void {
    if (!this.#scope.isOver) return;
    const error = this.#scope.failure();
    if (error.code === 'ABORTED' || error.code === 'CLOSED') throw error;
    throw this.#time.expired(this.#plan.key);
  }

  /** `after` is the offset of the transaction that the previous run conflicted with. */
  async #try(attempt: number, after: number | undefined): Promise<Tried<T>> {
    try {
      return await this.#decideAndCommit(attempt, after);
    } catch (failure) {
      const { key } = this.#plan;
      const isFinal = failure instanceof Undecided || !LedgerlineError.is(failure) || LASTING.includes(failure.code);
      // A retry gets the stored answer even if the function fails now.
      const first = isFinal && key !== undefined ? await this.#firstAnswer(key) : undefined;
      if (first !== undefined) return first;
      throw failure instanceof Undecided ? failure.error : failure;
    }
  }

  async #decideAndCommit(attempt: number, after: number | undefined): Promise<Tried<T>> {
    const { moment, decided } = await this.#decideOnce(attempt, after);
    if (moment.needsTime) {
      this.#calls.clock.noteUse(this.#plan.type);
      return this.#decideAndCommit(attempt, after);
    }
    if (decided.kind === 'passed') return { rival: new LedgerlineError('CONFLICT', 'a key changed between two reads of the decision') };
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
    const read: ReadState = (keys) => this.#time.waitFor(state.multiGet(keys, this.#options()));
    const payloadText = (payload: unknown): string => this.#calls.payloads.textOf(type, payload);
    const { clock } = this.#calls;
    const time = clock.isUsedBy(type) ? await this.#time.waitFor(clock.fetch({ partition, ...this.#options() })) : 'not-fetched';
    if (rows === undefined) {
      const moment = new Moment(attempt, { time, read, payloadText });
      return { moment, decided: await this.#decided(moment, undefined) };
    }
    const decide = async (db: unknown, seen: number) => {
      const moment = new Moment(attempt, { time, read, payloadText, rowsAt: seen });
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
    // An error that results from inconsistent reads is meaningless.
    if (moment.hasPassed) return { kind: 'passed' };
    if (moment.failure === undefined) {
      // An expired call has no time left to look for a stored answer.
      if (decided.kind === 'failed') this.#checkTime();
      return decided;
    }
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
    const input = { ...kind, partition, key: key?.named, seen: moment.seen, commitBefore: moment.timeLimit, locks: moment.locks, deltas };
    this.#checkTime();
    try {
      return { value, receipt: await this.#time.waitFor(this.#calls.submit(input, this.#options())) };
    } catch (error) {
      if (!LedgerlineError.is(error)) throw error;
      if (error.outcome === 'none' && RIVALS.includes(error.code)) return { rival: error };
      // Another run is safe even if an earlier call is in doubt, because that call has the same key.
      if (error.code === 'TOO_LATE' && !this.#wasLate) {
        this.#wasLate = true;
        return { rival: error };
      }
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
    // The request may have succeeded, so the outcome is unknown until its answer is read.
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
