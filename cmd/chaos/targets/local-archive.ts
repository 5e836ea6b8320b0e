// The archive of a local cluster, and the node that is restored from it. The nodes reach its directory through a
// symbolic link, so that one rename takes the store away from all of them, without root.
import { execFile } from 'node:child_process';
import { mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { DevCluster, MAIN } from '../../testkit/dev-cluster.ts';
import type { RecordEvent } from '../record/run-record.ts';
import type { ArchiveControl, StoreState } from './target.ts';

/** The delay of each request to a slow store. It exceeds the time after which a node repeats a request. */
export const SLOW_STORE_MS = 3_000;
/** The minimum, so that reads of old history reach the store. */
const CACHE = '1MiB';

interface LocalArchiveOptions extends Pick<DevCluster, 'setSlowStore'> {
  /** The directory of the cluster. */
  readonly directory: string;
  readonly partitions: number;
  readonly program?: string | undefined;
  readonly record: RecordEvent;
}

export class LocalArchive implements ArchiveControl {
  readonly volume: string;
  readonly mountPoint: string;
  readonly record: RecordEvent;
  /** The `archive` section of each node's configuration. */
  readonly section: { readonly url: string; readonly cache: string };
  readonly #options: LocalArchiveOptions;
  readonly #link: string;
  #url: string;
  #restored: DevCluster | undefined;

  constructor(options: LocalArchiveOptions) {
    this.#options = options;
    this.record = options.record;
    this.volume = resolve(options.directory, 'archive', 'data');
    this.mountPoint = resolve(options.directory, 'archive', 'mount-point');
    this.#link = resolve(options.directory, 'archive', 'store');
    this.section = { url: pathToFileURL(this.#link).href, cache: CACHE };
    this.#url = this.section.url;
    mkdirSync(this.volume, { recursive: true });
    this.setState('healthy');
  }

  setState(state: StoreState): void {
    if (state === 'unmounted') {
      // An upload that was in progress during an earlier unmount may have left files.
      rmSync(this.mountPoint, { recursive: true, force: true });
      mkdirSync(this.mountPoint);
    }
    // Every call through a link to itself fails.
    const destination = { healthy: this.volume, slow: this.volume, unmounted: this.mountPoint, down: this.#link }[state];
    symlinkSync(basename(destination), `${this.#link}.new`);
    renameSync(`${this.#link}.new`, this.#link);
    this.#options.setSlowStore(state === 'slow' ? { path: this.#link, delayMs: SLOW_STORE_MS } : undefined);
  }

  /** Returns the URL of an empty archive, for the cluster that replaces this one. */
  prepareSuccessor(): string {
    const volume = resolve(this.#options.directory, 'new-archive', 'data');
    mkdirSync(volume, { recursive: true });
    return pathToFileURL(volume).href;
  }

  /** From now on, `restore` reads the archive of that cluster. */
  useSuccessor(): void {
    this.#url = this.prepareSuccessor();
  }

  async restore(signal: AbortSignal): Promise<{ readonly id: string; readonly url: string }> {
    const { partitions, program = MAIN } = this.#options;
    const directory = resolve(this.#options.directory, 'restored');
    // The user's variables configure another cluster.
    const env = { ...process.env };
    for (const name of Object.keys(env)) if (/^(LEDGERLINE|OTEL)_/.test(name)) env[name] = undefined;
    const cluster = await DevCluster.prepare({
      directory,
      nodes: 1,
      partitions,
      basePort: 0,
      env,
      isDetached: true,
      program: () => program,
    });
    this.#restored = cluster;
    const [id = ''] = cluster.ids();
    await promisify(execFile)(process.execPath, [program, 'restore', this.#url, '--drill', '--config', cluster.configFile(id)], {
      env,
      signal,
    });
    cluster.startNode(id);
    return { id, url: `${cluster.url}?drill=true` };
  }

  async close(): Promise<void> {
    await this.#restored?.stop('SIGKILL');
  }
}
