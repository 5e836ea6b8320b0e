// Tracks whether a command may have written to the cluster. From then on, an unexpected failure must have the outcome
// `unknown`: `none` invites a retry under a new idempotency key, which would pay twice.
import type { KeyInput } from '@ledgerline/client';
import { CommandError, describeError, EXIT } from './exit.ts';

/** The hint for a write whose outcome is unknown. `key` is the one in its receipt or error, once there is one. */
export type NextStep = (key: KeyInput | undefined) => string;

export class SentWrites {
  #nextStep: NextStep | undefined;
  #key: KeyInput | undefined;
  #isPartial = false;

  /** Whether a failure of the command leaves some of its writes committed. */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  /** Call this when one of several writes has committed. */
  markPartial(): void {
    this.#isPartial = true;
  }

  get isAnySent(): boolean {
    return this.#nextStep !== undefined;
  }

  /** Call this before a write is sent. A command that uses it instead of `send` reports its own refusals. */
  record(nextStep: NextStep): void {
    this.#nextStep = nextStep;
  }

  /** Runs `write`, whose last step must be the call that writes. A write that is refused does not count as sent. */
  async send<T>(nextStep: NextStep, write: () => Promise<T>): Promise<T> {
    const earlier = this.#nextStep;
    this.record(nextStep);
    try {
      const result = await write();
      this.#key = keyOf(result);
      return result;
    } catch (error) {
      this.#key = keyOf(error);
      const isRefused = error instanceof CommandError || (error instanceof Error && 'outcome' in error && error.outcome === 'none');
      if (isRefused) this.#nextStep = earlier;
      throw this.failure(error);
    }
  }

  /** Call this when the cluster has accepted an administrative change, and the command only waits for its effect. */
  clear(): void {
    this.#nextStep = undefined;
  }

  /** The error to report for a command that `error` has stopped. */
  failure(error: unknown): unknown {
    if (this.#nextStep === undefined || isResult(error)) return error;
    // Its own hint has the correction, and the same care for an earlier attempt.
    if (isRefusedUnsent(error)) return error;
    const isAbort = error instanceof Error && error.name === 'AbortError';
    const { code, message } = isAbort ? { code: 'ABORTED', message: 'the command was interrupted' } : describeError(error);
    const first = code === 'FORBIDDEN' ? 'first get the missing rights, or use a certificate that has them: ' : '';
    return new CommandError(message, { exit: EXIT.outcomeUnknown, code, hint: first + this.#nextStep(this.#key), cause: error });
  }
}

/** Whether the command itself reports what became of its writes. A usage error would claim that there were none. */
function isResult(error: unknown): boolean {
  return error instanceof CommandError && error.exit !== EXIT.usage && error.exit !== EXIT.interrupted;
}

/** Whether the SDK has refused a write without sending it, although an earlier one may have committed. */
function isRefusedUnsent(error: unknown): boolean {
  // As `refusalOf` does, which would load the SDK for every command.
  return Symbol.for('ledgerline.refusal') in Object(error);
}

function keyOf(receiptOrError: unknown): KeyInput | undefined {
  return (receiptOrError as { readonly key?: KeyInput } | undefined)?.key;
}
