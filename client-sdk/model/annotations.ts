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
