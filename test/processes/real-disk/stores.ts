// A LevelDB state store and a key index next to a log, as on a node. Each entry changes both deterministically, so
// after a crash they must equal a replay up to some index between the last acknowledged one and the end of the log.

import type { KeyStore } from '../../../consensus/ports/key-index.ts';
import type { StateChange, StateStore } from '../../../consensus/ports/state-store.ts';
import type { Entry } from '../../../consensus/vocabulary/types.ts';
import { KEY_INDEX_DIRECTORY, STATE_DIRECTORY } from '../../../log/level/directories.ts';
import { openLevelKeyIndex } from '../../../log/level/level-key-index.ts';
import { openLevelStateStore } from '../../../log/level/level-state-store.ts';
import { Violation } from '../../checking/crash-states/expectation.ts';
import { type NamedKey, packKeys } from '../../support/key-rows.ts';

const PARTITION = 1;
/** The number of state keys. It is small, so that keys are overwritten often. */
const KEYS = 29;
const PAIRS_MAX = 10_000;
const BYTES_MAX = 1_000_000_000;

/** The state index and the key-index offset that were acknowledged as durable. */
export interface AppliedNote {
  readonly kind: 'applied';
  readonly index: number;
  readonly offset: number;
}

export class Stores {
  readonly #state: StateStore;
  readonly #keys: KeyStore;
  #appliedIndex = 0;
  #appliedOffset = 0;

  private constructor(state: StateStore, keys: KeyStore) {
    this.#state = state;
    this.#keys = keys;
  }

  static async open(path: string): Promise<Stores> {
    return new Stores(await openLevelStateStore(`${path}/${STATE_DIRECTORY}`), await openLevelKeyIndex(`${path}/${KEY_INDEX_DIRECTORY}`));
  }

  /** `log` has all durable entries, from index 1. */
  async check(log: readonly Entry[], acknowledged: AppliedNote): Promise<void> {
    this.#appliedIndex = await this.#checkState(log, acknowledged.index);
    this.#appliedOffset = await this.#checkKeys(log, acknowledged.offset);
  }

  async #checkState(log: readonly Entry[], acknowledged: number): Promise<number> {
    const { index, offset } = await this.#state.progress(PARTITION);
    checkRange('the state', index, { from: acknowledged, to: log.length });
    if (offset !== offsetAfter(log.slice(0, index))) throw new Violation(`the state at index ${index} says offset ${offset}`);
    const expected = [...stateAfter(log.slice(0, index))].map(([key, value]) => `${key}=${value}`).sort();
    const view = await this.#state.view(PARTITION);
    const found = await view.range({ from: new Uint8Array(), to: undefined, limit: PAIRS_MAX, bytesMax: BYTES_MAX });
    await view.close();
    const isRight = found.map(({ key, value }) => `${hex(key)}=${hex(value)}`).join() === expected.join();
    if (!isRight) throw new Violation(`the state is not what the log up to ${index} makes of it`);
    return index;
  }

  async #checkKeys(log: readonly Entry[], acknowledged: number): Promise<number> {
    const offset = await this.#keys.appliedOffset(PARTITION);
    checkRange('the key index', offset, { from: acknowledged, to: offsetAfter(log) });
    const batches = log.filter(hasKey);
    const ids = batches.map((entry) => keyOf(entry).id);
    const records = ids.length === 0 ? [] : await this.#keys.getMany(PARTITION, ids);
    for (const [at, entry] of batches.entries()) {
      const isThere = records[at]?.offset === entry.firstOffset;
      if (isThere !== offsetAfter([entry]) <= offset)
        throw new Violation(`the key at offset ${entry.firstOffset} is ${isThere ? '' : 'not '}there, the index is at ${offset}`);
    }
    return offset;
  }

  /** Applies the log entries that are not applied yet. */
  async apply(log: readonly Entry[]): Promise<AppliedNote> {
    const note: AppliedNote = { kind: 'applied', index: log.length, offset: offsetAfter(log) };
    const entries = log.slice(this.#appliedIndex);
    const keys = log.filter((entry) => hasKey(entry) && entry.firstOffset > this.#appliedOffset).map(keyOf);
    await Promise.all([
      entries.length > 0 && this.#state.apply(PARTITION, entries.flatMap(changesOf), { index: note.index, offset: note.offset }),
      keys.length > 0 && this.#keys.put(PARTITION, packKeys(keys), note.offset),
    ]);
    this.#appliedIndex = note.index;
    this.#appliedOffset = note.offset;
    return note;
  }
}

function checkRange(what: string, found: number, { from, to }: { from: number; to: number }): void {
  if (found < from) throw new Violation(`${what} is at ${found}, acknowledged was ${from}`);
  if (found > to) throw new Violation(`${what} is at ${found}, ahead of the log, which ends at ${to}`);
}

/** Every third entry deletes what an earlier one put. */
function changesOf(entry: Entry): StateChange[] {
  const key = Uint8Array.of(entry.index % KEYS);
  const other = Uint8Array.of((entry.index * 7) % KEYS);
  return [
    { key, value: entry.digest },
    { key: other, value: entry.index % 3 === 0 ? undefined : entry.payload.slice(0, 200) },
  ];
}

function stateAfter(log: readonly Entry[]): Map<string, string> {
  const state = new Map<string, string>();
  for (const { key, value } of log.flatMap(changesOf)) {
    if (value === undefined) state.delete(hex(key));
    else state.set(hex(key), hex(value));
  }
  return state;
}

function hasKey(entry: Entry): boolean {
  return entry.count > 0;
}

function keyOf(entry: Entry): NamedKey {
  return { id: entry.digest.slice(0, 16), record: { offset: entry.firstOffset, content: entry.digest.slice(16), isVoid: false } };
}

/** The last offset of a log that starts at index 1, or of one entry. It is 0 if there is none. */
function offsetAfter(log: readonly Entry[]): number {
  const last = log.at(-1);
  return last === undefined ? 0 : last.firstOffset + last.count - 1;
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
