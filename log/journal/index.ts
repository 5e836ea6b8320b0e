// The public entry point `ledgerline/journal`: the embedded journal on the local file system, protected by a file lock
// that is released even by kill -9.
import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { Level } from 'level';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { nodeDisk } from '../disk/node-disk.ts';
import { hasCode } from '../format/errors.ts';
import { settingsOf } from './arguments.ts';
import { LOCK_DIRECTORY } from './directories.ts';
import { asOpenError, JournalError } from './errors.ts';
import { openJournalOn } from './journal.ts';
import type { Journal, JournalOptions } from './types.ts';

export { JournalError, type JournalErrorCode } from './errors.ts';
export type {
  AppliedByApplication,
  AppliedByJournal,
  Applier,
  ApplyPolicy,
  Journal,
  JournalObject,
  JournalOptions,
  JournalRecovery,
  JournalStatus,
  JournalTransaction,
  TransactionId,
} from './types.ts';

/**
 * Opens or creates the journal in its directories. Resolves once all committed but unapplied transactions have been
 * delivered to the applier. Rejects with a `JournalError`, such as `LOCKED` if any process already has it open.
 */
export async function openJournal(options: JournalOptions): Promise<Journal> {
  const settings = settingsOf(options);
  const first = defined(settings.directories[0], 'a directory');
  const lock = await takeLock(`${first}/${LOCK_DIRECTORY}`);
  try {
    const newJournalId = (): string => randomBytes(16).toString('hex');
    return await openJournalOn({ disk: nodeDisk(), newJournalId, closed: () => lock.release() }, settings);
  } catch (error) {
    await lock.release();
    throw error;
  }
}

interface Lock {
  release(): Promise<void>;
}

/** Opens an empty LevelDB solely for its file lock. */
async function takeLock(path: string): Promise<Lock> {
  try {
    for (const directory of [path.slice(0, path.lastIndexOf('/')), path]) await makeDirectory(directory);
    // Create the directories first: the constructor opens the store, which would also create missing parents.
    const store = new Level(path);
    await store.open();
    return { release: () => store.close() };
  } catch (error) {
    const cause = error instanceof Error ? error.cause : undefined;
    if (!hasCode(cause, 'LEVEL_LOCKED')) throw asOpenError(error, path);
    const next = 'Close the other instance, or use different directories.';
    throw new JournalError('LOCKED', {
      what: 'the journal is already open, in this process or another',
      next,
      place: { file: path },
      cause,
    });
  }
}

/** Does not create parent directories, which would also have to be made durable. */
async function makeDirectory(path: string): Promise<void> {
  try {
    await mkdir(path, { mode: 0o700 });
  } catch (error) {
    if (!hasCode(error, 'EEXIST')) throw error;
  }
}
