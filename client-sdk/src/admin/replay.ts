// Sends one batch of a replay to the leader (docs/internals/restores.md). It is not part of the public API.
import { decodeReplayResponse, encodeReplayRequest, type ReplayAnswer, type ReplayItem } from '../../protocol/codec-replay.ts';
import { type ClientContext, withScope } from '../cluster/call-scope.ts';
import { callLeader } from '../cluster/leader-call.ts';

/** The hidden method of a client behind `replayBatch`. */
export const REPLAY = Symbol.for('ledgerline.replay');

interface ReplayBatch {
  readonly partition: number;
  readonly firstOffset: number;
  readonly items: readonly ReplayItem[];
  /** The timeout of the first attempt. */
  readonly attemptMs?: number;
  readonly signal: AbortSignal;
}

interface ReplayResult {
  readonly answer: ReplayAnswer;
  /** An earlier attempt has an unknown outcome, so a refusal does not prove that no item has committed. */
  readonly wasResent: boolean;
}

/**
 * Returns a final refusal, and retries the others. After each slow attempt, it sends only the first half of the items.
 */
export function replayBatch(ledger: object, batch: ReplayBatch): Promise<ReplayResult> {
  return Reflect.get(ledger, REPLAY)(batch);
}

export function sendReplay(context: ClientContext, { signal, attemptMs, items, ...batch }: ReplayBatch): Promise<ReplayResult> {
  const { cluster } = context;
  return withScope(context, { signal, partition: batch.partition }, async (scope) => {
    const answer = await callLeader<Exclude<ReplayAnswer, { kind: 'refused' }>>(cluster, scope, {
      method: 'replay',
      request: (waitFactor) =>
        encodeReplayRequest({ hello: cluster.hello(), ...batch, items: items.slice(0, Math.ceil(items.length / waitFactor)) }),
      decode: decodeReplayResponse,
      writes: items.length > 0,
      // `isInDoubt` then describes only the earlier attempts.
      wroteNothing: () => true,
      ...(attemptMs !== undefined && { attemptMs }),
    });
    return { answer, wasResent: scope.isInDoubt };
  });
}
