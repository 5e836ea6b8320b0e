// Asks for `--partition` if its default, partition 1, would leave out another partition that is in use. The result of
// one partition would look like that of the whole cluster.
import type { Ledgerline } from '@ledgerline/client';
import { usageError } from '../../shared/exit.ts';

/** These commands address one transaction, so the other partitions have no share in their result. */
const TARGETED_COMMANDS = [
  ...['submit', 'import', 'get', 'accounts open', 'accounts update'],
  ...['transfer', 'reverse', 'hold', 'adjust', 'capture', 'release'],
];
/** These commands cover all partitions unless one is chosen. */
const COVERING_COMMANDS = ['accounts transaction', 'grants revoke'];
/** An earlier run with the same key may have committed in partition 1. */
const KEYED_WRITES = ['accounts close-period', 'grants set'];

/** How the help describes the default of `--partition`, unless that is always partition 1. */
export function describeDefaultPartition(command: string): { readonly defaultDescription?: string } {
  if (TARGETED_COMMANDS.includes(command)) return {};
  return { defaultDescription: COVERING_COMMANDS.includes(command) ? 'all partitions' : '1 if no other is in use' };
}

/** The name of the command, if the user has not chosen its partition. `words` are the raw arguments. */
export function commandWithoutPartition(argv: Readonly<Record<string, unknown>>, words: readonly string[]): string | undefined {
  const command = [argv._].flat().join(' ');
  // The flag of `tail` has no default, because a cursor also selects a partition.
  if (command === 'tail') return argv.partition === undefined && argv.after === undefined ? command : undefined;
  const flags = words.includes('--') ? words.slice(0, words.indexOf('--')) : words;
  const isChosen = flags.some((word) => /^--partition(?:=|$)/.test(word));
  return argv.partition !== undefined && !isChosen && !TARGETED_COMMANDS.includes(command) ? command : undefined;
}

export async function checkNoneOmitted(ledger: Ledgerline, command: string, signal: AbortSignal): Promise<void> {
  if (ledger.partitions === 1 || COVERING_COMMANDS.includes(command)) return;
  const { findPartition, hasAccounts } = await import('@ledgerline/client/internal');
  const others = Array.from({ length: ledger.partitions - 1 }, (_, at) => ledger.accounts({ partition: at + 2 }));
  const omitted = await findPartition(others, async (accounts) => {
    if (command.startsWith('accounts ')) return hasAccounts(accounts, { signal });
    if (command.startsWith('grants ')) return (await accounts.grants({ signal })).length > 0 || hasAccounts(accounts, { signal });
    return (await ledger.committedOffset({ partition: accounts.partition, signal })) > 0;
  });
  if (omitted === undefined) return;
  const keep = KEYED_WRITES.includes(command) ? '. Keep any --key, because an earlier run may have committed in partition 1' : '';
  const hint = `run it with --partition for each of the ${ledger.partitions} partitions${keep}`;
  throw usageError(`${command} covers one partition, and would leave out partition ${omitted}`, hint);
}
