// Lets `ledgerline chaos run` call a `load` or `check` function of this process. The run executes a small command that
// sends its environment to a Unix socket, forwards SIGTERM, and exits with the function's result.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { inspect } from 'node:util';
import type { ChaosContext, ChaosOptions } from '@ledgerline/client/testing';
import { chaosHistory } from './chaos-history.ts';

type Role = 'load' | 'check';
type Variables = Readonly<Record<string, string | undefined>>;

/** The relay script. It exits with 126 if it gets no result, so a lost connection is not reported as a failed check. */
const RELAY = `
const socket = require('node:net').connect(process.env.RUN_CHAOS_SOCKET);
process.exitCode = 126;
process.on('SIGTERM', () => socket.write('stop\\n'));
socket.write(JSON.stringify({ role: process.argv[1], variables: process.env }) + '\\n');
let text = '';
socket.setEncoding('utf8').on('data', (chunk) => { text += chunk; });
socket.on('error', (error) => console.error(error.message));
socket.on('end', () => {
  if (text === '') return;
  const { status, output } = JSON.parse(text);
  process.stdout.write(output);
  process.exitCode = status;
});
`;

export interface ChaosFunctions {
  /** The environment variables needed by the commands that `commandOf` returns. */
  readonly environment: Readonly<Record<string, string>>;
  /** Aborts the signals of the functions that are still running. */
  close(): Promise<void>;
}

/**
 * The shell command for the `load` or `check` option. The command for a function needs `ChaosFunctions.environment`,
 * which a replay does not have, so a replay reports that it cannot run the command.
 */
export function commandOf(role: Role, option: ChaosOptions[Role]): string | undefined {
  return typeof option === 'function' ? `exec "$RUN_CHAOS_NODE" -e "$RUN_CHAOS_FUNCTION" ${role}` : option;
}

export async function serveFunctions(options: Pick<ChaosOptions, Role>): Promise<ChaosFunctions> {
  const directory = await mkdtemp(join(tmpdir(), 'chaos-'));
  const path = join(directory, 'socket');
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('close', () => sockets.delete(socket)));
    serveCall(socket, options);
  });
  await once(server.listen(path), 'listening');
  return {
    environment: { RUN_CHAOS_NODE: process.execPath, RUN_CHAOS_FUNCTION: RELAY, RUN_CHAOS_SOCKET: path },
    async close() {
      server.close();
      for (const socket of sockets) socket.destroy();
      await rm(directory, { recursive: true, force: true });
    },
  };
}

function serveCall(socket: Socket, options: Pick<ChaosOptions, Role>): void {
  const stop = new AbortController();
  socket.on('close', () => stop.abort());
  const lines = createInterface({ input: socket }).on('error', () => socket.destroy());
  socket.on('error', () => socket.destroy());
  lines.on('line', async (line) => {
    if (line === 'stop') return stop.abort();
    // The last line of a killed command may be incomplete.
    if (!line.endsWith('}}')) return;
    const { role, variables } = JSON.parse(line) as { readonly role: Role; readonly variables: Variables };
    const run = options[role];
    if (typeof run === 'function') socket.end(JSON.stringify(await resultOf(role, run, contextOf(variables, stop.signal))));
  });
}

async function resultOf(role: Role, run: (context: ChaosContext) => unknown, context: ChaosContext) {
  try {
    const isFailed = (await run(context)) === false && role === 'check';
    return isFailed ? { status: 1, output: 'The check function returned false.\n' } : { status: 0, output: '' };
  } catch (error) {
    // A `load` function may pass its signal to `fetch` or to the SDK, which then rejects.
    const { name, code } = Object(error) as { readonly name?: unknown; readonly code?: unknown };
    if (role === 'load' && context.signal.aborted && (name === 'AbortError' || code === 'ABORTED')) return { status: 0, output: '' };
    return { status: 1, output: `${describe(error)}\n` };
  }
}

/** Omits the error's stack and other properties, because the run's result quotes only the end of the output. */
function describe(error: unknown): string {
  const { message, cause } = Object(error) as { readonly message?: unknown; readonly cause?: unknown };
  if (typeof message !== 'string') return inspect(error);
  return cause === undefined ? message : `${message} (${String(cause)})`;
}

function contextOf(variables: Variables, signal: AbortSignal): ChaosContext {
  const { LEDGERLINE_TLS_CA: ca, LEDGERLINE_TLS_CERTIFICATE: certificate, LEDGERLINE_TLS_KEY: key } = variables;
  const passphraseFile = variables.LEDGERLINE_TLS_PASSPHRASE_FILE;
  return {
    url: variables.LEDGERLINE_URL ?? '',
    connectOptions: ca && certificate && key ? { tls: { ca, certificate, key, passphraseFile } } : {},
    serviceUrl: variables.CHAOS_SERVICE_URL ?? '',
    instanceUrls: variables.CHAOS_INSTANCE_URLS?.split(',') ?? [],
    ...(variables.LEDGERLINE_HTTP && { gateway: { url: variables.LEDGERLINE_HTTP, token: variables.LEDGERLINE_TOKEN } }),
    webhookUrl: variables.CHAOS_WEBHOOK_URL,
    prefix: variables.CHAOS_PREFIX ?? '',
    directory: variables.CHAOS_DIRECTORY ?? '',
    round: Number(variables.CHAOS_ROUND ?? 1),
    history: chaosHistory(variables.CHAOS_HISTORY),
    signal,
  };
}
