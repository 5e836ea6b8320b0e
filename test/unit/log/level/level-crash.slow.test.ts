// The two LevelDB stores after a power loss. Every batch is synced, so only the batch in flight can be incomplete:
// truncated anywhere, with any sectors zeroed or garbled, or missing. The store must open at a batch boundary and keep
// working. Older batches may also be lost if the disk ignored an fsync.

import assert from 'node:assert/strict';
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import { statePairsOf } from '../../../../consensus/ports/snapshot-records.ts';
import { openLevelKeyIndex } from '../../../../log/level/level-key-index.ts';
import { openLevelStateStore } from '../../../../log/level/level-state-store.ts';
import { keysOf, packKeys } from '../../../support/key-rows.ts';

const SECTOR_BYTES = 512;
const BATCHES = 6;
/** Larger than a block of the LevelDB log. */
const LARGE_BYTES = 40 * 1024;

/** The part of a store that these tests use. Batches are numbered from 1. `open` runs the store's own checks. */
interface Store {
  apply(batch: number): Promise<void>;
  /** The number of batches that the store reports. */
  batches(): Promise<number>;
  /** The full contents, in comparable form. */
  content(): Promise<unknown>;
  close(): Promise<void>;
}

async function openState(path: string): Promise<Store> {
  const store = await openLevelStateStore(path);
  const change = (name: string, bytes: number | undefined, fill: number) => ({
    key: new Uint8Array(Buffer.from(name)),
    value: bytes === undefined ? undefined : new Uint8Array(bytes).fill(fill),
  });
  return {
    // Each batch overwrites data of the previous one, and deletes some.
    apply: (batch) =>
      store.apply(
        1,
        [
          change('every', 100, batch),
          change(`own-${batch}`, batch % 3 === 0 ? LARGE_BYTES : 300, batch),
          change(`own-${batch - 2}`, undefined, 0),
        ],
        { index: batch, offset: batch },
      ),
    batches: async () => (await store.progress(1)).index,
    async content() {
      const view = await store.view(1);
      const pairs: unknown[] = [];
      for await (const { key, value } of statePairsOf(view)) pairs.push([Buffer.from(key).toString(), value[0], value.length]);
      await view.close();
      return pairs;
    },
    close: () => store.close(),
  };
}

async function openKeys(path: string): Promise<Store> {
  const index = await openLevelKeyIndex(path);
  return {
    apply: (batch) => {
      const keys = Array.from({ length: batch % 3 === 0 ? 900 : 5 }, (_, at) => ({
        id: new Uint8Array(16)
          .fill(batch)
          .with(1, at >> 8)
          .with(2, at & 255),
        record: { offset: batch, content: new Uint8Array(16).fill(at & 255), isVoid: at % 2 === 0 },
      }));
      return index.put(1, packKeys(keys), batch);
    },
    batches: () => index.appliedOffset(1),
    async content() {
      const view = await index.all(1);
      const keys: unknown[] = [];
      for (const { id, record } of await keysOf(view)) keys.push([id[0], id[1], id[2], record.offset, record.content[0], record.isVoid]);
      await view.close();
      return keys;
    },
    close: () => index.close(),
  };
}

/** The durable LevelDB log after each batch, and the contents of the store at that point. */
interface History {
  readonly directory: string;
  readonly sizes: readonly number[];
  readonly contents: readonly unknown[];
  readonly log: Uint8Array;
  readonly logName: string;
}

async function historyOf(open: (path: string) => Promise<Store>, path: string): Promise<History> {
  const store = await open(path);
  const logName = (await readdir(path)).find((name) => name.endsWith('.log')) ?? assert.fail();
  const sizes: number[] = [];
  const contents: unknown[] = [];
  for (let batch = 0; batch <= BATCHES; batch++) {
    if (batch > 0) await store.apply(batch);
    sizes.push((await readFile(join(path, logName))).length);
    contents.push(await store.content());
  }
  const log = new Uint8Array(await readFile(join(path, logName)));
  const directory = `${path}-whole`;
  await cp(path, directory, { recursive: true });
  await store.close();
  return { directory, sizes, contents, log, logName };
}

/**
 * Yields each state, with a description, in which a crash can leave the log while a batch grows it from `from` to `to`.
 */
function* statesOf(log: Uint8Array, from: number, to: number, random: Random): Generator<readonly [string, Uint8Array]> {
  const cuts = new Set([from, from + 1, from + 6, from + 7, from + 8, to - 1, to]);
  while (cuts.size < 11) cuts.add(random.integer(from, to));
  for (const cut of cuts) yield [`cut at ${cut}`, log.subarray(0, cut)];
  for (let state = 0; state < 6; state++) {
    const bytes = log.slice(0, to);
    const lost: number[] = [];
    for (let at = from; at < to; ) {
      const end = Math.min(to, (Math.floor(at / SECTOR_BYTES) + 1) * SECTOR_BYTES);
      if (random.chance(0.4) || (state === 0 && at === from)) {
        lost.push(at);
        for (let byte = at; byte < end; byte++) bytes[byte] = state % 2 === 0 ? 0 : random.integer(0, 255);
      }
      at = end;
    }
    if (lost.length > 0) yield [`${state % 2 === 0 ? 'zeros' : 'garbage'} from ${lost.join(', ')} on`, bytes];
  }
}

for (const [what, open] of [
  ['state store', openState],
  ['key index', openKeys],
] as const) {
  describe(`the ${what} after a power loss`, () => {
    let directory = '';
    let history: History;
    before(async () => {
      directory = await mkdtemp(join(tmpdir(), 'ledgerline-level-crash-'));
      history = await historyOf(open, join(directory, 'store'));
    });
    after(() => rm(directory, { recursive: true }));

    /**
     * Opens the store with this log. Checks that it holds exactly one of the `allowed` numbers of batches, and accepts
     * more.
     */
    async function check(log: Uint8Array, allowed: readonly number[], words: string): Promise<number> {
      const path = join(directory, 'crashed');
      await cp(history.directory, path, { recursive: true });
      await writeFile(join(path, history.logName), log);
      const store = await open(path);
      const batches = await store.batches();
      assert.ok(allowed.includes(batches), `${words}: ${batches} batches, not one of ${allowed.join(', ')}`);
      assert.deepEqual(await store.content(), history.contents[batches], words);
      if (batches < BATCHES) await store.apply(batches + 1);
      await store.close();
      const again = await open(path);
      assert.equal(await again.batches(), Math.min(batches + 1, BATCHES), words);
      assert.deepEqual(await again.content(), history.contents[Math.min(batches + 1, BATCHES)], words);
      await again.close();
      await rm(path, { recursive: true });
      return batches;
    }

    test('keeps every synced batch, and all or nothing of the batch in flight', async () => {
      const random = new Random(20_261_123);
      const found = new Set<boolean>();
      for (let batch = 1; batch <= BATCHES; batch++) {
        const [from = 0, to = 0] = [history.sizes[batch - 1], history.sizes[batch]];
        assert.ok(from < to, 'a batch is written after the one before');
        for (const [words, log] of statesOf(history.log, from, to, random))
          found.add((await check(log, [batch - 1, batch], `batch ${batch}, bytes ${from} to ${to}, ${words}`)) === batch);
      }
      assert.deepEqual([...found].sort(), [false, true], 'some crashes lose the batch, some do not');
    });

    test('returns to its earlier contents if the disk lost synced batches', async () => {
      for (const [batches, size] of history.sizes.entries()) {
        assert.equal(await check(history.log.subarray(0, size), [batches], `only ${batches} are left`), batches);
      }
    });
  });
}
