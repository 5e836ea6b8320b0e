// Real archivers on a real file store, in virtual time. Requests take effect one at a time while time stands still, so
// a run is deterministic. The nodes share one committed log, and compact it as far as `archivedIndex` allows.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../../consensus/vocabulary/limits.ts';
import { type Entry, type SnapshotInfo, ZERO_DIGEST } from '../../../../../consensus/vocabulary/types.ts';
import { createArchive, openArchive } from '../../../../../log/archive/archive.ts';
import type { ArchivedPartition, EarlierArchive } from '../../../../../log/archive/archive-types.ts';
import { CHUNKS, objectName } from '../../../../../log/archive/numbered-objects.ts';
import { type ObjectStore, StoreError } from '../../../../../log/archive/stores/object-store.ts';
import { openStore } from '../../../../../log/archive/stores/open-store.ts';
import { type ArchivedService, type ArchiverEvent, PartitionArchiver } from '../../../../../log/archive/write/partition-archiver.ts';
import { openSnapshotFile } from '../../../../../log/archive/write/snapshot-file.ts';
import { openSnapshotStore } from '../../../../../log/snapshots/snapshot-store.ts';
import { baseAt, diskWith, entryAfter, PARTITION } from '../../../../support/log-fixture.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

/** The latency of a request. */
export const STEP_MS = 50;
export const IDENTITY = { cluster: 'c1'.repeat(32), partitions: 1, limits: DEFAULT_CLUSTER_LIMITS, earlier: [] };

export interface Request {
  readonly node: WorldNode;
  /** `head` is a `get` of the first bytes of an object. */
  readonly kind: 'create' | 'get' | 'head' | 'list';
  readonly name: string;
}

/** `lost` takes effect and then fails. `hung` takes effect and never responds. A number is an extra latency. */
export type Fault = 'refused' | 'lost' | 'hung' | number | undefined;

export class WorldNode {
  firstIndex = 1;
  appliedIndex = 0;
  /** The node responds to its peers even without an archiver. */
  isUp = false;
  /** How many entries this node is behind the committed log. */
  lag = 0;
  /** The node takes only thin snapshots. */
  isThin = false;
  segmentBytes = 64 * 1024 * 1024;
  archiver: PartitionArchiver | undefined;
  readonly events: ArchiverEvent[] = [];
  readonly listeners = new Set<() => void>();
  readonly rank: number;

  constructor(rank: number) {
    this.rank = rank;
  }

  get status() {
    return defined(this.archiver, 'a running archiver').status();
  }

  get archivedIndex(): number {
    return this.archiver?.archivedIndex ?? 0;
  }
}

export class World {
  readonly time = new VirtualTime();
  readonly nodes = [new WorldNode(0), new WorldNode(1), new WorldNode(2)] as const;
  readonly log: Entry[] = [];
  readonly requests: Request[] = [];
  readonly path: string;
  readonly store: ObjectStore;
  leader: WorldNode | undefined = this.nodes[0];
  earlier: readonly EarlierArchive[] = [];
  fault: (request: Request) => Fault = () => undefined;
  /** Called after an object has been created. */
  onCreated: (name: string) => Promise<void> = async () => undefined;
  readonly #snapshots: Awaited<ReturnType<typeof snapshotsInMemory>>;
  #pending: { readonly at: number; readonly run: () => Promise<void> }[] = [];

  private constructor(path: string, store: ObjectStore, snapshots: Awaited<ReturnType<typeof snapshotsInMemory>>) {
    this.path = path;
    this.store = store;
    this.#snapshots = snapshots;
  }

  static async open(t: TestContext): Promise<World> {
    const path = await mkdtemp(join(tmpdir(), 'ledgerline-archiver-'));
    const store = await openStore({ url: pathToFileURL(path).href }, { env: {}, isReadOnly: false });
    t.after(async () => {
      store.close();
      await rm(path, { recursive: true, force: true });
    });
    return new World(path, store, await snapshotsInMemory());
  }

