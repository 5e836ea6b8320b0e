// What a scoped caller may write. `checkRequest` checks what a request names, before its key is looked up.
// `checkEffects` then checks the accounts behind its holds and reversals, and `checkOutcome` does so for a duplicate.
// Each returns the first violation as a message. A message names no account, key or hold that the request does not.

import { textOf } from '#model/bytes.js';
import type { Outcome, TransactionKey } from '#model/outcome.js';
import type { TransferRequest } from '#model/request-columns.js';
import { type AccountOperation, type ByteString, isForced, type Right, setsLimits } from '../vocabulary/accounts.ts';
import { legsIn } from '../vocabulary/effects.ts';
import type { Refusal, Submission } from '../vocabulary/types.ts';
import type { Grant } from './grant.ts';
import { lastKnownState } from './hold-rules.ts';
import { LOOKUP_NEEDED, type OperationOf, type RuleContext, type Undecided } from './rule-context.ts';

export type Violation = string | undefined;

interface Movement {
  readonly from: ByteString;
  readonly to: ByteString;
  readonly force?: boolean | undefined;
}

/** The postings of originals that the check of one request may read. Reversals of that size exceed their limit. */
const ORIGINAL_POSTINGS_MAX = 64 * 1024;

const needsAdmin = ({ kind }: AccountOperation): Violation => `\`${kind}\` needs the role admin`;
const namesHold = ({ hold }: { readonly hold: { readonly id: ByteString } }, grant: Grant): Violation => checkHoldId(grant, hold.id);
const managesAccount = (operation: OperationOf<'open' | 'update'>, grant: Grant): Violation =>
  checkRight(grant, 'manage', operation.id) ?? (setsLimits(operation) ? checkRight(grant, 'force', operation.id) : undefined);
const movesMoney = (operation: OperationOf<'leg' | 'hold'>, grant: Grant): Violation =>
  checkMovement(grant, operation) ?? (operation.upTo ? checkRight(grant, 'read', operation.from) : undefined);

/** What a scoped caller needs for each operation. A new operation does not compile without an entry. */
export const SCOPED_OPERATIONS: { readonly [Kind in AccountOperation['kind']]: (operation: OperationOf<Kind>, grant: Grant) => Violation } =
  {
    leg: movesMoney,
    hold: (operation, grant) => namesHold(operation, grant) ?? movesMoney(operation, grant),
    adjust: namesHold,
    capture: namesHold,
    release: namesHold,
    reverse: ({ of }, grant) => checkKey(grant, of, '`of`'),
    open: managesAccount,
    update: managesAccount,
    require: ({ account }, grant) => checkRight(grant, 'read', account),
    closePeriod: needsAdmin,
    grant: needsAdmin,
    revoke: needsAdmin,
    expire: () => 'only the leader expires a hold',
  };

/** Without a `violation`, the caller has no grant. Use `noGrant` instead where the partition is known. */
export function forbidden(scope: ByteString, violation = 'it has no grant'): Refusal {
  const detail = `the scoped caller '${textOf(scope)}' is refused: ${violation}`;
  return { kind: 'refused', code: 'FORBIDDEN', outcome: 'none', denial: 'scope', detail };
}

export function noGrant(scope: ByteString, partition: number): Refusal {
  return forbidden(scope, `it has no grant in partition ${partition}: set one with \`ledgerline grants set --partition ${partition}\``);
}

