// Opens the archives of a node on first use: the configured one, and those with earlier history. A failed attempt is
// not remembered, so the node recovers when the store or a key file does.

import type { Timers } from '../../../consensus/ports/timers.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Genesis, LogBase } from '../../../consensus/vocabulary/types.ts';
import { checkOwner, createArchive, keyIn, openArchive, withAnyKey } from '../../../log/archive/archive.ts';
import { fromStore } from '../../../log/archive/archive-errors.ts';
import { type Archive, ArchiveError, type ArchiveIdentity, type EarlierArchive } from '../../../log/archive/archive-types.ts';
import type { KnownArchives, Location } from '../../../log/archive/known-archives.ts';
import { locateLink } from '../../../log/archive/locate-link.ts';
import type { ObjectStore, StoreError, StoreSettings } from '../../../log/archive/stores/object-store.ts';
import { openStore } from '../../../log/archive/stores/open-store.ts';
import { NEW_URL } from '../../../log/archive/write/chunk-writer.ts';
import { type Ancestry, ancestryField } from '../../../log/format/ancestry.ts';
import { restoreKindIn } from '../../../log/format/restore-kind.ts';
import type { ArchiveAccess, ArchiveSource, RecordedArchive } from '../../../log/identity/archive-source-file.ts';
import type { ArchiveConfig, HistoryConfig } from './archive-config.ts';

/**
 * How long a joined node leaves an empty location to the restored nodes. It covers a rolling restart, and is bounded
 * because every restored node may have been replaced under its old id.
 */
const JOINED_WAIT_MS = 600_000;
/** How long a new archive waits for the links of a previous one, whose failure may be the reason for the change. */
const PREVIOUS_WAIT_MS = 5_000;

export interface ConnectionOptions {
  readonly config: ArchiveConfig | undefined;
  readonly history: HistoryConfig | undefined;
  readonly source: ArchiveSource | undefined;
  /** The other archives of this cluster, as recorded. */
  readonly previous: readonly RecordedArchive[];
  readonly genesis: Genesis;
  readonly ancestry?: (() => Ancestry) | undefined;
  /** This node joined a restored cluster, and another member may be one of the restored nodes. */
  readonly mayPeerKnowEarlier: () => boolean;
  /** Called once if `archive.json` does not name the archive from which this node was restored. */
  readonly onEarlierMissing: (earlier: EarlierArchive) => void;
  readonly timers: Pick<Timers, 'monotonic' | 'after'>;
  readonly env: NodeJS.ProcessEnv;
}

/** What the running node knows about the configured location. */
export interface WriterContext extends Pick<Location, 'askPeers' | 'compaction'> {
  readonly known: KnownArchives;
  /** For each partition, the base of the local log and the last applied offset. */
  positions(): readonly { readonly base: LogBase; readonly appliedOffset: number }[];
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

  /** The archives with earlier history that are known without a request. Only a restore's sources have bounds. */
  get earlier(): EarlierArchive[] {
    const { config, history, source, previous, genesis } = this.#options;
    const sources = source?.earlier ?? [];
    const recorded = previous.map(({ settings }) => settings.url);
    // An entry with `movedFrom` only redirects a link, which may be in `archive.json`.
    const added = (history?.archives ?? []).filter(({ knownAs, settings }) => knownAs === settings.url).map(({ knownAs }) => knownAs);
    const urls = [...new Set([...recorded, ...added])].filter(
      (url) => url !== config?.settings.url && !sources.some((one) => one.url === url),
    );
    return [...urls.map((url) => ({ url, cluster: genesis.clusterId, through: [], restoredOffsets: [] })), ...sources];
  }

  /** Opens the configured archive for writing, and creates it if the location is empty and none belongs there. */
  openWritable(config: ArchiveConfig, context: WriterContext): Promise<Archive> {
    const { source, history, genesis } = this.#options;
    const { clusterId: cluster, partitions, limits } = genesis;
    return shared(this.#writable, config.settings.url, async () => {
      checkNotEarlier(config, source);
      const key = await keyIn(config.keyFile);
      const store = () => this.#store(config.settings, { isReadOnly: false });
      const archive = await context.known.openOrCreate({
        askPeers: context.askPeers,
        compaction: context.compaction,
        isConfirmedNew: history !== undefined,
        open: async () => {
          const found = await openArchive(await store(), { key }).catch((error: unknown) => {
            // While the store fails, the restored nodes cannot create the archive either.
            this.#emptySince = undefined;
            throw error;
          });
          if (found !== undefined) checkOwner(found, { cluster, partitions });
          return found;
        },
        create: async (others) => {
          if (this.#options.mayPeerKnowEarlier()) this.#checkMayCreate();
          const earlier = await this.#links(context, others);
          const { genesis, ancestry } = this.#options;
          const identity = { cluster, partitions, limits, earlier, ownArchive: config.settings.url };
          return createArchive(await store(), { ...identity, ...restoreKindIn(genesis), ...ancestryField(ancestry?.()) }, { key });
        },
      });
      // A follower rarely uploads, so a rolling restart would otherwise spread read-only credentials to every node.
      // If only large uploads fail, the chunks are still worth archiving.
      let largeUploadFailure: ArchiveError | undefined;
      const onLargeFailure = ({ what, next = 'Allow multipart uploads' }: StoreError): void => {
        largeUploadFailure = new ArchiveError('STORE', { what: `large snapshots cannot be archived: ${what}`, next: `${next}.` });
      };
      await fromStore((await store()).checkWritable({ onLargeFailure }));
      const [earlier] = source?.earlier ?? [];
      if (earlier !== undefined && !archive.identity.earlier.some((link) => link.cluster === earlier.cluster))
        this.#options.onEarlierMissing(earlier);
      return { ...archive, largeUploadFailure };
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
    const { source, config } = this.#options;
    return shared(this.#archives, url, async () => {
      const { settings, keyFile } = await this.#locate(url);
      return this.#openReadOnly(settings, [keyFile, source?.keyFile, config?.keyFile, ...(config?.formerKeyFiles ?? []), undefined]);
    });
  }

  /** How an earlier archive is reached. Rejects like `locateLink`. */
  async #locate(url: string): Promise<ArchiveAccess> {
    const { source, config, history, previous, env } = this.#options;
    const known = history?.archives.find(({ knownAs }) => knownAs === url) ?? previous.find(({ settings }) => settings.url === url);
    const fallbacks = { source: source?.settings, configured: config?.settings, env };
    return known ?? { settings: await locateLink(url, fallbacks), keyFile: source?.keyFile };
  }

