// The remains of a three-node cluster. A minimal Raft writes the logs, with elections, conflicting suffixes and lagging
// followers. They become data directories on an in-memory disk, compacted and damaged as each test requires.
import { genesisTextOf, parseGenesis } from '../../../../consensus/ports/genesis.ts';
import { encodeMembership, genesisMembership, membershipOf } from '../../../../consensus/ports/membership.ts';
import type { BoundProgress, StateProgress } from '../../../../consensus/ports/state-store.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import type { Configuration } from '../../../../consensus/vocabulary/configuration.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import type { Entry, NodeId } from '../../../../consensus/vocabulary/types.ts';
import { SalvagedDirectory } from '../../../../log/backup/salvaged-directory.ts';
import { type Survey, surveyDirectories } from '../../../../log/backup/salvaged-source.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { clusterIdOf } from '../../../../log/identity/genesis-file.ts';
import { baseAt, damage, entriesAfter, entryAfter, isSameEntry, SIZES } from '../../../support/log-fixture.ts';
import { MemoryDisk, type Random } from '../../../support/memory-disk.ts';

export const NODES = ['n1', 'n2', 'n3'] as const;
export type Id = (typeof NODES)[number];
const SIZES_OF_ENTRIES = [20, 300, 3000];

interface Node {
  term: number;
  log: Entry[];
  /** The leader's match index for this log. */
  matched: number;
}

/** Raft (§5) without time or network: just enough to produce the logs that Raft allows. */
export class SmallRaft {
  readonly nodes: Readonly<Record<Id, Node>> = {
    n1: { term: 0, log: [], matched: 0 },
    n2: { term: 0, log: [], matched: 0 },
    n3: { term: 0, log: [], matched: 0 },
  };
  /** The acknowledged entries, which must never be lost. */
  committed: readonly Entry[] = [];
  #leader: Id = 'n1';

  constructor() {
    this.elect('n1', ['n1', 'n2', 'n3']);
  }

  /** Runs `steps` random steps. */
  static random(random: Random, steps: number): SmallRaft {
    const raft = new SmallRaft();
    const any = (): Id => defined(NODES[Math.floor(random() * NODES.length)], 'a node');
    for (let step = 0; step < steps; step++) {
      const luck = random();
      if (luck < 0.5) raft.append(1 + Math.floor(random() * 3), SIZES_OF_ENTRIES[Math.floor(random() * 3)]);
      else if (luck < 0.9) raft.replicate(any(), random() < 0.5 ? Number.POSITIVE_INFINITY : Math.floor(random() * 4));
      else raft.elect(any(), [any(), any(), any()]);
    }
    return raft;
  }

