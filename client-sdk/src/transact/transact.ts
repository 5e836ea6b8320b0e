// Runs a transaction function until it commits or the deadline passes. The keys that a run read are locked, so it
// commits only if they are unchanged. An unknown outcome ends the call, because another run could decide differently.

import { ANSWER_TYPE } from '../../protocol/transaction.ts';
import type { AccountDecline } from '../../protocol/types/account-effects.ts';
import type { CallOptions, CommittedTransaction, KeyInput, SubmitReceipt } from '../api/api.ts';
import { publishEvent } from '../api/api-events.ts';
import type { Decision, RowsDecision, TransactResult } from '../api/api-transact.ts';
import { asUnknown, invalid, isOutOfScope, LedgerlineError } from '../api/errors.ts';
import { backoffMs, sleep } from '../cluster/backoff.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import { ACCOUNT_OPERATIONS, ANNOTATIONS, CHECKED_CHANGES, PIPELINING } from '../input/copy-input.ts';
import { refusalOf, withKeyOfWrite } from '../input/refused-write.ts';
import { checkDelta } from '../input/transaction-input.ts';
import { declinedError } from '../submit/account-errors.ts';
import type { InDoubtKeys } from '../submit/in-doubt-keys.ts';
import { receiptOf } from '../submit/receipts.ts';
import type { RetryCalls } from '../submit/retries.ts';
import type { DecisionClock, RunTime } from './decision-clock.ts';
import { answerOf, digestOf, isAnswerTo, maybeAnswerIn, recordOf } from './first-answer.ts';
import { Contender, type KeyQueues } from './key-queues.ts';
import type { ReadOnlyTypes } from './read-only-types.ts';
import { RunContext } from './run-context.ts';
import { type CallParts, type ReadMode, RunReads } from './run-reads.ts';
import type { StateReads } from './state-reads.ts';
import { type Conflict, TimeSpent } from './time-spent.ts';
import type { TransactPlan } from './transact-plan.ts';

/** Another run would fail in the same way. */
const PERMANENT_CODES: readonly string[] = ['INVALID', 'TOO_LARGE', 'TOO_MANY_LOCKS', 'VERSION_SKEW'];
/** A node may reject account operations with these codes before it checks the key. */
const ACCOUNT_REFUSALS: readonly string[] = ['FORBIDDEN', 'NOT_FINALIZED'];
/** Another transaction holds the key, so no earlier run can commit. */
const KEY_TAKEN: readonly string[] = ['KEY_REUSED', 'VOID', 'DECLINED'];
/** The committed transaction may be a refusal, so the hint must not suggest that the payment was made. */
const SAME_REQUEST =
  'a retry needs the `type` and the `request` of the first call, with its `tags` and `effectiveAt`, and gets its result. Only a different request needs another key, and a new version of the type may differ only in a final `.vN`';
/** The hint for an unknown outcome of a call with an idempotency key. */
export const RETRY = 'the transaction may be in the log: call `transact` again with the same `key`, or call `resolve(error.key)`';
const RESOLVE = 'the transaction may be in the log: `resolve(error.key)` reports whether it is. Do not call `transact` again before that';
/** Caps the backoff at 40 ms, so that a retry soon coincides with a pause by the client that dominates a hot key. */
const STATE_BACKOFF_MAX = 2;

/** For a run that is expected to write: the leader validates its reads when it commits. */
const OPTIMISTIC: ReadMode = { isLinearizable: false, readsPendingWrites: true, takesTurns: true };
/** After a conflict with another client. Reads are linearizable, because a deposed leader would lack that write. */
const AFTER_CONFLICT: ReadMode = { ...OPTIMISTIC, isLinearizable: true };
/** For a run that is expected to commit nothing: its reads need no confirmation. */
const READ_ONLY: ReadMode = { isLinearizable: true, readsPendingWrites: false, takesTurns: false };
/** Used after a key changed between two reads. Queuing for the key keeps this client from changing it again. */
const READ_ONLY_IN_TURN: ReadMode = { ...READ_ONLY, takesTurns: true };

