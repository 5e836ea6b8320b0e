// An operator's view of an archive whose volume disappears and returns: status, doctor, metrics and the console.
import assert from 'node:assert/strict';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { metricsAddress } from '../../support/alerts.ts';
import { accessibilityViolations, openBrowser } from '../../support/browser.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandsOf, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

const DEADLINE_MS = 60_000;

test('an archive outage and its end are visible to the operator', async (context) => {
  const path = join(await temporaryDirectory(context), 'archive');
  const url = pathToFileURL(path).href;
  const cluster = await startCluster(context, { nodes: 1, archive: { url }, hasMetrics: true });
  const { run } = commandsOf(cluster);
  const submit = async () => assert.equal((await run('submit', 'payment')).code, 0);
  const statusHas = (text: string) => until(`status has ${text}`, async () => (await run('status')).out.includes(text), DEADLINE_MS);
  const metric = async (name: string): Promise<number> => {
    const text = await (await fetch(`http://${await metricsAddress(cluster, 'n1')}/metrics`)).text();
    return Number(new RegExp(`^ledgerline_archive_${name}\\{.*\\} (\\S+)$`, 'm').exec(text)?.[1]);
  };
  /** The results of the archive checks of the machine and of the cluster. */
  const doctor = async (): Promise<string[]> => {
    const { out } = await run('doctor', '--config', cluster.configFile('n1'), '--url', cluster.url, '-o', 'json');
    const { checks } = JSON.parse(out) as { checks: { check: string; result: string }[] };
    // A slow machine can add a warning about the lag.
    return checks.filter(({ check, result }) => check === 'archive' && result !== 'WARN').map(({ result }) => result);
  };

  await submit();
  await statusHas(`archive ${url}   archived offset 1   lag 0 ms   restorable offset 1`);
  assert.deepEqual(await doctor(), ['OK', 'OK']);
  assert.equal(await metric('restorable_offset'), 1);
  assert.ok((await metric('uploaded_bytes_total')) > 0);

  await rename(path, `${path}.unmounted`);
  await submit();
  await statusHas('! n1: cannot archive, so the log grows on disk: ');
  assert.equal((await run('status', '--check')).code, 1);
  assert.deepEqual(await doctor(), ['FAIL', 'FAIL']);
  assert.deepEqual([await metric('failing'), await metric('offset')], [1, 1]);
  assert.ok((await metric('failures_total')) > 0);
  assert.ok((await metric('lag_seconds')) > 0);
  await context.test('the console shows the archive and the failure', { skip: needs('Chromium') }, async (inner) => {
    const gateway = await startGateway(inner, cluster);
    const { page } = await openBrowser(inner, [gateway.http]);
    await page.goto(`${gateway.http}/#/cluster`);
    await page.locator('.health-panel').getByText('n1: cannot archive').waitFor();
    const [offset, , , location] = await page.locator('.archive-figures dd').allTextContents();
    assert.deepEqual([offset, location], ['1', url]);
    assert.deepEqual(await accessibilityViolations(page), []);
  });

  await rename(`${path}.unmounted`, path);
  await statusHas(`archive ${url}   archived offset 2   lag 0 ms   restorable offset 2`);
  await until('the failure is cleared', async () => (await metric('failing')) === 0, DEADLINE_MS);
  assert.equal((await run('status', '--check')).code, 0);
  assert.deepEqual(await doctor(), ['OK', 'OK']);
});
