// The archive of a simulated cluster: chunks and snapshots in memory, behind requests that are slow, refused or lose
// their responses. It implements `Archive`, so the real archiver and reader run on it. The object formats are left out,
// because their codecs yield to the real event loop.
import type { Random } from '../../cmd/shared/random.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { Entry, Genesis, NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { type Archive, type ArchivedPartition, ArchiveError, type Chunk } from '../../log/archive/archive-types.ts';
import { ByteReader } from '../../log/archive/byte-reader.ts';
import { verifiedSnapshotFile } from '../../log/archive/snapshot-object.ts';
import type { StreamedContent } from '../../log/archive/stores/object-store.ts';
import { baseOf, logEndAfter } from '../../log/format/log-end.ts';
import type { ArchiveChecker } from './archive-checker.ts';
import type { ArchivePlan } from './plan.ts';
import type { SimProcess } from './process.ts';

export const ARCHIVE_URL = 'file:///archive';

/** `refused`: requests fail. `unanswered`: they take effect, and then fail. `slow`: they take seconds. */
export const OUTAGE_KINDS = ['refused', 'unanswered', 'slow'] as const;

export interface StoreOutage {
  readonly kind: (typeof OUTAGE_KINDS)[number];
  /** The only node that is affected, or `undefined` for all. */
  readonly node: NodeId | undefined;
}

/** The mean latency of a slow store. */
const SLOW_MS = 1500;

/** Runs `act` in the store, after a delay. The result arrives after another one. */
type Request = <T>(act: () => T, body?: 'snapshot') => Promise<T>;

export class ArchiveStore {
  /** Whether a node that starts now has the archive in its configuration. */
  isConfigured: boolean;
  readonly outages = new Set<StoreOutage>();
  /** By partition. Each holds the objects of its partition. */
  readonly checkers: ReadonlyMap<number, ArchiveChecker>;
  readonly #random: Random;
  readonly #plan: ArchivePlan;

  constructor(options: { readonly checkers: ReadonlyMap<number, ArchiveChecker>; readonly random: Random; readonly plan: ArchivePlan }) {
    this.checkers = options.checkers;
    this.isConfigured = options.plan.startsAtMs === undefined;
    this.#random = options.random;
    this.#plan = options.plan;
  }

  /** Opens the archive for one process. A request that was sent takes effect even if the process dies. */
  async open(node: NodeId, process: SimProcess, { clusterId, partitions, limits }: Genesis): Promise<Archive> {
    const request: Request = (act, body) => this.#request({ node, process, body }, act);
    const checkIdentity = () => request(() => undefined);
    await checkIdentity();
    return {
      url: ARCHIVE_URL,
      identity: { cluster: clusterId, partitions, limits, earlier: [] },
      isEncrypted: false,
      partition: (partition) => new SimArchivedPartition(partition, defined(this.checkers.get(partition), 'a partition'), request),
      checkIdentity,
    };
  }

  #request<T>({ node, process, body }: { node: NodeId; process: SimProcess; body: 'snapshot' | undefined }, act: () => T): Promise<T> {
    const uploadMs = body === undefined ? 0 : this.#random.exponential(this.#plan.snapshotUploadMs);
    const kind = [...this.outages].find((outage) => (outage.node ?? node) === node)?.kind;
    const delay = () => this.#random.exponential((kind === 'slow' ? SLOW_MS : this.#plan.delayMs) / 2);
    return new Promise((resolve, reject) => {
      process.scheduler.after(uploadMs + delay(), () => {
        const result = kind === 'refused' ? undefined : { value: act() };
        process.after(delay(), () => {
          if (result !== undefined && kind !== 'unanswered') resolve(result.value);
          else reject(new ArchiveError('STORE', { what: `the request was ${kind}`, next: 'Check the store.' }));
        });
      });
    });
  }
}

class SimArchivedPartition implements ArchivedPartition {
  readonly partition: number;
  readonly #stored: ArchiveChecker;
  readonly #request: Request;

  constructor(partition: number, stored: ArchiveChecker, request: Request) {
    this.partition = partition;
    this.#stored = stored;
    this.#request = request;
  }

  lastChunkNumber(numberMax = Number.POSITIVE_INFINITY): Promise<number> {
    return this.#request(() => Math.min(numberMax, this.#stored.chunks.length));
  }

  missingChunks(from: number, to: number): Promise<number[]> {
    return this.#request(() => {
      const first = Math.max(from, this.#stored.chunks.length + 1);
      return Array.from({ length: Math.max(0, to - first + 1) }, (_, position) => first + position);
    });
  }

  chunkHead(number: number): Promise<Chunk | undefined> {
    return this.chunk(number);
  }

  chunk(number: number): Promise<Chunk | undefined> {
    return this.#request(() => this.#stored.chunks[number - 1]);
  }

  createChunk(number: number, entries: readonly Entry[]): Promise<{ readonly isCreated: boolean; readonly bytes: number }> {
    const { index, firstOffset, previousDigest, timestamp } = defined(entries[0], 'the first entry of a chunk');
    const base = { index: index - 1, term: 0, nextOffset: firstOffset, digest: previousDigest };
    const last = baseOf(logEndAfter(defined(entries.at(-1), 'the last entry of a chunk')));
    const bytes = entries.reduce((sum, { payload }) => sum + payload.length, 0);
    return this.#request(() => {
      const isCreated = number > this.#stored.chunks.length;
      if (isCreated) this.#stored.addChunk({ number, base, timestamp, entries, last, bytes });
      return { isCreated, bytes };
    });
  }

  replaceChunk(number: number): Promise<number> {
    return Promise.reject(new ArchiveError('OTHER_HISTORY', { what: `chunk ${number} is intact, but was replaced`, next: '' }));
  }

  async *snapshotIndexes(indexMax = Number.POSITIVE_INFINITY): AsyncGenerator<number, void, undefined> {
    const indexes = await this.#request(() => [...this.#stored.snapshots.keys()]);
    yield* indexes.filter((index) => index <= indexMax).sort((left, right) => right - left);
  }

  async createSnapshot(info: SnapshotInfo, content: StreamedContent): Promise<{ readonly isCreated: boolean }> {
    const damaged = (what: string) => new ArchiveError('DAMAGED', { what, next: 'Check the snapshots of the node.' });
    const pieces: Uint8Array[] = [];
    for await (const piece of verifiedSnapshotFile(new ByteReader(content.open()), info, damaged)) pieces.push(piece.slice());
    return this.#request(() => {
      const isCreated = !this.#stored.snapshots.has(info.index);
      if (isCreated) this.#stored.addSnapshot({ info, pieces });
      return { isCreated };
    }, 'snapshot');
  }

  snapshotInfo(index: number): Promise<SnapshotInfo | undefined> {
    return this.#request(() => this.#stored.snapshots.get(index)?.info);
  }

  async *snapshotBytes({ index }: SnapshotInfo): AsyncGenerator<Uint8Array, void, undefined> {
    yield* defined(await this.#request(() => this.#stored.snapshots.get(index)), 'an archived snapshot').pieces;
  }
}
