// Fixtures for the tests of the log: consecutive entries, and a data directory on the in-memory disk.

import assert from 'node:assert/strict';
import { encodeMembership, genesisMembership } from '../../consensus/ports/membership.ts';
import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import { type Entry, type EntryBody, type EntryType, type LogBase, type NodeId, ZERO_DIGEST } from '../../consensus/vocabulary/types.ts';
import { type DataDirectory, openDataDirectory } from '../../log/data-directory.ts';
import { chainDigest } from '../../log/format/chain-digest.ts';
import { LogError, type LogErrorCode } from '../../log/format/errors.ts';
import { SEGMENT_HEADER_BYTES } from '../../log/format/segment-header.ts';
import { encodeWrite } from '../../log/format/write-unit.ts';
import { CrashError, MemoryDisk, type Random } from './memory-disk.ts';

export const ROOT = '/data';
export const PARTITION = `${ROOT}/partition-0001`;
export const NODE = 'n1' as NodeId;
export const INCARNATION = '00112233445566778899aabbccddeeff';
/** Small enough that a handful of entries fills a segment. */
export const SIZES = { firstSegmentBytes: 8 * 1024, segmentBytes: 12 * 1024 };

/** Opens a data directory on `disk`. */
export function openData(disk: MemoryDisk, nodeId: NodeId = NODE): Promise<DataDirectory> {
  return openDataDirectory({ disk: disk.mount(), path: ROOT, nodeId, newIncarnation: () => INCARNATION, ...SIZES });
}

/** Opens partition 1 on `disk`. */
export async function openLog(disk: MemoryDisk): Promise<PartitionStorage> {
  return (await openData(disk)).openPartition(1);
}

/** Simulates a process restart on the same disk. */
export function reopen(disk: MemoryDisk): Promise<PartitionStorage> {
  disk.kill();
  disk.restart();
  return openLog(disk);
}

/** Creates the entry after `previous`. `type` defaults to a batch, or to a no-op if the payload is empty. */
export function entryAfter(
  previous: Entry | undefined,
  options: { readonly term: number; readonly payload: Uint8Array; readonly type?: EntryType },
): Entry {
  const { term, payload, type = payload.length === 0 ? 'no-op' : 'batch' } = options;
  const index = (previous?.index ?? 0) + 1;
  const body: EntryBody = {
    term,
    type,
    timestamp: 1_700_000_000_000 + index,
    firstOffset: previous === undefined ? 1 : previous.firstOffset + previous.count,
    count: type === 'batch' ? 1 + (payload.length % 3) : 0,
    payload,
  };
  const previousDigest = previous?.digest ?? ZERO_DIGEST;
  return { index, ...body, previousDigest, digest: chainDigest(previousDigest, index, body) };
}

/** Payload of a membership entry of `cluster`, whose only voter is `voter`. */
export function membershipPayload(cluster: string, voter = NODE): Uint8Array {
  const member = { id: voter, incarnation: INCARNATION, peerAddress: 'host:1', clientAddress: 'host:2' };
  return encodeMembership(genesisMembership({ members: [member] }, 1), cluster);
}

/** A membership entry after `previous`. */
export function membershipAfter(previous: Entry | undefined, term: number): Entry {
  return entryAfter(previous, { term, payload: membershipPayload('c1'.repeat(32)), type: 'membership' });
}

/**
 * Creates entries with these payload sizes after `previous`. Payload bytes are never zero. Entries of size
 * `membershipOf` are membership entries.
 */
export function entriesAfter(
  previous: Entry | undefined,
  options: { readonly term: number; readonly sizes: readonly number[]; readonly membershipOf?: number },
): Entry[] {
  const { term, sizes, membershipOf } = options;
  const entries: Entry[] = [];
  let last = previous;
  for (const size of sizes) {
    const payload = new Uint8Array(size);
    for (let at = 0; at < size; at++) payload[at] = 1 + ((at * 7 + size + (last?.index ?? 0)) % 255);
    last = entryAfter(last, { term, payload, ...(size === membershipOf ? { type: 'membership' } : {}) });
    entries.push(last);
  }
  return entries;
}

