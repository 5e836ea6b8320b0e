// The chunk cache stays within its memory, shares loads, and limits the requests that reach the store.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { ChunkCache } from '../../../../log/archive/read/chunk-cache.ts';
import { until } from '../../../support/until.ts';
import { chain, refused, Site, uniform } from './sample-archive.ts';

const MiB = 1024 * 1024;

async function setUp(t: TestContext, options: { readonly bytesMax: number; readonly chunks: number; readonly chunkBytes?: number }) {
  const site = await Site.open(t);
  const entries = chain(uniform(options.chunks + 1, { bytes: options.chunkBytes ?? 10 }));
  const source = (await site.fill(entries.slice(0, -1), { size: 1 })).partition(1);
  const clock = { ms: 0 };
  return { site, source, clock, next: entries.slice(-1), cache: new ChunkCache({ bytesMax: options.bytesMax, now: () => clock.ms }) };
}

test('chunks and loads stay within the limit, and the least recently used chunk is evicted', async (t) => {
  const { site, source, cache } = await setUp(t, { bytesMax: 12 * MiB, chunks: 8, chunkBytes: MiB });
  for (let number = 2; number <= 8; number++) {
    await cache.get(source, 1);
    const loading = cache.get(source, number);
    assert.ok(cache.bytes > 8 * MiB && cache.bytes <= 12 * MiB, String(cache.bytes));
    await loading;
  }
  assert.equal(site.takeRequests().chunks, 8);
  await cache.get(source, 2);
  assert.equal(site.takeRequests().chunks, 1);
});

test('the entries of a cache that is larger than the heap stay within a quarter of the heap', async (t) => {
  const { site, source } = await setUp(t, { bytesMax: 1, chunks: 3 });
  const cache = new ChunkCache({ bytesMax: 1024 * MiB, heapBytes: 4 * 2 * 768 });
  for (const number of [1, 2, 1, 3, 1, 2]) await cache.get(source, number);
  assert.equal(site.takeRequests().chunks, 4);
});

test('a cache that is smaller than a chunk still keeps the chunk in use', async (t) => {
  const { site, source, cache } = await setUp(t, { bytesMax: 1, chunks: 2 });
  for (const number of [1, 1, 2, 2, 1]) assert.equal((await cache.get(source, number))?.number, number);
  assert.equal(site.takeRequests().chunks, 3);
});

test('concurrent readers share loads, and only a few loads run at once', async (t) => {
  const { site, source, cache } = await setUp(t, { bytesMax: 48 * MiB, chunks: 10 });
  const reads = Array.from({ length: 30 }, (_, at) => cache.get(source, 1 + (at % 10)));
  assert.equal(site.requests.chunks, 3);
  assert.deepEqual(
    (await Promise.all(reads)).map((chunk) => chunk?.number),
    reads.map((_, at) => 1 + (at % 10)),
  );
  assert.equal(site.requests.chunks, 10);
});

test('the queue of loads is bounded', async (t) => {
  const { site, source, cache } = await setUp(t, { bytesMax: 1, chunks: 0 });
  site.isDown = true;
  const queued = Promise.allSettled(Array.from({ length: 1025 }, (_, at) => cache.get(source, at + 1)));
  await refused(cache.get(source, 2000), 'STORE', /too many reads/);
  await queued;
  assert.equal(cache.bytes, 0);
});

test('failures and missing chunks are cached for a second', async (t) => {
  const { site, source, cache, clock } = await setUp(t, { bytesMax: 128 * MiB, chunks: 1 });
  assert.equal(await cache.get(source, 2), undefined);
  site.isDown = true;
  await refused(cache.get(source, 1), 'STORE');
  site.isDown = false;
  clock.ms = 999;
  await refused(cache.get(source, 1), 'STORE');
  assert.deepEqual([await cache.get(source, 2), site.requests.chunks], [undefined, 2]);
  clock.ms = 1000;
  assert.equal((await cache.get(source, 1))?.number, 1);
});

test('a chunk that was missing at its read-ahead is found as soon as it exists', async (t) => {
  const { site, source, cache, next } = await setUp(t, { bytesMax: 128 * MiB, chunks: 1 });
  const first = defined(await cache.get(source, 1), 'chunk 1');
  cache.readAhead(source, first);
  await until(() => cache.bytes < MiB);
  await setImmediate();
  cache.readAhead(source, first);
  assert.equal(site.requests.chunks, 1 + 6);
  await source.createChunk(2, next);
  assert.equal((await cache.get(source, 2))?.number, 2);
});
