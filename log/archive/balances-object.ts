// Writes and reads stored balances: the counters of all accounts at one position of the log. See FORMAT.md ("Stored
// balances").

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { type AccountCounters, ArchiveUnavailableError, type StoredBalances } from '../../consensus/ports/archive.ts';
import { DIGEST_BYTES, type LogBase } from '../../consensus/vocabulary/types.ts';
import { checksum, getUint64, setUint64, viewOf } from '../format/bytes.ts';
import { objectDamaged } from './archive-errors.ts';
import type { DerivedObjects } from './archive-types.ts';
import { checkHeader, sealHeader } from './derived-objects.ts';

const MAGIC = 'LLARBALS';
const HEADER_AT = { index: 64, bodyBytes: 72, bodyChecksum: 76, digest: 80 } as const;
const HEADER_BYTES = HEADER_AT.digest + DIGEST_BYTES;
const LENGTH_BYTES = 4;
/** A reader holds the compressed body in memory. This is enough for tens of millions of accounts. */
const BODY_BYTES_MAX = 512 * 1024 * 1024;
/** A group has a few hundred accounts. */
const GROUP_BYTES_MAX = 16 * 1024 * 1024;

export interface BalancesObject extends StoredBalances {
  /** The counters include the transactions up to this position. Its term is not recorded. */
  readonly position: LogBase;
  readonly url: string;
  readonly bytes: number;
}

/** Compresses the counters of some accounts, and omits those without postings. */
export function encodeGroup(accounts: readonly AccountCounters[]): Uint8Array {
  const rows = accounts.flatMap(({ id, debits, credits }) => (debits + credits === 0n ? [] : [[id, `${debits}`, `${credits}`]]));
  const group = Buffer.concat([new Uint8Array(LENGTH_BYTES), deflateRawSync(JSON.stringify(rows))]);
  group.writeUInt32LE(group.length - LENGTH_BYTES);
  return group;
}

/** Uploads the results of `encodeGroup`, unless the object exists. Rejects with `ArchiveError`. */
export function createBalances(objects: DerivedObjects, position: LogBase, groups: readonly Uint8Array[]) {
  const body = Buffer.concat(groups);
  const header = new Uint8Array(HEADER_BYTES);
  const view = viewOf(header);
  setUint64(view, HEADER_AT.index, position.index);
  view.setUint32(HEADER_AT.bodyBytes, body.length, true);
  view.setUint32(HEADER_AT.bodyChecksum, checksum(body), true);
  header.set(position.digest, HEADER_AT.digest);
  const offset = position.nextOffset - 1;
  return objects.create(offset, [sealHeader(header, MAGIC, objects.locate(offset)), body]);
}

/** Downloads an object, and verifies its checksums. Rejects with `ArchiveError`. */
export async function readBalances(objects: DerivedObjects, offset: number): Promise<BalancesObject> {
  const location = objects.locate(offset);
  const { url } = location;
  const header = await objects.part(offset, [HEADER_BYTES]);
  if (header === undefined) throw objectDamaged(url, 'it is missing');
  checkHeader(header, MAGIC, location);
  const view = viewOf(header);
  const index = getUint64(view, HEADER_AT.index);
  const bytes = view.getUint32(HEADER_AT.bodyBytes, true);
  if (!Number.isSafeInteger(index) || index === 0 || bytes > BODY_BYTES_MAX) throw objectDamaged(url, 'its header is inconsistent');
  const body = await objects.part(offset, [HEADER_BYTES, bytes]);
  if (body === undefined || checksum(body) !== view.getUint32(HEADER_AT.bodyChecksum, true))
    throw objectDamaged(url, 'its counters do not match their checksum');
  const position = { index, term: 0, nextOffset: offset + 1, digest: header.slice(HEADER_AT.digest) };
  return { offset, position, url, bytes, groups: () => groupsIn(body, url) };
}

function* groupsIn(body: Uint8Array, url: string): Generator<AccountCounters[], void, undefined> {
  for (let at = 0; at < body.length; ) {
    let group: AccountCounters[];
    try {
      const end = at + LENGTH_BYTES + viewOf(body).getUint32(at, true);
      const text = inflateRawSync(body.subarray(at + LENGTH_BYTES, end), { maxOutputLength: GROUP_BYTES_MAX }).toString();
      const rows = JSON.parse(text) as [string, string, string][];
      group = rows.map(([id, debits, credits]) => ({ id: String(id), debits: BigInt(debits), credits: BigInt(credits) }));
      at = end;
    } catch (cause) {
      throw new ArchiveUnavailableError(`${url} has malformed counters. Delete the object.`, { cause, failureCode: 'DAMAGED' });
    }
    yield group;
  }
}
