// The entry point for the server in this repository: the codec of client.proto, the envelope parser and the service
// definition. Applications must not use it, because it may change in any release.

export { NodeConnection, TransportError } from './cluster/connection.ts';
export { handshakeOptions } from './cluster/dial-credentials.ts';
export { holdOneMessage } from './cluster/hold-one-message.ts';
export { readOnBehalfOf } from './cluster/on-behalf-of.ts';
export { certificatesIn, isDer, isInlinePem, pemBlocks } from './cluster/pem.ts';
export {
  ANY_NODE,
  commonNameOf,
  dialCredentials,
  handshakeFailure,
  organizationsOf,
  type TlsEvents,
  TlsIdentity,
  wrongNode,
} from './cluster/tls.ts';
export { isIssuedBy, loadTls } from './cluster/tls-files.ts';
export { parseTarget, parseUrl } from './cluster/url.ts';
export * from './codec/account-outcome.ts';
export * from './codec/codec.ts';
export * from './codec/codec-account-reads.ts';
export * from './codec/codec-activity.ts';
export * from './codec/codec-leadership.ts';
export {
  decodeChangeMembersRequest,
  decodeChangeMembersResponse,
  encodeChangeMembersRequest,
  encodeChangeMembersResponse,
} from './codec/codec-members.ts';
export * from './codec/codec-snapshots.ts';
export * from './codec/codec-state.ts';
export * from './codec/codec-submit-one.ts';
export * from './codec/codec-upgrade.ts';
export { DELTAS_MAX, STATE_VALUE_BYTES_MAX, type WireDelta } from './codec/deltas.ts';
export { contentDigest, shortDigest } from './codec/digests.ts';
export {
  type Envelope,
  EnvelopeError,
  type EnvelopeLimits,
  envelopeKey,
  parseEnvelope,
  voidEnvelope,
} from './codec/envelope.ts';
export { type FilterPredicate, filterPredicate } from './codec/filter.ts';
export { creationOffsetOf } from './codec/generated-key.ts';
export * from './codec/hello.ts';
export type * from './codec/messages.ts';
export type * from './codec/messages-account-reads.ts';
export * from './codec/messages-accounts.ts';
export type * from './codec/messages-members.ts';
export { ledgerService } from './codec/service-definition.ts';
export { balanceOf, labelOf } from './codec/statement-fields.ts';
export {
  accountOutcomesOf,
  decodeRequestHello,
  decodeSubmitRequest,
  decodeSubmitResponse,
  encodeSubmitRequest,
  encodeSubmitResponse,
  splitTransactions,
} from './codec/stream-codec.ts';
export { decodeTailMessage, decodeTailRequest, encodeTailMessage, encodeTailRequest } from './codec/tail-codec.ts';
export {
  deltasOf,
  encodeTransaction,
  parseTransaction,
  type TransactionFields,
  VOID_TYPE,
  type WireLock,
} from './codec/transaction.ts';
export { checkUint, varintBytes, WireError, writeVarint } from './codec/wire.ts';
export { parseCursor } from './input/cursor.ts';
export { committedTransaction } from './read/committed-transaction.ts';
export { type HistoryEnd, parseTrustedDigest, readReceipt, trustedEnd } from './read/receipt-file.ts';
export { OVERTAKING_CHANNEL } from './transact/key-queues.ts';
