// What cluster format 3 records about a transaction besides its postings.
import type { ByteString } from './bytes.ts';

/** The `Tag` messages of field 13, sorted by name, each with its protobuf tag and length. Empty if there are none. */
export type EncodedTags = ByteString;

/** The names of the caller and of its proxy. Either may be empty. */
export interface Caller {
  readonly name: ByteString;
  readonly via: ByteString;
}

export interface Annotations {
  readonly caller: Caller | undefined;
  readonly effectiveAt: number | undefined;
  /** Including the inherited ones. */
  readonly tags: EncodedTags;
}

/** The size of an encoded tag, given its second byte. */
export function tagBytes(length: number): number {
  // A tag has fewer than 256 bytes. If its length takes two bytes, the first is therefore the length itself.
  return (length < 0x80 ? 2 : 3) + length;
}

/** The encoding of each tag. */
export function splitTags(tags: EncodedTags): ByteString[] {
  const parts: ByteString[] = [];
  for (let at = 0; at < tags.length; ) {
    const end = at + tagBytes(tags.charCodeAt(at + 1));
    parts.push(tags.slice(at, end));
    at = end;
  }
  return parts;
}
