// Makes parts of one node's storage slow or hang, for one partition or for all. It wraps the ports of each process of
// the node, so a fault outlasts a restart.

import type { Random } from '../../cmd/shared/random.ts';
import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import type { KeyIndex } from '../../consensus/ports/key-index.ts';
import type { KeyTransfer } from '../../consensus/ports/key-transfer.ts';
import type { StateStore } from '../../consensus/ports/state-store.ts';
import { openedAs } from '../../log/disk/synced-writes.ts';
import { isFalsePositive } from './key-index.ts';
import type { SimProcess } from './process.ts';

/** The work of the log includes the other files in the directory of its partition. */
export type StorageWork = `${'log' | 'state' | 'key'}-${'read' | 'write'}` | 'snapshot-load';

interface StorageFault {
  readonly work: readonly StorageWork[];
  readonly partition?: number | undefined;
  /** Infinite if the work hangs. */
  readonly delayMs: number;
}

/** A delay varies by this fraction in each direction. */
const JITTER_SHARE = 0.2;

export class StorageFaults {
  /** While the key filters are loading, every key may exist, and lookups wait. */
  isLoadingKeys = false;
  readonly #random: Random;
  readonly #onHang: (work: StorageWork) => void;
  #faults: StorageFault[] = [];
  /** Each function lets one delayed call continue. */
  readonly #waiting = new Set<() => void>();

  constructor(random: Random, onHang: (work: StorageWork) => void) {
    this.#random = random;
    this.#onHang = onHang;
  }

  add(fault: StorageFault): void {
    this.#faults.push(fault);
  }

  /** Removes all faults, and lets the delayed calls continue. */
  heal(): void {
    this.#faults = [];
    this.isLoadingKeys = false;
    for (const resume of this.#waiting) resume();
  }

  /** A write reaches the page cache without delay, and its fsync waits. */
  wrapDisk(disk: Disk, process: SimProcess): Disk {
    const wait = (work: StorageWork, path: string) => this.#wait(process, work, Number(/partition-(\d+)/.exec(path)?.[1] ?? 0));
    const wrapFile = (file: DiskFile, path: string) =>
      overriding(file, {
        read: (...args) => wait('log-read', path).then(() => file.read(...args)),
        sync: () => wait('log-write', path).then(() => file.sync()),
      });
    return overriding(disk, {
      open: async (path, options) => openedAs(wrapFile(await disk.open(path, { create: options.create }), path), options),
      syncDirectory: (path) => wait('log-write', path).then(() => disk.syncDirectory(path)),
    });
  }

  wrapKeys(index: KeyIndex, process: SimProcess): KeyIndex {
    const wait = (work: StorageWork, partition: number) => this.#wait(process, work, partition);
    const wrapTransfer = (transfer: KeyTransfer | undefined, partition: number) =>
      transfer &&
      overriding(transfer, {
        read: (range) => transfer.read(range).finally(() => wait('key-read', partition)),
        fetchMissing: (source) => transfer.fetchMissing((range) => source(range).finally(() => wait('key-write', partition))),
      });
    return overriding(index, {
      isLoading: (partition) => this.isLoadingKeys || index.isLoading?.(partition) === true,
      // The real filters would avoid nearly all reads of an index this small.
      mayContain: (partition, id) => this.isLoadingKeys || isFalsePositive(id) || index.mayContain(partition, id),
      screen: (...args) => (this.isLoadingKeys ? undefined : index.screen?.(...args)),
      transfer: (partition) => wrapTransfer(index.transfer?.(partition), partition),
      getMany: (partition, ...args) => index.getMany(partition, ...args).finally(() => wait('key-read', partition)),
      putBound: (partition, ...args) => index.putBound(partition, ...args).finally(() => wait('key-write', partition)),
      load: (partition, ...args) => wait('snapshot-load', partition).then(() => index.load(partition, ...args)),
    });
  }

  wrapState(store: StateStore, process: SimProcess): StateStore {
    const wait = (work: StorageWork, partition: number) => this.#wait(process, work, partition);
    return overriding(store, {
      apply: (partition, ...args) => wait('state-write', partition).then(() => store.apply(partition, ...args)),
      load: (partition, ...args) => wait('snapshot-load', partition).then(() => store.load(partition, ...args)),
      view: async (partition) => {
        const view = await store.view(partition);
        return overriding(view, {
          getMany: (keys) => view.getMany(keys).finally(() => wait('state-read', partition)),
          range: (options) => view.range(options).finally(() => wait('state-read', partition)),
        });
      },
    });
  }

  #wait(process: SimProcess, work: StorageWork, partition: number): Promise<void> {
    let delayMs = work === 'key-read' && this.isLoadingKeys ? Number.POSITIVE_INFINITY : 0;
    for (const fault of this.#faults) {
      if (fault.work.includes(work) && (fault.partition ?? partition) === partition) delayMs = Math.max(delayMs, fault.delayMs);
    }
    if (delayMs === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const resume = () => {
        if (this.#waiting.delete(resume)) process.after(0, resolve);
      };
      this.#waiting.add(resume);
      if (Number.isFinite(delayMs)) process.scheduler.after(delayMs * this.#random.between(1 - JITTER_SHARE, 1 + JITTER_SHARE), resume);
      else this.#onHang(work);
    });
  }
}

/** A port that has these methods, and otherwise those of `port`. */
function overriding<Port extends object>(port: Port, methods: Partial<NoInfer<Port>>): Port {
  return new Proxy(port, {
    set: (_, name, value) => Reflect.set(port, name, value),
    get: (_, name) => {
      const value: unknown = Reflect.get(methods, name) ?? Reflect.get(port, name);
      return typeof value === 'function' ? value.bind(port) : value;
    },
  });
}
