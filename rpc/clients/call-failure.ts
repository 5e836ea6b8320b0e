// Failures of client calls. Each is sent as a gRPC status, with an error code of client.proto in its trailer.

import { Metadata, status as Status, type StatusObject } from '@grpc/grpc-js';
import {
  CODE_TRAILER,
  DENIAL_TRAILER,
  DENIALS,
  INDEX_TRAILER,
  OFFSET_TRAILER,
  SNAPSHOT_INDEX_TRAILER,
  SNAPSHOT_OFFSET_TRAILER,
  type StatusCode,
  WireError,
} from '#protocol';
import { ArchiveUnavailableError, LostHistoryError } from '../../consensus/ports/archive.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { EnvelopeError } from '../protocol/envelope.ts';
import { setTrailer } from '../safe-status.ts';

/** Where a client can resume after requesting compacted data. */
export interface CompactedAt {
  /** The first readable offset or, for a read of entries, the first readable index. */
  readonly offset?: number;
  readonly index?: number;
  /** The node's newest snapshot. */
  readonly snapshot: { readonly index: number; readonly offset: number } | undefined;
}

/** Thrown by call handlers. `statusOf` converts it to a gRPC status. */
export class CallFailure extends Error {
  override readonly name = 'CallFailure';
  /** `UNAVAILABLE` has no trailer: the client abandons the connection, and retries. */
  readonly code: StatusCode | 'UNAVAILABLE' | 'INTERNAL';
  /** Only with COMPACTED. */
  readonly compacted: CompactedAt | undefined;

  constructor(code: StatusCode | 'UNAVAILABLE' | 'INTERNAL', message: string, compacted?: CompactedAt) {
    super(message);
    this.code = code;
    this.compacted = compacted;
  }
}

/** The latest snapshot of a partition, from which a client can resume. */
export function newestSnapshot(partition: PartitionService): CompactedAt['snapshot'] {
  const [newest] = partition.snapshots();
  return newest === undefined ? undefined : { index: newest.index, offset: newest.nextOffset - 1 };
}

const STATUSES: Record<CallFailure['code'], Status> = {
  WRONG_CLUSTER: Status.FAILED_PRECONDITION,
  VERSION_SKEW: Status.FAILED_PRECONDITION,
  FORBIDDEN: Status.PERMISSION_DENIED,
  UNKNOWN_PARTITION: Status.NOT_FOUND,
  UNKNOWN_SNAPSHOT: Status.NOT_FOUND,
  INVALID: Status.INVALID_ARGUMENT,
  COMPACTED: Status.OUT_OF_RANGE,
  SHUTTING_DOWN: Status.UNAVAILABLE,
  OVERLOADED: Status.RESOURCE_EXHAUSTED,
  UNAVAILABLE: Status.UNAVAILABLE,
  INTERNAL: Status.INTERNAL,
};

/** Converts any error to a `CallFailure`: `INVALID` for a malformed message, `INTERNAL` for an unexpected error. */
export function failureOf(cause: unknown): CallFailure {
  if (cause instanceof CallFailure) return cause;
  if (cause instanceof LostHistoryError)
    return new CallFailure('COMPACTED', cause.message, { offset: cause.end.offset, snapshot: undefined });
  // Clients of every release retry OVERLOADED with backoff, and report its message.
  if (cause instanceof ArchiveUnavailableError) return new CallFailure('OVERLOADED', cause.message);
  if (cause instanceof WireError) return new CallFailure('INVALID', `the message cannot be read: ${cause.message}`);
  if (cause instanceof EnvelopeError) return new CallFailure('INVALID', cause.message);
  return new CallFailure('INTERNAL', `the node failed: ${messageOf(cause)}; see its log`);
}

/** Converts a failure to the status that grpc-js expects as the error of a callback or stream. */
export function statusOf(failure: CallFailure): StatusObject & Error {
  const metadata = new Metadata();
  if (failure.code !== 'UNAVAILABLE' && failure.code !== 'INTERNAL') setTrailer(metadata, CODE_TRAILER, failure.code);
  // The interceptors send every other denial.
  if (failure.code === 'FORBIDDEN') setTrailer(metadata, DENIAL_TRAILER, String(DENIALS.indexOf('scope')));
  const { offset, index, snapshot } = failure.compacted ?? {};
  if (offset !== undefined) setTrailer(metadata, OFFSET_TRAILER, String(offset));
  if (index !== undefined) setTrailer(metadata, INDEX_TRAILER, String(index));
  if (snapshot !== undefined) {
    setTrailer(metadata, SNAPSHOT_INDEX_TRAILER, String(snapshot.index));
    setTrailer(metadata, SNAPSHOT_OFFSET_TRAILER, String(snapshot.offset));
  }
  return Object.assign(new Error(failure.message), { code: STATUSES[failure.code], details: failure.message, metadata });
}
