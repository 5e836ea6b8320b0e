// The public entry point of `@ledgerline/client`.
import './cluster/load-dependencies.ts';

export type * from '../protocol/types/account-effects.ts';
export type * from '../protocol/types/activity.ts';
export type { ArchiveStatus } from '../protocol/types/archive.ts';
export type { ClockDifference, ClockStatus, TimeAhead } from '../protocol/types/clocks.ts';
export type { ClusterLimits, Denial, Outcome } from '../protocol/types/common.ts';
export type { UnfitStatus } from '../protocol/types/fitness.ts';
export type { IntendedSet, Member } from '../protocol/types/members.ts';
export type { LogEntry, Snapshot, SnapshotPosition } from '../protocol/types/storage.ts';
export type {
  CallOptions,
  ClusterStatus,
  CommittedTransaction,
  Delta,
  DeltaInput,
  ErrorCode,
  KeyCommit,
  KeyInput,
  KeyVoid,
  LeadershipTransfer,
  LeadershipTransferOptions,
  Lock,
  LockMode,
  LookupAnswer,
  LookupOptions,
  NodeStatus,
  PartitionOptions,
  ReadOptions,
  ResolveAnswer,
  RetryInput,
  StorageStatus,
  SubmitReceipt,
  TransactionInput,
} from './api/api.ts';
export type * from './api/api-account-annotations.ts';
export type * from './api/api-account-inputs.gen.ts';
export type * from './api/api-account-reads.ts';
export type * from './api/api-accounts.ts';
export type * from './api/api-activity.ts';
export type { ConnectOptions, OnBehalfOf, TlsOptions } from './api/api-connect.ts';
export type {
  BuildProgress,
  ConsumeOptions,
  Consumer,
  DeadLetter,
  FollowOptions,
  FollowState,
  FollowStatus,
  HandlerContext,
  OrderKey,
  PartitionLag,
  RebuildOptions,
  Stall,
  StateChange,
  View,
  ViewOptions,
  ViewReadOptions,
  ViewStatus,
} from './api/api-derive.ts';
export type { LedgerlineEvents } from './api/api-events.ts';
export type { ClusterMembers, MemberProgress, MembersChange, MembersChanged, NewMember, PartitionMembers } from './api/api-members.ts';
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
export type { Scoped } from './api/api-scoped.ts';
export type {
  EntriesOptions,
  FetchOptions,
  NodeSnapshots,
  NodeVerdicts,
  ReadAt,
  ReceiptOptions,
  StateEntry,
  StatePage,
  StateRangeOptions,
  StateReadOptions,
  StateValue,
  StateValues,
} from './api/api-storage.ts';
export type { Records, Store, WriteOptions, WriteScope } from './api/api-store.ts';
export type { TailFilter, TailOptions, TailPage, TailState, TailWait } from './api/api-tail.ts';
export type { Tracer, TracerSpan } from './api/api-tracing.ts';
export type {
  Decision,
  DecisionWrites,
  RowsDecision,
  RowsTransactOptions,
  TransactOptions,
  TransactResult,
} from './api/api-transact.ts';
export type { ClusterFormat, UpgradeFinalized } from './api/api-upgrade.ts';
export { LedgerlineError } from './api/errors.ts';
export { IsolationError, type IsolationReason } from './api/isolation-error.ts';
export { type StoppedAt, StoppedError } from './api/stopped-error.ts';
export { Ledgerline } from './ledgerline.ts';
export { PayloadError } from './payload/payloads.ts';
export { verifyReceipt } from './read/receipt-file.ts';
export type { PartitionSnapshots } from './read/snapshots.ts';
export type { PartitionState, StateRange } from './read/state.ts';
export type { Tail } from './read/tail.ts';
export type { BeginOptions, OpenTransaction } from './submit/open-transaction.ts';
