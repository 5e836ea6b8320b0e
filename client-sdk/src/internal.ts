// The entry point for the server, the CLI and the tests in this repository: the protocol, and the parts of the client
// that they share. Applications must not use it, because it may change in any release.

export { isResumeKey, PAUSED_DETAIL, resumeKeyOf } from '../model/pause.ts';
export * from '../protocol/index.ts';
export { RAW_ACCOUNTS } from './accounts/account-reader.ts';
export { CHOOSE_PARTITION, findPartition, hasAccounts } from './accounts/default-partition.ts';
export { wasRestoredPaused } from './admin/pause-status.ts';
export { replayBatch } from './admin/replay.ts';
export type { RetiredOptions } from './api/api-connect.ts';
export { EARLIER_ATTEMPT, isDrillError, isPauseError, keyReusedHint, NEW_ATTEMPT } from './api/errors.ts';
export { StoreTimeoutError } from './api/store-timeout-error.ts';
export { sleep } from './cluster/backoff.ts';
export { CHANNEL_OPTIONS, NodeConnection, TransportError } from './cluster/connection.ts';
export { handshakeOptions, RAW_SOCKET_OPTION } from './cluster/dial-credentials.ts';
export { GrowingTimeout } from './cluster/growing-timeout.ts';
export { holdOneMessage } from './cluster/hold-one-message.ts';
export { CERTIFICATE_IDS, readCertificateIds, readOnBehalfOf } from './cluster/on-behalf-of.ts';
export { certificatesIn, isDer, isInlinePem, pemBlocks } from './cluster/pem.ts';
export { readDrill, readReconcile, reportedKindOf } from './cluster/restore-metadata.ts';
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
export { isIssuedBy, loadTls, parseIdentity, READ_FILE } from './cluster/tls-files.ts';
export { parseTarget, parseUrl } from './cluster/url.ts';
export { callerRefusalOf } from './derive/caller-check.ts';
export type { CallerRecord } from './derive/caller-records.ts';
export { checkKeepsIds, wouldChangeIds } from './derive/changing-ids.ts';
export type { Batch, BatchContext, BatchHandler } from './derive/consume/batch-queue.ts';
export {
  CONSUMER_KIND,
  type ConsumerKind,
  type ConsumerSettings,
  consumerSettingsOf,
  type Prelude,
} from './derive/consume/consumer-plan.ts';
export { ConsumerRecords, isOffsetOnly, offsetOf } from './derive/consume/consumer-records.ts';
export { STORE_HINT } from './derive/follow-options.ts';
export { measureLag } from './derive/lag.ts';
export { leaseIdOf, leaseRecordKey, SDK_SPACE, withLease } from './derive/lease.ts';
export { StateReporter } from './derive/state-reporter.ts';
export { StoreTimeouts } from './derive/store-timeouts.ts';
export { ConditionVariable } from './derive/view/condition-variable.ts';
export { ROLLBACK_SUFFIX, VIEWS_VARIABLE } from './derive/view/forced-rollback.ts';
export {
  boundToCluster,
  CursorFormatter,
  isOfCluster,
  ON_SEARCH_END,
  parseCursor,
  positionInCluster,
  STATEMENT_OFFSET,
} from './input/cursor.ts';
export { namesOf, OPTION_NAMES, type OptionNames } from './input/option-names.ts';
export { type Refusal, refusalOf, refusedKey, refusedWrite, refusedWriteHint } from './input/refused-write.ts';
export { REPLACED_KEYS_MAX } from './input/replaced-keys.ts';
export { reportRetiredOptions } from './input/retired-options.ts';
export { isSuspiciousKey, maybeKeyRefusal, REPEATS_KEYS } from './input/suspicious-keys.ts';
export { checkNames } from './input/unknown-options.ts';
export { ancestryOf, checkOffsetInLineage, divergedAt, lineageFor } from './read/ancestry.ts';
export { committedTransaction, transactionId } from './read/committed-transaction.ts';
export { checkFork, isSameEntry, isScopedMark } from './read/history-mark.ts';
export { checkCanMatch, isUnmatchable, LiteralNames, unmatchable } from './read/literal-names.ts';
export { presentRights } from './read/present-rights.ts';
export { RAW_TRANSACTIONS, type RawTransaction } from './read/raw-transaction.ts';
export { readPosition } from './read/read-position.ts';
export { compareRights, isSameRights, type ReadRights, readsAnyWithPrefix, rightsOf } from './read/read-rights.ts';
export { type HistoryEnd, parseTrustedDigest, readReceipt, trustedEnd } from './read/receipt-file.ts';
export { checkUnscoped, idempotencyKeyOf } from './read/scoped-transaction.ts';
export { TailOverload } from './read/tail-overload.ts';
export { isResponseTimeout, isTransientError, stateOf } from './stores/postgres-errors.ts';
export { findFence, READ_ONLY_COLUMNS } from './stores/postgres-fence.ts';
export { adoptAsSpace, RECORDS_TABLE, recordsTableOf } from './stores/postgres-records-table.ts';
export { ONLY_SPACE } from './stores/space-name.ts';
export { isTransientError as isTransientSqliteError } from './stores/sqlite-library.ts';
export { isInvalidRefund, specificRefundHint } from './submit/account-errors.ts';
export { singleOperation } from './submit/account-input.ts';
export { COMPACTED_ATTEMPT_HINT } from './submit/earlier-attempts.ts';
export { isStoredRefusal } from './submit/stored-refusal.ts';
export { OVERTAKING_CHANNEL } from './transact/key-queues.ts';
