// Adds the current command's cluster, certificate and partition flags to the commands suggested in hints. Otherwise a
// pasted command would silently use the defaults.
import { resolve } from 'node:path';
import { pathOf } from '../../shared/paths.ts';
import { redacted } from '../../shared/redact.ts';
import { shellLine } from '../../shared/shell.ts';
import type { ClientFlags } from './client-settings.ts';

/** A complete client command in a message, with its arguments. Mentions such as `members replace ID` do not match. */
const CLIENT_COMMAND =
  /\bledgerline (status|members list|(?:accounts|grants) list|upgrade finalize|snapshot (?:list|now)|state range|get \d+|tail(?= --from))(?: (?:-f\b|-o json|--check|--(?:from|partition|node) [\w.-]*\w))*/g;
const CLUSTER_WIDE_COMMANDS = ['status', 'members list', 'upgrade finalize'];
/** Flags and variables that hold the path of a file that is needed to connect. */
const FILE_FLAG = /^(?:config|tls[A-Z]\w*)$/;
const FILE_VARIABLE = /^LEDGERLINE_(?:CONFIG|TLS_\w+)$/;

/** Adds the connection flags and the partition to every client command in `text`. */
export function completeCommands(text: string, flags: ClientFlags & { readonly partition?: string | undefined }): string {
  return text.replace(CLIENT_COMMAND, (command, name: string) => {
    const { partition = '1' } = flags;
    const needsPartition = partition !== '1' && !CLUSTER_WIDE_COMMANDS.includes(name) && !command.includes('--partition');
    const words = [...(needsPartition ? ['--partition', partition] : []), ...connectionFlags(flags)];
    return words.length === 0 ? command : `${command} ${shellLine(words)}`;
  });
}

/** The flags that reproduce this command's connection, from any working directory. */
export function connectionFlags(flags: ClientFlags): string[] {
  return Object.entries(flags).flatMap(([name, value]) => {
    if (typeof value !== 'string') return [];
    if (name === 'url') return ['--url', printedUrl(value)];
    return FILE_FLAG.test(name) ? [`--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`, printedPath(value)] : [];
  });
}

/**
 * The connection variables as `NAME=value` prefixes for a suggested command. They may have been set for the current
 * command only, in which case the user's shell does not have them.
 */
export function connectionVariables(env: NodeJS.ProcessEnv): string[] {
  return Object.entries(env).flatMap(([name, value = '']) => {
    if (value === '' || isInlinePem(value)) return [];
    if (name === 'LEDGERLINE_URL') return `${name}=${shellLine([printedUrl(value)])}`;
    return FILE_VARIABLE.test(name) ? `${name}=${shellLine([printedPath(value)])}` : [];
  });
}

/** The running command line, for a retry from any shell and working directory. It contains no secrets. */
export function repeatedCommand(args: readonly string[], flags: ClientFlags, env: NodeJS.ProcessEnv): string {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const isConnectionFlag = (word = ''): boolean => /^--(?:url|config|tls[\w-]+)$/.test(word);
  const others = args.slice(0, end).filter((word, at) => !isConnectionFlag(word.split('=')[0]) && !isConnectionFlag(args[at - 1]));
  // In another time zone, the same dates would make another request.
  const zone = env.LEDGERLINE_TIME_ZONE ? [`LEDGERLINE_TIME_ZONE=${shellLine([env.LEDGERLINE_TIME_ZONE])}`] : [];
  return [...connectionVariables(env), ...zone, shellLine(['ledgerline', ...others, ...connectionFlags(flags), ...args.slice(end)])].join(
    ' ',
  );
}

/** Redacts credentials, which appear only in an invalid URL. */
function printedUrl(value: string): string {
  return value.includes('@') ? redacted(value) : value;
}

function printedPath(value: string): string {
  if (isInlinePem(value)) return 'FILE';
  try {
    return pathOf(value);
  } catch {
    // The running command has either rejected this value or not used it.
    return resolve(value);
  }
}

/** Key material is never printed. */
function isInlinePem(value: string): boolean {
  return value.includes('-----BEGIN ');
}
