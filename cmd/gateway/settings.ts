// The settings of a gateway, their defaults, and the rule that a reachable gateway needs TLS and authentication.
// cmd/cli/gateway reads them from flags and variables.

import type { TlsOptions } from '@ledgerline/client';
import { isLoopback } from '../../consensus/vocabulary/loopback.ts';
import { usageError } from '../shared/exit.ts';
import type { KeyTiming } from './issuer-keys.ts';

export interface GatewayLimits {
  readonly bodyBytesMax: number;
  /** For each caller. */
  readonly requestsPerSecondMax: number;
  /** Requests in flight, for each caller. */
  readonly requestsMax: number;
  /** Open event streams and exports, for each caller. */
  readonly streamsMax: number;
  /** For each address. */
  readonly failuresPerMinuteMax: number;
  /** Each caller has its own client, with a connection to every node. */
  readonly callersMax: number;
  readonly connectionsMax: number;
  readonly headerTimeoutMs: number;
  readonly requestTimeoutMs: number;
}

export const DEFAULT_LIMITS: GatewayLimits = {
  // Fits a transaction of the default maximum size in base64.
  bodyBytesMax: 4 * 1024 * 1024,
  // More than one gateway process can serve, so that it only throttles if the operator lowers it.
  requestsPerSecondMax: 50_000,
  requestsMax: 4_096,
  streamsMax: 64,
  failuresPerMinuteMax: 100,
  callersMax: 256,
  connectionsMax: 4_096,
  headerTimeoutMs: 10_000,
  requestTimeoutMs: 30_000,
};

/** Absolute paths. */
export interface HttpsFiles {
  readonly certificate: string;
  readonly key: string;
  /** Enables authentication by client certificate. */
  readonly clientCa?: string | undefined;
  readonly revoked?: string | undefined;
}

export interface ClusterSettings {
  readonly url: string;
  readonly tls?: TlsOptions | undefined;
  /** The deadline of each call, including its retries. */
  readonly deadlineMs: number;
  /** Its callers may write while the cluster is paused after a restore. */
  readonly reconcile?: boolean;
}

export interface GatewaySettings {
  /** Set by `dev --memory`, which accepts the placeholder token of a service under test. */
  readonly isInMemory?: boolean;
  /** The caller of every request, in a gateway of `dev --memory`. */
  readonly testCaller?: { readonly name: string; readonly role: 'scoped' };
  readonly cluster: ClusterSettings;
  /** An IPv6 `host` has no brackets. Port 0 selects a free port. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly https?: HttpsFiles | undefined;
  /** Enables authentication by bearer token. */
  readonly tokensFile?: string | undefined;
  /** Enables authentication by JWT. */
  readonly issuersFile?: string | undefined;
  readonly keyTiming?: KeyTiming;
  /** Where the console sends a user who signs out. */
  readonly signOutUrl?: string | undefined;
  /** Enables the audit log. */
  readonly auditFile?: string | undefined;
  readonly isBehindProxy: boolean;
  /** Lowercase names without ports, or `*`. */
  readonly allowedHosts: readonly string[];
  readonly limits: GatewayLimits;
  /** The name of the console's time zone. */
  readonly timeZone?: string | undefined;
}

export function hasAuthentication({ tokensFile, issuersFile, https }: GatewaySettings): boolean {
  return (tokensFile ?? issuersFile ?? https?.clientCa) !== undefined;
}

const ADD_TLS = 'add --https-certificate and --https-key, or --behind-tls-proxy if a proxy terminates TLS';
const ADD_AUTHENTICATION = 'add --tokens with a file from `ledgerline gateway token create`, --issuers, or --https-client-ca';

/** Throws a usage error if other machines could reach the gateway without TLS or without authentication. */
export function checkProtected(settings: GatewaySettings): void {
  const exposure = exposureOf(settings);
  if (exposure === undefined) return;
  const lacksTls = !isLoopback(settings.listen.host) && settings.https === undefined && !settings.isBehindProxy;
  const missing = [
    ...(lacksTls ? [{ what: 'TLS', step: ADD_TLS }] : []),
    ...(hasAuthentication(settings) ? [] : [{ what: 'authentication', step: ADD_AUTHENTICATION }]),
  ];
  if (missing.length === 0) return;
  throw usageError(
    `${exposure}, so the gateway requires ${missing.map(({ what }) => what).join(' and ')}`,
    `${missing.map(({ step }) => step).join('; ')}: see docs/operating/gateway.md`,
  );
}

function exposureOf({ listen, isBehindProxy, allowedHosts }: GatewaySettings): string | undefined {
  if (!isLoopback(listen.host)) return `${listen.host} is not a loopback address`;
  if (isBehindProxy) return 'a proxy forwards requests from other machines';
  return allowedHosts.includes('*') ? "--allow-host '*' lets any web page reach this port by DNS rebinding" : undefined;
}
