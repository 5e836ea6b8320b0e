// What a view reports while it cannot answer: the progress of a rebuild, lag, stalls, and the cause of a deadline.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { BuildProgress, FollowState, Store, View, ViewOptions } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { assertTimesOut } from '../../../support/deadline-error.ts';
import { eachWithCluster, type SdkWorld } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';
import { collectWarnings } from '../../../support/warnings.ts';

type Table = MemoryTable<string>;

const never = (): Promise<never> => new Promise(() => undefined);
const count = (db: Table): number => [...db].length;

/** A store whose calls on the tables of a build first wait for `before`. Unlike `apply`, that blocks no other write. */
function intercepted(before: (call: 'read' | 'write', space: string) => unknown): Store<Table> {
  const store = memoryStore<string>();
  return {
    write: async (space, run) => {
      await before('write', space);
      return store.write(space, run);
    },
    read: async (space, run) => {
      await before('read', space);
      return store.read(space, run);
    },
    spaces: (prefix) => store.spaces(prefix),
    drop: (space) => store.drop(space),
    isTransient: (error) => error instanceof RangeError,
  };
}

function gate(): { readonly opened: Promise<void>; readonly open: () => void } {
  let open = (): void => undefined;
  return { opened: new Promise((resolve) => (open = resolve)), open: () => open() };
}

let world: SdkWorld;
const setUp = (): void =>
  eachWithCluster(
    (next) => {
      world = next;
    },
    { nodes: 1 },
  );
const submit = () => world.ledger.submit({ type: 'paid', data: 'x' });
const open = (options: Partial<ViewOptions<Table>> = {}): View<Table> =>
  world.ledger.view<Table>({
    ...{ name: 'sums', store: memoryStore<string>(), clear: () => {} },
    apply: ({ offset }, db) => void db.set(String(offset), ''),
    ...options,
  });

describe('a rebuild', () => {
  setUp();

  test('is joined by later calls in any instance, and reports its progress', async (context) => {
    const warnings = collectWarnings(context);
    const second = gate();
    const store = intercepted((call, space) => call === 'write' && space === 'sums_2' && second.opened);
    await Promise.all([submit(), submit()]);
    await using view = open({ store });
    await view.read(count);
    await using other = open({ store });
    await assertTimesOut((short) => view.rebuild(short), {
      code: 'DEADLINE',
      message: /still being rebuilt: 0 of 2 offsets/,
      hint: /continues/,
    });
    const reports: BuildProgress[] = [];
    const rebuilds = [
      view.rebuild({ onProgress: (progress) => reports.push(progress) }),
      other.rebuild({ onProgress: () => Promise.reject(new Error('no terminal')) }),
    ];
    await until(() => reports.length > 0 && warnings.length > 0);
    assert.deepEqual((await other.status()).building, { build: 2, applied: 0, total: 2 });
    second.open();
    await Promise.all(rebuilds);
    assert.deepEqual(
      [reports[0], reports.at(-1)],
      [0, 2].map((applied) => ({ build: 2, applied, total: 2 })),
    );
    assert.equal((await other.status()).building, undefined);
    assert.equal(warnings[0], 'the view sums: `onProgress` threw: no terminal');
  });

  test('starts again with `restart`, and after a build that has failed', async (context) => {
    collectWarnings(context);
    let isBroken = false;
    const second = gate();
    const store = intercepted((call, space) => call === 'write' && space === 'sums_2' && second.opened);
    await submit();
    await using view = open({ store, apply: () => assert.ok(!isBroken, 'no such table') });
    await view.read(count);
    const builds = new Set<number>();
    const onProgress = ({ build }: BuildProgress): unknown => builds.add(build);
    const first = view.rebuild({ onProgress });
    await until(() => builds.has(2));
    isBroken = true;
    const failures = [first, view.rebuild({ restart: true, onProgress })].map((one) => assert.rejects(one, /no such table/));
    await until(() => builds.has(3));
    second.open();
    await Promise.all(failures);
    isBroken = false;
    await view.rebuild({ onProgress });
    assert.deepEqual([...builds], [2, 3, 4]);
  });

  test('refuses invalid options', async () => {
    await using view = open();
    for (const options of [{ restart: 'yes' }, { onProgress: 1 }, { deadline: 5 }, null])
      await assert.rejects(view.rebuild(options as never), { code: 'INVALID' });
  });
});