/** The client functionality that `transact` uses for one partition. */
export interface TransactCalls extends RetryCalls {
  /** The partition's idempotency keys whose outcome is unknown. */
  readonly inDoubtKeys: InDoubtKeys;
  readonly clock: DecisionClock;
  readonly reads: StateReads;
  readonly queues: KeyQueues;
  readonly readOnlyTypes: ReadOnlyTypes;
  /** The highest offset that the client knows to be committed. */
  readonly committedOffset: () => number;
}

/** `db` is the snapshot of the view, if the call has one. */
export type Decide<T> = (decision: Decision & RowsDecision, db: unknown) => T | Promise<T>;
type Decided<T> =
  | { readonly kind: 'done'; readonly value: T }
  | { readonly kind: 'failed'; readonly error: unknown }
  | { readonly kind: 'stale' };

/** Why the function runs again, and how. */
interface Rerun {
  readonly reason: Conflict;
  readonly mode: ReadMode;
  /** False if the run conflicted with another call of this client, because the key queues then order the next run. */
  readonly needsBackoff: boolean;
}
type RunResult<T> = TransactResult<T> | Rerun;

const UNCONFIRMED: Rerun = { reason: conflict('a key changed after the function read it'), mode: READ_ONLY, needsBackoff: false };

interface Run {
  readonly attempt: number;
  /** The offset of the transaction that the previous run conflicted with. */
  readonly after: number | undefined;
  readonly reads: RunReads;
}

/** Wraps an exception from `decide`, to distinguish it from the client's own errors. */
class FunctionFailure {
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
  readonly #parts: CallParts;
  /** A run has missed its `commitBefore`. */
  #wasLate = false;
  /** An earlier run, of this call or another, may still commit under the idempotency key. */
  #hasRunInDoubt = false;

  constructor(calls: TransactCalls, plan: TransactPlan, decide: Decide<T>, scope: CallScope) {
    this.#calls = calls;
    this.#plan = plan;
    this.#decide = decide;
    this.#scope = scope;
    this.#time = new TimeSpent(plan.deadlineMs);
    const { reads, queues, committedOffset } = calls;
    this.#parts = { reads, queues, committedOffset, contender: new Contender(), scope, time: this.#time };
  }

