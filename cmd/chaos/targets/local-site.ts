// The operator's commands for the loss of a local cluster. The restored nodes take over the addresses of the old ones.
import { execFile } from 'node:child_process';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { EXIT } from '../../shared/exit.ts';
import { type DevCluster, MAIN } from '../../testkit/dev-cluster.ts';
import { parseJson } from '../record/read-run.ts';
import type { LocalArchive } from './local-archive.ts';
import type { ReconcileRequest, Reconciliation, SiteControl } from './target.ts';

/** Enough to copy the log of the longest run. Ctrl-C ends a command earlier. */
const COMMAND_MS = 300_000;
/** `reconcile` prints a few hundred bytes for each lost transaction. */
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;

const RECONCILED = z.object({
  transactions: z.array(
    z.object({
      partition: z.int(),
      offset: z.int(),
      key: z.union([z.string(), z.object({ generated: z.string() })]),
      unproven: z.boolean().optional(),
    }),
  ),
  next: z.object({ text: z.string() }),
});

interface LocalSiteOptions {
  /** The directory of the cluster. */
  readonly directory: string;
  readonly program?: string | undefined;
  readonly archive: LocalArchive | undefined;
  readonly clientEnvironment: NodeJS.ProcessEnv;
}

interface Exit {
  readonly code: number | null;
  readonly out: string;
  /** Describes the exit, for a caller that did not expect it. */
  readonly error: Error;
}

export class LocalSite implements SiteControl {
  /** The old nodes are expected to exit with `REPLACED`. */
  isFencing = false;
  readonly #cluster: DevCluster;
  readonly #options: LocalSiteOptions;
  /** Has the backup, the old data directories, and the restored ones until the nodes get them. */
  readonly #lost: string;
  readonly #source: string;

  constructor(cluster: DevCluster, options: LocalSiteOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.#lost = resolve(options.directory, 'lost', 'data');
    this.#source = options.archive?.section.url ?? join(this.#lost, 'backup');
  }

  async saveBackup(): Promise<void> {
    await mkdir(this.#lost, { recursive: true });
    checkExit(await this.#run(['backup', 'save', this.#source]));
  }

  /** The nodes are restored in parallel, so that they share the wait for the fence. */
  async restore(): Promise<void> {
    const url = this.#options.archive?.prepareSuccessor();
    await mkdir(this.#lost, { recursive: true });
    this.isFencing = url !== undefined;
    const exits = this.#cluster.ids().map((node) =>
      this.#run(['restore', this.#source, '--replace', '--config', this.#cluster.configFile(node)], {
        LEDGERLINE_NODE_DATA: this.#restoredDirectory(node),
        LEDGERLINE_ARCHIVE_URL: url,
      }),
    );
    for (const exit of await Promise.all(exits)) checkExit(exit);
  }

  async replaceDisks(): Promise<void> {
    const { archive } = this.#options;
    this.isFencing = false;
    archive?.useSuccessor();
    for (const node of this.#cluster.ids()) {
      await rename(this.#cluster.dataDirectory(node), join(this.#lost, node));
      await rename(this.#restoredDirectory(node), this.#cluster.dataDirectory(node));
      if (archive === undefined) continue;
      const config = parseDocument(await readFile(this.#cluster.configFile(node), 'utf8'));
      config.setIn(['archive', 'url'], archive.prepareSuccessor());
      await writeFile(this.#cluster.configFile(node), config.toString());
    }
  }

  async reconcile({ disks, isConfirmed, exclude = [] }: ReconcileRequest): Promise<Reconciliation> {
    const sources = disks.length === 0 ? [this.#source] : disks.map((node) => join(this.#lost, node));
    const flags = [...(isConfirmed === true ? ['--yes'] : []), ...exclude.flatMap((key) => ['--exclude', `1:${key}`])];
    const { code, out, error } = await this.#run(['reconcile', ...sources, '--apply', ...flags, '--output', 'json']);
    const parsed = parseJson(out, RECONCILED);
    if (code === null || !('value' in parsed)) throw error;
    const unproven = parsed.value.transactions
      .filter((transaction) => transaction.partition === 1 && transaction.unproven === true)
      .map(({ offset, key }) => ({ offset, key: typeof key === 'string' ? key : key.generated, isGenerated: typeof key !== 'string' }));
    return { exit: code, nextStep: parsed.value.next.text, unproven };
  }

  async resume({ force }: { readonly force: boolean }): Promise<void> {
    checkExit(await this.#run(['resume', ...(force ? ['--force'] : [])]));
  }

  #restoredDirectory(node: string): string {
    return join(this.#lost, `restored-${node}`);
  }

  #run(words: readonly string[], variables = this.#options.clientEnvironment): Promise<Exit> {
    // The user's variables configure another cluster.
    const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(LEDGERLINE|OTEL)_/.test(name)));
    const options = {
      env: { ...inherited, ...variables },
      timeout: COMMAND_MS,
      killSignal: 'SIGKILL',
      maxBuffer: OUTPUT_BYTES_MAX,
    } as const;
    return new Promise((done) => {
      const child = execFile(process.execPath, [this.#options.program ?? MAIN, ...words], options, (_error, out, err) => {
        const error = new Error(`ledgerline ${words[0]} exited with ${child.signalCode ?? child.exitCode}: ${(err + out).trim()}`);
        done({ code: child.exitCode, out, error });
      });
    });
  }
}

function checkExit({ code, error }: Exit): void {
  if (code !== EXIT.ok) throw error;
}
