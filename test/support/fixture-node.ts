// Starts a node of this build on the data directory, the backup or the archive of a fixture.
import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { drillUnlessReplacing, liftDrill } from './drill.ts';
import { type CleanupScope, Cleanups, commandInProcess, READY_MS, temporaryDirectory } from './processes.ts';

/** Creates the data directory of the only node. */
type Fill = (cluster: DevCluster) => Promise<void>;

export interface FixtureNode {
  readonly cluster: DevCluster;
  readonly ledger: Ledgerline;
}

async function prepareNode(scope: CleanupScope): Promise<{ readonly cluster: DevCluster; readonly cleanups: Cleanups }> {
  const cleanups = new Cleanups();
  scope.after(() => cleanups.run());
  const cluster = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: await temporaryDirectory(cleanups) });
  cleanups.after(() => cluster.stop('SIGKILL'));
  return { cluster, cleanups };
}

export async function startFixtureNode(scope: CleanupScope, fill: Fill): Promise<FixtureNode> {
  const { cluster, cleanups } = await prepareNode(scope);
  await fill(cluster);
  cluster.startNode('n1');
  const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  return { cluster, ledger };
}

/** Verifies and restores a backup or an archive. */
export function restoring(source: string, ...restoreFlags: string[]): Fill {
  return async (cluster) => {
    for (const command of [
      ['backup', 'verify', source],
      ['restore', source, ...drillUnlessReplacing(restoreFlags), '--config', cluster.configFile('n1'), ...restoreFlags],
    ]) {
      const { code, out, err } = await commandInProcess(command);
      assert.equal(code, 0, out + err);
    }
    await liftDrill(cluster.dataDirectory('n1'));
  };
}

/** Copies the data directory of a fixture, so that the cluster keeps its id. `sections` extend the configuration. */
export function copying(fixture: string, sections: object = {}): Fill {
  return async (cluster) => {
    await cp(`${fixture}/data`, cluster.dataDirectory('n1'), { recursive: true });
    // The node keeps the addresses of its genesis, and listens on the free ports of this test.
    const addressesIn = async (file: string, peerKey: string, clientKey: string) => {
      const text = await readFile(file, 'utf8');
      const [peer, client] = [peerKey, clientKey].map((key) => new RegExp(`${key}\\W+([\\d.]+:\\d+)`).exec(text)?.[1]);
      return { peer, client };
    };
    const listen = await addressesIn(cluster.configFile('n1'), 'peer', 'client');
    const member = { id: 'n1', ...(await addressesIn(`${fixture}/data/genesis`, 'peerAddress', 'clientAddress')) };
    await writeFile(
      cluster.configFile('n1'),
      JSON.stringify({ node: { id: 'n1', data: 'data' }, listen, cluster: { initialMembers: [member] }, ...sections }),
    );
  };
}

/** Omits the files that LevelDB recreates at startup, and the key index of a backup, which is only its lock. */
export function copyToFixture(source: string, target: string): Promise<void> {
  return cp(source, target, { recursive: true, filter: (path) => !/\/(LOCK|LOG|LOG\.old|data-0001\/key-index)$/.test(path) });
}