  async run(): Promise<TransactResult<T>> {
    if (this.#plan.isRetry) this.#note('unknown');
    const { partition, type, key, rows } = this.#plan;
    const { queues, contender } = this.#parts;
    // With a key, even a run without writes commits its result.
    let mode = key === undefined && this.#calls.readOnlyTypes.has(type) ? READ_ONLY : OPTIMISTIC;
    let reads: RunReads | undefined;
    let after: number | undefined;
    try {
      for (let attempt = 0; ; attempt++) {
        contender.attempt = attempt;
        reads = new RunReads(this.#parts, mode, reads);
        const result = await this.#try({ attempt, after, reads });
        if (!('reason' in result)) return result;
        reads.release({ isFinished: false });
        const { code, lock, offset } = result.reason;
        after = offset;
        // The leader checks the time limit before the locks, so a second TOO_LATE must not be based on stale reads.
        mode = this.#wasLate ? READ_ONLY_IN_TURN : result.mode;
        publishEvent('ledgerline:rerun', () => ({ partition, type, attempts: attempt + 1, code, lock }));
        const failures = rows === undefined ? Math.min(attempt + 1, STATE_BACKOFF_MAX) : attempt + 1;
        if (result.needsBackoff) await sleep(backoffMs(failures), this.#scope.signal);
        if (code !== 'TOO_LATE') this.#time.noteConflict(result.reason);
        this.#checkTime();
        // The scope expires up to two ticks late. A commit sent now would probably end with an unknown outcome.
        if (this.#scope.remainingMs <= 1) throw this.#time.expired(this.#plan.key);
      }
    } catch (error) {
      throw this.#withOutcome(this.#time.explain(error));
    } finally {
      queues.leave(contender);
    }
  }

  /** While an earlier call under the key is in doubt, every error has the outcome `unknown`. */
  #withOutcome(error: unknown): unknown {
    const { key } = this.#plan;
    const refusal = refusalOf(error);
    if (refusal !== undefined) return withKeyOfWrite(error as LedgerlineError, refusal, key);
    const isUnknown = LedgerlineError.is(error) && error.outcome === 'unknown';
    if (!isUnknown && (key === undefined || !this.#calls.inDoubtKeys.has(key))) return error;
    const details = { outcome: 'unknown', key, unknownHint: key === undefined ? RESOLVE : RETRY, cause: error } as const;
    if (!LedgerlineError.is(error))
      return new LedgerlineError(
        'DEADLINE',
        'the transaction function failed, and an earlier call under its key is still in doubt',
        details,
      );
    return new LedgerlineError(error.code, error.message, {
      ...details,
      key: key ?? error.key,
      attempts: error.attempts,
      denial: error.denial,
      cause: error.cause ?? error,
    });
  }

  /** Records the combined outcome of all calls under the key. */
  #note(outcome: 'unknown' | 'none' | 'committed'): void {
    if (this.#plan.key !== undefined) this.#calls.inDoubtKeys.note(this.#plan.key, outcome);
  }

  /** The options of the next request, with the remaining time. */
  #options(): CallOptions {
    this.#time.noteRequest();
    return { deadlineMs: Math.ceil(this.#scope.remainingMs), signal: this.#plan.signal };
  }

  /** Throws if the call has timed out or was cancelled. */
  #checkTime(): void {
    if (!this.#scope.isOver) return;
    const error = this.#scope.failure();
    if (error.code === 'ABORTED' || error.code === 'CLOSED') throw error;
    throw this.#time.expired(this.#plan.key);
  }

  async #try(run: Run): Promise<RunResult<T>> {
    try {
      return await this.#decideAndCommit(run);
    } catch (failure) {
      const { key } = this.#plan;
      run.reads.release({ isFinished: true });
      const isFinal = failure instanceof FunctionFailure || !LedgerlineError.is(failure) || PERMANENT_CODES.includes(failure.code);
      // A retry gets the stored result even if the function fails now, or does something that a grant cannot allow.
      const first = (isFinal || isOutOfScope(failure)) && key !== undefined ? await this.#lookUpStoredResult(key) : undefined;
      if (first !== undefined) return first;
      // The failure may result from stale reads, as "insufficient funds" can.
      const mayBeCommitted = !(failure instanceof FunctionFailure) && LedgerlineError.is(failure) && failure.outcome === 'unknown';
      if (isFinal && !mayBeCommitted && !(await run.reads.confirm())) return UNCONFIRMED;
      throw failure instanceof FunctionFailure ? failure.error : failure;
    }
  }

  /** `knownTime`: the time of this run, if its function is being restarted. */
  async #decideAndCommit(run: Run, knownTime?: RunTime): Promise<RunResult<T>> {
    const { reads } = run;
    const { clock } = this.#calls;
    const { partition, type, key } = this.#plan;
    const time =
      knownTime ?? (clock.isUsedBy(type) ? await this.#time.waitFor(clock.fetch({ partition, ...this.#options() })) : 'not-fetched');
    const { context, decided } = await this.#decideOnce(run, time);
    if (context.needsTime) {
      clock.noteUse(type);
      reads.release({ isFinished: false });
      reads.clear();
      return this.#decideAndCommit(run);
    }
    if (decided.kind === 'stale') return afterChangedKey(reads);
    const commits = decided.kind === 'done' && (context.hasWrites || key !== undefined);
    if (reads.mayLackPendingWrite || (commits && reads.isSeenOutdated)) {
      if (reads.staleKey() !== undefined) return afterChangedKey(reads);
      reads.restart();
      return this.#decideAndCommit(run, time);
    }
    if (decided.kind === 'failed') throw new FunctionFailure(decided.error);
    if (context.hasWrites && !context.hasPayload && this.#calls.payloads.has(this.#plan.type))
      throw invalid(`the type ${this.#plan.type} has a schema: a transaction function that writes must also call \`decision.payload(…)\``);
    if (context.lacksLock)
      throw invalid(
        'a transaction function that reads a view and writes must also call `decision.lock(name)`: lock every key from which the queried rows are derived',
      );
    if (key === undefined) {
      if (!context.hasWrites) return this.#readOnly(reads, decided.value);
      this.#calls.readOnlyTypes.delete(this.#plan.type);
    }
    const lock = reads.staleKey();
    if (lock === undefined) return await this.#commit(context, decided.value);
    return {
      reason: conflict('another call of this client changed a key that the function read', lock),
      mode: OPTIMISTIC,
      needsBackoff: false,
    };
  }

  async #readOnly(reads: RunReads, value: T): Promise<RunResult<T>> {
    this.#calls.readOnlyTypes.add(this.#plan.type);
    reads.release({ isFinished: true });
    return (await reads.confirm()) ? { value, receipt: undefined } : UNCONFIRMED;
  }

  async #decideOnce(
    { attempt, after, reads }: Run,
    time: RunTime,
  ): Promise<{ readonly context: RunContext; readonly decided: Decided<T> }> {
    const { partition, rows, type } = this.#plan;
    const payloadText = (payload: unknown): string => this.#calls.payloads.textOf(type, payload);
    if (rows === undefined) {
      const context = new RunContext(attempt, { partition, time, reads, payloadText });
      return { context, decided: await this.#decided(context, undefined) };
    }
    const decide = async (db: unknown, seen: number) => {
      const context = new RunContext(attempt, { partition, time, reads, payloadText, rowsAt: seen });
      const decided = await this.#decided(context, db);
      if (decided.kind === 'failed' && rows.isTransient(decided.error)) throw decided.error;
      return { context, decided };
    };
    return rows.read({ partition, offset: after }, decide, this.#options());
  }

  async #decided(context: RunContext, db: unknown): Promise<Decided<T>> {
    this.#checkTime();
    let decided: Decided<T>;
    try {
      const value = await this.#callFunction(context, db);
      context.reads.noteStep();
      this.#checkTime();
      if (context.refusal === undefined) await checkAwaited(context, value);
      decided = { kind: 'done', value: (value as unknown) === context ? (undefined as T) : (value as T) };
    } catch (error) {
      context.reads.noteStep();
      decided = { kind: 'failed', error };
    }
    context.end();
    if (context.isReading) await context.settled();
    // A refusal overrides whatever the function returned or threw afterwards.
    if (context.refusal !== undefined) decided = { kind: 'done', value: context.refusal.value as T };
    // An error that results from inconsistent reads is meaningless.
    if (context.hasStaleReads) return { kind: 'stale' };
    if (context.failure === undefined) {
      // An expired call has no time left to look up a stored result.
      if (decided.kind === 'failed') this.#checkTime();
      return decided;
    }
    if (decided.kind === 'done' || decided.error === context.failure || this.#scope.isOver) throw context.failure;
    return decided;
  }

  /** Settles as the function does, but resolves early if it refuses, or if the call times out or is cancelled. */
  #callFunction(context: RunContext, db: unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const stop = (): void => resolve(undefined);
      context.onRefused = stop;
      Promise.resolve(this.#decide(context, db)).then(resolve, reject);
      this.#scope.onEnd(stop);
    });
  }

  async #commit(context: RunContext, decided: T): Promise<RunResult<T>> {
    const { key, type, header, partition, annotations, firstUse } = this.#plan;
    const isAnswerOnly = !context.hasWrites;
    const value = key === undefined ? decided : (answerOf(decided) as T);
    const record = (): string => recordOf({ request: digestOf(this.#plan), type: isAnswerOnly ? type : undefined, value });
    const deltas = key === undefined ? context.deltas : [...context.deltas, checkDelta({ record: record() })];
    const { accountOperations, reads } = context;
    // The run of an earlier call may be pipelined or have other locks, so a refusal of this run does not resolve it.
    this.#hasRunInDoubt ||= this.#calls.inDoubtKeys.has(key);
    this.#checkTime();
    try {
      const receipt = reads.submit(context.written, (pipelining) => {
        const input = {
          // A filter for payments, by type or by header, must not match a refused request.
          type: isAnswerOnly ? ANSWER_TYPE : type,
          header: isAnswerOnly ? undefined : header,
          partition,
          key: key?.named,
          seen: context.seen,
          commitBefore: context.timeLimit,
          deltas: [],
          [CHECKED_CHANGES]: { deltas, locks: context.locks },
          [ACCOUNT_OPERATIONS]: accountOperations,
          [ANNOTATIONS]: annotations,
          [PIPELINING]: pipelining,
        };
        return this.#calls.submit(input, this.#options(), { firstUse });
      });
      return { value, receipt: await this.#time.waitFor(receipt) };
    } catch (error) {
      if (!LedgerlineError.is(error)) throw error;
      // An earlier attempt or call may still commit. A rerun is safe only with the same key, or once the key is void.
      if (error.code === 'CONFLICT' && error.outcome === 'unknown') {
        this.#hasRunInDoubt = key !== undefined;
        const receipt = key === undefined ? await this.#resolveInDoubt(error) : undefined;
        if (receipt !== undefined) return { value, receipt };
      }
      if (this.#hasRunInDoubt && !KEY_TAKEN.includes(error.code)) this.#note('unknown');
      if (error.code === 'CONFLICT' || (error.code === 'STALE' && (key !== undefined || error.outcome === 'none')))
        return { reason: error, mode: AFTER_CONFLICT, needsBackoff: !reads.hasFailedPredecessor };
      // Another run is safe even if an earlier call is in doubt, because that call has the same key.
      if (error.code === 'TOO_LATE' && !this.#wasLate) {
        this.#wasLate = true;
        return { reason: error, mode: READ_ONLY_IN_TURN, needsBackoff: true };
      }
      if (error.declined !== undefined && error.code !== 'DECLINED') throw this.#earlierDeclineError(error.declined, error);
      const isKeyUnchecked = key !== undefined && (accountOperations ?? annotations) !== undefined && ACCOUNT_REFUSALS.includes(error.code);
      const first = isKeyUnchecked && !isOutOfScope(error) ? await this.#lookUpStoredResult(key) : undefined;
      if (first !== undefined) return first;
      if (error.code !== 'KEY_REUSED' || error.offset === undefined) throw error;
      return this.#storedResultAt(error.offset, error);
    }
  }

  /**
   * Resolves the generated key of an in-doubt run. Returns its receipt, or `undefined` if it can never commit.
   */
  async #resolveInDoubt(doubt: LedgerlineError): Promise<SubmitReceipt | undefined> {
    const { key } = doubt;
    if (key === undefined) throw doubt;
    const { partition } = this.#plan;
    const transaction = await this.#maybeResolved(key).catch((error: unknown) => {
      throw asUnknown(LedgerlineError.is(error) ? error : doubt, key);
    });
    if (transaction === undefined) return undefined;
    const { offset, place, declined } = transaction;
    if (declined !== undefined) throw declinedError(declined, { partition, key, offset, duplicate: true });
    return receiptOf({ partition, offset, place, duplicate: true, durable: true, key }, transaction);
  }

  /** Voids the key unless it is taken. Returns the transaction or the decline that holds it. */
  async #maybeResolved(key: KeyInput): Promise<CommittedTransaction | undefined> {
    const answer = await this.#time.waitFor(this.#calls.resolve(key, this.#options()));
    if (answer.kind === 'void' && answer.declined === undefined) return undefined;
    const found = answer.kind === 'committed' ? answer : await this.#calls.lookup(key, this.#options());
    const { partition } = this.#plan;
    const transaction = found.kind === 'committed' ? await this.#calls.get(found.offset, { partition, ...this.#options() }) : undefined;
    if (transaction === undefined) throw new LedgerlineError('PROTOCOL', 'the key is committed, but its transaction was not found');
    return transaction;
  }

  /** Returns the result that is committed under the key, if there is one. */
  async #lookUpStoredResult(key: NonNullable<TransactPlan['key']>): Promise<TransactResult<T> | undefined> {
    const found = await this.#calls.lookup(key, this.#options());
    if (found.kind !== 'committed') return undefined;
    if (this.#calls.isScoped()) await this.#checkOwnKey(key);
    if (!found.isVoid) return this.#storedResultAt(found.offset);
    this.#note('none');
    if (found.declined !== undefined) throw this.#earlierDeclineError(found.declined, found);
    return undefined;
  }

  /** `readKeys` allows the lookup of another caller's key, whose result is not that of an earlier attempt. */
  async #checkOwnKey(key: KeyInput): Promise<void> {
    await this.#calls.transaction(key, { partition: this.#plan.partition, ...this.#options() }).catch((error: unknown) => {
      if (!LedgerlineError.is(error) || isOutOfScope(error)) throw error;
    });
  }

  /** A decline does not store the request, so every call under its key counts as a retry. */
  #earlierDeclineError(declined: AccountDecline, { offset }: { readonly offset: number | undefined }): LedgerlineError {
    const { partition, key } = this.#plan;
    return declinedError(declined, { partition, key, offset, duplicate: true });
  }

