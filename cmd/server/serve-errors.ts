// Maps the errors that prevent a node from starting, or that stop it, to a hint and an exit status.

import {
  DivergenceError,
  LostEntriesError,
  MissingSnapshotError,
  OthersRolledBackError,
  RolledBackError,
} from '../../consensus/node/background/events.ts';
import { WrongIncarnationError } from '../../consensus/node/membership/forming-shared.ts';
import { GenesisError } from '../../consensus/ports/genesis.ts';
import { LogError } from '../../log/format/errors.ts';
import { FormingError } from '../../rpc/peers/forming-driver.ts';
import { ListenError } from '../../rpc/server-options.ts';
import { CommandError, describeError, EXIT } from '../shared/exit.ts';

/** The codes with exit status 1 that need an operator. Others, such as a busy port or a full disk, may be transient. */
const PERMANENT: ReadonlySet<string> = new Set([
  'FOREIGN_FILE',
  'VERSION',
  'UNFINISHED',
  'WRONG_NODE',
  'WRONG_CLUSTER',
  'OTHER_CONFIGURATION',
  'NOT_A_MEMBER',
  'OTHER_INCARNATION',
  'BAD_GENESIS',
  'TRACE',
  'LOG_FILE',
]);

/** Replaces the exit status with one that indicates to a supervisor whether a restart can help. */
export function supervisedError(error: unknown): CommandError {
  const { code, message, hint, exit } = describeError(error);
  const isPermanent = exit === EXIT.usage || exit === EXIT.damage || PERMANENT.has(code);
  return new CommandError(message, { exit: isPermanent ? EXIT.operatorNeeded : EXIT.tryAgain, code, hint, cause: error });
}

/** The operator runs this command against a running node. */
const HOW_TO_REPLACE =
  'replace this node with one that has a new id: `ledgerline members replace ID --by NEW --peer HOST:PORT --client HOST:PORT`';
/** An older copy of the directory would lack entries that the node has acknowledged. */
const LAST_DIRECTORY = 'its most recent data directory, never an older copy';

/** `message` comes from another node, and already includes the next step. */
export function rolledBack(message: string): CommandError {
  return new CommandError(message, { exit: EXIT.damage, code: 'ROLLED_BACK', hint: '' });
}

/** Converts errors of the lower layers to `CommandError`. Failed assertions and other bugs are returned unchanged. */
export function serveError(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  const failure = (code: string, hint = '') => new CommandError(error.message, { code, hint, cause: error });
  const damage = (code: string, hint: string) => new CommandError(error.message, { exit: EXIT.damage, code, hint, cause: error });
  if (error instanceof LogError) {
    const isDamage = error.code === 'CORRUPT';
    // The message already ends with the next step.
    const message = error.message.slice(`${error.code}: `.length);
    return new CommandError(message, { exit: isDamage ? EXIT.damage : EXIT.failed, code: error.code, hint: '', cause: error });
  }
  if (error instanceof ListenError) return failure('LISTEN');
  if (error instanceof FormingError) return failure(error.code);
  if (error instanceof GenesisError)
    return damage('BAD_GENESIS', 'keep this directory, and copy the genesis file of any other node into it: it is the same on all');
  if (error instanceof WrongIncarnationError)
    return failure('OTHER_INCARNATION', `give this node ${LAST_DIRECTORY}, or replace the member from a running node`);
  if (error instanceof DivergenceError) {
    const hint =
      'keep this directory and leave this node down. Compare the digests of the other nodes with `ledgerline status`. ' +
      `If they agree, this node is wrong: give it ${LAST_DIRECTORY}, or ${HOW_TO_REPLACE}. ` +
      'If they differ, another node may be wrong: `ledgerline log verify DIR` checks the files of a node';
    return damage('DIVERGENCE', hint);
  }
  if (error instanceof RolledBackError)
    return damage('ROLLED_BACK', `keep this directory. Give this node ${LAST_DIRECTORY}, or ${HOW_TO_REPLACE}`);
  if (error instanceof OthersRolledBackError) {
    // The index is where the leader probed this log, which need not be the first difference.
    const earlier = error.index === undefined ? '' : `, also before entry ${error.index}`;
    const hint =
      'keep this directory and leave this node down: it may hold the last copy of acknowledged transactions. ' +
      `Give each of the other nodes ${LAST_DIRECTORY}. If there are none, ` +
      `compare \`ledgerline log dump DIR --payload\` with their log in every partition${earlier}. ` +
      'Stop the services, and reconcile the transactions that the other nodes lack (docs/operating/reconcile.md#without-a-pause). ' +
      `Then ${HOW_TO_REPLACE}`;
    return damage('OTHERS_ROLLED_BACK', hint);
  }
  if (error instanceof LostEntriesError) {
    const hint = `keep this directory and leave this node down. Never start it with an older copy, which lacks even more entries: ${HOW_TO_REPLACE}`;
    return damage('LOST_ENTRIES', hint);
  }
  if (error instanceof MissingSnapshotError) {
    const hint = `keep this directory. Put a snapshot of this node back into it, or ${HOW_TO_REPLACE}: the new node gets a snapshot from the others. If no node can start and the cluster has an archive, restore it: docs/operating/restore.md#choose-the-source`;
    return damage('MISSING_SNAPSHOT', hint);
  }
  return error;
}
