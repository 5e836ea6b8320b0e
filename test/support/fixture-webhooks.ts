// The webhooks of a release fixture. The release and this build run them with the same command lines.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import type { Ledgerline } from '@ledgerline/client';
import { Instance, webhookOf } from '../processes/webhook/instances.ts';
import type { Delivery } from '../processes/webhook/receiver.ts';
import { type CleanupScope, until } from './processes.ts';

/** The filters of each webhook, which are stored with its checkpoint. */
export const WEBHOOKS = {
  everything: '--declined',
  markers: '--type marker --account marker:to --account-prefix marker: --tag marker=yes --partition 1',
};

/** The ids and bodies that each webhook has sent, in order. */
export type Deliveries = Record<string, readonly Pick<Delivery, 'id' | 'event'>[]>;

/** What the release sent up to the stored checkpoints, and what it sent when it continued from them. */
export interface RecordedDeliveries {
  readonly delivered: Deliveries;
  readonly pending: Deliveries;
}

/** Commits a transfer that every webhook sends, and returns its offset. */
export async function commitMarker(ledger: Ledgerline, key: string): Promise<number> {
  const accounts = ledger.accounts();
  const [from, to] = ['marker:from', 'marker:to'];
  if ((await accounts.get(to)) === undefined) await accounts.open([from, to].map((id) => ({ id, asset: 'EUR/2', min: null })));
  return (await accounts.transfer({ key, from, to, amount: 1n, type: 'marker', tags: { marker: 'yes' } })).offset;
}

/** Runs each webhook until it has sent the marker at `offset`. The binary `node` runs the command `main`. */
export async function deliverThrough(
  scope: CleanupScope,
  offset: number,
  { node, main, url, database }: Readonly<Record<'node' | 'main' | 'url' | 'database', string>>,
): Promise<Deliveries> {
  const deliveries: Deliveries = {};
  for (const [name, filters] of Object.entries(WEBHOOKS)) {
    const { receiver, secretFile, env } = await webhookOf(scope, name, { LEDGERLINE_URL: url, LEDGERLINE_DATABASE: database });
    const flags = ['--to', receiver.url, '--secret-file', secretFile, '--from', 'beginning', ...filters.split(' ')];
    const instance = Instance.of(
      scope,
      spawn(node, [main, 'webhook', 'run', name, ...flags], { env, stdio: ['ignore', 'ignore', 'pipe'] }),
    );
    await until(`${name} sends offset ${offset}`, () => receiver.offsets.includes(offset) || instance.code !== undefined);
    await instance.stop();
    assert.equal(receiver.unverified, 0);
    deliveries[name] = receiver.deliveries.map(({ id, event }) => ({ id, event }));
  }
  return deliveries;
}
