// Shared helpers for the journal tests: a journal on the crashable in-memory disk, a store that loses unsynced data,
// and disks that count calls, fail or are full.

import assert from 'node:assert/strict';
import type { Disk, DiskFile } from '../../../../consensus/ports/disk.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { settingsOf } from '../../../../log/journal/arguments.ts';
import { JournalError, type JournalErrorCode } from '../../../../log/journal/errors.ts';
import { openJournalOn } from '../../../../log/journal/journal.ts';
import type { Applier, Journal, JournalOptions, JournalTransaction } from '../../../../log/journal/types.ts';
import type { MemoryDisk, Random } from '../../../support/memory-disk.ts';

export const ONE = ['/a'];
export const TWO = ['/a', '/b'];
/** Small enough that a handful of transactions fills a segment. */
export const SMALL = { segmentBytes: 12 * 1024, transactionBytesMax: 4 * 1024, unappliedBytesMax: 1024 * 1024 };

type Given = Partial<Omit<JournalOptions, 'applyPolicy' | 'applier'>>;

/** Opens a journal with the apply policy `none`. */
export function openPlain(disk: Disk, options: Given = {}): Promise<Journal> {
  return open(disk, { directories: ONE, ...SMALL, ...options, applyPolicy: 'none' });
}

export async function open(disk: Disk, options: JournalOptions): Promise<Journal> {
  return await openJournalOn({ disk, newJournalId: () => '00112233445566778899aabbccddeeff' }, settingsOf(options));
}

/** Simulates a process restart on the same disk. */
export function restart(disk: MemoryDisk): MemoryDisk {
  disk.kill();
  disk.restart();
  return disk;
}

/** Commits one transaction of one object. */
export async function commit(journal: Journal, bytes: Uint8Array, key?: string): Promise<number> {
  const id = journal.begin();
  journal.log(id, bytes, key === undefined ? {} : { key });
  return await journal.commit(id);
}

/** Non-zero bytes that identify `number`. */
export function bytesOf(number: number, length = 100): Uint8Array {
  return Uint8Array.from({ length }, (_, at) => 1 + ((number * 31 + at * 7) % 255));
}

export async function unappliedOf(journal: Journal): Promise<JournalTransaction[]> {
  const found: JournalTransaction[] = [];
  for await (const transaction of journal.unapplied()) found.push(transaction);
  return found;
}

/** An application's store: what was applied, and how much of it would survive a crash. */
export class Store implements Applier {
  readonly applied = new Map<number, JournalTransaction>();
  /** The offsets delivered since the last crash, in order. */
  delivered: number[] = [];
  syncs = 0;
  #unsynced = new Set<number>();

  async apply(transaction: JournalTransaction): Promise<void> {
    this.delivered.push(transaction.offset);
    // Copy the objects, because the journal owns the buffers that it delivers.
    const objects = transaction.objects.map(({ key, bytes }) => ({ key, bytes: bytes.slice() }));
    this.applied.set(transaction.offset, { offset: transaction.offset, objects });
    this.#unsynced.add(transaction.offset);
  }

  async sync(): Promise<void> {
    this.syncs++;
    this.#unsynced = new Set();
  }

  /** Simulates a power loss, which discards unsynced data. */
  crash(): void {
    for (const offset of this.#unsynced) this.applied.delete(offset);
    this.#unsynced.clear();
    this.delivered = [];
  }
}

export async function rejectsWith(promise: Promise<unknown>, code: JournalErrorCode): Promise<JournalError> {
  let found: unknown;
  await promise.catch((error: unknown) => {
    found = error;
  });
  assert.ok(found instanceof JournalError, `rejects with ${code}, not ${String(found)}`);
  assert.equal(found.code, code, found.message);
  return found;
}

export function throwsWith(call: () => unknown, code: JournalErrorCode): JournalError {
  try {
    call();
  } catch (error) {
    assert.ok(error instanceof JournalError, String(error));
    assert.equal(error.code, code, error.message);
    return error;
  }
  assert.fail(`throws ${code}`);
}

/** A disk that records its calls, and fails selected ones. */
export class WatchedDisk implements Disk {
  readonly #disk: Disk;
  /** `sync /a/0000000001.journal`, `write …`, `rename …` */
  calls: string[] = [];
  /** Returns the error for a call that should fail. */
  failing: ((call: string) => Error | undefined) | undefined;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  count(pattern: RegExp): number {
    return this.calls.filter((call) => pattern.test(call)).length;
  }

  async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    this.#note(`${options.create ? 'create' : 'open'} ${path}`);
    const file = await this.#disk.open(path, options);
    // A renamed file keeps its handle, so its name is tracked here.
    const named = { name: path };
    this.#names.set(path, named);
    return {
      size: () => file.size(),
      read: async (position, length) => {
        this.#note(`read ${named.name}`);
        return await file.read(position, length);
      },
      write: async (position, parts) => {
        this.#note(`write ${named.name}`);
        await file.write(position, parts);
      },
      sync: async () => {
        this.#note(`sync ${named.name}`);
        await file.sync();
      },
      close: () => file.close(),
    };
  }

  readonly #names = new Map<string, { name: string }>();

  list(directory: string): Promise<string[]> {
    return this.#disk.list(directory);
  }

  makeDirectory(path: string): Promise<void> {
    return this.#disk.makeDirectory(path);
  }

  async rename(from: string, to: string): Promise<void> {
    this.#note(`rename ${from} ${to}`);
    await this.#disk.rename(from, to);
    const named = defined(this.#names.get(from), from);
    named.name = to;
    this.#names.delete(from);
    this.#names.set(to, named);
  }

  async remove(path: string): Promise<void> {
    this.#note(`remove ${path}`);
    await this.#disk.remove(path);
  }

  syncDirectory(path: string): Promise<void> {
    return this.#disk.syncDirectory(path);
  }

  #note(call: string): void {
    this.calls.push(call);
    const error = this.failing?.(call);
    if (error !== undefined) throw error;
  }
}

export function systemError(code: string): Error {
  return Object.assign(new Error(`${code}: injected`), { code });
}

/** Lets all runnable work proceed. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 50; turn++) await new Promise<void>((resolve) => setImmediate(resolve));
}

/** A seeded generator of numbers in [0, 1). */
export function seeded(seed: number): Random {
  let state = (seed * 2_654_435_761 + 1) >>> 0;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    const mixed = Math.imul(state ^ (state >>> 16), 0x45d9f3b);
    return ((mixed ^ (mixed >>> 13)) >>> 0) / 2 ** 32;
  };
}
