// Budgets and the last release: they are refused until the upgrade is finalized, and afterwards its clients, gateways,
// feeds, nodes and tools read correctly or fail safely.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { collect } from '../../support/account-journal.ts';
import { restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { commitMarker, deliverThrough } from '../../support/fixture-webhooks.ts';
import { checkFormat6History, writeFormat6History } from '../../support/format-6-history.ts';
import { startGateway } from '../../support/gateway.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { command, MAIN, READY_MS, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { restorePaused } from '../../support/reconciliation.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const OPTIONS = { timeout: 300_000, skip: needs('the release history') };
const DEADLINES = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };
const BUDGET = { month: 0n, timeZone: 'UTC' };
const CARD = 'budget:card';
const TOO_MUCH = { from: CARD, to: 'budget:freed', amount: 10_000n };

/** One node of this build with the history of format 6. */
async function budgetedCluster(context: TestContext) {
  const cluster = await startCluster(context, { nodes: 1 });
  const ledger = await Ledgerline.connect(cluster.url, DEADLINES);
  context.after(() => ledger.close());
  await writeFormat6History(ledger);
  return { cluster, ledger, released: await releasedVersion(LAST_RELEASE) };
}

test('a budget is refused until the upgrade is finalized, and the cluster can return until then', OPTIONS, async (context) => {
  const released = await releasedVersion(LAST_RELEASE);
  let program = released.main;
  const cluster = await startCluster(context, { nodes: 1, program: () => program });
  await using ledger = await Ledgerline.connect(cluster.url, DEADLINES);
  const accounts = ledger.accounts();
  await accounts.open(['ann', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const calls = [
    () => accounts.update({ key: 'none', id: 'ann', budget: null }),
    () => accounts.update({ key: 'no-groups', id: 'ann', budgetGroups: [] }),
    () => accounts.open({ id: 'member', asset: 'EUR/2', budgetGroups: ['ann'] }),
    () => accounts.update({ key: 'budget', id: 'ann', budget: BUDGET }),
  ];
  for (const [at, next] of [MAIN, released.main, MAIN].entries()) {
    for (const call of calls) await assert.rejects(call, { code: 'NOT_FINALIZED', outcome: 'none', message: /budgets require/ });
    await accounts.transfer({ key: `pay-${at}`, from: 'ann', to: 'shop', amount: 1n });
    await ledger.snapshots().take();
    await cluster.kill('n1', 'SIGTERM');
    program = next;
    cluster.startNode('n1');
    await ready(cluster);
  }
  assert.deepEqual(await ledger.finalizeUpgrade(), { format: 6, changed: true, pending: [] });
  for (const call of calls) await call();
  await assert.rejects(accounts.transfer({ key: 'more', from: 'ann', to: 'shop', amount: 1n }), { reason: 'BUDGET_EXCEEDED' });
  await cluster.kill('n1', 'SIGTERM');
  const { code, err } = await command(['serve', '--config', cluster.configFile('n1')], { program: released.main });
  assert.notEqual(code, 0);
  assert.match(err, /VERSION/);
});

test('its client and gateway omit budgets, preserve them, cannot send them, and report LIMIT_EXCEEDED', OPTIONS, async (context) => {
  const { cluster, ledger, released } = await budgetedCluster(context);
  await using old = await released.Ledgerline.connect(cluster.url, DEADLINES);
  const accounts = old.accounts();
  const { budget, budgetGroups, budgetUsed: _, ...plain } = (await ledger.accounts().get(CARD)) ?? assert.fail();
  assert.deepEqual([await accounts.get(CARD), await collect(accounts.list({ prefix: CARD }))], [plain, [plain]]);
  const log = await collect(old.tail({ from: 1, to: plain.offset }));
  assert.deepEqual([log.length, log.flatMap(({ declined }) => declined?.reason ?? [])], [plain.offset, ['LIMIT_EXCEEDED']]);
  for (const duplicate of [false, true])
    await assert.rejects(accounts.transfer({ key: 'old', ...TOO_MUCH }), { code: 'DECLINED', reason: 'LIMIT_EXCEEDED', duplicate });
  await assert.rejects(accounts.update({ key: 'sent', id: CARD, budget: null }), { code: 'INVALID', message: /unknown field `budget`/ });
  await accounts.update({ key: 'limit', id: CARD, min: -20_000n, metadata: { tier: 2 } });
  await accounts.open({ id: CARD, asset: 'EUR/2', min: null });

  const { http: url } = await startGateway(context, cluster, { program: released.main });
  const send = async (method: string, path: string, key: string, body: object) => {
    const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': key };
    const response = await fetch(`${url}/v1/${path}`, { method, headers, body: JSON.stringify(body) });
    return [response.status, ((await response.json()) as { reason?: string | null }).reason ?? undefined];
  };
  assert.deepEqual(await send('POST', 'transfers', 'http', { ...TOO_MUCH, amount: '10000' }), [422, 'LIMIT_EXCEEDED']);
  assert.deepEqual(await send('PATCH', `accounts/${CARD}`, 'http-sent', { budget: 'none' }), [400, undefined]);
  assert.deepEqual(await send('PATCH', `accounts/${CARD}`, 'http-limit', { min: '-30000' }), [200, undefined]);
  assert.doesNotMatch(await (await fetch(`${url}/v1/accounts/${CARD}`)).text(), /"budget(Used|Groups)?":/);
  const after = await ledger.accounts().get(CARD);
  assert.deepEqual([after?.budget, after?.budgetGroups, after?.min], [budget, budgetGroups, -30_000n]);
});

test('its mirror and webhooks follow a log with budgets', { ...OPTIONS, skip: OPTIONS.skip || needs('PostgreSQL') }, async (context) => {
  const { cluster, ledger, released } = await budgetedCluster(context);
  const database = await MirrorDatabase.create(await TestPostgres.start(context));
  const offset = await commitMarker(ledger, 'marker');
  const options = { program: released.main, url: cluster.url, env: { LEDGERLINE_DATABASE: database.url, LEDGERLINE_TIMEOUT: '60s' } };
  for (const line of ['run --once', 'verify --full']) {
    const { code, out, err } = await command(['mirror', ...line.split(' ')], options);
    assert.equal(code, 0, out + err);
  }
  // It has stored the decline as LIMIT_EXCEEDED.
  const current = await command(['mirror', 'verify', '--full'], { ...options, program: MAIN });
  assert.match(current.out + current.err, /differs in decline_reason\n.*has 1 difference /);
  const { everything = [] } = await deliverThrough(context, offset, {
    node: process.execPath,
    main: released.main,
    url: cluster.url,
    database: database.url,
  });
  assert.equal(everything.length, offset);
  assert.match(JSON.stringify(everything), /LIMIT_EXCEEDED/);
});

test('its backup of a cluster with budgets is restored whole by this build, and never served by its own', OPTIONS, async (context) => {
  const { cluster, released } = await budgetedCluster(context);
  const backup = join(await temporaryDirectory(context), 'backup');
  const saved = await command(['backup', 'save', backup], { program: released.main, url: cluster.url });
  assert.equal(saved.code, 0, saved.err);
  const { ledger } = await startFixtureNode(context, restoring(backup));
  await until('the node has format 6', async () => (await ledger.clusterFormat()) === 6);
  await checkFormat6History(ledger);

  const exits: (number | null)[] = [];
  const onUnexpectedExit = ({ code }: { readonly code: number | null }) => void exits.push(code);
  void restorePaused(context, backup, { program: () => released.main, onUnexpectedExit }).catch(() => undefined);
  await until('the node of the release exits', () => exits.length > 0);
  assert.notEqual(exits[0], 0);
});
