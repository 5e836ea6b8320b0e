// The rights that a scoped caller needs for an account, a key, a hold or a movement. Each check returns the first
// violation as a message, which names no account, key or hold that the request does not.

import { textOf } from '#model/bytes.js';
import type { Outcome, TransactionKey } from '#model/outcome.js';
import type { TransferRequest } from '#model/request-columns.js';
import type { AccountOperation, ByteString, Right } from '../vocabulary/accounts.ts';
import type { Refusal, Submission } from '../vocabulary/types.ts';
import type { Draft } from './draft.ts';
import type { Grant } from './grant.ts';

export type Violation = string | undefined;

export interface Movement {
  readonly from: ByteString;
  readonly to: ByteString;
  readonly force?: boolean | undefined;
  /** It belongs to a refund that `reverseKeys` allow, and needs no `debit` or `credit`. */
  readonly isDelegated?: boolean | undefined;
}

/** Without a `violation`, the caller has no grant. Use `noGrant` instead where the partition is known. */
export function forbidden(scope: ByteString, violation = 'it has no grant'): Refusal {
  const detail = `the scoped caller '${textOf(scope)}' is refused: ${violation}`;
  return { kind: 'refused', code: 'FORBIDDEN', outcome: 'none', denial: 'scope', detail };
}

export function noGrant(scope: ByteString, partition: number): Refusal {
  return forbidden(scope, `it has no grant in partition ${partition}: set one with \`ledgerline grants set --partition ${partition}\``);
}

/** Whether a transfer in columns passes both checks. It does not accept `upTo`, which needs `checkEffects`. */
export function allowsTransfer(grant: Grant, { pipelining }: Submission, transfer: TransferRequest): boolean {
  const { bytes, fromAt, fromEnd, toAt, toEnd, upTo } = transfer.legs;
  if (pipelining !== undefined || !grant.ownsRange(bytes, transfer.keyAt, transfer.keyEnd)) return false;
  for (let leg = transfer.firstLeg; leg < transfer.endLeg; leg++) {
    if (upTo[leg] || !grant.allowsRange('debit', bytes, fromAt[leg] as number, fromEnd[leg] as number)) return false;
    if (!grant.allowsRange('credit', bytes, toAt[leg] as number, toEnd[leg] as number)) return false;
  }
  return true;
}

/** Takes account numbers. */
export function movementBetween(draft: Draft, { from, to }: { readonly from: number; readonly to: number }): Movement {
  return { from: draft.accountAt(from).id, to: draft.accountAt(to).id };
}

/** Whether `reverseKeys` allow the operation, unless its original contains a reversal. */
export function isDelegatedRefund(grant: Grant, operation: AccountOperation): boolean {
  return operation.kind === 'reverse' && grant.reverses(operation.of) && operation.amounts === undefined && !operation.reinstate;
}

/**
 * Whether the caller could post the legs and change the holds of a committed transaction now. The outcome does not
 * record which legs belong to a delegated refund. With one, only the request's own legs need rights, as checked before.
 */
export function checkOutcome(grant: Grant, { accounts, legs, holds }: Outcome, operations: readonly AccountOperation[] = []): Violation {
  const hasDelegated = operations.some((operation) => isDelegatedRefund(grant, operation));
  let violation: Violation;
  for (const movement of [...legs, ...holds]) {
    const [from = '', to = ''] = [accounts[movement.from]?.id, accounts[movement.to]?.id];
    const force = 'isForced' in movement && movement.isForced;
    violation ??= checkMovement(
      grant,
      { from, to, force, isDelegated: hasDelegated && 'isForced' in movement },
      'the committed transaction with this key',
    );
  }
  return violation;
}

/** With a `subject`, the request does not name the accounts. */
export function checkMovement(grant: Grant, { from, to, force, isDelegated }: Movement, subject?: string): Violation {
  const debited = subject && `an account that ${subject} debits`;
  const forced = force ? checkRight(grant, 'force', from, debited) : undefined;
  if (isDelegated) return forced;
  return (
    checkRight(grant, 'debit', from, debited) ?? checkRight(grant, 'credit', to, subject && `an account that ${subject} credits`) ?? forced
  );
}

export function checkRight(grant: Grant, right: Right, account: ByteString, described?: string): Violation {
  return grant.allows(right, account) ? undefined : `it lacks the right \`${right}\` on ${described ?? `account ${quoted(account)}`}`;
}

export function checkKey(grant: Grant, { kind, bytes }: TransactionKey, name = 'the idempotency key'): Violation {
  return kind === 'named' && grant.owns(bytes) ? undefined : withoutPrefix(grant, name);
}

export function checkOriginalKey(grant: Grant, of: TransactionKey): Violation {
  const violation = grant.reverses(of) ? undefined : checkKey(grant, of, '`of`');
  return violation !== undefined && grant.fields.reverseKeys.length > 0 ? `${violation}, or with one of its \`reverseKeys\`` : violation;
}

export function checkHoldId(grant: Grant, id: ByteString): Violation {
  return grant.owns(id) ? undefined : withoutPrefix(grant, 'the id of the hold');
}

function withoutPrefix({ fields }: Grant, name: string): string {
  if (fields.keyPrefix === '') return 'its grant has no `keyPrefix`, so it owns no key or hold, and cannot write';
  return `${name} must begin with its \`keyPrefix\`, ${quoted(fields.keyPrefix)}`;
}

export function quoted(text: ByteString): string {
  return JSON.stringify(textOf(text));
}
