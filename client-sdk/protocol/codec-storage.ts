// The codec of the `Storage` message in Describe.
import type { ledgerline } from '#gen/client.js';
import { decodedUint } from './codec-parts.ts';
import type { StorageDescription, WireDamagedRange } from './messages.ts';
import type { ArchiveStatus } from './types/archive.ts';
import { checkUint, checkUint32, WireError } from './wire.ts';

/**
 * The maximum number of damaged ranges that are listed; all are counted. Without this limit, a badly corrupted disk
 * could make Describe too large to send.
 */
export const DAMAGE_MAX = 16;
/** The message of an archive failure can quote the store's response, which must not make Describe too large either. */
const FAILURE_CHARACTERS_MAX = 1_000;

export function storageFields(storage: StorageDescription): ledgerline.client.v1.Storage.$Properties {
  const { claim } = storage;
  return {
    firstIndex: checkUint(storage.firstIndex, 'first_index'),
    logBytes: checkUint(storage.logBytes, 'log_bytes'),
    stateIndex: checkUint(storage.stateIndex, 'state_index'),
    snapshotIndex: checkUint(storage.snapshotIndex, 'snapshot_index'),
    damage: storage.damage.slice(0, DAMAGE_MAX).map(rangeFields),
    damagedRanges: checkUint32(storage.damagedRanges, 'damaged_ranges'),
    repairedRanges: checkUint32(storage.repairedRanges, 'repaired_ranges'),
    ...(claim === undefined ? {} : { claim: { index: checkUint(claim.index, 'claim'), term: checkUint(claim.term, 'claim') } }),
    scrubbedAt: checkUint(storage.scrubbedAt, 'scrubbed_at'),
    scrubbedIndex: checkUint(storage.scrubbedIndex, 'scrubbed_index'),
    diverged: [...storage.diverged],
    freeBytes: checkUint(storage.freeBytes, 'free_bytes'),
    isFull: storage.isFull,
    ...(storage.archive === undefined ? {} : { archive: archiveFields(storage.archive) }),
  };
}

function archiveFields(archive: ArchiveStatus): ledgerline.client.v1.ArchiveProgress.$Properties {
  const { offset, snapshotOffset, failure } = archive;
  return {
    url: archive.url,
    ...(offset === undefined ? {} : { offset: checkUint(offset, 'offset') }),
    // The lag is a difference of clock readings, so it can be fractional, or negative after a clock adjustment.
    lagMs: checkUint(Math.max(0, Math.round(archive.lagMs)), 'lag_ms'),
    ...(snapshotOffset === undefined ? {} : { snapshotOffset: checkUint(snapshotOffset, 'snapshot_offset') }),
    ...(failure === undefined ? {} : { failure: { code: failure.code, message: failure.message.slice(0, FAILURE_CHARACTERS_MAX) } }),
    failures: checkUint(archive.failures, 'failures'),
    uploadedBytes: checkUint(archive.uploadedBytes, 'uploaded_bytes'),
  };
}

function archiveOf(message: ledgerline.client.v1.ArchiveProgress.$Properties): ArchiveStatus {
  const { failure } = message;
  const optional = (value: number | null | undefined, field: string) =>
    value === null || value === undefined ? undefined : decodedUint(value, field);
  return {
    url: message.url ?? '',
    offset: optional(message.offset, 'offset'),
    lagMs: decodedUint(message.lagMs ?? 0, 'lag_ms'),
    snapshotOffset: optional(message.snapshotOffset, 'snapshot_offset'),
    failure: failure ? { code: failure.code ?? '', message: failure.message ?? '' } : undefined,
    failures: decodedUint(message.failures ?? 0, 'failures'),
    uploadedBytes: decodedUint(message.uploadedBytes ?? 0, 'uploaded_bytes'),
  };
}

function rangeFields(range: WireDamagedRange): ledgerline.client.v1.DamagedRange.$Properties {
  const { file, why, lost } = range;
  const location = {
    from: checkUint(range.from, 'from'),
    to: checkUint(range.to, 'to'),
    file,
    position: checkUint(range.position, 'position'),
    why,
  };
  if (lost === undefined) return location;
  const firstOffset = checkUint(lost.firstOffset ?? 0, 'first_offset');
  return {
    ...location,
    lost: { firstOffset, nextOffset: lost.lastOffset === undefined ? 0 : checkUint(lost.lastOffset + 1, 'next_offset') },
  };
}

function lostOf({ firstOffset, nextOffset }: ledgerline.client.v1.LostTransactions.$Properties): NonNullable<WireDamagedRange['lost']> {
  const first = decodedUint(firstOffset ?? 0, 'first_offset');
  const next = decodedUint(nextOffset ?? 0, 'next_offset');
  return { firstOffset: first === 0 ? undefined : first, lastOffset: next === 0 ? undefined : next - 1 };
}

export function storageOf(message: ledgerline.client.v1.Storage.$Properties | null | undefined): StorageDescription {
  if (!message) throw new WireError('the description of a partition has no storage field');
  const { claim } = message;
  return {
    firstIndex: decodedUint(message.firstIndex ?? 0, 'first_index'),
    logBytes: decodedUint(message.logBytes ?? 0, 'log_bytes'),
    stateIndex: decodedUint(message.stateIndex ?? 0, 'state_index'),
    snapshotIndex: decodedUint(message.snapshotIndex ?? 0, 'snapshot_index'),
    damage: (message.damage ?? []).map((range) => ({
      from: decodedUint(range.from ?? 0, 'from'),
      to: decodedUint(range.to ?? 0, 'to'),
      file: range.file ?? '',
      position: decodedUint(range.position ?? 0, 'position'),
      why: range.why ?? '',
      ...(range.lost ? { lost: lostOf(range.lost) } : {}),
    })),
    damagedRanges: message.damagedRanges ?? 0,
    repairedRanges: message.repairedRanges ?? 0,
    claim: claim ? { index: decodedUint(claim.index ?? 0, 'claim'), term: decodedUint(claim.term ?? 0, 'claim') } : undefined,
    scrubbedAt: decodedUint(message.scrubbedAt ?? 0, 'scrubbed_at'),
    scrubbedIndex: decodedUint(message.scrubbedIndex ?? 0, 'scrubbed_index'),
    diverged: message.diverged ?? [],
    freeBytes: decodedUint(message.freeBytes ?? 0, 'free_bytes'),
    isFull: message.isFull ?? false,
    ...(message.archive ? { archive: archiveOf(message.archive) } : {}),
  };
}
