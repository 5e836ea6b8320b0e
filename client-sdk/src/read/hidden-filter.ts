// Refuses a filter that tests a field which the caller's grant hides. Such a tail would skip every payment.
import type { TailFilter } from '../api/api-tail.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { DoubtfulValue } from '../input/literal-wildcards.ts';
import { unmatchable } from './literal-names.ts';
import { hiddenCondition, type ReadGrant, type ReadRights } from './read-rights.ts';

/**
 * Returns the listener for the rights of one tail. It throws INVALID for the first rights, and FORBIDDEN if the grant
 * changes later. No batch that those rights have selected is delivered.
 */
export function hiddenFilterGuard(filter: TailFilter, partition: number): (rights: ReadRights) => void {
  let reports = 0;
  return ({ name, grant }) => {
    reports++;
    const problem = grant && problemOf(grant, filter);
    if (problem === undefined) return;
    const message = `the filter can never match, because the grant of '${name}' in partition ${partition} ${problem}`;
    if (reports === 1) throw unmatchable(message);
    throw new LedgerlineError('FORBIDDEN', message, { denial: 'scope', hint: 'restore the grant, and start again' });
  };
}

/** Without `readKeys`, other `callers` match only if they share the key prefix. */
export function hiddenCallers({ grant, name }: ReadRights, callers: readonly string[], partition: number): readonly DoubtfulValue[] {
  if (grant === undefined || grant.keyPrefix === '' || grant.readKeys.length > 0) return [];
  const reason = `the grant of '${name}' in partition ${partition} hides the caller of a key that does not begin with '${grant.keyPrefix}'`;
  return [
    { problem: `\`callers\` cannot match, because ${reason}: add the key prefixes of the senders to \`readKeys\``, condition: { callers } },
  ];
}

function problemOf(grant: ReadGrant, filter: TailFilter): string | undefined {
  if (grant.keyPrefix !== '') return undefined;
  if (filter.lockPrefixes !== undefined) return 'hides all locks: filter by `accounts` instead of `lockPrefixes`';
  if (grant.readKeys.length > 0) return undefined;
  if (grant.read.length === 0) return 'shows no transaction: add `read` or `readKeys`';
  const hidden = hiddenCondition(grant, filter);
  return hidden && `hides ${hidden}: add the key prefixes of the senders to \`readKeys\`, or a tag to \`readTags\``;
}
