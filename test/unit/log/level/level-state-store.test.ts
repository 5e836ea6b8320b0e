// What is specific to the LevelDB state store: lock, checksums, version and interrupted loads. The conformance suite
// covers the rest.

import assert from 'node:assert/strict';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Level } from 'level';
import { statePairsOf } from '../../../../consensus/ports/snapshot-records.ts';
import type { StatePair, StateStore } from '../../../../consensus/ports/state-store.ts';
import { openLevelStateStore } from '../../../../log/level/level-state-store.ts';
import { bytesOf, pairOf } from '../../../conformance/state-store-suite.ts';
import { rejectsWith } from '../../../support/log-fixture.ts';

type Raw = Level<Uint8Array, Uint8Array>;
const PAIR_A = Uint8Array.of(0, 1, 1, 97);
const PROGRESS = Uint8Array.of(0, 1);

async function pairsOf(store: StateStore): Promise<StatePair[]> {
  const view = await store.view(1);
  const pairs: StatePair[] = [];
  try {
    for await (const pair of statePairsOf(view)) pairs.push(pair);
  } finally {
    await view.close();
  }
  return pairs;
}

describe('the LevelDB state store', () => {
  let directory = '';
  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ledgerline-state-'));
  });
  after(() => rm(directory, { recursive: true }));

  async function tamper(path: string, change: (raw: Raw) => Promise<void>): Promise<void> {
    const raw: Raw = new Level<Uint8Array, Uint8Array>(path, { keyEncoding: 'view', valueEncoding: 'view' });
    await raw.open();
    await change(raw);
    await raw.close();
  }

  test('a view that opens at any moment of a write has the progress of its values', async () => {
    const store = await openLevelStateStore(join(directory, 'views'));
    const write = (index: number) => store.apply(1, [pairOf('a', `${index}`)], { index, offset: index });
    await write(1);
    for (let index = 2; index <= 20; index++) {
      const writing = write(index);
      await setImmediate();
      // Blocks the event loop, so that the write can reach the store without being reported.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, index % 4);
      const during = await store.view(1);
      await writing;
      for (const view of [during, await store.view(1)]) {
        const [value] = await view.getMany([bytesOf('a')]);
        assert.equal(Buffer.from(value ?? []).toString(), `${view.progress.index}`);
        await view.close();
      }
    }
    await store.close();
  });

  async function withA(name: string): Promise<string> {
    const path = `${directory}/${name}`;
    const store = await openLevelStateStore(path);
    await store.apply(1, [pairOf('a', 'value'), pairOf('b', 'other')], { index: 5, offset: 4 });
    await store.close();
    return path;
  }

  test('is locked while it is open', async () => {
    const path = `${directory}/locked`;
    const store = await openLevelStateStore(path);
    const error = await rejectsWith(openLevelStateStore(path), 'LOCKED');
    assert.match(error.message, /another process holds the lock.*Stop that process/);
    await store.close();
    await (await openLevelStateStore(path)).close();
  });

  test('detects any flipped bit of a value, in key and range reads, and explains how to recover', async () => {
    const path = await withA('flipped');
    for (let bit = 0; bit < 9 * 8; bit += 9) {
      const flip = async (raw: Raw): Promise<void> => {
        const value = Uint8Array.from((await raw.get(PAIR_A)) ?? []);
        assert.equal(value.length, 9);
        await raw.put(PAIR_A, value.with(bit >> 3, (value[bit >> 3] ?? 0) ^ (1 << (bit & 7))));
      };
      await tamper(path, flip);
      const store = await openLevelStateStore(path);
      const view = await store.view(1);
      const error = await rejectsWith(view.getMany([bytesOf('b'), bytesOf('a')]), 'CORRUPT');
      assert.match(error.message, /the state is damaged.*Remove this directory.*from the snapshot and the log/);
      assert.deepEqual(await view.getMany([bytesOf('b')]), [bytesOf('other')]);
      await view.close();
      await rejectsWith(pairsOf(store), 'CORRUPT');
      await store.close();
      await tamper(path, flip);
    }
    const store = await openLevelStateStore(path);
    assert.deepEqual(await pairsOf(store), [pairOf('a', 'value'), pairOf('b', 'other')]);
    await store.close();
  });

  test('detects a value under another key or in another partition, and a truncated value', async () => {
    const path = await withA('moved');
    for (const [key, value] of [
      [Uint8Array.of(0, 1, 1, 99), undefined],
      [Uint8Array.of(0, 2, 1, 97), undefined],
      [Uint8Array.of(0, 1, 1, 99), Uint8Array.of(1, 2, 3)],
    ] as const) {
      await tamper(path, async (raw) => raw.put(key, value ?? (await raw.get(PAIR_A)) ?? new Uint8Array(0)));
      const store = await openLevelStateStore(path);
      const view = await store.view(key[1] ?? 0);
      await rejectsWith(view.getMany([key.subarray(3)]), 'CORRUPT');
      await view.close();
      await store.close();
      await tamper(path, (raw) => raw.del(key));
    }
  });

  test('detects any flipped bit of its progress record when it is opened', async () => {
    const path = await withA('progress');
    for (let bit = 0; bit < 20 * 8; bit += 9) {
      const flip = async (raw: Raw): Promise<void> => {
        const value = Uint8Array.from((await raw.get(PROGRESS)) ?? []);
        assert.equal(value.length, 20);
        await raw.put(PROGRESS, value.with(bit >> 3, (value[bit >> 3] ?? 0) ^ (1 << (bit & 7))));
      };
      await tamper(path, flip);
      await rejectsWith(openLevelStateStore(path), 'CORRUPT');
      await tamper(path, flip);
    }
  });

  test('is rejected if its version is later or unreadable', async () => {
    const path = await withA('later');
    // CRC-32 over the key 0,0 and the number 2.
    await tamper(path, (raw) => raw.put(Uint8Array.of(0, 0), Uint8Array.of(2, 0x3e, 0xb8, 0x4f, 0x11)));
    await rejectsWith(openLevelStateStore(path), 'VERSION');
    await tamper(path, (raw) => raw.put(Uint8Array.of(0, 0), Uint8Array.of(2, 0x3f, 0xb8, 0x4f, 0x11)));
    await rejectsWith(openLevelStateStore(path), 'CORRUPT');
  });

  test('rejects input that it cannot store', async () => {
    const store = await openLevelStateStore(`${directory}/bad`);
    const at = { index: 1, offset: 1 };
    await assert.rejects(store.apply(1, [{ key: new Uint8Array(5000), value: undefined }], at), /key is within its limit/);
    await assert.rejects(store.apply(1, [{ key: bytesOf('a'), value: new Uint8Array(600_000) }], at), /value is within its limit/);
    await assert.rejects(store.apply(1, [], { index: 0, offset: 0 }), /index of a state/);
    await assert.rejects(store.apply(1, [], { index: 1, offset: -1 }), /offset of a state/);
    await assert.rejects(store.apply(0, [], at), /a partition/);
    await store.close();
  });

  // A copy of the files simulates a kill at that moment, because every batch is synced.
  test('discards a load that a kill interrupted at any point', async () => {
    const path = await withA('killed');
    const store = await openLevelStateStore(path);
    let copies = 0;
    async function* slowly(): AsyncGenerator<StatePair, void, undefined> {
      for (let at = 0; at < 9000; at++) {
        if (at % 3000 === 0) await cp(path, `${path}-${copies++}`, { recursive: true });
        yield pairOf(`k${String(at).padStart(5, '0')}`, 'v');
      }
    }
    await store.load(1, slowly(), { index: 50, offset: 40 });
    assert.equal((await pairsOf(store)).length, 9000);
    await store.close();
    assert.equal(copies, 3);
    for (let copy = 0; copy < copies; copy++) {
      const left = await openLevelStateStore(`${path}-${copy}`);
      assert.deepEqual(await left.progress(1), { index: 0, offset: 0 });
      assert.deepEqual(await pairsOf(left), []);
      await left.apply(1, [pairOf('c', '1')], { index: 1, offset: 1 });
      await left.close();
      const again = await openLevelStateStore(`${path}-${copy}`);
      assert.deepEqual([await again.progress(1), await pairsOf(again)], [{ index: 1, offset: 1 }, [pairOf('c', '1')]]);
      await again.close();
    }
  });
});
