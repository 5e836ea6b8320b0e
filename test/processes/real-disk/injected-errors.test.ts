// The log on a real file system with failures injected by strace. The process exits at the first failure, and the next
// start finds every acknowledged change on disk, not only in the page cache. `make power-cuts` injects failures at many
// more calls.
import assert from 'node:assert/strict';
import { cp, open, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { hasCode } from '../../../log/format/errors.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, temporaryDirectory } from '../../support/processes.ts';
import { ENDED_BY_DISK, ENDED_BY_REPORT } from './exit-codes.ts';
import { LoopDisk } from './loop-disk.ts';
import { type Ended, LogProcess, type RunOptions, type Site, siteIn, siteOf } from './processes.ts';

const IS_LONG = process.env.LEDGERLINE_POWER_CUTS !== undefined;
/** The ordinals of the calls that fail, during startup and during normal operation. */
const CALLS = IS_LONG ? Array.from({ length: 60 }, (_, at) => at + 1) : [3, 19];
/** The number of changes before any fault is injected. */
const CHANGES_BEFORE = 5;
const CHANGES = 500;
/** Covers the header of a log write and most of its first frame header. */
const DROPPED_BYTES = 150;
const BALLAST_BYTES = 1024 * 1024;
/** Free space on the nearly full disk: a few segments of this test. */
const LEFT_BYTES = 200 * 1024;

/** Writes a file until the disk is full; returns its size. */
async function fill(path: string): Promise<number> {
  const file = await open(path, 'wx');
  try {
    for (;;) await file.write(Buffer.alloc(BALLAST_BYTES, 1));
  } catch (error) {
    if (!hasCode(error, 'ENOSPC')) throw error;
    return (await file.stat()).size;
  } finally {
    await file.close();
  }
}

async function endsWell(site: Site, changes = 0): Promise<void> {
  const { code, stderr } = await new LogProcess(site, { changes, seed: 7 }).ended;
  assert.equal(code, 0, stderr);
}

/** The data of a fault-free run. It is created once, and each test works on a copy. */
let begun: Promise<Site> | undefined;
const cleanups = new Cleanups();
after(() => cleanups.run());

async function begin(site: Site): Promise<void> {
  begun ??= temporaryDirectory(cleanups).then(async (folder) => {
    const first = siteIn(folder, 'begun');
    await endsWell(first, CHANGES_BEFORE);
    return first;
  });
  const { data, notes } = await begun;
  await cp(data, site.data, { recursive: true });
  await cp(notes, site.notes);
}

/** Resumes the workload with this fault. */
async function workWith(site: Site, options: Pick<RunOptions, 'inject' | 'seed'>): Promise<Ended> {
  await begin(site);
  return new LogProcess(site, { ...options, changes: CHANGES }).ended;
}

describe('a failed system call', () => {
  const skip = needs('strace');
  const failures = [
    'fdatasync:error=EIO',
    'fsync:error=EIO',
    'pwrite64,pwritev:error=EIO',
    'pwrite64,pwritev:error=ENOSPC',
    'rename:error=EIO',
  ] as const;
  for (const failure of failures) {
    test(`${failure}: terminates the process, and loses no acknowledged change`, { skip }, async (context) => {
      const folder = await temporaryDirectory(context);
      for (const call of CALLS) {
        const site = siteIn(folder, `data-${call}`);
        const { code, stderr } = await workWith(site, { inject: `${failure}:when=${call}`, seed: call });
        assert.equal(code, ENDED_BY_DISK, `call ${call}: ${stderr}`);
        await endsWell(site, CHANGES_BEFORE);
      }
    });
  }

  test('a kill right before a write or an fdatasync loses no acknowledged change', { skip }, async (context) => {
    const folder = await temporaryDirectory(context);
    for (const call of CALLS) {
      const site = siteIn(folder, `data-${call}`);
      const { signal } = await workWith(site, { inject: `pwrite64,pwritev,fdatasync:signal=SIGKILL:when=${call}`, seed: call });
      assert.equal(signal, 'SIGKILL', `call ${call}`);
      await endsWell(site, CHANGES_BEFORE);
    }
  });

  test('a write whose first bytes the disk drops is never treated as valid', { skip }, async (context) => {
    const folder = await temporaryDirectory(context);
    const outcomes: number[] = [];
    for (const call of IS_LONG ? CALLS : [14, 15, 16, 17, 18, 19, 20, 21]) {
      const site = siteIn(folder, `data-${call}`);
      await begin(site);
      await new LogProcess(site, { inject: `pwrite64,pwritev:retval=${DROPPED_BYTES}:when=${call}`, seed: call, changes: 12 }).ended;
      const { code, stderr } = await new LogProcess(site).ended;
      // The dropped bytes may be zeros, or one of the two copies of the hard state.
      assert.ok(code === 0 || code === ENDED_BY_REPORT, `call ${call}: ${stderr}`);
      outcomes.push(code);
      if (!IS_LONG && code === ENDED_BY_REPORT) break;
    }
    assert.ok(outcomes.includes(ENDED_BY_REPORT), 'some of them hit entries');
  });
});

describe('data that is only in the page cache', () => {
  const skip = needs('ext4 on a loop device', 'strace');

  test('is rewritten after a failed fdatasync, so a power cut after the next start loses nothing', {
    skip,
  }, async (context) => {
    const disk = await LoopDisk.make('ext4');
    context.after(() => disk.remove());
    for (const call of IS_LONG ? CALLS : [10, 16]) {
      const site = siteOf(disk, `data-${call}`);
      // strace can only fail data that is already in the page cache if the write and its fdatasync are separate calls.
      const inject = `fdatasync:error=EIO:when=${call}`;
      // The data must be written in place to survive a power cut. A copy would be only in the page cache.
      await endsWell(site, CHANGES_BEFORE);
      const { code, stderr } = await new LogProcess(site, { inject, seed: call, sync: 'apart', changes: CHANGES }).ended;
      assert.equal(code, ENDED_BY_DISK, stderr);
      await endsWell(site);
      await (await disk.powerCutter()).cut();
      await disk.remount();
      await endsWell(site, CHANGES_BEFORE);
    }
  });
});

describe('a full disk', () => {
  const skip = needs('ext4 on a loop device');

  test('terminates the process without losing an acknowledged change, and work resumes once space is freed', { skip }, async (context) => {
    const disk = await LoopDisk.make('ext4');
    context.after(() => disk.remove());
    const site = siteOf(disk, 'data');
    await endsWell(site, CHANGES_BEFORE);
    const ballast = join(disk.path, 'ballast');
    await truncate(ballast, (await fill(ballast)) - LEFT_BYTES);
    const { code, stderr } = await new LogProcess(site, { changes: CHANGES, seed: 3 }).ended;
    assert.equal(code, ENDED_BY_DISK, stderr);
    assert.match(stderr, /ENOSPC/);
    await rm(ballast);
    await endsWell(site, CHANGES_BEFORE);
  });
});
