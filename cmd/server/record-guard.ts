// Keeps a node from bootstrapping a second ledger where its bootstrap record shows a first one, and writes that record
// before the node can serve. A node that already has a genesis never waits to write the record.
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { parseGenesis } from '../../consensus/ports/genesis.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { DataDirectory } from '../../log/data-directory.ts';
import type { RecordStore } from './bootstrap-record.ts';
import type { Log } from './log-lines.ts';
import { type BootstrapRecord, startCluster } from './record-state.ts';
import type { MarkSource } from './replacement-guard.ts';

const CHECK_INTERVAL_MS = 2_000;
/** The pause before a serving node retries a failed write. Each failure logs a warning. */
const WRITE_RETRY_MS = 60_000;

type Directory = Pick<DataDirectory, 'identity' | 'genesisText' | 'restoredFrom' | 'saveGenesis'>;

export class RecordGuard {
  readonly #store: RecordStore;
  readonly #directory: Directory;
  readonly #log: Log;
  readonly #archiveUrl: string | undefined;
  #isBootstrapping = true;
  #blocker: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(
    store: RecordStore,
    directory: Directory,
    { log, archiveUrl }: { readonly log: Log; readonly archiveUrl: string | undefined },
  ) {
    this.#store = store;
    this.#directory = directory;
    this.#log = log;
    this.#archiveUrl = archiveUrl;
    this.#blocker = `is reading ${store.name}`;
    if (directory.genesisText === undefined) void this.#poll();
  }

  /** See `FormingConfig.blocker`. */
  readonly blocker = (): string | undefined => this.#blocker;

  /**
   * Writes the record first, so that no genesis exists without it. Until the genesis is durable, the record lists its
   * incarnations: after a crash, exactly those directories may bootstrap again.
   */
  async saveGenesis(text: string): Promise<void> {
    this.#isBootstrapping = false;
    clearTimeout(this.#timer);
    const { clusterId: cluster, members } = genesisOf(text);
    const incarnations = members.map(({ incarnation }) => incarnation);
    const isFounder = incarnations.includes(this.#directory.identity.incarnation);
    await this.#store.update((record) => {
      if (!isFounder || (record?.state === 'started' && record.cluster === cluster)) return undefined;
      // The blocker may be stale.
      const reason = this.#reasonToWait(record);
      if (reason !== undefined) throw new Error(`cannot bootstrap, because ${this.#store.name} ${reason}`);
      return startCluster(record, { cluster, archive: this.#archiveUrl, incarnations });
    });
    await this.#directory.saveGenesis(text);
    await this.#recordStarted(cluster);
  }

  /** Runs in the background. The cluster may be older than its record, or have changed its archive. */
  recordServing(cluster: string): void {
    this.#recordStarted(cluster).catch((error: unknown) => {
      this.#log('bootstrap-record-failed', { error: messageOf(error) });
      if (!this.#isClosed) this.#timer = setTimeout(() => this.recordServing(cluster), WRITE_RETRY_MS);
    });
  }

  sourceFor(cluster: string): MarkSource {
    return { name: 'a bootstrap record', read: async () => ({ successor: await this.#store.successorOf(cluster) }) };
  }

  /** Idempotent. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #recordStarted(cluster: string): Promise<void> {
    return this.#store.update((record) => {
      if (record === undefined) return undefined;
      // A machine can join another cluster, but a release has only one.
      if (this.#store.kind === 'configmap' && (record.cluster ?? cluster) !== cluster)
        throw new Error(`${this.#store.name} names another cluster`);
      const started = startCluster(record, { cluster, archive: this.#archiveUrl });
      return isDeepStrictEqual(started, record) ? undefined : started;
    });
  }

  /** Never rejects. */
  async #poll(): Promise<void> {
    const reason = await this.#store.read().then(
      (record) => this.#reasonToWait(record),
      (error) => `cannot be read: ${messageOf(error)}`,
    );
    this.#blocker = reason && `does not bootstrap a new cluster, because ${this.#store.name} ${reason}`;
    if (this.#isBootstrapping && !this.#isClosed) this.#timer = setTimeout(() => void this.#poll(), CHECK_INTERVAL_MS);
  }

  #reasonToWait(record: BootstrapRecord | undefined): string | undefined {
    const { identity, restoredFrom } = this.#directory;
    if (record === undefined) return 'is missing. Run `helm upgrade` to create it';
    if (record.state === 'new' || record.incarnations.includes(identity.incarnation)) return undefined;
    if (record.state === 'restoring') {
      const isRestored = restoredFrom !== undefined && restoredFrom === record.digest;
      return isRestored ? undefined : 'records a restore that this volume lacks. Delete the pod, so that it restores again';
    }
    const started = 'records an earlier ledger. If its nodes still have their data, start them. Otherwise restore it';
    if (this.#store.kind === 'configmap') return `${started} as a new release: docs/operating/restore.md`;
    // Outside the chart, only an operator restores a directory.
    if (restoredFrom !== undefined) return undefined;
    return `${started}: docs/operating/restore.md. To start a new, empty ledger instead, delete that file on all nodes`;
  }
}

function genesisOf(text: string) {
  return parseGenesis(text, (input) => createHash('sha256').update(input, 'utf8').digest('hex'));
}
