// Takes a site of the last release through restores, a new archive key and a drill, on machines with a real systemd.
// That release must accept the site.yaml of each paused restore.
// `make systemd-test` runs it like site.ts. The steps build on each other.

import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ledgerline } from '@ledgerline/client';
import { Agent, fetch } from 'undici';
import { stringify } from 'yaml';
import { VERSION } from '../../../rpc/version.ts';
import type { Deploy } from '../../support/fixture-site.ts';
import { commandsIn, Page, readPage, yamlIn } from '../../support/page.ts';
import { SETTLE_MS, until } from '../../support/processes.ts';
import { LAST_RELEASE, LAST_VERSION, releasedDeploy } from '../../support/released.ts';
import {
  addService,
  apply,
  asOperator,
  checkFeeds,
  checkPaidOnce,
  connectService,
  directory,
  edit,
  INIT,
  INSTALL,
  INSTALL_ALL,
  installPackage,
  offerFeeds,
  offerStore,
  offerStream,
  onAll,
  onEach,
  paid,
  pay,
  postgres,
  RESTORE,
  removeSite,
  shell,
  site,
  step,
  tlsOf,
  underPayments,
} from './workstation.ts';

const DRILLS = 'docs/operating/restore.md#a-drill-with-bundles';
const NEW_KEY = `${INSTALL}#replace-the-archive-key`;
/** The hold outlasts its capture, but not the restore. */
const HOLD_MS = 30_000;
// The site of site.ts still runs, and would write to the store and the database as soon as they are offered.
await removeSite();
const setLink = offerStore();
const feeds = await offerFeeds();
const { stream, publisher } = await offerStream();
const archiveAt = (name: string) => ({ url: `s3://ledgerline/${name}`, credentialsFile: 's3.env' });
const connectOperator = () =>
  Ledgerline.connect('ledgerline://n1:7401,n2:7401,n3:7401', { tls: tlsOf('operator'), defaultDeadlineMs: SETTLE_MS });
const archiveAll = (name: string) =>
  asOperator(`set -a; . ./s3.env; ledgerline backup save s3://ledgerline/${name} --key-file site/secrets/archive.key`);
const keysIn = async (table: string) => (await postgres.pool().query(`SELECT key FROM ledger.${table}`)).rows.map(({ key }) => key);
const lostKeys: string[] = [];
/** The offset of the replayed capture, which `checkPaidOnce` cannot resend as a transfer. */
const captures = new Map<string, number>();
const CHARGE = { from: 'wallets:alice', to: 'shop' };
const PAYMENT = { path: 'transfers', body: { ...CHARGE, amount: '1' } };
const HOLD = 'pay:hold';
const REPLAY = new Page(`${RESTORE}#reconcile-with-bundles`).next('ssh');
const UNRECONCILED = /no partition was resumed: partition 1 is not reconciled.*ledgerline resume --force/s;
const released = (await releasedDeploy(LAST_RELEASE)) as Deploy;
/** The payment that only the two lost disks had. */
let lastKey = '';

/** Runs `deploy init` of the last release for NAME.yaml, on a copy of the directory NAME. */
async function checkReleasedInit(name: 'site' | 'drill'): Promise<void> {
  const copy = mkdtempSync(join(tmpdir(), 'released-site-'));
  const context = { env: {}, signal: new AbortController().signal, isTerminal: false, streams: { out() {}, err() {} } };
  try {
    if (existsSync(join(directory, name))) cpSync(join(directory, name), join(copy, name), { recursive: true });
    assert.equal(await released.runInit({ file: join(directory, `${name}.yaml`), out: join(copy, name), output: 'json' }, context), 0);
  } finally {
    rmSync(copy, { recursive: true });
  }
}

async function stopSite(): Promise<void> {
  await onEach('sudo rm -rf /var/lib/ledgerline.old');
  await shell.run(new Page(`${RESTORE}#stop-with-bundles`).next('for host'));
}

/** Sends a request of the scoped service to the gateway of the pause. Returns whether it was a duplicate. */
async function resubmit(key: string, { path, body }: { path: string; body: object }): Promise<boolean> {
  const [ca, cert, privateKey] = Object.values(tlsOf('payments')).map((file) => readFileSync(file, 'utf8'));
  const dispatcher = new Agent({ connect: { ca, cert, key: privateKey } });
  const headers = { 'content-type': 'application/json', 'idempotency-key': key };
  try {
    const response = await fetch(`https://n1:7402/v1/${path}`, { dispatcher, method: 'POST', headers, body: JSON.stringify(body) });
    const answer = await response.text();
    assert.equal(response.status, 200, answer);
    const { offset, duplicate } = JSON.parse(answer);
    paid.set(key, Number(offset));
    return duplicate;
  } finally {
    await dispatcher.close();
  }
}

