// The message ReadRights of the tail stream.

import { codec, message, optional, repeated, type ValueOf } from './description.ts';
import { byteString } from './fields.ts';
import { v1 } from './generated.ts';

const texts = repeated(byteString);
const readRights = message({
  name: byteString,
  grant: optional(message({ keyPrefix: byteString, read: texts, readTags: texts, readKeys: texts })),
});
export type WireReadRights = ValueOf<typeof readRights>;

export const readRightsCodec = codec(v1, 'ReadRights', readRights);
