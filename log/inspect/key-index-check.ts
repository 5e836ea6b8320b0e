// Verifies the sorted runs of one partition's key index without modifying them or taking the lock. If a compacted log
// has only thin snapshots, these files are the node's only copy of the named keys.
import { equalBytes } from '#model/bytes.js';
import type { Disk } from '../../consensus/ports/disk.ts';
import type { KeyRows } from '../../consensus/vocabulary/key-rows.ts';
import type { SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { listIfExists } from '../data-directory.ts';
import { Run } from '../keys/run.ts';
import { manifestName, type RunFiles, runName } from '../keys/run-directory.ts';
import type { RunLocation } from '../keys/run-file.ts';
import { type Manifest, NO_TRANSFER, type RunInfo, readManifest } from '../keys/run-manifest.ts';
import { KEY_INDEX_DIRECTORY, KEY_RUNS_DIRECTORY } from '../level/directories.ts';
import { type Finding, findingOf } from './finding.ts';
import { runFiles } from './run-files.ts';

const NEXT_KEY_INDEX = `Keep a copy of the data directory. If another node is healthy, remove ${KEY_INDEX_DIRECTORY} and start the node: it fetches the keys. Otherwise recover the keys from the archive: ledgerline backup save NEW --from-data DIR --from-data ARCHIVE_URL.`;
const NEXT_RUN = `Run the node together with the others: it repairs a corrupt block from them when it reads or scrubs it. Continue only if it exits with CORRUPT. ${NEXT_KEY_INDEX}`;
const NEXT_GAP =
  'Run the node together with the others: it fetches these keys from them. Until then, this directory alone cannot restore the ledger.';

const CORRUPT_SUMMARY = {
  severity: 'note',
  what: 'a filter of the key index is corrupt, but all of its keys are intact',
  next: 'No action is needed: the node rebuilds the filter when it loads or scrubs it.',
} as const;

export interface KeyIndexNeed {
  /** The data directory. */
  readonly path: string;
  readonly partition: number;
  /** Startup deletes all of these snapshots if the index lacks the keys of one. */
  readonly thin: readonly SnapshotInfo[];
  /** The end of the log. */
  readonly lastIndex: number;
}

/** Yields a finding if the index ends before a snapshot, and one for each gap and each corrupt or missing file. */
export async function* checkKeyIndex(disk: Disk, { path, partition, thin, lastIndex }: KeyIndexNeed): AsyncGenerator<Finding> {
  const directory = runFiles(disk, `${path}/${KEY_INDEX_DIRECTORY}/${KEY_RUNS_DIRECTORY}`);
  const about = { code: 'KEY_INDEX' as const, partition, file: `${directory.path}/${manifestName(partition)}`, next: NEXT_KEY_INDEX };
  let manifest: Manifest | undefined;
  try {
    manifest = await manifestOf(directory, partition);
  } catch (error) {
    yield findingOf(error, about);
    return;
  }
  const { gaps, expectedDigest } = manifest?.transfer ?? NO_TRANSFER;
  // Startup deletes a downloaded snapshot that is ahead of the log, and adds the gap of one that the log continues.
  const inLog = thin.filter(({ index }) => index <= lastIndex);
  const installing = inLog.find(({ digest }) => equalBytes(digest, expectedDigest));
  const offset = Math.max(0, ...inLog.filter((info) => info !== installing).map(({ nextOffset }) => nextOffset - 1));
  if (manifest === undefined || manifest.appliedOffset < offset) {
    const found = manifest === undefined ? 'is missing' : `ends at offset ${manifest.appliedOffset}`;
    const what = `only thin snapshots cover the compacted log. They need the named keys up to offset ${offset}, but the key index ${found}`;
    yield { ...about, severity: 'damage', what };
    return;
  }
  const unrecorded = installing === undefined ? [] : [{ after: manifest.appliedOffset, through: installing.nextOffset - 1 }];
  for (const { after, through } of [...gaps, ...unrecorded]) {
    const what = `the node has not finished fetching the keys of offsets ${after + 1} to ${through}`;
    if (after < through) yield { ...about, severity: 'note', what, next: NEXT_GAP };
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
      yield findingOf(error, { ...about, file, next: NEXT_RUN });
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
