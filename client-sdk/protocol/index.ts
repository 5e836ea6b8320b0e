// The entry point of the protocol for the server in this repository, which imports it as `#protocol`: the codec of
// client.proto, the envelope parser and the service definition.

export * from './account-outcome.ts';
export * from './codec.ts';
export * from './codec-account-reads.ts';
export * from './codec-activity.ts';
export * from './codec-leadership.ts';
export {
  decodeChangeMembersRequest,
  decodeChangeMembersResponse,
  encodeChangeMembersRequest,
  encodeChangeMembersResponse,
} from './codec-members.ts';
export * from './codec-snapshots.ts';
export * from './codec-state.ts';
export * from './codec-submit-one.ts';
export * from './codec-upgrade.ts';
export { DELTAS_MAX, STATE_VALUE_BYTES_MAX, type WireDelta } from './deltas.ts';
export { contentDigest, shortDigest } from './digests.ts';
export {
  type Envelope,
  EnvelopeError,
  type EnvelopeLimits,
  envelopeKey,
  parseEnvelope,
  voidEnvelope,
} from './envelope.ts';
export { type FilterPredicate, filterPredicate } from './filter.ts';
export { creationOffsetOf } from './generated-key.ts';
export * from './hello.ts';
export type * from './messages.ts';
export type * from './messages-account-reads.ts';
export * from './messages-accounts.ts';
export type * from './messages-members.ts';
export { ledgerService } from './service-definition.ts';
export { balanceOf, labelOf } from './statement-fields.ts';
export {
  accountOutcomesOf,
  decodeRequestHello,
  decodeSubmitRequest,
  decodeSubmitResponse,
  encodeSubmitRequest,
  encodeSubmitResponse,
  splitTransactions,
} from './stream-codec.ts';
export { decodeTailMessage, decodeTailRequest, encodeTailMessage, encodeTailRequest } from './tail-codec.ts';
export {
  deltasOf,
  encodeTransaction,
  parseTransaction,
  type TransactionFields,
  VOID_TYPE,
  type WireLock,
} from './transaction.ts';
export { checkUint, varintBytes, WireError, writeVarint } from './wire.ts';
