// The public door of `@ledgerline/client`.
export type {
  CallOptions,
  ClusterLimits,
  ClusterStatus,
  CommittedTransaction,
  ConnectOptions,
  Delta,
  DeltaInput,
  ErrorCode,
  KeyCommit,
  KeyInput,
  Lock,
  LockMode,
  LookupAnswer,
  LookupOptions,
  NodeStatus,
  PartitionOptions,
  ReadOptions,
  RepeatInput,
  ResolveAnswer,
  SubmitReceipt,
  TlsOptions,
  TransactionInput,
  Transfer,
  TransferOptions,
} from './api/api.ts';
export type { ClockDifference, ClockStatus, TimeAhead } from './api/api-clocks.ts';
export type {
  BuildProgress,
  ConsumeOptions,
  Consumer,
  FollowOptions,
  FollowState,
  FollowStatus,
  Handling,
  OrderKey,
  PartitionLag,
  RebuildOptions,
  SetAside,
  Stall,
  StateChange,
  View,
  ViewOptions,
  ViewReadOptions,
  ViewStatus,
} from './api/api-derive.ts';
export type { LedgerlineEvents } from './api/api-events.ts';
export type {
  ClusterMembers,
  IntendedSet,
  Member,
  MemberProgress,
  MembersChange,
  MembersChanged,
  NewMember,
  PartitionMembers,
} from './api/api-members.ts';
export type {
  NoTypes,
  PayloadInput,
  PayloadIssue,
  PayloadOutput,
  PayloadResult,
  PayloadSchema,
  PayloadTypes,
  TypedInput,
  TypedTransaction,
} from './api/api-payload.ts';
export type {
  LogEntry,
  NodeSnapshots,
  NodeVerdicts,
  ReadAt,
  Snapshot,
  SnapshotPlace,
  StateEntry,
  StatePage,
  StateRangeOptions,
  StateReadOptions,
  StateValue,
  StateValues,
  StorageStatus,
} from './api/api-storage.ts';
export type { Records, Store, WriteOptions, WriteScope } from './api/api-store.ts';
export type { TailFilter, TailOptions, TailPage, TailState, TailWait } from './api/api-tail.ts';
export type { Tracer, TracerSpan } from './api/api-tracing.ts';
export type { Decision, DecisionWrites, RowsDecision, RowsTransactOptions, Transacted, TransactOptions } from './api/api-transact.ts';
export type { Payment, PaymentResult, Post, Posting, Transfers, TransfersOptions } from './api/api-transfers.ts';
export { LedgerlineError } from './api/errors.ts';
export { IsolationError, type IsolationReason } from './api/isolation-error.ts';
export { type StoppedAt, StoppedError } from './api/stopped-error.ts';
export type { Outcome } from './codec/messages.ts';
export { Ledgerline } from './ledgerline.ts';
export { PayloadError } from './payload/payloads.ts';
export type { ReceiptOptions } from './read/receipt.ts';
export { verifyReceipt } from './read/receipt-file.ts';
export type { EntriesOptions, FetchOptions, PartitionSnapshots } from './read/snapshots.ts';
export type { PartitionState, StateRange } from './read/state.ts';
export type { Tail } from './read/tail.ts';
export type { BeginOptions, OpenTransaction } from './submit/open-transaction.ts';
