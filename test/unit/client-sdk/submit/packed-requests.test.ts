// The SDK packs the legs of every kind of transfer, but only on a stream whose node accepts that.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { v1 } from '#protocol';
import { LIMITS } from '../../../support/fake-log.ts';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { eachWithCluster } from '../../../support/sdk-world.ts';

const PAY = { from: 'a', to: 'b', amount: 5n };
const PACKED = [
  PAY,
  { legs: [PAY, { ...PAY, to: 'c' }], tags: { order: '7' }, effectiveAt: new Date(5), data: 'z', type: 'order.v1' },
  { ...PAY, from: 'é'.repeat(128), upTo: true },
  { ...PAY, amount: 10n ** 15n - 1n, commitBefore: 2 ** 45 },
  { legs: new Array(64).fill(PAY) },
];
const NOT_PACKED = [{ legs: new Array(65).fill(PAY) }, { ...PAY, amount: 10n ** 15n }, { legs: [PAY, { ...PAY, force: true }] }];
const TRANSFERS = [...PACKED, ...NOT_PACKED].map((transfer, at) => ({ ...transfer, key: `k${at}` }));

function isPacked(request: Uint8Array): boolean {
  return (v1.SubmitRequest.decode(request).transactions[0]?.packedLegs?.length ?? 0) > 0;
}

function identityOf(request: Uint8Array): unknown {
  const { key, content, bytes, commitBefore } = parseEnvelope(request, LIMITS);
  return [key.id, content, Buffer.from(bytes), commitBefore];
}

describe('a retry after a failover', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world));

  /** Makes the leader lose its leadership at the first request. Returns the requests that each node receives. */
  function failOver(): Record<'n1' | 'n2', Buffer[]> {
    const received = { n1: [] as Buffer[], n2: [] as Buffer[] };
    cluster.node('n1').submitScript = ({ bytes }) => {
      received.n1.push(Buffer.from(bytes));
      cluster.leader = 'n2';
      return { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown', leader: 'n2' };
    };
    cluster.node('n2').submitScript = ({ bytes }) => ({ kind: 'committed', offset: received.n2.push(Buffer.from(bytes)), duplicate: true });
    return received;
  }

  for (const [proxied, direct] of [
    ['n2', 'n1'],
    ['n1', 'n2'],
  ] as const) {
    test(`has the form that its node accepts, if ${proxied} is behind a proxy that drops packed legs`, async () => {
      cluster.node(proxied).acceptsPackedLegs = false;
      const received = failOver();
      await Promise.all(TRANSFERS.map((transfer) => ledger.accounts().transfer(transfer)));
      assert.deepEqual(
        received[direct].map(isPacked),
        TRANSFERS.map((_, at) => at < PACKED.length),
      );
      assert.deepEqual(received[proxied].filter(isPacked), []);
      assert.deepEqual(received[proxied].map(identityOf), received[direct].map(identityOf));
    });

    test(`keeps the order of a list, if ${proxied} is behind a proxy that drops packed legs`, async () => {
      cluster.node(proxied).acceptsPackedLegs = false;
      const received = failOver();
      const list = [1n, 10n ** 15n, 3n].map((amount) => ({ ...PAY, key: `k${amount}`, amount }));
      const results = await ledger.accounts().transferMany(list, { receipts: false });
      assert.deepEqual(
        results,
        [1, 2, 3].map((offset) => ({ ok: true, offset, duplicate: true })),
      );
      assert.deepEqual(received[direct].map(isPacked), [true, false, true]);
      assert.deepEqual(received[proxied].filter(isPacked), []);
      assert.deepEqual(received[proxied].map(identityOf), received[direct].map(identityOf));
    });
  }
});
