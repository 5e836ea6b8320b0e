// Makes the commands in hints address what the running command addressed: the same cluster, with the same certificates,
// and the same partition. Without that, a pasted command would silently use the defaults.
import { resolve } from 'node:path';
import type { ClientFlags } from './client-settings.ts';
import { pathOf } from './paths.ts';
import { redacted } from './redact.ts';
import { shellLine } from './shell.ts';

/** A complete client command in a message, with its arguments. Mentions such as `members replace ID` do not match. */
const CLIENT_COMMAND =
  /\bledgerline (status|members list|snapshot (?:list|now)|state range|get \d+|tail(?= --from))(?: (?:-f\b|-o json|--check|--(?:from|partition|node) [\w.-]*\w))*/g;
const OF_ALL_PARTITIONS = ['status', 'members list'];
/** Flags and variables that hold the path of a file that is needed to connect. */
const FILE_FLAG = /^(?:config|tls[A-Z]\w*)$/;
const FILE_VARIABLE = /^LEDGERLINE_(?:CONFIG|TLS_\w+)$/;

/** Adds the connection flags and the partition to every client command in `text`. */
export function completeCommands(text: string, flags: ClientFlags & { readonly partition?: string | undefined }): string {
  return text.replace(CLIENT_COMMAND, (command, name: string) => {
    const { partition = '1' } = flags;
    const needsPartition = partition !== '1' && !OF_ALL_PARTITIONS.includes(name) && !command.includes('--partition');
    const words = [...(needsPartition ? ['--partition', partition] : []), ...connectionFlags(flags)];
    return words.length === 0 ? command : `${command} ${shellLine(words)}`;
  });
}

/** The flags with which another command connects as this one did, from any working directory. */
export function connectionFlags(flags: ClientFlags): string[] {
  return Object.entries(flags).flatMap(([name, value]) => {
    if (typeof value !== 'string') return [];
    if (name === 'url') return ['--url', printedUrl(value)];
    return FILE_FLAG.test(name) ? [`--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`, printedPath(value)] : [];
  });
}

/**
 * Assignments of the connection variables, to put before a command. A variable that was set for one command only is
 * not in the shell into which the next one is pasted.
 */
export function connectionVariables(env: NodeJS.ProcessEnv): string[] {
  return Object.entries(env).flatMap(([name, value = '']) => {
    if (value === '' || isInlinePem(value)) return [];
    if (name === 'LEDGERLINE_URL') return `${name}=${shellLine([printedUrl(value)])}`;
    return FILE_VARIABLE.test(name) ? `${name}=${shellLine([printedPath(value)])}` : [];
  });
}

/** A valid URL has no credentials. */
function printedUrl(value: string): string {
  return value.includes('@') ? redacted(value) : value;
}

function printedPath(value: string): string {
  if (isInlinePem(value)) return 'FILE';
  try {
    return pathOf(value);
  } catch {
    // The command that is being reported has refused this value, or did not use it.
    return resolve(value);
  }
}

/** Key material is never printed. */
function isInlinePem(value: string): boolean {
  return value.includes('-----BEGIN ');
}
