// What is specific to the LevelDB key index: lock, checksums and version. The conformance suite covers the rest.

import assert from 'node:assert/strict';
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Level } from 'level';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { openLevelKeyIndex } from '../../../../log/level/level-key-index.ts';
import { keysOf, packKeys } from '../../../support/key-rows.ts';
import { rejectsWith } from '../../../support/log-fixture.ts';
import { sized } from '../../../support/property-runs.ts';

const ID = new Uint8Array(16).fill(9);

describe('the LevelDB key index', () => {
  let directory = '';
  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ledgerline-keys-'));
  });
  after(() => rm(directory, { recursive: true }));

  /** Changes the stored bytes, bypassing the index. */
  async function tamper(path: string, change: (store: Level<Uint8Array, Uint8Array>) => Promise<void>): Promise<void> {
    const store = new Level<Uint8Array, Uint8Array>(path, { keyEncoding: 'view', valueEncoding: 'view' });
    await store.open();
    await change(store);
    await store.close();
  }

  test('is locked while it is open, and the error names directory and likely cause', async () => {
    const path = `${directory}/locked`;
    const index = await openLevelKeyIndex(path);
    const error = await rejectsWith(openLevelKeyIndex(path), 'LOCKED');
    assert.equal(error.file, path);
    assert.match(error.message, /another process holds the lock.*still running.*Stop that process/);
    await index.close();
    await (await openLevelKeyIndex(path)).close();
  });

  test('detects every changed byte of a record and of the applied offset', async () => {
    const path = `${directory}/changed`;
    const index = await openLevelKeyIndex(path);
    await index.put(1, packKeys([{ id: ID, record: { offset: 5, content: ID, isVoid: false } }]), 5);
    await index.close();
    const recordKey = Buffer.concat([Buffer.from([0, 1]), ID]);
    for (const [key, length] of [
      [recordKey, 29],
      [Buffer.from([0, 1]), 20],
    ] as const) {
      for (let at = 0; at < length; at += sized({ quick: 4, full: 1 })) {
        const flip = async (store: Level<Uint8Array, Uint8Array>): Promise<void> => {
          const value = Uint8Array.from((await store.get(key)) ?? []);
          assert.equal(value.length, length);
          value[at] = (value[at] ?? 0) ^ 0x20;
          await store.put(key, value);
        };
        await tamper(path, flip);
        await rejectsWith(openLevelKeyIndex(path), 'CORRUPT');
        await tamper(path, flip);
      }
    }
    const whole = await openLevelKeyIndex(path);
    assert.equal((await whole.getMany(1, [ID]))[0]?.offset, 5);
    await whole.close();
  });

  // One flipped bit in the LevelDB log can silently drop hundreds of keys, each of which could commit a second time.
  test('detects a missing key, and explains how to recover', async () => {
    const path = `${directory}/lost`;
    const index = await openLevelKeyIndex(path);
    const keys = Array.from({ length: 3 }, (_, at) => ({ id: ID.with(0, at), record: { offset: at + 1, content: ID, isVoid: false } }));
    await index.put(1, packKeys(keys.slice(0, 2)), 2);
    await index.put(1, packKeys(keys.slice(2)), 3);
    await index.close();
    await (await openLevelKeyIndex(path)).close();
    await tamper(path, (store) => store.del(Buffer.concat([Buffer.from([0, 1]), ID.with(0, 1)])));
    const error = await rejectsWith(openLevelKeyIndex(path), 'CORRUPT');
    assert.match(error.message, /partition 1 has 2 keys, expected 3.*Remove this directory/);
  });

  // LevelDB drops the rest of a damaged 32 KiB block. If nothing followed that block, the result would be a consistent
  // older state, which replaying the log would complete.
  test('detects a flipped bit in the active LevelDB log file', async () => {
    const path = `${directory}/flipped`;
    const index = await openLevelKeyIndex(path);
    for (let at = 0; at < 600; at++)
      await index.put(
        1,
        packKeys([{ id: ID.with(0, at & 255).with(1, at >> 8), record: { offset: at + 1, content: ID, isVoid: false } }]),
        at + 1,
      );
    const copy = `${directory}/flipped-copy`;
    await cp(path, copy, { recursive: true });
    await index.close();
    const log = join(copy, (await readdir(copy)).find((name) => name.endsWith('.log')) ?? '');
    const bytes = await readFile(log);
    const position = bytes.indexOf(ID.with(0, 50).with(1, 0));
    bytes[position] = (bytes[position] ?? 0) ^ 1;
    await writeFile(log, bytes);
    await rejectsWith(openLevelKeyIndex(copy), 'CORRUPT');
  });

  test('detects a record under another key', async () => {
    const path = `${directory}/moved`;
    const index = await openLevelKeyIndex(path);
    await index.put(1, packKeys([{ id: ID, record: { offset: 5, content: ID, isVoid: false } }]), 5);
    await index.close();
    await tamper(path, async (store) => {
      const value = defined(await store.get(Buffer.concat([Buffer.from([0, 1]), ID])), 'the record');
      await store.put(Buffer.concat([Buffer.from([0, 2]), ID]), value);
    });
    await rejectsWith(openLevelKeyIndex(path), 'CORRUPT');
  });

  test('is rejected if it has a later version', async () => {
    const path = `${directory}/later`;
    await (await openLevelKeyIndex(path)).close();
    await tamper(path, async (store) => {
      // CRC-32 over the key 0,0 and the number 7.
      await store.put(Uint8Array.of(0, 0), Uint8Array.of(7, 0, 0, 0, 0, 0, 0, 0, 111, 97, 79, 233));
    });
    await rejectsWith(openLevelKeyIndex(path), 'VERSION');
  });

  // A copy of the files simulates a kill at that moment: every batch is synced, and records the key count.
  test('discards a load that a kill interrupted at any point', async () => {
    const path = `${directory}/killed`;
    const index = await openLevelKeyIndex(path);
    await index.put(1, packKeys([{ id: ID, record: { offset: 5, content: ID, isVoid: false } }]), 5);
    let copies = 0;
    async function* slowly(): AsyncGenerator<Uint8Array, void, undefined> {
      for (let from = 0; from < 9000; from += 3000) {
        await cp(path, `${path}-${copies++}`, { recursive: true });
        const numbers = Array.from({ length: 3000 }, (_, at) => from + at);
        yield packKeys(
          numbers.map((at) => ({ id: ID.with(0, at >> 8).with(1, at & 255), record: { offset: at + 1, content: ID, isVoid: false } })),
        );
      }
    }
    await index.load(1, slowly(), 9000);
    await index.close();
    assert.equal(copies, 3);
    for (let copy = 0; copy < copies; copy++) {
      const left = await openLevelKeyIndex(`${path}-${copy}`);
      assert.equal(await left.appliedOffset(1), 0);
      const view = await left.all(1);
      assert.deepEqual(await keysOf(view), []);
      await view.close();
      await left.put(1, packKeys([{ id: ID, record: { offset: 5, content: ID, isVoid: false } }]), 5);
      await left.close();
      await (await openLevelKeyIndex(`${path}-${copy}`)).close();
    }
  });

  test('rejects input that it cannot store', async () => {
    const index = await openLevelKeyIndex(`${directory}/bad`);
    const record = { offset: 1, content: ID, isVoid: false };
    await assert.rejects(index.put(1, packKeys([{ id: ID, record }]).subarray(1), 1), /only complete key rows/);
    await assert.rejects(index.put(1, packKeys([{ id: ID, record: { ...record, offset: 0 } }]), 1), /offset of a named key/);
    await assert.rejects(index.put(1, packKeys([]), -1), /applied offset/);
    await assert.rejects(index.put(1, packKeys([{ id: ID, record }]), 0), /applied offset/);
    await index.close();
  });
});
