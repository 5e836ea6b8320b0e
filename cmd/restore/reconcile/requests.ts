// Determines which fields an update has set. The log has all settings of the account, but its content hash shows which
// of them the request gave. A replay must not bring back the value of an excluded update through the others.
import { equalBytes } from '#model/bytes.js';
import { encodeAccountOperations, encodeAnnotations, type WireAccountOperation, type WireAnnotations } from '#protocol';
import { type Content, contentDigest } from '../../../rpc/protocol/digests.ts';
import { type Change, type LoggedTransaction, UNKNOWN_ID } from '../source/logged-changes.ts';

const UPDATE_FIELDS = ['status', 'min', 'max', 'metadata'] as const;
const SUBSETS = 2 ** UPDATE_FIELDS.length;
/** Up to this many operations, all subsets of their fields are combined: 4,096 hashes. More must share one subset. */
const COMBINED_CHANGES_MAX = 3;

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
  const updates = changes.filter(({ kind }) => kind === 'update').length;
  const independent = changes.length <= COMBINED_CHANGES_MAX ? updates : Math.min(updates, 1);
  for (let choice = 0; choice < SUBSETS ** independent; choice++) {
    let position = 0;
    yield changes.map((change) => {
      if (change.kind !== 'update') return change;
      const subset = Math.floor(choice / SUBSETS ** (position++ % independent)) % SUBSETS;
      return withFields(change, (at) => (subset & (1 << at)) !== 0);
    });
  }
}

/** The settings after an update, in a form that can be stored. */
export function settingsOf(update: Update): string[] {
  return UPDATE_FIELDS.map((field) => String(update[field]));
}

/** Omits the fields that the update left as they were, so that it does not bring back an excluded value. */
export function narrowed(update: Update, before: readonly string[]): Update {
  const after = settingsOf(update);
  return withFields(update, (at) => after[at] !== before[at]);
}

function withFields(update: Update, isGiven: (at: number) => boolean): Update {
  return { ...update, ...Object.fromEntries(UPDATE_FIELDS.flatMap((field, at) => (isGiven(at) ? [] : [[field, undefined]]))) };
}
