// Wraps a partition's real snapshot store, and reports every finished snapshot to the checkers.
import type { SnapshotReceiver, SnapshotRecord, SnapshotStore, SnapshotWriter } from '../../consensus/ports/snapshot-store.ts';
import type { NodeId, SnapshotHeader, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import type { Coverage } from './coverage.ts';
import type { ObservedKeys } from './observed-keys.ts';
import type { SnapshotChecker } from './snapshot-checker.ts';

export interface ObservedSnapshotsOptions {
  readonly node: NodeId;
  readonly checker: SnapshotChecker;
  readonly coverage: Coverage;
  readonly keys: ObservedKeys | undefined;
  /** The offset up to which the key index is durable, or `undefined` if that cannot be observed. */
  readonly indexedThrough: () => number | undefined;
}

export class ObservedSnapshots implements SnapshotStore {
  readonly #inner: SnapshotStore;
  readonly #options: ObservedSnapshotsOptions;

  constructor(inner: SnapshotStore, options: ObservedSnapshotsOptions) {
    this.#inner = inner;
    this.#options = options;
    if (inner.damaged().length > 0) options.coverage.hit('snapshot: damaged one found at the start');
  }

  list(): readonly SnapshotInfo[] {
    return this.#inner.list();
  }

  damaged(): readonly { readonly index: number; readonly why: string }[] {
    return this.#inner.damaged();
  }

  quarantine(index: number, why: string): void {
    this.#inner.quarantine(index, why);
  }

  async create(header: SnapshotHeader): Promise<SnapshotWriter> {
    const writer = await this.#inner.create(header);
    return {
      write: (section, bytes) => writer.write(section, bytes),
      finish: async () => this.#finished(await writer.finish(), 'taken'),
      abort: () => writer.abort(),
    };
  }

  async receive(info: SnapshotInfo): Promise<SnapshotReceiver> {
    if (info.isThin) this.#options.keys?.receivesThin();
    const receiver = await this.#inner.receive(info);
    if (receiver.received > 0) this.#options.coverage.hit('snapshot: reception resumed');
    return {
      received: receiver.received,
      write: (position, bytes) => receiver.write(position, bytes),
      finish: async () => this.#finished(await receiver.finish(), 'received'),
      close: () => receiver.close(),
    };
  }

  read(index: number): AsyncIterable<SnapshotRecord> {
    this.#options.coverage.hit(this.#inner.list()[0]?.isThin ? 'snapshot: thin one read' : 'snapshot: read');
    return this.#inner.read(index);
  }

  verify(index: number): Promise<SnapshotInfo> {
    return this.#inner.verify(index);
  }

  readBytes(options: { readonly index: number; readonly position: number; readonly length: number }): Promise<Uint8Array> {
    return this.#inner.readBytes(options);
  }

  keepNewest(count: number): Promise<void> {
    return this.#inner.keepNewest(count);
  }

  remove(index: number): Promise<void> {
    return this.#inner.remove(index);
  }

  removeBelow(index: number): Promise<void> {
    return this.#inner.removeBelow(index);
  }

  #finished(info: SnapshotInfo, how: string): SnapshotInfo {
    const { node, checker, coverage, keys, indexedThrough } = this.#options;
    coverage.hit(info.isThin ? `snapshot: thin one ${how}` : `snapshot: ${how}`);
    // The keys of a thin snapshot from a peer are fetched afterwards.
    checker.finished(node, info, how === 'received' && keys !== undefined ? undefined : indexedThrough());
    return info;
  }
}
