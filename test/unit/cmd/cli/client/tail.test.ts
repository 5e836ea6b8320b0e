// Where `tail` starts with `--since` and `--last`, against one fake node over real gRPC.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { TailArguments } from '../../../../../cmd/cli/client/client-commands.ts';
import { runTail } from '../../../../../cmd/cli/client/tail.ts';
import { transactionOf, type World, worldOf } from '../../../../support/client-world.ts';
import { parseEnvelope } from '../../../../support/parse-envelope.ts';

/** A log of `count` transactions, one per millisecond from 2023-11-14T22:13:20.001Z. Every hundredth is `rare`. */
async function logOf(t: TestContext, count: number): Promise<World> {
  const world = await worldOf(t);
  for (let offset = 1; offset <= count; offset++) {
    const bytes = transactionOf(offset, { type: offset % 100 === 0 ? 'rare' : 'pay' });
    world.partition.commit([parseEnvelope(bytes, { transactionBytesMax: 4_096, locksMax: 8 })]);
  }
  return world;
}

async function tail({ server }: World, flags: Partial<TailArguments>): Promise<{ readonly offsets: number[]; readonly notes: string }> {
  const offsets: number[] = [];
  let notes = '';
  const streams = {
    out: (text: string) => void offsets.push(...[...text.matchAll(/"offset":(\d+)/g)].map((match) => Number(match[1]))),
    err: (text: string) => {
      notes += text;
    },
  };
  const context = { env: { XDG_CONFIG_HOME: '/nowhere' }, streams, signal: new AbortController().signal, isTerminal: false };
  const url = `ledgerline://127.0.0.1:${server.port}`;
  assert.equal(await runTail({ url, timeout: '5s', output: 'ndjson', follow: false, ...flags }, context), 0);
  return { offsets, notes };
}

test('--since starts at the first transaction of that time', async (t) => {
  const world = await logOf(t, 5);
  assert.deepEqual((await tail(world, { since: '2023-11-14T22:13:20.004Z' })).offsets, [4, 5]);
  assert.deepEqual((await tail(world, { since: '2023-11-14T22:13:20.004Z', to: '4' })).offsets, [4]);
  assert.deepEqual((await tail(world, { since: '1h' })).offsets, []);
});

test('--last counts back from the end or from --to, and with --type counts only that type', async (t) => {
  const world = await logOf(t, 2_345);
  assert.deepEqual((await tail(world, { last: '2' })).offsets, [2344, 2345]);
  assert.deepEqual((await tail(world, { last: '0' })).offsets, []);
  assert.deepEqual((await tail(world, { last: '2', to: '7' })).offsets, [6, 7]);
  assert.deepEqual((await tail(world, { last: '2', type: 'rare' })).offsets, [2200, 2300]);
  assert.deepEqual(
    (await tail(world, { last: '15', type: 'rare' })).offsets,
    Array.from({ length: 15 }, (_, at) => 900 + at * 100),
  );
  assert.deepEqual((await tail(world, { last: '1000', type: 'rare' })).offsets.length, 23);
  assert.deepEqual((await tail(world, { last: '5', type: 'none' })).offsets, []);
});

test('on a compacted log, tail starts at the first retained transaction and reports that', async (t) => {
  const world = await logOf(t, 1_234);
  world.partition.first = 1_001;
  for (const flags of [{ since: '2023-11-14' }, { last: '2000' }, { last: '3', type: 'rare' }]) {
    const { offsets, notes } = await tail(world, flags);
    assert.equal(offsets[0], 'type' in flags ? 1_100 : 1_001);
    assert.match(notes, /^-- the log begins at offset 1001; /);
  }
});

test('two start options are rejected', async (t) => {
  const world = await worldOf(t);
  await assert.rejects(tail(world, { since: '1h', last: '3' }), { code: 'USAGE', message: '--since and --last are mutually exclusive' });
});

test('long data is truncated on a terminal, but not for a script', async (t) => {
  const world = await worldOf(t);
  const limits = { transactionBytesMax: 200_000, locksMax: 8 };
  world.partition.commit([parseEnvelope(transactionOf(1, { data: Buffer.from('☃'.repeat(30_000)) }), limits)]);
  for (const isStdoutTerminal of [true, false]) {
    const written: string[] = [];
    const streams = { out: (text: string) => void written.push(text), err: () => undefined };
    const context = {
      env: { XDG_CONFIG_HOME: '/nowhere' },
      streams,
      signal: new AbortController().signal,
      isTerminal: false,
      isStdoutTerminal,
    };
    const url = `ledgerline://127.0.0.1:${world.server.port}`;
    assert.equal(await runTail({ url, timeout: '5s', output: 'table', follow: false }, context), 0);
    const shown = written.join('');
    assert.equal(shown.match(/☃/g)?.length, isStdoutTerminal ? 500 : 30_000);
    if (isStdoutTerminal) assert.match(shown, /\(29500 more characters: ledgerline get 1\) {3}key /);
    else assert.doesNotMatch(shown, /\(29500 more characters: ledgerline get 1\) {3}key /);
  }
});
