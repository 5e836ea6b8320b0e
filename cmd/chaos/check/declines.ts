// Checks the reason for each decline against the state of the accounts and holds at its offset. A reason that depends
// on state that the log does not show, such as the status of an account, is accepted.
import type { WriteCall } from '../record/calls.ts';
import { type Accounts, exposureOf } from './accounts.ts';
import type { Finding } from './findings.ts';
import type { Keys } from './keys.ts';
import type { Leg, Transaction } from './log-lines.ts';
import { reportState, type Scope } from './replayed-log.ts';

interface Decline {
  readonly call: WriteCall;
  readonly transaction: Transaction;
  /** Builds the finding from a fact that contradicts the reason and the offset that established it. */
  refuted(fact: string, since?: number): Finding;
}

/** Call it before the next transaction is replayed. */
export function checkDecline(call: WriteCall, transaction: Transaction, state: { scope: Scope; accounts: Accounts; keys: Keys }): void {
  const { scope, accounts } = state;
  const { offset, declined } = transaction;
  if (declined === undefined || call.op === 'submit' || call.op === 'list-append') return;
  scope.findings.examined('declines');
  const refuted: Decline['refuted'] = (fact, since = offset) => ({
    anomaly: 'unjustified-decline',
    message: `${call.key} was declined with ${declined.reason} at offset ${offset}, but ${fact}.`,
    calls: [call],
    positions: [scope.log.at(since), scope.log.at(offset)],
  });
  const decline = { call, transaction, refuted };
  const legs = legsOf(call, state);
  if (legs !== undefined) checkLegs(decline, legs, state);
  if (call.op === 'reverse') checkReversal(decline, call.of, state);
  if ('hold' in call) checkHold(decline, call.hold, { scope, accounts });
}

/** The amounts that the call would have moved or reserved, if they are known. */
function legsOf(call: WriteCall, { accounts, keys }: { accounts: Accounts; keys: Keys }): readonly Leg[] | undefined {
  if (call.op === 'transfer') return call.legs;
  if (call.op === 'hold') return [call];
  if (call.op === 'reverse') return keys.reversalOf(call.of);
  if (call.op !== 'adjust') return undefined;
  const hold = accounts.hold(call.hold);
  return hold && [{ from: hold.from, to: hold.to, amount: call.by }];
}

function checkLegs(
  { call, transaction, refuted }: Decline,
  legs: readonly Leg[],
  { scope, accounts }: { scope: Scope; accounts: Accounts },
): void {
  const { reason, leg: position = 0 } = transaction.declined ?? {};
  if (!['INSUFFICIENT_FUNDS', 'LIMIT_EXCEEDED', 'UNKNOWN_ACCOUNT', 'ASSET_MISMATCH'].includes(reason ?? '')) return;
  const leg = legs[position];
  if (leg === undefined) {
    scope.findings.report(refuted(`it has no leg ${position}`));
    return;
  }
  const [from, to] = [accounts.account(leg.from), accounts.account(leg.to)];
  if (reason === 'UNKNOWN_ACCOUNT' || reason === 'ASSET_MISMATCH') {
    if (from === undefined || to === undefined) return;
    const since = Math.max(from.createdAt, to.createdAt);
    if (reason === 'UNKNOWN_ACCOUNT') scope.findings.report(refuted('both accounts exist', since));
    else if (from.opening !== undefined && from.opening.asset === to.opening?.asset)
      scope.findings.report(refuted('the assets are equal', since));
    return;
  }
  const account = reason === 'INSUFFICIENT_FUNDS' ? from : to;
  if (account === undefined) return;
  const { id, touchedAt } = account;
  // Each leg is checked against the balance after the earlier legs.
  const signed = (one: Leg): bigint => (one.to === id ? BigInt(one.amount) : one.from === id ? -BigInt(one.amount) : 0n);
  const change = legs.slice(0, position + 1).reduce((sum, one) => sum + signed(one), 0n);
  const { available, promised } = exposureOf(account);
  accounts.judgeLimits(id, ({ min, max }) => {
    // The grant of a service may not allow it to exceed a maximum.
    if (call.force === true && (account === from || scope.log.isBuiltIn(call.key))) return refuted('it was forced');
    const exceedsLimit = account === from ? min !== null && available + change < min : max !== null && promised + change > max;
    if (exceedsLimit && BigInt(leg.amount) > 0n) return undefined;
    return refuted(
      `it would have left ${id} with ${(account === from ? available : promised) + change}, which is within its limits`,
      touchedAt,
    );
  });
}

function checkReversal({ transaction, refuted }: Decline, of: string, { scope, keys }: { scope: Scope; keys: Keys }): void {
  const offset = keys.offsetOf(of);
  const op = offset === undefined ? undefined : keys.requestAt(offset)?.op;
  if (op !== 'transfer' && op !== 'capture') return;
  const reason = transaction.declined?.reason;
  if (reason === 'UNKNOWN_TRANSFER') scope.findings.report(refuted(`${of} is committed`, offset));
  // A service need not record its reversals.
  if (reason === 'ALREADY_REVERSED' && scope.log.isBuiltIn(of) && scope.history.isComplete && !keys.isReversed(of)) {
    scope.findings.report(refuted(`${of} was not reversed`, offset));
  }
}

function checkHold({ call, transaction, refuted }: Decline, id: string, { scope, accounts }: { scope: Scope; accounts: Accounts }): void {
  const hold = accounts.hold(id);
  const isDue = hold?.state === 'open' && hold.expiresAt !== undefined && transaction.timestamp >= hold.expiresAt;
  const amount = call.op === 'capture' ? BigInt(call.amount ?? 0) : call.op === 'adjust' ? -BigInt(call.by) : 0n;
  const isTrue = new Map([
    ['HOLD_EXISTS', hold !== undefined],
    ['UNKNOWN_HOLD', hold === undefined],
    ['HOLD_CAPTURED', hold?.state === 'captured' || hold?.isCleared === true],
    ['HOLD_RELEASED', hold?.state === 'released'],
    ['HOLD_EXPIRED', hold?.state === 'expired' || isDue],
    ['EXCEEDS_HOLD', hold !== undefined && amount > hold.reserved],
  ]).get(transaction.declined?.reason ?? '');
  if (isTrue !== false) return;
  if (hold !== undefined) {
    const state = hold.state === 'open' ? `open for ${hold.reserved}` : hold.state;
    reportState(scope, [hold.from, hold.to], refuted(`the hold ${id} is ${state}`, hold.offset));
  } else if (scope.log.hasStart && scope.log.isBuiltIn(id)) scope.findings.report(refuted(`the hold ${id} was never placed`));
}
