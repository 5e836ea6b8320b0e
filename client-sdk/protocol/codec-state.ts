// The codec of ReadState. Encoders throw RangeError on invalid arguments, and decoders throw WireError on a malformed
// message.
import { ledgerline } from '#gen/client.js';
import {
  clientHelloOf,
  decoded,
  decodedUint,
  finished,
  fromClient,
  fromServer,
  refusalFields,
  refusalOf,
  serverHelloOf,
} from './codec-parts.ts';
import type { ReadStateAnswer, ReadStateRequest, ReadStateResponse, WireReadAt, WireStateQuery } from './messages.ts';
import { checkUint, checkUint32, tag, WIRE_BYTES, WireError, WireReader } from './wire.ts';

const v1 = ledgerline.client.v1;
const NO_BYTES = new Uint8Array(0);
const GET_MANY_TAG = tag(6, WIRE_BYTES);
const KEYS_TAG = tag(1, WIRE_BYTES);

export function encodeReadStateRequest(request: ReadStateRequest): Buffer {
  return finished(
    v1.ReadStateRequest.encode({
      ...fromClient(request.hello),
      partition: checkUint32(request.partition, 'partition'),
      ...atFields(request.at),
      ...queryFields(request.query),
      timeoutMs: checkUint32(request.timeoutMs, 'timeout_ms'),
    }),
  );
}

function atFields(at: WireReadAt): { linearizable: object } | { atLeast: number } | { local: object } {
  if (at.kind === 'linearizable') return { linearizable: {} };
  return at.kind === 'local' ? { local: {} } : { atLeast: checkUint(at.offset, 'at_least') };
}

function queryFields(
  query: WireStateQuery,
): { getMany: { keys: Uint8Array[] } } | { range: ledgerline.client.v1.ReadStateRequest.Range.$Properties } {
  if (query.kind === 'get-many') return { getMany: { keys: [...query.keys] } };
  const limit = checkUint32(query.limit, 'limit');
  return { range: { from: query.from, limit, ...(query.to === undefined ? {} : { to: query.to }) } };
}

/** Throws WireError if the request has more than `keysMax` keys, before it allocates any of them. */
export function decodeReadStateRequest(bytes: Uint8Array, keysMax: number = Number.POSITIVE_INFINITY): ReadStateRequest {
  checkKeyCount(bytes, keysMax);
  const message = decoded('ReadStateRequest', () => v1.ReadStateRequest.decode(bytes));
  return {
    hello: clientHelloOf(message.hello),
    partition: message.partition,
    at: atOf(message),
    query: queryOf(message),
    timeoutMs: message.timeoutMs,
  };
}

/** Counts the keys in all occurrences of `get_many`. */
function checkKeyCount(bytes: Uint8Array, keysMax: number): void {
  let count = 0;
  for (const request = new WireReader(bytes); !request.isAtEnd; ) {
    const fieldTag = request.varint();
    if (fieldTag !== GET_MANY_TAG) {
      request.skip(fieldTag);
      continue;
    }
    for (const getMany = request.field(); !getMany.isAtEnd; ) {
      const innerTag = getMany.varint();
      if (innerTag === KEYS_TAG && ++count > keysMax) throw new WireError(`more than ${keysMax} keys in one read`);
      getMany.skip(innerTag);
    }
  }
}

function atOf(message: ledgerline.client.v1.ReadStateRequest.$Properties): WireReadAt {
  if (message.linearizable) return { kind: 'linearizable' };
  if (message.local) return { kind: 'local' };
  if (message.atLeast === null || message.atLeast === undefined) throw new WireError('the field `at` is missing');
  return { kind: 'at-least', offset: decodedUint(message.atLeast, 'at_least') };
}

function queryOf(message: ledgerline.client.v1.ReadStateRequest.$Properties): WireStateQuery {
  if (message.getMany) return { kind: 'get-many', keys: message.getMany.keys ?? [] };
  if (!message.range) throw new WireError('the query is missing');
  const { from, to, limit } = message.range;
  return { kind: 'range', from: from ?? NO_BYTES, to: to ?? undefined, limit: limit ?? 0 };
}

export function encodeReadStateResponse(response: ReadStateResponse): Buffer {
  const { answer } = response;
  const hello = fromServer(response.hello);
  if (answer.kind === 'refused') return finished(v1.ReadStateResponse.encode({ ...hello, refusal: refusalFields(answer) }));
  const offset = checkUint(answer.offset, 'offset');
  if (answer.kind === 'pairs') {
    const pairs = answer.pairs.map(({ key, value }) => ({ key, value }));
    return finished(v1.ReadStateResponse.encode({ ...hello, pairs: { offset, pairs, more: answer.more } }));
  }
  const values = answer.values.map((value) => (value === undefined ? {} : { value }));
  return finished(v1.ReadStateResponse.encode({ ...hello, values: { offset, values, ...pipeliningFlag(answer) } }));
}

export function decodeReadStateResponse(bytes: Uint8Array): ReadStateResponse {
  const message = decoded('ReadStateResponse', () => v1.ReadStateResponse.decode(bytes));
  return { hello: serverHelloOf(message.hello), answer: answerOf(message) };
}

function answerOf(message: ledgerline.client.v1.ReadStateResponse.$Properties): ReadStateAnswer {
  if (message.refusal) return refusalOf(message.refusal);
  if (message.pairs) {
    const { offset, pairs, more } = message.pairs;
    const found = (pairs ?? []).map(({ key, value }) => ({ key: key ?? NO_BYTES, value: value ?? NO_BYTES }));
    return { kind: 'pairs', offset: decodedUint(offset ?? 0, 'offset'), pairs: found, more: more ?? false };
  }
  if (!message.values) throw new WireError('the result is missing');
  const { offset, values } = message.values;
  const found = (values ?? []).map(({ value }) => value ?? undefined);
  return { kind: 'values', offset: decodedUint(offset ?? 0, 'offset'), values: found, ...pipeliningFlag(message.values) };
}

function pipeliningFlag({ supportsPipelining }: { readonly supportsPipelining?: boolean | null }): { supportsPipelining?: true } {
  return supportsPipelining === true ? { supportsPipelining } : {};
}
