// The client copies what it keeps: a caller may reuse its buffers and objects as soon as a call returns, and may modify
// what it receives.
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { beforeEach, describe, test } from 'node:test';
import { Ledgerline, type LedgerlineEvents } from '@ledgerline/client';
import { z } from 'zod';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { sized } from '../../../support/property-runs.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

const text = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? '').toString();

/** Calls `start` with buffers, and overwrites them as soon as it returns. */
function reusing<T>(start: (bytes: (text: string) => Buffer) => T): T {
  const buffers: Buffer[] = [];
  const result = start((content) => {
    const buffer = Buffer.from(content);
    buffers.push(buffer);
    return buffer;
  });
  for (const buffer of buffers) buffer.fill('x');
  return result;
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

describe('reused arguments', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });
  beforeEach(async () => {
    await ledger.submit({ type: 'open', key: 'open', deltas: ['a', 'b', 'c'].map((put) => ({ put, value: put })) });
  });

  test('do not change a transaction that was begun', async () => {
    const open = reusing((bytes) => {
      const lock = { mode: 'append' as const, name: bytes('l1') };
      const options = { type: 'pay', key: bytes('k'), header: 1, locks: [lock] };
      const begun = ledger.begin(options).put(bytes('a'), bytes('1')).delete(bytes('b')).log(bytes('r')).lock('append', bytes('l2'));
      Object.assign(options, { type: 'other', key: 'other', header: 2 });
      lock.name = Buffer.from('other');
      return begun;
    });
    const { offset, key } = await open.commit();
    const { type, header, locks = [], deltas = [] } = (await ledger.get(offset)) ?? {};
    assert.deepEqual([type, header, key], ['pay', 1, { named: Buffer.from('k'), partition: 1 }]);
    assert.deepEqual(
      locks.map(({ name }) => text(name)),
      ['l1', 'l2', 'a', 'b'],
    );
    assert.deepEqual(
      deltas.map((delta) => Object.values(delta).join()),
      ['put,a,1', 'delete,b', 'record,r'],
    );
  });

  test('do not change the payload of a transaction that was begun, and a key may come from a getter', async () => {
    await using typed = await Ledgerline.connect(cluster.url, { types: { pay: z.object({ cents: z.number() }) } });
    const payment = new (class {
      readonly type = 'pay';
      readonly payload = { cents: 1 };
      get key(): string {
        return 'k';
      }
    })();
    const open = typed.begin(payment);
    payment.payload.cents = 2;
    assert.deepEqual((await open.commit()).key, { named: 'k', partition: 1 });
    assert.deepEqual((await ledger.get(2))?.deltas, [{ kind: 'record', data: Buffer.from('{"cents":1}') }]);
    assert.equal((await failureOf(typed.submit(payment))).code, 'KEY_REUSED');
  });

  test('do not change the key of an error', async () => {
    const controller = new AbortController();
    cluster.node('n1').submitScript = ({ commit }) => {
      commit();
      controller.abort();
      return 'lost';
    };
    const error = await failureOf(
      reusing((bytes) => ledger.submit({ type: 'pay', key: bytes('k'), data: 'd' }, { signal: controller.signal })),
    );
    assert.deepEqual([error.outcome, await ledger.resolve(error.key ?? '')], ['unknown', { kind: 'committed', offset: 2 }]);
  });

  test('do not change what is read or resolved', async () => {
    const state = ledger.state();
    const keysOf = async (range: AsyncIterable<{ key: Uint8Array }>) => (await all(range)).map(({ key }) => text(key));
    assert.equal(text((await reusing((bytes) => state.get(bytes('a')))).value), 'a');
    assert.deepEqual(await keysOf(reusing((bytes) => state.range({ prefix: bytes('b') }))), ['b']);
    assert.deepEqual(await keysOf(reusing((bytes) => state.range({ from: bytes('a'), to: bytes('c') }))), ['a', 'b']);
    assert.equal((await reusing((bytes) => ledger.lookup({ named: bytes('open') }))).kind, 'committed');
    assert.equal((await reusing((bytes) => ledger.resolve({ named: bytes('open') }))).kind, 'committed');
    assert.equal((await all(reusing((bytes) => ledger.tail({ lockPrefixes: [bytes('a')], to: 1 })))).length, 1);
    const { key } = await ledger.submit({ type: 'pay', data: 'd' });
    const resolved = ledger.resolve(key);
    if ('generated' in key) key.generated.fill(0, 8);
    assert.equal((await resolved).kind, 'committed');
  });

  test('do not change a tail or a range that was opened', async () => {
    const options = { node: 'n1', signal: new AbortController().signal };
    const tailOptions = { ...options, to: 1 };
    const [tail, range] = [ledger.tail(tailOptions), ledger.state().range(options)];
    for (const each of [options, tailOptions]) Object.assign(each, { to: 0, signal: AbortSignal.abort() });
    assert.deepEqual([(await all(tail)).length, (await all(range)).length], [1, 3]);
  });

  test('that were results do not change the next page of a range', async () => {
    // A page of the fake node has three keys.
    const added = sized({ quick: 10, full: 1_000 });
    await Promise.all(Array.from({ length: added }, (_, at) => ledger.submit({ type: 'open', deltas: [{ put: `d${at}`, value: '' }] })));
    let count = 0;
    for await (const { key } of ledger.state().range()) {
      key.fill(0xff);
      count++;
    }
    assert.equal(count, added + 3);
  });

  test('that were results do not change the client or other results', async (context) => {
    Object.assign(ledger.limits, { transactionBytesMax: 0 });
    for (const member of (await ledger.members()).members) Object.assign(member, { id: 'other' });
    const erase = (message: unknown): void =>
      void Object.assign((message as LedgerlineEvents['ledgerline:submit']).key, { named: 'other' });
    subscribe('ledgerline:submit', erase);
    context.after(() => unsubscribe('ledgerline:submit', erase));
    assert.deepEqual((await ledger.submit({ type: 'pay', key: 'k', data: 'd' })).key, { named: 'k', partition: 1 });
    const { locks = [], deltas = [] } = (await ledger.get(2)) ?? {};
    for (const list of [locks, deltas]) Object.assign(list, ['added']);
    const again = await ledger.get(2);
    assert.deepEqual([again?.locks, again?.deltas], [[], []]);
  });
});
