// Writes that the last release accepted and this one refuses: a replay restores them, and no retry pays them again.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline as Current } from '@ledgerline/client';
import { z } from 'zod';
import { resultsOf, startSite } from '../../support/lost-site.ts';
import { submitPlain } from '../../support/plain-grpc.ts';
import { needs } from '../../support/prerequisites.ts';
import { MAIN, READY_MS } from '../../support/processes.ts';
import { disputedSale, toppedUp } from '../../support/refused-refunds.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const types = { sale: z.object({ card: z.string().transform((card) => `****${card.slice(-4)}`) }) };
const OPTIONS = { timeout: 300_000, skip: needs('the release history') };

/** A node and a client of the last release. `recover` loses their writes, and replays them in a node of this one. */
async function releasedSite(context: TestContext) {
  const { main, Ledgerline } = await releasedVersion(LAST_RELEASE);
  const site = await startSite(context, { program: () => main, restored: { program: () => MAIN } });
  const released = await Ledgerline.connect(site.cluster.url, { types, deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  context.after(() => released.close());
  const balances = () => Promise.all(['bank', 'ann', 'shop'].map(site.balanceOf));
  async function recover(): Promise<string[]> {
    const before = await balances();
    await released.close();
    const report = await site.replay((await site.lose()).source, '--yes');
    assert.equal(report.code, 0);
    assert.deepEqual(await balances(), before);
    return resultsOf(report);
  }
  return { site, released, balances, recover };
}

test('a refund after a top-up and the plain reversal of a dispute are replayed, and never paid again', OPTIONS, async (context) => {
  const { site, released, balances, recover } = await releasedSite(context);
  await released.accounts().transfer({ key: 'deposit', from: 'bank', to: 'ann', amount: 900n });
  await released.accounts().transfer(toppedUp('pay'));
  await disputedSale(released);
  const refund = { key: 'refund', of: 'pay', amount: 100n };
  const won = { key: 'won', of: 'dispute' };
  // The old leader applies the rule for a client of this release.
  await assert.rejects(site.accounts.reverse(refund), { code: 'INVALID', outcome: 'none' });
  for (const request of [refund, won]) await released.accounts().reverse(request);
  const paid = await balances();

  assert.deepEqual((await recover()).slice(-2), ['refund same', 'won same']);
  for (const request of [refund, won]) assert.equal((await site.accounts.reverse(request)).duplicate, true);
  const corrected = [
    { key: 'refund', of: 'pay', amounts: [0n, 100n] },
    { ...won, reinstate: true },
  ];
  for (const request of corrected) await assert.rejects(site.accounts.reverse(request), { code: 'KEY_REUSED' });
  assert.deepEqual(await balances(), paid);
});

test('empty limits, unset times and a masked card number are replayed, and never paid again', OPTIONS, async (context) => {
  const { site, released, balances, recover } = await releasedSite(context);
  const leg = { from: 'bank', to: 'shop', amount: '5' };
  await released.accounts().hold({ key: 'held', ...leg });
  const unset = Date.parse('0001-01-01T00:00Z');
  /** By key: the refused form, and its correction. */
  const requests: Record<string, readonly (readonly [object, object?])[]> = {
    capture: [[{ capture: { hold: 'held', amount: '' } }], [{ capture: { hold: 'held', amount: '1' } }]],
    dated: [[{ leg }, { effectiveAt: unset }], [{ leg }]],
    brief: [0, 60_000].map((expiresInMs) => [{ hold: { ...leg, id: 'brief', expiresInMs } }]),
    past: [unset, 2e12].map((expiresAt) => [{ hold: { ...leg, id: 'past', expiresAt } }]),
  };
  const sendAll = async (form: number, expected: RegExp) => {
    for (const [key, forms] of Object.entries(requests))
      assert.match(await submitPlain(site.cluster.url, key, ...(forms[form] ?? assert.fail())), expected, key);
  };
  await sendAll(0, /^committed$/);
  const sale = { key: 'sale', type: 'sale', ...leg, payload: { card: '4242424242421881' } } as const;
  await released.accounts().transfer(sale);
  const paid = await balances();

  const results = await recover();
  for (const key of [...Object.keys(requests), 'sale']) assert.ok(results.includes(`${key} same`), key);
  await site.run('resume');
  await sendAll(0, /^duplicate$/);
  await sendAll(1, /KEY_REUSED/);
  await using ledger = await Current.connect(site.cluster.url, { types, deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  assert.equal((await ledger.accounts().transfer(sale)).duplicate, true);
  await assert.rejects(ledger.accounts().transfer({ ...sale, payload: { card: '****1881' } }), { code: 'KEY_REUSED' });
  assert.deepEqual(await balances(), paid);
});
