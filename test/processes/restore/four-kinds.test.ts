// A scoped Python service, a mirror and a webhook go through each kind of restore, with TLS and two partitions. The
// commands of docs/operating/reconcile.md and the resubmission example must leave every cent as it was.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import type { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { startGateway } from '../../support/gateway.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { Page } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { CLIENT_PYTHON, needs } from '../../support/prerequisites.ts';
import { Cleanups, commandsOf, ready, startCluster, temporaryDirectory, until, variablesFor } from '../../support/processes.ts';
import { booksOf, connectTo } from '../../support/reconciliation.ts';
import { untilArchived } from '../archive/progress.ts';
import { webhookOf } from '../webhook/instances.ts';

const KINDS = ['the archive', 'a recovery target', 'a lost majority', 'a standby'] as const;
type Kind = (typeof KINDS)[number];
/** The time to the hold's expiry and the quote's deadline. Both pass before the restore. */
const DUE_MS = 15_000;
const OPTIONS = { partitions: 2, basePort: 0, isTls: true };

const page = new Page('docs/operating/reconcile.md', { from: '## After a site loss' });
const [REVOKE = [], GATEWAY = [], RESUBMIT = []] = ['ledgerline grants', 'ledgerline gateway', 'python3'].map((start) =>
  page.next(start).split(' ').slice(1),
);
page.end();

function job(key: string, call: string, request: object, partition = 1) {
  return { caller: key.split(':')[0], key, call, request, partition };
}

function lastJobs(due: string) {
  const order = { from_: 'ann', to: 'sales', amount: 1200 };
  return [
    job('shop:hotel', 'hold', { from_: 'bank', to: 'sales', amount: 3000, up_to: true, expires_at: due }),
    job('shop:checkout', 'capture', { hold: 'shop:hotel', amount: 2500 }),
    job('shop:quote', 'transfer', { from_: 'bank', to: 'sales', amount: 700, commit_before: due }),
    ...[1, 2].flatMap((partition) => [
      job('shop:7', 'transfer', order, partition),
      job('shop:deposit', 'transfer', { from_: 'bank', to: 'ann', amount: 5000 }, partition),
      // Without the list, only the void of the lost decline prevents a second payment.
      job('shop:7:attempt-2', 'transfer', { ...order, ...(partition === 2 && { replaces: ['shop:7'] }) }, partition),
    ]),
    job('shop:refund', 'reverse', { of: 'shop:checkout', amount: 400 }),
    job('partner:1', 'transfer', { from_: 'bank', to: 'sales', amount: 1500 }),
    job('shop:payout', 'transfer', { from_: 'sales', to: 'payouts', amount: 10 ** 9, up_to: true }),
  ];
}

async function python(cwd: string, script: string, args: readonly string[]): Promise<string> {
  const env = { PATH: process.env.PATH, PYTHONPATH: resolve('client-sdk/python/src') };
  return (await promisify(execFile)(CLIENT_PYTHON, ['-B', resolve(script), ...args], { cwd, env, timeout: 120_000 })).stdout;
}

async function succeeds(cluster: DevCluster, ...words: string[]): Promise<string> {
  const { code, out, err } = await commandsOf(cluster).run(...words);
  assert.equal(code, 0, out + err);
  return out;
}

async function openBooks(ledger: Ledgerline): Promise<void> {
  for (const partition of [1, 2]) {
    const accounts = ledger.accounts({ partition });
    await accounts.open(['bank', 'ann', 'sales', 'payouts'].map((id) => ({ id, asset: 'EUR/2', min: id === 'bank' ? null : 0n })));
    for (const name of ['shop', 'partner'])
      await accounts.grant({ key: name, name, keyPrefix: `${name}:`, debit: ['*'], credit: ['*'], read: ['*'] });
  }
}

/** Starts the old cluster. `lose` kills it, and returns the arguments of `restore` and of `reconcile`. */
async function startSite(scope: Cleanups, kind: Kind, directory: string) {
  const [archive, left] = [join(directory, 'archive'), join(directory, 'left')];
  const url = `file://${archive}`;
  const cluster = await startCluster(scope, { ...OPTIONS, nodes: kind === 'a lost majority' ? 3 : 1, archive: { url } });
  if (kind === 'a standby') {
    const { peer, client } = await cluster.startJoining('n3');
    const add = () => commandsOf(cluster).run('members', 'add', 'n3', '--peer', peer, '--client', client);
    await until('the standby is added', async () => (await add()).code === 0);
  }
  const ledger = await connectTo(scope, cluster);
  await openBooks(ledger);
  await ready(cluster, { everyNode: true });
  await untilArchived(ledger);
  await cp(archive, `${archive}.lagging`, { recursive: true });
  if (cluster.ids().includes('n3')) await cluster.kill('n3');
  const fork = await ledger.committedOffset();
  const lose = async (): Promise<readonly [string[], string[]]> => {
    await cluster.stop('SIGKILL');
    const voter = cluster.dataDirectory('n1');
    if (kind === 'a recovery target')
      return [
        [url, '--to', `1:${fork}`, '--to', `2:${fork}`],
        [voter, '--exclude', '1:bad', '--yes'],
      ];
    await rm(archive, { recursive: true });
    await rename(`${archive}.lagging`, archive);
    if (kind === 'the archive') return [[url], [url]];
    const { code, err } = await commandsOf(cluster).run(
      'backup',
      'save',
      left,
      '--from-data',
      cluster.dataDirectory('n3'),
      '--from-data',
      url,
    );
    assert.equal(code, 0, err);
    return [[left], [kind === 'a standby' ? voter : cluster.dataDirectory('n3')]];
  };
  return { cluster, ledger, lose };
}