/** Reads all entries after the base, and asserts that `log.memberships` lists exactly the membership entries. */
export async function readAll(log: PartitionStorage): Promise<Entry[]> {
  const entries: Entry[] = [];
  while (log.base.index + entries.length < log.lastIndex) {
    const from = log.base.index + entries.length + 1;
    const read = await log.read({ from, to: log.lastIndex, bytesMax: 4096 });
    assert.ok(read.length > 0, 'a read makes progress');
    entries.push(...read);
  }
  const memberships = entries.filter(({ type }) => type === 'membership').map(({ index }) => index);
  assert.deepEqual(log.memberships, memberships, 'the membership entries');
  return entries;
}

/** Asserts that two lists of entries are equal byte for byte, cheaply. */
export function assertSameEntries(actual: readonly Entry[], expected: readonly Entry[]): void {
  assert.equal(actual.length, expected.length, 'number of entries');
  for (const [at, entry] of expected.entries()) assert.ok(isSameEntry(actual[at], entry), `entry ${entry.index} equals the appended one`);
}

export function isSameEntry(actual: Entry | undefined, expected: Entry): boolean {
  return (
    actual !== undefined &&
    actual.index === expected.index &&
    actual.term === expected.term &&
    actual.type === expected.type &&
    actual.timestamp === expected.timestamp &&
    actual.firstOffset === expected.firstOffset &&
    actual.count === expected.count &&
    Buffer.compare(actual.payload, expected.payload) === 0 &&
    Buffer.compare(actual.previousDigest, expected.previousDigest) === 0 &&
    Buffer.compare(actual.digest, expected.digest) === 0
  );
}

/** Asserts that the promise rejects with this code, and returns the error. */
export async function rejectsWith(promise: Promise<unknown>, code: LogErrorCode): Promise<LogError> {
  try {
    await promise;
  } catch (error) {
    assert.ok(error instanceof LogError, `a LogError, not ${String(error)}`);
    assert.equal(error.code, code, error.message);
    return error;
  }
  return assert.fail(`nothing failed; expected ${code}`);
}

/** A small seeded generator (mulberry32). */
export function seeded(seed: number): Random {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** The first segment of partition 1. */
export const FIRST_SEGMENT = `${PARTITION}/0000000000000001-00000001.segment`;

/** The byte positions of consecutive appends from the start of a segment. */
export function layoutOf(
  appends: readonly (readonly Entry[])[],
): { readonly position: number; readonly end: number; readonly frames: readonly number[] }[] {
  let position = SEGMENT_HEADER_BYTES;
  return appends.map((entries) => {
    const { bytes, framePositions } = encodeWrite(entries, { seed: 0, position });
    position += bytes;
    return { position: position - bytes, end: position, frames: framePositions };
  });
}

/** Returns a disk on which a process wrote these appends and was then killed. */
export async function diskWith(appends: readonly (readonly Entry[])[]): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const log = await openLog(disk);
  await log.saveHardState({ term: 1, votedFor: NODE });
  for (const entries of appends) await log.append(entries);
  disk.kill();
  disk.restart();
  return disk;
}

/** Changes the content of a file durably. */
export function damage(disk: MemoryDisk, path: string, change: (bytes: Uint8Array) => Uint8Array): void {
  disk.plant(path, change(disk.file(path).cache.slice()));
}

/** The log base after `entry`, as a snapshot at that entry records it. */
export function baseAt(entry: Entry): LogBase {
  return { index: entry.index, term: entry.term, nextOffset: entry.firstOffset + entry.count, digest: entry.digest };
}

/** Whether the error was caused by a simulated crash. */
export function isCrash(error: unknown): boolean {
  return error instanceof CrashError || (error instanceof LogError && error.cause instanceof CrashError);
}
