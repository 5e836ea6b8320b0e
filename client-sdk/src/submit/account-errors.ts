// The errors of transactions with account operations: declines, and rejections that write nothing.

import { FORMATS, formatOfRequest } from '../../model/formats.ts';
import { CONTAINS_REFUND, TOPPED_UP_PAYER } from '../../model/refund-refusals.ts';
import type { WireRefusal } from '../../protocol/codec-parts.ts';
import type { Writable } from '../../protocol/transaction.ts';
import type { AccountDecline, AccountDeclineReason } from '../../protocol/types/account-effects.ts';
import { type ErrorDetails, LedgerlineError, NEW_ATTEMPT } from '../api/errors.ts';

/** `account` is quoted. */
type Explain = (account: string, partition: number) => readonly [message: string, advice: string];

const AFTER_HOLD = "place a new hold, use `transfer`, or capture a late clearing with `excess: 'forced'`";

const REFUND_HINT =
  'pass one of `amount`, `amounts` with an entry for each posted leg of the original, and `reinstate`, or none to return the rest. Keep the key';
/** By the `detail` of a refusal. These hints suit every interface. */
const SPECIFIC_REFUND_HINTS: ReadonlyMap<string, string> = new Map([
  [
    TOPPED_UP_PAYER,
    'pass `amounts` with what each posted leg returns (a scoped caller needs the rights `debit` and `credit` for that). Keep the key',
  ],
  [CONTAINS_REFUND, 'set `reinstate`, which moves the same money and makes the payment refundable again. Keep the key'],
]);
/** Registered, because a process can have several copies of the SDK. */
const INVALID_REFUND = Symbol.for('ledgerline.invalidRefund');

/** The error for the amounts of a refund. It has a hidden mark, from which the gateway selects its own hint. */
export function invalidRefund(message: string, details: ErrorDetails = {}): LedgerlineError {
  return Object.defineProperty(new LedgerlineError('INVALID', message, { ...details, hint: REFUND_HINT }), INVALID_REFUND, { value: true });
}

export function isInvalidRefund(error: LedgerlineError): boolean {
  return INVALID_REFUND in error;
}

/** The hint of a refund that the leader has refused because it would move the wrong money. */
export function specificRefundHint({ message }: { readonly message: string }): string | undefined {
  return SPECIFIC_REFUND_HINTS.get(message);
}

const REASONS: Readonly<Record<AccountDeclineReason, Explain>> = {
  PERIOD_CLOSED: () => [
    'the value date is in a closed period',
    'a closed period cannot be reopened: omit `effectiveAt`, or pass one in the open period',
  ],
  UNKNOWN_ACCOUNT: (account, partition) => [
    `account ${account} does not exist`,
    `partition ${partition} has no such account: open it there, or select its partition with \`ledger.accounts({ partition })\``,
  ],
  ASSET_MISMATCH: (account) => [
    `the asset of account ${account} differs from that of its counterparty`,
    'both accounts of a leg need the same asset: exchange through one liquidity account for each asset',
  ],
  ACCOUNT_CLOSED: (account) => [`account ${account} is closed`, "reopen the account with `update({ status: 'open' })`, or use another"],
  ACCOUNT_FROZEN: (account) => [`account ${account} is frozen`, "unfreeze the account with `update({ status: 'open' })`"],
  OVERFLOW: (account) => [
    `a debit or credit total of account ${account} would exceed 2^128 - 1`,
    'check the amount, or continue in a new account',
  ],
  INSUFFICIENT_FUNDS: (account) => [
    `account ${account} has insufficient funds`,
    'fund the account, release its holds, lower its `min`, or use a smaller amount. With `sources`, this is the last one, and `atMost` and `keep` count too',
  ],
  BUDGET_EXCEEDED: (account) => [
    // The grant of the caller may hide the account.
    `the amount exceeds what is left of a budget${account === '""' ? '' : ` of account ${account}`}`,
    'wait for the next period, raise the `budget`, or use a smaller amount. `get` shows `budgetUsed`',
  ],
  LIMIT_EXCEEDED: (account) => [`account ${account} would exceed its \`max\``, 'raise the `max` of the account, or use a smaller amount'],
  CONDITION_FAILED: (account) => [
    `account ${account} does not meet a required condition`,
    'read the account, and compare it with the `require` at the index in `operation`',
  ],
  ACCOUNT_EXISTS: (account) => [
    `account ${account} exists with another asset, \`min\`, \`max\` or budget`,
    'open it with its asset and its current or original limits, and change limits with `update`',
  ],
  HOLD_EXISTS: () => [
    'the id of the hold is already used',
    'a hold id is used only once, even after its hold has ended: choose another `id`',
  ],
  UNKNOWN_HOLD: (_, partition) => [
    'the hold does not exist',
    `partition ${partition} has no such hold: pass its \`id\`, which defaults to the key of the \`hold\` call`,
  ],
  HOLD_CAPTURED: () => ['the hold is already captured', 'to return all or part of the money, `reverse` the capture'],
  HOLD_RELEASED: () => ['the hold is already released', AFTER_HOLD],
  HOLD_EXPIRED: () => ['the hold has expired', `its funds are freed automatically: ${AFTER_HOLD}`],
  EXCEEDS_HOLD: () => [
    'the amount exceeds what is left of the hold',
    'the hold is unchanged: use a smaller amount, or capture with `excess`',
  ],
  UNKNOWN_TRANSFER: (_, partition) => [
    'the key in `of` names no transfer that can be reversed in this way',
    `\`of\` must be the key of a transfer, capture or \`transact\` that posted legs in partition ${partition}. Pass \`reinstate: true\` if, and only if, it is a refund`,
  ],
  ALREADY_REVERSED: () => [
    'the transaction is already reversed',
    'nothing of it is left to return: `transaction` shows which transaction reversed it',
  ],
  EXCEEDS_ORIGINAL: () => [
    'the refund exceeds what is left of the transaction',
    'read its `reversible` with `transaction`, or omit the amount to return the rest',
  ],
};

