// The view and the consumer that a release ran on its killed cluster, and the contents of their store.
import type { FollowState, Ledgerline, Store } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { until } from './processes.ts';

type Table = MemoryTable<number>;
export type StoredSpaces = Readonly<Record<string, { readonly rows: [string, number][]; readonly records: [string, string][] }>>;

/** Updates the view, and returns the offsets that it applied now and those in its table. */
export async function updateView(ledger: Ledgerline, store: Store<Table>, types: readonly string[]) {
  const applied: number[] = [];
  await using view = ledger.view({
    ...{ name: 'notes', store, types, clear() {}, onState() {} },
    apply({ offset }, db) {
      applied.push(offset);
      db.set(String(offset), offset);
    },
  });
  const rows = await view.read((db) => [...db].map(([, offset]) => offset));
  return { applied, rows };
}

/** Runs the consumer until it has caught up, and returns the offsets that it handled. */
export async function drainConsumer(ledger: Ledgerline, store: Store<Table>, types: readonly string[]): Promise<number[]> {
  const [handled, states]: [number[], FollowState[]] = [[], []];
  const onState = (state: FollowState) => void states.push(state);
  const consumer = ledger.consume({ name: 'notes', store, types, handle: ({ offset }) => void handled.push(offset), onState });
  const drained = until('the consumer is live', () => states.some(({ kind }) => kind === 'live' || kind === 'stopped'));
  await Promise.all([consumer.ended, drained.finally(() => consumer.close())]);
  return handled;
}

export async function spacesOf(store: Store<Table>): Promise<StoredSpaces> {
  const contentsOf = (name: string) => store.read(name, async (db, records) => ({ rows: [...db], records: [...(await records.list(''))] }));
  return Object.fromEntries(await Promise.all((await store.spaces('')).map(async (name) => [name, await contentsOf(name)])));
}

export async function storeOf(spaces: StoredSpaces): Promise<Store<Table>> {
  const store = memoryStore<number>();
  for (const [name, stored] of Object.entries(spaces))
    await store.write(name, async (db, records) => {
      for (const [key, value] of stored.rows) db.set(key, value);
      for (const [key, value] of stored.records) await records.set(key, value);
    });
  return store;
}
