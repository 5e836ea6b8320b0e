// The formats of packs and stored balances: their fixture, the choice among stored balances, and fuzzing of the
// parsers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import fc from 'fast-check';
import { openArchive } from '../../../../log/archive/archive.ts';
import { type Archive, ArchiveError, type EntryRun } from '../../../../log/archive/archive-types.ts';
import { createBalances, encodeGroup } from '../../../../log/archive/balances-object.ts';
import { sealHeader } from '../../../../log/archive/derived-objects.ts';
import { entryAtIndex, entryAtOffset, entryAtTime } from '../../../../log/archive/entry-run.ts';
import { BALANCES, objectName } from '../../../../log/archive/numbered-objects.ts';
import { decodeBlock, decodePackIndex, encodeBlock, encodePackIndex } from '../../../../log/archive/pack-format.ts';
import { checkPartition } from '../../../../log/archive/restore/archive-check.ts';
import { openStore } from '../../../../log/archive/stores/open-store.ts';
import { baseAt } from '../../../support/log-fixture.ts';
import { runsOf, sized } from '../../../support/property-runs.ts';
import { readerOf } from './packed-archive.ts';
import { at, CLUSTER, chain, flipped, MODES, Site, uniform } from './sample-archive.ts';

const FIXTURES = new URL('../../../../../test/fixtures/archive-packs-1/', import.meta.url);
/** Entry N ends at offset 2 N. */
const ENTRIES = chain(uniform(12));
const COUNTERS = [
  { id: 'bank', debits: 2n ** 100n, credits: 0n },
  { id: 'caf\xc3\xa9 "\n', debits: 1n, credits: 2n ** 100n + 1n },
];
const LOCATION = { cluster: CLUSTER, partition: 1, number: 1, url: 'pack' };

function store(archive: Archive, index: number, entries = ENTRIES) {
  const groups = [encodeGroup(COUNTERS.slice(0, 1)), encodeGroup([{ id: 'unused', debits: 0n, credits: 0n }, ...COUNTERS.slice(1)])];
  return createBalances(archive.partition(1).balances, baseAt(at(entries, index)), groups);
}

for (const [mode, key] of MODES) {
  test(`${mode}: the fixture of packs and stored balances of version 1 is readable`, async (t) => {
    const files = await openStore({ url: new URL(mode, FIXTURES).href }, { env: {}, isReadOnly: true });
    t.after(() => files.close());
    const archive = await openArchive(files, { key });
    assert.ok(archive !== undefined);
    const { packs, balances, chunksRead, findings, warnings } = await checkPartition(archive, 1, () => undefined);
    assert.deepEqual(
      { packs, balances, chunksRead, findings, warnings },
      { packs: 1, balances: 1, chunksRead: 2, findings: [], warnings: [] },
    );
    const { history, readAll, skipped } = readerOf(archive);
    assert.deepEqual([await readAll(12), skipped], [ENTRIES, []]);
    const groups = (await history.firstBalancesIn({ from: 0, to: 24 }))?.groups();
    assert.deepEqual(groups && [...{ [Symbol.iterator]: () => groups }].flat(), COUNTERS);
  });

  test(`${mode}: a report gets the earliest balances of its range that are intact and of this history`, async (t) => {
    const site = await Site.open(t);
    const archive = await site.fill(ENTRIES, { size: 3, key });
    for (const index of [2, 4, 6, 10]) await store(archive, index);
    await store(archive, 8, chain(uniform(12, { bytes: 30 })));
    const { history, skipped } = readerOf(archive);
    const offsetIn = async (from: number, to = 24) => (await history.firstBalancesIn({ from, to }))?.offset;
    assert.deepEqual([await offsetIn(4), await offsetIn(5), await offsetIn(13, 19), await offsetIn(4, 8)], [4, 8, undefined, undefined]);
    await site.flip(objectName(BALANCES, { partition: 1, number: 8 }), 70);
    await site.flip(objectName(BALANCES, { partition: 1, number: 12 }), -3);
    skipped.length = 0;
    assert.deepEqual([await offsetIn(5), skipped.length], [20, 3]);
    const { balances, warnings, findings } = await checkPartition(archive, 1, () => undefined);
    assert.deepEqual([balances, warnings.length, findings], [2, 3, []]);
  });
}

