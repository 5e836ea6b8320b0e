// Reads the settings of `ledgerline gateway`. In order of precedence: flag, LEDGERLINE_GATEWAY_* variable, default.
import { parseAuthority } from '../../gateway/hosts.ts';
import { type ClusterSettings, DEFAULT_LIMITS, type GatewayLimits, type GatewaySettings, type HttpsFiles } from '../../gateway/settings.ts';
import { usageError } from '../../shared/exit.ts';
import { outputPathOf } from '../../shared/output-paths.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { pathOf } from '../../shared/paths.ts';
import { parseBytes } from '../../shared/units.ts';
import { parseDuration } from '../common/client-settings.ts';

const DEFAULT_LISTEN = { host: '127.0.0.1', port: 7400 };
const COUNT_MAX = 1_000_000_000;
/** A body is decoded into one string, whose length V8 limits to about twice this. */
const BODY_BYTES_MAX = 256 * 1024 * 1024;

/** Parses a setting, if it is given. `origin` is the flag or the variable, for error messages. */
type Read = <T>(flag: string, parse: (text: string, origin: string) => T) => T | undefined;

/** Throws a usage error that names the origin of an invalid value. */
export function gatewaySettings(
  flags: Readonly<Record<string, unknown>>,
  env: NodeJS.ProcessEnv,
  cluster: ClusterSettings,
): GatewaySettings {
  const read: Read = (flag, parse) => {
    if (flags[flag] !== undefined) return parse(String(flags[flag]), `--${flag}`);
    const variable = `LEDGERLINE_GATEWAY_${flag.toUpperCase().replaceAll('-', '_')}`;
    const value = env[variable]?.trim() ?? '';
    return value === '' ? undefined : parse(value, variable);
  };
  return {
    cluster: read('reconcile', parseBoolean) ? { ...cluster, reconcile: true } : cluster,
    listen: read('listen', parseListen) ?? DEFAULT_LISTEN,
    https: httpsFiles(read),
    tokensFile: read('tokens', parsePath),
    issuersFile: read('issuers', parsePath),
    signOutUrl: read('sign-out-url', parseSignOutUrl),
    auditFile: read('audit-file', (text) => outputPathOf(text)),
    isBehindProxy: read('behind-tls-proxy', parseBoolean) ?? false,
    allowedHosts: read('allow-host', parseHosts) ?? [],
    limits: limits(read),
  };
}

function httpsFiles(read: Read): HttpsFiles | undefined {
  const [certificate, key, clientCa, revoked] = ['certificate', 'key', 'client-ca', 'revoked'].map((name) =>
    read(`https-${name}`, parsePath),
  );
  if ((certificate ?? key ?? clientCa ?? revoked) === undefined) return undefined;
  if (certificate === undefined || key === undefined)
    throw usageError(
      `HTTPS needs ${certificate === undefined ? '--https-certificate' : '--https-key'}`,
      'give both --https-certificate and --https-key',
    );
  if (revoked !== undefined && clientCa === undefined)
    throw usageError('--https-revoked applies only to client certificates', 'add --https-client-ca');
  return { certificate, key, clientCa, revoked };
}

function limits(read: Read): GatewayLimits {
  const count = (text: string, name: string): number => parseInteger(text, { name, min: 1, max: COUNT_MAX });
  const requestTimeoutMs = read('request-timeout', parseDuration) ?? DEFAULT_LIMITS.requestTimeoutMs;
  const headerTimeoutMs = read('header-timeout', parseDuration) ?? Math.min(DEFAULT_LIMITS.headerTimeoutMs, requestTimeoutMs);
  if (headerTimeoutMs > requestTimeoutMs) throw usageError('--header-timeout exceeds --request-timeout', 'raise --request-timeout');
  return {
    bodyBytesMax: read('max-body', parseSize) ?? DEFAULT_LIMITS.bodyBytesMax,
    requestsPerSecondMax: read('max-rate', count) ?? DEFAULT_LIMITS.requestsPerSecondMax,
    requestsMax: read('max-in-flight', count) ?? DEFAULT_LIMITS.requestsMax,
    streamsMax: read('max-streams', count) ?? DEFAULT_LIMITS.streamsMax,
    failuresPerMinuteMax: read('max-failed-auth', count) ?? DEFAULT_LIMITS.failuresPerMinuteMax,
    callersMax: read('max-callers', count) ?? DEFAULT_LIMITS.callersMax,
    connectionsMax: read('max-connections', count) ?? DEFAULT_LIMITS.connectionsMax,
    headerTimeoutMs,
    requestTimeoutMs,
  };
}

function parsePath(text: string): string {
  return pathOf(text);
}

/** The console links to it, so a scheme such as `javascript:` is refused. */
function parseSignOutUrl(text: string, origin: string): string {
  if (/^(?:https?:\/\/|\/(?!\/))[^\s\\]*$/i.test(text) && URL.canParse(text, 'http://localhost')) return text;
  throw usageError(`${origin}: '${text}' is not an HTTP URL or an absolute path`, 'write e.g. /oauth2/sign_out');
}

/** A bare port number binds to loopback, as in the configuration of a node. */
export function parseListen(text: string, origin: string): GatewaySettings['listen'] {
  const { host, port } = parseAuthority(/^\d+$/.test(text) ? `${DEFAULT_LISTEN.host}:${text}` : text) ?? {};
  if (host !== undefined && port !== undefined) return { host, port };
  throw usageError(`${origin}: '${text}' is not HOST:PORT`, 'write e.g. 127.0.0.1:7400, 0.0.0.0:7400 or [::1]:7400');
}

function parseHosts(text: string, origin: string): string[] {
  const names = text.split(/[\s,]+/).filter((name) => name !== '');
  return names.map((name) => {
    const host = name === '*' ? name : parseAuthority(name)?.host;
    if (host === undefined)
      throw usageError(`${origin}: '${name}' is not a host name`, 'write e.g. pay.example.com, without a scheme or path');
    return host;
  });
}

function parseBoolean(text: string, origin: string): boolean {
  if (/^(?:true|1|false|0)$/i.test(text)) return /^(?:true|1)$/i.test(text);
  throw usageError(`${origin}: '${text}' is not a boolean`, 'write true or false');
}

function parseSize(text: string, origin: string): number {
  const bytes = parseBytes(text, { plainMin: 1024 });
  if (bytes !== undefined && bytes >= 1024 && bytes <= BODY_BYTES_MAX) return bytes;
  throw usageError(`${origin}: '${text}' is not a size from 1KiB to 256MiB`, 'write e.g. 64KiB or 4MiB');
}
