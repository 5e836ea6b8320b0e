// The gateway inside `ledgerline dev`. It needs no credentials, unless the cluster has TLS: then it serves HTTPS, and
// accepts the cluster's client certificates and a token that is replaced at each start.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { startGateway } from '../../gateway/gateway.ts';
import { openGatewayLog } from '../../gateway/gateway-log.ts';
import { DEFAULT_LIMITS, type GatewaySettings } from '../../gateway/settings.ts';
import { createToken, revokeToken } from '../../gateway/token-edits.ts';
import { readTokenFile } from '../../gateway/token-file.ts';
import { CommandError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import type { DevClusterOptions } from '../../testkit/dev-cluster.ts';
import { ensureGatewayCertificate } from '../../testkit/dev-tls.ts';

const HOST = '127.0.0.1';
const DEADLINE_MS = 10_000;
/** Ctrl-C also stops the nodes, so a request in flight would otherwise delay the exit until its deadline. */
export const DRAIN_MS = 1_000;
const TOKEN_NAME = 'dev';
const EXAMPLE_ACCOUNTS = '[{"id": "bank", "asset": "EUR/2", "min": "none"}, {"id": "alice", "asset": "EUR/2"}]';
const EXAMPLE_TRANSFER = '{"from": "bank", "to": "alice", "amount": "1200"}';

export interface DevGateway {
  /** The gateway's fields in `-o json`. */
  readonly described: { readonly http: string; readonly token?: string };
  /** Its lines in the text output. */
  readonly lines: readonly string[];
  close(): Promise<void>;
}

type DevSettings = Pick<GatewaySettings, 'timeZone'>;

/** The settings of a gateway without credentials, on a free port. */
export function devGatewaySettings(url: string, { timeZone }: DevSettings): GatewaySettings {
  return {
    listen: { host: HOST, port: 0 },
    cluster: { url, tls: undefined, deadlineMs: DEADLINE_MS },
    isBehindProxy: false,
    allowedHosts: [],
    limits: DEFAULT_LIMITS,
    timeZone,
  };
}

/** Listens on the base port, or on a free port if that is unavailable. */
export async function startDevGateway(
  url: string,
  { directory, basePort, isTls }: DevClusterOptions,
  devSettings: DevSettings,
): Promise<DevGateway> {
  const tls = isTls === true ? await ensureGatewayCertificate(directory) : undefined;
  const tokensFile = join(directory, 'tokens.txt');
  const token = tls === undefined ? undefined : await replaceToken(tokensFile);
  const plain = devGatewaySettings(url, devSettings);
  const settings: GatewaySettings = {
    ...plain,
    cluster: { ...plain.cluster, tls },
    ...(tls === undefined ? {} : { https: { certificate: tls.certificate, key: tls.key, clientCa: tls.ca }, tokensFile }),
  };
  const log = openGatewayLog(process.stderr.fd, 'warn');
  const listenOn = (port: number) => startGateway({ ...settings, listen: { host: HOST, port } }, log);
  const gateway = await listenOn(basePort).catch((error: unknown) => {
    if (error instanceof CommandError && error.code === 'LISTEN') return listenOn(0);
    throw error;
  });
  const credentials = tls === undefined ? [] : ['--cacert', tls.ca, '-H', `Authorization: Bearer ${token}`];
  const post = (path: string, body: string, ...headers: string[]): string => {
    const flags = ['Content-Type: application/json', ...headers].flatMap((header) => ['-H', header]);
    return `  ${shellLine(['curl', ...credentials, `${gateway.url}${path}`, ...flags])} \\\n    ${shellLine(['-d', body])}`;
  };
  return {
    described: { http: gateway.url, ...(token === undefined ? {} : { token }) },
    lines: [
      `console:  ${gateway.url}/`,
      ...(token === undefined ? [] : [`token:    ${token}`]),
      `HTTP API: ${gateway.url}; to open two accounts and make a payment:`,
      post('/v1/accounts', EXAMPLE_ACCOUNTS),
      post('/v1/transfers', EXAMPLE_TRANSFER, 'Idempotency-Key: first-payment'),
    ],
    close: () => gateway.close(DRAIN_MS),
  };
}

async function replaceToken(file: string): Promise<string> {
  if (existsSync(file) && (await readTokenFile(file)).entries.some(({ name }) => name === TOKEN_NAME)) await revokeToken(file, TOKEN_NAME);
  return createToken(file, { name: TOKEN_NAME, role: 'admin' });
}