  async #storedResultAt(offset: number, refusal?: LedgerlineError): Promise<TransactResult<T>> {
    const { partition, key } = this.#plan;
    // The request may have succeeded, so the outcome is unknown until its stored result is read.
    this.#note('unknown');
    const transaction = await this.#calls.readStored(key, offset, { partition, ...this.#options() }).catch((cause: unknown) => {
      if (!LedgerlineError.is(cause) || cause.code !== 'COMPACTED') throw cause;
      this.#note('committed');
      const hint = 'the request was executed or declined at that time: check the state. Do not repeat it under another key';
      const message = `the request was processed at offset ${offset}, and its stored result was compacted`;
      throw new LedgerlineError('COMPACTED', message, { offset: cause.offset, snapshot: cause.snapshot, key, hint, cause });
    });
    if (transaction === undefined) throw new LedgerlineError('PROTOCOL', `offset ${offset} is committed, but was not found`);
    this.#note('committed');
    const first = maybeAnswerIn(transaction);
    if (first === undefined || !isAnswerTo(this.#plan, first, transaction.type)) {
      const why = first === undefined ? 'it has no stored `transact` result' : 'it belongs to a different request';
      const message = `a transaction with this key is committed at offset ${offset}, and ${why}`;
      throw new LedgerlineError('KEY_REUSED', message, { offset, key, hint: first && SAME_REQUEST, cause: refusal });
    }
    const { place } = transaction;
    const receipt = receiptOf({ partition, offset, place, duplicate: true, durable: true, key: key ?? transaction.key }, transaction);
    // Like a decline, a result without writes acknowledges no payment, so every call may have it.
    const reused = transaction.type === ANSWER_TYPE ? undefined : this.#plan.firstUse?.maybeReuseError(receipt.key, receipt);
    if (reused !== undefined) throw reused;
    return { value: first.value as T, receipt };
  }
}

