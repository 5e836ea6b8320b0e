// What must be equal in two transactions for one to count as the other. It omits everything that a resubmission may
// change: offsets, timestamps, balances, account numbers, locks and the caller.
import { hash } from 'node:crypto';
import type { Movement } from '#model/outcome.js';
import { TransferRow } from '#model/transfer-row.js';
import { asBuffer, TRANSFER_TYPE } from '#protocol';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { LoggedTransaction } from '../source/logged-changes.ts';
import { digestWith } from './requests.ts';

/** 132 bits in base64. */
const DIGEST_CHARACTERS = 22;
/** Hashing a simple transfer takes longer than storing it. Spaces separate the fields of the index. */
const UNHASHED_CHARACTERS_MAX = 128;
/** The row of a plain transfer has no content hash, because its leg is its whole request. */
const PLAIN = '';
const PLAIN_REQUEST = {
  fields: { type: TRANSFER_TYPE, header: 0, data: new Uint8Array(0), deltaBytes: new Uint8Array(0) },
  outcome: { effectiveAt: undefined, tags: '' },
};

/**
 * Identifies the request. The log has no hash for a generated key, so its logged content and changes serve instead,
 * without the value date, which a replay may have added.
 */
export function contentOf(transaction: LoggedTransaction): string {
  const { row, fields, outcome, changes } = transaction;
  if (row instanceof TransferRow && row.isPlain) return PLAIN;
  return base64(
    row.keyKind === 'named' ? row.content : digestWith({ fields, outcome: { effectiveAt: undefined, tags: outcome.tags } }, changes),
  );
}

/** Compares with the `contentOf` a transaction that has the same `amountsOf`. */
export function hasContent(transaction: LoggedTransaction, other: string): boolean {
  const own = contentOf(transaction);
  if (own === other) return true;
  if (own !== PLAIN && other !== PLAIN) return false;
  // The same request has a hash in cluster format 2, after a replay, and if a balance is too large for a transfer row.
  return base64(plainDigestOf(transaction)) === (own === PLAIN ? other : own);
}

/** The content hash of a plain transfer with these legs. */
export function plainDigestOf(transaction: LoggedTransaction): Uint8Array {
  const legs = transaction.outcome.legs.map((leg) => {
    const { from, to, amount } = withIds(leg, transaction);
    return { kind: 'leg', from, to, amount } as const;
  });
  return digestWith(PLAIN_REQUEST, legs);
}

/**
 * Identifies the legs, and what each hold reserves afterwards. How a hold ended and when it expires do not count: the
 * pause turns a late clearing into a capture, and a resubmission restarts `expiresInMs`.
 */
export function amountsOf(transaction: LoggedTransaction): string {
  const { legs, holds } = transaction.outcome;
  const textOf = (movement: Movement): string => {
    const { from, to, amount } = withIds(movement, transaction);
    return `${from.length}:${from}${to.length}:${to}${amount};`;
  };
  const reserved =
    holds.length === 0 ? '' : JSON.stringify([...new Map(holds.map((hold) => [hold.id, hold.state === 'open' && textOf(hold)]))]);
  const text = legs.map(textOf).join('') + reserved;
  // Such a text is empty or has a colon, so it never equals a digest.
  const isShort = text.length <= UNHASHED_CHARACTERS_MAX && !text.includes(' ');
  return isShort ? text : hash('sha256', text, 'base64').slice(0, DIGEST_CHARACTERS);
}

/** Identifies the legs alone. */
export function legsOf(transaction: LoggedTransaction): string {
  return amountsOf({ ...transaction, outcome: { ...transaction.outcome, holds: [] } });
}

function withIds(
  { from, to, amount }: Movement,
  { outcome: { accounts } }: LoggedTransaction,
): { from: string; to: string; amount: bigint } {
  return { from: defined(accounts[from], 'a payer').id, to: defined(accounts[to], 'a payee').id, amount };
}

function base64(digest: Uint8Array): string {
  return asBuffer(digest).toString('base64');
}
