// The archive of a simulated cluster: chunks and snapshots in memory, behind requests that are slow, refused, lose
// their responses or reach a faulty store. It implements `Archive`, so the real archiver and reader run on it. Their
// formats are left out, because those codecs yield to the real event loop, so a corrupt object is only marked.

import type { Random } from '../../cmd/shared/random.ts';
import { NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { Entry, Genesis, NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { objectDamaged } from '../../log/archive/archive-errors.ts';
import { type Archive, type ArchivedPartition, ArchiveError, type Chunk, type DerivedObjects } from '../../log/archive/archive-types.ts';
import { ByteReader } from '../../log/archive/byte-reader.ts';
import { verifiedSnapshotFile } from '../../log/archive/snapshot-object.ts';
import type { StreamedContent } from '../../log/archive/stores/object-store.ts';
import { baseOf, logEndAfter } from '../../log/format/log-end.ts';
import type { ArchiveChecker } from './archive-checker.ts';
import { ArchivedObjects, type Corruption } from './archived-objects.ts';
import type { Coverage } from './coverage.ts';
import { type DerivedStoreOptions, simulatedDerivedObjects } from './derived-store.ts';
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

/** `vanished`: the location is empty, and writes fail. `swapped`: it is another, empty store that accepts writes. */
export const ABSENCE_KINDS = ['vanished', 'swapped'] as const;
/** `garbled`: half of the chunk reads return wrong bytes. The others acknowledge uploads, but lose or corrupt them. */
export const MALFUNCTION_KINDS = ['garbled', 'dropping', 'truncating'] as const;

/** A state in which the store responds, but not with what was uploaded. */
export interface StoreFault {
  readonly kind: (typeof ABSENCE_KINDS)[number] | (typeof MALFUNCTION_KINDS)[number];
  /** The only node that is affected, or `undefined` for all. */
  readonly node: NodeId | undefined;
  /** Whether it outlasts all other faults, until an operator reacts to the nodes' reports. */
  readonly isLasting: boolean;
  /** By partition: what was uploaded to the store that took the place of the archive. */
  readonly strays: Map<number, ArchivedObjects>;
}

export function isAbsence(fault: StoreFault | undefined): fault is StoreFault {
  return ABSENCE_KINDS.some((kind) => kind === fault?.kind);
}

/** One process's access to the configured location. */
export interface StoreConnection {
  open(): Promise<Archive | undefined>;
  /** Calls `onSecond` if the archive exists, but the node does not see it. The attempt then fails. */
  create(onSecond: () => void): Promise<Archive>;
}

/** The mean latency of a slow store. */
const SLOW_MS = 1500;

/** Runs `act` in the store, after a delay. Its result or error arrives after another one. */
type Request = <T>(act: (fault: StoreFault | undefined) => T | ArchiveError, body?: 'snapshot') => Promise<T>;

export class ArchiveStore {
  /** Whether a node that starts now has the archive in its configuration. */
  isConfigured: boolean;
  readonly outages = new Set<StoreOutage>();
  readonly faults = new Set<StoreFault>();
  /** By partition. Each holds the objects of its partition. */
  readonly checkers: ReadonlyMap<number, ArchiveChecker>;
  /** By node incarnation: the starts in the record of archives that it has last saved. */
  readonly records = new Map<string, readonly (number | null)[]>();
  /** When a node last received a response that an outage or a fault may have made fail. */
  failedAt = Number.NEGATIVE_INFINITY;
  readonly #random: Random;
  readonly #plan: ArchivePlan;
  readonly #coverage: Coverage;
  #isCreated = false;

  constructor(options: {
    readonly checkers: ReadonlyMap<number, ArchiveChecker>;
    readonly random: Random;
    readonly plan: ArchivePlan;
    readonly coverage: Coverage;
  }) {
    this.#coverage = options.coverage;
    this.checkers = options.checkers;
    this.isConfigured = options.plan.startsAtMs === undefined;
    this.#random = options.random;
    this.#plan = options.plan;
  }

  /** Ends the outages, and the faults that are not lasting. */
  heal(): void {
    this.outages.clear();
    for (const fault of this.faults) if (!fault.isLasting) this.faults.delete(fault);
  }

  /** The fault that determines what this node sees. An absent store hides its malfunctions. */
  faultOf(node: NodeId): StoreFault | undefined {
    const faults = [...this.faults].filter((fault) => (fault.node ?? node) === node);
    return faults.find(isAbsence) ?? faults[0];
  }

  /** A request that was sent takes effect even if the process dies. */
  connect(node: NodeId, process: SimProcess, { clusterId, partitions, limits }: Genesis): StoreConnection {
    const request: Request = (act, body) => this.#request({ node, process, body }, act);
    const shared = { cluster: clusterId, request, random: this.#random, coverage: this.#coverage, hasPacks: this.#plan.hasPacks === true };
    const archive: Archive = {
      url: ARCHIVE_URL,
      identity: { cluster: clusterId, partitions, limits, earlier: [] },
      isEncrypted: false,
      partition: (partition) =>
        new SimArchivedPartition({ partition, checker: defined(this.checkers.get(partition), 'a partition'), ...shared }),
      clusterFormat: () => request(() => NEWEST_CLUSTER_FORMAT),
      raiseFormat: () => request(() => undefined),
      checkIdentity: () => request((fault) => (isAbsence(fault) ? objectDamaged('archive.json', 'it is missing') : undefined)),
    };
    return {
      open: () => request((fault) => (this.#isCreated && !isAbsence(fault) ? archive : undefined)),
      create: (onSecond) =>
        request((fault) => {
          if (isAbsence(fault) && this.#isCreated) onSecond();
          if (isAbsence(fault)) return failure('refused');
          this.#isCreated = true;
          return archive;
        }),
    };
  }

  #request<T>(
    { node, process, body }: { node: NodeId; process: SimProcess; body: 'snapshot' | undefined },
    act: (fault: StoreFault | undefined) => T | ArchiveError,
  ): Promise<T> {
    const uploadMs = body === undefined ? 0 : this.#random.exponential(this.#plan.snapshotUploadMs);
    const kind = [...this.outages].find((outage) => (outage.node ?? node) === node)?.kind;
    const delay = () => this.#random.exponential((kind === 'slow' ? SLOW_MS : this.#plan.delayMs) / 2);
    return new Promise((resolve, reject) => {
      process.scheduler.after(uploadMs + delay(), () => {
        const fault = this.faultOf(node);
        const result = kind === 'refused' ? failure(kind) : act(fault);
        process.after(delay(), () => {
          if (kind !== undefined || fault !== undefined) this.failedAt = process.scheduler.now;
          if (kind === 'unanswered') reject(failure(kind));
          else if (result instanceof ArchiveError) reject(result);
          else resolve(result);
        });
      });
    });
  }
}

function failure(kind: 'refused' | 'unanswered'): ArchiveError {
  return new ArchiveError('STORE', { what: `the request was ${kind}`, next: 'Check the store.' });
}

/** What a store with this fault keeps of an upload. */
function kept<T>(object: T, fault: StoreFault | undefined): (T & { corruption?: Corruption }) | undefined {
  return fault?.kind === 'dropping' ? undefined : { ...object, ...(fault?.kind === 'truncating' && { corruption: 'body' }) };
}

interface PartitionOptions extends Omit<DerivedStoreOptions, 'request'> {
  readonly hasPacks: boolean;
  readonly checker: ArchiveChecker;
  readonly request: Request;
}

class SimArchivedPartition implements ArchivedPartition {
  readonly partition: number;
  readonly packs: DerivedObjects;
  readonly balances: DerivedObjects;
  readonly #checker: ArchiveChecker;
  readonly #request: Request;
  readonly #random: Random;

  constructor(options: PartitionOptions) {
    const { partition, checker, request, random, hasPacks } = options;
    // Without packs, these requests take no time, so that the other ranges of seeds keep their recorded histories.
    const derived: DerivedStoreOptions['request'] = async (act) => {
      const inStore = (fault: StoreFault | undefined) => act({ objects: this.#objects(fault), fault: fault?.kind });
      return hasPacks ? request(inStore) : (inStore(undefined) as never);
    };
    this.packs = simulatedDerivedObjects('packs', { ...options, request: derived });
    this.balances = simulatedDerivedObjects('balances', { ...options, request: derived });
    this.partition = partition;
    this.#checker = checker;
    this.#request = request;
    this.#random = random;
  }

  lastChunkNumber(numberMax?: number): Promise<number> {
    return this.#request((fault) => this.#objects(fault).lastNumber(numberMax));
  }

  missingChunks(from: number, to: number): Promise<number[]> {
    const numbers = Array.from({ length: Math.max(0, to - from + 1) }, (_, position) => from + position);
    return this.#request((fault) => numbers.filter((number) => number >= 1 && !this.#objects(fault).chunks.has(number)));
  }

  chunkHead(number: number): Promise<Chunk | undefined> {
    return this.#readChunk(number, 'head');
  }

  chunk(number: number): Promise<Chunk | undefined> {
    return this.#readChunk(number, 'body');
  }

  createChunk(number: number, entries: readonly Entry[]): Promise<{ readonly isCreated: boolean; readonly bytes: number }> {
    return this.#writeChunk(number, entries, 'create');
  }

  async replaceChunk(number: number, entries: readonly Entry[]): Promise<number> {
    return (await this.#writeChunk(number, entries, 'replace')).bytes;
  }

  async *snapshotIndexes(indexMax = Number.POSITIVE_INFINITY): AsyncGenerator<number, void, undefined> {
    const indexes = await this.#request((fault) => [...this.#objects(fault).snapshots.keys()]);
    yield* indexes.filter((index) => index <= indexMax).sort((left, right) => right - left);
  }

  async createSnapshot(info: SnapshotInfo, content: StreamedContent): Promise<{ readonly isCreated: boolean }> {
    const damaged = (what: string) => new ArchiveError('DAMAGED', { what, next: 'Check the snapshots of the node.' });
    const pieces: Uint8Array[] = [];
    for await (const piece of verifiedSnapshotFile(new ByteReader(content.open()), info, damaged)) pieces.push(piece.slice());
    return this.#request((fault) => {
      if (fault?.kind === 'vanished') return failure('refused');
      const { snapshots } = this.#objects(fault);
      if (snapshots.has(info.index)) return { isCreated: false };
      if (isAbsence(fault)) snapshots.set(info.index, { info, pieces });
      else this.#checker.addSnapshot(info, kept({ info, pieces }, fault));
      return { isCreated: true };
    }, 'snapshot');
  }

  snapshotInfo(index: number): Promise<SnapshotInfo | undefined> {
    return this.#request((fault) => {
      const stored = this.#objects(fault).snapshots.get(index);
      return stored?.corruption === 'head' ? objectDamaged(`snapshot ${index}`, 'it has wrong bytes') : stored?.info;
    });
  }

  /** Only `backup save` records goals, and the simulation does not run it. */
  async goalOffset(): Promise<number> {
    return 0;
  }

  async lostThrough(): Promise<undefined> {
    return undefined;
  }

  async recordLoss(): Promise<void> {
    throw new Error('a simulated node accepts no loss');
  }

  async createGoal(): Promise<void> {
    throw new Error('a node records no goal');
  }

  async *snapshotBytes({ index }: SnapshotInfo): AsyncGenerator<Uint8Array, void, undefined> {
    yield* await this.#request((fault) => {
      const stored = this.#objects(fault).snapshots.get(index);
      if (stored === undefined || stored.corruption !== undefined) return objectDamaged(`snapshot ${index}`, 'it is missing or corrupt');
      stored.isRead = true;
      return stored.pieces;
    });
  }

  #objects(fault: StoreFault | undefined): ArchivedObjects {
    if (!isAbsence(fault)) return this.#checker.objects;
    const strays = fault.strays.get(this.partition) ?? new ArchivedObjects();
    fault.strays.set(this.partition, strays);
    return strays;
  }

  #readChunk(number: number, part: Corruption): Promise<Chunk | undefined> {
    return this.#request((fault) => {
      const stored = this.#objects(fault).chunks.get(number);
      if (stored === undefined) return undefined;
      const isGarbled = fault?.kind === 'garbled' && this.#random.chance(0.5);
      if (isGarbled || stored.corruption === 'head' || stored.corruption === part)
        return objectDamaged(`chunk ${number}`, 'it has wrong bytes');
      if (part === 'body' && !isAbsence(fault)) this.#checker.chunkRead(stored.chunk);
      return stored.chunk;
    });
  }

  #writeChunk(number: number, entries: readonly Entry[], mode: 'create' | 'replace') {
    const { index, firstOffset, previousDigest, timestamp } = defined(entries[0], 'the first entry of a chunk');
    const base = { index: index - 1, term: 0, nextOffset: firstOffset, digest: previousDigest };
    const last = baseOf(logEndAfter(defined(entries.at(-1), 'the last entry of a chunk')));
    const bytes = entries.reduce((sum, { payload }) => sum + payload.length, 0);
    const chunk = { number, base, timestamp, entries, last, bytes };
    return this.#request((fault) => {
      if (fault?.kind === 'vanished') return failure('refused');
      const { chunks } = this.#objects(fault);
      if (mode === 'create' && chunks.has(number)) return { isCreated: false, bytes };
      if (isAbsence(fault)) chunks.set(number, { chunk });
      else this.#checker.addChunk(chunk, kept({ chunk }, fault));
      return { isCreated: true, bytes };
    });
  }
}
