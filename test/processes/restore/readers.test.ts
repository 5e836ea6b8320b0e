// Cursors, views and consumers across real restores, and every path by which the ancestry reaches a node.

import assert from 'node:assert/strict';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { type ConsumeOptions, Ledgerline, type Store } from '@ledgerline/client';
import { ancestryOf } from '@ledgerline/client/internal';
import { memoryStore } from '@ledgerline/client/memory';
import { postgresStore } from '@ledgerline/client/postgres';
import { sqliteStore } from '@ledgerline/client/sqlite';
import { DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { listOf } from '../../support/account-history.ts';
import { liftDrill } from '../../support/drill.ts';
import { scopedAs } from '../../support/fixture-checkpoints.ts';
import { copying, startFixtureNode } from '../../support/fixture-node.ts';
import { startGateway } from '../../support/gateway.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';

/** Offsets 3 to 12 are one entry, which the recovery target cuts. Partition 2 loses everything. */
const FORK = 7;
const END = 13;
const TARGET = ['--to', `1:${FORK}`, '--to', '2:0'];
const LOST = { code: 'OTHER_HISTORY', restoredOffset: FORK };
const SCOPED = { onBehalfOf: { name: 'shop', role: 'scoped' } } as const;

async function run(words: readonly string[]): Promise<string> {
  const { code, out, err } = await commandInProcess(words);
  assert.equal(code, 0, out + err);
  return out;
}

function pay(ledger: Ledgerline, name: string, length: number) {
  return Promise.all(
    Array.from({ length }, (_, at) => ledger.accounts().transfer({ key: `${name}-${at}`, from: 'bank', to: 'shop', amount: 1n })),
  );
}

/** An old cluster with its backup, and the means to restore others. */
async function site(context: TestContext) {
  const scope = new Cleanups();
  context.after(() => scope.run());
  const directory = await temporaryDirectory(scope);
  const path = (name: string) => join(directory, name);
  const connect = async ({ url }: DevCluster, options = {}) => {
    const ledger = await Ledgerline.connect(url, { deadlineMs: READY_MS, ...options });
    scope.after(() => ledger.close());
    return ledger;
  };
  const start = async (name: string, source: readonly string[], options: Partial<DevClusterOptions> = {}) => {
    const cluster = await DevCluster.prepare({ directory: path(name), nodes: 1, partitions: 2, basePort: 0, ...options });
    scope.after(() => cluster.stop('SIGKILL'));
    if (source.length > 0) {
      await run(['restore', ...source, '--drill', '--config', cluster.configFile('n1')]);
      await liftDrill(cluster.dataDirectory('n1'));
    }
    cluster.startNode('n1');
    await ready(cluster);
    return { cluster, ledger: await connect(cluster), scoped: await connect(cluster, SCOPED) };
  };
  const old = await start('old', []);
  await old.ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await old.ledger.accounts().grant({ key: 'grant', name: 'shop', read: ['shop'] });
  await pay(old.ledger, 'batch', 10);
  await pay(old.ledger, 'late', 1);
  await old.ledger.submit({ partition: 2, type: 'note', data: 'lost' });
  assert.equal((await old.ledger.get(FORK))?.index, (await old.ledger.get(FORK + 1))?.index);
  await run(['backup', 'save', path('backup'), '--url', old.cluster.url]);
  return { scope, path, connect, start, old };
}

async function placeOf(ledger: Ledgerline, offset: number): Promise<string> {
  return (await ledger.get(offset))?.place ?? '';
}

async function offsetsAfter(ledger: Ledgerline, after: string, filter = {}): Promise<number[]> {
  return (await listOf(ledger.tail({ after, to: await ledger.committedOffset(), ...filter }))).map(({ offset }) => offset);
}

const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, at) => from + at);

