// The data directory that a restore creates: the checks of its configuration and content, its lock and its owner.

import { randomBytes } from 'node:crypto';
import { access, constants, lstat, open, readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { KeyStore } from '../../consensus/ports/key-index.ts';
import type { ClusterLimits } from '../../consensus/vocabulary/types.ts';
import type { HistorySource } from '../../log/backup/history-source.ts';
import { historyDigest } from '../../log/backup/manifest.ts';
import type { RestoreTarget } from '../../log/backup/restoring.ts';
import { TEMPORARY_SUFFIX } from '../../log/disk/small-file.ts';
import { LogError, unless } from '../../log/format/errors.ts';
import { withoutSystemFiles } from '../../log/format/system-files.ts';
import { readArchiveSource } from '../../log/identity/archive-source-file.ts';
import { isCompleteAs, RESTORED_FROM_FILE, readOrigin } from '../../log/identity/backup-markers-file.ts';
import { GENESIS_FILE } from '../../log/identity/genesis-file.ts';
import { IDENTITY_FILE, loadIdentity } from '../../log/identity/identity-file.ts';
import { findLockHolder } from '../../log/inspect/in-use.ts';
import { readOnlyDisk } from '../../log/inspect/read-only-disk.ts';
import { KEY_INDEX_DIRECTORY, KEY_RUNS_DIRECTORY } from '../../log/level/directories.ts';
import { createScratchCopy } from '../../log/level/scratch-copy.ts';
import type { FormingCluster, ServerConfig } from '../server/server-config.ts';
import { DirectoryOwner } from '../shared/directory-owner.ts';
import { CommandError, EXIT } from '../shared/exit.ts';
import { asCommandError } from '../shared/log-errors.ts';
import { shellLine } from '../shared/shell.ts';
import { withTemporaryDirectory } from '../shared/temporary-directory.ts';
import type { RestoreRequest } from './request.ts';
import { lockDirectory, lockedError } from './source/backup-open.ts';

/** What the configuration of a restored node must match. */
interface SourceShape {
  readonly location: string;
  readonly partitions: number;
  readonly limits: ClusterLimits;
}

type Kind = Pick<RestoreRequest, 'isDrill'>;

/** Throws unless the configured node can be restored from the source. */
export function checkTarget(config: ServerConfig, source: SourceShape): void {
  checkSameLimits(source, { file: config.file, cluster: newClusterOf(config) });
}

/** Throws unless a restore of this history can lock the data directory, and start or continue in it. */
export async function checkCanHold(config: ServerConfig, history: HistorySource, kind: Kind): Promise<void> {
  const { node } = config;
  await asCommandError(async () => {
    const { restoredFrom, isInUse, sourceCluster } = await earlierAttempt(node);
    if (isInUse) throw notEmpty(node.data, 'the data of a node');
    if (restoredFrom !== undefined && !(await isRestored(config, history, kind))) {
      const isSameSource = restoredFrom.digest === historyDigest(history) || sourceCluster === history.cluster;
      if (restoredFrom.isComplete || !isSameSource) throw notEmpty(node.data, 'another restore');
    }
    await checkCanLock(node.data, history.partitions.length);
  });
}

/** Locks a temporary copy of the key index, on the same file system, because locking rewrites files. */
async function checkCanLock(data: string, partitions: number): Promise<void> {
  if ((await findLockHolder(data)).kind === 'in-use') throw lockedError(data);
  const index = join(data, KEY_INDEX_DIRECTORY);
  // The copy does not have the owner of the original, which another user may have created.
  const openLock = access(index, constants.W_OK).then(async () => (await open(join(index, 'LOCK'), 'r+')).close());
  await unless('ENOENT', openLock).catch((cause: Error) => {
    const what = `cannot open the key index: ${cause.message}`;
    throw new LogError('IO', { what, next: 'Check its permissions.', location: { file: index }, cause });
  });
  await checkNoKeyRuns(data);
  let nearest = data;
  while ((await unless('ENOENT', lstat(nearest))) === undefined) nearest = dirname(nearest);
  const probe = async (copy: string): Promise<void> => {
    await unless('ENOENT', createScratchCopy(index, join(copy, KEY_INDEX_DIRECTORY)));
    const keyIndex = await lockDirectory(copy);
    await checkKeyIndexEmpty(partitions, { keyIndex, data }).finally(() => keyIndex.close());
  };
  await withTemporaryDirectory(join(nearest, '.ledgerline-probe-'), probe, `mount the volume of ${data}, and let this user write to it`);
}

/** Whether the data directory has a complete restore of this history and kind, whose cluster has not bootstrapped. */
export async function isRestored({ node }: ServerConfig, history: HistorySource, { isDrill }: Kind): Promise<boolean> {
  const { restoredFrom, isInUse } = await earlierAttempt(node);
  return !isInUse && isCompleteAs(restoredFrom, { isDrill }) && restoredFrom?.digest === historyDigest(history);
}

async function earlierAttempt({ id, data }: ServerConfig['node']) {
  const [disk, names] = [readOnlyDisk(), new Set(await unless('ENOENT', readdir(data)))];
  return {
    restoredFrom: (await readOrigin(disk, data, names)).restoredFrom,
    isInUse: names.has(GENESIS_FILE) || (names.has(IDENTITY_FILE) && (await loadIdentity(disk, data)).nodeId !== id),
    sourceCluster: (await readArchiveSource(disk, data, names))?.earlier[0]?.cluster,
  };
}

/** Runs `restore` on a data directory, under its lock. Returns a warning if its owner cannot read the files. */
export async function restoreInto(
  { id, data, partitions, segmentBytes }: ServerConfig['node'] & Pick<ServerConfig, 'segmentBytes'> & { readonly partitions: number },
  restore: (target: RestoreTarget) => Promise<void>,
): Promise<string | undefined> {
  const owner = await DirectoryOwner.prepare(data, { inherits: true });
  await asCommandError(async () => {
    const { store: keyIndex, release } = await owner.lock(() => lockDirectory(data));
    try {
      await checkKeyIndexEmpty(partitions, { keyIndex, data });
      await checkNoKeyRuns(data);
      const newIncarnation = (): string => randomBytes(16).toString('hex');
      await restore({ disk: owner.disk(), path: data, nodeId: id, newIncarnation, keyIndex, segmentBytes });
    } finally {
      await release();
    }
  });
  return owner.warning;
}

/** If root owns the directory, the user that runs the node cannot be inferred. */
export async function rootWarning(data: string): Promise<string | undefined> {
  if (process.geteuid?.() !== 0 || (await stat(data)).uid !== 0) return undefined;
  return `${data} belongs to root. If the node runs as another user, run: ${shellLine(['chown', '-R', 'USER:', data])}`;
}

/** The key index may predate this restore. It would then belong to another history, which the node would trust. */
async function checkKeyIndexEmpty(
  partitions: number,
  { keyIndex, data }: { readonly keyIndex: KeyStore; readonly data: string },
): Promise<void> {
  for (let partition = 1; partition <= partitions; partition++) {
    if ((await keyIndex.appliedOffset(partition)) > 0) throw notEmpty(data, 'the data of a node');
  }
}

async function checkNoKeyRuns(data: string): Promise<void> {
  const runs = (await unless('ENOENT', readdir(`${data}/${KEY_INDEX_DIRECTORY}/${KEY_RUNS_DIRECTORY}`))) ?? [];
  if (withoutSystemFiles(runs).length > 0) throw notEmpty(data, 'the data of a node');
}

/** A backup can only be restored into a new cluster. */
function newClusterOf({ file, cluster }: ServerConfig): FormingCluster {
  if (cluster.kind === 'form') return cluster;
  throw new CommandError(`${file}: cluster.join is given: a backup is restored into the nodes of a new cluster`, {
    exit: EXIT.usage,
    code: 'CONFIG',
    hint: 'name them in cluster.initialMembers; a node that joins gets the log from the others and needs no backup',
  });
}

/** The limits determine which transactions are admitted, so they must match those of the saved log. */
function checkSameLimits(source: SourceShape, config: { readonly file: string; readonly cluster: FormingCluster }): void {
  const { partitions, limits } = config.cluster;
  const wanted: Readonly<Record<string, number>> = { partitions: source.partitions, ...limitsByKey(source.limits) };
  const found: Readonly<Record<string, number>> = { partitions, ...limitsByKey(limits) };
  const different = Object.keys(wanted).filter((key) => wanted[key] !== found[key]);
  if (different.length === 0) return;
  const list = different.map((key) => `cluster.${key} is ${found[key]}, and ${wanted[key]} in the backup`).join('; ');
  throw new CommandError(`${config.file} does not match ${source.location}: ${list}`, {
    exit: EXIT.usage,
    code: 'CONFIG',
    hint: 'give every node of the new cluster the values of the backup',
  });
}

function limitsByKey(limits: FormingCluster['limits']): Record<string, number> {
  return Object.fromEntries(Object.entries(limits).map(([key, value]) => [`limits.${key}`, value]));
}

/** The directory must be absent, be empty, or contain an interrupted restore. Runs before the lock file is created. */
export async function checkEmpty(data: string): Promise<void> {
  const listed = await unless('ENOENT', readdir(data)).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'ENOTDIR') throw cause;
    const hint = 'nothing was changed; set node.data to a directory that is absent or empty';
    throw new CommandError(`${data} is a file, or is below one`, { exit: EXIT.usage, code: 'CONFIG', hint, cause });
  });
  if (listed === undefined) return;
  const names = withoutSystemFiles(listed);
  if (names.includes(RESTORED_FROM_FILE)) return;
  const foreign = names.find((name) => name !== KEY_INDEX_DIRECTORY && name !== RESTORED_FROM_FILE + TEMPORARY_SUFFIX);
  if (foreign !== undefined) throw notEmpty(data, foreign);
}

function notEmpty(data: string, name: string): CommandError {
  return new CommandError(`${data} is not empty: it holds ${name}`, {
    code: 'NOT_EMPTY',
    hint: 'nothing was changed; restore into a directory that is absent or empty',
  });
}
