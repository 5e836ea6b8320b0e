// Opens the archives of a node on first use: its own, and those of the clusters from which it was restored. A failed
// attempt is not remembered, so the node recovers when the store or a key file does.
import type { Timers } from '../../../consensus/ports/timers.ts';
import type { Genesis } from '../../../consensus/vocabulary/types.ts';
import { createArchive, openArchive, readKeyFile } from '../../../log/archive/archive.ts';
import { fromStore } from '../../../log/archive/archive-errors.ts';
import { type Archive, ArchiveError, type EarlierArchive } from '../../../log/archive/archive-types.ts';
import type { ObjectStore, StoreSettings } from '../../../log/archive/stores/object-store.ts';
import { openStore } from '../../../log/archive/stores/open-store.ts';
import { hasAmbientLocation } from '../../../log/archive/stores/s3-settings.ts';
import { NEW_URL } from '../../../log/archive/write/chunk-writer.ts';
import { hasCode } from '../../../log/format/errors.ts';
import type { ArchiveSource } from '../../../log/identity/archive-source-file.ts';
import type { ArchiveConfig } from './archive-config.ts';

/**
 * How long a joined node leaves an empty location to the restored nodes. It covers a rolling restart, and is bounded
 * because every restored node may have been replaced under its old id.
 */
const JOINED_WAIT_MS = 600_000;

export interface ConnectionOptions {
  readonly config: ArchiveConfig | undefined;
  readonly source: ArchiveSource | undefined;
  readonly genesis: Genesis;
  /** This node joined a restored cluster, and another member may be one of the restored nodes. */
  readonly mayPeerKnowEarlier: () => boolean;
  /** Called once if `archive.json` does not name the archive from which this node was restored. */
  readonly onEarlierMissing: (earlier: EarlierArchive) => void;
  readonly timers: Pick<Timers, 'monotonic'>;
  readonly env: NodeJS.ProcessEnv;
}

/** Throws `OTHER_HISTORY` if the cluster was restored from the configured archive, even if it is empty now. */
export function checkNotEarlier({ settings: { url } }: ArchiveConfig, source: ArchiveSource | undefined): void {
  if (source?.earlier.some((earlier) => earlier.url === url) !== true) return;
  const what = `${url} holds the history from which this cluster was restored, and a restored cluster never writes there`;
  throw new ArchiveError('OTHER_HISTORY', { what, next: NEW_URL });
}

export class ArchiveConnections {
  readonly #options: ConnectionOptions;
  readonly #stores = new Map<string, Promise<ObjectStore>>();
  readonly #archives = new Map<string, Promise<Archive | undefined>>();
  readonly #writable = new Map<string, Promise<Archive>>();
  /** Since when the configured location has been reachable and without an archive. */
  #emptySince: number | undefined;
  #isClosed = false;

  constructor(options: ConnectionOptions) {
    this.#options = options;
  }

  /** Opens the configured archive for writing, and creates it if the location is empty. */
  openWritable(config: ArchiveConfig): Promise<Archive> {
    const { source, genesis } = this.#options;
    return shared(this.#writable, config.settings.url, async () => {
      checkNotEarlier(config, source);
      const key = await keyIn(config.keyFile);
      const store = await this.#store(config.settings, { isReadOnly: false });
      if (this.#options.mayPeerKnowEarlier()) await this.#checkMayCreate(store, key);
      const identity = {
        cluster: genesis.clusterId,
        partitions: genesis.partitions,
        limits: genesis.limits,
        earlier: source?.earlier ?? [],
      };
      const archive = await createArchive(store, identity, { key });
      const [earlier] = identity.earlier;
      if (earlier !== undefined && !archive.identity.earlier.some(({ cluster }) => cluster === earlier.cluster))
        this.#options.onEarlierMissing(earlier);
      return archive;
    });
  }

