// The messages of Reads, the stream that carries unary reads. Their requests and responses stay encoded.
import { checked, codec, message, repeated, unrolled, type ValueOf } from './description.ts';
import { bytes, openEnumeration, string, uint32 } from './fields.ts';
import { v1 } from './generated.ts';

export const STREAMED_METHODS = ['lookup', 'committedOffset', 'readState', 'readAccounts'] as const;
export type StreamedMethod = (typeof STREAMED_METHODS)[number];

/** The most reads in one message, and the most that a node serves at once on one stream. */
export const STREAMED_READS_MAX = 256;

const method = openEnumeration([undefined, ...STREAMED_METHODS]);
const read = unrolled(message({ id: uint32, method, request: bytes, timeoutMs: uint32 }), {
  encode: (value) => ({
    id: uint32.encode(value.id, 'id'),
    method: method.encode(value.method, 'method'),
    request: value.request,
    timeoutMs: uint32.encode(value.timeoutMs, 'timeout_ms'),
  }),
  decode: (wire) => ({
    id: uint32.decode(wire.id, 'id'),
    method: method.decode(wire.method, 'method'),
    request: bytes.decode(wire.request, 'request'),
    timeoutMs: uint32.decode(wire.timeoutMs, 'timeout_ms'),
  }),
});
export type StreamedRead = ValueOf<typeof read>;

const trailers = repeated(message({ key: string, value: string }));
const reply = unrolled(message({ id: uint32, response: bytes, status: uint32, details: string, trailers }), {
  encode: (value) => ({
    id: uint32.encode(value.id, 'id'),
    response: value.response,
    status: uint32.encode(value.status, 'status'),
    details: value.details,
    trailers: trailers.encode(value.trailers, 'trailers'),
  }),
  decode: (wire) => ({
    id: uint32.decode(wire.id, 'id'),
    response: bytes.decode(wire.response, 'response'),
    status: uint32.decode(wire.status, 'status'),
    details: string.decode(wire.details, 'details'),
    trailers: trailers.decode(wire.trailers, 'trailers'),
  }),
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
