// Runs the ledger suite on the in-memory ledger, and tests its additional features for service tests.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline, LedgerlineError, type SubmitReceipt } from '@ledgerline/client';
import { type MemoryLedger, type MemoryLedgerOptions, memoryLedger } from '@ledgerline/client/testing';
import { Delays } from '../../cmd/testkit/delays.ts';
import { sized } from '../support/property-runs.ts';
import { useSteadyTime } from '../support/steady-time.ts';
import { ledgerSuite } from './ledger-suite.ts';

const VARIANTS = [
  { name: 'in memory', options: {} },
  { name: 'in memory, with delays', options: { delayMs: [0, 3] } },
] satisfies { name: string; options: MemoryLedgerOptions }[];

for (const { name, options } of sized({ quick: VARIANTS.slice(0, 1), full: VARIANTS })) {
  ledgerSuite(name, async () => {
    const testing = await memoryLedger({ partitions: 2, ...options });
    return {
      url: testing.url,
      losingAnswer: async (submit) => {
        testing.dropNextResponse();
        const receipt = await submit();
        assert.equal(receipt.duplicate, true, 'it was retried');
        return receipt;
      },
      close: () => testing.close(),
    };
  });
}

function withLedger(behaviour: string, run: (testing: MemoryLedger) => Promise<void>, options?: MemoryLedgerOptions): void {
  test(behaviour, async (t) => {
    useSteadyTime(t);
    const testing = await memoryLedger(options);
    try {
      await run(testing);
    } finally {
      await testing.close();
    }
  });
}

const balanceOf = async ({ ledger }: MemoryLedger) => Buffer.from((await ledger.state().get('alice')).value ?? '').toString();
const deposit = (ledger: Ledgerline, amount: bigint) =>
  ledger.transact({ type: 'deposit.v1' }, async (decision) => {
    const balance = BigInt((await decision.text('alice')) ?? 0);
    decision.put('alice', `${balance + amount}`);
    return decision.attempt;
  });

withLedger('it provides a client of the class that services use', async ({ ledger, url }) => {
  assert.ok(ledger instanceof Ledgerline);
  const other = await Ledgerline.connect(url);
  assert.equal(other.cluster, ledger.cluster);
  await other.close();
});

withLedger('concurrent writers commit first, one per attempt, on any client', async (testing) => {
  const other = await Ledgerline.connect(testing.url);
  const raced = [testing.beforeNextCommit((ledger) => deposit(ledger, 10n)), testing.beforeNextCommit(() => deposit(other, 20n))];
  const { value: attempt } = await deposit(testing.ledger, 1n);
  await Promise.all(raced);
  await other.close();
  assert.equal(attempt, 2);
  assert.equal(await balanceOf(testing), '31');
});

withLedger('a concurrent writer on the same client runs once, and does not see the write that it overtakes', async (testing) => {
  const seen: (string | undefined)[] = [];
  const claim = (name: string) =>
    testing.ledger.transact({ type: 'claim.v1', key: name }, async (decision) => {
      const owner = await decision.text('seat');
      seen.push(owner);
      if (owner === undefined) decision.put('seat', name);
      return owner ?? name;
    });
  const raced = testing.beforeNextCommit(() => claim('rival'));
  assert.equal((await claim('first')).value, 'rival');
  await raced;
  assert.deepEqual(seen, [undefined, undefined, 'rival']);
});

withLedger('an error of a concurrent writer reaches the test, and the transaction continues', async (testing) => {
  const raced = assert.rejects(
    testing.beforeNextCommit(async () => {
      throw new Error('no rival');
    }),
    /no rival/,
  );
  assert.equal((await deposit(testing.ledger, 1n)).value, 0);
  await raced;
});

withLedger('each lost response belongs to a different transaction, so a retry gets its response', async (testing) => {
  testing.dropNextResponse();
  testing.dropNextResponse();
  const duplicates: boolean[] = [];
  for (const key of ['a', 'b', 'c']) duplicates.push((await testing.ledger.submit({ type: 'pay.v1', key, data: '' })).duplicate);
  assert.deepEqual(duplicates, [true, true, false]);
});

