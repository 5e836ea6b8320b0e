// Names the partitions that a command left out because `--partition` defaults to 1. Without that warning, the result of
// one partition looks like that of the whole cluster.
import { CommandError, EXIT } from '../../shared/exit.ts';
import type { Renderer } from './render.ts';

/** These commands address one transaction, so the other partitions have no share in their result. */
const TARGETED_COMMANDS = [
  ...['submit', 'import', 'get', 'accounts open', 'accounts update'],
  ...['transfer', 'reverse', 'hold', 'adjust', 'capture', 'release'],
];

/** Whether a command covers only partition 1, although the user has not chosen it. `words` are the raw arguments. */
export function omitsPartitions(argv: Readonly<Record<string, unknown>>, words: readonly string[]): boolean {
  const command = [argv._].flat().join(' ');
  // The flag of `tail` has no default, because a cursor also selects a partition.
  if (command === 'tail') return argv.partition === undefined && argv.after === undefined;
  const flags = words.includes('--') ? words.slice(0, words.indexOf('--')) : words;
  const isChosen = flags.some((word) => /^--partition(?:=|$)/.test(word));
  return argv.partition !== undefined && !isChosen && !TARGETED_COMMANDS.includes(command);
}

/** Runs a command, and warns after its output, or before it if the output is endless. */
export async function namingOmitted<T>(
  run: () => Promise<T>,
  { render, partitions, isEndless }: { readonly render: Renderer; readonly partitions: number; readonly isEndless: boolean },
): Promise<T> {
  const text = omittedText(partitions);
  if (isEndless) render.note(`warning: ${text}`);
  try {
    const result = await run();
    if (!isEndless) render.note(`warning: ${text}`);
    return result;
  } catch (error) {
    // What was not found may be in another partition. Programs parse stderr as one error, so no line is added.
    if (error instanceof CommandError && error.exit !== EXIT.usage) error.message += ` (${text})`;
    throw error;
  }
}

/** For a cluster of at least two partitions. */
export function omittedText(partitions: number): string {
  const omitted = partitions === 2 ? 'partition 2' : `partitions 2 ${partitions === 3 ? 'and' : 'to'} ${partitions}`;
  return `this command covers only partition 1, and leaves out ${omitted}: run it with --partition for each`;
}
