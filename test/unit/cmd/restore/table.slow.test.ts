// Runs every case of cases.ts through the command, the bundles and the chart, on a virtual clock. It also runs them
// with --dry-run, and has the cases that only the command can express.
import assert from 'node:assert/strict';
import { mkdir, rm } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { lockDirectory } from '../../../../cmd/restore/source/backup-open.ts';
import { commandInProcess } from '../../../support/processes.ts';
import { CLUSTER } from '../../log/backup/fake-cluster.ts';
import { bundlesEntry } from './bundles.ts';
import { type Case, casesOf, type Outcome, type Run, type State } from './cases.ts';
import { chartEntry } from './chart.ts';
import { commandEntry } from './command.ts';
import type { EntryName, EntryPoint, Request } from './entry-point.ts';
import { buildWorld, DATA, dataFilesOf, describeData, entriesOf, type World } from './world.ts';

function requestOf({ url }: World, { request }: Run): Request {
  return { from: url('archive'), archive: url('next'), isDrill: false, ...request };
}

async function observe(world: World, entry: EntryPoint, run: Run) {
  const before = await dataFilesOf(world);
  const state = async (): Promise<State> => ({
    marks: await world.marks(),
    isRecorded: (await entry.ancestors())?.split(' ').includes(CLUSTER) === true,
    data: isDeepStrictEqual(await dataFilesOf(world), before) ? 'untouched' : await describeData(world),
  });
  const interrupt = new AbortController();
  const seen = { output: '', waitedSeconds: 0, duringWait: undefined as State | undefined };
  const print = (text: string): void => {
    seen.output += text;
  };
  const error = await entry.restore(requestOf(world, run), {
    signal: interrupt.signal,
    streams: { out: print, err: print },
    async sleep(ms) {
      seen.duringWait ??= await state();
      seen.waitedSeconds += ms / 1_000;
      await run.onWait?.(seen.waitedSeconds, () => interrupt.abort());
    },
  });
  return { ...seen, ...(await state()), error: error !== undefined && interrupt.signal.aborted ? 'interrupted' : error };
}

/** The command's one difference in every case is stated here: it never writes a bootstrap record. */
function expectedOf({ expected, differences }: Case, name: EntryName): Outcome {
  const outcome = { ...expected, ...differences?.[name]?.outcome };
  if (name !== 'command') return outcome;
  return { ...outcome, isRecorded: false, ...(outcome.duringWait && { duringWait: { ...outcome.duringWait, isRecorded: false } }) };
}

async function arrange(world: World, entry: EntryPoint, one: Case): Promise<void> {
  await world.reset();
  // The machine of a drill has never had a node.
  await entry.reset(one.request?.isDrill ? undefined : { state: 'started', cluster: CLUSTER, ...one.record });
  await one.arrange?.(async (run = {}) => (await observe(world, entry, run)).error);
}

async function check(world: World, entry: EntryPoint, one: Case, expected: Outcome): Promise<void> {
  await arrange(world, entry, one);
  const { output, duringWait, error, ...rest } = await observe(world, entry, one);
  const matched = (text: string | undefined, pattern: RegExp | undefined) => (text !== undefined && pattern?.test(text) ? pattern : text);
  assert.deepEqual(
    {
      ...rest,
      error: matched(error, expected.error),
      ...(expected.output && { output: matched(output, expected.output) }),
      ...(expected.duringWait && { duringWait }),
    },
    expected,
  );
}

async function runTable(scope: TestContext, name: EntryName, open: (world: World, scope: TestContext) => EntryPoint | Promise<EntryPoint>) {
  const world = await buildWorld(scope);
  const entry = await open(world, scope);
  for (const one of casesOf(world)) {
    if (!entry.supports(requestOf(world, one)) || one.notFor?.[name] !== undefined) continue;
    await scope.test(one.name, () => check(world, entry, one, expectedOf(one, name)));
  }
}

test('the command restores as the table states', (scope) => runTable(scope, 'command', (world) => commandEntry(world)));
test('the bundles restore as the table states', (scope) => runTable(scope, 'bundles', bundlesEntry));
test('the chart restores as the table states', (scope) => runTable(scope, 'chart', chartEntry));

