// The wire form of a range of the key index, and of its pages (`KeysQuestion` and `KeysAnswer` in peer.proto).
import { crc32 } from 'node:zlib';
import { description, type Field, scalars } from '#protocol';
import type { KeyPage } from '../../consensus/ports/key-transfer.ts';
import { ID_BYTES } from '../../consensus/vocabulary/batch.ts';
import { compareIds, KEY_ROW_BYTES, keyCountOf } from '../../consensus/vocabulary/key-rows.ts';
import { integer } from './peer-fields.ts';

const { checked, convert, message } = description;
const { bool, bytes, uint32 } = scalars;

const id = checked(bytes, ({ length }) => (length === ID_BYTES ? undefined : `a key id of ${length} bytes`));

export const keyRange = checked(message({ after: integer(0), through: integer(0), first: id, last: id }), (range) =>
  range.after < range.through && compareIds(range.first, 0, range.last, 0) <= 0 ? undefined : 'an empty range of keys',
);

const answer = checked(message({ rows: bytes, count: uint32, next: bytes, end: bool, checksum: uint32, spanRows: integer(0) }), (page) => {
  if (page.next.length !== (page.end ? 0 : ID_BYTES)) return 'a page of keys must have either a next id or an end marker';
  if (page.rows.length !== page.count * KEY_ROW_BYTES) return `${page.rows.length} bytes for ${page.count} keys`;
  return page.checksum === checksumOf(page.rows, page.next) ? undefined : 'a page of keys does not match its checksum';
});

export const keyPage: Field<KeyPage> = convert(answer, {
  // The id is copied, because a gap would otherwise retain the whole message.
  decode: ({ rows, next, end, spanRows }): KeyPage => ({ rows, next: end ? undefined : new Uint8Array(next), spanRows }),
  encode: ({ rows, next = new Uint8Array(0), spanRows }) => ({
    rows,
    count: keyCountOf(rows),
    next,
    end: next.length === 0,
    checksum: checksumOf(rows, next),
    spanRows,
  }),
});

/** zlib discards the running value if an empty buffer has no memory. */
function checksumOf(...parts: readonly Uint8Array[]): number {
  return parts.reduce((crc, part) => (part.length === 0 ? crc : crc32(part, crc)), 0);
}
