// Determines which fields an update has set. The log has all settings of the account, but its content hash shows which
// of them the request gave. A replay must not bring back the value of an excluded update through the others.
import { budgetText } from '#model/budget.js';
import { equalBytes } from '#model/bytes.js';
import { encodeAccountOperations, encodeAnnotations, type WireAccountOperation, type WireAnnotations } from '#protocol';
import { type Content, contentDigest } from '../../../rpc/protocol/digests.ts';
import { type Change, type LoggedTransaction, UNKNOWN_ID } from '../source/logged-changes.ts';

/** The updates of most accounts have only the first `PLAIN_FIELDS`. */
const UPDATE_FIELDS = ['status', 'min', 'max', 'metadata', 'budget', 'budgetGroups'] as const;
const PLAIN_FIELDS = 4;
/** The subsets of the operations are combined if that takes at most 2^12 hashes. Otherwise they must share one. */
const COMBINED_FIELDS_MAX = 12;

type Update = Extract<Change, { readonly kind: 'update' }>;

/** The content hash that the transaction would have with these operations. */
export function digestWith(
  transaction: { readonly fields: Content; readonly outcome: WireAnnotations },
  operations: readonly WireAccountOperation[],
): Uint8Array {
  const annotations = encodeAnnotations(transaction.outcome);
  const encoded = encodeAccountOperations(operations);
  const bytes = annotations === '' ? encoded : Buffer.concat([encoded, Buffer.from(annotations, 'latin1')]);
  return contentDigest(transaction.fields, { bytes, legs: undefined, restAt: 0, restEnd: bytes.length });
}

/** The operations that were sent, unless the request had more than the log shows, such as a condition. */
export function originalOperations(transaction: LoggedTransaction): readonly Change[] | undefined {
  if (transaction.row.keyKind === 'generated') return undefined;
  for (const operations of candidates({ ...transaction, changes: withLikelyIds(transaction) }))
    if (operations.length > 0 && equalBytes(digestWith(transaction, operations), transaction.row.content)) return operations;
  return undefined;
}

export function hasUnknownAccount({ changes }: LoggedTransaction): boolean {
  return changes.some((change) => change.kind === 'update' && change.id === UNKNOWN_ID);
}

/** Each change usually names the next account of the outcome. */
function withLikelyIds({ changes, outcome }: LoggedTransaction): Change[] {
  return changes.map((change, at) =>
    change.kind === 'update' && change.id === UNKNOWN_ID ? { ...change, id: outcome.accounts[at]?.id ?? UNKNOWN_ID } : change,
  );
}

function* candidates({ changes }: LoggedTransaction): Generator<readonly Change[], void, undefined> {
  const updates = changes.filter((change) => change.kind === 'update');
  const fields = updates.some(({ budget }) => budget !== undefined) ? UPDATE_FIELDS.length : PLAIN_FIELDS;
  const subsets = 2 ** fields;
  const independent = changes.length * fields <= COMBINED_FIELDS_MAX ? updates.length : Math.min(updates.length, 1);
  for (let choice = 0; choice < subsets ** independent; choice++) {
    let position = 0;
    yield changes.map((change) => {
      if (change.kind !== 'update') return change;
      const subset = Math.floor(choice / subsets ** (position++ % independent)) % subsets;
      return withFields(change, (at) => (subset & (1 << at)) !== 0);
    });
  }
}

/** The settings after an update, in a form that can be stored. */
export function settingsOf(update: Update): string[] {
  const texts = { ...update, budget: budgetText(update.budget ?? null), budgetGroups: JSON.stringify(update.budgetGroups ?? []) };
  return UPDATE_FIELDS.map((field) => String(texts[field]));
}

/** Omits the fields that the update left as they were, so that it does not bring back an excluded value. */
export function narrowed(update: Update, before: readonly string[]): Update {
  const after = settingsOf(update);
  return withFields(update, (at) => after[at] !== before[at]);
}

function withFields(update: Update, isGiven: (at: number) => boolean): Update {
  return { ...update, ...Object.fromEntries(UPDATE_FIELDS.flatMap((field, at) => (isGiven(at) ? [] : [[field, undefined]]))) };
}