describe('a read that passes its deadline', () => {
  setUp();

  test('blames a slow query, with any `after`', async () => {
    await using view = open();
    await view.read(count);
    const expected = { code: 'DEADLINE', message: /the query ran for \d+ ms/, hint: /faster/ };
    await Promise.all(
      ['anything', 'everything'].map((after) => assertTimesOut((short) => view.read(never, { ...short, after }), expected)),
    );
  });

  test('blames a query that keeps failing', async () => {
    await using view = open({ store: intercepted(() => undefined) });
    await view.read(count);
    const cause = new RangeError('deadlock detected');
    await assertTimesOut((short) => view.read(() => Promise.reject(cause), short), {
      message: /the query kept failing.*deadlock detected/,
      cause,
    });
  });

  test('blames a store that is silent or failing, and does not start the query late', async () => {
    let fault: (() => unknown) | undefined;
    await using view = open({ store: intercepted((call) => call === 'read' && fault?.()) });
    await view.read(count);
    const pool = gate();
    fault = () => pool.opened;
    let queries = 0;
    await assertTimesOut((short) => view.read(() => queries++, short), {
      code: 'DEADLINE',
      message: /the store did not respond/,
      hint: /pool/,
    });
    await assertTimesOut((short) => view.rebuild(short), { message: /the store did not respond/ });
    pool.open();
    await view.read(count);
    assert.equal(queries, 0);
    const cause = new RangeError('connection refused');
    fault = () => Promise.reject(cause);
    await assertTimesOut((short) => view.read(count, short), {
      code: 'DEADLINE',
      message: /the store kept failing.*connection refused/,
      cause,
    });
  });

  test('blames the cluster, even with a deadline shorter than one request to it', async () => {
    await using view = open();
    await view.read(count);
    world.cluster.elect('');
    await assertTimesOut((short) => view.read(count, short), { code: 'NO_QUORUM' });
  });

  test('blames the first build, or the offset that the tables have reached', async () => {
    let writes = gate();
    await using view = open({ store: intercepted((call, space) => call === 'write' && space === 'sums_1' && writes.opened) });
    await assertTimesOut((short) => view.read(count, short), { code: 'DEADLINE', message: /has not finished its first build/ });
    writes.open();
    await view.read(count);
    writes = gate();
    await submit();
    await assertTimesOut((short) => view.read(count, short), {
      message: /did not catch up in time: partition 1 is applied up to offset 0, and offset 1/,
    });
    writes.open();
  });

  test('blames the wait for the tables, not a query that started just before the deadline', async () => {
    let writes: Promise<unknown> | undefined;
    await using view = open({ store: intercepted((call, space) => call === 'write' && space === 'sums_1' && writes) });
    await view.read(count);
    const writing = gate();
    writes = writing.opened;
    const { place } = await submit();
    const reading = view.read(never, { deadlineMs: 2_000, after: place });
    reading.catch(() => undefined);
    await new Promise((resolve) => setTimeout(resolve, 1_700));
    writing.open();
    await assert.rejects(reading, ({ message }: Error) => !message.includes('the query'));
  });

  test('blames a hanging `apply`, which is also reported as a stall and as lag', async (context) => {
    const warnings = collectWarnings(context);
    const states: FollowState[] = [];
    const applying = gate();
    await using view = open({ apply: () => applying.opened, slowMs: 30, takeoverMs: 60_000, onState: (state) => states.push(state) });
    await until(() => states.at(-1)?.kind === 'live');
    await submit();
    await until(() => warnings.length > 0);
    assert.match(warnings[0] ?? '', /the view sums: `apply` at offset 1 of partition 1 \(paid\) has not returned within 30 ms/);
    await assertTimesOut((short) => view.read(count, short), {
      message: /`apply` at offset 1 .* has been running for/,
      hint: /check `apply`/,
    });
    const { state, lag } = await view.status();
    assert.ok(state?.kind === 'catching-up');
    assert.deepEqual([state.stall?.callback, state.stall?.offset, lag, states.at(-1)], ['apply', 1, 1, state]);
    applying.open();
    await view.read(count);
    await until(() => states.at(-1)?.kind === 'live');
    assert.deepEqual((await view.status()).partitions, [{ partition: 1, checkpoint: 1, committed: 1, lag: 0, lagMs: 0 }]);
  });
});
