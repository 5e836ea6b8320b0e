// Bootstrap over real gRPC on loopback: three nodes find each other, late nodes receive the genesis, and permanent
// problems are errors.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { credentials, ServerCredentials } from '@grpc/grpc-js';
import { freePorts } from '../../../../cmd/testkit/dev-cluster.ts';
import { Forming } from '../../../../consensus/node/membership/forming-machine.ts';
import type { FormingEvent } from '../../../../consensus/ports/forming-protocol.ts';
import { genesisTextOf } from '../../../../consensus/ports/genesis.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import type { Genesis, NodeId } from '../../../../consensus/vocabulary/types.ts';
import { FormingDriver, FormingError } from '../../../../rpc/peers/forming-driver.ts';
import { PeerServer } from '../../../../rpc/peers/peer-server.ts';
import { MemoryFormat } from '../../../support/local-format.ts';
import { until } from '../../../support/until.ts';

const IDS = ['n1', 'n2', 'n3'] as NodeId[];
const hash = (text: string): string => createHash('sha256').update(text).digest('hex');

interface TestNode {
  readonly introducer: FormingDriver;
  readonly events: FormingEvent[];
  readonly saved: string[];
  formed: Promise<Genesis>;
  close(): Promise<void>;
}

interface NodeOptions {
  readonly ports: readonly number[];
  readonly life?: number;
  readonly partitions?: number;
  readonly genesis?: string;
  readonly saveGenesis?: () => Promise<void>;
  /** The name by which the others dial n3. */
  readonly hostOfThird?: string;
  readonly format?: MemoryFormat | undefined;
  readonly restoredFrom?: string | undefined;
}

async function start(t: TestContext, id: NodeId, options: NodeOptions): Promise<TestNode> {
  const { ports, life = 0, partitions = 1, format, restoredFrom } = options;
  const hosts = ['127.0.0.1', '127.0.0.1', options.hostOfThird ?? '127.0.0.1'];
  const members = IDS.map((member, at) => ({ id: member, peerAddress: `${hosts[at]}:${ports[at]}`, clientAddress: `127.0.0.1:1` }));
  const events: FormingEvent[] = [];
  const saved: string[] = [];
  const machine = new Forming({
    id,
    incarnation: `${IDS.indexOf(id)}${life}`.padEnd(32, '0'),
    configuration: { partitions, limits: DEFAULT_CLUSTER_LIMITS, members, ...(restoredFrom === undefined ? {} : { restoredFrom }) },
    genesis: options.genesis,
    joined: undefined,
    newestMembership: () => undefined,
    hash,
  });
  const introducer = new FormingDriver({
    machine,
    peers: members.filter((member) => member.id !== id),
    credentials: credentials.createInsecure(),
    saveJoined: () => assert.fail('the genesis names it'),
    saveGenesis: async (text) => {
      await options.saveGenesis?.();
      saved.push(text);
    },
    log: (event) => events.push(event),
    format,
  });
  const server = await PeerServer.listen({
    address: `127.0.0.1:${ports[IDS.indexOf(id)]}`,
    credentials: ServerCredentials.createInsecure(),
    log: () => undefined,
    introduce: (introduction) => introducer.answer(introduction),
    waitingFor: () => introducer.waitingFor(),
    format,
  });
  const close = async (): Promise<void> => {
    introducer.close();
    await server.close();
  };
  t.after(close);
  const formed = introducer.form();
  // Each test checks the result itself. The promise rejects if the node is closed first.
  formed.catch(() => undefined);
  return { introducer, events, saved, formed, close };
}

test('three nodes bootstrap one cluster in any start order, and each saves the same genesis', async (t) => {
  const ports = await freePorts(3);
  const n2 = await start(t, IDS[1] ?? assert.fail(), { ports });
  const n1 = await start(t, IDS[0] ?? assert.fail(), { ports });
  await until(() => /^n3 \(does not respond at 127\.0\.0\.1:\d+\)$/.test(n1.introducer.waitingFor()), 'n1 waits for n3 alone');
  assert.deepEqual(n1.saved, [], 'two of three form nothing');
  const n3 = await start(t, IDS[2] ?? assert.fail(), { ports });
  const [first, ...others] = await Promise.all([n1.formed, n2.formed, n3.formed]);
  assert.deepEqual(others, [first, first]);
  const text = genesisTextOf(first);
  assert.equal(first.clusterId, hash(text));
  assert.deepEqual([n1.saved, n2.saved, n3.saved], [[text], [text], [text]]);
  assert.equal(n1.introducer.waitingFor(), '');
});

test('a node is found at its new address after its name first resolved to a silent one', async (t) => {
  const ports = await freePorts(3);
  const moved = { name: 'moved.test', host: '127.0.0.2' };
  const { lookup } = dns;
  t.mock.method(dns, 'lookup', (name: string, ...rest: unknown[]) =>
    Reflect.apply(lookup, dns, [name === moved.name ? moved.host : name, ...rest]),
  );
  // Accepts the connection and never responds.
  const silent = createServer().listen(ports[2], '127.0.0.2');
  const sockets: Socket[] = [];
  silent.on('connection', (socket) => sockets.push(socket));
  t.after(() => {
    for (const socket of sockets) socket.destroy();
    silent.close();
  });
  const [n1, n2] = await Promise.all(IDS.slice(0, 2).map((id) => start(t, id, { ports, hostOfThird: moved.name })));
  await once(silent, 'connection');
  const n3 = await start(t, IDS[2] ?? assert.fail(), { ports, hostOfThird: moved.name });
  moved.host = '127.0.0.1';
  assert.deepEqual(await n1?.formed, await n3.formed);
  await n2?.formed;
});

