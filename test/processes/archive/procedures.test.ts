// Accepts a hole in the archive, replaces its key, and deletes old history, as docs/operating/archive.md describes.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { listOf } from '../../support/account-history.ts';
import { blockIn, Page, readPage } from '../../support/page.ts';
import {
  Cleanups,
  commandInProcess,
  READY_MS,
  ready,
  startCluster,
  temporaryDirectory,
  timeoutSignal,
  until,
} from '../../support/processes.ts';
import { type Payment, Payments } from './payments.ts';
import { displace, MiB, untilArchived, untilEveryNode } from './progress.ts';

const PATH = 'docs/operating/archive.md';

test('the remaining history stays readable after a loss, a new key and the deletion of old objects', async (context) => {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const directory = await temporaryDirectory(cleanups);
  const locate = (name: string) => ({ url: pathToFileURL(join(directory, name)).href, keyFile: join(directory, `${name}.key`) });
  const [first, second] = [locate('first'), locate('second')];
  for (const { keyFile } of [first, second]) await writeFile(keyFile, randomBytes(32).toString('hex'), { mode: 0o600 });
  const cluster = await startCluster(cleanups, { nodes: 1, partitions: 1, storage: { retention: { bytes: '2MiB' } }, archive: first });
  const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  const configuration = await readFile(cluster.configFile('n1'), 'utf8');
  let [archive, lostThrough] = [first, ''];

  const run = (command: string) => {
    const valueFor = (word: string) => (word.startsWith('s3:') ? archive.url : word.endsWith('.key') ? archive.keyFile : word);
    return commandInProcess(command.replace('URL', cluster.url).split(/ +/).slice(1).map(valueFor));
  };
  const succeeds = async (command: string): Promise<string> => {
    const { code, out, err } = await run(command);
    assert.equal(code, 0, out + err);
    return err;
  };
  const objects = async (pattern: RegExp): Promise<string[]> => {
    const root = join(directory, archive === first ? 'first' : 'second', 'partition-0001');
    return (await readdir(root, { recursive: true }))
      .filter((name) => pattern.test(name))
      .map((name) => join(root, name))
      .sort();
  };
  const restart = async (): Promise<void> => {
    await cluster.stop();
    const located = configuration.replace(first.url, archive.url).replace(first.keyFile, archive.keyFile);
    await writeFile(cluster.configFile('n1'), `${located}history: { lostThrough: ${lostThrough} }\n`);
    cluster.startNode('n1');
    await ready(cluster, { everyNode: true });
    await untilEveryNode(ledger, 'all is restorable', ({ archive }, end) => archive?.restorableOffset === end && !archive.failure);
  };
  const deleting = new Page(`${PATH}#delete-old-history`);
  const [save, verify] = [deleting.next('ledgerline backup save'), deleting.next('ledgerline backup verify')];
  deleting.end();
  const deleteAndAccept = async (paths: readonly string[]): Promise<void> => {
    await succeeds(save);
    for (const path of paths) await rm(path);
    const { code, err } = await run(verify);
    assert.equal(code, 6);
    lostThrough = /lostThrough to (\{.*?\})/.exec(err)?.[1] ?? assert.fail(err);
    await restart();
    await until('the loss is recorded', async () => (await objects(/\.loss$/)).length > 0);
    assert.match(await succeeds(verify), /has been accepted/);
  };

  const payments = await Payments.open(ledger);
  const payInOwnChunk = async () => {
    const payment = await payments.pay(ledger);
    await untilArchived(ledger);
    const time = (await ledger.get(payment.offset))?.timestamp ?? assert.fail();
    return { ...payment, time, chunk: (await objects(/\.chunk$/)).at(-1) ?? assert.fail() };
  };
  const checkReadable = async ({ offset, time, to }: Payment & { time: number }): Promise<void> => {
    const accounts = ledger.accounts();
    assert.equal((await ledger.get(await ledger.offsetAt(time)))?.timestamp, time);
    assert.equal((await ledger.get(offset))?.timestamp, time);
    if (offset > lost.offset) assert.equal((await listOf(accounts.statement(to, { since: new Date(time), limit: 1 })))[0]?.offset, offset);
  };
  const checkLost = async (payment: Payment, offset: number): Promise<void> => {
    await assert.rejects(listOf(ledger.tail({ from: 1, signal: timeoutSignal() })), { code: 'COMPACTED', offset });
    await assert.rejects(ledger.get(payment.offset), { code: 'COMPACTED', offset });
    await assert.rejects(ledger.accounts().transaction(payment.key), { code: 'COMPACTED', offset });
    await assert.rejects(payments.reverse(ledger, payment), { code: 'COMPACTED' });
  };
  const [before, lost, next, after] = [await payInOwnChunk(), await payInOwnChunk(), await payInOwnChunk(), await payInOwnChunk()];
  await displace(ledger, payments, 2 * MiB);
  await deleteAndAccept([lost.chunk]);
  await checkLost(lost, next.offset);

  const replacing = new Page(`${PATH}#replace-the-key`);
  archive = second;
  const copy = replacing.next('ledgerline backup save');
  assert.match(await succeeds(copy), new RegExp(`offsets ${lost.offset} to ${lost.offset} are omitted`));
  const verifyCopy = replacing.next('ledgerline backup verify');
  await succeeds(verifyCopy);
  const last = await payments.pay(ledger);
  await restart();
  await succeeds(copy);
  await succeeds(verifyCopy);
  replacing.end();
  for (const path of [join(directory, 'first'), first.keyFile]) await rm(path, { recursive: true });
  await restart();
  for (const payment of [before, after]) await checkReadable(payment);
  await checkLost(lost, next.offset);

  await payments.reverse(ledger, before);
  const old = await objects(/\.(chunk|snapshot|loss)$/);
  await untilArchived(ledger);
  await payInOwnChunk();
  const kept = await payInOwnChunk();
  await displace(ledger, payments, 2 * MiB);
  await deleteAndAccept(old);
  await checkLost(last, Number(/: (\d+)/.exec(lostThrough)?.[1]) + 1);
  await checkReadable(kept);
  await payments.checkDuplicates(ledger);
  assert.deepEqual(await payments.checkBalances(ledger), []);
});

test('the IAM policy covers every prefix that the manual uses in its bucket', () => {
  const { Statement } = JSON.parse(blockIn('docs/operating/object-stores.md#amazon-s3', 'json'));
  const allowed = new RegExp(`^${Statement[1].Resource.replaceAll('*', '.*')}$`);
  const restored = /such as\s+`(.*?)`/.exec(readPage('docs/operating/restore.md#2-configure-the-new-nodes'))?.[1];
  const saved = [...readPage(PATH).matchAll(/save s3:\/\/(\S+)/g)].map((match) => match[1]);
  for (const prefix of [`acme-ledger/${restored}`, ...saved]) assert.match(`arn:aws:s3:::${prefix}/archive.json`, allowed);
});
