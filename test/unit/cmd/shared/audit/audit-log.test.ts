// Which node events go to the audit log: each action with its client, and each kind of denial once an hour.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { AuditLog } from '../../../../../cmd/shared/audit/audit-log.ts';
import { verifyAudit } from '../../../../../cmd/shared/audit/verify-chain.ts';
import { temporaryDirectory } from '../../../../support/processes.ts';

const REFUSED = { remote: '10.0.0.9:1000', call: 'ChangeMembers', code: 'FORBIDDEN', detail: 'no certificate' };
const ACT = { who: 'operator', role: 'admin', remote: '10.0.0.8:1000', act: 'change-members', change: 'remove', member: 'n3' };

test('every change is written, and repeated denials are aggregated', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const logged: unknown[] = [];
  const audit = new AuditLog({ path, node: 'n1', log: (event, fields) => logged.push([event, fields]) });
  audit.handleEvent('starting', { version: '9.9.9', data: '/data' });
  audit.begin();
  for (let port = 1; port <= 100; port++) audit.handleEvent('client-refused', { ...REFUSED, remote: `10.0.0.9:${port}` });
  // Unauthenticated clients with many addresses do not displace the records of a known client.
  for (let host = 1; host <= 100; host++) audit.handleEvent('client-refused', { ...REFUSED, remote: `10.0.1.${host}:1` });
  audit.handleEvent('client-refused', { ...REFUSED, who: 'bob', role: 'reader' });
  audit.handleEvent('client-refused', { ...REFUSED, code: 'INVALID' });
  for (const member of ['n3', 'n4']) audit.handleEvent('client-acted', { ...ACT, member, outcome: 'done' });
  for (let count = 0; count < 3; count++) audit.handleEvent('client-acted', { ...ACT, outcome: 'refused', reason: 'LAST_VOTER' });
  audit.handleEvent('peer-refused', { about: 'n9', remote: '10.0.0.7:1', refusal: { code: 'UNKNOWN_NODE', detail: 'not a member' } });
  audit.handleEvent('certificates-renewed', { certificate: '/n1.crt', fingerprint: 'AB:CD', until: '2027-01-31' });
  audit.handleEvent('became-leader', { partition: 1 });
  await audit.close();

  const bytes = await readFile(path);
  const { findings, last } = verifyAudit([{ name: path, bytes }]);
  assert.deepEqual(findings, []);
  assert.deepEqual(logged, [['audit-end', { number: last?.number, digest: last?.digest }]]);
  const lines = bytes
    .toString()
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  const briefly = lines.map(({ event, who, member, repeated }) =>
    [event, who, member, repeated].filter((part) => part !== undefined).join(' '),
  );
  const unauthenticated = Array.from({ length: 20 }, () => 'refused');
  assert.deepEqual(briefly, [
    'start',
    ...unauthenticated,
    'refused bob',
    'change-members operator n3',
    'change-members operator n4',
    'change-members operator n3',
    'certificates',
    'change-members operator n3 2',
    'refused 99',
    'others 82',
    'stop',
  ]);
  assert.equal(lines[0]?.version, '9.9.9');
  assert.equal(lines[1]?.reason, 'no certificate');
  assert.equal(lines.find(({ event }) => event === 'certificates')?.fingerprint, 'AB:CD');
});

test('bulk reads are aggregated per client, and a client on many hosts displaces no other', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const audit = new AuditLog({ path, node: 'n1', log: () => undefined });
  audit.begin();
  const read = (who: string, remote: string, bytes: number): void => {
    const call = { act: 'read-log', who, role: 'reader', remote, partition: 1, fromOffset: 1 };
    audit.handleEvent('client-acted', { ...call, outcome: 'begun' });
    audit.handleEvent('client-acted', { ...call, outcome: 'sent', bytes });
  };
  for (let host = 0; host < 1_000; host++) read('fleet', `10.0.${host >> 8}.${host & 255}:1`, 1);
  for (const [port, bytes] of [10, 5_000_000, 10].entries()) read('reports', `10.1.0.1:${port}`, bytes);
  await audit.close();
  const lines = (await readFile(path, 'utf8'))
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  assert.deepEqual(
    lines.filter(({ who }) => who === 'reports').map(({ event, outcome, reads, bytes }) => [event, outcome, reads, bytes]),
    [
      ['read-log', 'begun', undefined, undefined],
      ['read-log', 'sent', 3, 5_000_020],
    ],
  );
  assert.equal(
    lines.reduce((sum, { who, bytes = 0 }) => sum + (who === 'fleet' ? Number(bytes) : 0), 0),
    1_000,
  );
  assert.ok(lines.length < 500, `${lines.length} lines`);
});

test('a node that never locked its data directory writes nothing', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const audit = new AuditLog({ path, node: 'n1', log: () => assert.fail() });
  audit.handleEvent('starting', {});
  audit.reopen();
  await audit.close();
  await assert.rejects(readFile(path), { code: 'ENOENT' });
});

