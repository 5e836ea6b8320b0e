// The rules of reversals.
import { legsIn, tagsIn } from '../vocabulary/effects.ts';
import { checkKey, type Movement, movementBetween } from './grant-checks.ts';
import { checkMovement } from './movement-checks.ts';
import { NO_RIGHT, type OperationRules, type ProbeContext } from './operation-rules.ts';
import { declined, type Failure, LOOKUP_NEEDED, type OperationOf, type RuleContext, type Undecided } from './rule-context.ts';

/** The postings of originals that the check of one request may read. Reversals of that size exceed their limit. */
const ORIGINAL_POSTINGS_MAX = 64 * 1024;

export const REVERSE: OperationRules<'reverse'> = {
  run: reverse,
  rights: { of: ({ of }, grant) => checkKey(grant, of, '`of`'), force: NO_RIGHT },
  indirect: { subject: 'the reversal', movements },
  probe,
};

function reverse(operation: OperationOf<'reverse'>, { draft, lookups, grant }: RuleContext): Failure | undefined {
  const offset = lookups.offsetOf(operation.of);
  if (typeof offset !== 'number') return offset ?? declined('UNKNOWN_TRANSFER');
  const isReversed = draft.isReversalPending(offset) || lookups.isReversed(offset);
  if (isReversed === LOOKUP_NEEDED) return isReversed;
  const postings = lookups.postingsAt(offset);
  // A decline lacks its details rather than wait for history that is unreadable.
  if (typeof postings === 'string') return isReversed && postings !== LOOKUP_NEEDED ? declined('ALREADY_REVERSED') : postings;
  draft.postingsRead += postings.length;
  draft.inheritedTags.add(tagsIn(postings));
  const legs = legsIn(postings);
  if (legs.every(({ isReversal }) => isReversal)) return declined('UNKNOWN_TRANSFER');
  for (const [leg, { amount, ...original }] of legs.toReversed().entries()) {
    const from = draft.accountAt(original.to);
    const to = draft.accountAt(original.from);
    draft.attempts.push({ from: from.id, to: to.id, amount });
    const failure = isReversed ? declined('ALREADY_REVERSED') : checkMovement(from, to, amount, { force: operation.force, grant });
    if (failure !== undefined) return { ...failure, leg };
    draft.post(from, to, amount, { isReversal: true, isForced: operation.force });
  }
  draft.markReversed(offset, operation.of);
  return undefined;
}

function movements(operation: OperationOf<'reverse'>, { draft, lookups }: RuleContext): Movement[] | Undecided {
  if (draft.postingsRead > ORIGINAL_POSTINGS_MAX) return 'too-large';
  const offset = lookups.offsetOf(operation.of);
  const postings = typeof offset === 'number' ? lookups.postingsAt(offset) : offset;
  if (postings === undefined || postings === 'compacted') return [];
  if (typeof postings === 'string') return postings;
  draft.postingsRead += postings.length;
  return legsIn(postings).map(({ from, to }) => movementBetween(draft, { from: to, to: from }));
}

function probe(operation: OperationOf<'reverse'>, { lookups }: ProbeContext): void {
  const offset = lookups.offsetOf(operation.of);
  if (typeof offset !== 'number') return;
  lookups.isReversed(offset);
  lookups.probePostings(offset);
}