step(`a site of ${LAST_VERSION} is restored with the values of that release, and pauses`, async () => {
  await installPackage(LAST_VERSION);
  edit({ ...yamlIn(INSTALL), ...feeds, archive: archiveAt('first') });
  await shell.run(`PATH="$RIG_DIR/ledgerline-${LAST_VERSION}/bin:$PATH"; ${INIT}`);
  await onAll(INSTALL_ALL);
  await addService();
  await checkFeeds();
  await archiveAll('first');
  await stopSite();
  const restore = { from: 's3://ledgerline/first', fenced: true };
  await installPackage(VERSION);
  edit({ archive: archiveAt('production'), restore });
  assert.match(await apply('restore.sh'), /The cluster stays paused/);
  await shell.repeat('. site/operator.env; ledgerline status');
  await shell.run(`ssh n1 sudo sh n1/reconcile.sh ${restore.from}`, { exit: 9 });
  await shell.run('. site/operator.env; ledgerline resume');
  await checkPaidOnce();
  edit({ restore: { ...restore, reconciled: true }, publishers: { events: publisher } });
  await underPayments(apply);
  await checkFeeds();
  await using ledger = await connectOperator();
  await stream.check(ledger);
});

step('a drill runs beside the live site, and refuses its directory and machines', () =>
  underPayments(async () => {
    const page = new Page(DRILLS);
    const describe = (host: string) =>
      writeFileSync(
        join(directory, 'drill.yaml'),
        stringify({ ...feeds, publishers: site.publishers, ...yamlIn(DRILLS), hosts: [host] }).replaceAll('acme-ledger', 'ledgerline'),
      );
    const [init, values] = [page.next('ledgerline deploy init'), { d1: 'ops' }];
    describe('n1');
    assert.match((await shell.run(init, { exit: 2 })).err, /n1 belongs to the site/);
    describe('ops');
    assert.match((await shell.run(init, { exit: 2, values: { '--out drill': '--out site' } })).err, /not a drill/);
    await checkReleasedInit('drill');
    await shell.run(init);
    assert.match((await shell.run('scp -r drill/ops n1:; ssh n1 sudo sh ops/restore.sh', { exit: 1 })).err, /belongs to production/);
    await shell.run(page.next('scp'), { values });
    assert.match((await shell.repeat(page.next('. drill/operator.env'))).out, /wallets:alice/);
    const resume = `sed -i 's/^  drill: true/&\\n  reconciled: true/' drill.yaml; ${init}; scp -r drill/ops ops:; ssh ops sudo sh ops/install.sh`;
    assert.match((await shell.run(resume, { exit: 1 })).err, /is not reconciled/);
    // The source keeps growing under the payments.
    await shell.run('. drill/operator.env; ledgerline resume --force; ssh ops sudo sh ops/install.sh');
    await shell.run('. drill/operator.env; ledgerline transfer --key drill --from bank --to shop --amount 1.00');
    await shell.run('ssh ops "test ! -e /etc/ledgerline-feed && ! sudo grep ancestors /var/lib/ledgerline-bootstrap/record.json"');
    for (const command of ['ssh', 'ssh']) await shell.run(page.next(command), { values });
    await shell.run(page.next('rm'));
    page.end();
  }),
);

step('the archive key is replaced under payments', async () => {
  const [create = '', ...copy] = commandsIn(readPage(NEW_KEY).replaceAll('acme-ledger', 'ledgerline'));
  await underPayments(async () => {
    await asOperator([create, ...copy].join('\n'));
    edit(yamlIn(NEW_KEY));
    assert.equal((await apply()).match(/started ledgerline\.service/g)?.length, 3);
    await asOperator(copy.join('\n'));
  });
  await shell.run('ssh n3 sudo cat /etc/ledgerline/archive.key | cmp - new.key; ssh n3 sudo systemctl start ledgerline-verify.service');
  await checkPaidOnce();
});

step('the site fails with a capture, a decline and payments that are not archived, and one disk lacks the last', async () => {
  await using ledger = await connectOperator();
  await using service = await connectService();
  const { offset: restored } = await service.accounts().hold({ key: HOLD, ...CHARGE, amount: 1n, expiresInMs: HOLD_MS });
  await archiveAll('production-b');
  setLink('cut');
  await service.accounts().capture({ key: 'pay:capture', hold: HOLD });
  await assert.rejects(service.accounts().transfer({ key: 'pay:declined', ...CHARGE, amount: 6_000n }), { code: 'DECLINED' });
  await ledger.accounts().open({ id: 'wallets:bob', asset: 'EUR/2' });
  const archived = paid.size;
  await checkFeeds();
  lostKeys.push(...[...paid.keys()].slice(archived));
  await shell.run('ssh n1 sudo systemctl stop ledgerline');
  lastKey = `pay:${paid.size}`;
  paid.set(lastKey, (await pay(service, lastKey)).offset);
  await stream.check(ledger);
  stream.rewindTo(restored);
  await stopSite();
  await onEach('sudo rm -r /var/lib/ledgerline.old', ['n2', 'n3']);
  setLink('up');
});

