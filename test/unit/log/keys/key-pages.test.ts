// The pages that a donor serves, and the ranges that it refuses.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import fc from 'fast-check';
import {
  HIGHEST_ID,
  type KeyPage,
  type KeyRange,
  type KeySource,
  LOWEST_ID,
  whyInvalidPage,
} from '../../../../consensus/ports/key-transfer.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { idAt } from '../../../../log/keys/row-streams.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { hexRows, levelsOf, loadKeys, NO_MEMORY, openLeveled, settle, watchRuns } from './leveled-index.ts';
import { bindingAt, donorOf, flush, KEYS, opened, rowsIn, sourceOf, span, transferOf, UNAVAILABLE } from './transfers.ts';

/** The sources take turns. */
async function readPages(range: KeyRange, sources: readonly KeySource[]): Promise<string[][]> {
  const pages: string[][] = [];
  for (let first: Uint8Array | undefined = range.first; first !== undefined; ) {
    const page: KeyPage = defined(await sources[pages.length % sources.length]?.({ ...range, first }), 'a page');
    pages.push(hexRows(page.rows));
    first = page.next;
  }
  return pages;
}

test('any sequence of differently merged donors yields exactly the range', async (t) => {
  const sources: KeySource[] = [];
  for (const { options, offsets, levels } of [
    { options: { finalRunKeys: 400 }, offsets: [200], levels: [0] },
    { options: { finalRunKeys: 400, memory: NO_MEMORY }, offsets: [10, 20, 30, 150, 200], levels: [0] },
    { options: { finalRunKeys: 16 }, offsets: [150, 195, 200], levels: [0, 1, 2] },
    { options: { finalRunKeys: 64, memory: NO_MEMORY }, offsets: [90, 220], levels: [1, 2] },
  ]) {
    const donor = await opened(t, new MemoryDisk(), options);
    await flush(donor, ...offsets);
    await settle(donor);
    assert.deepEqual(levelsOf(donor), levels);
    sources.push(sourceOf(donor));
  }
  const id = fc.oneof(fc.constantFrom(LOWEST_ID, HIGHEST_ID), fc.constantFrom(...KEYS.map((key) => key.id)));
  const offsets = fc.uniqueArray(fc.nat(200), { minLength: 2, maxLength: 2 });
  await fc.assert(
    fc.asyncProperty(fc.tuple(id, id), offsets, fc.array(fc.constantFrom(...sources), { minLength: 1 }), async (ids, ends, order) => {
      const [first, last] = ids.sort(Buffer.compare);
      const range = { after: Math.min(...ends), through: Math.max(...ends), first, last };
      assert.deepEqual((await readPages(range, order)).flat(), hexRows(rowsIn(range)));
    }),
  );
});

test('a page never ends between a key and the ordered record with its id', async (t) => {
  const pages = await readPages(span(0, 10), [await donorOf(t, { through: 10, pageRows: 1 })]);
  assert.deepEqual([pages.length, pages.flat()], [10, hexRows(rowsIn(span(0, 10)))]);
});

test('the range of one id has its records in both blocks, within the budget and beyond it', async (t) => {
  const rows = rowsIn(span(0, 400));
  const ranges = [1, 2, 3, 4, 5, 6]
    .map((block) => idAt(rows, block * 99 * KEY_ROW_BYTES))
    .map((id) => ({ ...span(0, 400), first: id, last: id }));
  assert.ok(
    ranges.some(({ first }, at) => Buffer.compare(first, idAt(rows, (at * 99 + 98) * KEY_ROW_BYTES)) === 0),
    'an id is in two blocks',
  );
  for (const options of [{}, { memory: NO_MEMORY }]) {
    const donor = await opened(t, new MemoryDisk(), { ...options, finalRunKeys: 1000 });
    await flush(donor, 400);
    for (const range of ranges) assert.deepEqual(await readPages(range, [sourceOf(donor)]), [hexRows(rowsIn(range))]);
  }
});

test('a page covers 16 runs of a level, and the next one starts at the following id', async (t) => {
  const donor = await opened(t, new MemoryDisk());
  const keys = KEYS.slice(0, 272).map(({ record }, at) => ({ record, id: LOWEST_ID.with(14, at >> 8).with(15, at & 0xff) }));
  await loadKeys(donor, keys);
  const page = await transferOf(donor).read(span(256, 272));
  assert.deepEqual([page.rows.length, page.next, page.spanRows], [0, keys[256]?.id, 16]);
  assert.deepEqual((await readPages(span(256, 272), [sourceOf(donor)])).flat(), hexRows(packKeys(keys.slice(256))));
});

test('a donor refuses the offsets that it has not flushed', async (t) => {
  const source = await donorOf(t, { through: 10, pageRows: 100 });
  assert.equal((await source(span(0, 10)))?.spanRows, 15);
  await assert.rejects(source(span(0, 11)), { ...UNAVAILABLE, message: /not flushed/ });
});

test('a donor with a gap serves the offsets around it, and the ids that it has fetched', async (t) => {
  const donor = await opened(t, new MemoryDisk());
  await flush(donor, 10);
  await transferOf(donor).skipTo(bindingAt(50));
  await flush(donor, 60);
  await transferOf(donor).fetchMissing(await donorOf(t, { through: 60, pageRows: 20 }));
  const { first } = defined(donor.partition(1).transfer.gaps[0], 'a gap');
  for (const range of [span(0, 10), span(50, 60), { ...span(0, 60), last: first.slice().fill(0, 8) }])
    assert.deepEqual((await readPages(range, [sourceOf(donor)])).flat(), hexRows(rowsIn(range)));
  for (const range of [span(0, 11), span(49, 60), { ...span(0, 60), last: first }])
    await assert.rejects(transferOf(donor).read(range), { ...UNAVAILABLE, message: /lacks these keys/ });
});

test('a donor serves nothing until startup has checked its runs', async (t) => {
  const disk = new MemoryDisk();
  await flush(await opened(t, disk), 5);
  const donor = await openLeveled(watchRuns(disk.clone().mount(), () => setImmediate()));
  await assert.rejects(transferOf(donor).read(span(0, 5)), { ...UNAVAILABLE, message: /loading/ });
  await donor.close();
});

test('a page is invalid unless its records ascend and lie within the request', () => {
  const rows = rowsIn(span(0, 3));
  const [first, last] = [idAt(rows, 0), idAt(rows, rows.length - KEY_ROW_BYTES)];
  const cases: [Partial<KeyRange>, Partial<KeyPage>, string | undefined][] = [
    [{ first, last }, {}, undefined],
    [{}, { next: HIGHEST_ID }, undefined],
    [{}, { next: LOWEST_ID }, 'its next id is out of range'],
    [{ last }, { next: HIGHEST_ID }, 'its next id is out of range'],
    [{}, { next: last }, 'it overlaps the next page'],
    [{}, { rows: Buffer.concat([rows, rows.subarray(-KEY_ROW_BYTES)]) }, 'its records are out of order'],
    [{ first: last }, {}, 'an id is out of range'],
    [{ last: first }, {}, 'an id is out of range'],
    [{ after: 1 }, {}, 'an offset is out of range'],
    [{ through: 2 }, {}, 'an offset is out of range'],
  ];
  for (const [range, page, why] of cases)
    assert.equal(whyInvalidPage({ ...span(0, 3), ...range }, { rows, next: undefined, spanRows: 0, ...page }), why);
});