test('readers continue up to the fork, and stop or rewind beyond it', async (context) => {
  const { scope, path, start, old } = await site(context);
  const next = await start('next', [path('backup'), ...TARGET]);
  const { http } = await startGateway(scope, next.cluster);
  const roles = ['ledger', 'scoped'] as const;

  await context.test('status has the forks', async () => {
    const cli = await run(['status', '--url', next.cluster.url, '-o', 'json']);
    for (const text of [JSON.stringify(await next.scoped.status()), cli, await (await fetch(`${http}/v1/status`)).text()])
      assert.match(text, /"restoredOffset": ?7,.*"restoredOffset": ?0,/s);
    assert.doesNotMatch(JSON.stringify(await old.ledger.status()), /restoredOffset/);
  });

  for (const end of [FORK, FORK + 10]) {
    await context.test(`cursors in a log that ends with offset ${end}`, async () => {
      await pay(next.ledger, 'new', end - FORK);
      for (const role of roles) {
        const lines = await listOf(old[role].accounts().statement('shop'));
        for (const offset of [FORK - 1, FORK, FORK + 1, END]) {
          const after = await placeOf(old[role], offset);
          const accounts = next[role].accounts();
          const line = lines.find((one) => one.offset === offset)?.cursor;
          const reads = [
            () => offsetsAfter(next.ledger, after),
            () => offsetsAfter(next.scoped, after),
            () => offsetsAfter(next[role], after, { accounts: ['shop'] }),
            async () => (await listOf(accounts.transactions({ after }))).map((one) => one.offset),
            async () => (await listOf(accounts.statement('shop', { after: line }))).map((one) => one.offset),
          ];
          for (const read of reads) {
            if (offset > FORK) await assert.rejects(read, LOST);
            else assert.deepEqual(await read(), range(offset + 1, end));
          }
          assert.equal((await fetch(`${http}/v1/log?after=${after}`)).status, offset > FORK ? 409 : 200);
          if (offset <= FORK) continue;
          for (const route of ['log', 'log/events'])
            assert.match(await (await fetch(`${http}/v1/${route}?after=${after}`)).text(), /"restoredOffset":7/);
          const { out, err } = await commandInProcess(['tail', '--after', after, '--url', next.cluster.url, '-o', 'json']);
          assert.match(out + err, /"restoredOffset": ?7/);
        }
      }
    });
  }

  await context.test('a shortened entry has no receipt for its old digest', async () => {
    await assert.rejects(next.ledger.receipt(await placeOf(old.ledger, FORK)), { code: 'OTHER_HISTORY' });
  });

  await context.test('a view that is ahead must be rebuilt', async () => {
    const store = memoryStore<number>();
    for (const { scoped } of [old, next]) {
      await using view = scoped.view({
        name: 'last',
        store,
        partitions: [1],
        clear() {},
        apply: ({ offset }, db) => void db.set('last', offset),
      });
      const read = () => view.read((db) => db.get('last'));
      if (scoped === next.scoped) await assert.rejects(read, LOST).then(() => view.rebuild());
      assert.equal(await read(), await scoped.committedOffset());
    }
  });

  await next.ledger.submit({ partition: 2, type: 'note', data: 'new' });
  const stores = {
    memory: async () => memoryStore(),
    SQLite: async () => sqliteStore({ file: ':memory:' }),
    PostgreSQL: async () => postgresStore({ pool: (await TestPostgres.start(scope)).pool() }),
  };
  const skips = { memory: false, SQLite: needs('SQLite'), PostgreSQL: needs('PostgreSQL') };
  for (const kind of ['memory', 'SQLite', 'PostgreSQL'] as const)
    await context.test(`consumers in ${kind}`, { skip: skips[kind] }, async () => {
      const store = await stores[kind]();
      for (const role of roles) await checkConsumers({ old: old[role], next: next[role] }, { store, name: role, partitions: [1] });
      await checkUnstored({ old: old.scoped, next: next.scoped }, store);
      const options = { store, name: 'all', rewind: true };
      await handledBy(old.ledger, options);
      assert.deepEqual(await handledBy(next.ledger, options), [1, ...range(FORK + 1, FORK + 10)]);
    });
});

/** The sorted offsets that a consumer handles until it is live. */
async function handledBy(ledger: Ledgerline, options: Omit<ConsumeOptions, 'handle'>): Promise<number[]> {
  const handled: number[] = [];
  let kind = '';
  const onState: ConsumeOptions['onState'] = (state) => {
    kind = state.kind;
  };
  await using consumer = ledger.consume({ ...options, handle: ({ offset }) => handled.push(offset), onState });
  await until('the consumer is live or stopped', () => kind === 'live' || kind === 'stopped');
  if (kind === 'stopped') await consumer.ended;
  return handled.sort((left, right) => left - right);
}

