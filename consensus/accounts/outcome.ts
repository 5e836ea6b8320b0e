// What a leader creates itself: the outcome of account operations, and the transactions that record a decline or an
// expiry.

import { type ByteWriter, byteString } from '#model/bytes.js';
import { emptyOutcome, LINKS, type Outcome, type OutcomeLeg } from '#model/outcome.js';
import { textBytes, writeHeader, writeText } from '#model/protobuf-fields.js';
import { ACCOUNT_STATUSES } from '../vocabulary/accounts.ts';
import type { Key } from '../vocabulary/types.ts';
import type { Draft } from './draft.ts';

export const VOID_TYPE = 'ledgerline.void';
export const EXPIRY_TYPE = 'ledgerline.account.expire';

/** The outcome of an accepted request, without its caller, value date and tags. */
export function draftOutcome(draft: Draft): Outcome {
  const { accounts, mutations, holdChanges, changes, links, closedBefore } = draft;
  const outcome = emptyOutcome();
  outcome.accounts = accounts.map(({ id, debits, credits, isCreated, settings }) => ({
    id,
    balance: credits - debits,
    createdWithAsset: isCreated ? settings.asset : '',
  }));
  const legs: OutcomeLeg[] = [];
  for (const leg of mutations) {
    if (leg.kind !== 'leg') continue;
    const { fromPosition: from, toPosition: to, amount, isForced = false, original } = leg;
    legs.push(original === undefined ? { from, to, amount, isForced } : { from, to, amount, isForced, original });
  }
  outcome.legs = legs;
  if (holdChanges !== undefined) outcome.holds = holdChanges;
  if (changes !== undefined) {
    outcome.changed = Array.from(changes, ({ id, settings: { asset, min, max, status, metadata, budgets } }) => ({
      id,
      asset,
      min: `${min ?? ''}`,
      max: `${max ?? ''}`,
      status: ACCOUNT_STATUSES.indexOf(status),
      metadata,
      ...(budgets.budget && { budget: budgets.budget }),
      ...(budgets.groups.length > 0 && { budgetGroups: budgets.groups.map(({ account }) => draft.idOf(account)) }),
    }));
  }
  if (links !== undefined) for (const link of LINKS) outcome[link] = Array.from(links[link] ?? [], ([offset, key]) => ({ key, offset }));
  outcome.closedBefore = closedBefore;
  return outcome;
}

/** Writes a `Transaction` with only a type and a key, preceded by its tag and length. */
export function writeBareTransaction(writer: ByteWriter, type: string, keyKind: Key['kind'], keyBytes: Uint8Array): void {
  const key = byteString(keyBytes);
  writeHeader(writer, 15, textBytes(type) + textBytes(key));
  writeText(writer, 1, type);
  writeText(writer, keyKind === 'generated' ? 4 : 5, key);
}
