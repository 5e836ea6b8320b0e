// How opening handles damage. A torn end is truncated and reported. Damage to data that was durable fails with its
// location. Lost, swapped and foreign directories are detected.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import { ZERO_DIGEST } from '../../../../consensus/vocabulary/types.ts';
import { JournalError } from '../../../../log/journal/errors.ts';
import { encodeJournalHeader, JOURNAL_HEADER_BYTES, journalEnd } from '../../../../log/journal/segment-header.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { sized } from '../../../support/property-runs.ts';
import {
  bytesOf,
  commit,
  ONE,
  openPlain,
  rejectsWith,
  restart,
  SMALL,
  settle,
  systemError,
  TWO,
  throwsWith,
  unappliedOf,
  WatchedDisk,
} from './support.ts';

const FIRST = '/a/0000000001.journal';
const ID = '00112233445566778899aabbccddeeff';

/** A closed journal with `count` transactions of `length` bytes. */
async function filled(count: number, length = 100, directories = ONE): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const journal = await openPlain(disk, { directories });
  for (let number = 1; number <= count; number++) await commit(journal, bytesOf(number, length));
  await journal.close();
  return restart(disk);
}

function change(disk: MemoryDisk, path: string, edit: (bytes: Uint8Array) => void): void {
  const bytes = disk.file(path).cache.slice();
  edit(bytes);
  disk.file(path).replace(bytes);
}

async function countOf(disk: Disk, options = {}): Promise<number> {
  return (await unappliedOf(await openPlain(disk, options))).length;
}

/** Each write takes 320 bytes. Writes are numbered from 1. */
const WRITE_BYTES = 320;
const writeAt = (number: number): number => JOURNAL_HEADER_BYTES + (number - 1) * WRITE_BYTES;

test('an empty journal, and one that was only opened, hold nothing', async () => {
  const disk = new MemoryDisk();
  for (let start = 0; start < 3; start++) {
    const journal = await openPlain(restart(disk));
    assert.equal(journal.recovery.committedOffset, 0);
    assert.deepEqual(await unappliedOf(journal), []);
  }
});

test('every torn last write is truncated and reported, and all earlier writes are kept', async () => {
  const whole = await filled(3);
  for (let from = 1; from < WRITE_BYTES - 1; from += sized({ quick: 7, full: 1 })) {
    const disk = whole.clone();
    change(disk, FIRST, (bytes) => bytes.fill(0, writeAt(3) + from));
    const journal = await openPlain(disk);
    assert.equal(journal.recovery.committedOffset, 2, `cut at byte ${from}`);
    const { cutAt, cutBytes } = journal.recovery;
    assert.deepEqual(cutAt, { file: FIRST, position: writeAt(3), why: 'torn' });
    assert.ok(cutBytes >= 1 && cutBytes <= from);
    assert.equal(await commit(journal, bytesOf(4)), 3);
    const again = await openPlain(restart(disk));
    assert.equal(again.recovery.cutBytes, 0, 'reported once');
    assert.deepEqual(
      (await unappliedOf(again)).map(({ objects }) => objects[0]?.bytes),
      [bytesOf(1), bytesOf(2), bytesOf(4)],
    );
  }
});

test('a write whose first sector is missing is truncated', async () => {
  const disk = await filled(1, 2000);
  change(disk, FIRST, (bytes) => bytes.fill(0, JOURNAL_HEADER_BYTES, JOURNAL_HEADER_BYTES + 512));
  assert.equal((await openPlain(disk)).recovery.cutAt?.position, JOURNAL_HEADER_BYTES);
});

test('any flipped bit before the last write fails the open with file, byte and offset, and nothing is modified', async () => {
  const whole = await filled(4, 20);
  for (let at = JOURNAL_HEADER_BYTES; at < JOURNAL_HEADER_BYTES + 256 - 16; at++) {
    const disk = whole.clone();
    change(disk, FIRST, (bytes) => {
      bytes[at] = (bytes[at] ?? 0) ^ (1 << (at % 8));
    });
    const before = disk.file(FIRST).cache.slice();
    const found = await openPlain(disk).catch((error: unknown) => error);
    if (!JournalError.is(found)) {
      // The padding between a frame and the end mark holds no data and has no checksum.
      assert.ok(at >= JOURNAL_HEADER_BYTES + 64 + 96 + 30, `byte ${at} is data`);
      continue;
    }
    assert.equal(found.code, 'CORRUPT', found.message);
    assert.equal(found.file, FIRST);
    assert.ok(found.position !== undefined && found.position <= at && at < found.position + 256);
    assert.equal(found.offset, 1);
    assert.deepEqual(disk.file(FIRST).cache, before);
  }
});

