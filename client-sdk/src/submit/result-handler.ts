// Decides whether the response to an attempt completes its call or leads to a retry. A failed call has the outcome
// `none` in only two cases: every attempt had that outcome, or one got a response that no other attempt can change.

import type { WireRefusal } from '../../protocol/codec-parts.ts';
import type { KeyGenerator } from '../../protocol/generated-key.ts';
import { FORCED_TIMEOUT } from '../../protocol/hello.ts';
import type { CommittedRun, WireResult } from '../../protocol/messages.ts';
import type { AccountEffects } from '../../protocol/types/account-effects.ts';
import type { CommittedTransaction } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { backoffMs } from '../cluster/backoff.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { CursorFormatter } from '../input/cursor.ts';
import type { KeySearch } from './expired-key.ts';
import { maybeEffects, maybeRunEffects } from './receipts.ts';
import { firstAttempt, type RetryCalls } from './retries.ts';
import type { CallResult, SubmitCall } from './submit-call.ts';
import type { SubmitSender } from './submit-sender.ts';
import type { SubmitResults, SubmitStream } from './submit-stream.ts';

/**
 * How long a call retries after SEEN_AHEAD, which may only mean that the node's log is lagging. This is longer than a
 * deposed leader needs to notice that it was deposed.
 */
const AHEAD_MS = 1_000;
/** If a leader lags behind the known committed offset for this long, the submitter looks for another one. */
const LAGGING_LEADER_MS = 300;
/** The `failures` argument of `backoffMs`, for a delay of 20 to 40 ms. */
const AHEAD_BACKOFF = 2;

export interface ResultHandlerOptions {
  readonly context: ClientContext;
  readonly partition: number;
  readonly keys: KeyGenerator;
  /** Searches the log to resolve an expired key. */
  readonly search: KeySearch;
  readonly calls: RetryCalls;
}

export interface ResultHandlerOwner {
  readonly sender: SubmitSender;
  succeed(call: SubmitCall, result: CallResult, effects: Partial<AccountEffects> | undefined): void;
  /** Ignores a completed call. */
  fail(call: SubmitCall, error: LedgerlineError): void;
  expire(call: SubmitCall): void;
}

export class ResultHandler implements SubmitResults {
  readonly #owner: ResultHandlerOwner;
  readonly #sender: SubmitSender;
  readonly #partition: number;
  readonly #context: ClientContext;
  readonly #keys: KeyGenerator;
  readonly #search: KeySearch;
  readonly #calls: RetryCalls;
  readonly #cursors: CursorFormatter;

  constructor(options: ResultHandlerOptions, owner: ResultHandlerOwner) {
    this.#owner = owner;
    this.#sender = owner.sender;
    this.#context = options.context;
    this.#partition = options.partition;
    this.#cursors = new CursorFormatter(options.context.cluster.id, options.partition);
    this.#keys = options.keys;
    this.#search = options.search;
    this.#calls = options.calls;
  }

  onResult(stream: SubmitStream, call: SubmitCall, result: WireResult): void {
    if (result.kind !== 'refused') {
      this.#sender.onProgress();
      const { offset, duplicate } = result;
      const durable = result.kind === 'committed';
      const place = durable ? this.#cursors.cursorAt(offset, result.entry) : undefined;
      const outcome = durable && call.wantsReceipt ? result.accountOutcome : undefined;
      if (!call.isDone) this.#onCommitted(call, { offset, place, duplicate, durable }, outcome);
      call.releaseBuffer();
      return;
    }
    call.noteRefusal(result);
    if (result.code === 'LEADERSHIP_LOST' && result.detail === FORCED_TIMEOUT)
      this.#owner.fail(call, call.error('DEADLINE', FORCED_TIMEOUT));
    else this.#onRefusal(stream, call, result);
  }

