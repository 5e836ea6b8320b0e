// The yargs definitions of flags that several commands share, and their parsing.

import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { type TimeZone, timeZoneNamed } from '../../../rpc/formats/time-zone.ts';
import { usageError } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { DEFAULT_TIMEOUT, DEFAULT_URL } from './client-settings.ts';
import { OUTPUT_FORMATS } from './render.ts';

/** A flag with one value. It is declared as a string, so that the parser never converts it to a number. */
export const text = (describe: string) => ({ type: 'string', requiresArg: true, describe }) as const;
/** A repeatable flag. */
export const texts = (describe: string) => ({ ...text(describe), array: true }) as const;
/** A boolean flag that is off by default. */
export const toggle = (describe: string) => ({ type: 'boolean', default: false, describe }) as const;

export const SHARED = {
  url: text(`URL of the cluster (LEDGERLINE_URL; default ${DEFAULT_URL})`),
  'only-given-addresses': { type: 'boolean', describe: 'Connect only to the addresses of the URL, as behind a load balancer' },
  timeout: text(`Deadline of each call, including retries, e.g. 500ms or 10s (LEDGERLINE_TIMEOUT; default ${DEFAULT_TIMEOUT})`),
  output: { ...text('Output format: table, json or ndjson (LEDGERLINE_OUTPUT; default table)'), alias: 'o' },
  config: text('Client configuration file (LEDGERLINE_CONFIG; default ~/.config/ledgerline/config.yaml)'),
  reconcile: { type: 'boolean', describe: 'Write although the cluster is paused after a restore; needs the role admin' },
  'tls-ca': text('CA certificate of a cluster with TLS, a PEM or DER file (LEDGERLINE_TLS_CA)'),
  'tls-certificate': text('Client certificate, a PEM or DER file (LEDGERLINE_TLS_CERTIFICATE)'),
  'tls-key': text('Private key of the client certificate (LEDGERLINE_TLS_KEY)'),
  'tls-passphrase-file': text('File with the passphrase of an encrypted key (LEDGERLINE_TLS_PASSPHRASE_FILE)'),
} as const;

/** Whether the help lists a flag as a connection option. Some commands have their own `--config` or `--timeout`. */
export function isConnectionFlag(name: string, flag: unknown): boolean {
  return name === 'url' || (name !== 'output' && Object.values<unknown>(SHARED).includes(flag));
}

/** `--output` of the commands that do not read the client settings. */
export const OUTPUT = { ...text('Output format (default: table)'), alias: 'o', choices: OUTPUT_FORMATS } as const;
export const PARTITION = { ...text('Partition number, from 1'), default: '1' } as const;
export const TIME_ZONE = {
  'time-zone': text('Time zone in which dates are read and printed, e.g. Europe/Berlin or +01:00 (LEDGERLINE_TIME_ZONE)'),
} as const;
export const CONSOLE_TIME_ZONE = text('Time zone of the console, e.g. Europe/Berlin or +01:00 (LEDGERLINE_TIME_ZONE; default UTC)');
export const NODE = text('Read only from the node with this id');
export const KEY = { type: 'string', demandOption: true, describe: 'The idempotency key' } as const;
export const KEY_FORMS = {
  generated: toggle('KEY is the 32 hexadecimal digits of a generated key'),
  base64: toggle('KEY is base64, for a key that is not printable text'),
} as const;
export const FEED_LISTEN = text('Serve /metrics, /livez and /readyz at HOST:PORT, or at PORT on loopback');
export const REPLACES = texts('Key of an earlier attempt, which is voided first unless it has paid; repeat it for all of them');
export const TAG_FILTER = texts('Only transactions with this tag, as NAME=VALUE; if repeated, all must match');

/** Parses a partition number. The cluster checks whether the partition exists. */
export function parsePartition(value: string): number {
  return parseInteger(value, { name: '--partition', min: 1, max: 0xffff_ffff });
}

/** Parses `--time-zone`, or else its variable. Without either, each date has its own default. */
export function parseTimeZone(flag: string | undefined, env: NodeJS.ProcessEnv): TimeZone | undefined {
  const name = flag ?? (env.LEDGERLINE_TIME_ZONE || undefined);
  try {
    return name === undefined ? undefined : timeZoneNamed(name);
  } catch (error) {
    const origin = flag === undefined ? 'LEDGERLINE_TIME_ZONE' : '--time-zone';
    throw usageError(`${origin} '${name}' ${messageOf(error)}`, 'give a name such as Europe/Berlin, or an offset such as +01:00');
  }
}

/** Parses a repeatable flag of the form `NAME=VALUE`. The value may be empty. */
export function parsePairs(values: readonly string[] | undefined, flag: string): Map<string, string> {
  const pairs = new Map<string, string>();
  for (const pair of values ?? []) {
    const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
    if (name === undefined) throw usageError(`${flag} '${pair}' is not a name and a value`, `write ${flag} NAME=VALUE`);
    if (pairs.has(name)) throw usageError(`${flag} names '${name}' twice`, 'give it once');
    pairs.set(name, value);
  }
  return pairs;
}

/** Parses each `--tag NAME=VALUE`. The SDK checks the limits. */
export function parseTags(values: readonly string[] | undefined): Record<string, string> | undefined {
  return values && Object.fromEntries(parsePairs(values, '--tag'));
}
