// Point-in-time recovery. A program wrote bad transactions, some in the same entry as valid payments. The commands of
// docs/operating/restore.md produce a cluster that has only the valid ones.
import assert from 'node:assert/strict';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline, type SubmitReceipt } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { drillUnlessReplacing, liftDrill } from '../../support/drill.ts';
import { blockIn, commandsIn, Page, readPage } from '../../support/page.ts';
import { commandInProcess, READY_MS, ready, startCluster, temporaryDirectory, until, variablesFor } from '../../support/processes.ts';

const LINES = commandsIn(readPage('docs/operating/restore.md#point-in-time-recovery'));
const SECTION = readPage('docs/reference/restore.md#recovery-targets');

/** Returns the arguments of a documented command, with its placeholders substituted. */
function wordsOf(line: string | undefined, values: Readonly<Record<string, string>>): string[] {
  const words = (line ?? '').replace(/\s+#.*$/, '').split(' ');
  assert.equal(words.shift(), 'ledgerline');
  return words.map((word) => values[word] ?? word);
}

async function succeeds(words: readonly string[], cluster?: DevCluster): Promise<string> {
  const { code, out, err } = await commandInProcess(words, cluster === undefined ? {} : { env: variablesFor(cluster) });
  assert.equal(code, 0, out + err);
  return out;
}

function put(ledger: Ledgerline, key: string, value: string): Promise<SubmitReceipt> {
  return ledger.submit({ type: value === '0' ? 'nonsense' : 'pay', key, deltas: [{ put: `balance/${key}`, value }] });
}

test('point-in-time recovery excludes exactly the bad transactions', { timeout: 180_000 }, async (context) => {
  assert.equal(LINES.length, 3);
  const cluster = await startCluster(context, { isTls: true, nodes: 1 });
  const directory = await temporaryDirectory(context);
  await using ledger = await Ledgerline.connect(cluster.url, cluster.connectTls);
  const first = await put(ledger, 'first', '1');
  // Submitted in one event-loop iteration, so they commit together.
  const good = Array.from({ length: 5 }, (_, at) => put(ledger, `good-${at}`, '1'));
  const bad = Array.from({ length: 5 }, (_, at) => put(ledger, `good-${at}-bad`, '0'));
  const receipts = await Promise.all([...good, ...bad]);
  const lastGood = receipts[4]?.offset ?? 0;
  const late = await put(ledger, 'late', '1');
  assert.equal((await ledger.get(lastGood))?.index, (await ledger.get(lastGood + 1))?.index, 'good and bad in one entry');

  const since = new Date((await ledger.get(first.offset))?.timestamp ?? 0).toISOString();
  const shown = await succeeds(wordsOf(LINES[0], { '22:20': since }), cluster);
  assert.match(shown, new RegExp(`^ +${lastGood + 1} .* nonsense `, 'm'));
  const backup = join(directory, 'backup');
  const next = await DevCluster.prepare({ directory: join(directory, 'next'), nodes: 3, isTls: true, partitions: 1, basePort: 0 });
  context.after(() => next.stop('SIGKILL'));
  await succeeds(wordsOf(LINES[1], { DIR: backup, URL: cluster.url }), cluster);
  const restore = (id: string, last: number) =>
    succeeds(wordsOf(LINES[2], { DIR: backup, 'node.yaml': next.configFile(id), '4': String(last) }));

  await context.test('without the cluster the backup itself shows the offset', async () => {
    const line = /`(ledgerline log dump [^`]*)`/.exec(SECTION)?.[1];
    const dumped = await succeeds(wordsOf(line, { 'DIR/data-0001': join(backup, 'data-0001'), '14:00': since }));
    assert.match(dumped, new RegExp(`^ +${lastGood + 1} .* nonsense `, 'm'));
  });

  await context.test('a node that ends elsewhere is named and keeps the cluster from forming', async () => {
    const printed = await restore('n1', lastGood);
    assert.match(printed, new RegExp(`partition 1 ends with offset ${lastGood}: offset ${lastGood + 1} \\(2`));
    assert.match(printed, new RegExp(`Restore n2, n3, too, .*--to 1:${lastGood}\n`));
    await restore('n2', lastGood);
    await restore('n3', lastGood + 1);
    for (const id of next.ids()) next.startNode(id);
    await until('n1 says why', async () => /n3.*restoredFrom/.test(await readFile(next.logFile('n1'), 'utf8')));
    await next.kill('n3');
    await rm(next.dataDirectory('n3'), { recursive: true });
    await restore('n3', lastGood);
    next.startNode('n3');
    await ready(next, { everyNode: true });
  });

  await using restored = await Ledgerline.connect(next.url, { deadlineMs: READY_MS, reconcile: true, ...next.connectTls });
  await context.test('the new cluster has offsets, state and keys as they were then', async () => {
    assert.equal(await restored.committedOffset(), lastGood);
    const keys: string[] = [];
    for await (const { key } of restored.state().range()) keys.push(Buffer.from(key).toString());
    assert.deepEqual(keys, ['balance/first', ...[0, 1, 2, 3, 4].map((at) => `balance/good-${at}`)]);
    const again = await put(restored, 'good-4', '1');
    assert.deepEqual([again.offset, again.duplicate], [lastGood, true]);
    assert.deepEqual(await restored.lookup('good-0-bad'), { kind: 'not-yet' });
  });

  await context.test('who has read further is refused, before and after the log has grown past that', async () => {
    const read = async (after: string | undefined): Promise<number> => {
      let count = 0;
      for await (const _ of restored.tail({ after: after ?? 'none', to: await restored.committedOffset() })) count++;
      return count;
    };
    /** A consumer whose store has a checkpoint from the old cluster. */
    const store = memoryStore();
    const handled = new Promise<void>((resolve) => {
      const old = ledger.consume({
        name: 'webhooks',
        store,
        handle: async ({ offset }) => {
          if (offset === late.offset) setImmediate(() => void old.close().then(resolve));
        },
      });
    });
    await handled;
    for (const isLonger of [false, true]) {
      if (isLonger) while ((await restored.submit({ type: 'pay', data: 'another history' })).offset <= late.offset + 1);
      await assert.rejects(read(late.place), { code: 'OTHER_HISTORY' });
      await assert.rejects(read(receipts[9]?.place), { code: 'OTHER_HISTORY' });
      const consumer = restored.consume({ name: 'webhooks', store, handle: async () => assert.fail('nothing is handled') });
      await assert.rejects(consumer.ended, { code: 'OTHER_HISTORY' });
    }
    assert.equal(await read(first.place), (await restored.committedOffset()) - first.offset);
  });

  await context.test('a time does the same, and one after the save is refused', async () => {
    const time = new Date((await ledger.get(late.offset))?.timestamp ?? 0).toISOString();
    const offset = await ledger.offsetAt(new Date(time));
    const other = await DevCluster.prepare({ directory: join(directory, 'other'), nodes: 1, partitions: 1, basePort: 0 });
    const words = ['restore', backup, '--drill', '--config', other.configFile('n1')];
    const refused = await commandInProcess([...words, '--until', 'now']);
    assert.equal(refused.code, 1, refused.err);
    assert.match(refused.err, /NOT_IN_BACKUP/);
    const { ends } = JSON.parse(await succeeds([...words, '--until', time, '-o', 'json']));
    assert.deepEqual(ends, [{ partition: 1, lastOffset: offset - 1, leftOut: { offset, time } }]);
  });
});

test('the documented exclusion puts back the good payments after a target, and prints the documented lines', async (context) => {
  const old = await startCluster(context, { nodes: 1 });
  const directory = await temporaryDirectory(context);
  await using ledger = await Ledgerline.connect(old.url);
  const pay = (key: string, from: string, to: string, amount: bigint) => ledger.accounts().transfer({ key, from, to, amount });
  await ledger.accounts().open([{ id: 'bank', asset: 'EUR/2', min: null }, ...['ann', 'sales'].map((id) => ({ id, asset: 'EUR/2' }))]);
  await pay('deposit-1', 'bank', 'ann', 5000n);
  await assert.rejects(pay('order-7', 'ann', 'sales', 9000n), { code: 'DECLINED' });
  await pay('order-8', 'ann', 'sales', 1500n);
  await pay('payout-17', 'bank', 'ann', 990_000n);
  await pay('order-9', 'ann', 'sales', 700n);
  const backup = join(directory, 'backup');
  await succeeds(wordsOf(LINES[1], { DIR: backup, URL: old.url }));
  await old.stop('SIGTERM');
  const next = await DevCluster.prepare({ directory: join(directory, 'next'), nodes: 1, partitions: 1, basePort: 0 });
  context.after(() => next.stop('SIGKILL'));
  await succeeds(wordsOf(LINES[2], { DIR: backup, 'node.yaml': next.configFile('n1') }));
  next.startNode('n1');
  await ready(next);

  const section = 'docs/operating/reconcile.md#exclude-a-mistake';
  const command = new Page(section).next('ledgerline reconcile');
  const printed = await succeeds(wordsOf(command, { '/var/lib/ledgerline.old': old.dataDirectory('n1') }), next);
  for (const line of blockIn(section, 'console').trim().split('\n').slice(1)) assert.ok(printed.includes(line), `${line} in ${printed}`);
  await succeeds(['resume'], next);
  await using restored = await Ledgerline.connect(next.url);
  assert.equal((await restored.accounts().get('ann'))?.balance, 2800n);
});

test('grants survive snapshots and restores, and a restore warns of the changes that it undoes', { timeout: 180_000 }, async (context) => {
  const cluster = await startCluster(context, { nodes: 1 });
  const directory = await temporaryDirectory(context);
  const [backup, archive] = [join(directory, 'backup'), pathToFileURL(join(directory, 'archive')).href];
  await using ledger = await Ledgerline.connect(cluster.url);
  const accounts = ledger.accounts();
  const grant = (name: string, read: string) => accounts.grant({ key: `${name}-${read}`, name, keyPrefix: `${name}:`, read: [read] });
  await accounts.open({ id: 'a', asset: 'EUR/2' });
  await grant('in-snapshot', 'a');
  await grant('leaked', 'a');
  await succeeds(['snapshot', 'now'], cluster);
  await succeeds(['backup', 'save', archive, '--snapshot'], cluster);
  // One entry has the last restored transaction and the first omitted one.
  const [{ offset }] = await Promise.all([grant('in-log', 'a'), accounts.revoke({ key: 'leak', name: 'leaked' })]);
  const lastChange = await grant('in-snapshot', 'b');
  await put(ledger, 'late', '1');
  for (const target of [backup, archive]) await succeeds(['backup', 'save', target], cluster);
  const dumped = await succeeds(['log', 'dump', join(backup, 'data-0001'), '--payload']);
  assert.match(dumped, /^ +grants revoke leaked$.*^ +grants set in-snapshot --key-prefix in-snapshot: --read b$/ms);

  let restores = 0;
  const restore = async (source: string, ...flags: string[]) => {
    const next = await DevCluster.prepare({ directory: join(directory, `next-${restores++}`), nodes: 1, partitions: 1, basePort: 0 });
    context.after(() => next.stop('SIGKILL'));
    const { code, err } = await commandInProcess([
      'restore',
      source,
      ...drillUnlessReplacing(flags),
      '--config',
      next.configFile('n1'),
      ...flags,
    ]);
    assert.equal(code, 0, err);
    await liftDrill(next.dataDirectory('n1'));
    return { next, undone: /WARNING: the changes (.*)\. Repeat/.exec(err)?.[1] };
  };
  const grantsOf = async (next: DevCluster): Promise<string[]> => {
    next.startNode('n1');
    await ready(next);
    await using restored = await Ledgerline.connect(next.url, { deadlineMs: READY_MS });
    return (await restored.accounts().grants()).map(({ name, read }) => `${name} ${read}`);
  };
  for (const source of [backup, archive]) {
    const { next, undone } = await restore(source, '--to', String(offset));
    assert.equal(
      undone,
      `after offset ${offset} of partition 1 are undone: grant 'leaked' was revoked; grant 'in-snapshot' was set; other transactions: 1`,
    );
    assert.deepEqual(await grantsOf(next), ['in-log a', 'in-snapshot a', 'leaked a']);
    assert.equal((await restore(source, '--to', String(lastChange.offset))).undone, undefined);
  }
  const whole = await restore(archive);
  assert.deepEqual([whole.undone, await grantsOf(whole.next)], [undefined, ['in-log a', 'in-snapshot b']]);

  const chunks = (await readdir(join(directory, 'archive'), { recursive: true })).filter((name) => name.endsWith('.chunk'));
  for (const name of chunks.sort().slice(-1)) await writeFile(join(directory, 'archive', name), 'damaged');
  assert.match(String((await restore(archive, '--to', String(offset - 1))).undone), /not all of the later log was searched/);
});
