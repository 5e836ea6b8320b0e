// The entry point of the protocol for the server in this repository, which imports it as `#protocol`: the codec of
// client.proto, the envelope parser and the service definition.

export { type Enumeration, type FieldDescription, isRequired } from './account-fields.ts';
export { ACCOUNT_STATUS, OPERATIONS, type OperationKind } from './account-operations.ts';
export * from './account-outcome.ts';
export * from './codec.ts';
export * from './codec-account-reads.ts';
export * from './codec-activity.ts';
export * from './codec-describe.ts';
export * from './codec-members.ts';
export type { WireRefusal, WireRefusalCode } from './codec-parts.ts';
export * from './codec-snapshots.ts';
export * from './codec-state.ts';
export type { StorageDescription, WireDamagedRange } from './codec-storage.ts';
export * from './codec-submit-one.ts';
export { DELTAS_MAX, STATE_VALUE_BYTES_MAX, type WireDelta } from './deltas.ts';
export type { Codec, Shape } from './description.ts';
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
export * from './messages-accounts.ts';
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
  LOCK_MODES,
  parseTransaction,
  type TransactionFields,
  VOID_TYPE,
  type WireLock,
} from './transaction.ts';
export { checkUint, varintBytes, WireError, writeVarint } from './wire.ts';
