// The console's cluster view in Chromium, while the leader, the quorum and the gateway are lost.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { accessibilityViolations, openBrowser, TRANSIENT_FAILURE } from '../../support/browser.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { READY_MS, ready, startCluster, until } from '../../support/processes.ts';

const CLIENT_NAME = '<img src=x>';

test('the cluster view follows a failover, and never shows an old status as healthy', { skip: needs('Chromium') }, async (context) => {
  const cluster = await startCluster(context);
  const gateway = await startGateway(context, cluster, { listen: `127.0.0.1:${(await freePorts(1))[0]}` });
  const ledger = await Ledgerline.connect(cluster.url, { name: CLIENT_NAME, deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  context.after(() => ledger.close());
  const { page, problems } = await openBrowser(context, [gateway.http]);
  const health = (summary: string) => page.getByRole('heading', { name: summary, exact: true }).waitFor();
  await page.goto(`${gateway.http}/#/cluster`);
  await health('3 of 3 nodes, can lose 1');
  // A single write might not be counted, if its leader is deposed before it responds.
  await until('the chart shows the writes', async () => {
    await ledger.submit({ type: 'note', data: 'x' });
    return page.getByRole('img', { name: /Highest throughput: [1-9]/ }).isVisible();
  });
  await page.getByRole('cell', { name: CLIENT_NAME }).waitFor();
  await until('every node has a lane', async () => (await page.locator('.lane-name').allTextContents()).join() === 'n1,n2,n3');
  await page.locator('.events summary').press('Enter');
  const canvas = await page.locator('canvas').first().elementHandle();

  const { leader, term } = (await ready(cluster)).partitions[0] ?? assert.fail();
  await cluster.kill(leader);
  await health('2 of 3 nodes, can lose none');
  await page.locator('.health-panel').getByText(`${leader}: unreachable`).waitFor();
  await page.getByText(`${leader} is not responding`).waitFor();
  await until('the new election is listed and drawn', async () => {
    const [, winner, latest] =
      /(n\d) was elected leader in term (\d+)/.exec((await page.locator('.events li').allTextContents()).join()) ?? [];
    return (
      Number(latest) > term && (await page.locator(`.track .election[title$="${winner} was elected in term ${latest}"]`).count()) === 1
    );
  });
  await page.locator('.lane', { hasText: leader }).locator('.unreachable').last().waitFor();
  assert.equal(await page.locator('.events summary:focus').count(), 1, 'updates keep the focus');
  assert.ok(await canvas?.evaluate((element) => element.isConnected), 'updates keep the charts');

  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    assert.deepEqual(await accessibilityViolations(page), [], colorScheme);
  }
  await page.setViewportSize({ width: 360, height: 700 });
  await page.waitForFunction('document.documentElement.scrollWidth <= innerWidth');
  assert.deepEqual(
    problems.filter((problem) => !TRANSIENT_FAILURE.test(problem)),
    [],
  );

  await cluster.kill(cluster.ids().find((id) => id !== leader) ?? assert.fail());
  await health('1 of 3 nodes, no quorum');
  await gateway.stop('SIGKILL');
  await health('Gateway unreachable');
  await page.locator('header').getByText('Gateway unreachable').waitFor();
  assert.equal(await page.getByRole('table', { name: 'Nodes' }).count(), 0);
});
