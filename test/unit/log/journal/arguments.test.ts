// The journal's arguments as a JavaScript program may pass them: each is either stored without loss, or rejected.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { openJournal } from '../../../../log/journal/index.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { openPlain, Store, unappliedOf } from './support.ts';

const naming = (name: string) => ({ name: 'AssertionError', message: new RegExp(`^${name}\\S*: expected .+, found `) });

test('log rejects bytes and keys that it would alter, and leaves the transaction unchanged', async () => {
  await using journal = await openPlain(new MemoryDisk());
  const [id, buffer] = [journal.begin(), new ArrayBuffer(2)];
  const log = (bytes: unknown, options?: unknown) => () => journal.log(id, bytes as never, options as never);
  for (const bytes of [
    'text',
    '12',
    5,
    null,
    undefined,
    {},
    { length: 2 },
    buffer,
    new DataView(buffer),
    Uint16Array.of(1),
    [256],
    ['a'],
    Array(1),
  ])
    assert.throws(log(bytes), naming('bytes'));
  for (const key of [null, {}, ['a'], Number.NaN, 'a\ud800', Uint8Array.of(97), Buffer.of(255)])
    assert.throws(log(Buffer.of(1), { key }), naming('key'));
  for (const options of ['alice', null, ['alice']]) assert.throws(log(Buffer.of(1), options), naming('the options of log'));
  assert.equal(journal.status().memoryBytes, 0);
  await journal.commit(id);
  assert.deepEqual(await unappliedOf(journal), [{ offset: 1, objects: [] }]);
});

test('log accepts every form of bytes and keys that it stores without loss', async () => {
  await using journal = await openPlain(new MemoryDisk());
  const id = journal.begin();
  const forms = [Buffer.of(0, 255), runInNewContext('Uint8Array.of(0, 255)'), Int8Array.of(0, -1), [0, 255]];
  const keys = ['müller 💶', '', 7, Buffer.from('é')];
  for (const [at, bytes] of forms.entries()) journal.log(id, bytes, { key: keys[at] as never });
  await journal.commit(id);
  const stored = (await unappliedOf(journal))[0]?.objects.map(({ key, bytes }) => [key, ...bytes]);
  assert.deepEqual(
    stored,
    keys.map((key) => [`${key}`, 0, 255]),
  );
});

test('an invalid option is named in the error, and nothing is created', async (context) => {
  const root = mkdtempSync(join(tmpdir(), 'journal-'));
  context.after(() => rmSync(root, { recursive: true, force: true }));
  const path = join(root, 'a');
  const apply = async (): Promise<void> => {};
  const invalid = {
    applyPolicy: ['every', undefined, null, 5, {}, { everyTransactions: '5' }],
    applier: [undefined, null, {}, apply, { apply, sync: true }],
    onUnclear: ['reject', false],
    appliedOffset: ['5', 5n, null, 1.5],
    applyConcurrency: ['1', 0],
    segmentBytes: ['16MiB', 65_536n],
    directories: [path, undefined, null, [path, 5], [path, path], [`${path}/`]],
  };
  const valid = { directories: [path], applyPolicy: 'every-transaction', applier: { apply } } as const;
  for (const [name, values] of Object.entries(invalid))
    for (const value of values) await assert.rejects(openJournal({ ...valid, [name]: value }), naming(name));
  for (const options of [undefined, path, [path]])
    await assert.rejects(openJournal(options as never), naming('the options of openJournal'));
  assert.deepEqual(readdirSync(root), []);
});

test('an option that would be ignored is invalid, unless it is undefined', async () => {
  const refusal = (message: RegExp) => ({ name: 'AssertionError', code: 'INVALID', message });
  const open = async (options: object) => openPlain(new MemoryDisk(), options as never);
  await assert.rejects(open({ appliedOfset: 0 }), refusal(/^openJournal: unknown option `appliedOfset`/));
  await assert.rejects(open({ applier: new Store() }), refusal(/`applier` would never be called/));
  await using journal = await open({ absent: undefined });
  const id = journal.begin();
  journal.log(id, Buffer.of(1), { key: 'a', absent: undefined } as never);
  for (const _ of [1, 2])
    assert.throws(() => journal.log(id, Buffer.of(1), { keys: 'a' } as never), refusal(/^log: unknown option `keys`/));
});
