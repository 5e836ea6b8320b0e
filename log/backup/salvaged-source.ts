// A backup source built from the data directories of a stopped cluster. For each partition it selects the history that
// an election would choose, and determines how much of it is provably committed. It reports that nothing is missing
// only if it was given the directories of voters that intersect every quorum.

import { whyForeign } from '../../consensus/ports/binding.ts';
import { highestFormat } from '../../consensus/ports/cluster-format.ts';
import { decodeMembership, genesisMembership, type Membership } from '../../consensus/ports/membership.ts';
import type { BoundProgress } from '../../consensus/ports/state-store.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { electorsOf } from '../../consensus/vocabulary/configuration.ts';
import type { Genesis, NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { mergeAncestries } from '../format/ancestry.ts';
import { LogError } from '../format/errors.ts';
import { endOf, pendingClaim } from '../format/log-end.ts';
import { restoreKindOf } from '../format/restore-kind.ts';
import { type ChosenHistory, chooseHistory, DifferentHistoriesError } from './chosen-history.ts';
import type { FromData, Missing } from './manifest.ts';
import { repairFromCopies } from './salvage-repair.ts';
import type { SalvagedDirectory, SalvagedPartition } from './salvaged-directory.ts';
import { compareLogs, type SalvagedLog } from './salvaged-log.ts';
import type { UnusableSnapshot } from './salvaged-snapshots.ts';
import { type ClusterSource, CompactedError } from './saving.ts';

const EVERYTHING = [{ from: 1, to: Number.MAX_SAFE_INTEGER }];

/** A directory together with its copy of the current partition. */
interface PartitionCopy extends SalvagedPartition {
  readonly directory: SalvagedDirectory;
}

/** The result of examining one partition, before anything is saved. */
export interface SalvagedHistory extends FromData {
  readonly partition: number;
  readonly history: ChosenHistory;
  /** The membership in effect at the end of the history. `undefined` if only backups were given. */
  readonly membership: Membership | undefined;
  /** The incoming and outgoing voters whose entire log is covered by the history. */
  readonly whole: readonly NodeId[];
  /** The members of `whole` that lack a committed entry, if they intersect every quorum. One of them is then stale. */
  readonly stale: readonly NodeId[];
  /** The directory of a snapshot with which the history ends, if no log confirms it. It may be that of a clone. */
  readonly unconfirmedIn: string | undefined;
  /** Directories that cannot be used for this partition, each with the reason. */
  readonly unusable: readonly { readonly path: string; readonly why: string }[];
  /** Thin snapshots that are damaged, or that were needed and could not be completed, each with the reason. */
  readonly unusableSnapshots: readonly (UnusableSnapshot & { readonly path: string })[];
}

export interface Survey {
  readonly source: ClusterSource & { readonly finalState: FinalState };
  readonly histories: readonly SalvagedHistory[];
  /** The cluster acknowledged transactions once a majority had them in memory. */
  readonly isAcknowledgedEarly: boolean;
}

type FinalState = NonNullable<ClusterSource['finalState']>;

export interface SurveyOptions {
  /** Reads the applied position of each partition's state in a directory. Applied entries are committed. */
  readonly applied: (directory: SalvagedDirectory) => Promise<ReadonlyMap<number, BoundProgress>>;
  /** Called with the number of bytes read since the previous call. Throwing cancels the survey. */
  readonly onRead: (bytes: number) => void;
  /** Called before a thin snapshot and its key index are verified, which takes long if there are many keys. */
  readonly onCompleting?: (thin: { readonly partition: number; readonly path: string; readonly index: number }) => void;
  /** Cancels the reading of a snapshot from the returned source. */
  readonly signal?: AbortSignal;
}

/**
 * Verifies all directories and selects a history for each partition. The returned source reads from the directories,
 * and the caller closes them. Throws `WRONG_CLUSTER` if they belong to different clusters, and `CORRUPT` if a partition
 * has no usable log or the histories conflict.
 */
export async function surveyDirectories(directories: readonly SalvagedDirectory[], options: SurveyOptions): Promise<Survey> {
  const first = defined(directories[0], 'a directory');
  const other = directories.find(({ cluster }) => cluster !== first.cluster);
  if (other !== undefined) throw otherCluster(first, other);
  const applied = new Map<SalvagedDirectory, ReadonlyMap<number, BoundProgress>>();
  for (const directory of directories) applied.set(directory, await options.applied(directory));
  const found: PartitionSurvey[] = [];
  for (let partition = 1; partition <= first.partitions; partition++) {
    const states = directories.map((directory) => applied.get(directory)?.get(partition));
    found.push(await survey(partition, { ...options, directories, states }));
  }
  return {
    source: {
      ...sourceOf(first, found, options),
      ...restoreKindOf(...directories.map(({ restoreKind }) => restoreKind)),
      format: async () => highestFormat(...directories.map(({ format }) => format)),
      ancestry: async () => mergeAncestries(await Promise.all(directories.map((directory) => directory.ancestry()))),
    },
    histories: found.map(({ result }) => result),
    isAcknowledgedEarly: directories.some(isAcknowledgedEarly),
  };
}

interface PartitionSurvey {
  readonly result: SalvagedHistory;
  readonly copies: readonly PartitionCopy[];
}

/** The index up to which a directory proves that the log is committed, not counting its snapshots. */
function committedIn({ origin, cluster }: SalvagedDirectory, partition: number, progress: BoundProgress | undefined): number {
  if (origin.kind === 'node') return whyForeign(progress?.binding, { cluster }) === undefined ? (progress?.index ?? 0) : 0;
  const { last, fromData } = defined(origin.manifest.partitions[partition - 1], 'a partition');
  return fromData === undefined ? last.index : 0;
}

async function survey(
  partition: number,
  options: SurveyOptions & {
    readonly directories: readonly SalvagedDirectory[];
    readonly states: readonly (BoundProgress | undefined)[];
  },
): Promise<PartitionSurvey> {
  const copies: PartitionCopy[] = [];
  const unusable: { path: string; why: string }[] = [];
  for (const directory of options.directories) {
    try {
      copies.push({ directory, ...(await directory.read(partition, options.onRead)) });
    } catch (error) {
      if (!(error instanceof LogError) || error.code !== 'CORRUPT') throw error;
      unusable.push({ path: directory.path, why: error.what });
    }
  }
  const progress: number[] = [];
  for (const [at, directory] of options.directories.entries()) {
    const state = options.states[at];
    const log = copies.find((copy) => copy.directory === directory)?.log;
    const matches = state?.binding && (await log?.hasDigest(state.binding));
    const index = matches === false ? 0 : committedIn(directory, partition, state);
    progress.push(index);
    // Without a matching digest, the log may have uncommitted entries that an installed snapshot has replaced.
    const committedLog = matches === true && index > 0 ? log?.cutTo(state?.binding?.index ?? 0) : undefined;
    if (committedLog !== undefined) for (const { snapshots } of copies) await snapshots.discardContradicting(committedLog);
  }
  const history = await chooseWithSnapshot({ partition, copies, unusable }, options);
  const membership = await membershipAtEnd(partition, history, copies);
  const whole = membership === undefined ? [] : coveredVoters(membership, history, { directories: options.directories, copies });
  const committed = committedIndexes({ ...options, progress }, copies);
  const goals = options.directories.map(({ origin }) => (origin.kind === 'backup' ? (origin.goal[partition - 1] ?? 0) : 0));
  const isLost =
    committed.some((entry) => isMissing(entry, history)) ||
    Math.max(...goals, ...copies.map((copy) => copy.indexedOffset)) >= history.end.nextOffset;
  const provenIndex = Math.max(...committed.map(({ owner, index }) => Math.min(index, history.sharedWith(owner))));
  const behind = whole.filter((id) => !copies.some((copy) => isOfNode(copy, id) && mayHaveHeld(copy, history, provenIndex)));
  const stale = membership !== undefined && intersectsEveryQuorum(membership, behind) ? behind : [];
  const isFullyCovered =
    membership !== undefined && intersectsEveryQuorum(membership, whole) && !options.directories.some(isAcknowledgedEarly);
  const unconfirmedIn = (await isEndInLog(partition, history, copies)) ? undefined : history.snapshots[0]?.owner;
  const missing: Missing = isLost
    ? 'certainly'
    : isFullyCovered && stale.length === 0 && unconfirmedIn === undefined
      ? 'nothing'
      : 'perhaps';
  const provenOffset = unconfirmedIn === undefined ? await history.offsetAt(Math.max(provenIndex, history.firstIndex - 1)) : 0;
  const unusableSnapshots = unusableSnapshotsIn(copies);
  return {
    result: { partition, history, membership, whole, stale, unconfirmedIn, unusable, unusableSnapshots, provenOffset, missing },
    copies,
  };
}

/**
 * Whether a log has the last chain digest of the history. Otherwise a snapshot file alone has displaced the logs. That
 * is right if its node crashed while installing it, and wrong if it was copied from a clone with the same cluster id.
 */
async function isEndInLog(partition: number, { end }: ChosenHistory, copies: readonly PartitionCopy[]): Promise<boolean> {
  for (const { directory, log } of copies) {
    const fromData = directory.origin.kind === 'backup' ? directory.origin.manifest.partitions[partition - 1]?.fromData : undefined;
    // A backup that was saved from such a snapshot does not confirm it.
    if (fromData !== undefined && fromData.provenOffset < log.base.nextOffset - 1) continue;
    if (await log.hasDigest(end)) return true;
  }
  return false;
}

/** An index that a directory proves to be committed. */
interface CommittedIndex {
  readonly owner: string;
  readonly index: number;
  /** The directory's log, or `undefined` if it has no readable entry at this index. */
  readonly log: SalvagedLog | undefined;
}

/**
 * Collects the applied indexes, the snapshot indexes, and the last indexes of backups of the running cluster. Both
 * stores count, because the state advances only with deltas, and the key index only with keys and account records.
 */
function committedIndexes(
  { directories, progress }: { readonly directories: readonly SalvagedDirectory[]; readonly progress: readonly number[] },
  copies: readonly PartitionCopy[],
): CommittedIndex[] {
  return directories.flatMap((directory, at) => {
    const found = copies.find((candidate) => candidate.directory === directory);
    const covered = found === undefined ? [] : [found.log.base, ...found.snapshots.all];
    return [...covered.map(({ index }) => index), progress[at] ?? 0, found?.boundIndex ?? 0].map((index) => {
      const log = found?.log.readableUpTo(index) === index ? found.log : undefined;
      return { owner: directory.path, index, log };
    });
  });
}

/** Whether a committed entry is absent from the history. A snapshot covers all entries before `firstIndex`. */
function isMissing({ owner, index, log }: CommittedIndex, history: ChosenHistory): boolean {
  return index > history.end.index || (log !== undefined && index >= history.firstIndex && index > history.sharedWith(owner));
}

interface ChoiceInput extends Pick<SalvagedHistory, 'partition' | 'unusable'> {
  readonly copies: readonly PartitionCopy[];
}

/**
 * Selects a history that starts at entry 1 or has a complete snapshot. A thin snapshot is completed only if the history
 * has neither. If that fails, the selection is repeated without it, so the loop ends.
 */
async function chooseWithSnapshot(input: ChoiceInput, { onRead, onCompleting }: SurveyOptions): Promise<ChosenHistory> {
  const { partition, copies } = input;
  for (;;) {
    const history = await choose(input);
    if (history.firstIndex === 1 || completeSnapshots(history, copies).length > 0) return history;
    const { owner, index } = defined(history.snapshots[0], 'a snapshot that covers the first entries');
    onCompleting?.({ partition, path: owner, index });
    await copyOf(copies, owner).snapshots.complete(index, onRead);
  }
}

/** The snapshots of the history that are available as complete ones, newest first. */
function completeSnapshots(history: ChosenHistory, copies: readonly PartitionCopy[]): { node: string; info: SnapshotInfo }[] {
  return history.snapshots.flatMap(({ owner, index }) => {
    const info = copyOf(copies, owner).snapshots.completeAt(index);
    return info === undefined ? [] : [{ node: owner, info }];
  });
}

function unusableSnapshotsIn(copies: readonly PartitionCopy[]): SalvagedHistory['unusableSnapshots'] {
  return copies.flatMap(({ directory, snapshots }) => snapshots.unusable.map((found) => ({ ...found, path: directory.path })));
}

/** The line of the report for a thin snapshot that cannot be used. */
export function describeUnusable({ path, index, why }: SalvagedHistory['unusableSnapshots'][number]): string {
  return `the thin snapshot of entry ${index} in ${path} cannot be used: ${why}`;
}

async function choose({ partition, copies, unusable }: ChoiceInput): Promise<ChosenHistory> {
  const logs = copies.map(({ log }) => log);
  const storages = copies.map(({ storage }) => storage);
  const snapshots = copies.flatMap(({ directory, snapshots: own }) => own.candidates.map((info) => ({ ...info, owner: directory.path })));
  let history: ChosenHistory | undefined;
  try {
    do history = await chooseHistory(logs, snapshots);
    while (await repairFromCopies(storages, history?.lost ?? EVERYTHING));
  } catch (error) {
    if (!(error instanceof DifferentHistoriesError)) throw error;
    throw new LogError('CORRUPT', {
      what: `partition ${partition}: ${error.message}: one of them was changed, or has lost entries that it acknowledged`,
      next: 'Nothing was saved. ledgerline log verify DIR shows damage. Omit the faulty directory.',
      location: { file: copies[0]?.directory.path ?? '' },
      cause: error,
    });
  }
  if (history !== undefined) return history;
  const reasons = [...unusable.map(({ path, why }) => `${path}: ${why}`), ...unusableSnapshotsIn(copies).map(describeUnusable)];
  throw new LogError('CORRUPT', {
    what: `partition ${partition}: no remaining log begins with entry 1 or after a valid snapshot${reasons.map((reason) => `; ${reason}`).join('')}`,
    next: 'Nothing was saved. Add the URL of the archive, or the newest backup, with another --from-data: it may contain the missing entries. So may the directory of another node.',
    location: { file: copies[0]?.directory.path ?? '' },
  });
}

/**
 * The latest membership of this cluster in the history. A majority of its voters has every committed entry, even if the
 * membership itself is uncommitted, because the change requires a majority of the previous voters (thesis §4.3).
 */
async function membershipAtEnd(
  partition: number,
  history: ChosenHistory,
  copies: readonly PartitionCopy[],
): Promise<Membership | undefined> {
  const genesis = genesisOf(copies);
  if (genesis === undefined) return undefined;
  for await (const { payload } of history.memberships()) {
    const membership = decodeMembership(payload, genesis.clusterId);
    if (membership !== undefined) return membership;
  }
  const [newest] = history.firstIndex > 1 ? completeSnapshots(history, copies) : [];
  const record = newest && (await copyOf(copies, newest.node).snapshots.membershipRecord(newest.info.index));
  return (record && decodeMembership(record, genesis.clusterId)) ?? genesisMembership(genesis, partition);
}

function genesisOf(copies: readonly PartitionCopy[]): Genesis | undefined {
  for (const { directory } of copies) if (directory.origin.kind === 'node') return directory.origin.genesis;
  return undefined;
}

/**
 * The voters whose directory was given and for which the history covers everything that they may have acknowledged. If
 * there are several copies of a directory, there is no way to identify the newest, so the history must cover each copy.
 */
function coveredVoters(
  membership: Membership,
  history: ChosenHistory,
  { directories, copies }: { readonly directories: readonly SalvagedDirectory[]; readonly copies: readonly PartitionCopy[] },
): NodeId[] {
  const isFullyCovered = (directory: SalvagedDirectory): boolean => {
    const found = copies.find((candidate) => candidate.directory === directory);
    return found !== undefined && holdsAllOf(history, found);
  };
  const whole = electorsOf(membership).filter((id) => {
    const incarnation = membership.members.find((member) => member.id === id)?.incarnation;
    const own = directories.filter(({ origin }) => {
      return origin.kind === 'node' && origin.identity.nodeId === id && origin.identity.incarnation === incarnation;
    });
    return own.length > 0 && own.every(isFullyCovered);
  });
  return whole.sort();
}

function holdsAllOf(history: ChosenHistory, { log, storage, snapshots }: PartitionCopy): boolean {
  const isCovered = pendingClaim(storage.claim, endOf(history.end)) === undefined;
  return isCovered && snapshots.all.every((info) => compareLogs(info, history.end) <= 0) && history.holdsAllOf(log);
}

function isOfNode({ directory: { origin } }: PartitionCopy, id: NodeId): boolean {
  return origin.kind === 'node' && origin.identity.nodeId === id;
}

/** Whether a node may have acknowledged the committed entry at `index`. A claim stands for entries that it has lost. */
function mayHaveHeld({ directory, log, storage, snapshots }: PartitionCopy, history: ChosenHistory, index: number): boolean {
  const covered = [log.base, ...snapshots.all].map((position) => position.index);
  return Math.max(history.sharedWith(directory.path), storage.claim?.index ?? 0, ...covered) >= index;
}

/**
 * Half of the voters suffice, because the others alone can neither commit nor change the voters. A joint
 * configuration needs half of both sets, because either set may have committed alone, before or after it.
 */
function intersectsEveryQuorum({ voters, outgoing }: Membership, whole: readonly NodeId[]): boolean {
  return [voters, outgoing].every((set) => set.length === 0 || 2 * set.filter((id) => whole.includes(id)).length >= set.length);
}

function isAcknowledgedEarly({ origin }: SalvagedDirectory): boolean {
  return origin.kind === 'node' && origin.genesis.acknowledge === 'received';
}

function sourceOf(
  { cluster, limits, partitions }: SalvagedDirectory,
  found: readonly PartitionSurvey[],
  { signal }: SurveyOptions,
): Survey['source'] {
  const of = (partition: number): PartitionSurvey => defined(found[partition - 1], 'a partition');
  return {
    cluster,
    limits,
    partitions,
    async goal(partition) {
      const { end } = of(partition).result.history;
      return { offset: end.nextOffset - 1, index: end.index };
    },
    async *entries(partition, from) {
      const { history } = of(partition).result;
      if (from < history.firstIndex) throw new CompactedError(`no directory has the entries before ${history.firstIndex}`);
      yield* history.entries(from);
    },
    async snapshots(partition) {
      const { result, copies } = of(partition);
      return completeSnapshots(result.history, copies);
    },
    fetch(partition, wanted) {
      return copyOf(of(partition).copies, wanted.node).snapshots.bytes(wanted, () => signal?.throwIfAborted());
    },
    async finalState(partition) {
      const { provenOffset, missing, history } = of(partition).result;
      return { last: history.end, fromData: { provenOffset, missing } };
    },
  };
}

function otherCluster(one: SalvagedDirectory, other: SalvagedDirectory): LogError {
  return new LogError('WRONG_CLUSTER', {
    what: `this directory belongs to cluster ${other.cluster}, but ${one.path} belongs to ${one.cluster}`,
    next: 'Nothing was saved. Specify directories of the same cluster.',
    location: { file: other.path },
  });
}

function copyOf(copies: readonly PartitionCopy[], path: string): PartitionCopy {
  return defined(
    copies.find(({ directory }) => directory.path === path),
    'the owner of a snapshot',
  );
}
