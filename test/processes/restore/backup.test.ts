// Backups of a real cluster under load: saved twice, interrupted by kill -9, verified, corrupted and restored. The
// restored cluster has every named key and every transaction acknowledged before the save began, at the same offsets.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { liftDrill } from '../../support/drill.ts';
import {
  commandInProcess,
  exitOf,
  READY_MS,
  ready,
  startCluster,
  startCommand,
  temporaryDirectory,
  timeoutSignal,
  until,
} from '../../support/processes.ts';
import { until as soon } from '../../support/until.ts';

/** 16 MB in total, so that a save takes long enough to be killed partway through. */
const LARGE = 'x'.repeat(400_000);
const LARGE_COUNT = 40;
/** Delay between two small transactions. */
const REST_MS = 20;

interface SaveResult {
  readonly added: number;
  readonly digest: string;
  readonly partitions: readonly { readonly lastIndex: number; readonly lastOffset: number; readonly digest: string }[];
}

/** Submits with named keys until stopped, and records the acknowledgements by key. */
class Load {
  readonly acknowledged = new Map<string, number>();
  readonly #ledger: Ledgerline;
  readonly #done: Promise<void>;
  #isStopped = false;

  constructor(ledger: Ledgerline) {
    this.#ledger = ledger;
    this.#done = this.#run();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }

  async #run(): Promise<void> {
    for (let number = 1; !this.#isStopped; number++) {
      await this.submit(this.#ledger, number);
      await sleep(REST_MS);
    }
  }

  /** The same `number` always yields the same transaction and key. */
  async submit(ledger: Ledgerline, number: number): Promise<{ readonly offset: number; readonly duplicate: boolean }> {
    const key = `load-${number}`;
    const receipt = await ledger.submit({ type: 't', key, deltas: [{ put: `account-${number % 20}`, value: String(number) }] });
    if (!this.acknowledged.has(key)) this.acknowledged.set(key, receipt.offset);
    return receipt;
  }
}

async function save(url: string, directory: string, ...flags: string[]): Promise<SaveResult> {
  const { code, out, err } = await commandInProcess(['backup', 'save', directory, '-o', 'json', ...flags], { url });
  assert.equal(code, 0, err);
  return JSON.parse(out) as SaveResult;
}

/** Polls frequently, because the test kills a save as soon as it starts. */
function untilThere(path: string): Promise<void> {
  return soon(() => existsSync(path), `${path} is there`);
}

/** The data of transactions 1 to `to`, as one node streams them. */
async function history(ledger: Ledgerline, to: number): Promise<string[]> {
  const seen: string[] = [];
  for await (const { offset, key, deltas, data } of ledger.tail({ to, signal: timeoutSignal() }))
    seen.push(JSON.stringify([offset, key, deltas, data.length]));
  return seen;
}

test('a backup saved under load is verified and restored into a new cluster', { timeout: 180_000 }, async (context) => {
  const cluster = await startCluster(context, {});
  const directory = await temporaryDirectory(context);
  const backup = join(directory, 'backup');
  await using ledger = await Ledgerline.connect(cluster.url);
  await Promise.all(Array.from({ length: LARGE_COUNT }, (_, at) => ledger.submit({ type: 'large', key: `large-${at}`, data: LARGE })));
  const load = new Load(ledger);

  await context.test('interrupted in the midst of it, it says that it goes on', async () => {
    const elsewhere = join(directory, 'interrupted');
    const child = startCommand(['backup', 'save', elsewhere], { url: cluster.url });
    let stderr = '';
    child.stderr?.on('data', (chunk) => {
      stderr += String(chunk);
    });
    await untilThere(join(elsewhere, 'data-0001', 'partition-0001.created'));
    child.kill('SIGINT');
    const [code] = await exitOf(child);
    assert.equal(code, 130, stderr);
    assert.match(stderr, /run the same command again to resume/);
    await rm(elsewhere, { recursive: true });
  });

  await context.test('killed in the midst of it, it goes on', async () => {
    const child = startCommand(['backup', 'save', backup], { url: cluster.url });
    await untilThere(join(backup, 'data-0001', 'partition-0001.created'));
    child.kill('SIGKILL');
    await exitOf(child);
    assert.ok(!existsSync(join(backup, 'manifest.json')), 'no manifest before all of it is there');
    const unfinished = await commandInProcess(['backup', 'verify', backup]);
    assert.equal(unfinished.code, 2, unfinished.err);
    const before = new Map(load.acknowledged);
    const result = await save(cluster.url, backup);
    const last = result.partitions[0]?.lastOffset ?? 0;
    for (const [key, offset] of before) assert.ok(offset <= last, `${key} was acknowledged before`);
  });

  const older = join(directory, 'older');
  await cp(backup, older, { recursive: true });
  const before = new Map(load.acknowledged);
  const saved = await save(cluster.url, backup, '--snapshot');
  await load.stop();
  const [partition] = saved.partitions;
  assert.ok(partition !== undefined && saved.added > 0 && saved.added < partition.lastOffset - LARGE_COUNT, `added only ${saved.added}`);

  await context.test('it is sound: a node that is restored from it has the same history and state', async () => {
    const verified = await commandInProcess(['backup', 'verify', backup, '-o', 'json', '--scratch', directory]);
    assert.equal(verified.code, 0, verified.out + verified.err);
    const { sound, verdicts } = JSON.parse(verified.out);
    assert.equal(sound, true);
    assert.deepEqual(verdicts, [{ partition: 1, history: 'equal', state: { cluster: 'equal', restored: 'equal' } }]);
    assert.deepEqual((await readdir(directory)).sort(), ['backup', 'older'], 'nothing else is left');
    assert.equal((await commandInProcess(['log', 'verify', join(backup, 'data-0001')])).code, 0);
  });

  await context.test('a flipped byte ends verify with exit 6 and its place', async () => {
    const damaged = join(directory, 'damaged');
    await cp(backup, damaged, { recursive: true });
    const segments = (await readdir(join(damaged, 'data-0001', 'partition-0001'))).filter((name) => name.endsWith('.segment')).sort();
    const file = join(damaged, 'data-0001', 'partition-0001', segments[0] ?? '');
    const bytes = await readFile(file);
    bytes[200_000] = (bytes[200_000] ?? 0) ^ 1;
    await writeFile(file, bytes);
    const verified = await commandInProcess(['backup', 'verify', damaged]);
    assert.equal(verified.code, 6, verified.err);
    assert.match(verified.out, new RegExp(`${segments[0]}, byte \\d+, entry \\d+`));
  });

  await context.test('a node cannot be restored where anything is, nor for other limits', async () => {
    const [node] = cluster.nodes();
    assert.ok(node !== undefined);
    const occupied = await commandInProcess(['restore', backup, '--drill', '--config', cluster.configFile(node.id)]);
    assert.equal(occupied.code, 1, occupied.err);
    assert.match(occupied.err, /NOT_EMPTY/);
    // The target directory contains only a key index from a different history.
    const [stale, staleConfig] = [join(directory, 'stale'), join(directory, 'stale.yaml')];
    await cp(join(process.cwd(), 'test/fixtures/key-runs-1/migrated'), join(stale, 'key-index'), { recursive: true });
    await writeFile(staleConfig, (await readFile(cluster.configFile(node.id), 'utf8')).replace(/data: .*/, `data: ${stale}`));
    assert.match((await commandInProcess(['restore', backup, '--drill', '--config', staleConfig])).err, /NOT_EMPTY.*the data of a node/);
    const config = join(directory, 'other.yaml');
    await writeFile(config, `${await readFile(cluster.configFile(node.id), 'utf8')}\n`.replace('partitions: 1', 'partitions: 2'));
    const other = await commandInProcess(['restore', backup, '--drill', '--config', config]);
    assert.equal(other.code, 2, other.err);
    assert.match(other.err, /cluster\.partitions is 2, and 1 in the backup/);
  });

  const next = await DevCluster.prepare({ directory: join(directory, 'next'), nodes: 3, partitions: 1, basePort: 0 });
  context.after(() => next.stop('SIGKILL'));

  await context.test('a node that was restored from another backup is named and keeps the cluster from forming', async () => {
    for (const id of ['n1', 'n2', 'n3']) {
      const restored = await commandInProcess([
        'restore',
        id === 'n3' ? older : backup,
        '--drill',
        '--config',
        next.configFile(id),
        '-o',
        'json',
      ]);
      assert.equal(restored.code, 0, restored.err);
      await liftDrill(next.dataDirectory(id));
      next.startNode(id);
    }
    await until('n1 says why', async () => /n3.*restoredFrom/.test(await readFile(next.logFile('n1'), 'utf8')));
    await next.kill('n3');
    await rm(next.dataDirectory('n3'), { recursive: true });
  });

  await context.test('all alike, they form a new cluster that knows everything that was acknowledged', async () => {
    assert.equal((await commandInProcess(['restore', backup, '--drill', '--config', next.configFile('n3')])).code, 0);
    await liftDrill(next.dataDirectory('n3'));
    next.startNode('n3');
    await ready(next, { everyNode: true });
    await using restored = await Ledgerline.connect(next.url, { deadlineMs: READY_MS });
    assert.notEqual(restored.cluster, ledger.cluster);
    assert.equal(await restored.committedOffset(), partition.lastOffset);
    assert.deepEqual(await history(restored, partition.lastOffset), await history(ledger, partition.lastOffset));
    for await (const [entry] of restored.entries({ from: partition.lastIndex, to: partition.lastIndex })) {
      assert.equal(Buffer.from(entry?.digest ?? []).toString('hex'), partition.digest);
    }
    assert.ok(before.size > 0);
    for (const [key, offset] of before) assert.ok(offset <= partition.lastOffset, `${key} was acknowledged before the save`);
    for (const number of [1, before.size]) {
      const receipt = await load.submit(restored, number);
      assert.deepEqual([receipt.offset, receipt.duplicate], [before.get(`load-${number}`), true]);
    }
    const receipt = await restored.submit({ type: 't', data: 'goes on' });
    assert.equal(receipt.offset, partition.lastOffset + 1);
  });

  await context.test('a view that had read on after the save is refused, not wrong; one that had not goes on', async () => {
    await using restored = await Ledgerline.connect(next.url, { deadlineMs: READY_MS });
    const read = async (after: string | undefined): Promise<number> => {
      let count = 0;
      assert.ok(after !== undefined);
      for await (const _ of restored.tail({ after, to: await restored.committedOffset(), signal: timeoutSignal() })) count++;
      return count;
    };
    let ahead = await ledger.submit({ type: 't', data: 'after the save' });
    while (ahead.offset < partition.lastOffset + 5) ahead = await ledger.submit({ type: 't', data: 'after the save' });
    await assert.rejects(read(ahead.place), { code: 'OTHER_HISTORY', offset: ahead.offset });
    while ((await restored.submit({ type: 't', data: 'another history' })).offset < ahead.offset + 3);
    await assert.rejects(read(ahead.place), { code: 'OTHER_HISTORY', offset: ahead.offset });
    const view = await commandInProcess(['tail', '--after', ahead.place ?? ''], { url: next.url });
    assert.equal(view.code, 1, view.err);
    assert.equal(view.out, '', view.err);
    assert.match(view.err, /OTHER_HISTORY/);
    const saved = await ledger.get(partition.lastOffset);
    assert.equal(await read(saved?.place), ahead.offset + 3 - partition.lastOffset);
  });
});
