// Reports a filter that tests a field which the caller's grant hides. Such a tail would skip every payment.
import type { TailFilter } from '../api/api-tail.ts';
import type { Guards } from '../input/guards.ts';
import { FILTER_WARNING } from '../input/literal-wildcards.ts';
import { hiddenCondition, type ReadGrant, type ReadRights } from './read-rights.ts';

/**
 * Returns the listener for the rights of one tail. At level 2, it throws INVALID for the first rights. Later ones only
 * cause a warning, because views and consumers handle a change of rights at its position in the log.
 */
export function hiddenFilterGuard(guards: Guards, filter: TailFilter, partition: number): (rights: ReadRights) => void {
  let reports = 0;
  return ({ name, grant }) => {
    reports++;
    if (grant === undefined) return;
    const owner = `the grant of '${name}' in partition ${partition}`;
    const problem = problemOf(grant, filter);
    if (problem !== undefined) {
      const message = `the filter can never match, because ${owner} ${problem}`;
      if (reports === 1) guards.reportAtLevel2(FILTER_WARNING, message, message);
      else guards.warn(FILTER_WARNING, message, message);
    } else if (grant.readKeys.length === 0 && filter.callers?.includes(name) === false) {
      // This is not refused, because another caller may share the key prefix.
      const message = `\`callers\` matches only keys that begin with '${grant.keyPrefix}', because ${owner} hides all other callers`;
      guards.warn(FILTER_WARNING, message, `${message}: add their key prefixes to \`readKeys\``);
    }
  };
}

function problemOf(grant: ReadGrant, filter: TailFilter): string | undefined {
  if (grant.keyPrefix !== '') return undefined;
  if (filter.lockPrefixes !== undefined) return 'hides all locks: filter by `accounts` instead of `lockPrefixes`';
  if (grant.readKeys.length > 0) return undefined;
  if (grant.read.length === 0) return 'shows no transaction: add `read` or `readKeys`';
  const hidden = hiddenCondition(grant, filter);
  return hidden && `hides ${hidden}: add the key prefixes of the senders to \`readKeys\`, or a tag to \`readTags\``;
}
