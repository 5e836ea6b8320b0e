// What a view or a consumer stops with when a function of the service throws.

export interface StoppedAt {
  readonly partition?: number | undefined;
  readonly offset?: number | undefined;
  readonly type?: string | undefined;
}

/**
 * A function of the service threw, and `cause` is what it threw. Nothing after this transaction was worked on. Correct
 * the function, or the data that it needs, and start the service again.
 */
export class StoppedError extends Error {
  override readonly name = 'StoppedError';
  /** Of the transaction; `undefined` if the function was not called for one, such as `clear`. */
  readonly partition: number | undefined;
  readonly offset: number | undefined;
  readonly type: string | undefined;

  /** `who`: such as `the view balances`. */
  constructor(who: string, at: StoppedAt, cause: unknown) {
    const { partition, offset, type } = at;
    const where = offset === undefined ? '' : ` at offset ${offset} of partition ${partition}`;
    super(`${who} stopped${where}${type === undefined ? '' : ` (${type})`}: ${messageOf(cause)}`, { cause });
    this.partition = partition;
    this.offset = offset;
    this.type = type;
  }

  /** Whether `value` is a StoppedError, also one of another copy of this package. */
  static is(value: unknown): value is StoppedError {
    return value instanceof StoppedError || (value instanceof Error && value.name === 'StoppedError' && 'partition' in value);
  }
}

/** Of what a function threw, so much is recorded. */
const RECORDED_CHARACTERS_MAX = 1_000;

/** The message of any thrown value. Never throws, even if the value cannot be converted to a string. */
export function messageOf(thrown: unknown): string {
  try {
    return String(thrown instanceof Error ? thrown.message : thrown);
  } catch {
    return 'a value that cannot be converted to a string';
  }
}

/** The same, short enough for a record. */
export function recordedMessageOf(thrown: unknown): string {
  return messageOf(thrown).slice(0, RECORDED_CHARACTERS_MAX);
}