withLedger('while responses are lost, a submit has an unknown outcome, which its key resolves', async (testing) => {
  const { ledger } = testing;
  const payment = { type: 'pay.v1', key: 'invoice-1', data: '' };
  await testing.dropResponses(() =>
    assert.rejects(ledger.submit(payment, { deadlineMs: 300 }), { outcome: 'unknown', message: /the test ledger dropped the response/ }),
  );
  const { offset, duplicate } = await ledger.submit(payment);
  assert.equal(duplicate, true);
  assert.deepEqual(await ledger.resolve('invoice-1'), { kind: 'committed', offset });
});

withLedger(
  'after a lost response and a revocation, every FORBIDDEN under the key has an unknown outcome',
  async (testing) => {
    const admin = testing.ledger.accounts({ partition: 2 });
    await admin.open(['a', 'b'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    const grant = { name: 'cards', keyPrefix: 'card:', debit: ['a'], credit: ['b'] };
    await admin.grant({ key: 'grant', ...grant });
    await using scoped = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'cards', role: 'scoped' } });
    const accounts = scoped.accounts({ partition: 2 });
    const payment = { key: 'card:1', from: 'a', to: 'b', amount: 1n };
    const inDoubt = { code: 'FORBIDDEN', outcome: 'unknown', hint: /do not use a new key/ };
    testing.dropNextResponse();
    // The revocation precedes the second attempt.
    void testing.beforeNextCommit(async () => undefined);
    void testing.beforeNextCommit(() => admin.revoke({ key: 'revoke', name: 'cards' }));
    await assert.rejects(accounts.transfer(payment), inDoubt);
    await assert.rejects(accounts.transfer(payment), inDoubt);
    for (const options of [{ partition: 2 }, {}]) {
      await assert.rejects(scoped.lookup('card:1', options), inDoubt);
      await assert.rejects(scoped.resolve('card:1', options), inDoubt);
    }
    await assert.rejects(scoped.submit({ type: 'a', key: { named: 'card:2', partition: 2 }, data: '' }), inDoubt);
    await admin.grant({ key: 'grant-again', ...grant });
    assert.equal((await accounts.transfer(payment)).duplicate, true);
  },
  { partitions: 2 },
);

withLedger(
  'delayed transactions of one client keep their order',
  async ({ ledger }) => {
    const receipts: Promise<SubmitReceipt>[] = [];
    for (let count = 0; count < 20; count++) {
      receipts.push(ledger.submit({ type: 'order.v1', data: '' }));
      // Send each one in a separate message.
      await new Promise((resolve) => setImmediate(resolve));
    }
    const offsets = (await Promise.all(receipts)).map(({ offset }) => offset);
    assert.deepEqual(
      offsets,
      receipts.map((_, at) => at + 1),
    );
  },
  { delayMs: [0, 10] },
);

test('the same seed gives the same delays, within their limits', () => {
  const timesOf = (seed: number) => {
    const delays = new Delays({ seed, minMs: 5, maxMs: 7 });
    return Array.from({ length: 100 }, () => delays.nextMs());
  };
  assert.deepEqual(timesOf(1), timesOf(1));
  assert.notDeepEqual(timesOf(1), timesOf(2));
  assert.ok(timesOf(1).every((ms) => ms >= 5 && ms <= 7));
});

test('invalid options are rejected with the name of the option', async () => {
  const wrong: readonly (readonly [MemoryLedgerOptions, RegExp])[] = [
    [{ partitions: 0 }, /^partitions is 0/],
    [{ partitions: 65 }, /^partitions is 65/],
    [{ seed: 0.5 }, /^seed is 0.5/],
    [{ delayMs: [5, 1] }, /^delayMs is \[5,1\]/],
    [{ delayMs: [-1, 1] }, /^delayMs/],
  ];
  for (const [options, message] of wrong)
    await assert.rejects(
      memoryLedger(options),
      (error) => LedgerlineError.is(error) && error.code === 'INVALID' && message.test(error.message),
    );
});