  /** Reads have a connection pool of their own, so that they cannot delay uploads. */
  openOwn(config: ArchiveConfig): Promise<Archive | undefined> {
    return shared(this.#archives, '', async () => {
      checkNotEarlier(config, this.#options.source);
      const archive = await this.#openReadOnly(config.settings, [config.keyFile]);
      if (archive === undefined || archive.identity.cluster === this.#options.genesis.clusterId) return archive;
      throw new ArchiveError('OTHER_HISTORY', { what: `${archive.url} is the archive of another cluster`, next: NEW_URL });
    });
  }

  /** Only the URL comes from `earlier`, which may have been read from an object. The endpoint never does. */
  openEarlier({ url }: EarlierArchive): Promise<Archive | undefined> {
    const { source, config, env } = this.#options;
    const settings = [source?.settings, config?.settings].find((known) => known?.url.startsWith('s3:'));
    const keyFiles = [...new Set([source?.keyFile, config?.keyFile, undefined])];
    return shared(this.#archives, url, async () => {
      if (!url.startsWith('s3:')) return this.#openReadOnly({ url }, keyFiles);
      if (settings !== undefined || (await fromStore(hasAmbientLocation(env)))) return this.#openReadOnly({ ...settings, url }, keyFiles);
      throw new ArchiveError('STORE', {
        what: `${url} holds earlier history of this cluster, but this node has no S3 endpoint or region for it`,
        next: 'Set AWS_ENDPOINT_URL_S3, or AWS_REGION for Amazon S3, in the environment of this node, and restart it.',
      });
    });
  }

  /** Aborts the requests in progress. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const result of await Promise.allSettled(this.#stores.values())) if (result.status === 'fulfilled') result.value.close();
  }

  /** Only a restored node knows the earlier archives, which `archive.json` must name from its creation. */
  async #checkMayCreate(store: ObjectStore, key: Uint8Array | undefined): Promise<void> {
    const since = this.#emptySince;
    // While the store fails, the restored nodes cannot create the archive either.
    this.#emptySince = undefined;
    if ((await openArchive(store, { key })) !== undefined) return;
    const now = this.#options.timers.monotonic();
    this.#emptySince = since ?? now;
    if (now - this.#emptySince >= JOINED_WAIT_MS) return;
    const what = 'the archive does not exist yet: waiting for a restored node to create it';
    throw new ArchiveError('STORE', { what, next: 'Configure the archive on the restored nodes first.' });
  }

  /** Tries each key file in turn, where `undefined` means no encryption. */
  async #openReadOnly(settings: StoreSettings, keyFiles: readonly (string | undefined)[]): Promise<Archive | undefined> {
    const store = await this.#store(settings, { isReadOnly: true });
    let failure: unknown;
    for (const keyFile of keyFiles) {
      try {
        return await openArchive(store, { key: await keyIn(keyFile) });
      } catch (error) {
        if (!hasCode(error, 'KEY')) throw error;
        failure ??= error;
      }
    }
    throw failure;
  }

  async #store(settings: StoreSettings, { isReadOnly }: { readonly isReadOnly: boolean }): Promise<ObjectStore> {
    if (this.#isClosed) throw new ArchiveError('STORE', { what: 'this node is shutting down', next: 'Use another node.' });
    const open = () => fromStore(openStore(settings, { env: this.#options.env, isReadOnly }));
    return shared(this.#stores, JSON.stringify([settings, isReadOnly]), open);
  }
}

async function keyIn(keyFile: string | undefined): Promise<Uint8Array | undefined> {
  return keyFile === undefined ? undefined : readKeyFile(keyFile);
}

/** Shares an attempt among its callers, and keeps its result unless that is a rejection or `undefined`. */
function shared<T>(results: Map<string, Promise<T>>, key: string, attempt: () => Promise<T>): Promise<T> {
  const known = results.get(key);
  if (known !== undefined) return known;
  const started = attempt();
  results.set(key, started);
  started.then(
    (result) => result ?? results.delete(key),
    () => results.delete(key),
  );
  return started;
}
