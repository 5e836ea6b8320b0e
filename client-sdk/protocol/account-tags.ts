// The tags and the value date of a transaction: their limits and their canonical encoding
// (docs/reference/encodings.md). They have the same field numbers in a `Transaction` and in an `AccountOutcome`, so the
// leader copies them without decoding.
import { isUtf8 } from 'node:buffer';
import type { EncodedTags } from '../model/annotations.ts';
import { unzigzag, zigzag } from '../model/bytes.ts';
import { type ByteString, textOfBytes } from './messages-accounts.ts';
import { latin1, tag, unknownField, WIRE_BYTES, WIRE_VARINT, WireError, WireReader } from './wire.ts';

export type { EncodedTags };
export { unzigzag, zigzag };

/** The maximum number of tags in a request, a search or a filter. */
export const TAGS_MAX = 8;
export const TAG_NAME_BYTES_MAX = 32;
export const TAG_VALUE_BYTES_MAX = 128;
/** The range of a value date: the years 1 to 9999, in milliseconds since 1970. */
export const TIME_MIN = -62_135_596_800_000;
export const TIME_MAX = 253_402_300_799_999;

export const EFFECTIVE_AT_TAG = tag(12, WIRE_VARINT);
export const TAGS_TAG = tag(13, WIRE_BYTES);
const NAME_TAG = tag(1, WIRE_BYTES);
const VALUE_TAG = tag(2, WIRE_BYTES);
const NOT_ASCII = /[\x80-\xff]/;
const SEPARATOR = /[:=]/;
export const TAG_NAME_RULE = `a name of 1 to ${TAG_NAME_BYTES_MAX} bytes, without ':' or '='`;

export interface WireTag {
  readonly name: ByteString;
  readonly value: ByteString;
}

/** What a caller adds to the operations of a transaction. At least one of the two is set. */
export interface WireAnnotations {
  readonly effectiveAt: number | undefined;
  readonly tags: EncodedTags;
}

/** Validates the tags that a caller has given, in any order, and encodes them. Throws WireError. */
export function checkedTags(tags: readonly WireTag[]): EncodedTags {
  if (tags.length > TAGS_MAX) throw new WireError(`there are more than ${TAGS_MAX} tags`);
  // An insertion sort is several times as fast as `toSorted` for so few items.
  const sorted = tags.slice();
  for (let count = 0; count < tags.length; count++) {
    const next = tags[count] as WireTag;
    const { name, value } = next;
    if (!isTagName(name)) throw tagError(name, `needs ${TAG_NAME_RULE}`);
    if (value.length < 1 || value.length > TAG_VALUE_BYTES_MAX)
      throw tagError(name, `has a value of ${value.length} bytes: expected 1 to ${TAG_VALUE_BYTES_MAX}`);
    let at = count;
    for (; at > 0; at--) {
      const previous = sorted[at - 1] as WireTag;
      if (previous.name < name) break;
      if (previous.name === name) throw tagError(name, 'occurs twice');
      sorted[at] = previous;
    }
    sorted[at] = next;
  }
  return encodeTags(sorted);
}

export function isTagName(name: ByteString): boolean {
  return name.length >= 1 && name.length <= TAG_NAME_BYTES_MAX && !SEPARATOR.test(name);
}

function tagError(name: ByteString, problem: string): WireError {
  return new WireError(`the tag ${JSON.stringify(textOfBytes(name.slice(0, 48)))} ${problem}`);
}

/** The tags must be valid and sorted by name. */
export function encodeTags(tags: readonly WireTag[]): EncodedTags {
  let encoded = '';
  for (const { name, value } of tags) {
    const bytes = 4 + name.length + value.length;
    // If every length is one byte, fewer concatenations are needed.
    if (bytes < 0x80)
      encoded += String.fromCharCode(TAGS_TAG, bytes, NAME_TAG, name.length) + name + String.fromCharCode(VALUE_TAG, value.length) + value;
    else encoded += fieldOf(TAGS_TAG, fieldOf(NAME_TAG, name) + fieldOf(VALUE_TAG, value));
  }
  return encoded;
}

