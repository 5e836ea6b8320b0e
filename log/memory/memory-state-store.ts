// An in-memory state store for all partitions, for ephemeral nodes.
import type { Binding } from '../../consensus/ports/binding.ts';
import type { StateChange, StatePair, StateProgress, StateStore, StateView } from '../../consensus/ports/state-store.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { countLeading } from '../../consensus/vocabulary/binary-search.ts';
import { bytesOf, inOrder, perPartition, textOf } from './maps.ts';

type Pairs = Map<string, Uint8Array>;

/** The state of one partition. It is copied on write while views are open, so they keep a stable snapshot. */
export class PartitionState {
  progress: StateProgress = { index: 0, offset: 0 };
  binding: Binding | undefined;
  #pairs: Pairs = new Map();
  #ordered: [string, Uint8Array][] | undefined;
  #views = 0;

  /** The current values, keyed by `textOf` of their keys. */
  get pairs(): ReadonlyMap<string, Uint8Array> {
    return this.#pairs;
  }

  clear(): void {
    this.progress = { index: 0, offset: 0 };
    this.binding = undefined;
    this.#pairs = new Map();
    this.#ordered = undefined;
    this.#views = 0;
  }

  change(changes: readonly StateChange[], progress: StateProgress, binding = this.binding): void {
    if (this.#views > 0 && changes.length > 0) {
      this.#pairs = new Map(this.#pairs);
      this.#views = 0;
    }
    for (const { key, value } of changes) {
      if (value === undefined) this.#pairs.delete(textOf(key));
      else this.#pairs.set(textOf(key), value.slice());
    }
    if (changes.length > 0) this.#ordered = undefined;
    this.progress = progress;
    this.binding = binding;
  }

  view(): StateView {
    const pairs = this.#pairs;
    let ordered = this.#ordered;
    let isOpen = true;
    this.#views++;
    const check = (): void => assert(isOpen, 'a view is not read after it is closed');
    return {
      progress: this.progress,
      getMany: async (keys) => {
        check();
        return keys.map((key) => pairs.get(textOf(key))?.slice());
      },
      range: async (options) => {
        check();
        ordered ??= inOrder(pairs);
        if (pairs === this.#pairs) this.#ordered = ordered;
        return rangeOf(ordered, options);
      },
      close: async () => {
        if (isOpen && pairs === this.#pairs) this.#views--;
        isOpen = false;
      },
    };
  }
}

/** Creates a store over the given partitions, which are empty by default. Closing it has no effect. */
export function memoryStateStore(stateOf = perPartition(() => new PartitionState())): StateStore {
  let savedNote: Uint8Array | undefined;
  return {
    progress: async (partition) => stateOf(partition).progress,
    async apply(partition, changes, progress, binding) {
      const state = stateOf(partition);
      const { index, offset } = state.progress;
      assert(progress.index >= Math.max(1, index) && progress.offset >= offset, 'the applied position of the state never decreases');
      state.change(changes, progress, binding);
    },
    view: async (partition) => stateOf(partition).view(),
    async load(partition, pairs, progress, binding) {
      assert(progress.index >= 1, 'a loaded state has an index of at least 1');
      const state = stateOf(partition);
      state.clear();
      state.change(await collectAscendingPairs(pairs), progress, binding);
    },
    binding: async (partition) => stateOf(partition).binding,
    clear: async (partition) => stateOf(partition).clear(),
    note: async () => savedNote?.slice(),
    async saveNote(note) {
      savedNote = note.slice();
    },
    close: async () => undefined,
  };
}

/** Reads the input of a `load`, and asserts that its keys ascend. */
export async function collectAscendingPairs(pairs: AsyncIterable<StatePair>): Promise<StatePair[]> {
  const collected: StatePair[] = [];
  for await (const { key, value } of pairs) {
    const previous = collected.at(-1);
    assert(previous === undefined || Buffer.compare(previous.key, key) < 0, 'the keys of a load ascend');
    collected.push({ key: key.slice(), value: value.slice() });
  }
  return collected;
}

function rangeOf(ordered: readonly [string, Uint8Array][], { from, to, limit, bytesMax }: Parameters<StateView['range']>[0]): StatePair[] {
  const end = to === undefined ? undefined : textOf(to);
  const found: StatePair[] = [];
  let bytes = 0;
  for (let at = lowerBound(ordered, textOf(from)); found.length < limit; at++) {
    const [key, value] = ordered[at] ?? [];
    if (key === undefined || value === undefined || (end !== undefined && key >= end)) break;
    bytes += key.length + value.length;
    if (found.length > 0 && bytes > bytesMax) break;
    found.push({ key: bytesOf(key), value: value.slice() });
  }
  return found;
}

/** The position of the first key at or above `from`. */
function lowerBound(ordered: readonly [string, Uint8Array][], from: string): number {
  return countLeading(ordered.length, (at) => (ordered[at]?.[0] ?? '') < from);
}
