// The TLS of a real node, as `serve` assembles it, in front of a fake ledger.
import { Ledgerline, LedgerlineError, type TlsOptions } from '@ledgerline/client';
import { type NodeTls, openTls } from '../../cmd/server/serve-tls.ts';
import type { ServerConfig } from '../../cmd/server/server-config.ts';
import { ClientServer } from '../../rpc/clients/client-server.ts';
import { FakeNode } from './fake-node.ts';

export interface TlsNode {
  readonly tls: NodeTls;
  readonly port: number;
  readonly url: string;
  /** Each log line as its event followed by the values of its fields. */
  readonly lines: string[];
}

/** Reloads its files every `reloadIntervalMs`; by default not during a test. */
export async function tlsNode(
  scope: { after(run: () => Promise<void>): void },
  files: NonNullable<ServerConfig['tls']>,
  { id = 'n1', reloadIntervalMs = 600_000 } = {},
): Promise<TlsNode> {
  const lines: string[] = [];
  const config = { tls: files, node: { id }, listen: { client: '127.0.0.1:1', peer: '127.0.0.1:2' } } as unknown as ServerConfig;
  const log = (event: string, fields = {}): void => void lines.push([event, ...Object.values(fields)].join(' '));
  const tls = await openTls(config, log, ({ kind, ...fields }) => log(kind, fields), { reloadIntervalMs });
  const { clientPort: credentials, clientCertificates } = tls;
  const server = await ClientServer.listen({
    address: '127.0.0.1:0',
    log: () => undefined,
    waitingFor: () => '',
    credentials,
    clientCertificates,
  });
  server.serve(new FakeNode());
  scope.after(async () => {
    tls.close();
    await server.close();
  });
  return { tls, port: server.port, url: `ledgerline://127.0.0.1:${server.port}`, lines };
}

/** `'paid'`, or the code and message of the error. */
export async function pay(url: string, tls: TlsOptions): Promise<string> {
  try {
    await using ledger = await Ledgerline.connect(url, { tls, deadlineMs: 30_000 });
    await ledger.submit({ type: 'pay.v1', data: 'x' });
    return 'paid';
  } catch (error) {
    if (!LedgerlineError.is(error)) throw error;
    return `${error.code}: ${error.message}`;
  }
}
