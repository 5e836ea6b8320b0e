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
export {
  decodeClientHello,
  encodeRefusal,
  encodeServerHello,
  helloParts,
  v1,
  type WireRefusal,
  type WireRefusalCode,
} from './codec-parts.ts';
export * from './codec-snapshots.ts';
export * from './codec-state.ts';
export type { StorageDescription, WireDamagedRange } from './codec-storage.ts';
export { DELTAS_MAX, STATE_VALUE_BYTES_MAX, type WireDelta } from './deltas.ts';
export type { Codec, Shape } from './description.ts';
export { contentDigest, shortDigest } from './digests.ts';
export { type Envelope, EnvelopeError, type EnvelopeLimits, envelopeKey, parseEnvelope, voidEnvelope } from './envelope.ts';
export { FILTER_VALUES_MAX, type FilterPredicate, filterPredicate } from './filter.ts';
export { creationOffsetOf } from './generated-key.ts';
export * from './hello.ts';
export type * from './messages.ts';
export * from './messages-accounts.ts';
export { ledgerService } from './service-definition.ts';
export { decodeSubmitResponse, encodeSubmitRequest, splitTransactions, TRANSACTION_TAG } from './stream-codec.ts';
export { decodeTailMessage, encodeTailRequest } from './tail-codec.ts';
export {
  deltasOf,
  encodeTransaction,
  LOCK_MODES,
  parseTransaction,
  scanTransaction,
  type TransactionFields,
  VOID_TYPE,
  type WireLock,
} from './transaction.ts';
export {
  asBuffer,
  bytesField,
  checkUint,
  checkUint32,
  latin1,
  MessageParts,
  numberField,
  tag,
  varintBytes,
  WIRE_BYTES,
  WIRE_VARINT,
  WireError,
  WireReader,
  WireWriter,
  writeVarint,
} from './wire.ts';
