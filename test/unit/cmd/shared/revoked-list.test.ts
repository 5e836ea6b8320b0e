// The certificate revocation list that `ledgerline certs revoke` writes and a node reads.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ensureCertificates, issue, revoke } from '../../../../cmd/shared/authority.ts';
import { RevokedList } from '../../../../cmd/shared/revoked-list.ts';
import { TlsFileReader } from '../../../../cmd/shared/tls-file-reader.ts';

async function authorityAt(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-ca-'));
  t.after(() => rm(directory, { recursive: true }));
  await ensureCertificates(directory, { nodes: [], days: 1 });
  return directory;
}

async function issued(directory: string, name: string, isNew = true) {
  await issue(directory, { name, role: 'reader', days: 1 }, { isNew });
  const { raw, serialNumber } = new X509Certificate(await readFile(join(directory, `${name}.crt`)));
  return { raw, serialNumber };
}

test('all certificates of a revoked name are in the list, and one that is issued later is not', async (t) => {
  const directory = await authorityAt(t);
  const events: string[] = [];
  const ca = await readFile(join(directory, 'ca.crt'), 'utf8');
  const file = join(directory, 'crl.pem');
  const list = await RevokedList.open(file, { ca, changed: () => events.push('changed'), failed: (reason) => events.push(reason) });
  const [first, renewed, other] = [await issued(directory, 'bob'), await issued(directory, 'bob', false), await issued(directory, 'bobby')];
  assert.deepEqual(
    [first, renewed, other].map((one) => list.has(one)),
    [false, false, false],
  );
  await revoke(directory, ['bob']);
  await list.reload(ca);
  await list.reload(ca);
  const later = await issued(directory, 'bob', false);
  assert.deepEqual(
    [first, renewed, other, later].map((one) => list.has(one)),
    [true, true, false, false],
  );
  await revoke(directory, ['bobby']);
  await list.reload(ca);
  assert.deepEqual(
    [first, renewed, other, later].map((one) => list.has(one)),
    [true, true, true, false],
  );
  assert.deepEqual(events, ['changed', 'changed']);
  await assert.rejects(revoke(directory, ['eve']), { message: /has issued no certificate for 'eve'/ });

  await writeFile(file, 'half of');
  await list.reload(ca);
  await list.reload(ca);
  assert.deepEqual(events.slice(2), [`${file} has no line BEGIN X509 CRL`]);
  assert.ok(list.has(first), 'the last good list counts');
});

test('only the CA that issued a certificate can revoke it', async (t) => {
  const [own, foreign] = [await authorityAt(t), await authorityAt(t)];
  const events = { changed: () => undefined, failed: () => undefined };
  const [ours, theirs] = await Promise.all([own, foreign].map((directory) => readFile(join(directory, 'ca.crt'), 'utf8')));
  const bob = await issued(own, 'bob');
  await issued(foreign, 'bob');
  await revoke(foreign, ['bob']);
  const file = join(foreign, 'crl.pem');
  await assert.rejects(
    RevokedList.open(file, { ca: ours ?? '', ...events }),
    /has a CRL from CN=ledgerline authority \w+, which is not a CA/,
  );
  const list = await RevokedList.open(file, { ca: `${ours}${theirs}`, ...events });
  assert.equal(list.has(bob), false);
});

// A running node must not accept a change with which no node could start.
test('the list is revalidated when the CAs change', async (t) => {
  const [old, next] = await Promise.all([authorityAt(t), authorityAt(t)]);
  const read = (directory: string, name: string) => readFile(join(directory, name), 'utf8');
  const [ca, nextCa] = [await read(old, 'ca.crt'), await read(next, 'ca.crt')];
  const file = join(old, 'crl.pem');
  const failures: string[] = [];
  const list = await RevokedList.open(file, { ca, changed: () => undefined, failed: (reason) => failures.push(reason) });
  await list.reload(nextCa);
  assert.match(failures.join(), /which is not a CA in tls\.ca$/);
  await writeFile(file, (await read(old, 'crl.pem')) + (await read(next, 'crl.pem')));
  await list.reload(nextCa);
  assert.equal(failures.length, 1, 'that of the old authority may stay beside the new one');
});

test('a revocation takes effect even if reading it takes long enough to be reported', async (t) => {
  const directory = await authorityAt(t);
  const ca = await readFile(join(directory, 'ca.crt'), 'utf8');
  const file = join(directory, 'crl.pem');
  const reader = new TlsFileReader();
  t.after(() => reader.close());
  const failures: string[] = [];
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const list = await RevokedList.open(file, { ca, read: reader.read, changed: () => undefined, failed: (reason) => failures.push(reason) });
  const bob = await issued(directory, 'bob');
  await revoke(directory, ['bob']);
  const reloaded = list.reload(ca);
  t.mock.timers.tick(5_000);
  await reloaded;
  assert.match(failures.join(), /does not respond/);
  assert.deepEqual({ isRevoked: list.has(bob), hasFault: list.hasFault }, { isRevoked: true, hasFault: false });
});
