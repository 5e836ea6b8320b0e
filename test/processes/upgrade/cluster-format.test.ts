// What `upgrade finalize` refuses and changes, and what the released builds can still do afterwards. upgrade.test.ts
// runs the whole procedure under load.

import assert from 'node:assert/strict';
import { appendFile, cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { listOf } from '../../support/account-history.ts';
import { liftDrill } from '../../support/drill.ts';
import { linesSinceStart } from '../../support/file-damage.ts';
import { needs } from '../../support/prerequisites.ts';
import {
  Cleanups,
  commandInProcess,
  commandsOf,
  leaderOf,
  MAIN,
  READY_MS,
  ready,
  startCluster,
  temporaryDirectory,
  until,
} from '../../support/processes.ts';
import { RELEASES_BEFORE_FORMAT_3, releasedVersion } from '../../support/released.ts';
import { digestsIn, runProgram } from '../../support/released-programs.ts';
import { startUpgradedCluster, type UpgradedCluster } from '../../support/upgraded-cluster.ts';

const ACCOUNTS = [
  { id: 'bank', asset: 'EUR/2', min: null },
  { id: 'alice', asset: 'EUR/2' },
];

function connect(cluster: DevCluster): Promise<Ledgerline> {
  return Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
}

async function manifestVersion(backup: string): Promise<number> {
  return JSON.parse(await readFile(join(backup, 'manifest.json'), 'utf8')).version;
}

function untilLogged(cluster: DevCluster, id: string, words: RegExp): Promise<void> {
  return until(`${id} logs ${words}`, async () => words.test(JSON.stringify(await linesSinceStart(cluster, id))), READY_MS);
}

/** The partition that gets accounts in format 2. The others stay empty until it is finalized. */
const EARLIER = { partition: 3 };
const DEPOSIT = { from: 'bank', to: 'alice', amount: 5n };
const HOLD = { from: 'bank', to: 'shop', amount: 50n };
const BACKDATED = { ...DEPOSIT, key: 'backdated', amount: 100n, effectiveAt: new Date('2024-01-10T00:00Z'), tags: { order: '1' } };

interface Format2Steps extends Pick<UpgradedCluster, 'cluster' | 'restart'> {
  readonly ledger: Ledgerline;
  /** The command of version 0.2.0. */
  readonly previous: string;
  readonly blocked: (why: string, format: number) => Promise<void>;
}

/** Raises the cluster to format 2, rolls it back to 0.2.0, and upgrades it again. Commits three deposits. */
async function checkFormat2({ cluster, ledger, restart, previous, blocked }: Format2Steps): Promise<void> {
  const accounts = ledger.accounts(EARLIER);
  for (const changed of [true, false]) {
    const { text } = await runProgram(previous, 'upgrade', 'finalize', '--url', cluster.url, '-o', 'json');
    assert.deepEqual([JSON.parse(text), await ledger.clusterFormat()], [{ format: 2, changed, pending: [] }, 2]);
  }
  assert.match((await commandsOf(cluster).run('status')).out, /^upgrade not finalized: rollback is possible, and tags, /m);
  await accounts.open([...ACCOUNTS, { id: HOLD.to, asset: 'EUR/2' }]);
  const deposit = async (key: string): Promise<void> => {
    await ready(cluster, { everyNode: true });
    await accounts.transfer({ key, ...DEPOSIT });
    const calls = [
      () => accounts.transfer(BACKDATED),
      () => accounts.hold({ key: 'refused', ...HOLD, upTo: true }),
      () => accounts.hold({ key: 'refused', ...HOLD, expiresAt: new Date(0) }),
      () => accounts.adjust({ key: 'refused', hold: 'open', by: 1n }),
      () => accounts.capture({ key: 'refused', hold: 'open', excess: 'checked' }),
      () =>
        ledger
          .begin({ type: 'check.v1', ...EARLIER })
          .require({ account: 'bank' })
          .commit(),
      () => accounts.getHold('open'),
      () => listOf(accounts.transactions({ hold: 'open' })),
    ];
    for (const call of calls) await assert.rejects(call, { code: 'NOT_FINALIZED', outcome: 'none' });
    await assert.rejects(accounts.transfer({ key: 'late', ...DEPOSIT, commitBefore: 1 }), { code: 'TOO_LATE' });
  };
  await deposit('upgraded');
  await Promise.all(cluster.ids().map((id) => restart(id, previous)));
  await deposit('rolled-back');
  await placeEarlierHolds(cluster);
  assert.deepEqual(await ledger.finalizeUpgrade(), { format: 2, changed: false, pending: [] });
  await Promise.all(['n1', 'n2'].map((id) => restart(id, MAIN)));
  await deposit('mixed');
  await blocked('n3 runs an earlier version', 2);
  await restart('n3', MAIN);
  await ready(cluster, { everyNode: true });
  await checkDecimalCapture(cluster);
}

/** Without `getHold`, the command finds the asset among the open holds, and on a retry through its own key. */
async function checkDecimalCapture(cluster: Format2Steps['cluster']): Promise<void> {
  const json = (line: string) => commandsOf(cluster).json(...line.split(' '), '--partition', String(EARLIER.partition));
  await json('accounts open payer payee --asset BTC/8 --min none');
  await json('hold h --key authorize --from payer --to payee --amount 2.0');
  for (const expected of [false, true]) {
    const { duplicate, legs } = (await json('capture h --key clear --amount 1.5')) as { duplicate: boolean; legs: unknown };
    assert.deepEqual([duplicate, legs], [expected, [{ from: 'payer', to: 'payee', amount: '150000000' }]]);
  }
}

/** The client and the nodes of version 0.2.0 place three holds, capture a part of each, and end two. */
async function placeEarlierHolds(cluster: DevCluster): Promise<void> {
  await using old = await (await releasedVersion('568f56a')).Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  const accounts = old.accounts(EARLIER);
  for (const id of ['open', 'captured', 'released']) {
    await accounts.hold({ key: `place-${id}`, id, ...HOLD });
    await accounts.capture({ key: `part-${id}`, hold: id, amount: 10n, keepRest: true });
  }
  await accounts.capture({ key: 'capture', hold: 'captured', amount: 5n });
  await accounts.release({ key: 'release', hold: 'released' });
}

async function checkEarlierHolds(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts(EARLIER);
  const read = async (id: string) => {
    const { state, amount, captured } = (await accounts.getHold(id)) ?? assert.fail(id);
    return `${state} ${amount} ${captured}, ${(await listOf(accounts.transactions({ hold: id }))).length} transactions`;
  };
  const readAll = () => Promise.all(['open', 'captured', 'released'].map(read));
  assert.deepEqual(await readAll(), ['open 40 10, 2 transactions', 'captured 0 15, 3 transactions', 'released 0 10, 3 transactions']);
  assert.equal((await accounts.hold({ key: 'place-open', id: 'open', ...HOLD, upTo: false })).duplicate, true);
  assert.equal((await accounts.capture({ key: 'capture', hold: 'captured', amount: 5n })).duplicate, true);
  await accounts.adjust({ key: 'adjust', hold: 'open', by: 5n });
  const clear = (key: string, hold: string) => accounts.capture({ key, hold, amount: 7n, excess: 'forced' });
  await clear('late-clearing', 'released');
  for (const hold of ['released', 'captured']) await assert.rejects(clear(`clear-${hold}`, hold), { reason: 'HOLD_CAPTURED' });
  assert.deepEqual(await readAll(), ['open 45 10, 3 transactions', 'captured 0 15, 3 transactions', 'released 0 17, 4 transactions']);
}

async function checkEarlierTransfers(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts(EARLIER);
  // These keys have general rows, while the same requests would now get transfer rows.
  for (const key of ['upgraded', 'rolled-back', 'mixed']) {
    assert.equal((await accounts.transfer({ key, ...DEPOSIT })).duplicate, true);
    await assert.rejects(accounts.transfer({ key, ...DEPOSIT, amount: 6n }), { code: 'KEY_REUSED' });
  }
  await accounts.transfer(BACKDATED);
  const lines = await listOf(accounts.statement('alice', { by: 'effectiveAt' }));
  assert.deepEqual(
    lines.map(({ balance }) => balance),
    [100n, 105n, 110n, 115n],
  );
  const totalBefore = async (time: number | undefined) =>
    (await accounts.totals({ prefix: 'alice', effectiveBefore: new Date(time ?? assert.fail()) })).assets['EUR/2']?.balance;
  assert.deepEqual([await totalBefore(lines[1]?.timestamp), await totalBefore(lines[3]?.timestamp)], [100n, 110n]);
}

test('finalize needs every member, survives failover, and locks out a release', { skip: needs('the release history') }, async (context) => {
  const released = await releasedVersion('3da0ee5');
  const { cluster, install, restart } = await startUpgradedCluster(context, released.main, { partitions: 3 });
  const commands = commandsOf(cluster);
  const scratch = await temporaryDirectory(context);
  await using ledger = await connect(cluster);
  const blocked = async (why: string, format = 1): Promise<void> => {
    const { code, err } = await commands.run('upgrade', 'finalize');
    assert.equal(code, 1, err);
    assert.match(err, new RegExp(`UPGRADE_BLOCKED: the upgrade cannot be finalized: ${why}\n`));
    assert.equal(await ledger.clusterFormat(), format);
  };

  await context.test('until then, account calls and status name the step', async () => {
    await assert.rejects(ledger.accounts().open(ACCOUNTS), { code: 'NOT_FINALIZED', outcome: 'none', hint: /ledgerline upgrade finalize/ });
    assert.match((await commands.run('status')).out, /^upgrade not finalized: .*`ledgerline upgrade finalize`$/m);
    const { isUpgradePending, attention } = (await commands.json('status')) as { isUpgradePending: true; attention: string[] };
    assert.deepEqual([isUpgradePending, attention.filter((words) => /final/.test(words))], [true, []]);
  });

  await context.test('members that are down block it, also without a quorum', async () => {
    await cluster.kill('n3', 'SIGTERM');
    await blocked('n3 cannot be reached');
    await cluster.kill('n2', 'SIGTERM');
    await blocked('n2, n3 cannot be reached');
    await cp(cluster.dataDirectory('n3'), join(scratch, 'old-n3'), { recursive: true });
    for (const id of ['n1', 'n2', 'n3']) await appendFile(cluster.configFile(id), `audit: { file: ${join(scratch, `${id}.audit`)} }\n`);
    await Promise.all(cluster.ids().map((id) => restart(id, MAIN)));
    await ready(cluster, { everyNode: true });
  });

  await context.test('a learner of a release blocks it', async () => {
    const { peer, client } = await cluster.startJoining('n4');
    await untilLogged(cluster, 'n4', /is not a member yet/);
    await commands.json('members', 'add', 'n4', '--peer', peer, '--client', client);
    await ready(cluster, { everyNode: true });
    await blocked('n4 runs an earlier version');
    await commands.json('members', 'remove', 'n4');
    await cluster.kill('n4');
    cluster.forget('n4');
  });

  const previous = (await releasedVersion('568f56a')).main;
  await context.test('0.2.0 enables only format 2, with which its nodes can run', () =>
    checkFormat2({ cluster, ledger, restart, previous, blocked }),
  );

  await context.test('it uses no offset, is audited, and can be repeated', async () => {
    assert.deepEqual(await commands.json('upgrade', 'finalize'), { format: 5, changed: true, pending: [] });
    assert.deepEqual(await ledger.finalizeUpgrade(), { format: 5, changed: false, pending: [] });
    assert.deepEqual([await ledger.committedOffset(), (await ledger.status()).isUpgradePending], [0, undefined]);
    assert.match(
      (await commands.run('upgrade', 'finalize')).out,
      /^upgrade these tools to 0\.3\.0 .*restore.*receipt.*\n.*restore and log need 0\.6\.0/m,
    );
    const audits = () => Promise.all(cluster.ids().map((id) => readFile(join(scratch, `${id}.audit`), 'utf8')));
    await until('it is audited', async () => /"event":"finalize-upgrade".*"outcome":"done"/.test((await audits()).join()));
  });

  await context.test('retries and reports by value date cover the transfers from before format 3', () => checkEarlierTransfers(ledger));

  await context.test('holds from before format 3 are read, adjusted and cleared', () => checkEarlierHolds(ledger));

  await context.test('accounts work in every partition, and after a failover', async () => {
    for (const partition of [1, 2]) await ledger.accounts({ partition }).open(ACCOUNTS);
    const leader = await leaderOf(cluster);
    await cluster.kill(leader);
    for (const partition of [1, 2]) await ledger.accounts({ partition }).transfer({ key: 'k', from: 'bank', to: 'alice', amount: 5n });
    assert.deepEqual(await ledger.finalizeUpgrade(), { format: 5, changed: false, pending: [leader] });
    cluster.startNode(leader);
    await ready(cluster, { everyNode: true });
  });

  await context.test('an empty node of a release cannot be added, and one of this version gets the format', async () => {
    install('n5', previous);
    const { peer, client } = await cluster.startJoining('n5');
    await untilLogged(cluster, 'n5', /the cluster has format 5, which needs version 0\.6\.0 or later/);
    const add = ['members', 'add', 'n5', '--peer', peer, '--client', client];
    assert.match((await commands.run(...add)).err, /runs a version that cannot use cluster format 5: upgrade it/);
    assert.equal((await readdir(cluster.dataDirectory('n5'))).includes('genesis'), false);
    await restart('n5', MAIN);
    await until('n5 is added', async () => (await commands.run(...add)).code === 0, READY_MS);
    await untilLogged(cluster, 'n5', /"format-raised"/);
  });

  await context.test('a release on a copy from before is refused, and receives nothing', async () => {
    await cluster.kill('n3', 'SIGTERM');
    await rm(cluster.dataDirectory('n3'), { recursive: true });
    await cp(join(scratch, 'old-n3'), cluster.dataDirectory('n3'), { recursive: true });
    install('n3', released.main);
    cluster.startNode('n3');
    await untilLogged(cluster, 'n3', /"peer-refused-us".*the cluster has format 5/);
    await ledger.accounts().transfer({ key: 'later', from: 'bank', to: 'alice', amount: 1n });
    await cluster.kill('n3', 'SIGTERM');
    const stats = JSON.parse((await commandInProcess(['log', 'stats', cluster.dataDirectory('n3'), '-o', 'json'])).out);
    assert.deepEqual([stats.partitions[0].transactions, stats.partitions[1].transactions], [0, 0]);
  });
});

test('a member of format 1 adopts the format from its peers before it receives accounts', async (context) => {
  const cluster = await startCluster(context);
  await cluster.kill('n3', 'SIGTERM');
  // Simulates a member that stopped between the check and the switch, with an empty key index.
  for (const mark of ['manifest.json', 'key-index']) await rm(join(cluster.dataDirectory('n3'), mark), { recursive: true });
  await using ledger = await connect(cluster);
  assert.equal((await ledger.accounts().open(ACCOUNTS)).offset, 1, 'a new cluster has accounts at once');
  cluster.startNode('n3');
  await ready(cluster, { everyNode: true });
  const events = (await linesSinceStart(cluster, 'n3')).flatMap(({ event }) =>
    event === 'format-raised' || event === 'peer-accepted' ? [event] : [],
  );
  assert.deepEqual(events.slice(0, 2), ['format-raised', 'peer-accepted']);
});

/** Restores a backup into a cluster of one node, and starts it. `restore` replaces the command of this version. */
async function restored(context: TestContext, backup: string, restore?: (config: string) => Promise<void>): Promise<Ledgerline> {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const cluster = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: await temporaryDirectory(cleanups) });
  cleanups.after(() => cluster.stop('SIGKILL'));
  if (restore === undefined) {
    const { code, err } = await commandInProcess(['restore', backup, '--drill', '--config', cluster.configFile('n1')]);
    assert.equal(code, 0, err);
    await liftDrill(cluster.dataDirectory('n1'));
  } else await restore(cluster.configFile('n1'));
  cluster.startNode('n1');
  return connect(cluster);
}

