// Ages the key index of a stopped node: the product's writer adds runs of random records, in the layout that merges
// would leave. By default, a third are named keys and the rest are tags, as for payments with two tags.
import assert from 'node:assert/strict';
import { copyFile, link, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { KEY_FLAG_ORDERED, KEY_FLAGS_AT, KEY_OFFSET_AT, KEY_ROW_BYTES } from '../../consensus/vocabulary/key-rows.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { loadTarget } from '../../log/keys/merge-plan.ts';
import { RunDirectory } from '../../log/keys/run-directory.ts';
import type { RunLocation } from '../../log/keys/run-file.ts';
import { type Manifest, type RunInfo, readManifest, writeManifest } from '../../log/keys/run-manifest.ts';
import { type WritePolicy, writeRun, writeRuns } from '../../log/keys/run-writer.ts';
import { runOptions } from './key-runs.ts';
import { ready } from './processes.ts';

const UNTHROTTLED: WritePolicy = { attempt: (call) => call(), pace: async () => undefined };
const CHUNK_ROWS = 4096;

export function runsPathOf(cluster: DevCluster, id: string): string {
  return join(cluster.dataDirectory(id), 'key-index', 'runs');
}

/** Stops an idle cluster, adds the same runs to partition 1 of every node, and starts the nodes without waiting. */
export async function ageNodes(cluster: DevCluster, addRuns: (path: string) => Promise<void>): Promise<void> {
  await ready(cluster, { everyNode: true });
  await cluster.stop();
  const [source = assert.fail('the cluster has no node'), ...targets] = cluster.ids().map((id) => runsPathOf(cluster, id));
  await addRuns(source);
  for (const target of targets) await shareRuns({ source, target });
  for (const id of cluster.ids()) cluster.startNode(id);
}

/** Runs are immutable, so the nodes can share them as hard links. */
async function shareRuns({ source, target }: { source: string; target: string }): Promise<void> {
  await rm(target, { recursive: true });
  await mkdir(target);
  for (const name of await readdir(source)) await (name.endsWith('.run') ? link : copyFile)(join(source, name), join(target, name));
}

/**
 * Adds levels of named keys only. If `storage.keyMemory` is below two bytes for each key of one level, a lookup costs
 * as many reads as with full levels.
 */
export function addSmallLevels(path: string, { levels, keysEach }: { readonly levels: number; readonly keysEach: number }): Promise<void> {
  return extend(path, async (nextLocation, { salt }) => {
    const added: RunInfo[] = [];
    for (let level = 1; level <= levels; level++) {
      const nextInLevel = () => ({ ...nextLocation(), placement: { level, salt } });
      added.push(...(await writeLevel(nextInLevel, sortedRows(keysEach, { hasTags: false }), keysEach)));
    }
    return added;
  });
}

/** Fills one level after another, as in cluster format 5. */
export function addLevels(path: string, records: number): Promise<void> {
  return extend(path, async (nextLocation, { finalRunKeys, salt }) => {
    const added: RunInfo[] = [];
    for (let left = records, capacity = 2 * finalRunKeys; left > 0; left -= capacity, capacity *= 16) {
      const { level, rowsMax } = loadTarget(capacity, { finalRunKeys, hasLevels: true }) ?? assert.fail('no level has this size');
      const nextInLevel = () => ({ ...nextLocation(), placement: { level, salt } });
      added.push(...(await writeLevel(nextInLevel, sortedRows(Math.min(left, capacity)), rowsMax)));
    }
    return added;
  });
}

export async function recordsIn(path: string): Promise<number> {
  return (await readManifest(directoryAt(path), 1)).runs.reduce((sum, { keys }) => sum + keys, 0);
}

/** Creates an index of small runs that all overlap. */
export async function createRuns(path: string, { runs, records }: { readonly runs: number; readonly records: number }): Promise<void> {
  await mkdir(path);
  const empty: Manifest = { seed: 1, appliedOffset: 1, levelOffset: 0, runs: [] };
  await writeManifest(directoryAt(path), 1, empty);
  await extend(path, async (nextLocation) => {
    const added: RunInfo[] = [];
    let left = runs;
    const writer = async (): Promise<void> => {
      while (left-- > 0) added.push(await writeOne(nextLocation(), Math.ceil(records / runs)));
    };
    await Promise.all(Array.from({ length: 16 }, writer));
    return added;
  });
}

function directoryAt(path: string): RunDirectory {
  return new RunDirectory(runOptions(nodeDisk(), { path }));
}

async function extend(
  path: string,
  write: (nextLocation: () => RunLocation, directory: RunDirectory) => Promise<RunInfo[]>,
): Promise<void> {
  const directory = directoryAt(path);
  const manifest = await readManifest(directory, 1);
  let number = Math.max(0, ...manifest.runs.map((run) => run.number));
  const added = await write(() => ({ directory, partition: 1, number: ++number, seed: manifest.seed }), directory);
  await writeManifest(directory, 1, { ...manifest, runs: manifest.runs.concat(added) });
}

async function writeLevel(nextLocation: () => RunLocation, rows: Iterable<Uint8Array>, rowsMax: number): Promise<RunInfo[]> {
  const runs = await writeRuns(nextLocation, rows, UNTHROTTLED, rowsMax);
  for (const run of runs) await run.release();
  return runs.map(({ info }) => info);
}

async function writeOne(location: RunLocation, records: number): Promise<RunInfo> {
  const run = (await writeRun(location, sortedRows(records), UNTHROTTLED, records)) ?? assert.fail('the run is empty');
  await run.release();
  return run.info;
}

/** Named keys are spread over all ids, and tags over the upper half. Each id is random within its own interval. */
function* sortedRows(count: number, { hasTags = true } = {}): Generator<Uint8Array> {
  const bytes = new Uint8Array(CHUNK_ROWS * KEY_ROW_BYTES);
  const view = new DataView(bytes.buffer);
  const lowerRows = Math.floor(count / (hasTags ? 6 : 2));
  for (let first = 0; first < count; first += CHUNK_ROWS) {
    const length = Math.min(CHUNK_ROWS, count - first);
    for (let row = first, at = 0; row < first + length; row++, at += KEY_ROW_BYTES) {
      const position = row + 0.99 * Math.random();
      const prefix = 2 ** 31 * (row < lowerRows ? position / lowerRows : 1 + (position - lowerRows) / (count - lowerRows));
      view.setUint32(at, prefix);
      view.setUint32(at + 4, (prefix - Math.floor(prefix)) * 2 ** 32);
      view.setFloat64(at + 8, Math.random());
      bytes[at + KEY_OFFSET_AT] = 1;
      bytes[at + KEY_FLAGS_AT] = hasTags && row >= lowerRows && row % 5 !== 0 ? KEY_FLAG_ORDERED : 0;
    }
    yield bytes.subarray(0, length * KEY_ROW_BYTES);
  }
}
