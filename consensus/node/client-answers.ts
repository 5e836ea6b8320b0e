// What clients ask of one partition (`PartitionService`): answered by the replica while the partition takes part,
// refused otherwise. Owns no state but who waits for what is applied.

import type {
  AppliedRange,
  CommittedOffset,
  PartitionService,
  PartitionStatus,
  ReadAt,
  ReadScheduler,
  StateAnswer,
  StateQuery,
  StorageStatus,
  SubmitStream,
  TransferResult,
} from '../ports/service.ts';
import { assert } from '../vocabulary/assert.ts';
import { messageOf } from '../vocabulary/message-of.ts';
import type { Entry, Key, LookupResult, NodeId, Refusal, ResolveResult, SnapshotInfo, Submission } from '../vocabulary/types.ts';
import type { PartitionContext } from './background/context.ts';
import type { Participation } from './participation.ts';
import type { Partition } from './partition.ts';
import type { Replica } from './replica.ts';
import type { SnapshotPoint } from './snapshots/snapshot-points.ts';

const SHUTTING_DOWN: Refusal = { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'none' };
/** Whoever asks goes elsewhere. */
const NOT_TAKING_PART: Refusal = { kind: 'refused', code: 'NOT_LEADER', outcome: 'none' };

type SnapshotVerdicts = Awaited<ReturnType<PartitionService['verifySnapshots']>>;

export class ClientAnswers implements PartitionService {
  readonly partition: number;
  readonly #context: PartitionContext;
  readonly #partition: Partition;
  readonly #appliedListeners = new Set<() => void>();
  #lastVerification: Promise<unknown> = Promise.resolve();
  #nextVerification: Promise<SnapshotVerdicts> | undefined;

  constructor(context: PartitionContext, partition: Partition) {
    this.#context = context;
    this.#partition = partition;
    this.partition = context.partition;
  }

