// During a rolling deploy, a request and its retry reach service instances with different clients and type versions.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { z } from 'zod';
import { needs } from '../../support/prerequisites.ts';
import { releasedVersion } from '../../support/released.ts';
import { failureOf } from '../../support/sdk-world.ts';

const types = {
  'charge.v1': z.object({ cents: z.bigint() }),
  'payout.v1': z.object({ cents: z.bigint(), reference: z.string().default(randomUUID) }),
};

test('retries between this client and that of 3da0ee5', { skip: needs('the release history') }, async (context) => {
  const released = await releasedVersion('3da0ee5');
  await using testing = await memoryLedger();
  await using old = await released.Ledgerline.connect(testing.url, { types });
  await using current = await Ledgerline.connect(testing.url, { types });
  const ask = async (ledger: typeof old, options: { type: string; key: string; request?: unknown }, answer: string): Promise<string> => {
    const { value } = await ledger.transact({ request: { b: [1n], a: 'é', 2: 0 }, ...options }, (decision) => {
      if (answer !== 'declined') decision.log(answer);
      return answer;
    });
    return value;
  };

  for (const answer of ['paid', 'declined']) {
    await context.test(`"${answer}" stored by the old client is the answer for every version of the type`, async () => {
      for (const [first, retry] of [
        ['.v1', '.v2'],
        ['.v2', '.v1'],
        ['', '.v1'],
        ['.v3', ''],
        ['.v700', '.v2'],
        ['.v2025', '.v2026'],
        ['.v01', '.v02'],
      ]) {
        const key = randomUUID();
        await ask(old, { type: `checkout${first}`, key }, answer);
        assert.equal(await ask(current, { type: `checkout${retry}`, key }, 'again'), answer);
        for (const other of [{ type: `refund${first}` }, { type: `checkout${retry}`, request: 2 }])
          assert.equal((await failureOf(ask(current, { ...other, key }, 'again'))).code, 'KEY_REUSED');
      }
    });

    await context.test(`"${answer}" stored by this client is the answer for the old client`, async () => {
      for (const type of ['checkout', 'checkout.v1', 'checkout.v2']) {
        const key = randomUUID();
        await ask(current, { type, key }, answer);
        assert.equal(await ask(old, { type, key }, 'again'), answer);
      }
    });
  }

  for (const type of ['charge.v1', 'payout.v1'] as const) {
    await context.test(`a ${type} that the old client wrote with all of its fields is a duplicate`, async () => {
      const payload = { card: '4111', cents: 100n };
      for (const deltas of [undefined, [{ put: 'a', value: '1' }]]) {
        const input = { type, key: randomUUID(), payload, deltas };
        const receipt = await old.submit(input);
        assert.deepEqual(await current.submit(input), { ...receipt, duplicate: true });
        assert.equal((await failureOf(current.submit({ ...input, payload: { cents: 101n } }))).code, 'KEY_REUSED');
      }
      const options = { type, key: randomUUID() };
      await old.transact(options, (decision) => decision.payload(payload) && 'paid');
      assert.equal((await current.transact(options, (decision) => decision.payload(payload) && 'again')).value, 'paid');
    });
  }
});
