// The entry point of the protocol for the server in this repository, which imports it as `#protocol`: the codec of
// client.proto, the service definition, and the wire primitives on which rpc/protocol builds the node's side.

export type { SubmittedOperation } from '../model/account-operations.gen.ts';
export { decodeAnnotations } from './account-annotations.ts';
export {
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_METADATA_BYTES_MAX,
  ASSET_BYTES_MAX,
  BUDGET_GROUPS_MAX,
  COUNT_VALUE_MAX,
  type Enumeration,
  type FieldDescription,
  isRequired,
  LEG_SOURCES_MAX,
  limitsMoney,
  NAME_BYTES_MAX,
  TIME_ZONE_NAME,
} from './account-fields.ts';
export { parseAccountOperation } from './account-operation-parser.ts';
export { ACCOUNT_OPERATION_TAG, ACCOUNT_OPERATIONS_MAX, encodeAccountOperations } from './account-operation-writer.ts';
export { ACCOUNT_STATUS, OPERATION_FIELDS, OPERATIONS, type OperationKind } from './account-operations.ts';
export * from './account-outcome.ts';
export * from './account-tags.ts';
export { canonicalSubmission, TooLargeError, type TransactionLimits } from './canonical.ts';
export * from './codec.ts';
export * from './codec-account-reads.ts';
export * from './codec-activity.ts';
export * from './codec-describe.ts';
export * from './codec-members.ts';
export {
  decodeClientHello,
  encodeRefusal,
  encodeServerHello,
  GENERATED_KEY_BYTES,
  helloParts,
  type WireRefusal,
  type WireRefusalCode,
} from './codec-parts.ts';
export * from './codec-reads.ts';
export * from './codec-replay.ts';
export * from './codec-rights.ts';
export * from './codec-snapshots.ts';
export * from './codec-state.ts';
export type { StorageDescription } from './codec-storage.ts';
export { DELTA_TAG, DELTAS_MAX, type ScannedDelta, STATE_VALUE_BYTES_MAX, type WireDelta } from './deltas.ts';
export type { Codec, Field, Shape, ValueOf } from './description.ts';
export * as description from './description.ts';
export * as scalars from './fields.ts';
export { FILTER_VALUES_MAX, type FilterPredicate, filterPredicate } from './filter.ts';
export { v1 } from './generated.ts';
export { creationOffsetOf } from './generated-key.ts';
export * from './hello.ts';
export type * from './messages.ts';
export * from './messages-accounts.ts';
export * from './packed-legs.ts';
export { PIPELINING_TAG, PipeliningReader, type WirePipelining } from './pipelining.ts';
export { ledgerService } from './service-definition.ts';
export { allocate, copyRange } from './slab.ts';
export { decodeSubmitResponse, encodeSubmitRequest, splitTransactions, TRANSACTION_TAG } from './stream-codec.ts';
export * from './stream-tags.ts';
export { decodeTailMessage, encodeTailRequest } from './tail-codec.ts';
export * from './transaction.ts';
export type { Denial } from './types/common.ts';
export { isUnsetTime } from './unset-values.ts';
export * from './wire.ts';
