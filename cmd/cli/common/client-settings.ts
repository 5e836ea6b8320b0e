// The settings shared by all client commands. In order of precedence: flag, LEDGERLINE_* variable, configuration file,
// default.

import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TlsOptions } from '@ledgerline/client';
import { readTextFile } from '../../../log/disk/text-file.ts';
import { usageError } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';
import { lineEndProblem } from '../../shared/yaml-line-ends.ts';
import { OUTPUT_FORMATS, type OutputFormat } from './render.ts';

export const DEFAULT_URL = 'ledgerline://127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403';
export const DEFAULT_TIMEOUT = '10s';
/** The default time that a membership change waits for all partitions to converge. */
export const DEFAULT_WAIT = '10m';

/** One day. A longer timeout is assumed to have the wrong unit. */
const TIMEOUT_MS_MAX = 86_400_000;

export interface ClientSettings {
  readonly url: string;
  /** The deadline of each call, including its retries. */
  readonly timeoutMs: number;
  readonly output: OutputFormat;
  /** Absolute paths. */
  readonly tls?: TlsOptions;
}

/** The raw flag values. A flag that was not given is `undefined`. */
export interface ClientFlags {
  readonly url?: string | undefined;
  readonly onlyGivenAddresses?: boolean | undefined;
  readonly reconcile?: boolean | undefined;
  readonly timeout?: string | undefined;
  readonly output?: string | undefined;
  readonly config?: string | undefined;
  readonly tlsCa?: string | undefined;
  readonly tlsCertificate?: string | undefined;
  readonly tlsKey?: string | undefined;
  readonly tlsPassphraseFile?: string | undefined;
}

const TLS_FILES = ['ca', 'certificate', 'key', 'passphraseFile'] as const;

/** Resolves the shared settings. Throws a usage error that names the origin of an invalid value. */
export async function clientSettings(flags: ClientFlags, env: NodeJS.ProcessEnv): Promise<ClientSettings> {
  const file = await readClientConfig(flags.config ?? nonEmpty(env.LEDGERLINE_CONFIG), env);
  const pick = (name: 'url' | 'timeout' | 'output', fallback: string): { readonly value: string; readonly origin: string } => {
    const flag = flags[name];
    if (flag !== undefined) return { value: flag, origin: `--${name}` };
    const variable = `LEDGERLINE_${name.toUpperCase()}`;
    const fromEnv = nonEmpty(env[variable]);
    if (fromEnv !== undefined) return { value: fromEnv, origin: variable };
    const fromFile = file.values[name];
    if (fromFile !== undefined) return { value: fromFile, origin: `${file.path}: ${name}` };
    return { value: fallback, origin: 'default' };
  };
  const output = pick('output', 'table');
  const timeout = pick('timeout', DEFAULT_TIMEOUT);
  const url = pick('url', DEFAULT_URL).value;
  return {
    url: flags.onlyGivenAddresses === true ? `${url}${url.includes('?') ? '&' : '?'}onlyGivenAddresses=true` : url,
    timeoutMs: parseDuration(timeout.value, timeout.origin),
    output: parseOutput(output.value, output.origin),
    ...tlsSettings(flags, env, file),
  };
}

/** Requires all three files or none, from any mix of sources. Paths in the configuration file are relative to it. */
function tlsSettings(flags: ClientFlags, env: NodeJS.ProcessEnv, file: ClientConfigFile): { readonly tls?: TlsOptions } {
  const given = { ca: flags.tlsCa, certificate: flags.tlsCertificate, key: flags.tlsKey, passphraseFile: flags.tlsPassphraseFile };
  const pathOfFile = (name: (typeof TLS_FILES)[number]): string | undefined => {
    const path = given[name] ?? nonEmpty(env[`LEDGERLINE_TLS_${name.replace('File', '_FILE').toUpperCase()}`]);
    // Inline PEM is passed on unchanged: resolving it as a path would alter its slashes.
    if (path !== undefined) return path.includes('-----BEGIN ') ? path : pathOf(path);
    const inFile = file.tls[name];
    return inFile === undefined ? undefined : pathOf(inFile, dirname(file.path));
  };
  const [ca, certificate, key, passphraseFile] = TLS_FILES.map(pathOfFile);
  if (ca === undefined && certificate === undefined && key === undefined) return {};
  if (ca !== undefined && certificate !== undefined && key !== undefined)
    return { tls: { ca, certificate, key, ...(passphraseFile === undefined ? {} : { passphraseFile }) } };
  const missing = [ca ?? '--tls-ca', certificate ?? '--tls-certificate', key ?? '--tls-key'].filter((one) => one.startsWith('--tls-'));
  throw usageError(
    `TLS needs three files, and there is no ${missing.join(', no ')}`,
    'give it as a flag, as LEDGERLINE_TLS_* or in the file',
  );
}

