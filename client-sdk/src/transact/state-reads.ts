// Reads state keys from the leader for the transaction functions of a partition, in shared requests.
import type { StateValues } from '../api/api-storage.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { BatchedReads, type KeysRead } from '../read/batched-reads.ts';
import { checkKeyCount, readState, valuesOf } from '../read/state.ts';

export class StateReads {
  /** Set once a node reports that the cluster accepts `Transaction.pipelining`. A cluster never loses that support. */
  supportsPipelining = false;
  readonly #batches: BatchedReads<Uint8Array, StateValues['values'][number]>;

  constructor(context: ClientContext, partition: number) {
    this.#batches = new BatchedReads(context, partition, async ({ keys, isLinearizable, scope }) => {
      const offset = context.cluster.appliedOffset(partition);
      const at = isLinearizable ? ({ kind: 'linearizable' } as const) : ({ kind: 'at-least', offset } as const);
      const answer = valuesOf(await readState(context, scope, { query: { kind: 'get-many', keys }, at, from: 'leader' }), keys);
      this.supportsPipelining ||= answer.supportsPipelining === true;
      return answer;
    });
  }

  /** Returns the values of the keys, all at one offset. Rejects as `multiGet` does. */
  read(read: KeysRead<Uint8Array>): Promise<StateValues> {
    try {
      checkKeyCount(read.keys.length);
    } catch (error) {
      return Promise.reject(error);
    }
    return this.#batches.read(read);
  }
}
