// Finds and fetches a peer's snapshot that no leader has offered. It covers corrupt entries that the peers have
// compacted, or replaces corrupt local snapshots or a lost key index. plan.ts decides which one is needed.

import { equalBytes } from '#model/bytes.js';
import { isStoredIntact } from '../../ports/snapshot-store.ts';
import { assert } from '../../vocabulary/assert.ts';
import type { DamagedRange, NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { isSnapshotInLog } from '../log/starting-log.ts';
import { canInstallThin } from '../snapshots/thin-offers.ts';
import type { Listing, Sources } from './sources.ts';

export type SearchResult = SnapshotInfo | 'unavailable' | 'later';

interface PeerSnapshot {
  readonly peer: NodeId;
  readonly info: SnapshotInfo;
}

/** See `Findings.thin`. */
export type ThinCopy = ({ readonly kind: 'in-log' | 'ahead' } & PeerSnapshot) | { readonly kind: 'unreplicated' | 'later' | 'none' };

type IsWanted = (info: SnapshotInfo) => Promise<boolean>;

type Context = Pick<
  PartitionContext,
  'partition' | 'storage' | 'snapshots' | 'peerRequests' | 'closableTimers' | 'space' | 'keyIndex' | 'fitness'
>;

export class SnapshotSearch {
  readonly #context: Context;
  readonly #sources: Sources;

  constructor(context: Context, sources: Sources) {
    this.#context = context;
    this.#sources = sources;
  }

  /**
   * Returns `covered` if a covering snapshot is now stored locally, `unavailable` if all peers responded and none has
   * one, and `later` if a peer did not respond, is completing a thin snapshot, or a fetch failed.
   */
  async find(range: DamagedRange): Promise<'covered' | 'unavailable' | 'later'> {
    // A leader can still replace the range, so do not wait for a peer that cannot complete its snapshot.
    const found = await this.#search(async (info) => info.index >= range.to && (await this.#matchesLog(info)), 'unavailable');
    return typeof found === 'string' ? found : 'covered';
  }

  /** Like `find`, for any snapshot that `isWanted` accepts. */
  findMatching(isWanted: IsWanted): Promise<SearchResult> {
    return this.#search(isWanted, 'later');
  }

  /** Like `find`, for a snapshot from which the log can be replayed, at `indexMin` or later. */
  findInLog(indexMin = 0): Promise<SearchResult> {
    return this.findMatching(async (info) => info.index >= indexMin && (await this.#matchesLog(info)));
  }

  /** Like `find`, for a snapshot beyond the end of the log. */
  findAhead(): Promise<SearchResult> {
    return this.findMatching(async (info) => info.index > this.#context.storage.lastIndex);
  }

  /** Chooses a thin snapshot at `indexMin` or later. It fetches nothing. */
  async chooseThin(indexMin: number): Promise<ThinCopy> {
    const listings = this.#sources.listSnapshots('thin');
    const isAhead = ({ index }: SnapshotInfo) => index > this.#context.storage.lastIndex;
    const isWanted = async (info: SnapshotInfo) => isAhead(info) || (info.index >= indexMin && (await this.#matchesLog(info)));
    const ahead: PeerSnapshot[] = [];
    let unknown = 0;
    for await (const copy of this.#copies(isWanted, listings)) {
      if (copy === 'unknown') unknown++;
      else if (this.#sources.isCorrupt(copy.peer, copy.info) || this.#sources.isPostponed(copy.peer, copy.info)) continue;
      else if (isAhead(copy.info)) ahead.push(copy);
      else return { kind: 'in-log', ...copy };
    }
    const replicated = ahead.find(({ info }) => canInstallThin(this.#context, info));
    if (replicated !== undefined) return { kind: 'ahead', ...replicated };
    if (ahead.length > 0) return { kind: 'unreplicated' };
    return { kind: unknown > 0 && unknown === listings.length ? 'later' : 'none' };
  }

  async fetchThin(copy: ThinCopy): Promise<SearchResult> {
    const { partition, snapshots, keyIndex } = this.#context;
    assert('info' in copy, 'a thin snapshot was chosen');
    const transfer = keyIndex.transfer?.(partition);
    // After the reset of the log, this proves that the runs belong to the history of the snapshot.
    if (copy.kind === 'ahead' && transfer?.isExpected(copy.info.digest) === false) await transfer.expect(copy.info.digest);
    return (await isStoredIntact(snapshots, copy.info)) || (await this.#sources.maybeFetch(copy.peer, copy.info)) ? copy.info : 'later';
  }

  /** Whether a peer lists a snapshot of either kind before this index, or does not respond. It fetches nothing. */
  async mayHaveBefore(index: number): Promise<boolean> {
    const listings = [...this.#sources.listSnapshots(), ...this.#sources.listSnapshots('thin')];
    const all = await Promise.all(listings.map(({ snapshots }) => snapshots));
    return all.some((listed) => listed === undefined || listed.some((info) => info.index < index));
  }

  /** `ifRefused` is the result if only thin snapshots are suitable, and no peer can complete one now. */
  async #search(isWanted: IsWanted, ifRefused: 'unavailable' | 'later'): Promise<SearchResult> {
    const { partition, snapshots, peerRequests } = this.#context;
    let result: 'unavailable' | 'later' = 'unavailable';
    for await (const copy of this.#copies(isWanted, this.#sources.listSnapshots())) {
      if (copy !== 'unknown') {
        if (await isStoredIntact(snapshots, copy.info)) return copy.info;
        if (this.#sources.isCorrupt(copy.peer, copy.info)) continue;
        if (await this.#sources.maybeFetch(copy.peer, copy.info)) return copy.info;
      }
      result = 'later';
    }
    for await (const copy of this.#copies(isWanted, this.#sources.listSnapshots('thin'))) {
      if (copy === 'unknown') result = 'later';
      else if (!this.#sources.isCorrupt(copy.peer, { index: copy.info.index })) {
        const hasTimedOut = this.#sources.watchTimeout();
        // This read asks the peer to complete its thin snapshot.
        const read = peerRequests.snapshotBytes(copy.peer, { partition, index: copy.info.index, position: 0, length: 1 });
        if (await read.then(() => true).catch(() => false)) return 'later';
        if (result === 'unavailable') result = hasTimedOut() ? 'later' : ifRefused;
      }
    }
    return result;
  }

  /** Yields the suitable snapshots of each peer in turn, or `unknown` if they cannot be determined now. */
  async *#copies(isWanted: IsWanted, listings: readonly Listing[]): AsyncGenerator<PeerSnapshot | 'unknown', void, undefined> {
    const { closableTimers, space } = this.#context;
    for (const { peer, snapshots } of listings) {
      const listed = closableTimers.isClosed || space.isFull ? undefined : await snapshots;
      if (listed === undefined) yield 'unknown';
      for (const info of listed ?? []) {
        // The comparison reads the log or the archive, and the next search repeats it.
        const isSuitable = await isWanted(info).catch(() => undefined);
        if (isSuitable !== false) yield isSuitable ? { peer, info } : 'unknown';
        if (isSuitable === undefined) break;
      }
    }
  }

  /** Whether the snapshot matches a valid entry of this log or its base, which implies the same history up to there. */
  async #matchesLog(info: SnapshotInfo): Promise<boolean> {
    const { storage } = this.#context;
    const { base, damage } = storage;
    const isDamaged = damage.some(({ from, to }) => from <= info.index && info.index <= to);
    if (isDamaged || !isSnapshotInLog(storage, info)) return false;
    const [entry] = info.index === base.index ? [base] : await storage.read({ from: info.index, to: info.index, bytesMax: 1 });
    return entry !== undefined && equalBytes(entry.digest, info.digest);
  }
}
