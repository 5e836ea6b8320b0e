// Implements `PartitionService` for one partition. It delegates to the replica while the partition is participating,
// and refuses requests otherwise. Its only state is the applied listeners and the queued snapshot verification.

import { visibleIndexedDecline } from '../accounts/visible-outcome.ts';
import type { AccountAnswer, AccountQuery, AccountScan, AccountScanQuery } from '../ports/account-reads.ts';
import type { ScopedLog, ScopedLogOptions } from '../ports/scoped-log.ts';
import type {
  AccountReadOptions,
  AccountStats,
  AppliedRange,
  CommittedOffset,
  EntriesRefusal,
  PartitionService,
  PartitionStatus,
  ReadAt,
  ReadScheduler,
  ReleaseBudget,
  StateAnswer,
  StateQuery,
  StorageStatus,
  SubmitStream,
  TransferResult,
  WriterOptions,
} from '../ports/service.ts';
import { allSnapshots, hasSnapshot } from '../ports/snapshot-store.ts';
import type { ByteString } from '../vocabulary/accounts.ts';
import { assert } from '../vocabulary/assert.ts';
import { SLOW_WRITE_MS } from '../vocabulary/fitness.ts';
import { messageOf } from '../vocabulary/message-of.ts';
import type { Entry, Key, LogBase, LookupResult, NodeId, Refusal, ResolveResult, SnapshotInfo, Submission } from '../vocabulary/types.ts';
import { UNAVAILABLE } from './accounts/account-history.ts';
import type { PartitionContext } from './background/context.ts';
import { historyStart } from './log/history-reader.ts';
import type { PartitionMemberships } from './membership/partition-memberships.ts';
import type { Participation } from './participation.ts';
import type { PeerResponder } from './peer-responder.ts';
import type { Recovery } from './recovery/recovery.ts';
import type { Repairer } from './repair/repairer.ts';
import type { Replica } from './replica.ts';
import type { SnapshotPoint } from './snapshots/snapshot-points.ts';
import type { StateComparison } from './state/state-comparison.ts';

const SHUTTING_DOWN: Refusal = { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'none' };
/** Makes the client try another node. */
const NOT_PARTICIPATING: Refusal = { kind: 'refused', code: 'NOT_LEADER', outcome: 'none' };

type SnapshotVerdicts = Awaited<ReturnType<PartitionService['verifySnapshots']>>;

/** The parts of the partition that client requests need. */
export interface ServedPartition {
  /** `undefined` while the partition is not participating. The same applies to `replica`. */
  readonly running: Participation | undefined;
  readonly replica: Replica | undefined;
  readonly memberships: PartitionMemberships;
  readonly peerResponder: PeerResponder;
  readonly repairer: Repairer;
  readonly comparison: StateComparison;
  readonly recovery: Recovery;
}

export class ClientRequests implements PartitionService {
  readonly partition: number;
  readonly #context: PartitionContext;
  readonly #partition: ServedPartition;
  readonly #appliedListeners = new Set<() => void>();
  #lastVerification: Promise<unknown> = Promise.resolve();
  #nextVerification: Promise<SnapshotVerdicts> | undefined;

  constructor(context: PartitionContext, partition: ServedPartition) {
    this.#context = context;
    this.#partition = partition;
    this.partition = context.partition;
  }

