// The messages of Replay, with which `ledgerline reconcile` commits the transactions of a replaced log.
import { answer, request, response } from './codec-parts.ts';
import { codec, message, nonDefault, omitted, optionalKey, repeated, type ValueOf } from './description.ts';
import { bytes, uint32, uint64 } from './fields.ts';
import { v1 } from './generated.ts';

export const REPLAY_ITEMS_MAX = 4_096;

const item = message({
  transaction: bytes,
  content: bytes,
  outcome: bytes,
  operations: bytes,
  sharedRefunds: repeated(uint32),
  timestamp: uint64,
  earlier: repeated(message({ offset: uint64, mutations: bytes, outcome: bytes })),
  countedAt: optionalKey(omitted(nonDefault(uint64))),
});
export type ReplayItem = ValueOf<typeof item>;

export const replayRequestCodec = codec(v1, 'ReplayRequest', request({ partition: uint32, firstOffset: uint64, items: repeated(item) }));
export const { encode: encodeReplayRequest, decode: decodeReplayRequest } = replayRequestCodec;

export const replayResponseCodec = codec(v1, 'ReplayResponse', response({ answer: answer({ replayed: message({ count: uint32 }) }) }));
export const { encode: encodeReplayResponse, decode: decodeReplayResponse } = replayResponseCodec;
export type ReplayAnswer = ValueOf<typeof replayResponseCodec>['answer'];
