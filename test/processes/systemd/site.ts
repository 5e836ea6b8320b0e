// Follows the manual on machines with a real systemd, under payments. `make systemd-test` runs this file on the network
// of test/rigs/systemd.sh, as the operator's workstation. The steps build on each other.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { issue } from '../../../cmd/shared/authority.ts';
import { VERSION } from '../../../rpc/version.ts';
import { checkPayment } from '../../support/deployed-gateway.ts';
import { LAST_VERSION } from '../../support/last-release.ts';
import { commandsIn, Page, readPage, yamlIn } from '../../support/page.ts';
import { until } from '../../support/processes.ts';

import {
  addService,
  apply,
  asOperator,
  certs,
  checkFeeds,
  checkPaidOnce,
  delivered,
  directory,
  edit,
  HOSTS,
  healthy,
  INIT,
  INSTALL,
  INSTALL_ALL,
  installPackage,
  loseDisk,
  offerFeeds,
  offerStore,
  onAll,
  onEach,
  paid,
  RESTORE,
  RIG,
  removeSite,
  s3,
  shell,
  site,
  step,
  tlsOf,
  underPayments,
  WORKSTATION,
  writeCredentials,
} from './workstation.ts';

const ABANDON = 'docs/operating/restore.md#abandon-with-bundles';
const MEMBERS = 'docs/operating/maintenance.md#with-bundles';

// An earlier site would write to the database as soon as it is offered.
await removeSite();
const feeds = await offerFeeds();
/** The webhook of the released site. Its checkpoint outlasts that site, so it has another name than the later one. */
const first = feeds.webhooks.orders;

const asReleased = (command: string) => shell.run(`PATH="$RIG_DIR/ledgerline-${LAST_VERSION}/bin:$PATH"; ${command}`);
const checkVersion = async (version: string) => assert.match((await healthy()).out, new RegExp(` version ${version}$`, 'm'));
/** The webhook has neither skipped a payment, nor returned to the first one. */
const checkDelivered = async () => {
  const countOf = (key: string) => delivered.filter((body) => body.includes(`"${key}"`)).length;
  await until('the webhook delivers', () => [...paid.keys()].every((key) => countOf(key) > 0));
  assert.equal(countOf('pay:0'), 1);
};
const refusalOf = async (bundle: string) => (await shell.run(`ssh n1 sudo sh ${bundle}/install.sh`, { exit: 1 })).err;

step(`${LAST_VERSION} installs a site, and revokes a certificate and a token`, async () => {
  offerStore();
  await installPackage(LAST_VERSION);
  const keys = yamlIn(INSTALL);
  edit({ ...keys, archive: { ...keys.archive, url: 's3://ledgerline/released' }, gateway: { machines: ['n1'] } });
  edit({ webhooks: { first, mistyped: { ...first, machines: ['n1'], args: [...first.args, '--type=transaction.committed'] } } });
  const keep = (name: string) => `${INIT}; cp -r site/n1 ${name}; scp -r ${name} n1:`;
  await asReleased(`${keep('old-crl')}; . site/operator.env; ledgerline certs revoke payments --dir site/certs
    ledgerline gateway token create leaked --role writer; ${keep('old-token')}; ledgerline gateway token revoke leaked; ${INIT}`);
  await onAll(INSTALL_ALL);
  await addService();
  await until('the webhook starts', async () => (await fetch('http://n1:7602/readyz')).ok);
  await underPayments(() => sleep(1_000));
  await checkDelivered();
  await checkVersion(LAST_VERSION);
});

step('that site is upgraded under payments, and refuses its older bundles', async () => {
  await installPackage(VERSION);
  assert.match(await refusalOf('old-crl'), /lacks revocations of certificates/);
  await shell.run(`${INIT}; scp -r site/n1 n1:`);
  const refused = await shell.run('ssh n1 sudo sh n1/install.sh', { exit: 2 });
  assert.match(refused.err, /mistyped would stop at its next start/);
  assert.doesNotMatch(refused.out, /started/);
  edit({ webhooks: { first } });
  await underPayments(apply);
  await checkDelivered();
  assert.match(await refusalOf('old-token'), /revoked on this machine: leaked/);
  await checkVersion(VERSION);
});

