// Type names of earlier releases. They keep working, and each is equal to its replacement.

import type { SnapshotPosition } from '../../protocol/types/storage.ts';
import type { LeadershipTransfer, LeadershipTransferOptions, RetryInput } from './api.ts';
import type { DeadLetter, HandlerContext } from './api-derive.ts';
import type { TransactResult } from './api-transact.ts';

/** @deprecated Use `HandlerContext`. */
export type Handling = HandlerContext;

/** @deprecated Use `RetryInput`. */
export type RepeatInput = RetryInput;

/** @deprecated Use `DeadLetter`. */
export type SetAside = DeadLetter;

/** @deprecated Use `SnapshotPosition`. */
export type SnapshotPlace = SnapshotPosition;

/** @deprecated Use `TransactResult`. */
export type Transacted<T> = TransactResult<T>;

/** @deprecated Use `LeadershipTransfer`. */
export type Transfer = LeadershipTransfer;

/** @deprecated Use `LeadershipTransferOptions`. */
export type TransferOptions = LeadershipTransferOptions;
