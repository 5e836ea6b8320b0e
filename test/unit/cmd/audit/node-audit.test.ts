// What of a node's log goes to its audit log: who did what, and each kind of refusal once in an hour.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { NodeAudit } from '../../../../cmd/audit/node-audit.ts';
import { verifyAudit } from '../../../../cmd/audit/verify.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

const REFUSED = { remote: '10.0.0.9:1000', call: 'ChangeMembers', code: 'FORBIDDEN', detail: 'no certificate' };
const ACT = { who: 'operator', role: 'admin', remote: '10.0.0.8:1000', act: 'change-members', change: 'remove', member: 'n3' };

test('changes are all written, and what is refused again and again is counted', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const said: unknown[] = [];
  const audit = new NodeAudit({ path, node: 'n1', say: (event, fields) => said.push([event, fields]) });
  audit.hear('starting', { version: '9.9.9', data: '/data' });
  audit.begin();
  for (let port = 1; port <= 100; port++) audit.hear('client-refused', { ...REFUSED, remote: `10.0.0.9:${port}` });
  // Strangers with many addresses hide nobody who is known.
  for (let host = 1; host <= 100; host++) audit.hear('client-refused', { ...REFUSED, remote: `10.0.1.${host}:1` });
  audit.hear('client-refused', { ...REFUSED, who: 'bob', role: 'reader' });
  audit.hear('client-refused', { ...REFUSED, code: 'INVALID' });
  for (const member of ['n3', 'n4']) audit.hear('client-acted', { ...ACT, member, outcome: 'done' });
  for (let count = 0; count < 3; count++) audit.hear('client-acted', { ...ACT, outcome: 'refused', reason: 'LAST_VOTER' });
  audit.hear('peer-refused', { about: 'n9', remote: '10.0.0.7:1', refusal: { code: 'UNKNOWN_NODE', detail: 'not a member' } });
  audit.hear('certificates-renewed', { certificate: '/n1.crt', fingerprint: 'AB:CD', until: '2027-01-31' });
  audit.hear('became-leader', { partition: 1 });
  await audit.close();

  const bytes = await readFile(path);
  const { findings, last } = verifyAudit([{ name: path, bytes }]);
  assert.deepEqual(findings, []);
  assert.deepEqual(said, [['audit-end', { number: last?.number, digest: last?.digest }]]);
  const lines = bytes
    .toString()
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  const briefly = lines.map(({ event, who, member, repeated }) =>
    [event, who, member, repeated].filter((part) => part !== undefined).join(' '),
  );
  const strangers = Array.from({ length: 20 }, () => 'refused');
  assert.deepEqual(briefly, [
    'start',
    ...strangers,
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

test('bulk reads are summed up per client, and a client on many hosts hides no other', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const audit = new NodeAudit({ path, node: 'n1', say: () => undefined });
  audit.begin();
  const read = (who: string, remote: string, bytes: number): void => {
    const call = { act: 'read-log', who, role: 'reader', remote, partition: 1, fromOffset: 1 };
    audit.hear('client-acted', { ...call, outcome: 'begun' });
    audit.hear('client-acted', { ...call, outcome: 'sent', bytes });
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

test('a node that never had its data directory for itself writes nothing', async (t) => {
  const path = join(await temporaryDirectory({ after: (run) => t.after(run) }), 'audit.log');
  const audit = new NodeAudit({ path, node: 'n1', say: () => assert.fail() });
  audit.hear('starting', {});
  audit.reopen();
  await audit.close();
  await assert.rejects(readFile(path), { code: 'ENOENT' });
});