step('the upgrade is rolled back under payments', async () => {
  await installPackage(LAST_VERSION);
  await underPayments(() => asReleased(INIT).then(() => onAll(INSTALL_ALL)));
  await checkVersion(LAST_VERSION);
  await checkPaidOnce();
  await checkDelivered();
});

step('the first installation gives a healthy cluster', async () => {
  await removeSite();
  await installPackage(VERSION);
  edit({ ...yamlIn(INSTALL), gateway: undefined, webhooks: undefined });
  await apply();
  await addService();
});

step('gateways and feeds are added, and a second installation restarts nothing', async () => {
  edit(feeds);
  const token = (await asOperator('ledgerline gateway token create till --role writer')).out.trim();
  // This fixes the webhook's start, so it must send every payment.
  await shell.run(INIT);
  await underPayments(async () => {
    assert.doesNotMatch(await apply(), /started ledgerline\.service/);
    assert.doesNotMatch(await apply(), /started/);
  });
  await checkPayment({ url: 'https://n2:7400', host: 'pay.example.com', token, operator: tlsOf('operator') });
  await checkFeeds();
  await shell.run('ssh n3 "systemctl is-active ledgerline-verify.timer && sudo systemctl start ledgerline-verify.service"');
});

step('an expiring certificate fails the check, and a renewal takes effect without a restart', async () => {
  await issue(certs, { name: 'n1', role: 'node', days: 0.004 }, { isNew: false });
  await shell.run('cp site/certs/n1.* site/n1/etc/ledgerline; scp -r site/n1 n1:; ssh n1 sudo sh n1/install.sh');
  assert.match((await shell.repeat('. site/operator.env; ledgerline status --check', { exit: 1 })).out, /! the certificate of 'n1'/);
  for (const name of HOSTS) await issue(certs, { name, role: 'node', days: 0.01 }, { isNew: false });
  await underPayments(async () => {
    assert.doesNotMatch(await apply(), /started/);
    for (const host of HOSTS) {
      const expiry = Date.parse(new X509Certificate(readFileSync(tlsOf(host).certificate)).validTo) / 1000;
      const metric = new RegExp(`^ledgerline_certificate_expires_timestamp_seconds.* ${expiry}$`, 'm');
      await until(`${host} reloads`, async () => metric.test(await (await fetch(`http://${host}:7601/metrics`)).text()));
    }
  });
});

step('a read-only credential is refused, and a changed setting restarts each node', () =>
  underPayments(async () => {
    writeCredentials(s3.readOnlyEnv);
    await assert.rejects(apply(), /production cannot be used/);
    writeCredentials();
    edit({ config: { limits: { connections: 500 } } });
    assert.equal((await apply()).match(/started ledgerline\.service/g)?.length, 3);
  }),
);

step('a change that breaks the gateway, a feed or the archive stops at the first machine', () =>
  underPayments(async () => {
    const { gateway, mirrors, archive } = site;
    writeFileSync(join(directory, 'wrong.url'), `postgres://postgres@${WORKSTATION}:5433/postgres?sslmode=disable`);
    for (const [keys, message] of [
      [{ gateway: { ...Object(gateway), args: ['--issuers=/etc/missing.yaml'] } }, /ledgerline-gateway.service has exited/],
      [{ mirrors: { books: { databaseFile: 'wrong.url' } } }, /ledgerline-feed@books.service is not ready/],
      [{ archive: { ...Object(archive), url: 's3://ledgerline/released' } }, /ledgerline.service cannot archive/],
    ] as const) {
      edit(keys);
      await shell.run(`${INIT}; scp -r site/n1 n1:`);
      assert.match(await refusalOf('n1'), message);
      edit({ gateway, mirrors, archive });
    }
    await apply();
    await healthy();
  }),
);

step('every service returns after a power cut of all machines', async () => {
  await underPayments(async () => {
    for (const action of ['off', 'on']) for (const host of HOSTS) await shell.run(`${RIG} ${action} ${host}`);
  });
  await checkPaidOnce();
  await checkFeeds();
});

