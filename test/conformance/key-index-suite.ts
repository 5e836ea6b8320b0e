// The conformance suite for `KeyStore`.

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { GROUP_MAX } from '#model/groups.js';
import type { KeyStore } from '../../consensus/ports/key-index.ts';
import type { NamedKeyRecord } from '../../consensus/vocabulary/types.ts';
import { chunksOf, keysOf, packKeys } from '../support/key-rows.ts';
import { type On, suiteOf } from './suite.ts';

/** A key id of 16 bytes, different for each number. */
export function keyId(number: number): Uint8Array {
  const id = new Uint8Array(16).fill(7);
  new DataView(id.buffer).setUint32(6, number);
  return id;
}

/** A record whose content depends on its offset. */
export function keyRecord(offset: number, isVoid = false): NamedKeyRecord {
  return { offset, content: new Uint8Array(16).fill(offset % 251), isVoid };
}

/** Registers the tests of one implementation. */
export const keyIndexSuite = suiteOf<KeyStore>('key index', putTests, screenTests, readAllTests, loadTests);

function putTests(on: On<KeyStore>): void {
  describe('putting', () => {
    on('an empty index has no keys, and its applied offset is 0', async (index) => {
      assert.deepEqual(await index.getMany(1, [keyId(1), keyId(2)]), [undefined, undefined]);
      assert.deepEqual(await index.getMany(1, []), []);
      assert.equal(await index.appliedOffset(1), 0);
    });

    on('getMany returns the stored records in request order, including duplicates', async (index) => {
      await index.put(1, packKeys([{ id: keyId(1), record: keyRecord(5) }]), 5);
      await index.put(1, packKeys([{ id: keyId(2), record: keyRecord(2 ** 40, true) }]), 2 ** 40);
      assert.deepEqual(await index.getMany(1, [keyId(2), keyId(3), keyId(1), keyId(2)]), [
        keyRecord(2 ** 40, true),
        undefined,
        keyRecord(5),
        keyRecord(2 ** 40, true),
      ]);
      assert.equal(await index.appliedOffset(1), 2 ** 40);
    });

    on('partitions are isolated', async (index) => {
      await index.put(1, packKeys([{ id: keyId(1), record: keyRecord(5) }]), 5);
      await index.put(258, packKeys([{ id: keyId(1), record: keyRecord(9) }]), 9);
      assert.deepEqual(await index.getMany(1, [keyId(1)]), [keyRecord(5)]);
      assert.deepEqual(await index.getMany(2, [keyId(1)]), [undefined]);
      assert.deepEqual(await index.getMany(258, [keyId(1)]), [keyRecord(9)]);
      assert.deepEqual([await index.appliedOffset(1), await index.appliedOffset(2), await index.appliedOffset(258)], [5, 0, 9]);
    });

    on('mayContain is true for every key that was put or loaded, also after a restart', async (index, reopen) => {
      const keys = Array.from({ length: 600 }, (_, at) => ({ id: keyId(at), record: keyRecord(at + 1) }));
      await index.load(1, chunksOf(keys.slice(0, 400)), 400);
      await index.put(1, packKeys(keys.slice(400)), 600);
      assert.ok(keys.every(({ id }) => index.mayContain(1, id)));
      const again = await reopen();
      assert.ok(keys.every(({ id }) => again.mayContain(1, id)));
    });

    on('a put without keys advances the applied offset', async (index) => {
      await index.put(1, packKeys([]), 17);
      assert.equal(await index.appliedOffset(1), 17);
    });

    on('keys survive a reopen', async (index, reopen) => {
      const keys = Array.from({ length: 500 }, (_, at) => ({ id: keyId(at), record: keyRecord(at + 1) }));
      await index.put(3, packKeys(keys), 500);
      const again = await reopen();
      assert.deepEqual(
        await again.getMany(
          3,
          keys.map(({ id }) => id),
        ),
        keys.map(({ record }) => record),
      );
      assert.equal(await again.appliedOffset(3), 500);
    });

    on('puts of several partitions and lookups may overlap', async (index) => {
      const puts = Array.from({ length: 20 }, (_, at) =>
        index.put(1 + at, packKeys([{ id: keyId(at), record: keyRecord(at + 1) }]), at + 1),
      );
      await Promise.all([...puts, index.getMany(1, [keyId(0)])]);
      assert.deepEqual(await index.getMany(20, [keyId(19)]), [keyRecord(20)]);
    });
  });
}

function screenTests(on: On<KeyStore>): void {
  describe('screening', () => {
    on('screen rules out only ids that mayContain rules out, after loads, puts and a restart', async (index, reopen) => {
      const keys = Array.from({ length: 600 }, (_, at) => ({ id: keyId(2 * at), record: keyRecord(at + 1) }));
      const check = (store: KeyStore, stored: number): void => {
        for (const count of [1, 7, GROUP_MAX]) {
          for (let first = 0; first < 2 * keys.length; first += count) {
            const ids = Array.from({ length: count }, (_, at) => keyId(first + at));
            const isAbsent = new Uint8Array(GROUP_MAX);
            // The ids do not begin at the start of their buffer.
            store.screen?.(1, Buffer.concat([Uint8Array.of(0), ...ids]).subarray(1), isAbsent);
            const isStored = (at: number) => (first + at) % 2 === 0 && first + at < 2 * stored;
            const isWrong = (id: Uint8Array, at: number) => isAbsent[at] === 1 && (isStored(at) || store.mayContain(1, id));
            assert.deepEqual([ids.filter(isWrong), isAbsent.includes(1, count)], [[], false]);
          }
        }
      };
      check(index, 0);
      await index.load(1, chunksOf(keys.slice(0, 200)), 200);
      // Enough puts for merges, which may still be running during a check.
      for (let stored = 200; stored < keys.length; stored += 50) {
        check(index, stored);
        await index.put(1, packKeys(keys.slice(stored, stored + 50)), stored + 50);
      }
      check(index, keys.length);
      check(await reopen(), keys.length);
    });
  });
}