  /** Aborts the requests in progress. It does not wait for a store that is still opening, which may hang. */
  close(): void {
    this.#isClosed = true;
    for (const opening of this.#stores.values()) opening.then((store) => store.close()).catch(() => undefined);
  }

  /** The links of a new archive. A restore from it is complete only once it has everything that is applied now. */
  async #links(context: WriterContext, others: readonly string[]): Promise<EarlierArchive[]> {
    const cluster = this.#options.genesis.clusterId;
    const { earlier } = this;
    const positions = context.positions();
    const bounds = { through: positions.map(({ base }) => base), restoredOffsets: positions.map(({ appliedOffset }) => appliedOffset) };
    const isOwn = (archive: EarlierArchive): boolean => archive.cluster === cluster;
    const linkTo = (url: string): EarlierArchive => ({ url, cluster, ...bounds });
    const known = [...others, ...earlier.filter(isOwn).map(({ url }) => url)];
    // A node that joined later has recorded neither the older archives nor the source of a restore.
    const identities = await Promise.all(known.map((url) => this.#maybeIdentityOf(linkTo(url))));
    const named = identities.map((identity) => (identity?.cluster === cluster ? identity.earlier : []));
    const sources = [earlier, ...named].find((links) => !links.every(isOwn))?.filter((link) => !isOwn(link)) ?? [];
    const recorded = [...others, ...this.#options.previous.map(({ settings }) => settings.url)];
    const isOfAncestor = await Promise.all(
      known.map((url, at) => !recorded.includes(url) && this.#isOfAncestor({ url, owner: identities[at]?.cluster }, sources)),
    );
    const own = new Set([
      ...known.filter((_, at) => !isOfAncestor[at]),
      ...named.flatMap((links) => links.filter(isOwn).map(({ url }) => url)),
    ]);
    for (const { url } of [...sources, defined(this.#options.config, 'the configured archive').settings]) own.delete(url);
    return [...[...own].map(linkTo), ...sources];
  }

  /**
   * A restore from a copy may need the original in `history.archives`, to mark it. That entry must not become a link,
   * which is permanent. `owner` is unknown if the location is unreadable, in which case the copy names its original.
   */
  async #isOfAncestor({ url, owner }: { readonly url: string; readonly owner: string | undefined }, sources: readonly EarlierArchive[]) {
    if (owner !== undefined) return [...sources, ...(this.#options.ancestry?.() ?? [])].some(({ cluster }) => cluster === owner);
    const [source] = sources;
    return source !== undefined && (await this.#maybeIdentityOf(source))?.ownArchive === url;
  }

  /** Returns `undefined` if the archive cannot be read in time. */
  #maybeIdentityOf(earlier: EarlierArchive): Promise<ArchiveIdentity | undefined> {
    return new Promise((resolve) => {
      const cancel = this.#options.timers.after(PREVIOUS_WAIT_MS, () => resolve(undefined));
      this.openEarlier(earlier)
        .finally(cancel)
        .then(
          (archive) => resolve(archive?.identity),
          () => resolve(undefined),
        );
    });
  }

  /** Only a restored node knows the earlier archives, which `archive.json` must name from its creation. */
  #checkMayCreate(): void {
    const now = this.#options.timers.monotonic();
    this.#emptySince ??= now;
    if (now - this.#emptySince >= JOINED_WAIT_MS) return;
    const what = 'the archive does not exist yet: waiting for a restored node to create it';
    throw new ArchiveError('STORE', { what, next: 'Configure the archive on the restored nodes first.' });
  }

  /** Tries each key file in turn, where `undefined` means no encryption. */
  async #openReadOnly(settings: StoreSettings, keyFiles: readonly (string | undefined)[]): Promise<Archive | undefined> {
    const store = await this.#store(settings, { isReadOnly: true });
    return withAnyKey(keyFiles, (key) => openArchive(store, { key }));
  }

  async #store(settings: StoreSettings, { isReadOnly }: { readonly isReadOnly: boolean }): Promise<ObjectStore> {
    if (this.#isClosed) throw new ArchiveError('STORE', { what: 'this node is shutting down', next: 'Use another node.' });
    const open = () => fromStore(openStore(settings, { env: this.#options.env, isReadOnly, needsDirectory: true }));
    return shared(this.#stores, JSON.stringify([settings, isReadOnly]), open);
  }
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
