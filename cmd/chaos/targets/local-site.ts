// The operator's commands for the loss of a local cluster. The restored nodes take over the addresses of the old ones.
import { execFile } from 'node:child_process';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { EXIT } from '../../shared/exit.ts';
import { type DevCluster, MAIN } from '../../testkit/dev-cluster.ts';
import type { SiteControl } from './target.ts';

/** Enough to copy the log of the longest run. Ctrl-C ends a command earlier. */
const COMMAND_MS = 300_000;

interface LocalSiteOptions {
  /** The directory of the cluster. */
  readonly directory: string;
  readonly program?: string | undefined;
  readonly clientEnvironment: NodeJS.ProcessEnv;
}

export function localSite(cluster: DevCluster, { directory, program = MAIN, clientEnvironment }: LocalSiteOptions): SiteControl {
  const lost = resolve(directory, 'lost', 'data');
  const backup = join(lost, 'backup');
  // The user's variables configure another cluster.
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(LEDGERLINE|OTEL)_/.test(name)));
  const run = (words: readonly string[], variables: NodeJS.ProcessEnv, expected: number = EXIT.ok): Promise<void> =>
    new Promise((done, fail) => {
      const options = { env: { ...inherited, ...variables }, timeout: COMMAND_MS, killSignal: 'SIGKILL' } as const;
      const child = execFile(process.execPath, [program, ...words], options, (_error, out, err) => {
        if (child.exitCode === expected) done();
        else fail(new Error(`ledgerline ${words[0]} exited with ${child.signalCode ?? child.exitCode}: ${(err + out).trim()}`));
      });
    });
  return {
    async saveBackup() {
      await mkdir(lost, { recursive: true });
      await run(['backup', 'save', backup], clientEnvironment);
    },
    async restore() {
      for (const node of cluster.ids()) await rename(cluster.dataDirectory(node), join(lost, node));
      try {
        for (const node of cluster.ids()) await run(['restore', backup, '--replace', '--config', cluster.configFile(node)], {});
      } catch (error) {
        // Healing would otherwise start a mixture of restored and empty nodes.
        for (const node of cluster.ids()) {
          await rm(cluster.dataDirectory(node), { recursive: true, force: true });
          await rename(join(lost, node), cluster.dataDirectory(node));
        }
        throw error;
      }
    },
    // The command must report that the backup may lack the last seconds.
    reconcile: () => run(['reconcile', backup, '--apply'], clientEnvironment, EXIT.inconclusive),
    resume: () => run(['resume'], clientEnvironment),
  };
}
