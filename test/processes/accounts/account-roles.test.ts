// Account permissions on a real node with TLS: which roles may create money, what the audit log and the metrics record,
// and the `accounts` section of the configuration.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline, type OnBehalfOf } from '@ledgerline/client';
import { issue } from '../../../cmd/shared/authority.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { metricsAddress } from '../../support/alerts.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, enableMetrics, READY_MS, ready, temporaryDirectory } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const FORBIDDEN = { code: 'FORBIDDEN', outcome: 'none', message: /O=ledgerline-admin/ };
const MINT = { id: 'mint', asset: 'EUR/2', min: null };

const cleanups = new Cleanups();
let cluster: DevCluster;
let auditFile: string;
let admin: Ledgerline;
let writer: Ledgerline;
let directory: string;

before(async () => {
  directory = await temporaryDirectory(cleanups);
  cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 2, basePort: 0, isTls: true });
  cleanups.after(() => cluster.stop('SIGKILL'));
  auditFile = join(directory, 'audit.log');
  await appendFile(cluster.configFile('n1'), `audit: { file: ${auditFile} }\n`);
  await enableMetrics(cluster, 'n1');
  await issue(join(directory, 'certs'), { name: 'shop', role: 'writer', days: 1 }, { isNew: true });
  cluster.startNode('n1');
  await ready(cluster);
  admin = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, ...cluster.connectTls });
  writer = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, tls: tlsFilesOf('shop', directory) });
  cleanups.after(() => admin.close());
  cleanups.after(() => writer.close());
});
after(() => cleanups.run());

async function metricLines(): Promise<string[]> {
  const text = await (await fetch(`http://${await metricsAddress(cluster, 'n1')}/metrics`)).text();
  return text.split('\n').filter((line) => line.startsWith('ledgerline_account') && !line.endsWith(' 0'));
}

test('a writer cannot create money or change a limit through any call, and the key stays free', async () => {
  await admin.accounts().open({ id: 'bank', asset: 'EUR/2', min: null });
  const accounts = writer.accounts();
  await accounts.open({ id: 'alice', asset: 'EUR/2' });
  await accounts.update({ key: 'name', id: 'alice', metadata: { name: 'Alice' } });
  const overdraft = { id: 'alice', min: -500n };
  await assert.rejects(writer.accounts({ partition: 2 }).open([{ id: 'bob', asset: 'EUR/2' }, MINT]), FORBIDDEN);
  await assert.rejects(accounts.update({ key: 'overdraft', ...overdraft }), FORBIDDEN);
  await assert.rejects(
    writer.transact({ type: 'limit.v1', key: 'overdraft' }, (decision) => void decision.update(overdraft)),
    FORBIDDEN,
  );
  await assert.rejects(writer.begin({ type: 'limit.v1', key: 'overdraft' }).update(overdraft).commit(), FORBIDDEN);
  assert.equal((await accounts.get('alice'))?.min, 0n);
  assert.equal(await writer.accounts({ partition: 2 }).get('bob'), undefined);

  const change = { key: 'overdraft', ...overdraft };
  assert.equal((await admin.accounts().update(change)).duplicate, false);
  assert.equal((await admin.accounts().update(change)).duplicate, true);
  await assert.rejects(admin.accounts().update({ key: 'freeze', id: 'carol', status: 'frozen' }), { code: 'DECLINED' });
});

test('the metrics count transfers, legs, declines, holds and accounts, but no retries', async () => {
  const accounts = writer.accounts();
  const leg = { from: 'bank', to: 'alice', amount: 100n };
  for (const _ of ['first', 'retry']) {
    await accounts.transfer({ key: 'deposit', legs: [leg, leg] });
    await assert.rejects(accounts.transfer({ key: 'spend', from: 'alice', to: 'bank', amount: 701n }), { code: 'DECLINED' });
  }
  await accounts.hold({ key: 'reserve', ...leg });
  assert.deepEqual(
    (await metricLines()).map((line) => line.replace(/(memory_bytes.*) \d+$/, '$1')),
    [
      'ledgerline_accounts{partition="1",node="n1"} 2',
      'ledgerline_account_open_holds{partition="1",node="n1"} 1',
      'ledgerline_account_memory_bytes{partition="1",node="n1"}',
      `ledgerline_account_memory_limit_bytes{node="n1"} ${1.5 * 1024 ** 3}`,
      'ledgerline_account_transfers_total{partition="1",node="n1"} 1',
      'ledgerline_account_legs_total{partition="1",node="n1"} 2',
      'ledgerline_account_declines_total{partition="1",reason="UNKNOWN_ACCOUNT",node="n1"} 1',
      'ledgerline_account_declines_total{partition="1",reason="INSUFFICIENT_FUNDS",node="n1"} 1',
    ],
  );
});