test('a late node receives the genesis from any node that has it, even without the composer', async (t) => {
  const ports = await freePorts(3);
  const [n1, n2, n3] = await Promise.all(IDS.map((id) => start(t, id, { ports })));
  assert.ok(n1 && n2 && n3);
  const genesis = await n1.formed;
  await Promise.all([n2.formed, n3.formed]);
  await n1.close();
  await n3.close();
  const late = await start(t, IDS[2] ?? assert.fail(), { ports });
  assert.deepEqual(await late.formed, genesis);
  const restarted = await start(t, IDS[0] ?? assert.fail(), { ports, genesis: genesisTextOf(genesis) });
  assert.deepEqual(await restarted.formed, genesis);
  assert.deepEqual(restarted.saved, []);
});

test('a wiped node is rejected by its bootstrapped cluster, with the reason', async (t) => {
  const ports = await freePorts(3);
  const [n1, n2, n3] = await Promise.all(IDS.map((id) => start(t, id, { ports })));
  assert.ok(n1 && n2 && n3);
  await Promise.all([n1.formed, n2.formed, n3.formed]);
  await n3.close();
  const wiped = await start(t, IDS[2] ?? assert.fail(), { ports, life: 1 });
  await assert.rejects(wiped.formed, (error: unknown) => {
    assert.ok(error instanceof FormingError);
    assert.equal(error.code, 'OTHER_INCARNATION');
    assert.match(error.message, /n3 joined as incarnation 200.*is incarnation 210.*`ledgerline members replace n3 --by/);
    return true;
  });
  assert.deepEqual(wiped.saved, []);
  assert.match(JSON.stringify([...n1.events, ...n2.events]), /"kind":"stranger","node":"n3"/);
});

test('configuration mismatches are reported, and the cluster bootstraps once they are fixed', async (t) => {
  const ports = await freePorts(3);
  const [n1, n2, n3] = await Promise.all(IDS.map((id) => start(t, id, { ports, partitions: id === 'n2' ? 2 : 1 })));
  assert.ok(n1 && n2 && n3);
  await until(() => n1.events.some(({ kind }) => kind === 'configuration-differs') && /different value/.test(n3.introducer.waitingFor()));
  // Later introductions do not repeat the event.
  await new Promise((resolve) => setTimeout(resolve, 500));
  const differs = n1.events.filter(({ kind }) => kind === 'configuration-differs');
  assert.deepEqual(differs, [{ kind: 'configuration-differs', node: 'n2', key: 'partitions', ours: '1', theirs: '2' }]);
  assert.match(n3.introducer.waitingFor(), /n2 \(has a different value for partitions: 2, but this node has 1\)/);
  await n2.close();
  const corrected = await start(t, IDS[1] ?? assert.fail(), { ports });
  const genesis = await corrected.formed;
  assert.deepEqual([await n1.formed, await n3.formed], [genesis, genesis]);
});

test('a node that cannot save the genesis fails, and does not distribute it', async (t) => {
  const ports = await freePorts(3);
  const failing = { ports, saveGenesis: () => Promise.reject(new Error('EIO')) };
  const [n1, n2] = await Promise.all([
    start(t, IDS[0] ?? assert.fail(), failing),
    start(t, IDS[1] ?? assert.fail(), { ports }),
    start(t, IDS[2] ?? assert.fail(), { ports }),
  ]);
  await assert.rejects(n1.formed, /EIO/);
  await new Promise((resolve) => setTimeout(resolve, 300));
  assert.deepEqual(n2.saved, []);
});

test('closing during the bootstrap rejects with the next step, and close is idempotent', async (t) => {
  const ports = await freePorts(3);
  const node = await start(t, IDS[0] ?? assert.fail(), { ports });
  node.introducer.close();
  node.introducer.close();
  await assert.rejects(node.formed, { name: 'FormingError', code: 'CLOSED', message: /start it again/ });
});

test('a port in use is reported with the next step', async (t) => {
  const ports = await freePorts(3);
  await start(t, IDS[0] ?? assert.fail(), { ports });
  await assert.rejects(start(t, IDS[0] ?? assert.fail(), { ports }), {
    name: 'ListenError',
    message: /127\.0\.0\.1:\d+ is in use: stop the process that listens/,
  });
});

const RESTORED = 'b'.repeat(64);
for (const [behaviour, before, after, restoredFrom] of [
  ['a new cluster has format 6', [1, 1, 1], [6, 6, 6], undefined],
  ['a cluster that is formed with a release has format 1', [1, undefined, 1], [1, undefined, 1], undefined],
  ['a cluster that a release composes has format 1', [undefined, 1, 1], [undefined, 1, 1], undefined],
  ['a cluster that is restored with format 1 keeps it', [1, 1, 1], [1, 1, 1], RESTORED],
  ['a cluster has format 2 if one of its nodes was restored with it', [1, 1, 2], [2, 2, 2], RESTORED],
  ['a cluster has format 3 if one of its nodes was restored with it', [2, 2, 3], [3, 3, 3], RESTORED],
] as const) {
  test(`${behaviour}, before any node saves the genesis`, async (t) => {
    const ports = await freePorts(3);
    const whenSaved: (number | undefined)[] = [];
    const nodes = await Promise.all(
      IDS.map((id, at) => {
        const format = before[at] === undefined ? undefined : new MemoryFormat(before[at]);
        const saveGenesis = async (): Promise<void> => {
          whenSaved[at] = format?.current;
        };
        return start(t, id, { ports, format, restoredFrom, saveGenesis });
      }),
    );
    await Promise.all(nodes.map(({ formed }) => formed));
    assert.deepEqual(whenSaved, after);
  });
}
