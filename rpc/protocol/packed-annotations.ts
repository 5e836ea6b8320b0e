// The fast parser of the value date and the tags that follow packed legs. It checks them in place, and leaves any other
// encoding, and the wording of errors, to `AnnotationsReader`.
import {
  checkedTime,
  EFFECTIVE_AT_TAG,
  maybeSkipTag,
  TAG_NAME_BYTES_MAX,
  TAG_VALUE_BYTES_MAX,
  TAGS_MAX,
  TAGS_TAG,
  tag,
  unzigzag,
  WIRE_BYTES,
  type WireAnnotations,
  type WireReader,
} from '#protocol';
import { skipText } from './packed-legs.ts';

const NAME_TAG = tag(1, WIRE_BYTES);
const VALUE_TAG = tag(2, WIRE_BYTES);

/** Returns `undefined` or throws WireError unless the rest of the reader's range is valid, canonical annotations. */
export function maybeScanAnnotations(reader: WireReader): WireAnnotations | undefined {
  const effectiveAt = maybeSkipTag(reader, EFFECTIVE_AT_TAG) ? checkedTime(unzigzag(reader.minimalVarint()), '`effective_at`') : undefined;
  const { bytes, at: tagsAt, end } = reader;
  const tags = Buffer.from(bytes.buffer, bytes.byteOffset + tagsAt, end - tagsAt).toString('latin1');
  for (let count = 0, previous = ''; !reader.isAtEnd; count++) {
    if (count === TAGS_MAX || !maybeSkipTag(reader, TAGS_TAG)) return undefined;
    const tagEnd = reader.minimalFieldEnd();
    const nameAt = skipText(reader, NAME_TAG, TAG_NAME_BYTES_MAX);
    if (nameAt < 0) return undefined;
    const name = tags.slice(nameAt - tagsAt, reader.at - tagsAt);
    if (name <= previous || name.includes(':') || name.includes('=')) return undefined;
    if (skipText(reader, VALUE_TAG, TAG_VALUE_BYTES_MAX) < 0 || reader.at !== tagEnd) return undefined;
    previous = name;
  }
  return { effectiveAt, tags };
}
