// The fast parser of the value date and the tags of a transfer. It checks them in place, and leaves any other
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
import { skipTextField } from './packed-legs.ts';

const NAME_TAG = tag(1, WIRE_BYTES);
const VALUE_TAG = tag(2, WIRE_BYTES);

/** Returns `undefined` or throws WireError unless the next fields are valid, canonical annotations. */
export function maybeScanAnnotations(reader: WireReader): WireAnnotations | undefined {
  const effectiveAt = maybeSkipTag(reader, EFFECTIVE_AT_TAG) ? checkedTime(unzigzag(reader.minimalVarint()), '`effective_at`') : undefined;
  const { bytes, at: tagsAt, end } = reader;
  const rest = Buffer.from(bytes.buffer, bytes.byteOffset + tagsAt, end - tagsAt).toString('latin1');
  for (let count = 0, previous = ''; maybeSkipTag(reader, TAGS_TAG); count++) {
    if (count === TAGS_MAX) return undefined;
    const tagEnd = reader.minimalFieldEnd();
    const nameAt = skipTextField(reader, NAME_TAG, TAG_NAME_BYTES_MAX);
    if (nameAt < 0) return undefined;
    const name = rest.slice(nameAt - tagsAt, reader.at - tagsAt);
    if (name <= previous || name.includes(':') || name.includes('=')) return undefined;
    if (skipTextField(reader, VALUE_TAG, TAG_VALUE_BYTES_MAX) < 0 || reader.at !== tagEnd) return undefined;
    previous = name;
  }
  const tags = rest.slice(0, reader.at - tagsAt);
  return effectiveAt === undefined && tags === '' ? undefined : { effectiveAt, tags };
}
