// `lookup` and `resolve` with a key that names no partition, against a real node with three partitions.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { type KeyInput, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { type BareKeyCalls, lookupEverywhere, resolveEverywhere } from '#client-sdk/dist/src/read/bare-key.js';
import { type MemoryNode, openMemoryNode } from '../../../../cmd/testkit/memory-node.ts';
import type { NodeService, PartitionService } from '../../../../consensus/ports/service.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';

const PAYMENT = { type: 'payment.v1', data: 'ten euros' };
const NEVER = new Promise<never>(() => undefined);

describe('a key without a partition', () => {
  let node: MemoryNode;
  let ledger: Ledgerline;
  /** Runs before a partition handles a lookup or a resolve. */
  let intercept: (call: { readonly partition: number; readonly method: string }) => unknown = () => undefined;

  const intercepted = (service: PartitionService, partition: number): PartitionService =>
    new Proxy(service, {
      get: (target, method) => {
        const value: unknown = Reflect.get(target, method, target);
        if (typeof value !== 'function') return value;
        if (method !== 'lookup' && method !== 'resolve') return value.bind(target);
        return async (...args: unknown[]) => {
          await intercept({ partition, method });
          return value.apply(target, args);
        };
      },
    });

  before(async () => {
    const wrap = (real: NodeService): NodeService =>
      new Proxy(real, {
        get: (target, name) => {
          if (name === 'partition') return (number: number) => intercepted(target.partition(number) ?? assert.fail(), number);
          const value: unknown = Reflect.get(target, name, target);
          return typeof value === 'function' ? value.bind(target) : value;
        },
      });
    node = await openMemoryNode({ partitions: 3, seed: 1, wrap });
    ledger = await Ledgerline.connect(`ledgerline://${node.address}`);
  });
  after(async () => {
    await ledger.close();
    await node.close();
  });

  const pay = (key: string | undefined, partition: number) => ledger.submit({ ...PAYMENT, key, partition });
  const ends = () => Promise.all([1, 2, 3].map((partition) => ledger.committedOffset({ partition })));

  async function during<T>(fault: typeof intercept, run: () => Promise<T>): Promise<T> {
    intercept = fault;
    try {
      return await run();
    } finally {
      intercept = () => undefined;
    }
  }

  test('is found in any partition, and resolving it writes nothing', async () => {
    for (const partition of [1, 2, 3]) {
      for (const name of [`found-${partition}`, undefined]) {
        const { offset, key } = await pay(name, partition);
        const bare: KeyInput = 'named' in key ? { named: key.named } : { generated: key.generated };
        const found = { kind: 'committed', offset, ...(partition === 1 ? {} : { partition }) };
        const endsBefore = await ends();
        assert.deepEqual(await ledger.lookup(bare), { ...found, isVoid: false });
        assert.deepEqual(await ledger.resolve(bare), found);
        assert.deepEqual(await ends(), endsBefore);
      }
    }
  });

  test('is committed if one partition has a commit and others have a void', async () => {
    for (const partition of [1, 2]) await ledger.resolve('voided-and-paid', { partition });
    const { offset } = await pay('voided-and-paid', 3);
    assert.deepEqual(await ledger.lookup('voided-and-paid'), { kind: 'committed', offset, partition: 3, isVoid: false });
    assert.deepEqual(await ledger.resolve('voided-and-paid'), { kind: 'committed', offset, partition: 3 });
  });

  test('that is committed in partition 1 has that answer, even while the others do not respond', async () => {
    await pay('first-wins', 2);
    const { offset } = await pay('first-wins', 1);
    const answer = during(
      ({ partition }) => partition !== 1 && NEVER,
      () => ledger.resolve('first-wins'),
    );
    assert.deepEqual(await answer, { kind: 'committed', offset });
  });

  test('that is committed in several other partitions is an error that names them', async () => {
    const [second, third] = [await pay('ambiguous', 2), await pay('ambiguous', 3)];
    for (const error of [await failureOf(ledger.lookup('ambiguous')), await failureOf(ledger.resolve('ambiguous'))]) {
      assert.equal(error.code, 'INVALID');
      assert.match(error.message, new RegExp(`partition 2 at offset ${second.offset}, partition 3 at offset ${third.offset}$`));
    }
  });

  test('that is committed nowhere becomes void in every partition', async () => {
    assert.deepEqual(await ledger.lookup('unused'), { kind: 'not-yet' });
    assert.deepEqual(await ledger.resolve('unused'), { kind: 'void' });
    for (const partition of [1, 2, 3]) assert.equal((await failureOf(pay('unused', partition))).code, 'VOID');
    const answer = await ledger.lookup('unused');
    assert.ok(answer.kind === 'void' && answer.isVoid);
  });

  test('that was generated for a longer log than the other partitions have can be made void', async () => {
    await Promise.all(Array.from({ length: 50 }, () => pay(undefined, 2)));
    const { key } = await pay(undefined, 2);
    assert.ok('generated' in key);
    const generated = Buffer.from(key.generated).fill(0xab, 8);
    assert.deepEqual(await ledger.resolve({ generated }), { kind: 'void' });
    assert.equal((await failureOf(ledger.submit({ ...PAYMENT, key: { generated, partition: 2 } }))).code, 'VOID');
  });

  test('whose transaction commits between the lookup and the void is committed', async () => {
    for (const late of [1, 2, 3]) {
      let offset = 0;
      const commitFirst: typeof intercept = async ({ partition, method }) => {
        if (method === 'resolve' && partition === late) ({ offset } = await pay(`late-${late}`, late));
      };
      const answer = await during(commitFirst, () => ledger.resolve(`late-${late}`));
      assert.deepEqual(answer, { kind: 'committed', offset, ...(late === 1 ? {} : { partition: late }) });
    }
  });

  test('is not void, to resolve or to lookup, until every partition has confirmed it', async (t) => {
    useSteadyTime(t);
    for (const stalled of ['lookup', 'resolve']) {
      const key = `stalled-${stalled}`;
      const error = await during(
        ({ partition, method }) => partition === 3 && method === stalled && NEVER,
        () => failureOf(ledger.resolve(key, { deadlineMs: 300 })),
      );
      assert.deepEqual([error.outcome, error.key], ['unknown', { named: key }]);
      assert.deepEqual(await ledger.lookup(key), { kind: 'not-yet' });
      const { offset } = await pay(key, 3);
      assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset, partition: 3 });
    }
  });
});

// Offsets are per partition, so a recent key of a quiet partition can lie in the compacted part of a busy one.
test('a generated key that has expired in partition 1 is still found in its own partition', async () => {
  const calls = (committedIn: number | undefined): BareKeyCalls => ({
    isInDoubt: () => false,
    isScoped: () => false,
    key: { generated: new Uint8Array(16) },
    partitions: 3,
    lookup: async (partition) => {
      if (partition === 1) throw new LedgerlineError('KEY_EXPIRED', 'compacted away', { outcome: 'unknown' });
      return partition === committedIn ? { kind: 'committed', offset: 7, isVoid: false } : { kind: 'not-yet' };
    },
    resolve: () => assert.fail('nothing may be voided'),
    mayBelongTo: async () => true,
  });
  assert.deepEqual(await lookupEverywhere(calls(3)), { kind: 'committed', offset: 7, partition: 3, isVoid: false });
  assert.deepEqual(await resolveEverywhere(calls(3)), { kind: 'committed', offset: 7, partition: 3 });
  const error = await failureOf(resolveEverywhere(calls(undefined)));
  assert.deepEqual([error.code, error.outcome], ['KEY_EXPIRED', 'unknown']);
});