step('a paused restore refuses new traffic, also after another installation, and its mirror lists the loss', async () => {
  const keys = yamlIn(`${RESTORE}#configure-with-bundles`);
  const restore = { ...keys.restore, from: 's3://ledgerline/production-b' };
  edit({ ...keys, restore: { ...restore, reconciled: true } });
  await assert.rejects(apply('restore.sh'), /this restore has not begun/);
  edit({ restore });
  await checkReleasedInit('site');
  await apply('restore.sh');
  await shell.repeat('. site/operator.env; ledgerline status');
  edit({ config: { limits: { connections: 500 } } });
  await apply();
  await using service = await connectService();
  await assert.rejects(service.accounts().transfer({ key: 'pay:early', ...CHARGE, amount: 1n }, { deadlineMs: 5_000 }), /paused/);
  await shell.run('ssh n1 systemctl is-active ledgerline-gateway ledgerline-feed@orders ledgerline-feed@events', { exit: 3 });
  await until('the mirror rewinds', async () => {
    const lost = await keysIn('lost_transactions').catch((): string[] => []);
    return ['pay:capture', ...lostKeys].every((key) => lost.includes(key));
  });
});

step('an early `reconciled` fails as `resume` does, and leaves the pause and its gateway', async () => {
  assert.match((await shell.run(REPLAY, { exit: 1, values: { ' --apply': '' } })).out, /pay:capture/);
  edit({
    restore: { ...Object(site.restore), reconciled: true },
    webhooks: { orders: { ...feeds.webhooks.orders, rewind: true } },
    publishers: { events: { ...publisher, rewind: true } },
  });
  await checkReleasedInit('site');
  await shell.run(INIT);
  assert.match((await shell.run('scp -r site/n1 n1:; ssh n1 sudo sh n1/install.sh', { exit: 1 })).err, UNRECONCILED);
  assert.match((await shell.run('. site/operator.env; ledgerline resume', { exit: 1 })).err, UNRECONCILED);
  await using ledger = await connectOperator();
  assert.ok((await ledger.status()).partitions.every(({ paused }) => paused));
  await shell.run('ssh n1 systemctl is-active ledgerline-reconcile');
});

step('one command replays the surviving disk, and the service resubmits what no disk has', async () => {
  // One directory of three cannot prove that nothing else is missing.
  const { out } = await shell.run(REPLAY, { exit: 9 });
  assert.match(out, new RegExp(`\\b${lostKeys.length + 2} replayed.*records must supply`, 's'));
  assert.equal(await resubmit('pay:capture', { path: 'captures', body: { hold: HOLD } }), true);
  captures.set('pay:capture', paid.get('pay:capture') ?? assert.fail());
  paid.delete('pay:capture');
  for (const key of lostKeys) assert.equal(await resubmit(key, PAYMENT), true, key);
  assert.equal(await resubmit(lastKey, PAYMENT), false);
  const archived = await shell.run('ssh n1 sudo sh n1/reconcile.sh s3://ledgerline/production-b', { exit: 9 });
  assert.match(archived.out + archived.err, /records/);
});

step('after reconciliation, the bundles resume the cluster with every cent right', async () => {
  const [init = '', loop = ''] = commandsIn(readPage(`${RESTORE}#resume-with-bundles`));
  await shell.run(init);
  await onAll(loop);
  await assert.rejects(resubmit('pay:late', PAYMENT), /fetch failed/);
  await shell.run('ssh n1 test ! -e /etc/ledgerline-gateway/gateway.reconcile.key');
  await using ledger = await connectOperator();
  await using service = await connectService();
  await ledger.accounts().transfer({ key: 'deposit-2', from: 'bank', to: 'wallets:alice', amount: 10_000n });
  await assert.rejects(service.accounts().transfer({ key: 'pay:declined', ...CHARGE, amount: 6_000n }), { code: 'VOID' });
  const balances = await Promise.all(
    ['shop', 'wallets:alice', 'wallets:bob'].map(async (id) => (await ledger.accounts().get(id))?.balance),
  );
  assert.deepEqual(balances, [paid.size + 1, 15_000 - paid.size - 1, 0].map(BigInt));
  await ledger.accounts().reverse({ key: 'refund', of: 'pay:capture' });
  await checkPaidOnce();
  await checkFeeds(captures);
  await stream.check(ledger);
});
