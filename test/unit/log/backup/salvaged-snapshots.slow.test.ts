// A backup from data directories that have only thin snapshots starts with the complete snapshot that a node would
// write. A snapshot whose keys cannot all be verified is never used, and the report gives the reason.
import assert from 'node:assert/strict';
import { cp, mkdtemp, readdir, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { SalvagedDirectory } from '../../../../log/backup/salvaged-directory.ts';
import { type SurveyOptions, surveyDirectories } from '../../../../log/backup/salvaged-source.ts';
import type { ClusterSource } from '../../../../log/backup/saving.ts';
import { readOnlyDisk } from '../../../../log/inspect/read-only-disk.ts';
import { manifestName, runName } from '../../../../log/keys/run-directory.ts';
import { snapshotName } from '../../../../log/snapshots/snapshot-format.ts';
import { assertSameEntries, rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { BACKUP, entriesIn, save } from './fake-cluster.ts';
import {
  completeSnapshotOfNode,
  digestOfTree,
  flipBit,
  LAST,
  LOG,
  NEWER,
  OLDER,
  offsetAt,
  openKeyIndex,
  writeForeignKeyIndex,
  writeKeyIndex,
  writeSurvivor,
} from './thin-survivor.ts';

const RUNS = 'key-index/runs';
const MANIFEST = `${RUNS}/${manifestName(1)}`;
const RUN = `${RUNS}/${runName(1, 2)}`;
const thinFile = (index: number): string => `partition-0001/${snapshotName(index, { isThin: true })}`;

let root = '';
let copies = 0;
const nodeMade = new Map<number, Buffer>();
before(async () => {
  root = await mkdtemp(join(tmpdir(), 'ledgerline-thin-'));
  await writeSurvivor(join(root, 'n1'));
  await writeKeyIndex(join(root, 'n1'), { flushes: [10, 25, 35] });
  await writeSurvivor(join(root, 'n2'), { id: 'n2', thin: [OLDER] });
  await writeKeyIndex(join(root, 'n2'), { flushes: [OLDER] });
  await writeSurvivor(join(root, 'n3'), { id: 'n3', lastIndex: 4, thin: [], compactTo: 0 });
  for (const index of [OLDER, NEWER]) nodeMade.set(index, await completeSnapshotOfNode(index, join(root, `complete-${index}`)));
});
after(() => rm(root, { recursive: true }));

/** A copy of the directory of n1, with another key index if `keys` is given. */
async function survivor(keys?: Parameters<typeof writeKeyIndex>[1]): Promise<string> {
  const path = join(root, `copy-${++copies}`);
  await cp(join(root, 'n1'), path, { recursive: true });
  if (keys === undefined) return path;
  await rm(join(path, 'key-index'), { recursive: true });
  await writeKeyIndex(path, keys);
  return path;
}

/** No state is read, so only snapshots and compaction prove commitment. */
async function survey(context: TestContext, paths: readonly string[], options: Partial<SurveyOptions> = {}) {
  const directories = await Promise.all(paths.map((path) => SalvagedDirectory.open(readOnlyDisk(), path)));
  context.after(() => Promise.all(directories.map((directory) => directory.close())));
  const completed: number[] = [];
  const { source, histories } = await surveyDirectories(directories, {
    applied: async () => new Map(),
    onRead: () => undefined,
    onCompleting: ({ index }) => completed.push(index),
    ...options,
  });
  return { source, completed, ...(histories[0] ?? assert.fail('a partition')) };
}

/** The backup has the node's complete snapshot of this entry, and all later entries. */
async function assertSavesFrom(index: number, source: ClusterSource, disk = new MemoryDisk()): Promise<void> {
  const manifest = await save(disk, source);
  assert.equal(manifest.partitions[0]?.base.index, index);
  const file = await disk.open(`${BACKUP}/${manifest.data}/partition-0001/${snapshotName(index)}`, { create: false });
  assert.ok(nodeMade.get(index)?.equals(await file.read(0, await file.size())), 'the snapshot has the bytes that a node writes');
  assertSameEntries(await entriesIn(disk, manifest), LOG.slice(index));
}

describe('the backup starts with the snapshot that a node would write, and the directory is not modified, if the keys are', () => {
  const layouts = {
    'in runs that also have later keys': undefined,
    'in runs that end exactly at the snapshot': { flushes: [NEWER] },
    'in more runs than are merged at once': { flushes: Array.from({ length: 19 }, (_, at) => 2 * at + 2) },
    'in LevelDB, before a migration': { inLevel: NEWER, flushes: [] },
    'in LevelDB and in runs, during a migration': { inLevel: 12, flushes: [25, LAST] },
  };
  for (const [name, keys] of Object.entries(layouts)) {
    test(name, async (context) => {
      const path = await survivor(keys);
      const digest = await digestOfTree(path);
      const { source, completed, unusableSnapshots, provenOffset, missing } = await survey(context, [path]);
      assert.deepEqual([completed, unusableSnapshots, provenOffset, missing], [[NEWER], [], offsetAt(NEWER), 'perhaps']);
      await assertSavesFrom(NEWER, source);
      assert.equal(await digestOfTree(path), digest);
    });
  }
});

test('a table that an interrupted compaction left in LevelDB is not overwritten', async (context) => {
  const path = await survivor({ inLevel: NEWER, flushes: [] });
  // Recovery gives one of these numbers to the table that it makes from the log.
  for (let number = 4; number < 10; number++) await writeFile(join(path, `key-index/00000${number}.ldb`), 'partial', { flag: 'wx' });
  const digest = await digestOfTree(path);
  await assertSavesFrom(NEWER, (await survey(context, [path])).source);
  assert.equal(await digestOfTree(path), digest);
});

describe('the older thin snapshot is used, and the newer one still proves commitment, if', () => {
  const cases: Record<string, readonly [RegExp, () => Promise<string>]> = {
    'the key index ends one entry before the newer one': [/^the key index ends at offset/, () => survivor({ flushes: [NEWER - 1] })],
    'a record of the newer one is corrupt': [
      /^the snapshot is damaged: a record/,
      async () => {
        const path = await survivor();
        await flipBit(join(path, thinFile(NEWER)), -500);
        return path;
      },
    ],
  };
  for (const [name, [why, prepare]] of Object.entries(cases)) {
    test(name, async (context) => {
      const { source, completed, unusableSnapshots, provenOffset } = await survey(context, [await prepare()]);
      assert.deepEqual([completed, unusableSnapshots.map(({ index }) => index), provenOffset], [[NEWER, OLDER], [NEWER], offsetAt(NEWER)]);
      assert.match(unusableSnapshots[0]?.why ?? '', why);
      await assertSavesFrom(OLDER, source);
    });
  }
});

test('a thin snapshot with a corrupt header is reported, and the older one is used', async (context) => {
  const path = await survivor();
  await flipBit(join(path, thinFile(NEWER)), 30);
  const { source, unusableSnapshots } = await survey(context, [path]);
  assert.deepEqual(unusableSnapshots, [{ path, index: NEWER, why: 'its header or trailer is damaged' }]);
  await assertSavesFrom(OLDER, source);
});

describe('no thin snapshot of a directory is used, and another directory supplies one, if', () => {
  const MIGRATING = { inLevel: 12, flushes: [25, LAST] };
  const levelFiles = async (path: string, suffix: string): Promise<string[]> =>
    (await readdir(join(path, 'key-index'))).filter((name) => name.endsWith(suffix)).map((name) => join(path, 'key-index', name));
  const cases: Record<string, readonly [RegExp, (path: string) => Promise<unknown>, typeof MIGRATING?]> = {
    'its key index is missing': [/the key index is missing/, (path) => rm(join(path, 'key-index'), { recursive: true })],
    'its manifest is missing': [/the key index ends at offset 0/, (path) => rm(join(path, MANIFEST))],
    'its manifest is corrupt': [/a manifest does not match its checksum/, (path) => flipBit(join(path, MANIFEST), 40)],
    'a run is missing': [/a run is missing/, (path) => rm(join(path, RUN))],
    'a run is truncated': [/a run is truncated/, (path) => truncate(join(path, RUN), 8192)],
    'a block of a run is corrupt': [/a block does not match its checksum/, (path) => flipBit(join(path, RUN), 9000)],
    'a run is from another version of the index': [
      /a filter does not match its checksum/,
      async (path) => cp(join(await survivor({ flushes: [9, 24] }), RUN), join(path, RUN)),
    ],
    'its key index is bound to another cluster': [
      /the key index belongs to another history: it was written in cluster f+/,
      async (path) => {
        const index = await openKeyIndex(path);
        await index.bind(1, { cluster: 'f'.repeat(64), index: 1, digest: new Uint8Array(32), offset: 1 });
        await index.close();
      },
    ],
    'its key index belongs to another history': [
      /the key index belongs to another history: it lacks the key of offset 29/,
      async (path) => {
        await rm(join(path, 'key-index'), { recursive: true });
        await writeForeignKeyIndex(path, 10);
      },
    ],
    'LevelDB is missing during a migration': [
      /LevelDB must hold the keys up to offset/,
      async (path) => {
        const names = (await readdir(join(path, 'key-index'))).filter((name) => name !== 'runs');
        for (const name of names) await rm(join(path, 'key-index', name));
      },
      MIGRATING,
    ],
    'a table of LevelDB is corrupt during a migration': [
      /the key index is damaged/,
      async (path) => flipBit((await levelFiles(path, '.ldb'))[0] ?? assert.fail('a table'), 5000),
      MIGRATING,
    ],
    'the manifest of LevelDB is missing during a migration': [
      /key index/,
      async (path) => writeFile(join(path, 'key-index/CURRENT'), 'MANIFEST-000999\n'),
      MIGRATING,
    ],
  };
  for (const [name, [why, corrupt, keys]] of Object.entries(cases)) {
    test(name, async (context) => {
      const path = await survivor(keys);
      await corrupt(path);
      const alone = await rejectsWith(survey(context, [path]), 'CORRUPT');
      assert.match(alone.what, new RegExp(`the thin snapshot of entry ${NEWER} in ${path} cannot be used: .*${why.source}`));
      const { source, unusableSnapshots, missing } = await survey(context, [path, join(root, 'n2')]);
      assert.deepEqual([unusableSnapshots.map(({ index }) => index), missing], [[NEWER, OLDER], 'nothing']);
      await assertSavesFrom(OLDER, source);
    });
  }
});

describe('next to a directory whose log ends before the survivor’s begins', () => {
  test('the history of the survivor is saved', async (context) => {
    const { source, history, missing } = await survey(context, [join(root, 'n3'), await survivor()]);
    assert.deepEqual([history.end.index, history.lost, missing], [LAST, [], 'nothing']);
    await assertSavesFrom(NEWER, source);
  });

  test('a survivor without keys leaves the short history, which is reported as incomplete', async (context) => {
    const { history, missing, unusableSnapshots } = await survey(context, [join(root, 'n3'), await survivor({ flushes: [] })]);
    assert.deepEqual([history.end.index, history.lost.at(-1)?.through, missing, unusableSnapshots.length], [4, LAST, 'certainly', 2]);
  });
});

test('a thin snapshot beyond the end of every log proves that entries are missing, even without its keys', async (context) => {
  const path = join(root, 'short');
  await writeSurvivor(path, { lastIndex: 4, thin: [NEWER], compactTo: 0 });
  const { history, missing } = await survey(context, [path, join(root, 'n3')]);
  assert.deepEqual([history.end.index, missing], [4, 'certainly']);
});

test('a key index beyond the end of every log proves that entries are missing', async (context) => {
  const path = join(root, 'truncated');
  await writeSurvivor(path, { lastIndex: NEWER });
  await writeKeyIndex(path, { flushes: [NEWER + 1] });
  const { history, missing } = await survey(context, [path, join(root, 'n3')]);
  assert.deepEqual([history.end.index, missing], [NEWER, 'certainly']);
});

describe('no thin snapshot is completed', () => {
  test('if a log starts at entry 1', async (context) => {
    const path = join(root, 'whole');
    await writeSurvivor(path, { id: 'n3', lastIndex: OLDER, thin: [], compactTo: 0 });
    const { history, completed, provenOffset } = await survey(context, [await survivor(), path]);
    assert.deepEqual([history.firstIndex, history.end.index, completed, provenOffset], [1, LAST, [], offsetAt(NEWER)]);
  });

  test('if the log continues a complete snapshot', async (context) => {
    const path = await survivor();
    await writeFile(join(path, 'partition-0001', snapshotName(OLDER)), nodeMade.get(OLDER) ?? '');
    const { source, completed } = await survey(context, [path]);
    assert.deepEqual(completed, []);
    await assertSavesFrom(OLDER, source);
  });
});

test('a complete snapshot that precedes the log does not shorten the history', async (context) => {
  const path = await survivor();
  await writeFile(join(path, 'partition-0001', snapshotName(4)), await completeSnapshotOfNode(4, join(root, 'complete-4')));
  await assertSavesFrom(NEWER, (await survey(context, [path])).source);
});

test('an interrupted save resumes inside the snapshot', async (context) => {
  const path = await survivor();
  const disk = new MemoryDisk();
  const stop = new AbortController();
  const first = await survey(context, [path], { signal: stop.signal });
  const fetchOnce: ClusterSource['fetch'] = async function* (partition, wanted) {
    for await (const bytes of first.source.fetch(partition, wanted)) {
      yield bytes;
      stop.abort();
    }
  };
  await assert.rejects(save(disk, { ...first.source, fetch: fetchOnce }), { name: 'AbortError' });
  const { source } = await survey(context, [path]);
  const positions: number[] = [];
  const fetch: ClusterSource['fetch'] = (partition, wanted) => {
    positions.push(wanted.position);
    return source.fetch(partition, wanted);
  };
  await assertSavesFrom(NEWER, { ...source, fetch }, disk);
  assert.ok((positions[0] ?? 0) > 0);
});

test('a run that becomes corrupt after the survey fails the save', async (context) => {
  const path = await survivor();
  const { source } = await survey(context, [path]);
  await flipBit(join(path, RUN), 9000);
  const disk = new MemoryDisk();
  await rejectsWith(save(disk, source), 'CORRUPT');
  assert.ok(!(await disk.list(BACKUP)).includes('manifest.json'));
});

test('cancelling the survey does not make a snapshot unusable', async (context) => {
  const stop = new AbortController();
  const options = { onCompleting: () => stop.abort(), onRead: () => stop.signal.throwIfAborted() };
  await assert.rejects(survey(context, [await survivor()], options), { name: 'AbortError' });
});
