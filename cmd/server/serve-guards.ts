// Combines the guards that keep a node from starting an empty ledger or serving a replaced one. It loads only those
// that the node's settings need.
import type { DataDirectory } from '../../log/data-directory.ts';
import type { BootstrapGuard } from './archive/bootstrap-guard.ts';
import type { NodeNotices } from './archive/node-notices.ts';
import type { Log } from './log-lines.ts';
import type { RecordGuard } from './record-guard.ts';
import { ReplacementGuard } from './replacement-guard.ts';
import type { ServerConfig } from './server-config.ts';

interface Context {
  readonly env: NodeJS.ProcessEnv;
  readonly log: Log;
  readonly signal: AbortSignal;
  readonly exitNow: (error: unknown) => never;
}

export class NodeGuards {
  readonly #config: ServerConfig;
  readonly #directory: DataDirectory;
  readonly #context: Context;
  readonly #isNew: boolean;
  #bootstrap: BootstrapGuard | undefined;
  #record: RecordGuard | undefined;
  #notices: NodeNotices | undefined;
  #replacement: ReplacementGuard | undefined;

  constructor(config: ServerConfig, directory: DataDirectory, context: Context) {
    this.#config = config;
    this.#directory = directory;
    this.#context = context;
    this.#isNew = directory.genesisText === undefined;
  }

  /** See `FormingConfig.blocker`. */
  readonly blocker = (): string | undefined => this.#record?.blocker() ?? this.#bootstrap?.blocker();

  /** Empty unless the cluster is replaced. */
  get waitingFor(): string {
    return this.#replacement?.waitingFor ?? '';
  }

  async start(): Promise<void> {
    const { archive, cluster, node } = this.#config;
    const { genesisText, restoredFrom } = this.#directory;
    const { env, log } = this.#context;
    // A node that joins, was restored or has a genesis continues an existing ledger.
    if (archive !== undefined && cluster.kind !== 'join' && genesisText === undefined && restoredFrom === undefined) {
      const { BootstrapGuard } = await import('./archive/bootstrap-guard.ts');
      this.#bootstrap = new BootstrapGuard(archive.settings, env);
    }
    // The record is set by a variable, which an earlier release ignores after a rollback.
    if (!env.LEDGERLINE_BOOTSTRAP_RECORD) return;
    const { checkRecordLocation, openRecord } = await import('./bootstrap-record.ts');
    const { RecordGuard } = await import('./record-guard.ts');
    const warning = checkRecordLocation(env.LEDGERLINE_BOOTSTRAP_RECORD, node.data);
    if (warning !== undefined) log('bootstrap-record-failed', { error: warning });
    const store = await openRecord(env.LEDGERLINE_BOOTSTRAP_RECORD, env);
    this.#record = new RecordGuard(store, this.#directory, { log, archiveUrl: archive?.settings.url });
  }

  saveGenesis(text: string): Promise<void> {
    return (this.#record ?? this.#directory).saveGenesis(text);
  }

  /**
   * Waits until the node may serve this cluster. Returns false if the node is stopped first. If the cluster is replaced
   * later, the process exits after `drain`.
   */
  async admit(cluster: string, drain: () => Promise<void>): Promise<boolean> {
    const { archive, history, node } = this.#config;
    const { env, log, signal, exitNow } = this.#context;
    this.#bootstrap?.close();
    if (archive !== undefined) {
      const { NodeNotices } = await import('./archive/node-notices.ts');
      const recorded = this.#directory.ownArchives;
      this.#notices = new NodeNotices({ cluster, current: archive, recorded, history, env, log });
    }
    const sources = [this.#record?.sourceFor(cluster) ?? [], this.#notices?.sources() ?? []].flat();
    this.#replacement = new ReplacementGuard({ sources, data: node.data, log, drain, stop: exitNow, isNew: this.#isNew });
    await this.#replacement.admit(signal);
    if (signal.aborted) return false;
    // A replaced node must record nothing, because its successor may have the same record and settings.
    this.#record?.recordServing(cluster);
    this.#notices?.recordMove();
    return true;
  }

  close(): void {
    for (const guard of [this.#bootstrap, this.#record, this.#replacement, this.#notices]) guard?.close();
  }
}
