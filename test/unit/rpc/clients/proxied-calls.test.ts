// Calls on behalf of another party over a connection without TLS: the metadata, the declared role and the events.
// test/processes/accounts/account-roles.test.ts combines them with certificates.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metadata } from '@grpc/grpc-js';
import { Ledgerline, type OnBehalfOf } from '@ledgerline/client';
import * as sdk from '@ledgerline/client/internal';
import { Balancer } from '#client-sdk/dist/src/cluster/balancer.js';
import { proxyOptionsOf } from '#client-sdk/dist/src/cluster/on-behalf-of.js';
import { CLIENT_ROLES } from '../../../../rpc/clients/client-roles.ts';
import { type Failure, HELLO, observe, type World, worldOf } from '../../../support/client-world.ts';

const DESCRIBE = sdk.encodeDescribeRequest({ hello: HELLO });
const asIs = (bytes: Buffer): Buffer => bytes;

/** Makes any kind of call with one request, and returns its failure. */
function call(
  { client }: World,
  path: string,
  names: readonly (string | Buffer)[],
  roles: readonly string[],
): Promise<Failure | undefined> {
  const metadata = new Metadata();
  for (const name of names) metadata.add('ledgerline-caller-bin', Buffer.from(name));
  for (const role of roles) metadata.add('ledgerline-caller-role', role);
  return observe(client.makeServerStreamRequest(path, asIs, asIs, DESCRIBE, metadata), () => undefined).ended;
}

test('the declared role restricts every call of a connection without TLS', async (t) => {
  // Before bootstrap, every call that is authorized fails at once with another code.
  const world = await worldOf(t, { serves: false });
  const roles = ['reader', 'writer', 'admin'];
  for (const { path } of Object.values(sdk.ledgerService)) {
    for (const role of roles) {
      const isAllowed = roles.indexOf(role) >= roles.indexOf(CLIENT_ROLES.get(path)?.role ?? assert.fail());
      assert.equal((await call(world, path, ['zoë'], [role]))?.code !== 'FORBIDDEN', isAllowed, `${path} as ${role}`);
    }
  }
  const refusal = world.events.find((event) => event.kind === 'client-refused' && event.call === 'Submit');
  const detail = "Submit needs the role writer; 'zoë' has the role reader";
  assert.deepEqual(
    { ...refusal, remote: '' },
    { kind: 'client-refused', onBehalfOf: 'zoë', role: 'reader', remote: '', call: 'Submit', code: 'FORBIDDEN', detail },
  );
});

test('malformed, partial and repeated metadata is refused', async (t) => {
  const world = await worldOf(t);
  const { path } = sdk.ledgerService.describe;
  for (const name of ['a', 'é'.repeat(32), 'a, b']) assert.equal(await call(world, path, [name], ['reader']), undefined);
  const cases: [(string | Buffer)[], string[]][] = [
    [['a'], []],
    [[], ['reader']],
    [['a', 'a'], ['reader']],
    [['a'], ['reader', 'admin']],
    [[''], ['reader']],
    [[`a${'é'.repeat(32)}`], ['reader']],
    [['a\nb'], ['reader']],
    [[Buffer.from([0xff])], ['reader']],
    [['a'], ['node']],
    [['a'], ['Admin']],
    [['a'], ['']],
  ];
  for (const [names, roles] of cases) {
    const failure = await call(world, path, names, roles);
    assert.equal(failure?.code, 'FORBIDDEN', JSON.stringify([names, roles]));
    assert.match(failure.details, /the metadata ledgerline-caller-/);
  }
});

test('the SDK rejects an invalid or misspelled onBehalfOf before it connects', async () => {
  const valid = { name: 'a', role: 'reader' };
  const names = ['', 'a'.repeat(65), 'a\n', '\ud800', 7, undefined].map((name) => ({ ...valid, name }));
  const options = [null, 'a', { name: 'a' }, { ...valid, role: 'node' }, ...names].map((party) => ({ onBehalfOf: party as OnBehalfOf }));
  for (const option of [...options, { onbehalfof: valid } as object])
    await assert.rejects(Ledgerline.connect('ledgerline://127.0.0.1:1', option), { code: 'INVALID', message: /onBehalfOf/ });
});

test('the SDK attaches the metadata to calls, streams and downloads, also behind a load balancer', async (t) => {
  const world = await worldOf(t);
  const address = `127.0.0.1:${world.server.port}`;
  const options = proxyOptionsOf({ name: 'alice', role: 'reader' });
  const balancer = new Balancer(address, undefined, () => DESCRIBE, options);
  t.after(() => balancer.close());
  const direct = new sdk.NodeConnection(address, undefined, undefined, options);
  t.after(() => direct.close());
  const node = sdk.decodeDescribeResponse(await direct.unary('describe', DESCRIBE, { timeoutMs: 60_000 })).hello?.node ?? assert.fail();
  for (const connection of [direct, new sdk.NodeConnection(address, undefined, { node, balancer }, options)]) {
    await assert.rejects(connection.unary('takeSnapshot', Buffer.alloc(0), { timeoutMs: 60_000 }), { code: 'FORBIDDEN' });
    assert.equal((await observe(connection.openSubmit(), () => undefined).ended)?.code, 'FORBIDDEN');
  }
  // A reader may download, so the node's event is the evidence.
  const request = sdk.encodeFetchSnapshotRequest({ hello: HELLO, partition: 1, index: 999, position: 0 });
  await observe(direct.openDownload('fetchSnapshot', request).stream, () => undefined).ended;
  assert.deepEqual(
    world.events.flatMap((event) => (event.kind === 'client-acted' ? [[event.act, event.onBehalfOf, event.role]] : [])),
    [['read-snapshot', 'alice', 'reader']],
  );
});
