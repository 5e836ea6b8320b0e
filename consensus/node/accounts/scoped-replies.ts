// The replies to a scoped caller for submissions that are not appended. A deposed leader may not know of a newer grant
// or revocation, so FORBIDDEN and the result for a used key wait until a quorum has confirmed the leader.

import { storedOutcome } from '#model/outcome-reader.js';
import { checkKey, checkOutcome, forbidden, noGrant } from '../../accounts/grant-checks.ts';
import { checkRequest } from '../../accounts/request-checks.ts';
import { isOwnTransaction, visibleIndexedDecline, visibleOwnOutcome } from '../../accounts/visible-outcome.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type { SubmitReply } from '../../ports/service.ts';
import type { Refusal, RefusalCode, Submission, SubmitResult } from '../../vocabulary/types.ts';
import type { PartitionContext, ReadResult } from '../background/context.ts';

const CONFIRMED_CODES: readonly RefusalCode[] = ['FORBIDDEN', 'DECLINED', 'VOID', 'KEY_REUSED'];
const UNCONFIRMED: Readonly<Record<Exclude<ReadResult, 'applied'>, Refusal>> = {
  lost: { kind: 'refused', code: 'NOT_LEADER', outcome: 'none' },
  full: { kind: 'refused', code: 'OVERLOADED', outcome: 'none' },
};

export interface ScopedRepliesParts {
  readonly ledger: Ledger;
  /** A linearizable read on the leader. */
  readonly read: (done: (result: ReadResult) => void) => void;
}

export class ScopedReplies {
  readonly #context: PartitionContext;
  readonly #parts: ScopedRepliesParts;
  /** The replies of one event-loop iteration share a confirmation. */
  #waiting: ((result: ReadResult) => void)[] = [];

  constructor(context: PartitionContext, parts: ScopedRepliesParts) {
    this.#context = context;
    this.#parts = parts;
  }

  /** Returns `reply` itself unless the caller is scoped. */
  confirming(reply: SubmitReply, submission: Submission): SubmitReply {
    const { scope } = submission;
    if (scope === undefined) return reply;
    return (position, result, isVoid) => {
      if (result.kind === 'refused' && !CONFIRMED_CODES.includes(result.code)) reply(position, result, isVoid);
      else
        this.#confirm((read) => reply(position, read === 'applied' ? this.#visible(result, submission, scope) : UNCONFIRMED[read], isVoid));
    };
  }

  #confirm(done: (result: ReadResult) => void): void {
    if (this.#waiting.push(done) > 1) return;
    this.#context.timers.endOfIteration(() => {
      const waiting = this.#waiting;
      this.#waiting = [];
      this.#parts.read((result) => {
        for (const one of waiting) one(result);
      });
    });
  }

  /** Uses the committed grant, which may differ from the one that admission saw. */
  #visible(result: SubmitResult, submission: Submission, scope: string): SubmitResult {
    const grant = this.#parts.ledger.accounts.grants.get(scope);
    if (grant === undefined) return noGrant(scope, this.#context.partition);
    if (result.kind === 'refused' && result.code === 'FORBIDDEN') return result;
    const outcome = result.kind === 'committed' ? result.accountOutcome && storedOutcome(result.accountOutcome) : undefined;
    const key = { kind: submission.key.kind, bytes: submission.accounts?.keyBytes ?? submission.keyBytes ?? submission.key.id };
    const violation =
      checkRequest(grant, submission) ??
      (outcome &&
        (isOwnTransaction(grant, { key }, outcome) ? checkOutcome(grant, outcome, submission.accounts?.operations) : checkKey(grant, key)));
    if (violation !== undefined) return forbidden(scope, violation);
    if (result.kind === 'refused' && result.decline !== undefined) {
      const retried = result.code === 'DECLINED' ? submission.accounts?.operations : undefined;
      return { ...result, decline: visibleIndexedDecline(grant, result.decline, retried) };
    }
    return result.kind === 'committed' && outcome !== undefined ? { ...result, accountOutcome: visibleOwnOutcome(grant, outcome) } : result;
  }
}
