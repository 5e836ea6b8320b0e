// Converts the URL of a database to the connections to try. It adds what libpq has and `pg` lacks: several hosts, TLS
// by default, and TLS files from the environment. Without an `sslmode`, a remote host must have a valid certificate.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import type pg from 'pg';
import { parse } from 'pg-connection-string';
import { isLoopbackHostname } from '../../consensus/vocabulary/loopback.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { usageError } from '../shared/exit.ts';

const URL_HINT = 'write --database postgres://USER@HOST:PORT/DATABASE, and percent-encode special characters in a password';
const FILES_HINT = 'check sslrootcert, sslcert and sslkey, or PGSSLROOTCERT, PGSSLCERT and PGSSLKEY';
/** `pg` accepts any scheme, and a socket directory. It would take other text as a database on the host `base`. */
const URL_START = /^(?:[a-z][a-z0-9+.-]*:\/\/|socket:|\/)/i;
const HOST_LIST = /^([^/]+\/\/(?:[^/?]*@)?)([^/?@]*,[^/?@]*)([/?].*)?$/;
/** Unlike libpq, `pg` verifies the chain and the host name in all of these modes. */
const VERIFYING_MODES = ['prefer', 'require', 'verify-ca', 'verify-full'];
/** A misspelled PGSSLMODE must not allow plaintext, so it counts as absent. */
const MODES = [...VERIFYING_MODES, 'disable', 'allow', 'no-verify'];
/** Any of these makes the parser choose a mode. */
const TLS_PARAMETER = /[?&](?:ssl|sslmode|sslrootcert|sslcert|sslkey)=[^&]/;
/** The parser reads the files that these name, or needs one. Each implies TLS. */
const FILE_PARAMETERS = /([?&])(?:(?:sslrootcert|sslcert|sslkey)=[^&]+|uselibpqcompat=true)/g;

/** The option of Node.js, and the variable and the default file of libpq. */
const TLS_FILES = [
  ['ca', 'PGSSLROOTCERT', 'root.crt'],
  ['cert', 'PGSSLCERT', 'postgresql.crt'],
  ['key', 'PGSSLKEY', 'postgresql.key'],
] as const;

type UrlParameters = ReturnType<typeof parse>;

/** The weakest of the connections that are tried for a host. */
type Transport = 'socket' | 'plaintext' | 'unverified' | 'verified';
type HasEffect = (value: string, host: UrlParameters, transport: Transport) => boolean;

const isOn = (value: string): boolean => !['0', 'disable', 'prefer'].includes(value);
const needsVerification: HasEffect = (value, _, transport) => isOn(value) && (transport === 'plaintext' || transport === 'unverified');
const verifiesChain: HasEffect = (_value, _host, transport) => transport === 'verified';
const VERIFY = 'set sslmode=verify-full, which authenticates the server, or remove it';
const relocate = (step: string): string =>
  `if the feed has run with it, remove it, which keeps its database and checkpoint. Otherwise ${step}`;

/**
 * Parameters that `pg` ignores, and their variables. Each is refused if libpq would connect differently because of it.
 * Applying one instead could move a running feed to another database.
 */
const UNSUPPORTED: readonly (readonly [name: string, variable: string, hasEffect: HasEffect, hint: string])[] = [
  ['dbname', '', (value, { database }) => value !== database, relocate('write the database as the path of the URL')],
  ['hostaddr', 'PGHOSTADDR', (value, { host }) => value !== host, relocate('write the address as the host')],
  ['service', 'PGSERVICE', () => true, relocate('write its settings into the URL')],
  ['requiressl', 'PGREQUIRESSL', (value, _, transport) => isOn(value) && transport === 'plaintext', VERIFY],
  ['channel_binding', 'PGCHANNELBINDING', needsVerification, VERIFY],
  ['gssencmode', 'PGGSSENCMODE', needsVerification, VERIFY],
  ['require_auth', 'PGREQUIREAUTH', needsVerification, VERIFY],
  ['requirepeer', 'PGREQUIREPEER', (_value, _host, transport) => transport === 'socket', 'remove it'],
  ['sslcrl', 'PGSSLCRL', verifiesChain, 'remove it'],
  ['sslcrldir', 'PGSSLCRLDIR', verifiesChain, 'remove it'],
];

export interface DatabaseUrl {
  /** For each host, the configurations to try in order. */
  readonly hosts: readonly (readonly pg.ClientConfig[])[];
  /** `target_session_attrs`. */
  readonly target: string;
}

/** Reads the TLS files, so call it for each new connection. Throws a usage error, which never quotes the URL. */
export function readDatabaseUrl(url: string, env: NodeJS.ProcessEnv): DatabaseUrl {
  const hosts = hostsOf(url, env);
  for (const host of hosts) checkSupported(host, { env, subject: '--database' });
  return {
    hosts: hosts.map((host) =>
      tlsAttempts(host, env).map((ssl) => ({ ...host, port: Number.parseInt(String(host.port), 10), ssl }) as pg.ClientConfig),
    ),
    target: String(hosts[0]?.target_session_attrs ?? env.PGTARGETSESSIONATTRS ?? ''),
  };
}

/**
 * For an installer, which cannot try the feed's connection. Throws a usage error if the feed would refuse the URL, or
 * if that leaves the mode of a remote host open, because the feed would then exit unless it can verify the certificate.
 * It reads no file.
 */
