// Metrics, log and doctor use the earliest expiry of a chain, for the node and for its clients.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { after, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { clusterCertificateFindings } from '../../../../cmd/cli/doctor/certificates.ts';
import { NodeMetrics } from '../../../../cmd/server/metrics/node-metrics.ts';
import { ensureCertificates } from '../../../../cmd/shared/authority.ts';
import { isRenewalUrgent } from '../../../../rpc/tls/chain.ts';
import { ClientCertificates } from '../../../../rpc/tls/client-certificates.ts';
import { DAY_MS } from '../../../support/certificates.ts';
import { Pki } from '../../../support/pki.ts';
import { needs } from '../../../support/prerequisites.ts';
import { Cleanups, commandInProcess, temporaryDirectory, until } from '../../../support/processes.ts';
import { pay, tlsNode } from '../../../support/tls-node.ts';

const skip = needs('OpenSSL');
const cleanups = new Cleanups();
let pki: Pki;

// Each CA has a second certificate with the same name and key, which expires in two days.
before(async () => {
  if (skip) return;
  pki = await Pki.make(cleanups);
  pki.issue('root');
  pki.issue('root-soon', { cn: 'root', keyOf: 'root', days: 2 });
  pki.issue('issuing', { by: 'root' });
  pki.issue('issuing-soon', { by: 'root', cn: 'issuing', keyOf: 'issuing', days: 2 });
  pki.issue('n1', { by: 'issuing', role: 'node', days: 100 });
  for (const name of ['shop', 'bank']) pki.issue(name, { by: 'issuing', role: 'writer', days: 100 });
});
after(() => cleanups.run());

const certificateOf = (name: string): X509Certificate => new X509Certificate(pki.read(`${name}.crt`));
const expiryOf = (name: string): number => Date.parse(certificateOf(name).validTo);

test('a node reports the earliest expiry of its chain, wherever that certificate is', { skip }, async (t) => {
  const cases = [
    { ca: ['root'], chain: ['issuing'], first: 'n1' },
    { ca: ['root'], chain: ['issuing-soon'], first: 'issuing-soon' },
    { ca: ['root-soon'], chain: ['issuing'], first: 'root-soon' },
    { ca: ['root-soon', 'issuing'], chain: [], first: 'root-soon' },
    { ca: ['issuing-soon'], chain: [], first: 'issuing-soon' },
    { ca: ['root-soon', 'root'], chain: ['issuing-soon', 'issuing'], first: 'n1' },
    { ca: ['issuing'], chain: ['issuing', 'root-soon'], first: 'n1' },
  ];
  for (const { first, ...layout } of cases) {
    const { tls, lines } = await tlsNode(t, pki.files('n1', layout));
    assert.deepEqual([tls.certificateExpiry(), tls.expiresSoon()], [expiryOf(first), first !== 'n1'], JSON.stringify(layout));
    if (first === 'n1') continue;
    await until('the warning is logged', () => lines.length > 0);
    assert.deepEqual(lines, [`certificate-ends ${new Date(expiryOf(first)).toISOString()} ${first.replace('-soon', '')}`]);
  }
});

test('log, metrics and doctor name a client whose chain expires soon, and refusals are counted', { skip }, async (t) => {
  const filesOf = (name: string, ...chain: string[]) => pki.files(name, { ca: ['root'], chain });
  const { url, tls, lines } = await tlsNode(t, filesOf('n1', 'issuing'), { reloadIntervalMs: 50 });
  assert.equal(await pay(url, filesOf('shop', 'issuing-soon')), 'paid');
  const bank = filesOf('bank', 'issuing');
  await using ledger = await Ledgerline.connect(url, { tls: bank });
  await until('the warning is logged', () => lines.length > 0);
  const status = await ledger.status();
  const findings = await clusterCertificateFindings({
    status,
    members: { ...(await ledger.members()), members: [] },
    tls: bank,
    now: Date.now,
  });
  assert.deepEqual(
    findings.filter(({ result }) => result !== 'OK').map(({ message }) => message),
    ["the certificate of the client 'shop', or its CA, expires in 1 day"],
  );
  assert.deepEqual(lines, [`client-certificate-ends shop ${new Date(expiryOf('issuing-soon')).toISOString()}`]);

  const metrics = new NodeMetrics('n1');
  metrics.protect(tls);
  assert.match(await metrics.text(), /^ledgerline_certificate_refusals_total\S* 0$/m);
  assert.match(await pay(url, filesOf('shop')), /^FORBIDDEN/);
  const text = await metrics.text();
  assert.match(text, /^ledgerline_certificate_refusals_total\S* [1-9]/m);
  assert.match(text, /^ledgerline_client_cert_ends_soon\{client="shop"\S* 1$/m);
  assert.match(text, /^ledgerline_client_cert_ends_soon\{client="bank"\S* 0$/m);
  assert.ok(text.includes(`{client="shop",node="n1"} ${expiryOf('issuing-soon') / 1000}\n`));
});

test('of the connections of one client the earliest expiry counts, until a day after they have closed', { skip }, () => {
  const clients = new ClientCertificates();
  const connectionVia = (issuer: string) => ({ name: 'shop', path: [certificateOf('shop'), certificateOf(issuer)] as const });
  const now = Date.now();
  const soon = (at: number) => clients.list(at).map(({ expiresSoon }) => expiresSoon);
  clients.record([connectionVia('issuing-soon'), connectionVia('issuing')], now);
  assert.deepEqual(soon(now), [true]);
  clients.record([connectionVia('issuing')], now);
  assert.deepEqual([soon(now + DAY_MS), soon(now + 2 * DAY_MS)], [[false], []]);
});

test('a renewal is urgent in the last tenth of a lifetime, or in the last week if that is shorter', { skip }, () => {
  const tenth = (expiryOf('issuing-soon') - Date.parse(certificateOf('issuing-soon').validFrom)) / 10;
  for (const [issuer, from] of [
    ['issuing', expiryOf('n1') - 7 * DAY_MS],
    ['issuing-soon', expiryOf('issuing-soon') - Math.min(tenth, 7 * DAY_MS)],
  ] as const)
    assert.deepEqual(
      [from - 1, from + 1].map((now) => isRenewalUrgent([certificateOf('n1'), certificateOf(issuer)], now)),
      [false, true],
    );
});

test('status warns about the certificate of a node, and later fails its check', async (t) => {
  // A certificate is backdated by an hour, so these have 96%, 19% and 9% of their lifetime left.
  for (const [days, expected] of [
    [1, [0, false, false]],
    [0.01, [0, true, false]],
    [0.004, [1, false, true]],
  ] as const) {
    const at = await temporaryDirectory(t);
    await ensureCertificates(at, { nodes: ['n1'], days });
    const files = { ca: `${at}/ca.crt`, certificate: `${at}/n1.crt`, key: `${at}/n1.key` };
    const { url } = await tlsNode(t, files);
    const flags = Object.entries(files).map(([name, path]) => `--tls-${name}=${path}`);
    const { code, out, err } = await commandInProcess(['status', '--check', '--url', `${url}?onlyGivenAddresses=true`, ...flags]);
    assert.deepEqual(
      [code, err.includes("warning: the certificate of 'n1'"), out.includes("! the certificate of 'n1'")],
      expected,
      out + err,
    );
  }
});
