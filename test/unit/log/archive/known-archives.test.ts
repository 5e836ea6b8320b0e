// When a node creates an archive in an empty location, and what its record keeps.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Archive } from '../../../../log/archive/archive-types.ts';
import { KnownArchives, type Location } from '../../../../log/archive/known-archives.ts';
import type { RecordedArchive } from '../../../../log/identity/archive-source-file.ts';

const URL = 'file:///new';
const recordOf = (url: string, starts: (number | null)[]): RecordedArchive => ({ settings: { url }, starts });

function knownWith(recorded: readonly RecordedArchive[]) {
  const saved: (readonly RecordedArchive[])[] = [];
  const save = async (archives: readonly RecordedArchive[]) => void saved.push(archives);
  return { saved, known: new KnownArchives({ current: { settings: { url: URL } }, partitions: 2, recorded, save }) };
}

/** Returns `opened`, or the code of the refusal. */
function openEmpty(known: KnownArchives, location: Partial<Location> = {}): Promise<string> {
  const defaults = { open: async () => undefined, create: async () => ({}) as Archive, askPeers: async () => [] };
  return known.openOrCreate({ ...defaults, compaction: () => 'none', ...location }).then(
    () => 'opened',
    ({ code }) => code,
  );
}

test('an archive is created only if nothing shows that one belongs at the location', async () => {
  const silent = async () => [undefined, undefined];
  const cases: [string, RecordedArchive[], Partial<Location>, string][] = [
    ['a new node', [], { askPeers: silent }, 'opened'],
    ['a recorded URL', [recordOf(URL, [null, null])], {}, 'DAMAGED'],
    ['a peer with the URL', [], { askPeers: async () => [{ archive: { knownUrls: [URL] } }] }, 'DAMAGED'],
    ['a changed URL', [recordOf('file:///old', [0, 0])], { compaction: () => 'beyond-snapshots' }, 'opened'],
    ['a log that relied on an archive', [], { compaction: () => 'beyond-snapshots' }, 'DAMAGED'],
    ['a compacted log without a majority', [], { compaction: () => 'within-snapshots', askPeers: silent }, 'STORE'],
    [
      'a changed URL without a majority',
      [recordOf('file:///old', [0, 0])],
      { compaction: () => 'within-snapshots', askPeers: silent },
      'STORE',
    ],
    ['a confirmed location', [], { compaction: () => 'beyond-snapshots', isConfirmedNew: true }, 'opened'],
    ['a compacted log with a majority', [], { compaction: () => 'within-snapshots', askPeers: async () => [undefined, {}] }, 'opened'],
  ];
  for (const [name, recorded, location, expected] of cases) {
    const { known, saved } = knownWith(recorded);
    assert.deepEqual([await openEmpty(known, location), saved.length], [expected, expected === 'opened' ? 1 : 0], name);
  }
});

test('a new archive links those that only peers have recorded', async () => {
  const linked: (readonly string[])[] = [];
  await openEmpty(knownWith([]).known, {
    askPeers: async () => [{ archive: { knownUrls: ['file:///old'] } }],
    compaction: () => 'beyond-snapshots',
    create: async (others) => ({ url: String(linked.push(others)) }) as Archive,
  });
  assert.deepEqual(linked, [['file:///old']]);
});

test('a node that lags behind its peers links their archive too', async () => {
  const cases: [string, RecordedArchive[], ReturnType<Location['compaction']>][] = [
    ['it saw the archive only before its first chunk', [recordOf('file:///old', [null, null])], 'within-snapshots'],
    ['it has yet to receive a snapshot', [], 'none'],
  ];
  const linked: Record<string, readonly string[]> = {};
  for (const [name, recorded, compaction] of cases) {
    await openEmpty(knownWith(recorded).known, {
      askPeers: async () => [{ archive: { knownUrls: ['file:///old'] } }],
      compaction: () => compaction,
      create: async (others) => {
        linked[name] = others;
        return {} as Archive;
      },
    });
  }
  assert.deepEqual(linked, Object.fromEntries(cases.map(([name]) => [name, ['file:///old']])));
});

test('a return to an older archive forgets none, and makes it the newest only once the log continues it', async () => {
  const [newer, older] = [recordOf('file:///newer', [9, 9]), recordOf(URL, [0, 0])];
  const { known, saved } = knownWith([newer, older]);
  await openEmpty(known, { open: async () => ({}) as Archive });
  assert.deepEqual(saved.at(-1), [newer, older]);
  await known.partition(2).saveStart(0);
  assert.deepEqual([saved.at(-1), known.previous], [[older, newer], [newer]]);
});

test('a recorded archive opens on a full disk, and an unrecorded one does not', async () => {
  const save = () => Promise.reject(Object.assign(new Error('the disk is full'), { code: 'ENOSPC' }));
  const open = (recorded: RecordedArchive[]) =>
    openEmpty(new KnownArchives({ current: { settings: { url: URL } }, partitions: 2, recorded, save }), {
      open: async () => ({}) as Archive,
    });
  assert.deepEqual([await open([recordOf(URL, [0, 0])]), await open([])], ['opened', 'ENOSPC']);
});

test('a previous archive whose first chunks are lost stays linked, and an empty one does not', () => {
  const [expired, empty] = [
    { ...recordOf('file:///expired', [null, null]), holes: { 1: { chunk: 7, index: 20 } } },
    recordOf('file:///empty', [null, null]),
  ];
  assert.deepEqual(knownWith([expired, empty]).known.previous, [expired]);
});