  /** More was applied, or can be read again, the log begins later, or the leader is another one. */
  applied(): void {
    for (const listener of this.#appliedListeners) listener();
  }

  /** Nobody is told of anything any more. */
  close(): void {
    this.#appliedListeners.clear();
  }

  status(): PartitionStatus {
    const { partition } = this;
    const { index: membershipIndex, membership } = this.#partition.memberships.newest();
    const replica = this.#partition.running?.replica;
    if (replica === undefined) {
      const { hardState, lastIndex } = this.#context.storage;
      return {
        partition,
        role: 'follower',
        term: hardState.term,
        leader: undefined,
        lastIndex,
        commitIndex: 0,
        appliedIndex: 0,
        appliedOffset: 0,
        membership,
        membershipIndex,
        isMembershipCommitted: membershipIndex === 0,
        followers: [],
      };
    }
    const { role, term, leader, lastIndex, commitIndex } = replica.status();
    const { appliedIndex, ledger } = replica;
    return {
      partition,
      role,
      term,
      leader,
      lastIndex,
      commitIndex,
      appliedIndex,
      appliedOffset: ledger.appliedOffset,
      membership,
      membershipIndex,
      isMembershipCommitted: membershipIndex <= commitIndex,
      followers: replica.membership.followers().map(({ id, matchIndex, isActive }) => ({ id, matchIndex, isActive })),
    };
  }

  openSubmitStream(): SubmitStream {
    let stream: SubmitStream | undefined;
    let of: Replica | undefined;
    return {
      submit: (submissions, reply, committed) => {
        const replica = this.#partition.running?.replica;
        // It takes part anew.
        if (replica !== undefined && replica !== of) {
          of = replica;
          stream?.close();
          stream = replica.admission.openStream();
        }
        if (stream !== undefined) stream.submit(submissions, reply, committed);
        else for (let at = 0; at < submissions.length; at++) reply(at, NOT_TAKING_PART, false);
      },
      close: () => stream?.close(),
    };
  }

  async lookup(key: Key): Promise<LookupResult> {
    const answering = this.#answering();
    return 'code' in answering ? answering : answering.logReads.lookup(key);
  }

  resolve(submission: Submission): Promise<ResolveResult> {
    assert(submission.isVoid, 'a key is resolved by a void');
    const stream = this.openSubmitStream();
    return new Promise((resolve) => {
      stream.submit([submission], (_, result, isVoid) => {
        stream.close();
        assert(result.kind !== 'accepted', 'a void is answered when it is committed');
        if (result.kind === 'refused') resolve(result);
        else resolve({ kind: isVoid ? 'void' : 'committed', offset: result.offset });
      });
    });
  }

  committedOffset(): Promise<CommittedOffset | Refusal> {
    const answering = this.#answering();
    if ('code' in answering) return Promise.resolve(answering);
    const { replica } = answering;
    return new Promise((resolve) => {
      replica.read((result) => {
        if (result === 'applied') resolve({ kind: 'offset', offset: replica.ledger.appliedOffset, time: replica.nextTimestamp() });
        else if (result === 'lost') resolve({ kind: 'refused', code: 'NOT_LEADER', outcome: 'none', ...replica.leaderHint() });
        else resolve({ kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
      });
    });
  }

  firstOffset(): number {
    return (this.#partition.running?.replica.base ?? this.#context.storage.base).nextOffset;
  }

  async readApplied(options: AppliedRange): Promise<readonly Entry[]> {
    const answering = this.#answering();
    return 'code' in answering ? [] : answering.logReads.readApplied(options);
  }

  onApplied(callback: () => void): () => void {
    this.#appliedListeners.add(callback);
    return () => this.#appliedListeners.delete(callback);
  }

  async readEntries(options: { readonly fromIndex: number; readonly bytesMax: number }): Promise<readonly Entry[] | Refusal> {
    const answering = this.#answering();
    return 'code' in answering ? answering : answering.logReads.readEntries(options);
  }

  async readState(query: StateQuery, at: ReadAt, timeoutMs: number, schedule?: ReadScheduler): Promise<StateAnswer | Refusal> {
    const answering = this.#answering();
    if ('code' in answering) return answering;
    try {
      return await answering.stateReads.read(query, { at, timeoutMs, schedule });
    } catch (error) {
      // It may come from having ended meanwhile.
      const now = this.#answering();
      if ('code' in now) return now;
      if (now !== answering) return NOT_TAKING_PART;
      throw error;
    }
  }

  async takeSnapshot(): Promise<SnapshotPoint | Refusal> {
    const answering = this.#answering();
    return 'code' in answering ? answering : answering.replica.points.take();
  }

  async transferLeadership(to: NodeId | undefined): Promise<TransferResult | Refusal> {
    const answering = this.#answering();
    return 'code' in answering ? answering : answering.replica.handover.transfer(to);
  }

  snapshots(): readonly SnapshotInfo[] {
    return this.#context.snapshots.list();
  }

  readSnapshot(options: { readonly index: number; readonly position: number; readonly length: number }): Promise<Uint8Array> {
    return this.#partition.peerAnswers.snapshotBytes(options);
  }

  /** One verification runs at a time. All calls that arrive during it share the next one. */
  verifySnapshots(): Promise<SnapshotVerdicts> {
    this.#nextVerification ??= this.#lastVerification.then(() => {
      this.#nextVerification = undefined;
      return this.#verifySnapshots();
    });
    this.#lastVerification = this.#nextVerification.catch(() => undefined);
    return this.#nextVerification;
  }

  async #verifySnapshots(): Promise<SnapshotVerdicts> {
    const results: { index: number; error: string | undefined }[] = this.#context.snapshots
      .damaged()
      .map(({ index, why }) => ({ index, error: why }));
    for (const { index } of this.#context.snapshots.list()) {
      const error = await this.#context.snapshots.verify(index).then(() => undefined, messageOf);
      results.push({ index, error });
      if (error !== undefined) this.#context.observe({ kind: 'snapshot-damaged', partition: this.partition, index, why: error });
    }
    return results.sort((left, right) => right.index - left.index);
  }

  storageStatus(): StorageStatus {
    const { base, bytes, damage, claim } = this.#context.storage;
    const { space } = this.#context;
    const scrubber = this.#partition.running?.scrubber;
    return {
      firstIndex: base.index + 1,
      logBytes: bytes,
      stateIndex: this.#partition.running?.replica.state.progress.index ?? 0,
      snapshotIndex: this.#context.snapshots.list()[0]?.index ?? 0,
      damage,
      repairedRanges: this.#partition.repairer.repairedRanges,
      lost: this.#partition.repairer.lost,
      claim,
      scrubbedAt: scrubber?.endedAt ?? 0,
      scrubbedIndex: scrubber?.index ?? 0,
      diverged: this.#partition.comparison.diverged,
      freeBytes: space.freeBytes,
      isFull: space.isFull,
    };
  }

  async digestAt(index: number): Promise<Uint8Array | undefined> {
    const answering = this.#answering();
    return 'code' in answering ? undefined : answering.logReads.digestAt(index);
  }

  /** Who answers now, or why nobody does. */
  #answering(): Participation | Refusal {
    const answering = this.#partition.running;
    if (this.#context.pauses.isClosed || answering?.replica.isHalted === true) return SHUTTING_DOWN;
    return answering?.confirmation.isDone === true ? answering : NOT_TAKING_PART;
  }
}