export function checkDatabaseUrl(url: string, { env, source }: { readonly env: NodeJS.ProcessEnv; readonly source: string }): void {
  const subject = `the database URL in ${source}`;
  const hosts = hostsOf(url.replace(FILE_PARAMETERS, '$1ssl=true'), env);
  for (const host of hosts) checkSupported(host, { env, subject });
  if (TLS_PARAMETER.test(url) || MODES.includes(env.PGSSLMODE ?? '') || hosts.every(isLocal)) return;
  throw usageError(
    `${subject} has a remote host and no sslmode`,
    'add ?sslmode=verify-full, and &sslrootcert=FILE for a private CA. sslmode=no-verify encrypts without verification, and sslmode=disable accepts plaintext',
  );
}

function checkSupported(host: UrlParameters, { env, subject }: { readonly env: NodeJS.ProcessEnv; readonly subject: string }): void {
  for (const [name, variable, hasEffect, hint] of UNSUPPORTED) {
    const value = String(host[name] ?? env[variable] ?? '');
    if (value === '' || !hasEffect(value, host, transportOf(host, env))) continue;
    throw usageError(`${subject} ${name in host ? `has ${name}` : `is used with ${variable}`}, which is not supported`, hint);
  }
}

function hostsOf(url: string, env: NodeJS.ProcessEnv): UrlParameters[] {
  if (!URL_START.test(url)) throw usageError('--database is not a PostgreSQL URL', URL_HINT);
  const [, start, list, end = ''] = HOST_LIST.exec(url) ?? [];
  const urls = list?.split(',').map((host) => `${start}${host}${end}`) ?? [url];
  return urls.flatMap((one) => splitHosts(parseUrl(one), env));
}

function isLocal({ host }: UrlParameters): boolean {
  return host !== null && (host.startsWith('/') || isLoopbackHostname(host.toLowerCase()));
}

function parseUrl(url: string): UrlParameters {
  // The same mode under this name avoids a warning about the next version of `pg`.
  const explicit = url.includes('uselibpqcompat=true') ? url : url.replace(/([?&]sslmode=)(?:prefer|require|verify-ca)\b/, '$1verify-full');
  try {
    return parse(explicit.replace(/([?&])sslrootcert=system(?=&|$)/, '$1sslmode=verify-full'));
  } catch (cause) {
    if (cause instanceof TypeError || cause instanceof URIError) throw usageError('--database is not a valid URL', URL_HINT);
    throw usageError(`the TLS parameters of --database are not usable: ${messageOf(cause)}`, FILES_HINT);
  }
}

/** `host` and `port` can be lists too. One port applies to all hosts. */
function splitHosts(parameters: UrlParameters, env: NodeJS.ProcessEnv): UrlParameters[] {
  const hosts = (parameters.host || env.PGHOST || '').split(',');
  const ports = (parameters.port || env.PGPORT || '').split(',');
  return hosts.map((host, at) => ({ ...parameters, host: host || 'localhost', port: (ports[at] ?? ports[0]) || '5432' }));
}

/** `undefined` if the connection has no TLS. */
function tlsOf(
  parameters: UrlParameters,
  env: NodeJS.ProcessEnv,
): { readonly given: ConnectionOptions; readonly isOptional: boolean } | undefined {
  const mode = MODES.find((one) => one === env.PGSSLMODE) ?? (isLocal(parameters) ? 'allow' : 'verify-full');
  const ssl = (parameters.ssl === '' ? undefined : parameters.ssl) ?? (VERIFYING_MODES.includes(mode) || mode);
  // PostgreSQL has no TLS on a Unix socket.
  if (ssl === false || ssl === 'disable' || parameters.host?.startsWith('/')) return undefined;
  const isOptional = !parameters.ssl && ssl !== true && ssl !== 'no-verify';
  const verification = isOptional || ssl === 'no-verify' ? { rejectUnauthorized: false } : {};
  return {
    given: { ...(typeof ssl === 'object' ? ssl : verification), passphrase: parameters.sslpassword } as ConnectionOptions,
    isOptional,
  };
}

function transportOf(parameters: UrlParameters, env: NodeJS.ProcessEnv): Transport {
  if (parameters.host?.startsWith('/')) return 'socket';
  const tls = tlsOf(parameters, env);
  if (tls === undefined || tls.isOptional) return 'plaintext';
  return tls.given.rejectUnauthorized === false ? 'unverified' : 'verified';
}

function tlsAttempts(parameters: UrlParameters, env: NodeJS.ProcessEnv): unknown[] {
  const tls = tlsOf(parameters, env);
  if (tls === undefined) return [false];
  const [{ given, isOptional }, files] = [tls, tlsFiles(env)];
  // An unusable file must not lead to an unencrypted connection.
  const encrypted = Object.keys(files).length === 0 ? [given] : [{ ...files, ...given }, given];
  return isOptional ? [...encrypted, false] : encrypted;
}

function tlsFiles(env: NodeJS.ProcessEnv): Record<string, string> {
  const files: Record<string, string> = {};
  for (const [option, variable, name] of TLS_FILES) {
    try {
      files[option] = readFileSync(env[variable] || join(env.HOME ?? '/', '.postgresql', name), 'utf8');
    } catch {
      // The connection may not need the file. If it does, its error names the variable.
    }
  }
  return files;
}
