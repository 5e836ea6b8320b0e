// The LevelDB database in `key-index`, as the lock of a data directory and the marker of its cluster format. The file
// lock of LevelDB is released even by kill -9. level-key-index.ts reads the keys that format 1 has stored there.
import { type ClusterFormat, highestFormat, NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import { LevelStore } from './level-store.ts';

const VERSION_BYTES = 8;

/** The version of the database is the cluster format. Every release checks it before it opens anything else. */
export interface FormatMarker {
  readonly format: ClusterFormat;
  /** Raises the format to at least `format`. Durable before it resolves. Calls must not overlap. */
  raiseFormat(format: ClusterFormat): Promise<void>;
}

export class DirectoryLock implements FormatMarker {
  readonly store: LevelStore;
  #format: ClusterFormat;

  private constructor(store: LevelStore, format: ClusterFormat) {
    this.store = store;
    this.#format = format;
  }

  /**
   * Opens or creates the database, and reads no keys. Throws `LOCKED` if another process has it open, `VERSION` if a
   * later version wrote it, `CORRUPT`, and `IO`.
   */
  static async open(path: string): Promise<DirectoryLock> {
    const store = await LevelStore.open({ what: 'key index', path });
    try {
      return new DirectoryLock(store, highestFormat(await store.checkVersion(NEWEST_CLUSTER_FORMAT, VERSION_BYTES)));
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  get format(): ClusterFormat {
    return this.#format;
  }

  async raiseFormat(format: ClusterFormat): Promise<void> {
    if (this.#format >= format) return;
    await this.store.writeVersion(format, VERSION_BYTES);
    this.#format = format;
  }

  /** Releases the lock. */
  close(): Promise<void> {
    return this.store.close();
  }
}
