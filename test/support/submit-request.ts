// Decodes a submit request with the node's splitter, into the form that the SDK encodes.

import type { SubmitRequest } from '#protocol';
import { type Envelope, type EnvelopeError, type EnvelopeLimits, MessageParser } from '../../rpc/protocol/envelope.ts';
import { splitSubmitRequest } from '../../rpc/protocol/submit-codec.ts';

export function decodeSubmitRequest(bytes: Uint8Array, transactionsMax = Number.POSITIVE_INFINITY): SubmitRequest {
  const { starts, ends, ...request } = splitSubmitRequest(bytes, transactionsMax);
  const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  return { ...request, transactions: starts.map((start, at) => plain.subarray(start, ends[at])) };
}

/** Parses the transactions as one message, as the client port does. */
export function parseMessage(transactions: readonly Uint8Array[], limits: EnvelopeLimits): (Envelope | EnvelopeError)[] {
  const ends: number[] = [];
  for (const { length } of transactions) ends.push((ends.at(-1) ?? 0) + length);
  return new MessageParser(Buffer.concat(transactions), { starts: [0, ...ends.slice(0, -1)], ends }, limits).parse(transactions.length);
}