async function checkConsumers({ old, next }: Record<'old' | 'next', Ledgerline>, options: Omit<ConsumeOptions, 'handle'>): Promise<void> {
  const fresh = range(FORK + 1, FORK + 10);
  // Offset 5 blocks the checkpoint below the fork, and there is a dead letter on each side of it.
  const first = old.consume({
    ...options,
    ...{ concurrency: 4, attempts: 1, onFailure: 'dead-letter' },
    async handle({ offset }, { signal }) {
      if (offset === 5) await new Promise((resolve) => signal.addEventListener('abort', resolve));
      if ([5, FORK, END].includes(offset)) throw new Error('not handled');
    },
  });
  await until('both dead letters are stored', async () => (await first.deadLetters()).length === 2);
  await first.close();
  if (options.name === 'scoped') {
    // Its idempotency keys derive from the position, so only a move continues it.
    for (const rewind of [false, true])
      await assert.rejects(handledBy(next, { ...options, rewind }), { ...LOST, hint: /gets a new id.*partition: 1, offset: 5 / });
    const stopped = next.consume({ ...options, handle: () => assert.fail() });
    await assert.rejects(stopped.ended, LOST);
    await stopped.moveTo({ partition: 1, offset: 5 });
    assert.deepEqual(await handledBy(next, options), [5, 6, FORK, ...fresh]);
  } else {
    await assert.rejects(handledBy(next, options), { ...LOST, hint: /rewind: true/ });
    assert.deepEqual(await handledBy(next, { ...options, rewind: true }), [5, ...fresh]);
  }
  assert.deepEqual(
    (await first.deadLetters()).map(({ offset }) => offset),
    [FORK],
  );
  await first.moveTo({ partition: 1, offset: FORK + 1 });
  assert.deepEqual(await handledBy(next, options), fresh);
  await first.moveTo({ partition: 1, offset: FORK + 2 });
  await assert.rejects(handledBy(next, options), LOST);
  const rewound = handledBy(next, { ...options, rewind: true });
  if (options.name === 'scoped') await assert.rejects(rewound, LOST);
  else assert.deepEqual(await rewound, fresh);
}

/** Uses a new client, which has not cached the ancestry. */
async function forksIn({ url }: Pick<DevCluster, 'url'>): Promise<string> {
  await using ledger = await Ledgerline.connect(url, { deadlineMs: READY_MS });
  return (await ancestryOf(ledger)).map(({ forks, hasTarget }) => `${forks}${hasTarget ? ' cut' : ''}`).join('; ');
}

async function restart(cluster: DevCluster, id: string, removed: readonly string[] = []): Promise<void> {
  await cluster.kill(id, 'SIGTERM');
  for (const name of removed) await rm(join(cluster.dataDirectory(id), name), { recursive: true });
  cluster.startNode(id);
  await ready(cluster, { everyNode: true });
}

test('the ancestry survives rebuilt directories and the replacement of every node', async (context) => {
  const { path, start } = await site(context);
  const { cluster } = await start('next', [path('backup'), ...TARGET]);
  for (const name of ['state', 'key-index']) {
    await restart(cluster, 'n1', [name]);
    assert.equal(await forksIn(cluster), '7,0 cut');
  }
  const { client, peer } = await cluster.startJoining('n2');
  const members = (...words: string[]) => commandInProcess(['members', ...words, '--url', cluster.url]).then(({ code }) => code === 0);
  await until('n2 is added', () => members('add', 'n2', '--peer', peer, '--client', client));
  await until('n2 is promoted', () => members('promote', 'n2'));
  // The removal fails unless joining has stored both copies.
  await restart(cluster, 'n2', ['state/ancestry', 'key-index/ancestry']);
  await until('n1 is removed', () => members('remove', 'n1', '--force'));
  await cluster.kill('n1');
  cluster.forget('n1');
  await restart(cluster, 'n2');
  assert.equal(await forksIn(cluster), '7,0 cut');
});

