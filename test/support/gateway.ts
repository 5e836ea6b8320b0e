// Starts `ledgerline gateway` processes for the process tests. The assertions are in the tests.
import type { ChildProcess } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { type CleanupScope, MAIN, variablesFor } from './processes.ts';
import { WatchedProcess } from './watched-process.ts';

export interface TestGateway {
  /** The base URL, without a trailing slash. */
  readonly http: string;
  readonly process: ChildProcess;
  /** What it has logged so far. */
  log(): string;
  /** Sends the signal, by default SIGTERM, and resolves with the exit code. Idempotent. */
  stop(signal?: NodeJS.Signals): Promise<number | null>;
}

export interface TestGatewayOptions {
  /** Further flags of `ledgerline gateway`. */
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Default: a free port on 127.0.0.1. */
  readonly listen?: string;
  /** The command of another build. */
  readonly program?: string;
}

/**
 * Starts a gateway for a cluster, with the operator's certificate if it has TLS, or for a URL. Resolves when the
 * gateway listens. Cleanup kills it.
 */
export async function startGateway(
  scope: CleanupScope,
  cluster: DevCluster | string,
  options: TestGatewayOptions = {},
): Promise<TestGateway> {
  const { args = [], listen = '127.0.0.1:0' } = options;
  const variables = typeof cluster === 'string' ? { LEDGERLINE_URL: cluster } : variablesFor(cluster);
  const gateway = new WatchedProcess(
    scope,
    [process.execPath, options.program ?? MAIN, 'gateway', '--listen', listen, '-o', 'json', ...args],
    {
      env: { XDG_CONFIG_HOME: join(tmpdir(), 'no-such-directory'), ...variables, ...options.env },
      stopSignal: 'SIGKILL',
    },
  );
  const { http } = await gateway.waitFor((out) => JSON.parse(out.split('\n')[0] ?? '') as { readonly http: string });
  return { http, process: gateway.child, log: () => gateway.err, stop: (signal = 'SIGTERM') => gateway.stop(signal) };
}
