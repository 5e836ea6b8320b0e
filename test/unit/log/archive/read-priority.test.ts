// The downloads that submits need take turns with those of queries, instead of queueing behind them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChunkCache } from '../../../../log/archive/read/chunk-cache.ts';
import { pack, readerOf } from './packed-archive.ts';
import { chain, Site, uniform } from './sample-archive.ts';

test('loads for submits alternate with those for queries, even if a query has queued the same load', async () => {
  const loaded: number[] = [];
  const source = { chunk: async (number: number) => void loaded.push(number) };
  const cache = new ChunkCache({ bytesMax: 1 });
  const queries = [1, 2, 3, 4, 5, 6].map((number) => cache.get(source, number));
  await Promise.all([...queries, ...[11, 6, 12].map((number) => cache.get(source, number, { isForSubmit: true }))]);
  assert.deepEqual(loaded, [1, 11, 2, 6, 3, 12, 4, 5]);
});

test('the priority of a read reaches the cache, for chunks and for packs', async (t) => {
  const archive = await (await Site.open(t)).fill(chain(uniform(10, { bytes: 10 })), { size: 1 });
  for (const prepare of [() => undefined, () => pack(archive)]) {
    await prepare();
    const cache = new ChunkCache({ bytesMax: 1 });
    const { mock } = t.mock.method(cache, 'get');
    const { history } = readerOf(archive, { cache });
    await history.indexOfOffset(1, { isForSubmit: true });
    await history.read({ from: 9, to: 9, bytesMax: 1, isForSubmit: true });
    assert.deepEqual(new Set(mock.calls.map((call) => call.arguments[2]?.isForSubmit)), new Set([true]));
  }
});
