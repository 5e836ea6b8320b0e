// Calls the service's `handle` and `orderBy`, and enforces their contracts. Retries are left to the caller.
import { isUtf8 } from 'node:buffer';
import type { CommittedTransaction } from '../../api/api.ts';
import type { HandlerContext } from '../../api/api-derive.ts';
import { invalid, LedgerlineError } from '../../api/errors.ts';
import { startPlainTimer, within } from '../../cluster/within.ts';
import { shown } from '../../input/arguments.ts';
import type { StallWatch } from '../stall-watch.ts';
import type { BatchHandler } from './batch-queue.ts';
import type { ConsumerPlan } from './consumer-plan.ts';

const TIMEOUT_HINT = 'check the receiver, or raise `timeoutMs`. The call may still take effect, so the handler must be idempotent';

/** One attempt. Rejects if the handler fails or exceeds `timeoutMs`. */
export type Attempt = (transaction: CommittedTransaction, context: HandlerContext) => Promise<unknown>;

/** A batch handler is called as it is. */
export function handlerOf({ handler: handle, timeoutMs }: ConsumerPlan, stalls: StallWatch): Attempt | BatchHandler {
  if (typeof handle !== 'function') return handle;
  const call = async (transaction: CommittedTransaction, context: HandlerContext): Promise<unknown> => {
    if (timeoutMs === undefined) return handle(transaction, context);
    return callWithTimeout(timeoutMs, context.signal, (signal) => handle(transaction, { ...context, signal }));
  };
  return (transaction, context) => stalls.watch('handle', transaction, () => call(transaction, context));
}

/** Stops waiting at the timeout, because a handler that hangs may ignore its signal too. */
async function callWithTimeout(ms: number, outer: AbortSignal, run: (signal: AbortSignal) => unknown): Promise<unknown> {
  // Not `AbortSignal.any`: in Node.js 20, each call of it leaks memory for as long as `outer` lives.
  const controller = new AbortController();
  const forward = (): void => controller.abort(outer.reason);
  if (outer.aborted) forward();
  outer.addEventListener('abort', forward);
  let timeout: LedgerlineError | undefined;
  const orElse = (): never => {
    timeout = new LedgerlineError('DEADLINE', `the handler did not return within ${ms} ms`, { hint: TIMEOUT_HINT });
    throw timeout;
  };
  try {
    return await within(async () => run(controller.signal), { timeoutMs: ms, startTimer: startPlainTimer, orElse });
  } finally {
    // The outcome is settled by now, so a handler that returns on abort acknowledges nothing.
    if (timeout !== undefined) controller.abort(timeout);
    outer.removeEventListener('abort', forward);
  }
}

/** Transactions with the same ordering key are handled in order. Throws what `orderBy` throws, or INVALID. */
export function orderKeyOf({ orderBy, concurrency }: ConsumerPlan, transaction: CommittedTransaction): string {
  if (orderBy === undefined) return concurrency === 1 ? '' : String(transaction.offset);
  const key: unknown = orderBy(transaction);
  if (key === undefined || key === null) return '';

  if (key instanceof Uint8Array) return bytesKey(Buffer.from(key.buffer, key.byteOffset, key.length));
  if (typeof key === 'string' || typeof key === 'number' || typeof key === 'bigint') return String(key);
  Promise.resolve(key).catch(() => undefined);
  throw invalid(`orderBy: expected it to return a string, a number or bytes, synchronously; found ${shown(key)}`);
}

/**
 * UTF-8 bytes give the same key as the string that they encode. Other bytes are hex-encoded. If the result collides
 * with another key, that only reduces concurrency.
 */
function bytesKey(bytes: Buffer): string {
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'hex');
}
