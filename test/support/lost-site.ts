// For tests of `ledgerline reconcile`: a single node with accounts, which a test loses and restores, and its requests.

import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Accounts, SubmitReceipt } from '@ledgerline/client';
import type { DevClusterOptions } from '../../cmd/testkit/dev-cluster.ts';
import { generatedKey } from './generated-key.ts';
import { commandsOf, startCluster, temporaryDirectory, until } from './processes.ts';
import { connectTo, type Report, reconcile, restorePaused, saveBackup } from './reconciliation.ts';

export const asset = 'EUR/2';
export const fund = (key: string, to: string, amount: bigint) => ({ key, from: 'bank', to, amount });
export const buy = (key: string, from: string, amount: bigint) => ({ key, from, to: 'shop', amount });
export const sweep = (key: string, from: string) => ({ key, from, to: 'bank', amount: 10n ** 9n, upTo: true });

interface SiteOptions extends Partial<DevClusterOptions> {
  /** What differs in a restored cluster. */
  readonly restored?: Partial<DevClusterOptions>;
}

/** A cluster with open accounts. `lose` replaces it with a restore of the last `save`. */
export async function startSite(context: TestContext, { restored, ...options }: SiteOptions = {}) {
  const cluster = await startCluster(context, { nodes: 1, ...options });
  const ledger = await connectTo(context, cluster);
  for (let partition = 1; partition <= ledger.partitions; partition++)
    await ledger
      .accounts({ partition })
      .open([{ id: 'bank', asset, min: null }, ...['ann', 'bob', 'cy', 'shop'].map((id) => ({ id, asset }))]);
  const site = {
    cluster,
    ledger,
    accounts: ledger.accounts(),
    backup: '',
    async save(): Promise<void> {
      site.backup = await saveBackup(site.cluster, join(await temporaryDirectory(context), 'backup'));
    },
    async lose(...to: string[]): Promise<{ source: string; notes: string }> {
      const source = site.cluster.dataDirectory('n1');
      await site.ledger.close();
      await site.cluster.stop('SIGKILL');
      const { cluster, notes } = await restorePaused(context, site.backup, { ...options, ...restored, to });
      site.cluster = cluster;
      site.ledger = await connectTo(context, cluster);
      site.accounts = site.ledger.accounts();
      return { source, notes };
    },
    replay: (...args: string[]) => reconcile(site.cluster, ...args, '--apply'),
    balanceOf: async (id: string) => (await site.accounts.get(id))?.balance,
    /** Its key is generated. */
    tip: async (to: string, amount: bigint, effectiveAt?: Date) =>
      site.ledger
        .begin({ type: 'tip', key: await generatedKey(site.ledger), effectiveAt })
        .transfer({ from: 'bank', to, amount })
        .commit(),
    run: (...args: string[]) => commandsOf(site.cluster).run(...args),
  };
  await site.save();
  return site;
}

export function resultsOf({ transactions }: Report): string[] {
  return transactions.map(({ key, kind, result, action }) => `${typeof key === 'string' ? key : `(${kind})`} ${action ?? result}`);
}

export function expiryOf(accounts: Accounts, hold: string): Promise<void> {
  return until(`${hold} expires`, async () => (await accounts.getHold(hold))?.state === 'expired');
}

export function excluding(...names: string[]): string[] {
  return names.flatMap((name) => ['--exclude', name]);
}

/** As `--exclude` takes it. */
export function nameOf({ key, partition }: SubmitReceipt): string {
  return `${partition}:${'generated' in key ? Buffer.from(key.generated).toString('hex') : Buffer.from(key.named)}`;
}
