// Reads of the state on any node: decides which offset the answer must reach, waits until the state does, and reads
// from one view, which says of exactly which offset it is.

import { NoSpaceError } from '../../ports/errors.ts';
import {
  type PartitionService,
  type ReadAt,
  type ReadScheduler,
  type StateAnswer,
  type StateQuery,
  VALUES_TOO_LARGE,
} from '../../ports/service.ts';
import type { StateView } from '../../ports/state-store.ts';
import { STATE_READ_BYTES_MAX, STATE_READ_PAIRS_MAX, STATE_READ_VALUES_BYTES_MAX, STATE_VALUE_BYTES_MAX } from '../../vocabulary/limits.ts';
import type { Refusal } from '../../vocabulary/types.ts';
import type { PartitionContext, RunningReplica } from '../background/context.ts';
import { Deadline } from '../background/deadline.ts';

const OVERLOADED: Refusal = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' };
/** Milliseconds before somebody is asked again who leads: a few heartbeats. */
const LEADER_RETRY_MS = 100;

/** Keys of a multiGet that are read at once. Their sizes are unknown beforehand, so this bounds the overshoot. */
const KEYS_AT_ONCE = STATE_READ_VALUES_BYTES_MAX / STATE_VALUE_BYTES_MAX;

interface ReadOptions {
  readonly at: ReadAt;
  readonly timeoutMs: number;
  readonly schedule: ReadScheduler | undefined;
}

export class StateReads {
  readonly #context: PartitionContext;
  readonly #replica: RunningReplica;
  readonly #service: PartitionService;

  /** `service`: knows the committed offset by ReadIndex, on the leader only. */
  constructor(context: PartitionContext, replica: RunningReplica, service: PartitionService) {
    this.#context = context;
    this.#replica = replica;
    this.#service = service;
  }

  /** See `PartitionService.readState`. */
  async read(query: StateQuery, { at, timeoutMs, schedule = (_, read) => read() }: ReadOptions): Promise<StateAnswer | Refusal> {
    const { stateStore, partition, timers } = this.#context;
    const { state } = this.#replica;
    const deadline = new Deadline(timers, timeoutMs);
    try {
      const offset = await this.#offsetOf(at, deadline);
      if (typeof offset !== 'number') return offset;
      if (!(await state.reached(offset, deadline))) return OVERLOADED;
      const view = await stateStore.view(partition);
      try {
        // Meanwhile another state may have begun to be loaded.
        if (state.isPaused || view.progress.offset < offset) return OVERLOADED;
        if (query.kind === 'range') return await schedule(STATE_READ_BYTES_MAX + STATE_VALUE_BYTES_MAX, () => readRange(query, view));
        // Up to the limit, plus the step that exceeds it.
        return await schedule(Math.min(query.keys.length, 2 * KEYS_AT_ONCE) * STATE_VALUE_BYTES_MAX, () => readValues(query.keys, view));
      } finally {
        await view.close();
      }
    } catch (error) {
      // The store was opened again meanwhile.
      if (error instanceof NoSpaceError) return OVERLOADED;
      throw error;
    } finally {
      deadline.cancel();
    }
  }

  #offsetOf(at: ReadAt, deadline: Deadline): Promise<number | Refusal> {
    if (at.kind === 'linearizable') return this.#committedOffset(deadline);
    return Promise.resolve(at.kind === 'at-least' ? at.offset : this.#replica.state.progress.offset);
  }

  /**
   * At least everything that was acknowledged anywhere before the call: asked of the leader, whoever that is or becomes
   * until the deadline.
   */
  async #committedOffset(deadline: Deadline): Promise<number | Refusal> {
    const { id, partition, pauses, peerRequests } = this.#context;
    for (;;) {
      const asked = this.#replica.status().leader;
      if (asked === id) {
        const result = await this.#service.committedOffset();
        if (result.kind === 'offset') return result.offset;
      } else if (asked !== undefined) {
        const offset = await peerRequests.committedOffset(asked, partition).catch(() => undefined);
        if (offset !== undefined) return offset;
      }
      if (pauses.isClosed || deadline.isOver) {
        const hint = this.#replica.status().leader;
        return { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', ...(hint === undefined ? {} : { leader: hint }) };
      }
      await pauses.wait(LEADER_RETRY_MS);
    }
  }
}

async function readValues(keys: readonly Uint8Array[], view: StateView): Promise<StateAnswer | Refusal> {
  const values: (Uint8Array | undefined)[] = [];
  let bytes = 0;
  while (values.length < keys.length) {
    // The step shrinks as the values approach the limit, but not so far that small values need many steps.
    const count = Math.max(KEYS_AT_ONCE / 4, KEYS_AT_ONCE - Math.floor(bytes / STATE_VALUE_BYTES_MAX));
    for (const value of await view.getMany(keys.slice(values.length, values.length + count))) {
      values.push(value);
      bytes += value?.length ?? 0;
    }
    if (bytes > STATE_READ_VALUES_BYTES_MAX) return VALUES_TOO_LARGE;
  }
  return { kind: 'values', offset: view.progress.offset, values };
}

async function readRange(query: Extract<StateQuery, { kind: 'range' }>, view: StateView): Promise<StateAnswer> {
  const { offset } = view.progress;
  const { from, to } = query;
  const limit = Math.min(query.limit, STATE_READ_PAIRS_MAX);
  // One more than wanted tells whether the limit cut it off; the bytes may do so before.
  const pairs = await view.range({ from, to, limit: limit + 1, bytesMax: STATE_READ_BYTES_MAX });
  if (pairs.length > limit) return { kind: 'pairs', offset, pairs: pairs.slice(0, limit), more: true };
  const last = pairs.at(-1);
  if (last === undefined) return { kind: 'pairs', offset, pairs, more: false };
  const after = new Uint8Array(last.key.length + 1);
  after.set(last.key);
  const rest = await view.range({ from: after, to, limit: 1, bytesMax: 1 });
  return { kind: 'pairs', offset, pairs, more: rest.length > 0 };
}
