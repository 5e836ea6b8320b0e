// Splits and merges the tags of transactions. They stay in the encoding that the client protocol defines: `Tag`
// messages sorted by name, each preceded by its protobuf tag and length.
import type { ByteString, EncodedTags } from '../vocabulary/accounts.ts';

/** The maximum number of tags of a transaction, including inherited ones. They then fit in a posting. */
export const LOGGED_TAGS_MAX = 256;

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

/** For each name, the value in the first list that has it. `undefined` if there are more than `LOGGED_TAGS_MAX`. */
export function mergeTags(lists: Iterable<EncodedTags>): EncodedTags | undefined {
  const byName = new Map<ByteString, ByteString>();
  for (const list of lists) {
    for (const tag of splitTags(list)) {
      const nameAt = tag.charCodeAt(1) < 0x80 ? 4 : 5;
      const name = tag.slice(nameAt, nameAt + tag.charCodeAt(nameAt - 1));
      if (!byName.has(name)) byName.set(name, tag);
    }
    if (byName.size > LOGGED_TAGS_MAX) return undefined;
  }
  const names = [...byName.keys()].sort();
  return names.map((name) => byName.get(name)).join('');
}
