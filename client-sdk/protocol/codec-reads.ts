// The messages of Reads, the stream that carries unary reads. Their requests and responses stay encoded.
import { checked, codec, message, repeated, type ValueOf } from './description.ts';
import { bytes, openEnumeration, string, uint32 } from './fields.ts';
import { v1 } from './generated.ts';

export const STREAMED_METHODS = ['lookup', 'committedOffset', 'readState', 'readAccounts'] as const;
export type StreamedMethod = (typeof STREAMED_METHODS)[number];

/** The most reads in one message, and the most that a node serves at once on one stream. */
export const STREAMED_READS_MAX = 256;

const read = message({ id: uint32, method: openEnumeration([undefined, ...STREAMED_METHODS]), request: bytes, timeoutMs: uint32 });
export type StreamedRead = ValueOf<typeof read>;

const reply = message({
  id: uint32,
  response: bytes,
  status: uint32,
  details: string,
  trailers: repeated(message({ key: string, value: string })),
});
export type StreamedReply = ValueOf<typeof reply>;

export const readsRequestCodec = codec(
  v1,
  'ReadsRequest',
  checked(message({ reads: repeated(read), cancelled: repeated(uint32) }), ({ reads }) =>
    reads.length > STREAMED_READS_MAX ? `a message has at most ${STREAMED_READS_MAX} reads, not ${reads.length}` : undefined,
  ),
);
export const { encode: encodeReadsRequest, decode: decodeReadsRequest } = readsRequestCodec;

export const readsResponseCodec = codec(v1, 'ReadsResponse', message({ replies: repeated(reply) }));
export const { encode: encodeReadsResponse, decode: decodeReadsResponse } = readsResponseCodec;