step('old data does not serve after a restore, until the restore is abandoned', async () => {
  const { archive } = site;
  await shell.run(new Page(`${RESTORE}#stop-with-bundles`).next('for host'));
  edit({ restore: yamlIn(`${RESTORE}#configure-with-bundles`).restore, archive: { ...Object(archive), url: 's3://ledgerline/abandoned' } });
  await apply('restore.sh');
  await shell.repeat('. site/operator.env; ledgerline status | grep "lag 0 ms"');
  await onEach('sudo systemctl stop ledgerline && sudo rm -r /var/lib/ledgerline && sudo mv /var/lib/ledgerline{.old,}');
  await onEach('sudo systemctl start ledgerline');
  for (const host of HOSTS)
    await shell.repeat(`. site/operator.env; ledgerline transfer --key fenced --from bank --to shop --amount 1.00 \\
      --url ledgerline://${host}:7401 --timeout 3s 2>&1 | grep 'a restore has replaced this cluster'`);
  await onEach('sudo systemctl stop ledgerline');
  edit({ archive, restore: undefined });
  const [init = '', loop = ''] = commandsIn(readPage(ABANDON));
  await shell.run(init);
  await onAll(loop);
  await checkPaidOnce();
  await checkFeeds();
});

step('the cluster is restored after a lost majority', async () => {
  // The survivor leads, so it has every payment, including those that are not archived.
  await shell.repeat('. site/operator.env; ledgerline transfer-leader --to n1');
  await underPayments(() => sleep(1_000));
  for (const host of ['n2', 'n3']) await loseDisk(host);
  const page = new Page(RESTORE, { variant: 'with bundles', before: '## 5. Reconcile' });
  await shell.run(page.next('for host'));
  const keys = yamlIn(`${RESTORE}#configure-with-bundles`);
  edit(keys);
  await shell.run(page.next('ledgerline deploy init'));
  await assert.rejects(apply(), /could start an empty ledger/);
  for (const command of ['scp', 'ssh', 'scp']) await shell.run(page.next(command));
  await shell.run(`grep '"/etc/ledgerline/archive.key"' left/manifest.json`);
  await onAll(page.next('for host'));
  await shell.repeat(page.next('. site/operator.env'));
  page.end();
  await shell.run('ssh n1 systemctl is-active ledgerline-gateway ledgerline-feed@orders', { exit: 3 });
  await shell.run('ssh n1 cp -r n1 stale');
  // One directory of three cannot prove that nothing else is missing.
  await shell.run(new Page(`${RESTORE}#reconcile-with-bundles`).next('ssh'), { exit: 9 });
  edit({ restore: { ...keys.restore, reconciled: true } });
  await apply();
  await checkPaidOnce();
  await checkFeeds();
});

step('a node that lost its disk is replaced', async () => {
  await underPayments(async () => {
    await loseDisk('n3');
    edit(yamlIn(MEMBERS));
    for (const command of commandsIn(readPage(MEMBERS))) await asOperator(command);
  });
  await checkPaidOnce();
  await checkFeeds();
});

step('after the loss of all disks, only a restore of the latest archive starts a ledger', async () => {
  await asOperator(`set -a; . ./s3.env; ledgerline backup save s3://ledgerline/production-2 --key-file site/secrets/archive.key`);
  for (const host of HOSTS) await loseDisk(host);
  assert.match((await shell.run('ssh n1 sudo systemctl start ledgerline', { exit: 1 })).err, /Assertion failed/);
  assert.match((await shell.run('ssh n1 sudo sh stale/restore.sh left', { exit: 2 })).err, /already holds a ledger/);
  const { archive } = yamlIn(`${RESTORE}#configure-with-bundles`);
  const restore = { from: archive.url, fenced: true };
  edit({ hosts: HOSTS, removed: [], archive: { ...archive, url: 's3://ledgerline/production-3' }, restore });
  await apply('restore.sh');
  await shell.repeat('. site/operator.env; ledgerline status');
  await shell.run('ssh n1 sudo sh n1/reconcile.sh s3://ledgerline/production-2', { exit: 9 });
  await shell.run('. site/operator.env; ledgerline resume');
  await checkPaidOnce();
});
