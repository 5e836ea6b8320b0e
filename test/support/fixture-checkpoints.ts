// The view and the consumer of a release fixture. The release and this build run them with the same options.
import type { FollowState, Ledgerline, Store } from '@ledgerline/client';
import type { PoolClient } from 'pg';
import { READY_MS, until } from './processes.ts';

const MARKERS = { name: 'markers', types: ['marker'] };

/** The options of a client whose name has one of the fixture's grants. The checkpoints belong to `auditor`. */
export function scopedAs(name: 'auditor' | 'merchant') {
  return { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS, onBehalfOf: { name, role: 'scoped' } } as const;
}

/** Updates the view, and returns the offsets that it applied now and those in its table. */
export async function updateView(ledger: Ledgerline, store: Store<PoolClient>): Promise<{ applied: number[]; rows: number[] }> {
  const applied = new Set<number>();
  await using view = ledger.view({
    ...{ ...MARKERS, store, onState() {} },
    clear: async (db) => void (await db.query('CREATE TABLE markers (at int)')),
    async apply({ offset }, db) {
      applied.add(offset);
      await db.query('INSERT INTO markers VALUES ($1)', [offset]);
    },
  });
  const { rows } = await view.read((db) => db.query('SELECT at FROM markers ORDER BY at'), { after: 'everything' });
  return { applied: [...applied], rows: rows.map(({ at }) => at) };
}

/** Runs the consumer until it has caught up, and returns the offsets that it handled. */
export async function drainConsumer(ledger: Ledgerline, store: Store<PoolClient>): Promise<number[]> {
  const handled: number[] = [];
  const states: FollowState[] = [];
  const consumer = ledger.consume({
    ...MARKERS,
    store,
    handle: ({ offset }) => handled.push(offset),
    onState: (state) => states.push(state),
  });
  const drained = until('the consumer is live', () => states.some(({ kind }) => kind === 'live' || kind === 'stopped'));
  await Promise.all([consumer.ended, drained.finally(() => consumer.close())]);
  return handled;
}
