// Invariants that must hold after every account transaction, independently of the rules. They catch bugs that the model
// and the implementation share.
import { type Account, availableOf, type Books, balanceOf, COUNTER_MAX, type Operation, totalsOf } from './account-books.ts';

/** Describes the first invariant that the step from `before` to `after` breaks. */
export function brokenInvariant(before: Books, after: Books, operations: readonly Operation[]): string | undefined {
  for (const [asset, { balance }] of Object.entries(totalsOf(after))) if (balance !== 0n) return `${asset} is out of balance by ${balance}`;
  const open = [...after.holds.values()].filter(({ state }) => state === 'open');
  for (const account of after.accounts.values()) {
    const { id, debits, credits, heldDebits, heldCredits, min, max } = account;
    const earlier = before.accounts.get(id);
    if (earlier === account) continue;
    const held = (side: 'from' | 'to') => open.reduce((sum, hold) => sum + (hold[side] === id ? hold.amount : 0n), 0n);
    if (heldDebits !== held('from') || heldCredits !== held('to')) return `the held amounts of ${id} are not those of its open holds`;
    if (debits + heldDebits > COUNTER_MAX || credits + heldCredits > COUNTER_MAX) return `a counter of ${id} overflows`;
    if (earlier === undefined) continue;
    if (debits < earlier.debits || credits < earlier.credits) return `a posted counter of ${id} decreases`;
    // A new limit may leave an account beyond it. After that, it may only move toward the limit.
    if (operations.some((operation) => operation.kind === 'update' && operation.id === id)) continue;
    if (operations.some((operation) => isForcedOn(id, operation))) continue;
    if (min !== null && availableOf(account) < min && availableOf(account) < availableOf(earlier)) return `${id} falls below its min`;
    if (max !== null && highestOf(account) > max && highestOf(account) > highestOf(earlier)) return `${id} rises above its max`;
  }
  return undefined;
}

function isForcedOn(id: string, operation: Operation): boolean {
  if (operation.kind === 'leg') return operation.force === true && (operation.from === id || operation.to === id);
  return operation.kind === 'reverse' && operation.force === true;
}

/** The balance if all holds to the account are captured. */
function highestOf(account: Account): bigint {
  return balanceOf(account) + account.heldCredits;
}
