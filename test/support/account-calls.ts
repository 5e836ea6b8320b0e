// Submits a request of account-requests.ts through the public SDK, in any of the ways that the SDK offers for it.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { type AccountOperations, type Ledgerline, LedgerlineError, type SubmitReceipt } from '@ledgerline/client';
import type { Operation, OperationOf } from './account-books.ts';
import type { AccountRequest } from './account-requests.ts';

export interface SdkCall extends AccountRequest {
  /** Unique. A `mixed` call writes it to the state under `orderKeyOf`. */
  readonly serial: number;
  /** Chooses between equivalent forms: `transact` or `begin`, `transfer` or `transferMany`, one leg or `legs`. */
  readonly form: number;
  /** A `mixed` call then uses `begin`, writes no state, and has its serial in its type. */
  readonly isStateless?: boolean;
}

export function orderKeyOf({ serial }: SdkCall): string {
  return `注文:${serial}`;
}

export function usesTransact({ call, form, isStateless }: SdkCall): boolean {
  return call === 'mixed' && form % 2 === 1 && isStateless !== true;
}

/** Two calls under one key can have the same operations by chance. */
export function isSameRequest(one: SdkCall, other: SdkCall): boolean {
  const contentOf = ({ call, operations, tags = {}, effectiveAt }: SdkCall) => [call, operations, tags, effectiveAt];
  return one === other || (one.call !== 'mixed' && isDeepStrictEqual(contentOf(one), contentOf(other)));
}

export async function submitCall(ledger: Ledgerline, call: SdkCall): Promise<SubmitReceipt | LedgerlineError> {
  try {
    return await (call.call === 'mixed' ? withOrder(ledger, call) : alone(ledger, call));
  } catch (error) {
    if (LedgerlineError.is(error)) return error;
    throw error;
  }
}

async function alone(ledger: Ledgerline, call: SdkCall): Promise<SubmitReceipt> {
  const { key, operations, tags, form } = call;
  const common = { tags, commitBefore: dateOf(call.commitBefore) };
  const accounts = ledger.accounts();
  const [first] = operations;
  switch (first?.kind) {
    case 'open':
      return accounts.open(operations.filter((operation) => operation.kind === 'open').map(inputOf), common);
    case 'leg': {
      const legs = operations.filter((operation) => operation.kind === 'leg').map(legOf);
      const input = { key, ...common, ...annotationsOf(call), ...(legs.length === 1 && form % 2 === 0 ? legOf(first) : { legs }) };
      if (form % 3 !== 0) return accounts.transfer(input);
      const [result] = await accounts.transferMany([input]);
      if (result?.ok !== true) throw result?.error;
      return result.receipt;
    }
    case 'update':
      return accounts.update({ key, ...common, ...inputOf(first) });
    case 'hold':
      return accounts.hold({ key, ...common, ...withDate(first) });
    case 'adjust':
      return accounts.adjust({ key, ...common, ...withDate(first) });
    case 'capture':
      return accounts.capture({ key, ...common, ...annotationsOf(call), ...inputOf(first) });
    case 'release':
      return accounts.release({ key, ...common, ...inputOf(first) });
    case 'reverse':
      return accounts.reverse({ key, ...common, ...annotationsOf(call), ...inputOf(first) });
    case 'closePeriod':
      return accounts.closePeriod({ key, ...common, before: new Date(first.before) });
    case 'grant':
      return accounts.grant({ key, ...inputOf(first) });
    case 'revoke':
      return accounts.revoke({ key, ...inputOf(first) });
    default:
      return assert.fail(`no call submits ${first?.kind}`);
  }
}

async function withOrder(ledger: Ledgerline, call: SdkCall): Promise<SubmitReceipt> {
  const { key, operations, serial } = call;
  const commitBefore = dateOf(call.commitBefore);
  if (!usesTransact(call)) {
    const transaction = ledger.begin({ type: `ordré.v${call.isStateless ? serial : 1}`, key, commitBefore, ...annotationsOf(call) });
    if (!call.isStateless) transaction.put(orderKeyOf(call), `${serial}`);
    for (const operation of operations) add(transaction, operation);
    return transaction.commit();
  }
  const { value, receipt } = await ledger.transact({ type: 'ordré.v1', key, request: serial, ...annotationsOf(call) }, (decision) => {
    for (const operation of operations) add(decision, operation);
    if (commitBefore !== undefined) decision.commitBefore(commitBefore);
    decision.put(orderKeyOf(call), `${serial}`);
    return serial;
  });
  assert.equal(value, serial);
  assert.ok(receipt !== undefined);
  return receipt;
}

function add(transaction: AccountOperations, operation: Operation): void {
  if (operation.kind === 'open') transaction.open(inputOf(operation));
  else if (operation.kind === 'update') transaction.update(inputOf(operation));
  else if (operation.kind === 'leg') transaction.transfer({ ...payerOf(operation), to: operation.to, amount: operation.amount });
  else if (operation.kind === 'hold') transaction.hold(withDate(operation));
  else if (operation.kind === 'adjust') transaction.adjust(withDate(operation));
  else if (operation.kind === 'require') transaction.require(inputOf(operation));
  else if (operation.kind === 'capture') transaction.capture(inputOf(operation));
  else if (operation.kind === 'release') transaction.release(inputOf(operation));
  else if (operation.kind === 'reverse') transaction.reverse(inputOf(operation));
}

function annotationsOf({ tags, effectiveAt }: SdkCall) {
  return { tags, effectiveAt: dateOf(effectiveAt) };
}

function dateOf(time: number | undefined): Date | undefined {
  return time === undefined ? undefined : new Date(time);
}

function withDate<T extends OperationOf<'hold' | 'adjust'>>({ kind: _, expiresAt, ...input }: T) {
  return { ...input, expiresAt: dateOf(expiresAt) };
}

function payerOf({ from, force, sources }: OperationOf<'leg'>) {
  return sources === undefined ? { from, force } : { sources };
}

function legOf(leg: OperationOf<'leg'>) {
  const { from: _from, force: _force, sources: _sources, ...input } = inputOf(leg);
  return { ...input, ...payerOf(leg) };
}

function inputOf<T extends Operation>({ kind: _, ...input }: T): Omit<T, 'kind'> {
  // `reverse` refuses an amount that is present but undefined.
  return Object.fromEntries(Object.entries(input).filter(([, value]) => value !== undefined)) as Omit<T, 'kind'>;
}
