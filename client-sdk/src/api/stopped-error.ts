// The error with which a view or consumer stops when one of the service's functions throws.
import { recognizeCopies } from './error-identity.ts';

/** The transaction at which a view or consumer stopped. Empty if the failure was not specific to a transaction. */
export interface StoppedAt {
  /** The partition of the transaction. */
  readonly partition?: number | undefined;
  /** The offset of the transaction. */
  readonly offset?: number | undefined;
  /** The type of the transaction. */
  readonly type?: string | undefined;
}

/**
 * A view or consumer stopped because one of the service's functions threw `cause`. It does not continue past this
 * transaction. Fix the function, or the data that it needs, and restart the service.
 */
export class StoppedError extends Error {
  static {
    recognizeCopies(StoppedError, 'StoppedError', ['partition']);
  }

  override readonly name = 'StoppedError';
  /** The partition of the transaction. `undefined` if the function takes no transaction, as with `clear`. */
  readonly partition: number | undefined;
  /** The offset of the transaction, if there is one. */
  readonly offset: number | undefined;
  /** The type of the transaction, if there is one. */
  readonly type: string | undefined;

  /** `label` names the view or consumer in the message, as in `the view balances`. */
  constructor(label: string, at: StoppedAt, cause: unknown) {
    const { partition, offset, type } = at;
    const where = offset === undefined ? '' : ` at offset ${offset} of partition ${partition}`;
    super(`${label} stopped${where}${type === undefined ? '' : ` (${type})`}: ${messageOf(cause)}`, { cause });
    this.partition = partition;
    this.offset = offset;
    this.type = type;
  }

  /** Whether `value` is a StoppedError, including one from another copy of this package. */
  static is(value: unknown): value is StoppedError {
    return value instanceof StoppedError;
  }
}

/** The maximum length of an error message that is written to the store. */
const RECORDED_CHARACTERS_MAX = 1_000;

/** The message of any thrown value. Never throws, even if the value cannot be converted to a string. */
export function messageOf(thrown: unknown): string {
  try {
    return String(thrown instanceof Error ? thrown.message : thrown);
  } catch {
    return 'a value that cannot be converted to a string';
  }
}

/** Like `messageOf`, but truncated for storage. */
export function recordedMessageOf(thrown: unknown): string {
  return messageOf(thrown).slice(0, RECORDED_CHARACTERS_MAX);
}
