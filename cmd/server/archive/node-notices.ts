// A node's use of the notices in its archives: it reads whether a restore has replaced its cluster, and records in
// former archives where the cluster archives now.
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { Notices } from '../../../log/archive/notices.ts';
import type { ObjectStore } from '../../../log/archive/stores/object-store.ts';
import { openStore } from '../../../log/archive/stores/open-store.ts';
import type { ArchiveAccess } from '../../../log/identity/archive-source-file.ts';
import type { ArchiveConfig, HistoryConfig } from './archive-config.ts';

/** A former archive may stay read-only for good, so retries are rare. */
const MOVE_RETRY_MS = 600_000;

interface Options {
  readonly history: HistoryConfig | undefined;
  readonly cluster: string;
  readonly current: ArchiveAccess & Pick<ArchiveConfig, 'formerKeyFiles'>;
  /** Newest first. */
  readonly recorded: readonly ArchiveAccess[];
  readonly env: NodeJS.ProcessEnv;
  readonly log: (event: 'archive-notice-failed', fields: Readonly<Record<string, unknown>>) => void;
}

export class NodeNotices {
  readonly #options: Options;
  readonly #stores = new Set<ObjectStore>();
  /** The archives that are polled for a mark, by URL. They stay open. */
  readonly #polled = new Map<string, Notices>();
  #isClosed = false;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Includes the archive that was used last, because an old directory may be started with the restore's settings. */
  sources() {
    const { current, recorded } = this.#options;
    return [current, ...this.#former(recorded.slice(0, 1))].map((access) => {
      const { url } = access.settings;
      return {
        name: url,
        read: async () => {
          const notices = this.#polled.get(url) ?? (await this.#open(access, { isReadOnly: true }))?.notices;
          if (notices !== undefined) this.#polled.set(url, notices);
          const notice = await notices?.read();
          return notice && { successor: notice.replacedBy };
        },
      };
    });
  }

  /** Runs in the background. The configured archive needs a notice only if the cluster has returned to it. */
  recordMove(): void {
    const { current, recorded, log } = this.#options;
    for (const access of [current, ...this.#former(recorded)]) {
      const attempt = (): Promise<void> =>
        this.#setMovedTo(access, access === current ? undefined : current.settings.url).catch((error: unknown) => {
          if (!this.#isClosed) setTimeout(() => attempt().catch(() => undefined), MOVE_RETRY_MS).unref();
          throw error;
        });
      attempt().catch((error: unknown) => {
        // The archiver reports the failures of the configured archive.
        if (access !== current && !this.#isClosed) log('archive-notice-failed', { url: access.settings.url, error: messageOf(error) });
      });
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const store of this.#stores) this.#release(store);
  }

  #former(archives: readonly ArchiveAccess[]): ArchiveAccess[] {
    const { current, history } = this.#options;
    return archives
      .map((access) => history?.archives.find(({ knownAs }) => knownAs === access.settings.url) ?? access)
      .filter(({ settings }) => settings.url !== current.settings.url);
  }

  /** It reads first, because a writable store on a hung volume would take the thread that is reserved for uploads. */
  async #setMovedTo(access: ArchiveAccess, movedTo: string | undefined): Promise<void> {
    const polled = this.#polled.get(access.settings.url);
    const reader = polled ? { notices: polled, close: undefined } : await this.#open(access, { isReadOnly: true });
    if (reader === undefined || (await reader.notices.read().finally(reader.close))?.movedTo === movedTo) return;
    const writer = await this.#open(access, { isReadOnly: false });
    await writer?.notices.update(() => ({ movedTo })).finally(writer.close);
  }

  /** Returns `undefined` unless the location has an archive of this cluster. */
  async #open({ settings, keyFile }: ArchiveAccess, { isReadOnly }: { readonly isReadOnly: boolean }) {
    const { env, cluster, current } = this.#options;
    const formerKeyFiles = settings.url === current.settings.url ? [] : (current.formerKeyFiles ?? []);
    const store = await openStore(settings, { env, isReadOnly, needsDirectory: true });
    const close = (): void => this.#release(store);
    this.#stores.add(store);
    let isOwn = false;
    try {
      const notices = this.#isClosed ? undefined : await Notices.open(store, [keyFile, ...formerKeyFiles]);
      isOwn = notices?.archive.identity.cluster === cluster;
      return notices !== undefined && isOwn ? { notices, close } : undefined;
    } finally {
      if (!isOwn) close();
    }
  }

  #release(store: ObjectStore): void {
    this.#stores.delete(store);
    store.close();
  }
}