const changes = fc.array(fc.tuple(fc.nat(), fc.nat(7)), { minLength: 1, maxLength: 4 });

function changed(bytes: Uint8Array, flips: readonly (readonly [number, number])[], length = bytes.length): Uint8Array {
  return flips.reduce((copy, [position, bit]) => flipped(copy, position % length, bit), bytes);
}

function unlessRefused<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch (error) {
    assert.ok(error instanceof ArchiveError, String(error));
    return undefined;
  }
}

function entriesOf({ entries }: EntryRun) {
  return Array.from({ length: entries.length }, (_, position) => entries.at(position));
}

test('a lookup in a block finds the same entry as a scan of its entries, in any order', () => {
  const shapes = fc.array(fc.record({ count: fc.nat(5), afterMs: fc.nat(2) }), { minLength: 2, maxLength: 30 });
  const property = fc.property(shapes, fc.array(fc.nat(100), { minLength: 1 }), (all, targets) => {
    const entries = chain(all).slice(1);
    const { block, stored } = encodeBlock(entries);
    const run = decodeBlock(stored, block, LOCATION);
    for (const target of targets) {
      const expected = [
        entries.find(({ index }) => index === target),
        entries.find(({ firstOffset, count }) => firstOffset <= target && target < firstOffset + count),
        entries.find(({ timestamp }) => timestamp >= 1000 + target),
      ];
      assert.deepEqual([entryAtIndex(run, target), entryAtOffset(run, target), entryAtTime(run, 1000 + target)], expected);
    }
  });
  fc.assert(property, { seed: 1, numRuns: runsOf(300) });
});

test('a change of any byte in a block is refused, or leaves the same entries', () => {
  // Quarters can be empty, and large entries are hashed one at a time.
  for (const count of sized({ quick: [1, 4], full: [1, 2, 3, 4, 5, 7, 9] })) {
    const entries = chain(Array.from({ length: count }, (_, at) => ({ bytes: at % 3 === 1 ? 415 + (at % 2) : 30 })));
    const { block, stored } = encodeBlock(entries);
    assert.deepEqual(entriesOf(decodeBlock(stored, block, LOCATION)), entries);
    const plain = inflateRawSync(stored);
    for (let position = 0; position < plain.length; position++) {
      const bytes = deflateRawSync(flipped(plain, position, 0));
      assert.deepEqual(unlessRefused(() => entriesOf(decodeBlock(bytes, block, LOCATION))) ?? entries, entries);
    }
  }
});

test('a block that is changed before or after its compression is refused, or has the same entries', () => {
  const { block, stored } = encodeBlock(ENTRIES);
  const property = fc.property(changes, fc.boolean(), fc.nat(30), (flips, isPlain, cut) => {
    const plain = inflateRawSync(stored);
    const bytes = isPlain ? deflateRawSync(changed(plain, flips).subarray(0, plain.length - cut)) : changed(stored, flips);
    assert.deepEqual(unlessRefused(() => entriesOf(decodeBlock(bytes, block, LOCATION))) ?? ENTRIES, ENTRIES);
  });
  fc.assert(property, { seed: 1, numRuns: runsOf(500) });
});

test('an index with a valid checksum and wrong fields is refused, or never yields other entries', () => {
  const { block, stored } = encodeBlock(ENTRIES);
  const index = encodePackIndex({ firstChunk: 1, lastChunk: 4, timestamp: 1010, blocks: [block] }, LOCATION);
  const property = fc.property(changes, (flips) => {
    const [first] =
      unlessRefused(() => decodePackIndex(sealHeader(changed(index, flips, 300), 'LLARPACK', LOCATION), LOCATION))?.blocks ?? [];
    assert.deepEqual((first && unlessRefused(() => entriesOf(decodeBlock(stored, first, LOCATION)))) ?? ENTRIES, ENTRIES);
  });
  fc.assert(property, { seed: 1, numRuns: runsOf(500) });
});
