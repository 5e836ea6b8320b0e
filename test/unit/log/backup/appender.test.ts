// The appender writes one buffer while it fills the next, and must still report every failure.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BACKUP_WRITE_ENTRIES } from '../../../../consensus/vocabulary/limits.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { EntryAppender } from '../../../../log/backup/appender.ts';
import { assertSameEntries, entriesAfter, openLog, readAll, reopen, seeded } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const ENTRIES = entriesAfter(undefined, { term: 3, sizes: new Array<number>(2 * BACKUP_WRITE_ENTRIES + 1).fill(5) });

async function append(appender: EntryAppender, entries: readonly Entry[]): Promise<void> {
  for (const entry of entries) await appender.add(entry);
  await appender.flush();
}

for (const count of [BACKUP_WRITE_ENTRIES, ENTRIES.length]) {
  test(`${count} entries survive a power loss after the flush`, async () => {
    const disk = new MemoryDisk();
    await append(await EntryAppender.open(await openLog(disk)), ENTRIES.slice(0, count));
    disk.cutPower(seeded(1));
    assertSameEntries(await readAll(await reopen(disk)), ENTRIES.slice(0, count));
  });

  test(`a full disk fails the append of ${count} entries, and every later flush`, async () => {
    const disk = new MemoryDisk();
    const log = await openLog(disk);
    await log.saveHardState({ term: 3, votedFor: undefined });
    const appender = await EntryAppender.open(log);
    disk.failNextWrite = 'ENOSPC';
    await assert.rejects(append(appender, ENTRIES.slice(0, count)), { name: 'NoSpaceError' });
    await assert.rejects(appender.flush(), { name: 'NoSpaceError' });
    assert.equal(log.lastIndex, 0);
  });
}
