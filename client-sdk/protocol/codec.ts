// The messages of Lookup, Resolve, CommittedOffset and DigestAt.

import { answer, decline, key, request, response } from './codec-parts.ts';
import { checked, codec, convert, group, message, named, nonDefault, omitted, optional, type ValueOf } from './description.ts';
import { bool, bytes, digestOf, uint32, uint64, uint64Called } from './fields.ts';
import { v1 } from './generated.ts';

const transactionOffset = checked(uint64Called('offset'), (offset) => (offset < 1 ? 'the offset of a transaction is 0' : undefined));
const keyRequest = request({ partition: uint32, key });

export const lookupRequestCodec = codec(v1, 'LookupRequest', keyRequest);
export const { encode: encodeLookupRequest, decode: decodeLookupRequest } = lookupRequestCodec;

export const lookupResponseCodec = codec(
  v1,
  'LookupResponse',
  response({
    answer: answer({ 'not-yet': named('notYet', message({})), committed: message({ offset: transactionOffset, isVoid: bool, decline }) }),
  }),
);
export const { encode: encodeLookupResponse, decode: decodeLookupResponse } = lookupResponseCodec;
export type LookupResponse = ValueOf<typeof lookupResponseCodec>;

export const resolveRequestCodec = codec(v1, 'ResolveRequest', keyRequest);
export const { encode: encodeResolveRequest, decode: decodeResolveRequest } = resolveRequestCodec;

const resolveAnswer = answer(
  {
    void: group({ offset: named('void', transactionOffset), decline }),
    committed: group({ offset: named('committed', transactionOffset) }),
  },
  'offset is not an integer from 0 to 2^53 - 1',
);
export const resolveResponseCodec = codec(v1, 'ResolveResponse', response({ answer: resolveAnswer }));
export const { encode: encodeResolveResponse, decode: decodeResolveResponse } = resolveResponseCodec;
export type ResolveResponse = ValueOf<typeof resolveResponseCodec>;

export const committedOffsetRequestCodec = codec(v1, 'CommittedOffsetRequest', request({ partition: uint32 }));
export const { encode: encodeCommittedOffsetRequest, decode: decodeCommittedOffsetRequest } = committedOffsetRequestCodec;

export const committedOffsetResponseCodec = codec(
  v1,
  'CommittedOffsetResponse',
  response({ answer: answer({ offset: group({ offset: uint64, time: omitted(optional(uint64)) }) }) }),
);
export const { encode: encodeCommittedOffsetResponse, decode: decodeCommittedOffsetResponse } = committedOffsetResponseCodec;
export type CommittedOffsetResponse = ValueOf<typeof committedOffsetResponseCodec>;

export const digestAtRequestCodec = codec(v1, 'DigestAtRequest', request({ partition: uint32, index: uint64 }));
export const { encode: encodeDigestAtRequest, decode: decodeDigestAtRequest } = digestAtRequestCodec;
export type DigestAtRequest = ValueOf<typeof digestAtRequestCodec>;

/** `undefined` while the node has not applied the index. */
const appliedDigest = convert(nonDefault(bytes), { decode: (value) => value && digestOf(value, 'the digest'), encode: (value) => value });
export const digestAtResponseCodec = codec(v1, 'DigestAtResponse', response({ digest: appliedDigest }));
export const { encode: encodeDigestAtResponse, decode: decodeDigestAtResponse } = digestAtResponseCodec;

export type LookupAnswer = LookupResponse['answer'];
export type ResolveAnswer = ResolveResponse['answer'];
export type CommittedOffsetAnswer = CommittedOffsetResponse['answer'];
