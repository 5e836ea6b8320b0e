// Both ends of an address probe, on real sockets.
import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import type { NodeId } from '../../../consensus/vocabulary/types.ts';
import { TcpAddressProber } from '../../../rpc/address-probe.ts';
import { PortLimit } from '../../../rpc/connection-limit.ts';

const HOST = '127.0.0.1';
const N1 = 'n1' as NodeId;
const NEVER_MS = 60_000;

/** A port on which n1 answers probes and echoes everything else, unless another program serves it. */
async function listen(t: TestContext, otherProgram?: (socket: Socket) => unknown, portLimit = new PortLimit(100)) {
  const prober = new TcpAddressProber({ id: N1, portLimit, isConnected: () => true });
  const server = createServer((socket) =>
    otherProgram ? otherProgram(socket.on('error', () => undefined).resume()) : socket.pipe(socket),
  );
  if (otherProgram === undefined) prober.answerOn(server);
  portLimit.watch(server);
  await once(server.listen(0, HOST), 'listening');
  t.after(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const probe = ({ id = N1, host = HOST, timeoutMs = NEVER_MS } = {}) => prober.probe({ id, clientAddress: `${host}:${port}` }, timeoutMs);
  return { prober, server, probe, dial: () => connect(port, HOST) };
}

test('only the reply of the intended node counts', async (t) => {
  const { probe } = await listen(t);
  assert.equal(await probe(), 'reached');
  assert.equal(await probe({ id: 'n10' as NodeId }), 'inconclusive');
  assert.equal(await (await listen(t, (socket) => socket.end('HTTP/1.1 400'))).probe(), 'inconclusive');
});

test('a port that closes, is silent or sends half a reply misses the probe', async (t) => {
  assert.equal(await (await listen(t, (socket) => socket.destroy())).probe(), 'missed');
  assert.equal(await (await listen(t, (socket) => socket.end('LLPROBE1n1 '))).probe(), 'missed');
  const { probe, prober } = await listen(t, () => undefined);
  assert.equal(await probe({ timeoutMs: 10 }), 'missed');
  const pending = probe();
  prober.close();
  assert.equal(await pending, 'missed');
});

test('a probe may arrive in parts, a wrong one gets no reply, and other protocols keep their bytes', async (t) => {
  const { dial, server } = await listen(t);
  const socket = dial();
  socket.write('LL');
  const [accepted] = await once(server, 'connection');
  await once(accepted, 'resume');
  socket.write('PROBE1'.padEnd(2046));
  assert.equal(await text(socket), 'LLPROBE1n1'.padEnd(2048));
  for (const wrong of ['LLPEER1C', 'LLPROBE1'.padEnd(2047), 'LLPROBE1'.padEnd(2049)]) assert.equal(await text(dial().end(wrong)), '');
  assert.equal(await text(dial().end('PRI *')), 'PRI *');
});

test('an unknown name is a miss, an outage of DNS is not, and a name that works is resolved once', async (t) => {
  const { probe } = await listen(t);
  let answer: readonly unknown[] | undefined;
  const lookup = t.mock.method(dns, 'lookup', (_: string, __: unknown, done: (...result: unknown[]) => void) => {
    setImmediate(() => answer && done(...answer));
  });
  const host = 'n1.invalid';
  assert.equal(await probe({ host, timeoutMs: 10 }), 'inconclusive');
  for (const [code, result] of Object.entries({ EAI_AGAIN: 'inconclusive', ENOTFOUND: 'missed' })) {
    answer = [Object.assign(new Error(code), { code })];
    assert.equal(await probe({ host }), result);
  }
  answer = [null, [{ address: HOST, family: 4 }]];
  lookup.mock.resetCalls();
  assert.deepEqual([await probe({ host }), await probe({ host }), lookup.mock.callCount()], ['reached', 'reached', 1]);
});

test('a port is busy while it accepts connections, and at its limit', async (t) => {
  const { dial, server, prober } = await listen(t, undefined, new PortLimit(2));
  for (const isFull of [false, true]) {
    const socket = dial();
    t.after(() => void socket.destroy());
    await once(server, 'connection');
    await nextIteration();
    assert.equal(prober.isPortBusy(), true);
    await nextIteration();
    assert.equal(prober.isPortBusy(), isFull);
  }
});