  #onCommitted(call: SubmitCall, result: CallResult, outcome: Uint8Array | undefined): void {
    const effects = outcome === undefined ? undefined : maybeEffects(outcome);
    if (outcome === undefined || effects !== undefined) this.#owner.succeed(call, result, effects);
    else this.#onInvalidOutcome(call, result.offset);
  }

  onRunResult(call: SubmitCall, { firstId, firstOffset, entry, balances }: CommittedRun, balancesAt: number): void {
    this.#sender.onProgress();
    if (!call.isDone) {
      const offset = firstOffset + (call.sentId - firstId);
      const needsEffects = call.wantsReceipt && call.hasOperations;
      const effects = needsEffects ? maybeRunEffects(call.accountOperations ?? [], balances, balancesAt) : undefined;
      const place = call.wantsReceipt ? this.#cursors.cursorAt(offset, entry) : undefined;
      const isValid = needsEffects ? effects !== undefined : call.hasOperations === balances.length > 0;
      if (isValid) this.#owner.succeed(call, { offset, place, duplicate: false, durable: true }, effects);
      else this.#onInvalidOutcome(call, offset);
    }
    call.releaseBuffer();
  }

  #onInvalidOutcome(call: SubmitCall, offset: number): void {
    call.noteDoubt();
    this.#owner.fail(call, call.error('PROTOCOL', `the result at offset ${offset} has an invalid account outcome`));
  }

  #onRefusal(stream: SubmitStream, call: SubmitCall, refusal: WireRefusal): void {
    switch (refusal.code) {
      case 'NOT_LEADER':
      case 'LEADERSHIP_LOST':
      case 'SHUTTING_DOWN':
        this.#sender.leaveLeader(stream, refusal.leader);
        this.#retry(call);
        break;
      case 'OVERLOADED':
      case 'NO_SPACE':
        this.#onBusy(call, refusal);
        break;
      case 'SEEN_AHEAD':
        this.#onAhead(stream, call, refusal);
        break;
      case 'KEY_EXPIRED':
        this.#onExpired(call, refusal);
        break;
      default:
        this.#sender.onProgress();
        if (refusal.code === 'KEY_REUSED' && refusal.decline === undefined && call.retry !== undefined && !call.isDone)
          void this.#onKeyReused(call, refusal);
        else this.#owner.fail(call, call.refusalError(refusal, isStable(call, refusal)));
    }
  }

  /** Until the comparison is complete, this call may be a retry of the committed transaction. Never rejects. */
  async #onKeyReused(call: SubmitCall, refusal: WireRefusal): Promise<void> {
    call.noteDoubt();
    try {
      const first = refusal.offset === undefined ? undefined : await firstAttempt(this.#calls, call, refusal.offset);
      if (first === undefined) this.#owner.fail(call, call.refusalError(refusal, true));
      else if (!call.isDone) this.#owner.succeed(call, { offset: first.offset, place: first.place, duplicate: true, durable: true }, first);
    } catch (cause) {
      const code = LedgerlineError.is(cause) ? cause.code : 'PROTOCOL';
      this.#owner.fail(
        call,
        call.error(code, `the key is committed at offset ${refusal.offset}, which could not be read for comparison`, cause),
      );
    }
  }

  /**
   * A blocked reversal backs off alone, so that the calls that were rejected with it are resent without it. A sequence
   * is resent as a whole, so its calls must not wait separately.
   */
  #onBusy(call: SubmitCall, refusal: WireRefusal): void {
    const blockedBy = call.sequence === undefined ? refusal.blockedBy : undefined;
    if (blockedBy === undefined) this.#sender.slowDown(refusal);
    // A reversal behind the blocked one may block next, so it does not return to the head of the queue either.
    const mayBlock = blockedBy !== undefined && call.accountOperations?.some(({ kind }) => kind === 'reverse') === true;
    if ((blockedBy === 'read' || mayBlock) && !call.isOverdue) this.#retryAfter(call, backoffMs(call.attempts));
    else this.#retry(call);
  }

  /**
   * The node's log does not reach `seen`, or the creation offset of the key. There are three possible reasons: the
   * leader applies later than its followers, it was deposed and has not noticed, or `seen` is wrong.
   */
  #onAhead(stream: SubmitStream, call: SubmitCall, refusal: WireRefusal): void {
    if (call.isDone) return;
    const now = performance.now();
    call.aheadSince ??= now;
    const isKnown = (call.seen ?? 0) <= this.#context.cluster.appliedOffset(this.#partition);
    const waitedMs = now - call.aheadSince;
    if (!isKnown && waitedMs > AHEAD_MS) {
      this.#owner.fail(call, call.refusalError(refusal, false));
      return;
    }
    if (isKnown && waitedMs > LAGGING_LEADER_MS && stream === this.#sender.stream) this.#sender.leaveLeader(stream, undefined);
    this.#retryAfter(call, backoffMs(AHEAD_BACKOFF));
  }

  #retryAfter(call: SubmitCall, ms: number): void {
    this.#sender.after(ms, () => {
      this.#retry(call);
      this.#sender.scheduleFlush();
    });
  }

  /**
   * The generated key is older than those that the leader remembers. If no attempt can have written anything, the call
   * gets a new key. Otherwise the log is searched: nothing can commit under the old key any longer, so either it is in
   * the log by now, or it never will be.
   */
  #onExpired(call: SubmitCall, refusal: WireRefusal): void {
    if (call.isDone) return;
    this.#context.cluster.learnApplied(this.#partition, refusal.offset ?? 0);
    if (!call.isGenerated) {
      this.#owner.fail(call, call.refusalError(refusal, false));
      return;
    }
    if (!call.isInDoubt) {
      this.#retryWithNewKey(call);
      return;
    }
    this.#resolveExpired(call, refusal).catch((cause: unknown) => {
      this.#owner.fail(call, call.error('KEY_EXPIRED', 'the key expired, and the log could not be searched for it', cause));
    });
  }

  async #resolveExpired(call: SubmitCall, refusal: WireRefusal): Promise<void> {
    const { key } = call;
    if (!('generated' in key)) return;
    const found = await this.#search({
      partition: this.#partition,
      key: key.generated,
      deadlineMs: call.deadlineMs,
      isWanted: () => !call.isDone,
    });
    if (call.isDone) return;
    if (found === undefined) this.#owner.fail(call, call.refusalError(refusal, false));
    else if (found.kind === 'nowhere') this.#retryWithNewKey(call);
    else this.#onFound(call, found.transaction);
  }

  /** Completes a call whose expired key was found in the log. */
  #onFound(call: SubmitCall, transaction: CommittedTransaction): void {
    const { offset, place, isVoid, declined } = transaction;
    const code = call.accountOperations === undefined ? 'VOID' : 'DECLINED';
    if (declined !== undefined) this.#owner.fail(call, call.declineError(declined, { code, offset, duplicate: true }));
    else if (isVoid) this.#owner.fail(call, call.refusalError({ kind: 'refused', code: 'VOID', outcome: 'none', offset }, true));
    else this.#owner.succeed(call, { offset, place, duplicate: true, durable: true }, transaction);
  }

  #retryWithNewKey(call: SubmitCall): void {
    call.rekey(this.#keys, this.#context.cluster.appliedOffset(this.#partition));
    this.#retry(call);
    this.#sender.scheduleFlush();
  }

  #retry(call: SubmitCall): void {
    if (call.isDone) return;
    if (call.isOverdue) this.#owner.expire(call);
    else this.#sender.queue.add(call);
  }
}

/**
 * Whether the refusal proves that no other attempt can commit. A conflict over a missing predecessor proves nothing:
 * another leader may have admitted both transactions, or an earlier attempt of both may still arrive.
 */
function isStable(call: SubmitCall, { code }: WireRefusal): boolean {
  return code !== 'CONFLICT' || !call.hasPredecessors;
}