test('every account of a large transaction has a line, displaces no other line, and forbidden attempts are counted', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const audit = new AuditLog({ path, node: 'n1', log: () => undefined });
  audit.begin();
  const open = { who: 'operator', role: 'admin', remote: '10.0.0.8:1000', act: 'open-account', min: 'none', partition: 1 };
  for (let at = 0; at < 5000; at++) audit.handleEvent('client-acted', { ...open, account: `a${at}`, outcome: 'done', offset: 1 });
  audit.handleEvent('client-acted', { ...ACT, outcome: 'done' });
  for (let at = 0; at < 100; at++) audit.handleEvent('client-acted', { ...open, account: `a${at}`, outcome: 'unchanged', offset: 2 });
  for (let count = 0; count < 100; count++)
    audit.handleEvent('client-acted', { ...open, who: 'shop', account: 'mint', outcome: 'forbidden' });
  for (const outcome of ['unknown', 'unknown', 'declined', 'declined'])
    audit.handleEvent('client-acted', { ...open, account: 'bank', outcome });
  await audit.close();

  const bytes = await readFile(path);
  assert.deepEqual(verifyAudit([{ name: path, bytes }]).findings, []);
  const lines = bytes.toString().trimEnd().split('\n');
  const briefly = lines.map((line) => {
    const { event, account, outcome, repeated } = JSON.parse(line) as Record<string, unknown>;
    return [event, account, outcome, repeated].filter((part) => part !== undefined).join(' ');
  });
  assert.deepEqual(briefly, [
    ...Array.from({ length: 5000 }, (_, at) => `open-account a${at} done`),
    'change-members done',
    'open-account a0 unchanged',
    'open-account mint forbidden',
    ...['unknown', 'unknown', 'declined', 'declined'].map((outcome) => `open-account bank ${outcome}`),
    'open-account a99 unchanged 99',
    'open-account mint forbidden 99',
    'stop',
  ]);
});

test('a grant is recorded with its patterns, and a forbidden one without them', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const audit = new AuditLog({ path, node: 'n1', log: () => undefined });
  audit.begin();
  const rights = { debit: ['wallets:*'] };
  const set = { who: 'shop', remote: '10.0.0.8:1000', act: 'set-grant', rights };
  audit.handleEvent('client-acted', { ...set, grant: 'a', outcome: 'done' });
  for (const grant of ['b', 'c']) audit.handleEvent('client-acted', { ...set, grant, outcome: 'forbidden' });
  await audit.close();
  const bytes = await readFile(path);
  assert.deepEqual(verifyAudit([{ name: path, bytes }]).findings, []);
  const records = bytes
    .toString()
    .split('\n', 3)
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  assert.deepEqual(
    records.map((record) => [record.grant, record.rights]),
    [
      ['a', rights],
      ['b', undefined],
      ['c', undefined],
    ],
  );
});

test('the reads of a proxy with too many callers are counted under its own name, and displace no other client', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const audit = new AuditLog({ path, node: 'n1', log: () => undefined });
  audit.begin();
  const read = { act: 'read-log', role: 'reader', remote: '10.0.0.1:1', outcome: 'begun' };
  for (let caller = 0; caller < 1_000; caller++) audit.handleEvent('client-acted', { ...read, who: 'gateway', onBehalfOf: `c${caller}` });
  audit.handleEvent('client-acted', { ...read, who: 'reports' });
  await audit.close();
  const totals = (await readFile(path, 'utf8'))
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)
    .filter(({ outcome }) => outcome === 'sent')
    .map(({ who, onBehalfOf, reads }) => [who, onBehalfOf, reads]);
  const named = Array.from({ length: 300 }, (_, caller) => ['gateway', `c${caller}`, 1]);
  assert.deepEqual(totals, [...named, ['gateway', undefined, 700], ['reports', undefined, 1]]);
});

test('a scoped caller with many kinds of refusals does not displace those of another', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const audit = new AuditLog({ path, node: 'n1', log: () => undefined });
  audit.begin();
  const refuse = (who: string, host: number) =>
    audit.handleEvent('client-refused', { ...REFUSED, who, role: 'scoped', remote: `10.0.1.${host}:1` });
  for (const detail of ['lacks force', 'lacks debit'])
    audit.handleEvent('client-refused', { ...REFUSED, who: 'cards', role: 'scoped', detail });
  for (let host = 1; host <= 500; host++) refuse('noisy', host);
  for (let host = 1; host <= 3; host++) refuse('quiet', host);
  await audit.close();
  const lines = (await readFile(path, 'utf8')).trimEnd().split('\n');
  const quiet = lines.map((line) => JSON.parse(line) as Record<string, unknown>).filter(({ who }) => who === 'quiet');
  assert.deepEqual(
    quiet.map(({ repeated }) => repeated),
    [undefined, 2],
  );
  assert.equal(lines.filter((line) => line.includes('"cards"')).length, 2, 'each missing right has a line');
  assert.ok(lines.length < 30, `${lines.length} lines`);
});
