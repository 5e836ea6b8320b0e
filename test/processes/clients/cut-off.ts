// Tails and payments while real gateways lose their node: first one gateway, and then both.
import assert from 'node:assert/strict';
import { Ledgerline } from '@ledgerline/client';
import { FaultyLink } from '../../support/faulty-link.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { type CleanupScope, SETTLE_MS, startCluster, until } from '../../support/processes.ts';
import type { Driver } from './driver.ts';

const LEG = { from: 'bank', to: 'shop', amount: 1n };

async function startLinkedGateway(scope: CleanupScope, url: string) {
  const link = await FaultyLink.to({ after: (run) => scope.after(async () => run()) }, Number(new URL(url).port));
  const { http } = await startGateway(scope, `ledgerline://127.0.0.1:${link.port}?onlyGivenAddresses=true`);
  const client = new HttpClient(http);
  const reports = (metric: RegExp) =>
    until(`${http} reports ${metric}`, async () => metric.test(String((await client.get('/metrics')).bytes)));
  return { http, link, reports };
}

export async function checkCutOffGateways(scope: CleanupScope, drivers: readonly Driver[]): Promise<void> {
  const { url } = await startCluster(scope, { nodes: 1 });
  const [first, second] = await Promise.all([startLinkedGateway(scope, url), startLinkedGateway(scope, url)]);
  await using ledger = await Ledgerline.connect(url, { deadlineMs: SETTLE_MS, defaultDeadlineMs: SETTLE_MS });
  const accounts = ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.transfer({ key: 'before', ...LEG });
  const callAll = (request: object) => Promise.all(drivers.map((driver) => driver(request, SETTLE_MS)));
  for (const client of ['reader', 'writer'])
    await callAll({ client, method: 'connect', args: { urls: [first.http, second.http], deadlineMs: SETTLE_MS } });
  const tails = callAll({ client: 'reader', method: 'tail', args: { account: 'shop', count: 4 } });
  const allStreams = new RegExp(`^ledgerline_gateway_streams ${drivers.length}$`, 'm');
  await first.reports(allStreams);

  const heal = first.link.cut('dropped');
  const receipts = await callAll({ client: 'writer', method: 'transfer', key: 'one-cut-off', args: { ...LEG, amount: '1' } });
  for (const { value, error } of receipts) assert.equal(Object(value).offset, 3, error?.message);
  await second.reports(allStreams);

  second.link.cut('refused');
  await accounts.transfer({ key: 'both-cut-off', ...LEG });
  await second.reports(/route="\/v1\/log\/events",status="50[34]"/);
  heal();
  for (const { value, error } of await tails) {
    const offsets = Object(value).items?.map(({ offset }: { readonly offset: number }) => offset);
    assert.deepEqual(offsets, [1, 2, 3, 4], error?.message);
  }
}
