// The protobuf tags of the messages of the submit and tail streams, which the hand-written codecs of the client and the
// node share. The names are those of client.proto. A decoder must also accept a repeated integer in its unpacked form.
import { bytesTag, varintTag } from '../model/protobuf-fields.ts';

export const SUBMIT_REQUEST = {
  hello: bytesTag(1),
  partition: varintTag(2),
  firstId: varintTag(3),
  traces: bytesTag(4),
  acceptsRuns: varintTag(5),
  strictRefunds: varintTag(6),
  transactions: bytesTag(15),
} as const;

export const TRACE_CONTEXT = {
  id: varintTag(1),
  traceparent: bytesTag(2),
} as const;

export const SUBMIT_RESPONSE = {
  hello: bytesTag(1),
  partition: varintTag(2),
  appliedOffset: varintTag(3),
  leader: bytesTag(4),
  entries: bytesTag(5),
  runs: bytesTag(6),
  acceptsPackedLegs: varintTag(7),
  strictRefunds: varintTag(8),
  results: bytesTag(15),
} as const;

export const RESULT = {
  id: varintTag(1),
  offset: varintTag(2),
  duplicate: varintTag(3),
  refusal: bytesTag(4),
  accepted: varintTag(5),
  entry: varintTag(6),
  accountOutcome: bytesTag(7),
} as const;

export const ENTRY_PLACE = {
  index: varintTag(1),
  digest: bytesTag(2),
} as const;

export const COMMITTED_RUN = {
  firstId: varintTag(1),
  firstOffset: varintTag(2),
  count: varintTag(3),
  entry: varintTag(4),
  balances: bytesTag(5),
  balancesUnpacked: varintTag(5),
} as const;

export const TAIL_REQUEST = {
  hello: bytesTag(1),
  partition: varintTag(2),
  fromOffset: varintTag(3),
  toOffset: varintTag(4),
  filter: bytesTag(5),
  omitData: varintTag(6),
  assets: varintTag(7),
} as const;

export const TAIL_MESSAGE = {
  hello: bytesTag(1),
  partition: varintTag(2),
  appliedOffset: varintTag(3),
  leader: bytesTag(4),
  rights: bytesTag(5),
  batches: bytesTag(15),
} as const;

export const TAIL_BATCH = {
  firstOffset: varintTag(1),
  index: varintTag(2),
  term: varintTag(3),
  timestamp: varintTag(4),
  count: varintTag(5),
  digest: bytesTag(6),
  selection: bytesTag(7),
  accountOutcomes: bytesTag(8),
  assets: bytesTag(9),
  scope: bytesTag(10),
  transactions: bytesTag(15),
} as const;

export const SELECTION = {
  fromOffset: varintTag(1),
  positions: bytesTag(2),
  positionsUnpacked: varintTag(2),
} as const;

export const TAIL_BATCH_ASSET = {
  id: bytesTag(1),
  asset: bytesTag(2),
} as const;

export const TAIL_BATCH_SCOPE = {
  keyPrefix: bytesTag(1),
  rights: bytesTag(2),
} as const;
