// Flags that several commands share, in the form of yargs, and how they are read.
import { DEFAULT_TIMEOUT, DEFAULT_URL, parseWhole } from './client-settings.ts';
import type { Context } from './context.ts';
import { type ExitCode, usageError } from './exit.ts';

/** What a command table needs to run its handlers. */
export interface CommandHost {
  /** The command line as it was typed. */
  readonly args: readonly string[];
  readonly context: Context;
  readonly done: (code: ExitCode) => void;
}

export const SHARED = {
  url: { type: 'string', requiresArg: true, describe: `The cluster (LEDGERLINE_URL; default ${DEFAULT_URL})` },
  'only-given-addresses': { type: 'boolean', describe: 'Connect only to the addresses of the URL, as behind a load balancer' },
  timeout: {
    type: 'string',
    requiresArg: true,
    describe: `For each call with its retries, e.g. 500ms or 10s (default ${DEFAULT_TIMEOUT})`,
  },
  output: { alias: 'o', type: 'string', requiresArg: true, describe: 'table, json or ndjson (default table)' },
  config: {
    type: 'string',
    requiresArg: true,
    describe: 'Client configuration file (LEDGERLINE_CONFIG; default ~/.config/ledgerline/config.yaml)',
  },
  'tls-ca': { type: 'string', requiresArg: true, describe: 'Authority of a cluster with TLS, a PEM file (LEDGERLINE_TLS_CA)' },
  'tls-certificate': { type: 'string', requiresArg: true, describe: 'Your certificate (LEDGERLINE_TLS_CERTIFICATE)' },
  'tls-key': { type: 'string', requiresArg: true, describe: 'Its private key (LEDGERLINE_TLS_KEY)' },
  'tls-passphrase-file': { type: 'string', requiresArg: true, describe: 'For an encrypted key (LEDGERLINE_TLS_PASSPHRASE_FILE)' },
} as const;

export const PARTITION = { type: 'string', requiresArg: true, default: '1', describe: 'Partition, from 1' } as const;
export const NODE = { type: 'string', requiresArg: true, describe: 'Read from exactly this node' } as const;

/** Refuses a flag with one value that was given more than once: nobody can say which one was meant. */
export function checkSingle(argv: Readonly<Record<string, unknown>>, lists: readonly string[]): void {
  for (const [name, value] of Object.entries(argv)) {
    if (Array.isArray(value) && name !== '_' && name.length > 1 && !lists.includes(name)) {
      throw usageError(`--${name} was given ${value.length} times`, 'give it once');
    }
  }
}

/** A partition number as typed. The cluster checks whether it exists. */
export function parsePartition(text: string): number {
  return parseWhole(text, { name: '--partition', min: 1, max: 0xffff_ffff });
}
