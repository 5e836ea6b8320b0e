// Server reflection: both protocol versions, lazy loading, and invalid requests. The process tests use real grpcurl.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reflectionService } from '../../../../rpc/clients/reflection.ts';
import { observe, type World, worldOf } from '../../../support/client-world.ts';

const LIST_SERVICES = Buffer.from('3a00', 'hex');
const UNKNOWN_SYMBOL = Buffer.from('220178', 'hex');

async function ask({ client }: World, version: keyof typeof reflectionService, requests: readonly Buffer[]) {
  const { path, requestSerialize, responseDeserialize } = reflectionService[version];
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  const { messages, ended } = observe(call, (bytes) => Buffer.from(bytes).toString('latin1'));
  for (const request of requests) call.write(request);
  call.end();
  return { failure: await ended, messages };
}

test('both versions answer every request, even before bootstrap, and only a call loads the implementation', async (t) => {
  const loadReflector = t.mock.fn(() => import('../../../../rpc/reflection/reflector.ts'));
  const world = await worldOf(t, { serves: false, loadReflector });
  assert.equal(loadReflector.mock.callCount(), 0);
  for (const version of ['v1', 'v1alpha'] as const) {
    const { failure, messages } = await ask(world, version, [UNKNOWN_SYMBOL, ...Array.from({ length: 100 }, () => LIST_SERVICES)]);
    assert.deepEqual([failure, messages.length], [undefined, 101]);
    assert.match(messages[0] ?? '', /Symbol not found: x/);
    assert.match(messages[100] ?? '', /ledgerline\.client\.v1\.Ledger.*grpc\.health\.v1\.Health/s);
  }
});

test('a malformed request, or an implementation that cannot be loaded, fails only its call', async (t) => {
  const world = await worldOf(t, { loadReflector: () => import('../../../../rpc/reflection/reflector.ts') });
  assert.equal((await ask(world, 'v1', [Buffer.of(0xff), LIST_SERVICES])).failure?.code, 'INVALID');
  assert.equal((await ask(world, 'v1', [LIST_SERVICES])).messages.length, 1);
  const broken = await worldOf(t, { loadReflector: () => Promise.reject(new Error('the package is missing')) });
  assert.match((await ask(broken, 'v1', [LIST_SERVICES])).failure?.details ?? '', /the package is missing/);
});