test('--dry-run refuses what the command refuses before its wait, and changes nothing', async (scope) => {
  const world = await buildWorld(scope);
  const entry = commandEntry(world);
  // The adapter itself writes the configuration.
  const entries = async () => ({ ...(await entriesOf(world.path(''))), 'node.yaml': undefined });
  for (const one of casesOf(world).filter((other) => entry.supports(requestOf(world, other)))) {
    await scope.test(one.name, async () => {
      await arrange(world, entry, one);
      const before = await entries();
      const { error, output, waitedSeconds } = await observe(world, commandEntry(world, ['--dry-run']), one);
      assert.deepEqual([await entries(), waitedSeconds], [before, 0]);
      const expected = expectedOf(one, 'command');
      const isRefused = expected.error !== undefined && expected.waitedSeconds === 0;
      const refusal = isRefused ? ((await observe(world, entry, one)).error ?? 'a refusal') : undefined;
      assert.equal(error?.replace(/probe-\w+/, ''), refusal?.replace(/probe-\w+/, ''));
      if (!isRefused) assert.match(output, new RegExp(`"dryRun": ?true.*"paused": ?true.*"drill": ?${one.request?.isDrill === true}`, 's'));
    });
  }
});

test('a relative --until refers to the start of the command', async (scope) => {
  const world = await buildWorld(scope);
  // The offsets 1 and 2 committed one second before 3 and 4.
  scope.mock.timers.enable({ apis: ['Date'], now: world.lastCommitTime + 60_000 });
  const run = { request: { until: '1m' }, onWait: () => scope.mock.timers.tick(1_000) };
  await world.reset();
  await world.pay();
  const { error, data, waitedSeconds } = await observe(world, commandEntry(world), run);
  assert.deepEqual([error, data, waitedSeconds], [undefined, 'offset 2, paused', 17]);
});

test('a recent entry causes a warning before the mark, also in a dry run', async (scope) => {
  const world = await buildWorld(scope);
  scope.mock.timers.enable({ apis: ['Date'] });
  for (const flags of [['--dry-run'], []]) {
    const outputAt = async (ageMs: number) => {
      scope.mock.timers.setTime(world.lastCommitTime + ageMs);
      await world.reset();
      return (await observe(world, commandEntry(world, flags), {})).output;
    };
    assert.match(await outputAt(59_000), /^WARNING: \S+archive may still be growing: its last entry is 59 s old/);
    assert.doesNotMatch(await outputAt(60_000), /growing/);
  }
});

test('a dry run reports an existing mark, a missing fence, and a data directory inside the source', async (scope) => {
  const world = await buildWorld(scope);
  const dryRun = async (source: string, data = DATA) => {
    const cluster = { initialMembers: [{ id: 'n1', peer: '127.0.0.1:1000', client: '127.0.0.1:2000' }] };
    await world.write(
      'node.yaml',
      JSON.stringify({ node: { id: 'n1', data: world.path(data) }, cluster, archive: { url: world.url('next') } }),
    );
    const { out, err } = await commandInProcess(['restore', source, '--config', world.path('node.yaml'), '--replace', '--dry-run']);
    return out + err;
  };
  await world.reset();
  assert.match(await dryRun(world.url('archive')), /It would mark .*All checks have passed/s);
  assert.match(await dryRun(world.url('archive'), 'archive/data'), /All checks have passed.*WARNING: node.data is inside the old archive/s);
  await world.setNotice('archive', { replacedBy: world.url('next') });
  assert.match(await dryRun(world.url('archive')), /^(?!.*would mark).*already has the mark of this restore/s);
  await rm(world.path('archive'), { recursive: true });
  assert.match(await dryRun(world.path('backup')), /^(?!.*All checks).*would not fence the old cluster/s);
});

test('a locked data directory marks nothing, and is restored once it is free', async (scope) => {
  const world = await buildWorld(scope);
  await world.reset();
  await mkdir(world.path(DATA), { recursive: true });
  const lock = await lockDirectory(world.path(DATA));
  // Reading the lock file in this process would release the lock.
  const silent = { signal: scope.signal, streams: { out() {}, err() {} }, async sleep() {} };
  const restore = (...flags: string[]) => commandEntry(world, flags).restore(requestOf(world, {}), silent);
  for (const flags of [['--dry-run'], []]) assert.match((await restore(...flags)) ?? '', /^LOCKED: /);
  assert.deepEqual(await world.marks(), {});
  await lock.close();
  assert.equal(await restore(), undefined);
});
