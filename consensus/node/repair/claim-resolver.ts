// Resolves a claim: if its last write is corrupt and a crash does not explain that, this node may have acknowledged
// entries that it no longer has. It repeatedly asks all other voters for their log ends, and informs the core once all
// have responded. The core decides when the claim is resolved. See docs/internals/storage.md.
import { DamagedEntriesError } from '../../ports/errors.ts';
import type { PeerLogEnd } from '../../ports/peer-requests.ts';
import type { StateProgress } from '../../ports/state-store.ts';
import { REPAIR_RETRY_MS } from '../../vocabulary/limits.ts';
import type { EntryBody, LogPosition, NodeId } from '../../vocabulary/types.ts';
import type { PartitionContext, RunningReplica } from '../background/context.ts';
import { checkNothingLost } from '../log/log-checks.ts';
import { askElectors, electorsToAsk, type Round } from '../membership/electorate.ts';

/** The end of a peer's log. If no peer has entries, it is 0^0 and `peer` is `undefined`. */
export interface FurthestLogEnd {
  readonly last: LogPosition;
  readonly peer: NodeId | undefined;
}

interface Applied {
  readonly state: StateProgress;
  readonly indexedThrough: number;
}

export class ClaimResolver {
  readonly #context: PartitionContext;
  readonly #replica: RunningReplica;

  constructor(context: PartitionContext, replica: RunningReplica) {
    this.#context = context;
    this.#replica = replica;
  }

  /**
   * Resolves when there is no claim or the partition closes. Rejects with `LostEntriesError` if lowering the claim
   * would discard committed entries.
   */
  async run(): Promise<void> {
    const { partition, storage, closableTimers, observe } = this.#context;
    /** The core's current claim. */
    const claim = () => this.#replica.status().claim;
    if (storage.claim !== undefined) observe({ kind: 'claim', partition, claim: storage.claim });
    // The claim was resolved just before a crash, but is still recorded in storage.
    if (claim() === undefined) await this.drop();
    while (claim() !== undefined && !closableTimers.isClosed) {
      // Read this before querying the peers, so that entries applied during the queries are not mistaken for lost ones.
      const applied = await this.#applied();
      // A leader's response is rejected. Only after a first complete round is it certain that no peer still relies on
      // this node's earlier acknowledgements, so only the result of the second round is used.
      const before = await this.#ask();
      const furthest = before.isComplete && !closableTimers.isClosed ? furthestOf(await this.#ask(), before) : undefined;
      if (closableTimers.isClosed) return;
      if (furthest !== undefined && (await this.#containsApplied(applied, furthest))) {
        this.#replica.input({ kind: 'claim-lowered', furthest: furthest.last });
      }
      if (closableTimers.isClosed) return;
      if (claim() !== undefined) await closableTimers.wait(REPAIR_RETRY_MS);
    }
  }

  /**
   * Called when the core has resolved the claim. If the log does not reach the claim, no other voter's log reaches it
   * either, so the claim is durably dropped.
   */
  async drop(): Promise<void> {
    const { partition, storage, lock, observe } = this.#context;
    const dropped = await lock.run(async () => {
      const { claim } = storage;
      if (claim !== undefined) await storage.dropClaim();
      return claim;
    });
    if (dropped !== undefined) observe({ kind: 'claim-dropped', partition, claim: dropped });
  }

  #ask(): Promise<Round<PeerLogEnd>> {
    const { id, peers, peerRequests, partition } = this.#context;
    const { log } = this.#replica.membership;
    return askElectors({
      id,
      peers: peers.all(),
      electors: electorsToAsk(log.newest.membership, id),
      committedMembershipIndex: log.committedMembershipIndex,
      ask: async (node) => {
        const end = await peerRequests.logEnd(node, partition);
        if (end.leads) throw new Error(`${node} is the leader`);
        return end;
      },
    });
  }

  /**
   * The progress of the key index and the state store. Their contents were applied locally, and are therefore
   * committed.
   */
  async #applied(): Promise<Applied> {
    const { partition, keyIndex, stateStore } = this.#context;
    return { state: await stateStore.progress(partition), indexedThrough: await keyIndex.appliedOffset(partition) };
  }

  /**
   * Checks that the most up-to-date of all logs, including the local one, contains everything that was applied here.
   * Throws `LostEntriesError` if it does not. Returns false if that cannot be determined now.
   */
  async #containsApplied(applied: Applied, { last, peer }: FurthestLogEnd): Promise<boolean> {
    const own = await this.#ownEnd();
    if (own === undefined) return false;
    const isOwn = peer === undefined || !isBehind(own.last, last);
    const index = isOwn ? own.last.index : last.index;
    const offset = isOwn || applied.indexedThrough <= own.offset ? own.offset : await this.#offsetAt(last.index, peer);
    if (offset === undefined) return false;
    checkNothingLost({ partition: this.#context.partition, last: { index, offset }, claim: undefined, ...applied });
    return true;
  }

  /** Returns `undefined` while the last entry is corrupt. */
  async #ownEnd(): Promise<{ readonly last: LogPosition; readonly offset: number } | undefined> {
    const { storage } = this.#context;
    const { base, lastIndex } = storage;
    if (lastIndex === base.index) return { last: base, offset: base.nextOffset - 1 };
    try {
      const [entry] = await storage.read({ from: lastIndex, to: lastIndex, bytesMax: 1 });
      return entry && { last: entry, offset: lastOffsetOf(entry) };
    } catch (error) {
      if (error instanceof DamagedEntriesError) return undefined;
      throw error;
    }
  }

  /** The last offset of an entry in a peer's log, or `undefined` if the peer does not return the entry. */
  async #offsetAt(index: number, peer: NodeId): Promise<number | undefined> {
    const { peerRequests, partition } = this.#context;
    const [entry] = await peerRequests.entries(peer, { partition, from: index, to: index, bytesMax: 1 }).catch(() => []);
    return entry === undefined ? undefined : lastOffsetOf(entry);
  }
}

/**
 * The end of the most up-to-date peer log. Returns `undefined` unless all electors responded both in this round and in
 * the round `before`.
 */
export function furthestOf(
  { answers, electors, isComplete }: Round<PeerLogEnd>,
  before: Pick<Round<PeerLogEnd>, 'answers'>,
): FurthestLogEnd | undefined {
  if (!isComplete || ![...electors].every((node) => before.answers.has(node))) return undefined;
  let furthest: FurthestLogEnd = { last: { index: 0, term: 0 }, peer: undefined };
  for (const [peer, { last }] of answers) if (isBehind(furthest.last, last)) furthest = { last, peer };
  return furthest;
}

function lastOffsetOf({ firstOffset, count }: EntryBody): number {
  return firstOffset + count - 1;
}

/** Whether `left` is less up-to-date than `right` (Raft §5.4.1). */
function isBehind(left: LogPosition, right: LogPosition): boolean {
  return left.term !== right.term ? left.term < right.term : left.index < right.index;
}