test('every kind of source passes the ancestry to a second restore', async (context) => {
  const { path, start, old } = await site(context);
  const [url, saved] = [pathToFileURL(path('archive')).href, pathToFileURL(path('saved')).href];
  const { cluster, ledger } = await start('next', [path('backup'), ...TARGET], { archive: { url } });
  await run(['backup', 'save', saved, '--snapshot', '--url', cluster.url]);
  await pay(ledger, 'new', 2);
  for (const target of [path('online'), saved]) await run(['backup', 'save', target, '--url', cluster.url]);
  await until('the archive is complete', async () => (await ledger.status()).partitions[0]?.nodes[0]?.storage?.archive?.offset === 9);
  await restart(cluster, 'n1', ['state/ancestry', 'key-index/ancestry']);
  await until('the node has read its archive', async () => (await forksIn(cluster)) === '7,0 cut');
  await cluster.stop();
  await run(['backup', 'save', path('salvaged'), '--from-data', cluster.dataDirectory('n1')]);
  for (const [at, source] of [path('online'), path('salvaged'), url, saved].entries()) {
    const third = await start(`third-${at}`, [source]);
    assert.equal(await forksIn(third.cluster), '9,0; 7,0 cut', source);
    for (const role of ['ledger', 'scoped'] as const) {
      assert.deepEqual(await offsetsAfter(third[role], await placeOf(old[role], FORK)), [8, 9]);
      await assert.rejects(offsetsAfter(third[role], await placeOf(old[role], FORK + 1)), LOST);
    }
    await third.cluster.stop();
  }
  assert.equal(await forksIn((await start('earlier', [url, '--to', '1:5'])).cluster), '5,0 cut; 5,0 cut');
});

test('a cluster that 0.6.0 restored has no ancestry, and continues only unscoped cursors', async (context) => {
  const fixture = 'test/fixtures/release-6f3c8a0';
  const old = await startFixtureNode(context, copying(fixture));
  const restored = await startFixtureNode(context, (node) => cp(`${fixture}/restored/data`, node.dataDirectory('n1'), { recursive: true }));
  const end = await restored.ledger.committedOffset();
  const offsetsAfter = async (ledger: Ledgerline, after: string) =>
    (await listOf(ledger.tail({ after, to: end }))).map(({ offset }) => offset);
  assert.deepEqual(await ancestryOf(restored.ledger), []);
  assert.deepEqual(await offsetsAfter(restored.ledger, await placeOf(old.ledger, end - 1)), [end]);
  await using before = await Ledgerline.connect(old.cluster.url, scopedAs('auditor'));
  await using after = await Ledgerline.connect(restored.cluster.url, scopedAs('auditor'));
  await assert.rejects(offsetsAfter(after, await placeOf(before, end - 1)), { code: 'OTHER_HISTORY', message: /another cluster/ });
});

/** Scoped consumers whose stored checkpoint is below the fork. Only those that went beyond it must stop. */
async function checkUnstored({ old, next }: Record<'old' | 'next', Ledgerline>, store: Store<unknown>): Promise<void> {
  const optionsOf = (name: string) => ({ store, name, partitions: [1], rewind: true, takeoverMs: 1_000 });
  /** Closes a consumer while it handles this offset. If it `crashes`, the store gets no write from offset 5 on. */
  const interrupt = async (name: string, { at, crashes }: { readonly at: number; readonly crashes: boolean }): Promise<void> => {
    let reached = 0;
    const failing: Store<unknown> = {
      write: (...call) => (crashes && reached >= 5 ? Promise.reject(new Error('crashed')) : store.write(...call)),
      read: (...call) => store.read(...call),
      spaces: (prefix) => store.spaces(prefix),
      drop: (space) => store.drop(space),
      isTransient: () => true,
    };
    const consumer = old.consume({
      ...{ ...optionsOf(name), store: failing, onState() {} },
      async handle({ offset }, { signal }) {
        reached = offset;
        if (offset === at) await new Promise((_, reject) => signal.addEventListener('abort', reject));
      },
    });
    await until(`${name} has reached offset ${at}`, () => reached === at);
    await consumer.close().catch(() => {});
  };
  await interrupt('behind', { at: FORK, crashes: false });
  assert.deepEqual(await handledBy(next, optionsOf('behind')), range(FORK, FORK + 10));

  await interrupt('in_flight', { at: FORK + 1, crashes: false });
  await interrupt('crashed', { at: END, crashes: true });
  // An orderly run that has not caught up does not prove how far the crashed one came.
  await interrupt('crashed', { at: 6, crashes: false });
  for (const [name, offset] of Object.entries({ in_flight: FORK + 1, crashed: 6 })) {
    const refusal = { ...LOST, hint: new RegExp(`gets a new id.*partition: 1, offset: ${offset} `) };
    await assert.rejects(handledBy(next, optionsOf(name)), refusal);
    const stopped = next.consume({ ...optionsOf(name), handle: () => assert.fail() });
    await assert.rejects(stopped.ended, refusal);
    await stopped.moveTo({ partition: 1, offset });
    assert.deepEqual(await handledBy(next, optionsOf(name)), range(offset, FORK + 10));
  }
}