export function decodeTags(encoded: EncodedTags): WireTag[] {
  const short = maybeShortTags(encoded);
  if (short !== undefined) return short;
  const tags: WireTag[] = [];
  for (const reader = new WireReader(Buffer.from(encoded, 'latin1')); !reader.isAtEnd; ) {
    reader.varint();
    tags.push(readTag(reader.field()));
  }
  return tags;
}

/** Avoids the copy to a buffer, for canonical tags in ASCII. Every length is then one byte. */
function maybeShortTags(encoded: EncodedTags): WireTag[] | undefined {
  if (NOT_ASCII.test(encoded)) return undefined;
  const tags: WireTag[] = [];
  let at = 0;
  while (at < encoded.length) {
    const nameEnd = at + 4 + encoded.charCodeAt(at + 3);
    const end = nameEnd + 2 + encoded.charCodeAt(nameEnd + 1);
    const hasFields = encoded.charCodeAt(at + 2) === NAME_TAG && encoded.charCodeAt(nameEnd) === VALUE_TAG;
    if (!hasFields || end !== at + 2 + encoded.charCodeAt(at + 1) || end > encoded.length) return undefined;
    tags.push({ name: encoded.slice(at + 4, nameEnd), value: encoded.slice(nameEnd + 2, end) });
    at = end;
  }
  return tags;
}

/** Parses a `Tag` in any valid encoding. Throws WireError. */
export function readTag(reader: WireReader): WireTag {
  let [name, value] = ['', ''];
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag !== NAME_TAG && fieldTag !== VALUE_TAG) throw unknownField('a tag', fieldTag);
    const bytes = reader.view();
    if (!isUtf8(bytes)) throw new WireError('a tag is not valid UTF-8');
    if (fieldTag === NAME_TAG) name = latin1(bytes);
    else value = latin1(bytes);
  }
  return { name, value };
}

/** The canonical encoding, which follows the account operations of a transaction. */
export function encodeAnnotations({ effectiveAt, tags }: WireAnnotations): ByteString {
  return effectiveAt === undefined ? tags : String.fromCharCode(EFFECTIVE_AT_TAG) + varintOf(zigzag(effectiveAt)) + tags;
}

/** Collects the tags and the value date of a submitted transaction, in any valid encoding. */
export class AnnotationsReader {
  readonly #tags: WireTag[] = [];
  #effectiveAt: number | undefined;

  /** Reads the field whose protobuf tag was just read, if it is one of the two. Throws WireError. */
  maybeRead(reader: WireReader, fieldTag: number): boolean {
    if (fieldTag === EFFECTIVE_AT_TAG) this.#effectiveAt = unzigzag(reader.varint());
    else if (fieldTag !== TAGS_TAG) return false;
    else if (this.#tags.push(readTag(reader.field())) > TAGS_MAX) checkedTags(this.#tags);
    return true;
  }

  /** Throws WireError. */
  finish(): WireAnnotations | undefined {
    const effectiveAt = this.#effectiveAt;
    if (effectiveAt === undefined && this.#tags.length === 0) return undefined;
    return {
      effectiveAt: effectiveAt === undefined ? undefined : checkedTime(effectiveAt, '`effective_at`'),
      tags: checkedTags(this.#tags),
    };
  }
}

/** Throws WireError. */
export function checkedTime(time: number, what: string): number {
  if (time >= TIME_MIN && time <= TIME_MAX) return time;
  throw new WireError(`${what} is ${time}: expected milliseconds since 1970, in the years 1 to 9999`);
}

function fieldOf(fieldTag: number, content: ByteString): ByteString {
  return String.fromCharCode(fieldTag) + varintOf(content.length) + content;
}

function varintOf(value: number): ByteString {
  return value < 0x80 ? String.fromCharCode(value) : String.fromCharCode((value % 0x80) | 0x80) + varintOf(Math.floor(value / 0x80));
}