const GROUP_ASSET_MISMATCH: Explain = (account) => [
  `the asset of account ${account} differs from that of the new member of its group`,
  'a budget group needs the asset of its members: open one group for each asset',
];

/** How 0.8.0 rejects `budget` and `budgetGroups`. */
const UNKNOWN_BUDGET_FIELD = /^account operation \d+: the (?:open|update) has the unknown field [67]\b/;

interface DeclineDetails extends Pick<ErrorDetails, 'key' | 'offset' | 'attempts'> {
  readonly partition: number;
  readonly duplicate: boolean;
  /** The request is known to have only legs. Otherwise the `leg` of the decline also counts other operations. */
  readonly hasOnlyLegs?: boolean;
  /** The declined operation is known to name budget groups. */
  readonly namesGroups?: boolean;
}

/** A decline is committed under the key, so it resolves all earlier attempts: its outcome is always `none`. */
export function declinedError(
  declined: AccountDecline,
  { partition, hasOnlyLegs, namesGroups, ...details }: DeclineDetails,
): LedgerlineError {
  const { reason, leg, account } = declined;
  const explain = namesGroups && reason === 'ASSET_MISMATCH' ? GROUP_ASSET_MISMATCH : REASONS[reason];
  const [message, advice] = explain(JSON.stringify(account ?? ''), partition);
  const hint = `${advice}. No money moved. Every retry under this key is declined again, so ${NEW_ATTEMPT}`;
  return new LedgerlineError('DECLINED', `${message} (${reason}, ${hasOnlyLegs ? 'leg' : 'position'} ${leg})`, {
    ...details,
    declined,
    hint,
  });
}

/** The error for a request whose key was already used by a different request that was declined. */
export function declinedKeyError(
  code: 'VOID' | 'KEY_REUSED',
  declined: AccountDecline,
  details: Pick<ErrorDetails, 'key' | 'offset' | 'attempts'>,
): LedgerlineError {
  const message = `another request with this key was declined at offset ${details.offset} (${declined.reason})`;
  const hint = 'no money moved under this key, and nothing can commit under it: use a new key, with all earlier keys in `replaces`';
  return new LedgerlineError(code, message, { ...details, declined, hint });
}

/**
 * The error for a rejection that depends on the node, the role, the time or the state, and that writes nothing. An
 * earlier attempt or another process may commit, so these do not resolve the key. Returns `undefined` for any other
 * rejection.
 */
export function maybeAccountRefusal(
  call: Pick<LedgerlineError, 'outcome' | 'attempts' | 'key'> & Pick<Writable, 'accountOperations' | 'annotations'>,
  { code, detail, offset, denial = 'role' }: WireRefusal,
): LedgerlineError | undefined {
  const details = { outcome: call.outcome, attempts: call.attempts, key: call.key, offset };
  if (code === 'NOT_FINALIZED' || (code === 'INVALID' && UNKNOWN_BUDGET_FIELD.test(detail ?? ''))) {
    const unknownHint = 'upgrade every node, run `ledgerline upgrade finalize`, then retry with the same key';
    const { features } = FORMATS[formatOfRequest({ operations: call.accountOperations ?? [], annotations: call.annotations })];
    return new LedgerlineError(
      'NOT_FINALIZED',
      `the upgrade of the cluster is not finalized: ${features} require \`ledgerline upgrade finalize\``,
      { ...details, unknownHint },
    );
  }
  switch (code) {
    case 'ACCOUNTS_FULL':
      return new LedgerlineError(code, detail ?? 'the memory for accounts and open holds is full', details);
    case 'FORBIDDEN': {
      const hint =
        'use a certificate with O=ledgerline-admin or a gateway token with the role admin, or grant this permission to writers in the configuration, then retry with the same key';
      const message = detail ?? 'the role of this client may not open an account that can go below zero, or change a limit or a status';
      return new LedgerlineError(code, message, { ...details, denial, hint: denial === 'role' ? hint : undefined });
    }
    case 'COMPACTED': {
      const hint = call.accountOperations?.some(({ kind }) => kind === 'reverse')
        ? 'check your records for earlier refunds, then post only what is due with `transfer`, under the same key: a new key could refund twice'
        : 'check that the hold was not cleared, then use `transfer` with `force`, under the same key: a new key could pay twice';
      return new LedgerlineError(code, detail ?? 'the transaction to reverse, or the history of the hold, is no longer retained', {
        ...details,
        hint,
      });
    }
    case 'TOO_LARGE': {
      // A grant that the SDK has sent can exceed only the number of grants, or the logged size, which has no detail.
      const isFull = detail !== undefined && call.accountOperations?.some(({ kind }) => kind === 'grant');
      const hint = isFull ? 'find unused grants with `ledgerline grants list`, revoke one, then retry with the same key' : undefined;
      return new LedgerlineError(code, detail ?? `refused: ${code}`, { ...details, hint });
    }
    case 'INVALID': {
      const message = detail ?? `refused: ${code}`;
      const hint = specificRefundHint({ message });
      if (hint !== undefined) return new LedgerlineError(code, message, { ...details, hint });
      const isRefund = call.accountOperations?.some((one) => one.kind === 'reverse' && (one.amount ?? one.amounts) !== undefined);
      return isRefund ? invalidRefund(message, details) : new LedgerlineError(code, message, details);
    }
    default:
      return undefined;
  }
}
