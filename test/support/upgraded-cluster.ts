// A cluster of an earlier format that runs the current build. A release has to create it, because the current build
// creates clusters of the newest format.
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { type CleanupScope, type ClusterOptions, MAIN, ready, startCluster } from './processes.ts';

export interface UpgradedCluster {
  readonly cluster: DevCluster;
  /** Sets the command with which a node is started from now on. */
  readonly install: (id: string, program: string) => void;
  /** Stops a node, and starts it with this command. Does not wait for it. */
  readonly restart: (id: string, program: string) => Promise<void>;
}

/** `releasedMain` creates the cluster. Then all nodes are restarted with the current build. */
export async function startUpgradedCluster(
  scope: CleanupScope,
  releasedMain: string,
  options: ClusterOptions = {},
): Promise<UpgradedCluster> {
  const programs = new Map<string, string>();
  const cluster = await startCluster(scope, { ...options, program: (id) => programs.get(id) ?? releasedMain });
  const install = (id: string, program: string): void => void programs.set(id, program);
  const restart = async (id: string, program: string): Promise<void> => {
    if (cluster.isRunning(id)) await cluster.kill(id, 'SIGTERM');
    install(id, program);
    cluster.startNode(id);
  };
  await Promise.all(cluster.ids().map((id) => restart(id, MAIN)));
  await ready(cluster, { everyNode: true });
  return { cluster, install, restart };
}
