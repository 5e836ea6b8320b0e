// Runs the operations of a replayed transaction through the ordinary rules, and compares their effects with the logged
// ones (docs/internals/restores.md). A pure function, like rules.ts.
import { byteString, equalBytes } from '#model/bytes.js';
import { LINKS, type Movement, type Outcome, type TransactionRef } from '#model/outcome.js';
import type { AccountOperation } from '../vocabulary/accounts.ts';
import { AssertionError } from '../vocabulary/assert.ts';
import type { Replay } from '../vocabulary/types.ts';
import type { Draft } from './draft.ts';
import type { Hold } from './holds.ts';
import { draftOutcome } from './outcome.ts';
import { amountOfShares } from './reversal-rules.ts';
import { declined, type Failure, type OperationOf, type RuleContext } from './rule-context.ts';
import { runOperations } from './rules.ts';

/** Unless the result is `undefined`, the draft must be discarded. */
export function runReplay(operations: readonly AccountOperation[], replay: Replay, context: RuleContext): Failure | undefined {
  try {
    return runAll(operations, replay, context);
  } catch (error) {
    // The rules assert that earlier transactions agree with the state. Those that a client has supplied need not.
    if (error instanceof AssertionError && replay.earlier.size > 0) return 'other-effects';
    throw error;
  }
}

function runAll(operations: readonly AccountOperation[], replay: Replay, context: RuleContext): Failure | undefined {
  const { draft } = context;
  const { outcome, sharedRefunds } = replay;
  for (const [position, operation] of operations.entries()) {
    const failure =
      addExisting(outcome, draft) ??
      (operation.kind === 'reverse' && sharedRefunds.has(position) ? refundShares(operation, context) : run(operation, outcome, context));
    if (failure !== undefined) return typeof failure === 'string' ? failure : { ...failure, leg: draft.legCount };
  }
  return addExisting(outcome, draft) ?? (hasSameEffects(draftOutcome(draft), outcome) ? undefined : 'other-effects');
}

/** Lists the accounts in their logged order, up to the next one that is opened. A `require` logs only its account. */
function addExisting({ accounts }: Outcome, draft: Draft): Failure | undefined {
  for (let position = draft.accounts.length; position < accounts.length; position++) {
    const { id, createdWithAsset } = accounts[position] as Outcome['accounts'][number];
    if (createdWithAsset !== '') break;
    const account = draft.account(id);
    if (account === undefined) return declined('UNKNOWN_ACCOUNT', id);
    if (account.position !== position) return 'other-effects';
  }
  return undefined;
}

function run(operation: AccountOperation, logged: Outcome, context: RuleContext): Failure | undefined {
  const { draft } = context;
  if (operation.kind === 'leg' && operation.amount === 0n) return postNothing(operation, draft);
  if (!('hold' in operation)) return runOperations([operation], context);
  const change = logged.holds[draft.holdChanges?.length ?? 0];
  if (change === undefined) return 'other-effects';
  const { expiresAt } = change;
  const found = draft.hold(byteString(operation.hold.digest));
  const held = found !== undefined && 'id' in found ? found : undefined;
  if (operation.kind === 'release' && change.state === 'expired' && held?.expiresAt !== undefined) return expire(held, draft);
  if (operation.kind === 'capture' && change.state === 'released' && held !== undefined) return releaseEmpty(held, draft);
  const exact =
    operation.kind === 'hold'
      ? { ...operation, expiresAt }
      : operation.kind === 'adjust'
        ? { ...operation, by: change.amount - (held?.amount ?? 0n), expiresAt }
        : operation.kind === 'capture'
          ? { ...operation, excess: operation.excess ?? 'checked' }
          : operation;
  return runOperations([exact], context);
}

/** The old cluster has found the hold due. The clock of this one may be behind. */
function expire(held: Hold, draft: Draft): undefined {
  draft.inheritedTags.add(held.tags);
  draft.changeHold(held, 'expired', 0n);
}

/** The release of an empty hold, followed by a forced leg of nothing, is logged like a late clearing of nothing. */
function releaseEmpty(held: Hold, draft: Draft): undefined {
  draft.inheritedTags.add(held.tags);
  draft.changeHold(held, 'released', 0n);
  draft.post(draft.accountAt(held.from), draft.accountAt(held.to), 0n, { isForced: true });
}

/** Such a leg may come from a capture, which a frozen payer does not prevent. */
function postNothing(leg: OperationOf<'leg'>, draft: Draft): Failure | undefined {
  const [from, to] = [draft.account(leg.from), draft.account(leg.to)];
  if (from === undefined || to === undefined) return declined('UNKNOWN_ACCOUNT', from === undefined ? leg.from : leg.to);
  if (from.settings.asset !== to.settings.asset) return declined('ASSET_MISMATCH', from.id);
  draft.post(from, to, 0n, { isForced: leg.force });
  return undefined;
}

/** A refund by `amount` logs its shares, from which later ones are rounded. */
function refundShares(operation: OperationOf<'reverse'>, context: RuleContext): Failure | undefined {
  const amount = amountOfShares(operation, context);
  if (typeof amount !== 'bigint') return amount;
  return amount === 0n ? 'other-effects' : runOperations([{ ...operation, amounts: undefined, amount }], context);
}

/** Balances and offsets may differ. Cluster format 2 has logged no links. */
function hasSameEffects(now: Outcome, logged: Outcome): boolean {
  const hasLinks = LINKS.some((link) => logged[link].length > 0);
  return (
    areEqual(now.accounts, logged.accounts, (a, b) => a.id === b.id && a.createdWithAsset === b.createdWithAsset) &&
    areEqual(now.legs, logged.legs, (a, b) => isSameMovement(a, b) && a.isForced === b.isForced && a.original?.leg === b.original?.leg) &&
    areEqual(
      now.holds,
      logged.holds,
      (a, b) => isSameMovement(a, b) && a.id === b.id && a.state === b.state && a.expiresAt === b.expiresAt,
    ) &&
    (!hasLinks || LINKS.every((link) => areEqual(now[link], logged[link], isSameKey)))
  );
}

function areEqual<T>(first: readonly T[], second: readonly T[], isSame: (first: T, second: T) => boolean): boolean {
  return first.length === second.length && first.every((item, at) => isSame(item, second[at] as T));
}

function isSameMovement(first: Movement, second: Movement): boolean {
  return first.from === second.from && first.to === second.to && first.amount === second.amount;
}

function isSameKey({ key: first }: TransactionRef, { key: second }: TransactionRef): boolean {
  return first !== undefined && first.kind === second?.kind && equalBytes(first.bytes, second.bytes);
}