/** Resolves only the output format, for offline commands and for errors before the settings are known. Never throws. */
export function outputFormat(flag: string | undefined, env: NodeJS.ProcessEnv): OutputFormat {
  const text = flag ?? nonEmpty(env.LEDGERLINE_OUTPUT) ?? 'table';
  return OUTPUT_FORMATS.find((format) => format === text) ?? 'table';
}

function parseOutput(text: string, origin: string): OutputFormat {
  const format = OUTPUT_FORMATS.find((known) => known === text);
  if (format === undefined) throw usageError(`${origin}: unknown output format '${text}'`, `use one of ${OUTPUT_FORMATS.join(', ')}`);
  return format;
}

/** Parses `250ms`, `10s`, `2m`, `1h` or a bare number of seconds into milliseconds. */
export function parseDuration(text: string, origin: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text);
  const unit = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 }[match?.[2] ?? 's'] ?? Number.NaN;
  const ms = Math.round(Number(match?.[1]) * unit);
  if (!(ms >= 1 && ms <= TIMEOUT_MS_MAX))
    throw usageError(`${origin}: '${text}' is not a duration`, 'write e.g. 500ms, 10s or 2m, a day at most');
  return ms;
}

interface ClientConfigFile {
  readonly path: string;
  readonly values: Readonly<Record<string, string>>;
  readonly tls: Readonly<Record<string, string>>;
}

/** An explicitly named file must exist. The default one in the user's configuration directory is optional. */
async function readClientConfig(requested: string | undefined, env: NodeJS.ProcessEnv): Promise<ClientConfigFile> {
  const path = requested === undefined ? defaultConfigPath(env) : pathOf(requested);
  if (path === undefined || (requested === undefined && !existsSync(path))) return { path: '', values: {}, tls: {} };
  const hint = 'a client configuration has the keys url, timeout and output, each a string, and tls with ca, certificate and key';
  let document: unknown;
  let text = '';
  try {
    // When bundled, a CommonJS package has only a default export.
    const { default: yaml } = await import('yaml');
    text = await readTextFile(path);
    document = yaml.parse(text);
  } catch (cause) {
    const message = cause instanceof Error ? (cause.message.split('\n')[0] ?? '') : String(cause);
    throw usageError(`${path}: cannot be read: ${lineEndProblem(text) ?? message}`, hint);
  }
  if (typeof document !== 'object' || document === null || Array.isArray(document)) {
    throw usageError(`${path}: ${lineEndProblem(text) ?? 'expected the keys url, timeout, output'}`, hint);
  }
  const { tls = {}, ...others } = document as Readonly<Record<string, unknown>>;
  if (typeof tls !== 'object' || tls === null) throw usageError(`${path}: tls: expected the keys ca, certificate and key`, hint);
  const stringsIn = (section: object, known: readonly string[], prefix = ''): Record<string, string> => {
    const texts: Record<string, string> = {};
    for (const [key, value] of Object.entries(section)) {
      if (!known.includes(key)) throw usageError(`${path}: ${prefix}${key}: unknown key; expected ${known.join(', ')}`, hint);
      if (typeof value !== 'string' && typeof value !== 'number')
        throw usageError(`${path}: ${prefix}${key}: expected a string, found ${JSON.stringify(value)}`, hint);
      texts[key] = String(value);
    }
    return texts;
  };
  return { path, values: stringsIn(others, ['url', 'timeout', 'output', 'tls']), tls: stringsIn(tls, TLS_FILES, 'tls.') };
}

/** Returns `undefined` if the user has no home directory, which is common in containers. */
function defaultConfigPath(env: NodeJS.ProcessEnv): string | undefined {
  try {
    return join(nonEmpty(env.XDG_CONFIG_HOME) ?? join(homedir(), '.config'), 'ledgerline', 'config.yaml');
  } catch {
    return undefined;
  }
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === '' ? undefined : text;
}