test('a flipped bit in the last write is unclear unless it looks like a torn write, and is truncated only on request', async () => {
  const whole = await filled(2, 200);
  let unclear = 0;
  const at = JOURNAL_HEADER_BYTES + 384;
  for (let byte = at; byte < at + 384 - 1; byte += 3) {
    const disk = whole.clone();
    change(disk, FIRST, (bytes) => {
      bytes[byte] = (bytes[byte] ?? 0) ^ 0x10;
    });
    const found = await openPlain(disk.clone()).catch((error: unknown) => error);
    if (!JournalError.is(found)) continue;
    assert.equal(found.code, 'UNCLEAR');
    unclear++;
    const journal = await openPlain(disk, { onUnclear: 'cut' });
    assert.equal(journal.recovery.committedOffset, 1);
    assert.equal(journal.recovery.cutAt?.why, 'unclear');
    assert.equal(await countOf(restart(disk)), 1);
  }
  assert.ok(unclear > 100, `${unclear} were unclear`);
});

test('a damaged or missing segment in the middle fails the open', async () => {
  const whole = await filled(6, 3500, TWO);
  const middle = '/a/0000000002.journal';
  const cases: [string, (disk: MemoryDisk) => void][] = [
    ['missing', (disk) => disk.plant(middle, undefined)],
    ['last write gone', (disk) => change(disk, middle, (bytes) => bytes.fill(0, JOURNAL_HEADER_BYTES + 3712))],
    ['emptied', (disk) => change(disk, middle, (bytes) => bytes.fill(0, JOURNAL_HEADER_BYTES))],
    ['shorter', (disk) => disk.plant(middle, disk.file(middle).cache.slice(0, -1))],
    ['header flipped', (disk) => change(disk, middle, (bytes) => bytes.fill(1, 100, 101))],
    ['another in its place', (disk) => disk.plant(middle, disk.file('/b/0000000001.journal').cache)],
    [
      'in the wrong directory',
      (disk) => {
        disk.plant('/b/0000000002.journal', disk.file(middle).cache);
        disk.plant(middle, undefined);
      },
    ],
    ['newest missing', (disk) => disk.plant('/b/0000000003.journal', undefined)],
    ['one too many', (disk) => disk.plant('/b/0000000005.journal', disk.file('/b/0000000003.journal').cache)],
  ];
  assert.equal(await countOf(whole.clone(), { directories: TWO }), 6);
  for (const [what, edit] of cases) {
    const disk = whole.clone();
    edit(disk);
    const error = await openPlain(disk, { directories: TWO }).catch((found: unknown) => found);
    assert.ok(JournalError.is(error), what);
    assert.equal(error.code, 'CORRUPT', `${what}: ${error.message}`);
    assert.ok(error.file !== undefined);
  }
});

test('one damaged copy of the state is repaired, and two fail the open', async () => {
  const disk = await filled(2);
  for (const copy of [0, 4096]) {
    change(disk, '/a/journal-state', (bytes) => bytes.fill(7, copy + 48, copy + 56));
    assert.equal(await countOf(restart(disk)), 2);
  }
  change(restart(disk), '/a/journal-state', (bytes) => {
    bytes.fill(7, 48, 56);
    bytes.fill(7, 4096 + 48, 4096 + 56);
  });
  await rejectsWith(openPlain(disk), 'CORRUPT');
});

test('a lost, empty, swapped, foreign or omitted directory is detected', async () => {
  const whole = await filled(5, 3500, TWO);
  const emptied = async (directory: string): Promise<MemoryDisk> => {
    const disk = whole.clone();
    for (const name of await disk.list(directory)) disk.plant(`${directory}/${name}`, undefined);
    return disk;
  };
  await rejectsWith(openPlain(await emptied('/a'), { directories: TWO }), 'CORRUPT');
  await rejectsWith(openPlain(await emptied('/b'), { directories: TWO }), 'CORRUPT');
  await rejectsWith(openPlain(whole.clone(), { directories: ['/b', '/a'] }), 'WRONG_DIRECTORIES');
  await rejectsWith(openPlain(whole.clone(), { directories: ['/a'] }), 'WRONG_DIRECTORIES');
  await rejectsWith(openPlain(whole.clone(), { directories: ['/a', '/b', '/c'] }), 'WRONG_DIRECTORIES');
  await rejectsWith(openPlain(whole.clone(), { directories: ['/a', '/c'] }), 'CORRUPT');
  const foreign = whole.clone();
  foreign.plant('/b/notes.txt', bytesOf(1));
  assert.equal((await rejectsWith(openPlain(foreign, { directories: TWO }), 'FOREIGN_FILE')).file, '/b/notes.txt');
  await foreign.remove('/b/notes.txt');
  assert.equal(await countOf(foreign, { directories: TWO }), 5);
  const unfinished = whole.clone();
  for (const name of ['spare-7.tmp', 'journal.tmp']) unfinished.plant(`/b/${name}`, bytesOf(1));
  assert.equal(await countOf(unfinished, { directories: TWO }), 5);
  const damaged = whole.clone();
  change(damaged, '/b/journal', (bytes) => bytes.fill(0x31, 25, 26));
  await rejectsWith(openPlain(damaged, { directories: TWO }), 'CORRUPT');
  const lost = whole.clone();
  lost.plant('/a/journal-state', undefined);
  await rejectsWith(openPlain(lost, { directories: TWO }), 'CORRUPT');
});