test('released programs refuse data of a later format by version, and never report damage', {
  skip: needs('the release history'),
}, async (context) => {
  const releases = await Promise.all(RELEASES_BEFORE_FORMAT_3.map((commit) => releasedVersion(commit)));
  const [first = '', second = '', third = ''] = releases.map(({ main }) => main);
  const { cluster } = await startUpgradedCluster(context, first, { nodes: 1 });
  const commands = commandsOf(cluster);
  const scratch = await temporaryDirectory(context);
  const [backup, before, byRelease, fromData] = [join(scratch, 'a'), join(scratch, 'b'), join(scratch, 'c'), join(scratch, 'd')];
  const [data, config] = [cluster.dataDirectory('n1'), cluster.configFile('n1')];
  const emptyConfig = join(scratch, 'empty.yaml');
  await writeFile(emptyConfig, await readFile(config));
  await using ledger = await connect(cluster);
  await ledger.submit({ type: 'note', data: 'before' });
  await commands.json('backup', 'save', backup);
  await cp(backup, before, { recursive: true });
  await ledger.finalizeUpgrade();
  await ledger.accounts().open(ACCOUNTS);
  // With so many legs it gets a general row, so the log has only data of format 2.
  const legs = Array.from({ length: 100 }, (_, at) => ({ from: 'bank', to: 'alice', amount: at === 0 ? 5n : 0n }));
  await ledger.accounts().transfer({ key: 'k', legs });
  await commands.json('backup', 'save', backup, '--snapshot');
  assert.equal((await runProgram(second, 'backup', 'save', byRelease, '--url', cluster.url)).code, 0);

  const digestsOfBackup = await digestsIn(backup);
  const refuses = async (main: string, ...args: string[]): Promise<void> => {
    const { code, text } = await runProgram(main, ...args);
    assert.equal(code, 1, `${args}: ${text}`);
    assert.match(text, /VERSION: .* has format 5/, `${args}: ${text}`);
    assert.doesNotMatch(text, /corrupt|damage/i, `${args}: ${text}`);
  };
  for (const main of [first, second, third]) {
    await Promise.all([
      refuses(main, 'backup', 'save', backup, '--url', cluster.url),
      refuses(main, 'backup', 'verify', backup),
      refuses(main, 'restore', backup, '--config', emptyConfig),
    ]);
  }
  assert.deepEqual(await digestsIn(backup), digestsOfBackup);

  await cluster.stop();
  const digestsOfNode = await digestsIn(data);
  for (const main of [second, third]) await refuses(main, 'backup', 'save', fromData, '--from-data', data);
  for (const main of [first, second, third]) {
    await refuses(main, 'serve', '--config', config);
    if (main === third) continue;
    for (const { code, text } of await Promise.all(
      [data, join(backup, 'data-0001')].map((path) => runProgram(main, 'log', 'verify', path)),
    )) {
      assert.equal(code, 0, text);
      assert.doesNotMatch(text, /corrupt|damage/i);
    }
  }
  await Promise.all([refuses(third, 'log', 'verify', data), refuses(third, 'log', 'repair', data, '--from', cluster.url)]);
  assert.deepEqual(await digestsIn(data), digestsOfNode);

  assert.equal((await commandInProcess(['backup', 'save', fromData, '--from-data', data])).code, 0);
  assert.deepEqual(await Promise.all([before, byRelease, backup, fromData].map(manifestVersion)), [1, 1, 5, 5]);
  await using old = await restored(context, before);
  await assert.rejects(old.accounts().open(ACCOUNTS), { code: 'NOT_FINALIZED' });
  for (const path of [backup, byRelease]) {
    await using again = await restored(context, path);
    const { balances } = await again.accounts().transfer({ key: 'again', from: 'bank', to: 'alice', amount: 1n });
    assert.equal(balances?.alice, 6n);
  }

  await context.test('after a released restore of accounts, a released node stops and this version adopts format 2', async (inner) => {
    await using adopted = await restored(inner, byRelease, async (file) => {
      assert.equal((await runProgram(second, 'restore', byRelease, '--config', file)).code, 0);
      const { code, text } = await runProgram(second, 'serve', '--config', file);
      assert.equal(code, 1, text);
      assert.match(text, /the rows of a batch end where it says/);
    });
    await until('the node has format 2', async () => (await adopted.clusterFormat()) === 2, READY_MS);
    const { balances } = await adopted.accounts().transfer({ key: 'again', from: 'bank', to: 'alice', amount: 1n });
    assert.equal(balances?.alice, 6n);
  });
});
