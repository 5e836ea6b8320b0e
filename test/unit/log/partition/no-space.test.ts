// A full disk at any append. In these random histories, some appends run out of space after a partial write. Each is
// then retried, abandoned for another append, or interrupted by a crash.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import { NoSpaceError } from '../../../../consensus/ports/errors.ts';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import {
  assertSameEntries,
  entriesAfter,
  INCARNATION,
  isSameEntry,
  NODE,
  ROOT,
  readAll,
  SIZES,
  seeded,
} from '../../../support/log-fixture.ts';
import { MemoryDisk, type Random } from '../../../support/memory-disk.ts';
import { runsOf } from '../../../support/property-runs.ts';

const SEEDS = runsOf(25);
const STEPS = 40;

/** The log of one node across restarts, and its expected contents. */
class FullDiskHistory {
  readonly #random: Random;
  readonly #memory = new MemoryDisk();
  #isFull = false;
  #log: PartitionStorage | undefined;
  #term = 1;
  /** Entries up to this index are never truncated. */
  #committed = 0;
  #entries: readonly Entry[] = [];
  /** Abandoned appends. After a crash, any part of one may follow the entries that preceded it. */
  #attempts: { readonly before: number; readonly entries: readonly Entry[] }[] = [];

  constructor(seed: number) {
    this.#random = seeded(seed);
  }

  async run(): Promise<void> {
    this.#log = await this.#open();
    for (let step = 0; step < STEPS; step++) {
      const what = this.#random();
      if (what < 0.65) await this.#append(this.#log);
      else if (what < 0.75) await this.#compact(this.#log);
      else this.#log = await this.#restart(this.#log);
    }
  }

  #below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  async #append(log: PartitionStorage): Promise<void> {
    const isCutting = this.#random() < 0.2;
    const before = isCutting ? this.#committed + this.#below(this.#entries.length - this.#committed + 1) : this.#entries.length;
    if (isCutting) await log.saveHardState({ term: ++this.#term, votedFor: undefined });
    const sizes = Array.from({ length: 1 + this.#below(4) }, () => this.#below(this.#random() < 0.2 ? 6000 : 900));
    const kept = this.#entries.slice(0, before);
    const entries = [...kept, ...entriesAfter(kept.at(-1), { term: this.#term, sizes })];
    for (;;) {
      this.#isFull = this.#random() < 0.4;
      try {
        await log.append(entries.slice(before));
        this.#entries = entries;
        this.#attempts = [];
        break;
      } catch (error) {
        if (!(error instanceof NoSpaceError)) throw error;
        this.#attempts.push({ before, entries });
        if (this.#random() < 0.3) break;
      }
    }
    this.#isFull = false;
    // The entries that it would have replaced may already be truncated.
    if (log.lastIndex < this.#entries.length) this.#entries = kept;
    assertSameEntries(await readAll(log), this.#entries.slice(log.base.index));
  }

  async #compact(log: PartitionStorage): Promise<void> {
    this.#committed += this.#below(this.#entries.length - this.#committed + 1);
    await log.compact(this.#committed);
  }

  async #restart(log: PartitionStorage): Promise<PartitionStorage> {
    if (this.#random() < 0.4) await log.close();
    if (this.#random() < 0.5) this.#memory.cutPower(this.#random);
    this.#memory.kill();
    this.#memory.restart();
    const next = await this.#open();
    assert.deepEqual(next.damage, []);
    const found = await readAll(next);
    const length = next.base.index + found.length;
    const isThere = (entries: readonly Entry[]) => found.every((entry, at) => isSameEntry(entry, entries[next.base.index + at] ?? entry));
    const attempt = this.#attempts.find(({ before, entries }) => length >= before && length <= entries.length && isThere(entries));
    if (attempt === undefined) assertSameEntries(found, this.#entries.slice(next.base.index));
    else this.#entries = attempt.entries.slice(0, length);
    // If one attempt overwrote another, the last write may be unclear. Otherwise there must be no claim.
    if (this.#attempts.length < 2) assert.equal(next.claim, undefined);
    else if (next.claim !== undefined) await next.dropClaim();
    this.#attempts = [];
    return next;
  }

  async #open(): Promise<PartitionStorage> {
    const directory = await openDataDirectory({
      disk: this.#disk(),
      path: ROOT,
      nodeId: NODE,
      newIncarnation: () => INCARNATION,
      ...SIZES,
    });
    return directory.openPartition(1);
  }

  /** While this disk is full, a log write leaves an arbitrary part of its data. */
  #disk(): Disk {
    const disk = this.#memory.mount();
    return {
      ...disk,
      open: async (path, options) => {
        const file = await disk.open(path, options);
        return {
          size: () => file.size(),
          read: (position, length) => file.read(position, length),
          sync: () => file.sync(),
          close: () => file.close(),
          write: async (position, parts) => {
            if (!this.#isFull || !path.includes('.segment')) return file.write(position, parts);
            const bytes = Buffer.concat(parts);
            const written = this.#random() < 0.2 ? bytes.length : this.#below(bytes.length);
            if (written > 0) await file.write(position, [bytes.subarray(0, written)]);
            throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
          },
        };
      },
    };
  }
}

test('an out-of-space append, retried or abandoned, loses no entry and revives no superseded entry', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    await new FullDiskHistory(seed).run().catch((error: unknown) => {
      throw new Error(`seed ${seed}`, { cause: error });
    });
  }
});
