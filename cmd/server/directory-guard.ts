// Checks that a node may use a directory for its data, and locks it by opening the key index.

import { randomBytes } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import type { DiskSpace } from '../../consensus/ports/disk-space.ts';
import { SCRUB_ROUND_MS } from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { hasCode, LogError } from '../../log/format/errors.ts';
import { withoutSystemFiles } from '../../log/format/system-files.ts';
import { IDENTITY_FILE } from '../../log/identity/identity-file.ts';
import { NodeKeyIndex } from '../../log/keys/node-key-index.ts';
import { KEY_INDEX_DIRECTORY } from '../../log/level/directories.ts';
import { descriptorBudget } from '../shared/descriptor-budget.ts';
import { KEY_READS_MAX } from '../shared/thread-pool.ts';
import { findUnmountedVolume, MOUNT_REMEDY } from '../shared/unmounted-volume.ts';
import type { Log } from './log-lines.ts';
import { keyMemoryOf, memoryLimitOf } from './memory-limit.ts';
import type { NodeMetrics } from './metrics/node-metrics.ts';
import { NodeTimers } from './node-timers.ts';
import type { ServerConfig } from './server-config.ts';

/** Throws `LogError` unless this is a data directory, or a new one can be created. Call it before creating the lock. */
export async function checkUsableDirectory(path: string): Promise<void> {
  let names: string[];
  try {
    names = withoutSystemFiles(await readdir(path));
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return checkMounted(path);
    throw new LogError('IO', {
      what: messageOf(error),
      next: 'Give the node a readable and writable directory.',
      location: { file: path },
      cause: error,
    });
  }
  const isOurs = names.includes(KEY_INDEX_DIRECTORY) || names.includes(IDENTITY_FILE);
  const [foreign] = names;
  if (isOurs) return;
  if (foreign === undefined) return checkMounted(path);
  throw new LogError('FOREIGN_FILE', {
    what: 'this is not a Ledgerline data directory, and it is not empty',
    next: 'Give the node a directory of its own.',
    location: { file: `${path}/${foreign}` },
  });
}

async function checkMounted(path: string): Promise<void> {
  const volume = await findUnmountedVolume(path);
  if (volume === undefined) return;
  const what = `the data directory is empty, and its volume ${volume} is not mounted`;
  throw new LogError('IO', { what, next: MOUNT_REMEDY, location: { file: path } });
}

/** Each check lists one directory. */
const KEY_FILE_CHECK_MS = 10_000;

/** Opens the key index of a node on the real disk, which also locks its data directory. */
export function openKeyIndex(
  { node, storage }: ServerConfig,
  space: DiskSpace,
  { log, metrics, onFailure }: { readonly log: Log; readonly metrics: NodeMetrics | undefined; readonly onFailure: (error: Error) => void },
): Promise<NodeKeyIndex> {
  return NodeKeyIndex.open({
    disk: nodeDisk({ readsMax: KEY_READS_MAX }),
    path: `${node.data}/${KEY_INDEX_DIRECTORY}`,
    timers: new NodeTimers(),
    space,
    seed: randomBytes(4).readUInt32LE(),
    scrub: { bytesPerSecond: storage.scrubBytesPerSecond, roundMs: storage.scrubRoundMs ?? SCRUB_ROUND_MS },
    fileCheckMs: KEY_FILE_CHECK_MS,
    memory: keyMemoryOf(storage, memoryLimitOf('self')),
    pooledFilesMax: descriptorBudget().keyFiles,
    onFailure,
    observe: (event) => {
      const { kind, ...fields } = event;
      log(kind, fields);
      metrics?.handleNodeEvent(event);
    },
    onMigrated: (partition) => log('keys-migrated', { partition }),
  });
}
