// Reports to an installer whether a webhook or a publisher would refuse its filters after a restart. Only the ledger
// can decide that, because a name may contain a `*`, and a grant may hide a field. It reads as the feed.
import { parseArgs } from 'node:util';
import { Ledgerline, LedgerlineError, type TailOptions } from '@ledgerline/client';
import { isUnmatchable } from '@ledgerline/client/internal';
import { checkTypes, FILTER_HINT } from '../../feeds/delivery/delivery.ts';
import type { InstalledFeed } from '../../install/installed-feed.ts';
import { CommandError, usageError } from '../../shared/exit.ts';
import type { WorkContext } from '../../shared/progress.ts';
import { parsePartition, parseTags } from '../common/flags.ts';

const CALL_MS = 5_000;
/** The search of the log for a type has no deadline of its own. */
const CHECK_MS = 60_000;

/** Returns a usage error, if any. A feed that cannot be checked has none, because the installation may repair it. */
export async function filterRefusal(
  { name, args, url, tls }: InstalledFeed,
  context: Pick<WorkContext, 'signal' | 'note'>,
): Promise<CommandError | undefined> {
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(CHECK_MS)]);
  try {
    const { partitions, ...filter } = filtersIn(args);
    await using ledger = await Ledgerline.connect(url, { tls, signal, deadlineMs: CALL_MS, defaultDeadlineMs: CALL_MS });
    const followed = partitions ?? Array.from({ length: ledger.partitions }, (_, at) => at + 1);
    for (const partition of followed) await readLast(ledger, { partition, ...filter, signal });
    await checkTypes({ ledger, signal }, followed[0] ?? 1, filter.types);
    return undefined;
  } catch (error) {
    if (isUnmatchable(error))
      return usageError(
        `${name} would stop at its next start: ${error.message}`,
        `nothing was changed. In its \`args\`, ${FILTER_HINT}. If it has run with them, it has skipped events, and then needs a \`move\`: docs/feeds.md#changing-the-filters-or-the-caller`,
      );
    if (context.signal.aborted || !(error instanceof CommandError || LedgerlineError.is(error))) throw error;
    context.note(`cannot check the filters of ${name}: ${error.message}`);
    return undefined;
  }
}

/** A tail checks its filter first, and compares it with the grant once a node responds. */
async function readLast(ledger: Ledgerline, options: TailOptions): Promise<void> {
  const to = await ledger.committedOffset({ partition: options.partition, signal: options.signal });
  try {
    for await (const _ of ledger.tail({ ...options, from: Math.max(1, to), to }));
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
  }
}

/** Ignores all other flags. Throws a usage error. */
function filtersIn(args: readonly string[]) {
  const valuesOf = (...names: string[]): string[] | undefined => {
    const options = Object.fromEntries(names.map((name) => [name, { type: 'string', multiple: true } as const]));
    const { values } = parseArgs({ args: [...args], options, strict: false });
    const found = names.flatMap((name) => values[name] ?? []).map(String);
    return found.length === 0 ? undefined : found;
  };
  return {
    types: valuesOf('type'),
    accounts: valuesOf('account'),
    accountPrefixes: valuesOf('account-prefix', 'accountPrefix'),
    tags: parseTags(valuesOf('tag')),
    callers: valuesOf('caller'),
    partitions: valuesOf('partition')?.map(parsePartition),
  };
}
