// Helpers for the tests of key transfers. All indexes hold parts of one history, in partition 1.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Binding } from '../../../../consensus/ports/binding.ts';
import type { KeyIndex } from '../../../../consensus/ports/key-index.ts';
import {
  HIGHEST_ID,
  type KeyRange,
  type KeySource,
  type KeyTransfer,
  LOWEST_ID,
  whyInvalidPage,
} from '../../../../consensus/ports/key-transfer.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { KEY_FLAG_ORDERED, KEY_FLAGS_AT, type KeyRows } from '../../../../consensus/vocabulary/key-rows.ts';
import type { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, sortedById } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { checkLookups, hexRows, openLeveled } from './leveled-index.ts';

export const KEYS = hashedKeys(1, 400);
export const UNAVAILABLE = { name: 'KeysUnavailableError' };

/** In the order of the index. Each key with an even offset follows an ordered record with the same id. */
const RECORDS = sortedById(KEYS).flatMap((key) => {
  const [row, { offset }] = [packKeys([key]), key.record];
  const rows = offset % 2 === 0 ? [row.with(KEY_FLAGS_AT, KEY_FLAG_ORDERED), row] : [row];
  return rows.map((each) => ({ id: key.id, offset, row: each }));
});

export function span(after: number, through: number): KeyRange {
  return { after, through, first: LOWEST_ID, last: HIGHEST_ID };
}

export function rowsIn({ after, through, first, last }: KeyRange): KeyRows {
  const records = RECORDS.filter(
    ({ id, offset }) => after < offset && offset <= through && Buffer.compare(first, id) <= 0 && Buffer.compare(id, last) <= 0,
  );
  return new Uint8Array(Buffer.concat(records.map(({ row }) => row)));
}

export function transferOf(index: KeyIndex): KeyTransfer {
  return defined(index.transfer?.(1), 'an index that supports transfers');
}

export function bindingAt(offset: number): Binding {
  return { cluster: 'c'.repeat(64), index: offset, digest: new Uint8Array(32).fill(offset), offset };
}

/** Flushes the history up to each offset. */
export async function flush(index: KeyIndex, ...offsets: readonly number[]): Promise<void> {
  for (const offset of offsets) await index.put(1, rowsIn(span(await index.appliedOffset(1), offset)), offset);
}

/** Opens an index with levels until the test ends. */
export async function opened(t: TestContext, ...options: Parameters<typeof openLeveled>): ReturnType<typeof openLeveled> {
  const index = await openLeveled(...options);
  t.after(() => index.close());
  await index.partition(1).loadSummaries();
  return index;
}

export function sourceOf(donor: KeyIndex): KeySource {
  return async (range) => {
    const page = await transferOf(donor).read(range);
    assert.equal(whyInvalidPage(range, page), undefined);
    return page;
  };
}

/** A donor that has the history up to an offset. */
export async function donorOf(t: TestContext, { through, pageRows }: { through: number; pageRows: number }): Promise<KeySource> {
  const donor = await opened(t, new MemoryDisk(), { finalRunKeys: 2 * pageRows });
  // An open view suspends the levels, so the pages do not depend on the progress of merges.
  await donor.all(1);
  await flush(donor, through);
  return sourceOf(donor);
}

export async function fetchAll(index: KeyIndex, source: KeySource): Promise<void> {
  while (transferOf(index).isMissing) assert.ok(await transferOf(index).fetchMissing(source), 'each fetch makes progress');
}

export async function readRows(chunks: AsyncIterable<KeyRows>): Promise<string[]> {
  const all: string[] = [];
  for await (const rows of chunks) all.push(...hexRows(rows));
  return all;
}

/** The index has each record up to this offset exactly once. */
export async function checkComplete(index: KeyIndex, through: number): Promise<void> {
  assert.equal(await checkLookups(index, KEYS.slice(0, through + 1)), through);
  const view = await index.all(1);
  assert.deepEqual(await readRows(view), hexRows(rowsIn(span(0, through))));
  await view.close();
}

/** No read of the index reports that a key is absent. */
export async function checkUnavailable(index: RunKeyIndex): Promise<void> {
  const ids = KEYS.slice(0, 100).map(({ id }) => id);
  const isAbsent = new Uint8Array(ids.length);
  index.screen(1, Buffer.concat(ids), isAbsent);
  assert.ok(!isAbsent.includes(1), 'the screen rules out no key');
  assert.ok(
    ids.every((id) => index.mayContain(1, id)),
    'the filters rule out no key',
  );
  await assert.rejects(index.getMany(1, ids), UNAVAILABLE);
  await assert.rejects(index.range(1, { from: LOWEST_ID, to: HIGHEST_ID, blocks: 1, isDescending: false }), UNAVAILABLE);
}
