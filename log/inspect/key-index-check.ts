// Verifies the sorted runs of one partition's key index without modifying them or taking the lock. If a compacted log
// has only thin snapshots, these files are the node's only copy of the named keys.
import type { Disk } from '../../consensus/ports/disk.ts';
import type { KeyRows } from '../../consensus/vocabulary/key-rows.ts';
import { listIfExists } from '../data-directory.ts';
import { Run } from '../keys/run.ts';
import { manifestName, type RunFiles, runName } from '../keys/run-directory.ts';
import type { RunLocation } from '../keys/run-file.ts';
import { type Manifest, type RunInfo, readManifest } from '../keys/run-manifest.ts';
import { KEY_INDEX_DIRECTORY, KEY_RUNS_DIRECTORY } from '../level/directories.ts';
import { type Finding, findingOf } from './finding.ts';
import { runFiles } from './run-files.ts';

const NEXT_KEY_INDEX = `Keep a copy of the data directory. If another node is healthy, remove ${KEY_INDEX_DIRECTORY} and start the node: it fetches a snapshot. Otherwise recover the keys from the archive: ledgerline backup save NEW --from-data DIR --from-data ARCHIVE_URL.`;

const CORRUPT_SUMMARY = {
  severity: 'note',
  what: 'a filter of the key index is corrupt, but all of its keys are intact',
  next: 'No action is needed: the node rebuilds the filter when it loads or scrubs it.',
} as const;

export interface KeyIndexNeed {
  /** The data directory. */
  readonly path: string;
  readonly partition: number;
  /** The index must hold the keys up to this offset. */
  readonly offset: number;
}

/** Yields a finding if the index ends before `offset`, and one for each corrupt or missing file. */
export async function* checkKeyIndex(disk: Disk, { path, partition, offset }: KeyIndexNeed): AsyncGenerator<Finding> {
  const directory = runFiles(disk, `${path}/${KEY_INDEX_DIRECTORY}/${KEY_RUNS_DIRECTORY}`);
  const about = { code: 'KEY_INDEX' as const, partition, file: `${directory.path}/${manifestName(partition)}`, next: NEXT_KEY_INDEX };
  let manifest: Manifest | undefined;
  try {
    manifest = await manifestOf(directory, partition);
  } catch (error) {
    yield findingOf(error, about);
    return;
  }
  if (manifest === undefined || manifest.appliedOffset < offset) {
    const found = manifest === undefined ? 'is missing' : `ends at offset ${manifest.appliedOffset}`;
    const what = `only thin snapshots cover the compacted log. They need the named keys up to offset ${offset}, but the key index ${found}`;
    yield { ...about, severity: 'damage', what };
    return;
  }
  for (const info of manifest.runs) {
    const file = `${directory.path}/${runName(partition, info.number)}`;
    try {
      const summary = await verifyRun({ directory, partition, number: info.number, seed: manifest.seed }, info);
      if (summary === 'derived') yield { ...about, ...CORRUPT_SUMMARY, file };
    } catch (error) {
      // A running node deletes the runs that it has merged.
      const current = await manifestOf(directory, partition).catch(() => undefined);
      if (current !== undefined && !current.runs.some(({ number }) => number === info.number)) continue;
      yield findingOf(error, { ...about, file });
    }
  }
}

export async function manifestOf(directory: RunFiles, partition: number): Promise<Manifest | undefined> {
  const names = await listIfExists(directory.disk, directory.path);
  return names?.includes(manifestName(partition)) ? readManifest(directory, partition) : undefined;
}

/** Reads a whole run, and passes its rows to `onRows`. Returns and throws as `Run.checkIdentity` does. */
export async function verifyRun(location: RunLocation, info: RunInfo, onRows?: (rows: KeyRows) => void): Promise<'stored' | 'derived'> {
  const run = await Run.open(location, info);
  try {
    for await (const rows of run.file.chunks()) onRows?.(rows);
    return await run.checkIdentity();
  } finally {
    await run.release();
  }
}