export function checkRequest(grant: Grant, submission: Submission): Violation {
  const { key, accounts, keyBytes } = submission;
  if (submission.isVoid && keyBytes !== undefined) return checkKey(grant, { kind: key.kind, bytes: keyBytes });
  if (submission.locks.length > 0 || submission.hasDeltas || submission.pipelining !== undefined)
    return 'locks and the key-value state need the role writer';
  if (accounts === undefined || accounts.operations.length === 0) return 'a transaction without account operations needs the role writer';
  const isExempt = key.kind === 'generated' && accounts.operations.every(({ kind }) => kind === 'open');
  let violation = isExempt ? undefined : checkKey(grant, { kind: key.kind, bytes: accounts.keyBytes });
  for (const operation of accounts.operations) violation ??= SCOPED_OPERATIONS[operation.kind](operation as never, grant);
  return violation;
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

/**
 * Runs before the rules, so that no decline precedes a violation. It adds accounts to the draft, which must then be
 * discarded. It skips a hold or an original that is unknown or compacted, because the rules cannot post against those.
 */
export function checkEffects(
  grant: Grant,
  operations: readonly AccountOperation[],
  context: RuleContext,
): { violation: string } | Undecided | undefined {
  const { draft } = context;
  const placed = new Map<ByteString, Movement>();
  const maxima = new Map<ByteString, bigint | null>();
  const maxOf = (id: ByteString) => (maxima.has(id) ? maxima.get(id) : draft.account(id)?.settings.max);
  let isLookupNeeded = false;
  for (const operation of operations) {
    if (operation.kind === 'open' && maxOf(operation.id) === undefined) maxima.set(operation.id, operation.max);
    if (operation.kind === 'update' && operation.max !== undefined) maxima.set(operation.id, operation.max);
    if (operation.kind === 'hold' && !placed.has(operation.hold.id)) placed.set(operation.hold.id, operation);
    const violation =
      'to' in operation && operation.upTo && typeof maxOf(operation.to) === 'bigint' && checkRight(grant, 'read', operation.to);
    if (violation) return { violation };
    const movements = movementsBehind(operation, context, placed);
    // The remaining operations are still visited, so that their lookups share one round.
    if (movements === LOOKUP_NEEDED) isLookupNeeded = true;
    else if (typeof movements === 'string') return movements;
    else {
      const subject = operation.kind === 'reverse' ? 'the reversal' : 'the hold';
      for (const { from, to } of movements) {
        const found = checkMovement(grant, { from, to, force: isForced(operation) }, subject);
        if (found !== undefined) return { violation: found };
      }
    }
  }
  return isLookupNeeded ? LOOKUP_NEEDED : checkHoldCount(grant, operations, context);
}

/**
 * Every hold that the request names has the caller's prefix. A release or a final capture either ends an open hold or
 * is declined. A forced capture does not count, because it also succeeds on a hold that has already ended.
 */
function checkHoldCount(grant: Grant, operations: readonly AccountOperation[], { draft }: RuleContext): { violation: string } | undefined {
  const { keyPrefix, holdsMax } = grant.fields;
  if (holdsMax === undefined) return undefined;
  let added = 0;
  for (const operation of operations) {
    if (operation.kind === 'release' || (operation.kind === 'capture' && !operation.keepRest && !isForced(operation))) added--;
    if (operation.kind !== 'hold' || draft.openHoldCount(keyPrefix) + ++added <= holdsMax) continue;
    const limit = `its \`holdsMax\` allows ${holdsMax} open holds with the prefix ${quoted(keyPrefix)}`;
    return { violation: `${limit}: capture or release one, then retry with the same key` };
  }
  return undefined;
}

/** `placed` has the holds that the request itself places. */
function movementsBehind(
  operation: AccountOperation,
  context: RuleContext,
  placed: ReadonlyMap<ByteString, Movement>,
): Movement[] | Undecided {
  const { draft, lookups } = context;
  const between = (from: number, to: number): Movement => ({ from: draft.accountAt(from).id, to: draft.accountAt(to).id });
  if (operation.kind === 'reverse') {
    if (draft.postingsRead > ORIGINAL_POSTINGS_MAX) return 'too-large';
    const offset = lookups.offsetOf(operation.of);
    const postings = typeof offset === 'number' ? lookups.postingsAt(offset) : offset;
    if (postings === undefined || postings === 'compacted') return [];
    if (typeof postings === 'string') return postings;
    draft.postingsRead += postings.length;
    return legsIn(postings).map(({ from, to }) => between(to, from));
  }
  if (!('hold' in operation) || operation.kind === 'hold') return [];
  const hold = lastKnownState(operation.hold, context);
  if (hold === 'hold-compacted') return [];
  if (hold !== undefined) return typeof hold === 'string' ? hold : [between(hold.from, hold.to)];
  const placement = placed.get(operation.hold.id);
  return placement === undefined ? [] : [placement];
}

/** Whether the caller could post the legs and change the holds of a committed transaction now. */
export function checkOutcome(grant: Grant, { accounts, legs, holds }: Outcome): Violation {
  let violation: Violation;
  for (const movement of [...legs, ...holds]) {
    const [from = '', to = ''] = [accounts[movement.from]?.id, accounts[movement.to]?.id];
    const force = 'isForced' in movement && movement.isForced;
    violation ??= checkMovement(grant, { from, to, force }, 'the committed transaction with this key');
  }
  return violation;
}

/** With a `subject`, the request does not name the accounts. */
export function checkMovement(grant: Grant, { from, to, force }: Movement, subject?: string): Violation {
  const debited = subject && `an account that ${subject} debits`;
  return (
    checkRight(grant, 'debit', from, debited) ??
    checkRight(grant, 'credit', to, subject && `an account that ${subject} credits`) ??
    (force ? checkRight(grant, 'force', from, debited) : undefined)
  );
}

export function checkRight(grant: Grant, right: Right, account: ByteString, described?: string): Violation {
  return grant.allows(right, account) ? undefined : `it lacks the right \`${right}\` on ${described ?? `account ${quoted(account)}`}`;
}

export function checkKey(grant: Grant, { kind, bytes }: TransactionKey, name = 'the idempotency key'): Violation {
  return kind === 'named' && grant.owns(bytes) ? undefined : withoutPrefix(grant, name);
}

export function checkHoldId(grant: Grant, id: ByteString): Violation {
  return grant.owns(id) ? undefined : withoutPrefix(grant, 'the id of the hold');
}

function withoutPrefix({ fields }: Grant, name: string): string {
  if (fields.keyPrefix === '') return 'its grant has no `keyPrefix`, so it owns no key or hold, and cannot write';
  return `${name} must begin with its \`keyPrefix\`, ${quoted(fields.keyPrefix)}`;
}

function quoted(text: ByteString): string {
  return JSON.stringify(textOf(text));
}
