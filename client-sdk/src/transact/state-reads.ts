// Reads state keys from the leader for the transaction functions of a partition, in shared requests.
import type { StateValues } from '../api/api-storage.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { BatchedReads, type KeysRead } from '../read/batched-reads.ts';
import { checkKeyCount, readState, valuesOf } from '../read/state.ts';

export interface StateRead extends KeysRead<Uint8Array> {
  /** Requests `lastWrite` for this many of the first keys. Such a read has a request of its own. */
  readonly checkedKeys?: number;
}

export interface CheckedValues extends StateValues {
  /**
   * No transaction after this offset has written one of the `checkedKeys`. A node omits it while its stored state is
   * ahead of its ledger, after a restart.
   */
  readonly lastWrite?: number;
}

export class StateReads {
  /** Set once a node reports that the cluster accepts `Transaction.pipelining`. A cluster never loses that support. */
  supportsPipelining = false;
  readonly #context: ClientContext;
  readonly #partition: number;
  readonly #batches: BatchedReads<Uint8Array, StateValues['values'][number]>;

  constructor(context: ClientContext, partition: number) {
    this.#context = context;
    this.#partition = partition;
    this.#batches = new BatchedReads(context, partition, (read) => this.#request(read));
  }

  /** Returns the values of the keys, all at one offset. Rejects as `multiGet` does. */
  read(read: StateRead): Promise<CheckedValues> {
    try {
      checkKeyCount(read.keys.length);
    } catch (error) {
      return Promise.reject(error);
    }
    return read.checkedKeys ? this.#readAlone(read, read.checkedKeys) : this.#batches.read(read);
  }

  /** A batch of one read, whose request thus has a scope of its own. */
  async #readAlone(read: StateRead, checkedKeys: number): Promise<CheckedValues> {
    let answer: CheckedValues | undefined;
    const request = async (batch: StateRead) => (answer = await this.#request({ ...batch, checkedKeys }));
    const values = await new BatchedReads(this.#context, this.#partition, request).read(read);
    return answer ?? values;
  }

  async #request({ keys, checkedKeys, isLinearizable, scope }: StateRead): Promise<CheckedValues> {
    const offset = this.#context.cluster.appliedOffset(this.#partition);
    const at = isLinearizable ? ({ kind: 'linearizable' } as const) : ({ kind: 'at-least', offset } as const);
    const query = { kind: 'get-many', keys, ...(checkedKeys && { checkedKeys }) } as const;
    const answer = valuesOf(await readState(this.#context, scope, { query, at, from: 'leader' }), keys);
    this.supportsPipelining ||= answer.supportsPipelining === true;
    return answer;
  }
}
