// The server's types for account operations and declines. The operations are generated from their description in the
// protocol, whose parser has validated them.
import { TRANSFER_FLAGS, type TransferRequest } from '#model/request-columns.js';
import { ACCOUNT_STATUSES, DECLINE_REASONS, HOLD_STATES } from './account-codes.gen.ts';
import type { AccountStatus, SubmittedOperation } from './account-operations.gen.ts';

export type { AccountStatus };
export { ACCOUNT_STATUSES, DECLINE_REASONS, HOLD_STATES };

/** Bytes as a string with one character for each byte. Such strings compare like their bytes, and can key a `Map`. */
export type ByteString = string;

/** See accounts/tags.ts. Empty if there are none. */
export type EncodedTags = ByteString;

/** The largest amount and the largest counter. */
export const AMOUNT_MAX = 2n ** 128n - 1n;

export type HoldState = NonNullable<(typeof HOLD_STATES)[number]>;
export type DeclineReason = NonNullable<(typeof DECLINE_REASONS)[number]>;

export interface Decline {
  readonly reason: DeclineReason;
  readonly leg: number;
  /** Empty if the reason applies to a hold or to the transaction to be reversed. */
  readonly account: ByteString;
  /** The index of the failing operation. Absent before cluster format 3. */
  readonly operation?: number;
}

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

export type GrantFields = Omit<Extract<AccountOperation, { readonly kind: 'grant' }>, 'kind'>;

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
  /** The names of the caller and of its proxy. Either may be empty. */
  caller?: { readonly name: ByteString; readonly via: ByteString } | undefined;
  /** The key as the client sent it, for the void that records a decline. */
  readonly keyBytes: Uint8Array;
}

/** The lowest cluster format in which a transaction with this request, or without one, can be logged. */
export function requiredFormat(request: AccountRequest | undefined): 1 | 2 | 3 {
  if (request === undefined) return 1;
  if (request.transfer !== undefined) return (request.transfer.flags & (TRANSFER_FLAGS.date | TRANSFER_FLAGS.tags)) === 0 ? 2 : 3;
  return request.annotations !== undefined || request.operations.some(needsFormat3) ? 3 : 2;
}

function needsFormat3(operation: AccountOperation): boolean {
  if (operation.kind === 'hold') return operation.upTo === true || operation.expiresAt !== undefined;
  if (operation.kind === 'capture') return operation.excess !== undefined;
  return operation.kind === 'adjust' || operation.kind === 'require' || needsAdmin(operation) || isForced(operation);
}

export function needsAdmin({ kind }: AccountOperation): boolean {
  return kind === 'closePeriod' || kind === 'grant' || kind === 'revoke';
}

/** Whether the operation opens an account that may go below zero, or changes a limit or a status. */
export function setsLimits(operation: AccountOperation): boolean {
  if (operation.kind === 'open') return operation.min === null || operation.min < 0n;
  return operation.kind === 'update' && (operation.min !== undefined || operation.max !== undefined || operation.status !== undefined);
}

export function isForced(operation: AccountOperation): boolean {
  return operation.kind === 'capture' ? operation.excess === 'forced' : 'force' in operation && operation.force === true;
}
