// What an import reports when responses are lost, or when it fails after it has sent rows.
import assert from 'node:assert/strict';
import { truncateSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runCommandLine } from '../../../../../cmd/cli/command-line.ts';
import { runImport } from '../../../../../cmd/cli/import/run-records.ts';
import { FakeCluster } from '../../../../support/fake-server.ts';
import { sized } from '../../../../support/property-runs.ts';
import { openBank } from '../accounts/bank.ts';

test('a row that this import committed is not counted as a duplicate when it is resent after a lost response', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'import-sending-'));
  t.after(() => rm(directory, { recursive: true }));
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  const file = join(directory, 'a.csv');
  await writeFile(file, 'id\n1\n2\n3\n');
  const imported = async (): Promise<unknown> => {
    const out: string[] = [];
    const streams = { out: (text: string) => out.push(text), err: () => undefined };
    const env = { LEDGERLINE_URL: cluster.url, LEDGERLINE_CONFIG: '', XDG_CONFIG_HOME: '/nonexistent' };
    const context = { env, streams, signal: new AbortController().signal, isTerminal: false };
    const args = { file, keyField: ['id'], lockField: [], type: 't', skipBad: false, window: '9', partition: '1', output: 'json' };
    assert.equal(await runImport(args, context), 0);
    const { submitted, committed, duplicates } = JSON.parse(out.join(''));
    return { submitted, committed, duplicates };
  };
  let lost = 0;
  cluster.node('n1').submitScript = ({ commit }) => {
    if (lost === 2) return undefined;
    lost++;
    commit();
    return 'lost';
  };
  assert.deepEqual(await imported(), { submitted: 3, committed: 3, duplicates: 0 });
  assert.equal(lost, 2);
  assert.deepEqual(await imported(), { submitted: 3, committed: 0, duplicates: 3 });
});

for (const flag of ['--transfers', '--no-transfers']) {
  test(`import ${flag} does not report the outcome none if its file fails after rows were committed`, async (t) => {
    const bank = await openBank(t);
    const rows = Array.from({ length: 40 }, (_, id) => `${id},bank,alice,1.00,${'x'.repeat(10_000)}\n`);
    const file = await bank.file(`id,from,to,amount,memo\n${rows.join('')}`);
    const before = await bank.offset();
    let last = '';
    const err = (text: string): void => {
      last = text;
    };
    const [writer, method] = flag === '--transfers' ? [bank.accounts, 'transferMany'] : [bank.testing.ledger, 'submit'];
    const prototype = Object.getPrototypeOf(writer);
    const write = prototype[method];
    t.mock.method(prototype, method, function (this: unknown, ...args: unknown[]) {
      truncateSync(file, 300_000);
      return write.apply(this, args);
    });
    const env = { LEDGERLINE_URL: bank.testing.url, XDG_CONFIG_HOME: '/nonexistent' };
    const context = { env, streams: { out: () => undefined, err }, signal: new AbortController().signal, isTerminal: false };
    const code = await runCommandLine(['import', file, flag, '--key-field', 'id', '-o', 'json'], context);
    assert.ok((await bank.offset()) > before, last);
    assert.deepEqual([code, JSON.parse(last).error.outcome], [7, 'unknown']);
  });
}

test('--skip-bad skips a record whose key path finds too many values', async (context) => {
  const { run, file } = await openBank(context);
  for (const length of sized({ quick: [65_537], full: [65_537, 200_000] })) {
    const keys = await file(`${JSON.stringify({ ids: Array.from({ length }, () => 0) })}\n{"ids":["a"]}\n`, 'rows');
    const { code, err } = await run('import --skip-bad --key-field ids.*', keys);
    assert.equal(code, 0, err);
    assert.match(err, /line 1: path 'ids\.\*' finds more than 65536 values/);
  }
});
