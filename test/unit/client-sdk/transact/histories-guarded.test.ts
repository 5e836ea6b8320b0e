// Random concurrent decisions that read a guard key, and then count the items of its group outside `decision`. Every
// writer of a group puts its guard, so a committed count must equal the number of earlier items in the log.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Decision, Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../../../cmd/shared/random.ts';
import { runsOf } from '../../../support/property-runs.ts';

const SEEDS = runsOf(2);
const WORKERS = 4;
const CALLS = 5;
const PATIENT = { defaultDeadlineMs: 60_000 };
const ENDINGS = ['writes', 'writes', 'writes', 'writes', 'returns', 'refuses', 'throws'] as const;

type Count = (group: string) => Promise<number>;
type Shape = (decision: Decision, count: () => Promise<number>, other: string) => Promise<number>;

/** Where the count is read, relative to the reads of `decision` that follow the guard. */
const SHAPES = {
  last: (_decision, count) => count(),
  'before another key': async (decision, count, other) => {
    const counted = await count();
    await decision.get(other);
    return counted;
  },
  'together with other keys': async (decision, count, other) => {
    const readKeys = async (): Promise<void> => {
      for (const suffix of ['a', 'b', 'c']) await decision.get(other + suffix);
    };
    return (await Promise.all([count(), readKeys()]))[0];
  },
} satisfies Record<string, Shape>;

interface Observation {
  readonly group: string;
  readonly source: string;
  /** The number of items that the guard reflects, or 0 if its value is constant. */
  readonly version: number;
  readonly count: number;
}

function sourcesOf(ledger: Ledgerline, other: Ledgerline): Record<string, Count> {
  const view = ledger.view({
    name: 'items',
    store: memoryStore(),
    clear: () => {},
    apply: ({ type }, db) => void db.set(type, Number(db.get(type) ?? 0) + 1),
  });
  const range = async (client: Ledgerline, group: string): Promise<number> => {
    let count = 0;
    for await (const _ of client.state().range({ prefix: `items/${group}/` })) count++;
    return count;
  };
  return {
    range: (group) => range(ledger, group),
    'range of another client': (group) => range(other, group),
    balance: async (group) => Number((await ledger.accounts().get(`${group}:items`))?.balance),
    totals: async (group) => Number((await ledger.accounts().totals({ prefix: `${group}:` })).assets['EUR/2']?.balance),
    view: (group) => view.read((db) => Number(db.get(group) ?? 0)),
  };
}

interface Workload {
  readonly random: Random;
  readonly sources: Record<string, Count>;
  readonly shape: Shape;
  readonly group: string;
  /** Every writer puts the same value, so only the lock shows that the guard was written. */
  readonly isConstant: boolean;
}

async function decideAtRandom(ledger: Ledgerline, { random, sources, shape, group, isConstant }: Workload, name: string): Promise<void> {
  const [source, countOf] = random.pick(Object.entries(sources));
  const ending = random.pick(ENDINGS);
  // A function that moves money needs a key.
  const key = random.chance(0.5) || !['refuses', 'throws', 'returns'].includes(ending) ? `${group}/${name}` : undefined;
  const decide = async (decision: Decision): Promise<Observation> => {
    const version = Number((await decision.text(group)) ?? 0);
    const observation = { group, source, version, count: await shape(decision, () => countOf(group), `other/${name}`) };
    if (ending === 'refuses') decision.refuse(observation);
    if (ending === 'throws') throw new Error('rejected', { cause: observation });
    if (ending === 'returns') return observation;
    decision.log(JSON.stringify(observation)).put(group, `${isConstant ? 0 : version + 1}`);
    decision.put(`items/${group}/${name}`, '').transfer({ from: 'bank', to: `${group}:items`, amount: 1n });
    return observation;
  };
  const { version, count } = await ledger.transact({ type: group, key }, decide).then(
    ({ value }) => value,
    (error: Error) => (error.message === 'rejected' ? (error.cause as Observation) : Promise.reject(error)),
  );
  assert.ok(count >= version, `a function that ${ending} counted ${count} items by ${source} after a guard of ${version}`);
}

/** Replays the log, checks every committed count, and returns the number of items. */
async function checkCounts(ledger: Ledgerline, group: string): Promise<number> {
  let items = 0;
  for await (const { offset, deltas } of ledger.tail({ types: [group], to: await ledger.committedOffset() })) {
    const [record] = deltas;
    assert.ok(record?.kind === 'record');
    const { count, source } = JSON.parse(Buffer.from(record.data).toString()) as Observation;
    assert.equal(count, items, `offset ${offset} counted ${count} of ${items} items by ${source}`);
    items++;
  }
  return items;
}

for (const [where, shape] of Object.entries(SHAPES)) {
  for (const isConstant of [false, true]) {
    test(`a read behind a ${isConstant ? 'constant' : 'counting'} guard is serializable if it comes ${where}`, async (t) => {
      const memory = await memoryLedger();
      const [ledger, other] = await Promise.all([Ledgerline.connect(memory.url, PATIENT), Ledgerline.connect(memory.url, PATIENT)]);
      t.after(async () => {
        await Promise.all([ledger.close(), other.close()]);
        await memory.close();
      });
      const sources = sourcesOf(ledger, other);
      await ledger.accounts().open({ id: 'bank', asset: 'EUR/2', min: null });
      for (let seed = 1; seed <= SEEDS; seed++) {
        const workload = { random: new Random(seed), sources, shape, group: `group-${seed}`, isConstant };
        await ledger.accounts().open({ id: `${workload.group}:items`, asset: 'EUR/2' });
        const work = async (_: unknown, worker: number): Promise<void> => {
          // In odd histories, all calls are of one client.
          const client = seed % 2 === 0 && worker === 0 ? other : ledger;
          for (let at = 0; at < CALLS; at++) await decideAtRandom(client, workload, `${worker}.${at}`);
        };
        await Promise.all(Array.from({ length: WORKERS }, work));
        assert.ok((await checkCounts(ledger, workload.group)) > 0, `seed ${seed}`);
      }
    });
  }
}

test('the checker detects a count that lacks an earlier item', async (t) => {
  const memory = await memoryLedger();
  t.after(() => memory.close());
  for (const count of [0, 0]) await memory.ledger.submit({ type: 'group', deltas: [{ record: JSON.stringify({ count }) }] });
  await assert.rejects(checkCounts(memory.ledger, 'group'), /offset 2 counted 0 of 1 items/);
});
