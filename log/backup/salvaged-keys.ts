// Reads one partition's named keys from the key index of a stopped node, without modifying it: the sorted runs, and
// LevelDB if the migration is unfinished (docs/internals/storage.md). Every byte is verified as it is read. Memory
// use is one read buffer per run; the Bloom filters are verified but not loaded.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyForeign } from '../../consensus/ports/binding.ts';
import type { Disk } from '../../consensus/ports/disk.ts';
import type { KeyRows } from '../../consensus/vocabulary/key-rows.ts';
import { listIfExists } from '../data-directory.ts';
import { corrupt, hasCode, LogError } from '../format/errors.ts';
import { runFiles } from '../inspect/run-files.ts';
import { readBinding } from '../keys/binding-file.ts';
import { mergeAsTree } from '../keys/row-streams.ts';
import { Run } from '../keys/run.ts';
import { manifestName } from '../keys/run-directory.ts';
import { type Manifest, readManifest } from '../keys/run-manifest.ts';
import { RunSet } from '../keys/run-set.ts';
import { KEY_INDEX_DIRECTORY, KEY_RUNS_DIRECTORY } from '../level/directories.ts';
import { openLevelKeyIndex } from '../level/level-key-index.ts';
import { createScratchCopy } from '../level/scratch-copy.ts';
import type { SalvagedLog } from './salvaged-log.ts';

/** How LevelDB reports a missing or unreadable file. Other I/O errors, such as a full disk, are not corruption. */
const LOST_FILE = /No such file|Input\/output error/;

export interface WantedKeys {
  /** Only read. LevelDB is always read from the local file system. */
  readonly disk: Disk;
  /** The data directory. */
  readonly path: string;
  readonly partition: number;
  /** The index must hold all keys up to this offset. */
  readonly throughOffset: number;
}

/** The key index is intact as far as it was read, but lacks keys. It may still suffice for an older snapshot. */
export class KeysMissingError extends Error {
  override readonly name = 'KeysMissingError';
}

/**
 * Yields all keys of the partition in id order, including those after `throughOffset`. Each chunk is valid until the
 * next is requested. Throws `KeysMissingError`, `CORRUPT`, `VERSION`, or a disk error.
 */
export async function* salvagedKeys(wanted: WantedKeys): AsyncGenerator<KeyRows, void, undefined> {
  const { disk, partition, throughOffset } = wanted;
  if (throughOffset === 0) return;
  const path = `${wanted.path}/${KEY_INDEX_DIRECTORY}`;
  if ((await listIfExists(disk, path)) === undefined) throw new KeysMissingError('the key index is missing');
  const directory = runFiles(disk, `${path}/${KEY_RUNS_DIRECTORY}`);
  if (!(await listIfExists(disk, directory.path))?.includes(manifestName(partition))) {
    // The migration of this partition has not started, or its manifest is lost.
    yield* levelKeys(path, partition, (appliedOffset) => checkReaches(appliedOffset, throughOffset));
    return;
  }
  const manifest = await readManifest(directory, partition);
  checkReaches(manifest.appliedOffset, throughOffset);
  const gap = manifest.transfer?.gaps.find(({ after }) => after < throughOffset);
  if (gap !== undefined)
    throw new KeysMissingError(`the node had not finished fetching the keys of offsets ${gap.after + 1} to ${gap.through}`);
  const runs = new RunSet(manifest.runs.map((info) => ({ info })));
  const sources = [runs.rows(({ info }) => runKeys({ directory, partition, number: info.number, seed: manifest.seed }, info))];
  if (manifest.levelOffset > 0) sources.push(levelKeys(path, partition, (found) => checkLevelOffset(manifest, { found, path })));
  yield* mergeAsTree(sources);
}

/** The offset up to which the runs hold the keys, which proves it to be committed. 0 if the manifest is unreadable. */
export async function indexedOffset({ disk, path, partition }: Omit<WantedKeys, 'throughOffset'>): Promise<number> {
  try {
    return (await readManifest(runFiles(disk, `${path}/${KEY_INDEX_DIRECTORY}/${KEY_RUNS_DIRECTORY}`), partition)).appliedOffset;
  } catch (error) {
    if (error instanceof LogError || hasCode(error, 'ENOENT') || hasCode(error, 'EIO')) return 0;
    throw error;
  }
}

/**
 * Compares the binding of the key index with the cluster and the log. `foreign` is a `CORRUPT` error if it contradicts
 * them. `boundIndex` is the committed entry that the binding names if the log has its chain digest, and otherwise 0.
 */
export async function compareKeysBinding(
  { disk, path, partition }: Omit<WantedKeys, 'throughOffset'>,
  { cluster, log }: { readonly cluster: string; readonly log: SalvagedLog },
): Promise<{ readonly foreign?: LogError; readonly boundIndex: number }> {
  const binding = await readBinding(runFiles(disk, `${path}/${KEY_INDEX_DIRECTORY}/${KEY_RUNS_DIRECTORY}`), partition);
  if (binding === undefined) return { boundIndex: 0 };
  const isKnown = binding.index >= log.base.index && log.knownUpTo(binding.index) === binding.index;
  const why = whyForeign(binding, { cluster, digest: isKnown ? await log.digestAt(binding.index) : undefined });
  if (why === undefined) return { boundIndex: isKnown ? binding.index : 0 };
  return { foreign: corrupt(`the key index belongs to another history: ${why}`, { file: path }), boundIndex: 0 };
}

function checkReaches(appliedOffset: number, throughOffset: number): void {
  if (appliedOffset >= throughOffset) return;
  throw new KeysMissingError(`the key index ends at offset ${appliedOffset}, but the keys up to offset ${throughOffset} are needed`);
}

function checkLevelOffset({ levelOffset }: Manifest, { found, path }: { readonly found: number; readonly path: string }): void {
  if (found === levelOffset) return;
  throw corrupt(`the key index is damaged: LevelDB must hold the keys up to offset ${levelOffset}, but ends at ${found}`, { file: path });
}

async function* runKeys(...[location, info]: Parameters<typeof Run.open>): AsyncGenerator<KeyRows, void, undefined> {
  const run = await Run.open(location, info);
  try {
    await run.checkIdentity();
    yield* run.file.chunks();
  } finally {
    await run.release();
  }
}

/** `check` receives LevelDB's applied offset, and throws to reject it. */
async function* levelKeys(path: string, partition: number, check: (offset: number) => void): AsyncGenerator<KeyRows, void, undefined> {
  const scratch = await mkdtemp(join(tmpdir(), '.ledgerline-keys-'));
  try {
    await createScratchCopy(path, join(scratch, KEY_INDEX_DIRECTORY));
    const level = await openLevelKeyIndex(join(scratch, KEY_INDEX_DIRECTORY));
    try {
      const view = await level.all(partition);
      check(view.appliedOffset);
      yield* view;
    } finally {
      // This also closes the view.
      await level.close();
    }
  } catch (error) {
    if (error instanceof LogError && error.code === 'IO' && LOST_FILE.test(error.what)) throw corrupt(error.what, { file: path }, error);
    throw error;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}
