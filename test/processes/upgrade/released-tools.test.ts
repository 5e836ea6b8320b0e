// The offline tools of the releases, on a data directory and on backups of format 5 that have transfer rows, many keys
// and a compacted log. cluster-format.test.ts covers how a cluster gets that format.
import assert from 'node:assert/strict';
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandInProcess, commandsOf, READY_MS, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { RELEASES_BEFORE_FORMAT_3, releasedVersion } from '../../support/released.ts';
import { digestsIn, runProgram } from '../../support/released-programs.ts';

const skip = needs('the release history');
const releases = skip ? [] : await Promise.all(RELEASES_BEFORE_FORMAT_3.map((commit) => releasedVersion(commit)));
const [FIRST = '', SECOND = '', THIRD = ''] = releases.map(({ main }) => main);
const DAMAGE = /corrupt|damage/i;
const BANK = { id: 'bank', asset: 'EUR/2', min: null };
const ALICE = { id: 'alice', asset: 'EUR/2' };

function connect(cluster: DevCluster): Promise<Ledgerline> {
  return Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
}

/** Runs a released command, which must have this exit code and output, and report no damage. */
async function expectRun(main: string, args: readonly string[], code: number, words: RegExp): Promise<void> {
  const result = await runProgram(main, ...args);
  assert.equal(result.code, code, `${args}: ${result.text}`);
  assert.match(result.text, words, `${args}: ${result.text}`);
  assert.doesNotMatch(result.text, DAMAGE, `${args}: ${result.text}`);
}

test('released tools neither report damage in a compacted ledger of format 5, nor change it', { skip }, async (context) => {
  const cluster = await startCluster(context, { nodes: 1, storage: { retention: 'snapshot', snapshotInterval: '64KiB' } });
  const scratch = await temporaryDirectory(context);
  const [data, backup, config] = [join(scratch, 'data'), join(scratch, 'backup'), join(scratch, 'node.yaml')];
  const live = cluster.dataDirectory('n1');
  await using ledger = await connect(cluster);
  await ledger.accounts().open([BANK, ALICE]);
  let keys = 0;
  const isCompacted = async (): Promise<boolean> => {
    const list = Array.from({ length: 500 }, () => ({ key: `k${keys++}`, from: 'bank', to: 'alice', amount: 1n, data: 'x'.repeat(500) }));
    assert((await ledger.accounts().transferMany(list)).every(({ ok }) => ok));
    const names = await readdir(join(live, 'partition-0001'));
    return !names.some((name) => name.startsWith('0000000000000001-')) && names.some((name) => name.endsWith('.thin-snapshot'));
  };
  await until('the log is compacted, and a snapshot is thin', isCompacted, READY_MS);
  await cluster.stop();
  await cp(live, data, { recursive: true });
  await writeFile(config, await readFile(cluster.configFile('n1')));
  const digests = await digestsIn(data);
  assert(Object.keys(digests).some((name) => name.endsWith('.run')));

  await context.test('on the data directory', async () => {
    for (const main of [FIRST, SECOND]) {
      await Promise.all([
        expectRun(main, ['log', 'verify', data], 0, /^sound$/m),
        expectRun(main, ['log', 'ls', data], 0, /\.segment/),
        expectRun(main, ['log', 'stats', data], 0, /transactions/i),
        expectRun(main, ['log', 'dump', data, '--payload'], 0, /it is (no|not a) batch/),
      ]);
      await expectRun(main, ['serve', '--config', config], 1, /VERSION/);
    }
    await Promise.all(['stats', 'dump'].map((command) => expectRun(THIRD, ['log', command, data], 1, /VERSION/)));
    await expectRun(SECOND, ['backup', 'save', join(scratch, 'none'), '--from-data', data], 1, /VERSION/);
    const { text } = await runProgram(SECOND, 'doctor', '--config', config);
    assert.match(text, /the files of 1 partitions are there/);
    assert.doesNotMatch(text, DAMAGE);
    cluster.startNode('n1');
    await ledger.committedOffset();
    for (const main of [FIRST, SECOND]) await expectRun(main, ['log', 'repair', data, '--from', cluster.url], 2, /a later version/);
    assert.deepEqual(await digestsIn(data), digests);
  });

  await context.test('on a backup of this version', async () => {
    await commandsOf(cluster).json('backup', 'save', backup);
    const saved = await digestsIn(backup);
    for (const main of [FIRST, SECOND]) {
      await Promise.all([
        expectRun(main, ['backup', 'verify', backup], 1, /VERSION/),
        expectRun(main, ['restore', backup, '--config', config], 1, /VERSION/),
        expectRun(main, ['log', 'verify', join(backup, 'data-0001')], 0, /^sound$/m),
      ]);
    }
    assert.deepEqual(await digestsIn(backup), saved);
  });

  await context.test('a backup that a release saves has every account and every key', async (inner) => {
    for (const [main, ...flags] of [[FIRST], [SECOND, '--snapshot'], [THIRD, '--snapshot']] as const) {
      const path = join(await temporaryDirectory(inner), 'backup');
      await expectRun(main, ['backup', 'save', path, '--url', cluster.url, ...flags], 0, /(begins|starts) with (a|its) snapshot/);
      const next = await DevCluster.prepare({ directory: await temporaryDirectory(context), nodes: 1, partitions: 1, basePort: 0 });
      inner.after(() => next.stop('SIGKILL'));
      assert.equal((await commandInProcess(['restore', path, '--config', next.configFile('n1')])).code, 0);
      next.startNode('n1');
      await using restored = await connect(next);
      await until('the node has format 3', async () => (await restored.clusterFormat()) === 3, READY_MS);
      assert.equal((await restored.accounts().get('alice'))?.balance, BigInt(keys));
      for (const key of ['k0', `k${keys >> 1}`, `k${keys - 1}`]) assert.equal((await restored.lookup({ named: key })).kind, 'committed');
    }
  });
});

// A released `restore --to` drops the mark of the batch that it cuts. When that was the first batch with accounts, the
// released node served the log without them.
test('a released node does not start on a log that a released restore cut after the first account', { skip }, async (context) => {
  const cluster = await startCluster(context, { nodes: 1 });
  const scratch = await temporaryDirectory(context);
  await using ledger = await connect(cluster);
  await ledger.submit({ type: 'note', data: 'opens the stream, so that the next calls share a message' });
  const [{ offset }] = await Promise.all([ledger.accounts().open(BANK), ledger.accounts().open(ALICE)]);
  const backup = join(scratch, 'backup');
  await expectRun(SECOND, ['backup', 'save', backup, '--url', cluster.url], 0, /3 transactions added/);
  const next = await DevCluster.prepare({ directory: scratch, nodes: 1, partitions: 1, basePort: 0 });
  await expectRun(SECOND, ['restore', backup, '--config', next.configFile('n1'), '--to', `${offset}`], 0, /ends with offset 2/);
  await expectRun(SECOND, ['serve', '--config', next.configFile('n1')], 1, /the rows of a batch end where it says/);
});
