// The server's types for account operations and declines. The operations are generated from their description in the
// protocol, whose parser has validated them.

import type { SubmittedOperation } from '#model/account-operations.gen.js';
import type { Caller, EncodedTags } from '#model/annotations.js';
import type { ByteString } from '#model/bytes.js';
import type { GrantFields } from '#model/compat.js';
import { type ClusterFormat, formatOfRequest } from '#model/formats.js';
import { TRANSFER_FLAGS, type TransferRequest } from '#model/request-columns.js';

export { DECLINE_REASONS, type Decline, type DeclineReason, HOLD_STATES, type HoldState } from '#model/account-codes.js';
export { ACCOUNT_STATUSES, type AccountStatus } from '#model/account-operations.gen.js';
export type { ByteString, EncodedTags, GrantFields };

/** The largest amount and the largest counter. */
export const AMOUNT_MAX = 2n ** 128n - 1n;

/** The maximum number of tags of a transaction, including inherited ones. They then fit in a mutation. */
export const LOGGED_TAGS_MAX = 256;

export interface HoldId {
  readonly id: ByteString;
  /** The first 16 bytes of the SHA-256 of the id. */
  readonly digest: Uint8Array;
}

/** The idempotency key of another transaction, in the form of `Submission.key`, and as the client sent it. */
export type OtherKey = { readonly bytes: Uint8Array } & (
  | { readonly kind: 'generated'; readonly id: Uint8Array; readonly creationOffset: number }
  | { readonly kind: 'named'; readonly id: Uint8Array }
);

/** In an update, `undefined` leaves the value unchanged. */
export type AccountOperation =
  | SubmittedOperation<HoldId, OtherKey>
  /** Only the leader creates this operation. */
  | { readonly kind: 'expire'; readonly hold: HoldId };

/** The lists of a grant, in their order in the log. */
export const RIGHTS = ['debit', 'credit', 'read', 'manage', 'force'] as const;
export type Right = (typeof RIGHTS)[number];
/** The lists that follow them in later cluster formats. They hold no patterns of accounts. */
export const OPTIONAL_LISTS = ['readTags', 'readKeys', 'reverseKeys'] as const;

export interface AccountRequest {
  /**
   * Set if a transfer row can record the transaction. Prefer this field, because the other fields of the request and of
   * its submission are then computed on use.
   */
  readonly transfer?: TransferRequest;
  /** All that the content digest covers is the default type and one packable leg without `upTo`. */
  readonly isPlain?: boolean;
  /** At least one, unless there are annotations. */
  readonly operations: readonly AccountOperation[];
  /** The value date and the tags, if the request has either. */
  readonly annotations?: { readonly effectiveAt: number | undefined; readonly tags: EncodedTags } | undefined;
  caller?: Caller | undefined;
  /** Why the request is INVALID unless its key is used: an empty limit or an unset time. Never set in a replay. */
  readonly mistake?: string;
  /** The key as the client sent it, for the void that records a decline. */
  readonly keyBytes: Uint8Array;
}

/** The lowest cluster format in which a transaction with this request, or without one, can be logged. */
export function requiredFormat(request: AccountRequest | undefined): ClusterFormat {
  if (request === undefined) return 1;
  if (request.transfer !== undefined) return (request.transfer.flags & (TRANSFER_FLAGS.date | TRANSFER_FLAGS.tags)) === 0 ? 2 : 3;
  return formatOfRequest(request);
}

/** Whether the operation opens an account that may go below zero, or changes a limit, a status or a budget. */
export function setsLimits(operation: AccountOperation): boolean {
  if (operation.kind === 'open') return operation.min === null || operation.min < 0n;
  if (operation.kind !== 'update') return false;
  return operation.min !== undefined || operation.max !== undefined || operation.status !== undefined || namesBudgets(operation);
}

export function namesBudgets({ budget, budgetGroups }: Extract<AccountOperation, { readonly kind: 'open' | 'update' }>): boolean {
  return budget !== undefined || budgetGroups !== undefined;
}

export function isForced(operation: AccountOperation): boolean {
  return operation.kind === 'capture' ? operation.excess === 'forced' : 'force' in operation && operation.force === true;
}