  start(...nodes: readonly WorldNode[]): void {
    for (const node of nodes) {
      const store = this.#storeOf(node);
      node.archiver = new PartitionArchiver({
        partition: 1,
        url: store.url,
        timers: this.time,
        segmentBytes: node.segmentBytes,
        open: () => createArchive(store, { ...IDENTITY, earlier: this.earlier }),
        openSnapshot: (info) => openSnapshotFile(this.#snapshots.disk, PARTITION, info),
        peerStarts: async () =>
          this.nodes
            .filter((peer) => peer !== node)
            .map((peer) => ({
              node: `n${peer.rank + 1}`,
              firstIndex: peer.archiver !== undefined || peer.isUp ? peer.firstIndex : undefined,
            })),
        rank: () => node.rank,
        observe: (event) => node.events.push(event),
      });
      node.archiver.start(this.#serviceOf(node));
    }
    this.#apply();
  }

  /** Requests that the node has sent still take effect. */
  async crash(node: WorldNode): Promise<void> {
    await node.archiver?.close();
    node.archiver = undefined;
  }

  /** Commits a batch, or a no-op if `bytes` is 0. */
  commit(bytes = 20): Entry {
    const entry = entryAfter(this.log.at(-1), { term: 1, payload: new Uint8Array(bytes).fill(7) });
    this.log.push(entry);
    this.#apply();
    return entry;
  }

  /** Takes a snapshot on all nodes, which keep only the two newest. */
  async snapshot(): Promise<SnapshotInfo> {
    const entry = this.commit(0);
    const writer = await this.#snapshots.store.create({ ...baseAt(entry), partition: 1, timestamp: entry.timestamp });
    await writer.write('tables', new Uint8Array(40).fill(1));
    const info = await writer.finish();
    await this.#snapshots.store.keepNewest(2);
    return info;
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      await this.time.pass(STEP_MS);
      const due = this.#pending.filter(({ at }) => at <= this.time.now);
      this.#pending = this.#pending.filter(({ at }) => at > this.time.now);
      for (const { run } of due) {
        await run();
        await setImmediate();
      }
    }
  }

  /** Commits two batches a second. */
  async load(ms: number, bytes?: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 500) {
      this.commit(bytes);
      await this.pass(500);
    }
  }

  /** The archive as an observer without faults sees it. */
  async archived(): Promise<ArchivedPartition> {
    return defined(await openArchive(this.store), 'the archive').partition(1);
  }

  chunkPath(number: number): string {
    return join(this.path, objectName(CHUNKS, { partition: 1, number }));
  }

  async damageChunk(number: number): Promise<void> {
    const bytes = await readFile(this.chunkPath(number));
    await writeFile(this.chunkPath(number), bytes.subarray(0, bytes.length - 1));
  }

  #apply(): void {
    for (const node of this.nodes) {
      const index = Math.max(node.appliedIndex, node.firstIndex - 1, this.log.length - (node === this.leader ? 0 : node.lag));
      if (index === node.appliedIndex) continue;
      node.appliedIndex = index;
      for (const listener of node.listeners) listener();
    }
  }

  #serviceOf(node: WorldNode): ArchivedService {
    const last = () => this.log[node.appliedIndex - 1];
    return {
      status: () => ({
        role: node === this.leader ? 'leader' : 'follower',
        appliedIndex: node.appliedIndex,
        appliedOffset: (last()?.firstOffset ?? 1) + (last()?.count ?? 0) - 1,
      }),
      storageStatus: () => ({
        firstIndex: node.firstIndex,
        snapshotIndex: this.#snapshots.store.list().find(({ index }) => index <= node.appliedIndex)?.index ?? 0,
        logBytes: this.log.slice(node.firstIndex - 1, node.appliedIndex).reduce((bytes, { payload }) => bytes + payload.length, 0),
      }),
      snapshots: () => (node.isThin ? [] : this.#snapshots.store.list()),
      onApplied: (listener) => {
        node.listeners.add(listener);
        return () => node.listeners.delete(listener);
      },
      readEntries: async ({ fromIndex }) =>
        fromIndex < node.firstIndex
          ? { kind: 'refused', code: 'COMPACTED', outcome: 'none' }
          : this.log.slice(fromIndex - 1, Math.min(node.appliedIndex, fromIndex + 4)),
      digestAt: async (index) => {
        if (index > node.appliedIndex || index < node.firstIndex - 1) return undefined;
        return this.log[index - 1]?.digest ?? ZERO_DIGEST;
      },
    };
  }

  #storeOf(node: WorldNode): ObjectStore {
    const { store } = this;
    const send = <T>(request: Request, effect: () => Promise<T>): Promise<T> =>
      new Promise((resolve, reject) => {
        this.requests.push(request);
        const fault = this.fault(request);
        const run = async (): Promise<void> => {
          if (fault === 'refused') return reject(new StoreError('the store refused the request'));
          const [result] = await Promise.allSettled([effect()]);
          if (fault === 'lost') reject(new StoreError('the response was lost'));
          else if (result.status === 'rejected') reject(result.reason);
          else if (fault !== 'hung') resolve(result.value);
        };
        this.#pending.push({ at: this.time.now + (typeof fault === 'number' ? fault : 0), run });
      });
    const create: ObjectStore['create'] = async (name, content) => {
      const result = await store.create(name, content);
      if (result === 'created') await this.onCreated(name);
      return result;
    };
    return {
      url: store.url,
      create: (name, content) => send({ node, kind: 'create', name }, () => create(name, content)),
      get: (name, bytesMax) => send({ node, kind: bytesMax < 10_000 ? 'head' : 'get', name }, () => store.get(name, bytesMax)),
      stream: (name) => send({ node, kind: 'get', name }, () => store.stream(name)),
      list: (name) => send({ node, kind: 'list', name }, () => store.list(name)),
      close: () => undefined,
    };
  }
}

async function snapshotsInMemory() {
  const disk = await diskWith([]);
  return { disk, store: await openSnapshotStore({ disk, directory: PARTITION, partition: 1 }) };
}