  /** The leader appends `count` entries. */
  append(count: number, size = 20): void {
    const leader = this.nodes[this.#leader];
    const sizes = Array.from({ length: count }, () => size);
    leader.log.push(...entriesAfter(leader.log.at(-1), { term: leader.term, sizes }));
    leader.matched = leader.log.length;
  }

  /** The leader appends a membership with this configuration. */
  appendMembership(configuration: {
    readonly voters: readonly Id[];
    readonly outgoing: readonly Id[];
    readonly learners: readonly Id[];
  }): void {
    const leader = this.nodes[this.#leader];
    const { voters, outgoing, learners } = configuration as Configuration;
    const membership = membershipOf(
      { voters, outgoing, learners },
      { voters, learners, retired: [] },
      genesisMembership(parseGenesis(GENESIS, clusterIdOf), 1).members,
    );
    const payload = encodeMembership(membership, clusterIdOf(GENESIS));
    leader.log.push(entryAfter(leader.log.at(-1), { term: leader.term, payload, type: 'membership' }));
    leader.matched = leader.log.length;
  }

  /** The leader sends up to `count` entries after the common prefix, and commits what a majority has. */
  replicate(to: Id, count = Number.POSITIVE_INFINITY): void {
    const leader = this.nodes[this.#leader];
    const follower = this.nodes[to];
    if (to === this.#leader || follower.term > leader.term) return;
    follower.term = leader.term;
    let same = 0;
    while (same < follower.log.length && follower.log[same] === leader.log[same]) same++;
    const sent = leader.log.slice(same, same + count);
    if (sent.length > 0) follower.log = [...leader.log.slice(0, same), ...sent];
    follower.matched = same + sent.length;
    const [, median = 0] = NODES.map((id) => this.nodes[id].matched).sort((left, right) => left - right);
    if (median > this.committed.length && leader.log[median - 1]?.term === leader.term) this.committed = leader.log.slice(0, median);
  }

  /** Succeeds if a majority may vote for the candidate (§5.4.1). */
  elect(candidate: Id, voters: readonly Id[]): void {
    const term = this.nodes[candidate].term + 1;
    const last = (id: Id): readonly [number, number] => [this.nodes[id].log.at(-1)?.term ?? 0, this.nodes[id].log.length];
    const [ourTerm, ourIndex] = last(candidate);
    const votes = [...new Set([candidate, ...voters])].filter((id) => {
      const [theirTerm, theirIndex] = last(id);
      return this.nodes[id].term < term && (ourTerm > theirTerm || (ourTerm === theirTerm && ourIndex >= theirIndex));
    });
    for (const id of votes) this.nodes[id].term = term;
    if (votes.length < 2) return;
    this.#leader = candidate;
    for (const id of NODES) this.nodes[id].matched = 0;
    this.append(1, 0);
  }
}

/** The data directories of the nodes (`/n1` and so on), as killed processes leave them. */
export class LeftDisks {
  readonly disk = new MemoryDisk();
  readonly raft: SmallRaft;
  /** Whether each state has applied all the committed entries of its node. */
  isApplied = true;
  /** The cluster that the bindings of the states name. They have none by default, as in earlier versions. */
  stateCluster: string | undefined;
  /** The chain digest in those bindings, by default that of the last applied entry. */
  stateDigest: Uint8Array | undefined;

  private constructor(raft: SmallRaft) {
    this.raft = raft;
  }

  /** `compacted`: nodes that have a snapshot at this committed entry, and have compacted as much as it allows. */
  static async of(
    raft: SmallRaft,
    compacted: { readonly ids: readonly Id[]; readonly index: number } = { ids: [], index: 0 },
  ): Promise<LeftDisks> {
    const left = new LeftDisks(raft);
    for (const id of NODES) await left.#write(id, compacted.ids.includes(id) ? compacted.index : 0);
    left.disk.kill();
    left.disk.restart();
    return left;
  }

  async #write(id: Id, snapshotIndex: number): Promise<void> {
    const { log, term } = this.raft.nodes[id];
    const newIncarnation = (): string => incarnationOf(id);
    const directory = await openDataDirectory({ disk: this.disk.mount(), path: `/${id}`, nodeId: id as NodeId, newIncarnation, ...SIZES });
    await directory.saveGenesis(GENESIS);
    const storage = await directory.openPartition(1);
    if (term > 0) await storage.saveHardState({ term, votedFor: undefined });
    for (let at = 0; at < log.length; at += 2) await storage.append(log.slice(at, at + 2));
    const entry = log[snapshotIndex - 1];
    if (entry === undefined) return;
    const snapshots = await directory.openSnapshots(1);
    const writer = await snapshots.create({ ...baseAt(entry), partition: 1, timestamp: entry.timestamp });
    await writer.write('tables', Buffer.from('tables'));
    await writer.finish();
    await storage.compact(snapshotIndex);
  }

  /** Adds a complete snapshot that a node of `cluster` took at `entry`. Without `cluster`, it has no membership. */
  async addSnapshot(id: Id, entry: Entry, cluster?: string): Promise<void> {
    const newIncarnation = (): string => incarnationOf(id);
    const directory = await openDataDirectory({ disk: this.disk.mount(), path: `/${id}`, nodeId: id as NodeId, newIncarnation, ...SIZES });
    await directory.openPartition(1);
    const snapshots = await directory.openSnapshots(1);
    const writer = await snapshots.create({ ...baseAt(entry), partition: 1, timestamp: entry.timestamp });
    if (cluster !== undefined)
      await writer.write('membership', encodeMembership(genesisMembership(parseGenesis(GENESIS, clusterIdOf), 1), cluster));
    await writer.write('tables', Buffer.from('tables'));
    await writer.finish();
    await directory.close();
  }

  /** Flips a byte of an entry of this log, somewhere in its segments. */
  async rot(id: Id, random: Random): Promise<void> {
    const directory = `/${id}/partition-0001`;
    const segments = (await this.disk.list(directory)).filter((name) => name.endsWith('.segment'));
    const path = `${directory}/${segments[Math.floor(random() * segments.length)]}`;
    damage(this.disk, path, (bytes) => {
      const written = bytes.findLastIndex((byte) => byte !== 0);
      const position = 4096 + Math.floor(random() * Math.max(1, written - 4096));
      bytes[position] = (bytes[position] ?? 0) ^ 0x10;
      return bytes;
    });
  }

  /** How far this node may have applied: up to its last committed entry. */
  appliedBy(id: Id): StateProgress {
    const { log } = this.raft.nodes[id];
    const own = this.raft.committed.filter((entry, at) => log[at] === entry).at(-1);
    return own === undefined || !this.isApplied ? { index: 0, offset: 0 } : { index: own.index, offset: baseAt(own).nextOffset - 1 };
  }

  #stateOf(id: Id): BoundProgress {
    const progress = this.appliedBy(id);
    const cluster = this.stateCluster;
    const digest = this.stateDigest ?? this.raft.committed[progress.index - 1]?.digest ?? new Uint8Array(32);
    return { ...progress, binding: cluster === undefined ? undefined : { ...progress, cluster, digest } };
  }

  /** `others`: directories on other disks. */
  async survey(ids: readonly Id[], others: readonly SalvagedDirectory[] = []): Promise<Survey> {
    const directories = [...others];
    for (const id of ids) directories.push(await SalvagedDirectory.open(this.disk.mount(), `/${id}`));
    return surveyDirectories(directories, {
      applied: async ({ path }) => new Map(isId(path.slice(1)) ? [[1, this.#stateOf(path.slice(1) as Id)]] : []),
      onRead: () => undefined,
    });
  }

  /** Committed entries that a history does not hold. */
  missingFrom(history: readonly Entry[], base = 0): readonly Entry[] {
    return this.raft.committed.slice(base).filter((entry, at) => !isSameEntry(history[at], entry));
  }
}

function isId(name: string): boolean {
  return NODES.some((id) => id === name);
}

export function incarnationOf(id: Id): string {
  return id.slice(1).repeat(32);
}

export const GENESIS = genesisTextOf({
  formatVersion: 1,
  partitions: 1,
  limits: DEFAULT_CLUSTER_LIMITS,
  members: NODES.map((id) => ({ id: id as NodeId, incarnation: incarnationOf(id), peerAddress: `${id}:1`, clientAddress: `${id}:2` })),
});
