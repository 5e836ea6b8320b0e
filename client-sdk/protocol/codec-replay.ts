// The messages of Replay, with which `ledgerline reconcile` commits the transactions of a replaced log.
import { answer, request, response } from './codec-parts.ts';
import { codec, message, nonDefault, omitted, optionalKey, repeated, unrolled, type ValueOf } from './description.ts';
import { bytes, uint32, uint64 } from './fields.ts';
import { v1 } from './generated.ts';

export const REPLAY_ITEMS_MAX = 4_096;

const sharedRefunds = repeated(uint32);
const earlier = repeated(message({ offset: uint64, mutations: bytes, outcome: bytes }));
const countedAt = optionalKey(omitted(nonDefault(uint64)));
const itemFields = message({
  transaction: bytes,
  content: bytes,
  outcome: bytes,
  operations: bytes,
  sharedRefunds,
  timestamp: uint64,
  earlier,
  countedAt,
});
const item = unrolled(itemFields, {
  encode: (value) => ({
    transaction: value.transaction,
    content: value.content,
    outcome: value.outcome,
    operations: value.operations,
    sharedRefunds: sharedRefunds.encode(value.sharedRefunds, 'shared_refunds'),
    timestamp: uint64.encode(value.timestamp, 'timestamp'),
    earlier: earlier.encode(value.earlier, 'earlier'),
    countedAt: countedAt.encode(value.countedAt, 'counted_at'),
  }),
  decode(wire) {
    const value = {
      transaction: bytes.decode(wire.transaction, 'transaction'),
      content: bytes.decode(wire.content, 'content'),
      outcome: bytes.decode(wire.outcome, 'outcome'),
      operations: bytes.decode(wire.operations, 'operations'),
      sharedRefunds: sharedRefunds.decode(wire.sharedRefunds, 'shared_refunds'),
      timestamp: uint64.decode(wire.timestamp, 'timestamp'),
      earlier: earlier.decode(wire.earlier, 'earlier'),
    };
    const time = countedAt.decode(wire.countedAt ?? undefined, 'counted_at');
    return time === undefined ? value : { ...value, countedAt: time };
  },
});
export type ReplayItem = ValueOf<typeof item>;

export const replayRequestCodec = codec(v1, 'ReplayRequest', request({ partition: uint32, firstOffset: uint64, items: repeated(item) }));
export const { encode: encodeReplayRequest, decode: decodeReplayRequest } = replayRequestCodec;

export const replayResponseCodec = codec(v1, 'ReplayResponse', response({ answer: answer({ replayed: message({ count: uint32 }) }) }));
export const { encode: encodeReplayResponse, decode: decodeReplayResponse } = replayResponseCodec;
export type ReplayAnswer = ValueOf<typeof replayResponseCodec>['answer'];
