// The cluster format of a running node. Raises it on disk first, then in memory, and then notifies the peer
// connections. See docs/internals/rollout.md.
import { type ClusterFormat, highestFormat, type LocalFormat, OLDEST_WRITTEN_FORMAT } from '../../consensus/ports/cluster-format.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { Serial } from '../../log/keys/serial.ts';
import type { FormatMarker } from '../../log/level/directory-lock.ts';
import type { Log } from './log-lines.ts';

/** Both stores record the format, because older nodes check the key index and older tools check the directory. */
interface FormatStores {
  readonly directory: FormatMarker;
  readonly keyIndex: FormatMarker;
}

export class NodeFormat implements LocalFormat {
  readonly #stores: FormatStores;
  readonly #log: Log;
  readonly #listeners: (() => void)[] = [];
  readonly #writes = new Serial();
  #current: ClusterFormat;

  private constructor(stores: FormatStores, log: Log) {
    this.#stores = stores;
    this.#log = log;
    this.#current = stores.directory.format;
  }

  /**
   * Raises the data of an earlier release to `OLDEST_WRITTEN_FORMAT`. Also completes the upgrade if one store has a
   * lower format, as happens after a crash or if it was deleted.
   */
  static async open(stores: FormatStores, log: Log, oldestWritten = OLDEST_WRITTEN_FORMAT): Promise<NodeFormat> {
    const stored = highestFormat(stores.directory.format, stores.keyIndex.format);
    const format = highestFormat(stored, oldestWritten);
    await raiseStores(stores, format);
    if (format > stored) log('format-raised', { format, cause: 'this version writes no lower format' });
    return new NodeFormat(stores, log);
  }

  get current(): ClusterFormat {
    return this.#current;
  }

  /** The listener runs synchronously when `current` changes, before anything in the new format can be sent. */
  onRaised(listener: () => void): void {
    this.#listeners.push(listener);
  }

  raise(format: ClusterFormat, cause: string): Promise<void> {
    return this.#writes.run(async () => {
      if (this.#current >= format) return;
      try {
        await raiseStores(this.#stores, format);
      } catch (error) {
        this.#log('format-not-raised', { format, error: messageOf(error) });
        throw error;
      }
      this.#current = format;
      this.#log('format-raised', { format, cause });
      for (const listener of this.#listeners) listener();
    });
  }
}

async function raiseStores({ directory, keyIndex }: FormatStores, format: ClusterFormat): Promise<void> {
  await directory.raiseFormat(format);
  await keyIndex.raiseFormat(format);
}
