// A program exits after it closes a connection to a frozen node, whatever that connection is waiting for.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, type TestContext, test } from 'node:test';
import { Authority } from '../../../support/certificates.ts';
import { Cleanups } from '../../../support/processes.ts';

const cleanups = new Cleanups();
after(() => cleanups.run());

/** Its kernel accepts only two connections while it is frozen. It allows more unread bytes than the kernel buffers. */
const SERVER = `
  import { readFileSync } from 'node:fs';
  import { createSecureServer, createServer } from 'node:http2';
  const { tls } = JSON.parse(process.argv[1]);
  const settings = { initialWindowSize: 2 ** 30 };
  const server = tls
    ? createSecureServer({ settings, cert: readFileSync(tls.certificate), key: readFileSync(tls.key) })
    : createServer({ settings });
  server.on('session', (session) => session.setLocalWindowSize(2 ** 30));
  server.on('stream', (stream) => stream.resume().respond({ 'grpc-status': 12 }, { endStream: true }));
  server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => console.log(String(server.address().port)));`;

/** One connection is left with unsent bytes, two in their handshake, and the others without a TCP connection. */
const PROGRAM = `
  import assert from 'node:assert/strict';
  import { dialCredentials, NodeConnection, TlsIdentity } from '@ledgerline/client/internal';
  const { tls, address, pid } = JSON.parse(process.argv[1]);
  const identity = tls && (await TlsIdentity.open(tls));
  const connections = Array.from({ length: 6 }, () => new NodeConnection(address, identity && dialCredentials(identity)));
  await assert.rejects(connections[0].unary('describe', Buffer.alloc(0), { timeoutMs: 60_000 }), /UNIMPLEMENTED/);
  process.kill(pid, 'SIGSTOP');
  const request = Buffer.alloc(8 * 2 ** 20);
  await Promise.all(connections.map((connection) => assert.rejects(connection.unary('describe', request, { timeoutMs: 1_000 }))));
  gc();
  for (const connection of connections) connection.close();
  identity?.close();`;

/** Exits once its first socket has been garbage collected. */
const REDIALING_PROGRAM = `
  import { subscribe } from 'node:diagnostics_channel';
  import { once } from 'node:events';
  import { createServer } from 'node:net';
  import { setTimeout as sleep } from 'node:timers/promises';
  import { NodeConnection } from '@ledgerline/client/internal';
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  const sockets = [];
  subscribe('net.client.socket', ({ socket }) => sockets.push(new WeakRef(socket)));
  const connection = new NodeConnection('127.0.0.1:' + server.address().port);
  await connection.unary('describe', Buffer.alloc(0), { timeoutMs: 60_000 }).catch(() => undefined);
  while (sockets[0].deref() !== undefined) await sleep(500).then(() => gc());
  connection.close();`;

function start(t: TestContext, source: string, input: object) {
  const child = spawn(process.execPath, ['--expose-gc', '--input-type=module', '-e', source, JSON.stringify(input)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.after(() => child.kill('SIGKILL'));
  return child;
}

for (const transport of ['TLS', 'plaintext']) {
  test(`a program exits after it closes its ${transport} connections to a frozen node`, { timeout: 60_000 }, async (t) => {
    const tls = transport === 'TLS' ? await (await Authority.make(cleanups)).issue('/O=ledgerline-node/CN=n1') : undefined;
    const server = start(t, SERVER, { tls });
    const [port] = await once(server.stdout, 'data');
    const program = start(t, PROGRAM, { tls, address: `127.0.0.1:${Number(port)}`, pid: server.pid });
    assert.deepEqual(await once(program, 'exit'), [0, null]);
  });
}

test('an open connection does not retain the sockets of its failed attempts', { timeout: 60_000 }, async (t) => {
  assert.deepEqual(await once(start(t, REDIALING_PROGRAM, {}), 'exit'), [0, null]);
});