function readAllTests(on: On<KeyStore>): void {
  describe('reading all', () => {
    on('a view returns all keys sorted by id, as of its applied offset, despite later puts', async (index) => {
      await index.put(1, packKeys([7, 3, 9].map((number) => ({ id: keyId(number), record: keyRecord(number, number === 9) }))), 9);
      await index.put(2, packKeys([{ id: keyId(1), record: keyRecord(1) }]), 1);
      const view = await index.all(1);
      await index.put(1, packKeys([{ id: keyId(5), record: keyRecord(10) }]), 10);
      assert.equal(view.appliedOffset, 9);
      assert.deepEqual(
        await keysOf(view),
        [3, 7, 9].map((number) => ({ id: keyId(number), record: keyRecord(number, number === 9) })),
      );
      await view.close();
      await view.close();
      const empty = await index.all(3);
      assert.deepEqual([empty.appliedOffset, await keysOf(empty)], [0, []]);
      await empty.close();
    });

    on('a view returns all of many keys', async (index) => {
      const keys = Array.from({ length: 1000 }, (_, at) => ({ id: keyId(at), record: keyRecord(at + 1) }));
      await index.put(1, packKeys(keys.toReversed()), 1000);
      const view = await index.all(1);
      assert.deepEqual(await keysOf(view), keys);
      await view.close();
    });
  });
}

function loadTests(on: On<KeyStore>): void {
  describe('loading', () => {
    on('a load replaces all keys of one partition, and survives a reopen', async (index, reopen) => {
      await index.put(1, packKeys([4, 5, 6].map((number) => ({ id: keyId(number), record: keyRecord(number) }))), 6);
      await index.put(2, packKeys([{ id: keyId(4), record: keyRecord(4) }]), 4);
      const loaded = [1, 5].map((number) => ({ id: keyId(number), record: keyRecord(number + 20) }));
      await index.load(1, chunksOf(loaded), 30);
      for (const open of [async () => index, reopen]) {
        const found = await open();
        assert.deepEqual(await found.getMany(1, [1, 4, 5, 6].map(keyId)), [keyRecord(21), undefined, keyRecord(25), undefined]);
        assert.deepEqual([await found.appliedOffset(1), await found.appliedOffset(2)], [30, 4]);
        assert.deepEqual(await found.getMany(2, [keyId(4)]), [keyRecord(4)]);
        const view = await found.all(1);
        assert.deepEqual(await keysOf(view), loaded);
        await view.close();
      }
    });

    on('keys from a load and from a later put both survive a restart', async (index, reopen) => {
      await index.load(1, chunksOf([{ id: keyId(1), record: keyRecord(21) }]), 30);
      await index.put(1, packKeys([{ id: keyId(2), record: keyRecord(31) }]), 31);
      const again = await reopen();
      assert.deepEqual(await again.getMany(1, [1, 2].map(keyId)), [keyRecord(21), keyRecord(31)]);
      assert.equal(await again.appliedOffset(1), 31);
    });

    on('a load of no keys leaves none', async (index) => {
      await index.put(1, packKeys([{ id: keyId(1), record: keyRecord(1) }]), 1);
      await index.load(1, chunksOf([]), 7);
      assert.deepEqual([await index.appliedOffset(1), await index.getMany(1, [keyId(1)])], [7, [undefined]]);
    });

    // The snapshot of a log with only no-ops and snapshot-points has no keys, and a node must be able to install it.
    on('an empty load at offset 0 is accepted', async (index, reopen) => {
      await index.load(1, chunksOf([]), 0);
      await index.load(1, chunksOf([]), 0);
      await index.put(1, packKeys([{ id: keyId(1), record: keyRecord(1) }]), 1);
      const again = await reopen();
      assert.deepEqual([await again.appliedOffset(1), await again.getMany(1, [keyId(1)])], [1, [keyRecord(1)]]);
    });

    on('a load whose source fails leaves no keys and offset 0, even after a restart, and a later load succeeds', async (index, reopen) => {
      await index.put(1, packKeys([{ id: keyId(1), record: keyRecord(1) }]), 1);
      await assert.rejects(index.load(1, failingStream(5000), 9000), /the source failed/);
      for (const open of [async () => index, reopen]) {
        const found = await open();
        assert.deepEqual([await found.appliedOffset(1), await found.getMany(1, [keyId(0), keyId(1)])], [0, [undefined, undefined]]);
      }
      const again = await reopen();
      await again.load(1, chunksOf([{ id: keyId(2), record: keyRecord(2) }]), 2);
      assert.deepEqual(await again.getMany(1, [keyId(1), keyId(2)]), [undefined, keyRecord(2)]);
    });

    on('a load of unsorted ids is rejected', async (index) => {
      const keys = [2, 1].map((number) => ({ id: keyId(number), record: keyRecord(number) }));
      await assert.rejects(index.load(1, chunksOf(keys), 2), /ascend/);
      assert.deepEqual([await index.appliedOffset(1), await index.getMany(1, [keyId(2)])], [0, [undefined]]);
    });
  });
}

/** Yields more keys than fit into one batch, and then fails. */
async function* failingStream(count: number): AsyncGenerator<Uint8Array, void, undefined> {
  yield* chunksOf(Array.from({ length: count }, (_, at) => ({ id: keyId(at), record: keyRecord(at + 1) })));
  throw new Error('the source failed');
}