test('the configuration lets writers set limits, and bounds the memory of accounts', async () => {
  await cluster.kill('n1', 'SIGTERM');
  await appendFile(cluster.configFile('n1'), 'accounts: { limitsRole: writer, memory: 64KiB }\n');
  cluster.startNode('n1');
  const accounts = writer.accounts();
  await accounts.open(MINT);
  const many = Array.from({ length: 1000 }, (_, at) => ({ id: `user-${at}`, asset: 'EUR/2' }));
  await assert.rejects(accounts.open(many), { code: 'ACCOUNTS_FULL' });
  await accounts.transfer({ key: 'minted', from: 'mint', to: 'alice', amount: 1n });
  assert.ok((await metricLines()).includes('ledgerline_account_memory_limit_bytes{node="n1"} 65536'));
});

test('a proxied call has the lower of the two roles', async (t) => {
  const proxy = async (certificate: string, onBehalfOf: OnBehalfOf): Promise<Ledgerline> => {
    const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, tls: tlsFilesOf(certificate, directory), onBehalfOf });
    t.after(() => ledger.close());
    return ledger;
  };
  const payment = { key: 'proxied', from: 'mint', to: 'alice', amount: 1n };
  for (const name of ['ann', 'bob']) {
    const reader = await proxy('operator', { name, role: 'reader' });
    const message = new RegExp(`Submit needs the role writer; '${name}' has the role reader$`);
    await assert.rejects(reader.accounts().transfer(payment), { code: 'FORBIDDEN', outcome: 'none', message });
    await reader.accounts().totals();
  }
  const capped = await proxy('shop', { name: 'eve', role: 'admin' });
  const message = /needs the role admin; 'eve' has the role writer through this proxy, because the certificate of 'shop' has O=/;
  await assert.rejects(capped.snapshots().take(), { code: 'FORBIDDEN', message });
  assert.equal((await capped.accounts().transfer(payment)).duplicate, false);
  await (await proxy('operator', { name: 'joe', role: 'admin' })).snapshots().take();
});

test('the audit log records which client changed which account, and the released command verifies it', async (t) => {
  await cluster.stop();
  const lines = (await readFile(auditFile, 'utf8')).trimEnd().split('\n');
  const records = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  assert.deepEqual(
    records
      .filter((record) => 'onBehalfOf' in record)
      .map(({ event, who, onBehalfOf, role, call, outcome }) => [event, who, onBehalfOf, role, call ?? outcome].join(' ')),
    [
      'refused operator ann reader Submit',
      'read-accounts operator ann reader begun',
      'refused operator bob reader Submit',
      'read-accounts operator bob reader begun',
      'refused shop eve writer TakeSnapshot',
      'take-snapshot operator joe admin done',
      'read-accounts operator ann reader sent',
      'read-accounts operator bob reader sent',
    ],
  );
  const changes = records.filter(({ event }) => String(event).endsWith('-account'));
  const fields = ['event', 'who', 'account', 'min', 'status', 'outcome', 'offset', 'duplicate', 'repeated'];
  assert.deepEqual(
    changes.map((change) => fields.flatMap((field) => change[field] ?? []).join(' ')),
    [
      'open-account operator bank none done 1',
      'open-account shop mint none forbidden',
      'update-account shop alice -500 forbidden',
      'update-account operator alice -500 done 4',
      'update-account operator alice -500 done 4 true',
      'update-account operator carol frozen declined 5',
      'update-account shop alice -500 forbidden 2',
      'open-account shop mint none done 9',
    ],
  );
  assert.equal((await commandInProcess(['audit', 'verify', auditFile])).code, 0);
  await t.test('the previous release verifies the audit log', { skip: needs('the release history') }, async () => {
    const released = await releasedVersion(LAST_RELEASE);
    await promisify(execFile)(process.execPath, [released.main, 'audit', 'verify', auditFile]);
  });
});

test('a client with a scoped certificate recognizes a reused key, and is refused a hidden offset at once', async () => {
  await issue(join(directory, 'certs'), { name: 'cards', role: 'scoped', days: 1 }, { isNew: true });
  cluster.startNode('n1');
  await admin
    .accounts()
    .grant({ key: 'grant', name: 'cards', keyPrefix: 'card:', debit: ['mint'], credit: ['alice'], deadlineMs: READY_MS });
  await using cards = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, tls: tlsFilesOf('cards', directory) });
  const payment = { key: 'card:1', from: 'mint', to: 'alice', amount: 1n };
  assert.deepEqual((await cards.accounts().transfer(payment)).balances, {});
  await assert.rejects(cards.get(1, { deadlineMs: 600_000 }), { code: 'FORBIDDEN', retryable: false });
  await assert.rejects(cards.accounts().transfer({ ...payment, amount: 2n }), { code: 'KEY_REUSED', outcome: 'none' });
});
