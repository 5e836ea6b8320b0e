// Decodes a submit request with the node's splitter, into the form that the SDK encodes.
import type { SubmitRequest } from '#protocol';
import { splitSubmitRequest } from '../../rpc/protocol/submit-codec.ts';

export function decodeSubmitRequest(bytes: Uint8Array, transactionsMax = Number.POSITIVE_INFINITY): SubmitRequest {
  const { starts, ends, ...request } = splitSubmitRequest(bytes, transactionsMax);
  const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  return { ...request, transactions: starts.map((start, at) => plain.subarray(start, ends[at])) };
}
