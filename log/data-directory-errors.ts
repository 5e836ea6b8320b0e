// The errors for a data directory that belongs to another node, cluster, backup or restore.

import type { NodeId } from '../consensus/vocabulary/types.ts';
import { LogError } from './format/errors.ts';
import { BACKUP_OF_FILE, type Origin, RESTORED_FROM_FILE } from './identity/backup-markers-file.ts';
import { GENESIS_FILE } from './identity/genesis-file.ts';
import { IDENTITY_FILE, type Identity } from './identity/identity-file.ts';

export function wrongNode(path: string, identity: Identity, nodeId: NodeId): LogError {
  return new LogError('WRONG_NODE', {
    what: `this data directory belongs to node ${identity.nodeId}, not to ${nodeId}`,
    next: 'Start the node with its own data directory, or correct the id in its configuration.',
    location: { file: `${path}/${IDENTITY_FILE}` },
  });
}

export function wrongCluster(path: string): LogError {
  return new LogError('WRONG_CLUSTER', {
    what: 'this data directory already belongs to another cluster',
    next: 'Give the node an empty data directory, or connect it to the nodes of its own cluster.',
    location: { file: `${path}/${GENESIS_FILE}` },
  });
}

export function directoryIsBackupError(path: string): LogError {
  return new LogError('WRONG_NODE', {
    what: 'this is the backup of a cluster, not the data directory of a node',
    next: 'Restore it into a data directory: ledgerline restore DIR --config FILE, with --replace or --drill.',
    location: { file: `${path}/${BACKUP_OF_FILE}` },
  });
}

export function otherBackup(path: string, cluster: string | undefined): LogError {
  return new LogError('WRONG_CLUSTER', {
    what: cluster === undefined ? 'this is not a backup' : `this is the backup of cluster ${cluster}`,
    next: 'Save into a separate directory.',
    location: { file: cluster === undefined ? path : `${path}/${BACKUP_OF_FILE}` },
  });
}

export function unfinishedRestore(path: string): LogError {
  return new LogError('UNFINISHED', {
    what: 'the restore of a backup into this directory is incomplete',
    next: 'Run the same ledgerline restore again: it resumes where it stopped. Or restore into an empty directory.',
    location: { file: `${path}/${RESTORED_FROM_FILE}` },
  });
}

export function invalidRestoreTarget(path: string, { restoredFrom }: Origin): LogError {
  const what =
    restoredFrom === undefined
      ? 'this directory holds the data of a node'
      : restoredFrom.isComplete
        ? 'a backup has already been restored into this directory'
        : 'this directory has an incomplete restore of another backup, or of an earlier version of this one';
  return new LogError('WRONG_NODE', {
    what,
    next: 'Nothing was changed. Restore into a directory that is absent or empty.',
    location: { file: restoredFrom === undefined ? path : `${path}/${RESTORED_FROM_FILE}` },
  });
}
