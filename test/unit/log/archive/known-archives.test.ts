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

/** Returns `created`, or the code of the refusal. */
function openEmpty(known: KnownArchives, location: Partial<Location> = {}): Promise<string> {
  const defaults = { open: async () => undefined, create: async () => ({}) as Archive, askPeers: async () => [] };
  return known.openOrCreate({ ...defaults, compaction: () => 'none', ...location }).then(
    () => 'created',
    ({ code }) => code,
  );
}

test('an archive is created only if nothing shows that one belongs at the location', async () => {
  const silent = async () => [undefined, undefined];
  const cases: [string, RecordedArchive[], Partial<Location>, string][] = [
    ['a new node', [], { askPeers: silent }, 'created'],
    ['a recorded URL', [recordOf(URL, [null, null])], {}, 'DAMAGED'],
    ['a peer with the URL', [], { askPeers: async () => [{ archive: { knownUrls: [URL] } }] }, 'DAMAGED'],
    ['a changed URL', [recordOf('file:///old', [0, 0])], { compaction: () => 'beyond-snapshots' }, 'created'],
    ['a log that relied on an archive', [], { compaction: () => 'beyond-snapshots' }, 'DAMAGED'],
    ['a compacted log without a majority', [], { compaction: () => 'within-snapshots', askPeers: silent }, 'STORE'],
    ['a compacted log with a majority', [], { compaction: () => 'within-snapshots', askPeers: async () => [undefined, {}] }, 'created'],
  ];
  for (const [name, recorded, location, expected] of cases) {
    const { known, saved } = knownWith(recorded);
    assert.deepEqual([await openEmpty(known, location), saved.length], [expected, expected === 'created' ? 1 : 0], name);
  }
});

test('a previous archive stays in the record while it starts earlier in any partition', async () => {
  const old = recordOf('file:///old', [5, 5]);
  const { known, saved } = knownWith([recordOf('file:///typo', [null, null]), old]);
  await openEmpty(known);
  await Promise.all([known.partition(1).saveStart(5), known.partition(2).saveStart(9)]);
  assert.deepEqual(saved.at(-1), [recordOf(URL, [5, 9]), old]);
  assert.deepEqual([known.partition(2).start(), known.partition(2).earliestStart()], [9, 5]);
  await known.partition(2).saveStart(5);
  assert.deepEqual(saved.at(-1), [recordOf(URL, [5, 5])]);
});