  /** Notifies listeners that entries were applied, repaired or compacted, or that the leader changed. */
  applied(): void {
    for (const listener of this.#appliedListeners) listener();
  }

  /** Removes all listeners. */
  close(): void {
    this.#appliedListeners.clear();
  }

  status(): PartitionStatus {
    const { partition } = this;
    const { id, fitness } = this.#context;
    let { unfit } = fitness;
    if (unfit !== undefined && fitness.keys.of(id)?.isMissing) unfit = { ...unfit, missingKeys: this.#partition.recovery.keyProgress };
    const { index: membershipIndex, membership } = this.#partition.memberships.newest();
    const replica = this.#partition.running?.replica;
    const pause = this.#context.genesis.paused && { pause: replica?.pause.state ?? 'unknown' };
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
        ...pause,
        ...(unfit && { unfit }),
      };
    }
    const { role, term, leader, lastIndex, commitIndex } = replica.status();
    const { appliedIndex, ledger } = replica;
    const { stalledPeers, downPeers } = this.#context.conditions.links;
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
      followers: replica.membership.followers().map(({ id, matchIndex, isActive }) => ({
        id,
        matchIndex,
        isActive,
        ...(fitness.isLinkStalled(id) && { isLinkStalled: true as const }),
        ...fitness.relayedVerdict(id),
      })),
      ...pause,
      ...(stalledPeers.length + downPeers.length > 0 && { brokenLinks: [...stalledPeers, ...downPeers] }),
      ...(unfit && { unfit }),
    };
  }

  openSubmitStream(writer?: WriterOptions): SubmitStream {
    let stream: SubmitStream | undefined;
    let streamReplica: Replica | undefined;
    return {
      submit: (submissions, reply, committed, requestId) => {
        const replica = this.#partition.running?.replica;
        // The replica has restarted.
        if (replica !== undefined && replica !== streamReplica) {
          streamReplica = replica;
          stream?.close();
          stream = replica.admission.openStream(writer);
        }
        if (stream !== undefined) stream.submit(submissions, reply, committed, requestId);
        else for (let at = 0; at < submissions.length; at++) reply(at, NOT_PARTICIPATING, false);
      },
      close: () => stream?.close(),
    };
  }

  async lookup(key: Key, scope?: string): Promise<LookupResult> {
    const serving = this.#serving();
    const result = 'code' in serving ? serving : await serving.logReads.lookup(key);
    return result.kind === 'committed' && result.isVoid ? this.#withDecline(result, 'none', scope) : result;
  }

  async resolve(submission: Submission, writer?: WriterOptions): Promise<ResolveResult> {
    const result = await this.#submitVoid(submission, writer);
    // This call may have written the void.
    return result.kind === 'void' ? this.#withDecline(result, 'unknown', writer?.scope ?? submission.scope) : result;
  }

  /** Adds the decline, if the void at this offset records one. Refuses with `outcome` if that cannot be read now. */
  async #withDecline<Void extends { readonly offset: number }>(
    result: Void,
    outcome: Refusal['outcome'],
    scope: string | undefined,
  ): Promise<Void | Refusal> {
    const { replica } = this.#partition;
    const decline = await (replica?.history.declineAt(result.offset) ?? UNAVAILABLE);
    if (decline === UNAVAILABLE) return { kind: 'refused', code: 'OVERLOADED', outcome };
    if (decline === undefined) return result;
    return {
      ...result,
      decline: scope === undefined ? decline : visibleIndexedDecline(replica?.ledger.accounts.grants.get(scope), decline),
    };
  }

  #submitVoid(submission: Submission, writer: WriterOptions | undefined): Promise<ResolveResult> {
    assert(submission.isVoid, 'a key is resolved by a void');
    const stream = this.openSubmitStream(writer);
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
    const serving = this.#serving();
    if ('code' in serving) return Promise.resolve(serving);
    const { replica } = serving;
    return new Promise((resolve) => {
      replica.read((result) => {
        if (result === 'applied') resolve({ kind: 'offset', offset: replica.ledger.appliedOffset, time: replica.nextTimestamp() });
        else if (result === 'lost') resolve({ kind: 'refused', code: 'NOT_LEADER', outcome: 'none', ...replica.leaderHint() });
        else resolve({ kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
      });
    });
  }

  firstOffset(): number {
    const { archive, storage } = this.#context;
    return (this.#partition.replica?.historyReader.start ?? historyStart(archive, storage.base)).nextOffset;
  }

  async readApplied(options: AppliedRange, release?: ReleaseBudget): Promise<readonly Entry[]> {
    const serving = this.#serving();
    if ('code' in serving) return [];
    serving.replica.outbox.recordClientRead();
    return serving.logReads.readApplied(options, release);
  }

  onApplied(callback: () => void): () => void {
    this.#appliedListeners.add(callback);
    return () => this.#appliedListeners.delete(callback);
  }

  async readEntries(
    options: { readonly fromIndex: number; readonly bytesMax: number },
    release?: ReleaseBudget,
  ): Promise<readonly Entry[] | EntriesRefusal> {
    const serving = this.#serving();
    return 'code' in serving ? serving : serving.logReads.readEntries(options, release);
  }

  readState(query: StateQuery, at: ReadAt, timeoutMs: number, schedule?: ReadScheduler): Promise<StateAnswer | Refusal> {
    return this.#read(({ stateReads }) => stateReads.read(query, { at, timeoutMs, schedule }));
  }

  readAccounts(query: AccountQuery, options: AccountReadOptions): Promise<AccountAnswer | Refusal> {
    return this.#read(({ accountReads }) => accountReads.read(query, options));
  }

  scanAccounts(query: AccountScanQuery, timeoutMs: number, scope?: string): Promise<AccountScan | Refusal> {
    return this.#read(({ accountReads }) => accountReads.scan(query, timeoutMs, scope));
  }

  openScopedLog(options: ScopedLogOptions): Promise<ScopedLog | Refusal> {
    return this.#read(({ accountReads }) => accountReads.follow(options));
  }

  assetsOf(ids: readonly ByteString[]): readonly ByteString[] | Refusal {
    const serving = this.#serving();
    return 'code' in serving ? serving : serving.accountReads.assetsOf(ids);
  }

  async #read<T>(read: (serving: Participation) => Promise<T>): Promise<T | Refusal> {
    const serving = this.#serving();
    if ('code' in serving) return serving;
    serving.replica.outbox.recordClientRead();
    try {
      return await read(serving);
    } catch (error) {
      // The failure may be caused by the replica having stopped during the read.
      const now = this.#serving();
      if ('code' in now) return now;
      if (now !== serving) return NOT_PARTICIPATING;
      throw error;
    }
  }

  async takeSnapshot(): Promise<SnapshotPoint | Refusal> {
    const serving = this.#serving();
    return 'code' in serving ? serving : serving.replica.points.take();
  }

  async transferLeadership(to: NodeId | undefined): Promise<TransferResult | Refusal> {
    const serving = this.#serving();
    return 'code' in serving ? serving : serving.replica.leadershipTransfer.transfer(to);
  }

  snapshots(): readonly SnapshotInfo[] {
    return this.#context.snapshots.list();
  }

  readSnapshot(options: { readonly index: number; readonly position: number; readonly length: number }): Promise<Uint8Array> {
    return this.#partition.peerResponder.snapshotBytes(options);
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
    const { snapshots, observe } = this.#context;
    const results: { index: number; error: string | undefined }[] = [];
    for (const store of [snapshots.thin, snapshots]) {
      results.push(...store.damaged().map(({ index, why }) => ({ index, error: why })));
      for (const { index } of store.list()) {
        const error = await store.verify(index).then(() => undefined, messageOf);
        // Newer snapshots may have replaced it before its file was opened.
        if (error !== undefined && !hasSnapshot(store, index)) continue;
        results.push({ index, error });
        if (error !== undefined) observe({ kind: 'snapshot-damaged', partition: this.partition, index, why: error });
      }
    }
    return results.sort((left, right) => right.index - left.index);
  }

  logBase(): LogBase {
    return this.#context.storage.base;
  }

  storageStatus(): StorageStatus {
    const { base, bytes, damage, claim } = this.#context.storage;
    const { space, archive, snapshots } = this.#context;
    const scrubber = this.#partition.running?.scrubber;
    const { rebuildFailure } = this.#partition.recovery;
    const archiveStatus = archive?.progress?.status() ?? archive?.sourceStatus?.();
    const lowAccountMemory = this.#context.accountMemory.check();
    const writeMs = Math.round(this.#context.fitness.meters.logWrite.sustainedMs);
    const damagedSnapshots = snapshots.damaged().length + snapshots.thin.damaged().length;
    return {
      firstIndex: base.index + 1,
      logBytes: bytes,
      stateIndex: this.#partition.running?.replica.state.progress.index ?? 0,
      snapshotIndex: allSnapshots(snapshots)[0]?.index ?? 0,
      damage,
      repairedRanges: this.#partition.repairer.repairedRanges,
      lost: this.#partition.repairer.lost,
      claim,
      scrubbedAt: scrubber?.endedAt ?? 0,
      scrubbedIndex: scrubber?.index ?? 0,
      diverged: this.#partition.comparison.diverged,
      freeBytes: space.freeBytes,
      isFull: space.isFull,
      ...(lowAccountMemory && { lowAccountMemory }),
      ...(writeMs >= SLOW_WRITE_MS && { slowWriteMs: writeMs }),
      ...(damagedSnapshots > 0 && { damagedSnapshots }),
      ...(archiveStatus && { archive: { ...archiveStatus, failure: archiveStatus.failure ?? rebuildFailure } }),
    };
  }

  accountStats(): AccountStats | undefined {
    const ledger = this.#partition.replica?.ledger;
    if (ledger === undefined) return undefined;
    const { table, holds, memoryBytes } = ledger.accounts;
    return {
      accounts: table.count,
      openHolds: holds.count,
      nextExpiry: holds.nextExpiry,
      memoryBytes,
      memoryBytesMax: this.#context.accountMemory.limitBytes,
      ...ledger.accountCounters,
    };
  }

  async digestAt(index: number, release?: ReleaseBudget): Promise<Uint8Array | undefined> {
    const serving = this.#serving();
    return 'code' in serving ? undefined : serving.logReads.digestAt(index, release);
  }

  /** Returns the running components if the partition can serve requests now, and otherwise the refusal to send. */
  #serving(): Participation | Refusal {
    const serving = this.#partition.running;
    if (this.#context.closableTimers.isClosed || serving?.replica.isHalted === true) return SHUTTING_DOWN;
    return serving?.confirmation.isDone === true ? serving : NOT_PARTICIPATING;
  }
}
