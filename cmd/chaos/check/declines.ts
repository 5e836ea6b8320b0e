// Checks the reason for each decline against the state of the accounts, holds and refunds at its offset. A reason that
// depends on state that the log does not show, such as the status of an account, is accepted.
import type { RequestedLeg, ReverseCall, WriteCall } from '../record/calls.ts';
import { type Accounts, exposureOf } from './accounts.ts';
import type { Finding } from './findings.ts';
import { type Leg, netChange, type Transaction } from './log-lines.ts';
import type { Refunds } from './refunds.ts';
import { reportState, type Scope } from './replayed-log.ts';
import { type Sources, sourcesOf } from './sources.ts';

interface State {
  readonly scope: Scope;
  readonly accounts: Accounts;
  readonly refunds: Refunds;
  readonly sources: Sources;
}

interface Decline extends NonNullable<Transaction['declined']> {
  readonly call: WriteCall;
  readonly transaction: Transaction;
  /** Builds the finding from a fact that contradicts the reason and the offset that established it. */
  refuted(fact: string, since?: number): Finding;
}

/** Call it before the next transaction is replayed. */
export function checkDecline(call: WriteCall, transaction: Transaction, state: State): void {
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
  const decline = { ...declined, call, transaction, refuted };
  if (call.op === 'transfer') checkTransfer(decline, call.legs, state);
  if (call.op === 'reverse') checkReversal(decline, call, state);
  if (call.op === 'hold') checkLegs(decline, [call], state);
  if (call.op === 'adjust') {
    const hold = accounts.hold(call.hold);
    if (hold !== undefined) checkLegs(decline, [{ from: hold.from, to: hold.to, amount: call.by }], state);
  }
  if ('hold' in call) checkHold(decline, call.hold, state);
}

/** In the position of a decline, a leg with sources counts as one. */
function checkTransfer(decline: Decline, requested: readonly RequestedLeg[], state: State): void {
  const { reason, leg: position, account = '', refuted } = decline;
  const posted = state.sources.split(requested.slice(0, position + 1));
  if (posted === undefined) return;
  const leg = requested[position];
  const earlier = posted.slice(0, position).flat();
  if (leg === undefined) checkLegs(decline, [], state);
  else if ('sources' in leg && reason === 'INSUFFICIENT_FUNDS') {
    const isCovered = netChange(posted[position] ?? [], leg.to) === BigInt(leg.amount);
    if (isCovered) reportState(state.scope, sourcesOf(requested), refuted(`its sources could give ${leg.amount}`));
  } else {
    const from = 'sources' in leg ? (account === leg.to ? (sourcesOf([leg])[0] ?? '') : account) : leg.from;
    checkLegs({ ...decline, leg: earlier.length }, [...earlier, { from, to: leg.to, amount: leg.amount }], state);
  }
}

/** `legs` are the amounts that the call would have moved or reserved. */
function checkLegs({ call, reason, leg: position, refuted }: Decline, legs: readonly Leg[], { scope, accounts }: State): void {
  if (!['INSUFFICIENT_FUNDS', 'LIMIT_EXCEEDED', 'UNKNOWN_ACCOUNT', 'ASSET_MISMATCH'].includes(reason)) return;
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
  const change = netChange(legs.slice(0, position + 1), id);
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

function checkReversal(decline: Decline, call: ReverseCall, state: State): void {
  const { reason, account, refuted } = decline;
  const contradiction = state.refunds.refute(call, reason);
  if (contradiction !== undefined) state.scope.findings.report(refuted(contradiction.fact, contradiction.since));
  const legs = state.refunds.legsOf(call);
  if (legs === undefined) return;
  if (call.amount === undefined) checkLegs(decline, legs, state);
  else {
    // The exact shares depend on the node's rounding, so this assumes the worst case for the account.
    const adverse = legs.filter(({ from, to }) => account === (reason === 'LIMIT_EXCEEDED' ? to : from));
    checkLegs({ ...decline, leg: Math.max(0, adverse.length - 1) }, adverse, state);
  }
}

function checkHold({ call, transaction, refuted }: Decline, id: string, { scope, accounts }: State): void {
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