test('an unmounted first directory is detected even if the others hold no segment', async () => {
  const disk = new MemoryDisk();
  const journal = await openPlain(disk, { directories: TWO });
  for (let number = 1; number <= 4; number++) await commit(journal, bytesOf(number, 3500));
  journal.applied(4);
  await journal.close();
  restart(disk);
  for (const directory of TWO) {
    for (const name of await disk.list(directory)) if (name.endsWith('.journal')) disk.plant(`${directory}/${name}`, undefined);
  }
  for (const name of ['journal', 'journal-state']) disk.plant(`/a/${name}`, undefined);
  await rejectsWith(openPlain(disk, { directories: TWO }), 'CORRUPT');
});

test('a segment of a later version fails with VERSION, not CORRUPT', async () => {
  const disk = await filled(1);
  const header = { journalId: ID, sequence: 1, capacity: SMALL.segmentBytes, reason: 'first', start: journalEnd(0, ZERO_DIGEST) } as const;
  const block = encodeJournalHeader(header);
  assert.deepEqual(disk.file(FIRST).cache.slice(0, JOURNAL_HEADER_BYTES), block, 'this is what it holds');
  const { crc32 } = await import('node:zlib');
  change(disk, FIRST, (bytes) => {
    bytes[12] = 2;
    new DataView(bytes.buffer).setUint32(8, crc32(bytes.subarray(12, 512)), true);
  });
  await rejectsWith(openPlain(disk), 'VERSION');
});

test('a state whose applied offset is beyond the log fails the open', async () => {
  const disk = await filled(3);
  const journal = await openPlain(disk);
  journal.applied(3);
  await journal.close();
  change(restart(disk), FIRST, (bytes) => bytes.fill(0, writeAt(3)));
  await rejectsWith(openPlain(disk), 'CORRUPT');
});

test('a file system error is reported as IO, with its cause', async () => {
  const disk = await filled(1);
  disk.failNextRead = 'ENODEV';
  const error = await rejectsWith(openPlain(disk), 'IO');
  assert.equal((error.cause as { code?: unknown }).code, 'ENODEV');
  assert.equal(await countOf(disk), 1);
});

test('data that is only in the page cache after a failed fsync is made durable before it is relied on', async () => {
  const disk = await filled(1);
  const journal = await openPlain(disk);
  await new Promise<void>((resolve) => setImmediate(resolve));
  disk.failNextSync = true;
  assert.equal((await rejectsWith(commit(journal, bytesOf(2)), 'FAILED')).outcome, 'unknown');
  // The fsync failed and left the pages marked clean, as Linux does. The next process can read them, but a power cut
  // loses them.
  const lost = restart(disk).clone();
  assert.equal((await openPlain(disk)).recovery.committedOffset, 2);
  disk.cutPower(() => 0.99);
  assert.equal(await countOf(restart(disk)), 2, 'it was found, so it stays');
  lost.cutPower(() => 0.99);
  assert.ok((await countOf(restart(lost))) >= 1);
});

test('a failed fsync of the state, a header or a directory stops this process, and the next one recovers', async () => {
  for (const failing of [/^sync .*journal-state/, /^write .*journal-state/, /^rename .*spare/, /^sync .*spare/]) {
    const disk = new MemoryDisk();
    const watched = new WatchedDisk(disk);
    const journal = await openPlain(watched);
    await settle();
    let acknowledged = 0;
    watched.failing = (call) => (failing.test(call) ? systemError('EIO') : undefined);
    for (let number = 1; number <= 5; number++) {
      await commit(journal, bytesOf(number, 3500)).then(
        (offset) => {
          acknowledged = offset;
        },
        (error: unknown) => assert.ok(JournalError.is(error) && error.code === 'FAILED' && error.outcome === 'none'),
      );
    }
    assert.equal(acknowledged, 2, 'the rest needs another segment');
    throwsWith(() => journal.begin(), 'FAILED');
    disk.cutPower(() => 0.99);
    assert.equal(await countOf(restart(disk)), 2);
  }
});

// A process is killed between the write and the fsync of one copy. If the next start wrote the other copy while the
// first is only in the page cache, a power cut could corrupt both.
test('startup never has unsynced writes to both copies of the state', async () => {
  const disk = await filled(2);
  const watched = new WatchedDisk(restart(disk));
  await (await openPlain(watched)).close();
  const calls = watched.calls.filter((call) => /^(sync|write) \/a\/journal-state$/.test(call)).map((call) => call.split(' ')[0]);
  assert.deepEqual(calls.slice(0, 5), ['sync', 'write', 'sync', 'write', 'sync']);
});

test('an unreadable copy of the state counts as damaged', async () => {
  const watched = new WatchedDisk(restart(await filled(2)));
  let failures = 0;
  // The read of the whole file fails, and then the read of its first block.
  watched.failing = (call) => (call === 'read /a/journal-state' && failures++ < 2 ? systemError('EIO') : undefined);
  assert.equal(await countOf(watched), 2);
  assert.equal(failures, 3);
});
