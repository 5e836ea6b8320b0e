// The last release pays through each form that the SDK now refuses. A service that is upgraded and
// retries must not pay again, and a replay must bring each payment back.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { listOf } from '../../support/account-history.ts';
import { expiryOf, startSite } from '../../support/lost-site.ts';
import { needs } from '../../support/prerequisites.ts';
import { MAIN, READY_MS } from '../../support/processes.ts';
import { booksOf, connectTo } from '../../support/reconciliation.ts';
import { KEYLESS_TYPES, REFUSED_FORMS, type RefusedForm, sendRefusedForms } from '../../support/refused-forms.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { collectWarnings } from '../../support/warnings.ts';

const OPTIONS = { skip: needs('the release history'), timeout: 300_000 };

async function bankOf(t: TestContext) {
  const memory = await memoryLedger();
  t.after(() => memory.close());
  await memory.ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  return memory;
}

/** A node of the last release, in which its client has paid. `upgrade` restarts it with this build. */
async function paidWithRelease(t: TestContext) {
  collectWarnings(t);
  const { main, Ledgerline: Released } = await releasedVersion(LAST_RELEASE);
  let program = main;
  const site = await startSite(t, { program: () => program, restored: { program: () => MAIN } });
  await using released = await Released.connect(site.cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  await sendRefusedForms(released);
  async function upgrade(): Promise<Ledgerline> {
    await site.cluster.kill('n1', 'SIGTERM');
    program = MAIN;
    site.cluster.startNode('n1');
    return connectTo(t, site.cluster, { reconcile: false });
  }
  return { site, upgrade };
}

/** The transactions that callers have made, without voids and expiries. */
async function writesOf(ledger: Ledgerline) {
  const log = await listOf(ledger.tail({ from: 1, to: await ledger.committedOffset() }));
  return log.filter(({ isVoid, holds = [] }) => !isVoid && !holds.some(({ state }) => state === 'expired'));
}

/** A service that does what the error advises. Unless the error warns of an earlier attempt, it takes a new key. */
async function sendAndFollowHint(ledger: Ledgerline, name: string, { key, send, corrected }: RefusedForm): Promise<void> {
  const error = await send(ledger, key).then(
    () => undefined,
    (cause: unknown) => cause,
  );
  if (error === undefined) return;
  assert.ok(LedgerlineError.is(error) && ['INVALID', 'KEY_REUSED'].includes(error.code), `${name}: ${error}`);
  const { hint, outcome } = error;
  if (hint.startsWith('this key has paid')) return;
  if (outcome === 'unknown' && hint.includes('keep the key'))
    return void (await corrected(ledger, String(error.key)).catch((next: LedgerlineError) => assert.equal(next.code, 'KEY_REUSED', name)));
  if (outcome === 'unknown' && hint.includes('first call `resolve(error.key)`') && (await ledger.resolve(error)).kind === 'committed')
    return;
  if (hint.includes('search the log') && (await writesOf(ledger)).some(({ type }) => type === KEYLESS_TYPES[name])) return;
  await corrected(ledger, crypto.randomUUID());
}

test('a service that follows the hint never repeats a payment of the last release', OPTIONS, async (t) => {
  const ledger = await (await paidWithRelease(t)).upgrade();
  const { length } = await writesOf(ledger);
  for (const [name, form] of Object.entries(REFUSED_FORMS)) {
    // The function of `transact` runs after the SDK's checks, and a retry gets its stored result.
    if (name !== 'an undefined amount in transact') await assert.rejects(form.send(ledger, form.key), LedgerlineError, name);
    await sendAndFollowHint(ledger, name, form);
    assert.equal((await writesOf(ledger)).length, length, name);
  }
});

test('a service that follows the hint makes each payment that was never made', async (t) => {
  const { ledger } = await bankOf(t);
  for (const [name, form] of Object.entries(REFUSED_FORMS)) {
    await form.prepare?.(ledger);
    const { length } = await writesOf(ledger);
    await sendAndFollowHint(ledger, name, form);
    assert.equal((await writesOf(ledger)).length, length + 1, name);
  }
});

test('a replay brings back each payment of the last release', OPTIONS, async (t) => {
  const { site } = await paidWithRelease(t);
  for (const hold of ['zero', 'unset-expiry']) await expiryOf(site.accounts, hold);
  // Without legs, the value date is only the time of the commit.
  const contentOf = async () =>
    (await writesOf(site.ledger)).map(({ key, type, legs, holds, effectiveAt }) => [key, type, legs, holds, legs?.length && effectiveAt]);
  const [books, content] = [await booksOf(site.ledger), await contentOf()];
  const { source } = await site.lose();
  assert.equal((await contentOf()).length, 1);
  assert.equal((await site.replay(source)).code, 0);
  assert.equal((await site.run('resume')).code, 0);
  assert.deepEqual(await booksOf(site.ledger), books);
  assert.deepEqual(await contentOf(), content);
});