/** The records supply what the sources lack. Returns the exit code of the command. */
async function reconcileByPage(scope: Cleanups, cluster: DevCluster, { directory, source }: { directory: string; source: string[] }) {
  assert.deepEqual(GATEWAY.slice(1, 3), ['--reconcile', '--listen']);
  const gateway = await startGateway(scope, cluster, { args: ['--reconcile', '--tokens', join(directory, 'tokens.txt')] });
  const flags = RESUBMIT.slice(1).map((word) => (word.startsWith('http:') ? gateway.http : word));
  const resubmit = () => python(directory, `docs/${RESUBMIT[0]}`, flags);
  const result = await commandsOf(cluster).run('reconcile', ...source, '--apply');
  if (result.code === 9) {
    assert.match(result.out, /revocations and freezes/);
    const file = join(directory, 'records.ndjson');
    const records = await readFile(file, 'utf8');
    await writeFile(file, records.replace(/("partner:1".*)"committed"/, '$1"unknown"'));
    await assert.rejects(resubmit(), /partner:1: skipped.*shop:payout would move \[4000\] instead of \[5500\]/s);
    await writeFile(file, records);
    await resubmit();
    await succeeds(cluster, ...REVOKE, '--partition', '1');
  }
  assert.equal(await resubmit(), '', 'a further run has nothing to do');
  await gateway.stop();
  return result.code;
}

for (const kind of KINDS) {
  test(`every cent is right after a restore from ${kind}`, { skip: needs('httpx', 'PostgreSQL'), timeout: 300_000 }, async (context) => {
    const scope = new Cleanups();
    context.after(() => scope.run());
    const [directory, db] = [await temporaryDirectory(scope), await MirrorDatabase.create(await TestPostgres.start(scope))];
    const old = await startSite(scope, kind, directory);
    const tokens = ['--tokens', join(directory, 'tokens.txt')];
    await mkdir(join(directory, 'tokens'));
    for (const [name, role] of Object.entries({ shop: 'scoped', partner: 'scoped', operator: 'writer' }))
      await writeFile(
        join(directory, 'tokens', name),
        await succeeds(old.cluster, 'gateway', 'token', 'create', name, '--role', role, ...tokens),
      );
    const serve = ({ http }: { http: string }, jobs: readonly object[]) =>
      python(directory, 'test/processes/restore/recording-service.py', [http, JSON.stringify(jobs)]);
    const deliver = async (cluster: DevCluster) => {
      const { run, receiver } = await webhookOf(scope, 'payouts', { ...variablesFor(cluster), LEDGERLINE_DATABASE: db.url });
      const instance = run('--rewind --account payouts');
      await until('the payout is delivered', () => receiver.deliveries.some(({ event }) => JSON.stringify(event).includes('"5500"')));
      await instance.stop();
    };
    const mirror = (cluster: DevCluster) => succeeds(cluster, 'mirror', 'run', '--once', '--rewind', '--database', db.url);

    const gateway = await startGateway(scope, old.cluster, { args: tokens });
    const due = new Date(Date.now() + DUE_MS);
    const jobs = lastJobs(due.toISOString());
    await writeFile(join(directory, 'records.ndjson'), await serve(gateway, jobs));
    await gateway.stop();
    const accounts = old.ledger.accounts({ partition: 1 });
    await accounts.revoke({ key: 'leak', name: 'partner' });
    const books = await booksOf(old.ledger);
    if (kind === 'a recovery target') await accounts.transfer({ key: 'bad', from: 'bank', to: 'ann', amount: 999_999n });
    await mirror(old.cluster);
    await deliver(old.cluster);
    const [from, source] = await old.lose();

    const archive = { url: `file://${directory}/archive-2` };
    const next = await DevCluster.prepare({ ...OPTIONS, nodes: 1, directory: join(directory, 'next'), archive });
    scope.after(() => next.stop('SIGKILL'));
    const report = await succeeds(next, 'restore', ...from, '--config', next.configFile('n1'), '--replace', '-o', 'json');
    assert.equal(JSON.parse(report).fenced, true);
    next.startNode('n1');
    await ready(next);
    await mirror(next);
    assert.deepEqual(await db.rows("SELECT count(*)::int FROM ledger.lost_transactions WHERE key LIKE '%:%'"), [[jobs.length]]);
    await until('the hold and the quote are due', () => new Date() > due);
    const hasEveryCommit = kind === 'a recovery target' || kind === 'a standby';
    assert.equal(await reconcileByPage(scope, next, { directory, source }), hasEveryCommit ? 0 : 9);
    await succeeds(next, 'resume');

    const redelivered = jobs.filter(({ caller }) => caller === 'shop').reverse();
    await serve(await startGateway(scope, next, { args: tokens }), redelivered);
    assert.deepEqual(await booksOf(await connectTo(scope, next)), books);
    await deliver(next);
    await mirror(next);
    await succeeds(next, 'mirror', 'verify', '--full', '--database', db.url);
  });
}