function conflict(message: string, lock?: Uint8Array): Conflict {
  return { code: 'CONFLICT', message, lock, offset: undefined, key: undefined, attempts: 0 };
}

function afterChangedKey(reads: RunReads): Rerun {
  const reason = conflict('a key changed between two reads of the transaction function');
  if (!reads.mode.readsPendingWrites) return { reason, mode: READ_ONLY_IN_TURN, needsBackoff: true };
  const isOwnChange = reads.staleKey() !== undefined;
  return { reason, mode: isOwnChange ? OPTIMISTIC : AFTER_CONFLICT, needsBackoff: !isOwnChange };
}

/** Throws INVALID if the function returned `value` while work that it started could still write. */
async function checkAwaited(context: RunContext, value: unknown): Promise<void> {
  // After one event-loop iteration, work that was not awaited has finished or is waiting for a read.
  const wasReading = context.isReading;
  await new Promise((resolve) => setImmediate(resolve));
  if (!wasReading && !context.isReading) return;
  // An early return, as after a rejected `Promise.all`, is valid if the abandoned branches write nothing either.
  if (value !== undefined && !context.hasWrites) {
    await context.drain();
    if (!context.isReading && !context.hasWrites) return;
  }
  throw invalid(
    '`decide` returned while it was still reading: `await` every read and every function that reads, or end early with `decision.refuse(value)`',
  );
}
