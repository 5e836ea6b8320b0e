// A real cluster of one node, which a test replaces with the restore of a backup, at the same address.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Ledgerline } from '@ledgerline/client';
import { drillUnlessReplacing, liftDrill } from './drill.ts';
import { type CleanupScope, commandsOf, READY_MS, ready, startCluster, temporaryDirectory } from './processes.ts';

export async function restorableSite(scope: CleanupScope, options: Parameters<typeof startCluster>[1] = {}) {
  const cluster = await startCluster(scope, { nodes: 1, ...options });
  const connect = (): Promise<Ledgerline> => Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const site = {
    url: cluster.url,
    command: commandsOf(cluster).json,
    /** A restore replaces the client. */
    ledger: await connect(),
    async backUp(): Promise<string> {
      const backup = join(await temporaryDirectory(scope), 'backup');
      await site.command('backup', 'save', backup);
      return backup;
    },
    async restore(backup: string, ...flags: string[]): Promise<void> {
      await site.ledger.close();
      await cluster.kill('n1');
      await rm(cluster.dataDirectory('n1'), { recursive: true });
      await site.command('restore', backup, ...drillUnlessReplacing(flags), '--config', cluster.configFile('n1'), ...flags);
      await liftDrill(cluster.dataDirectory('n1'));
      cluster.startNode('n1');
      await ready(cluster);
      site.ledger = await connect();
    },
  };
  scope.after(() => site.ledger.close());
  return site;
}
