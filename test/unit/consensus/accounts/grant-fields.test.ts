// The fields that cluster format 4 adds to a grant: their validation, their bytes, and that they allow no write.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { ledgerline } from '#client-sdk/gen/client.js';
import { ByteReader, ByteWriter } from '#model/bytes.js';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { AccountsReader } from '../../../../consensus/accounts/snapshot-records.ts';
import { type GrantFields, requiredFormat } from '../../../../consensus/vocabulary/accounts.ts';
import { readMutation, writeMutation } from '../../../../consensus/vocabulary/effects.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';

const NO_RIGHTS = { debit: [], credit: [], read: [], manage: [], force: [] };
const FORBIDDEN = { code: 'FORBIDDEN', denial: 'scope' };
const LEG = { from: 'a', to: 'b', amount: 1n };

const memory = await memoryLedger();
after(() => memory.close());
const admin = memory.ledger.accounts();
await admin.open(['a', 'b'].map((id) => ({ id, asset: 'EUR/2', min: null })));
await admin.transfer({ key: 'pay:1', ...LEG });
await admin.hold({ key: 'pay:hold', ...LEG });

test('only a grant with a new field has mutation 17, needs format 4, and marks a snapshot', () => {
  const plain: GrantFields = {
    name: 'n',
    keyPrefix: 'k',
    ...NO_RIGHTS,
    read: ['r'],
    readTags: [],
    reverseKeys: [],
    readKeys: [],
    holdsMax: undefined,
  };
  const rights = '0000 0000 0100010072 0000 0000';
  for (const [change, format, hex] of [
    [{}, 3, `0f 01006e 01006b ${rights}`],
    [{ keyPrefix: '' }, 4, `11 01006e 0000 ${rights} 0000 0000 0000000000000000`],
    [{ readTags: ['t'] }, 4, `11 01006e 01006b ${rights} 0100010074 0000 0000000000000000`],
    [{ readKeys: ['p'] }, 4, `11 01006e 01006b ${rights} 0000 0100010070 0000000000000000`],
    [{ holdsMax: 0 }, 4, `11 01006e 01006b ${rights} 0000 0000 0100000000000000`],
    [{ holdsMax: 2 ** 32 - 1 }, 4, `11 01006e 01006b ${rights} 0000 0000 0000000001000000`],
  ] as const) {
    const [grant, bytes, writer] = [{ ...plain, ...change }, Buffer.from(hex.replaceAll(' ', ''), 'hex'), new ByteWriter()];
    writeMutation(writer, { kind: 'grant', grant });
    assert.deepEqual([Buffer.from(writer.take()), readMutation(new ByteReader(bytes))], [bytes, { kind: 'grant', grant }]);
    assert.equal(requiredFormat({ operations: [{ kind: 'grant', ...grant }], keyBytes: bytes }), format);
    const snapshot = new AccountsReader(0);
    snapshot.add(Uint8Array.of(7, ...bytes));
    assert.equal(snapshot.finish().dataFormat, format);
  }
});

test('a listed grant has the fields that were set, and can be sent back unchanged', async () => {
  const largest = { readTags: ['é'.repeat(16)], readKeys: ['é'.repeat(32)], holdsMax: 2 ** 32 - 1 };
  for (const [at, fields] of [{}, { keyPrefix: '' }, { keyPrefix: 'k:' }, { keyPrefix: 'k:', holdsMax: 0 }, largest].entries()) {
    const key = `listed-${at}`;
    await admin.grant({ key, name: key, readTags: [], reverseKeys: [], readKeys: [], ...fields });
    const listed = (await admin.grants()).find(({ name }) => name === key) ?? assert.fail();
    assert.deepEqual(listed, { name: key, keyPrefix: '', ...NO_RIGHTS, ...fields });
    assert.equal((await admin.grant({ key, ...listed })).duplicate, true);
  }
});

test('the SDK and a node reject the same invalid grants', async () => {
  const cases: (readonly [object, RegExp])[] = [
    ...['debit', 'credit', 'manage', 'force'].flatMap((right) =>
      [{}, { keyPrefix: '' }].map((none) => [{ ...none, [right]: ['a'] }, new RegExp(`\`${right}\` needs \`key_?prefix\``, 'i')] as const),
    ),
    ...['', 'a:b', 'a=b', 'x'.repeat(33)].map((tag) => [{ readTags: [tag] }, /read_?tags/i] as const),
    ...['', 'x'.repeat(65)].map((prefix) => [{ readKeys: [prefix] }, /read_?keys.*expected 1 to 64/i] as const),
    [{ read: Array(200).fill('a'), readTags: Array(50).fill('t'), readKeys: Array(7).fill('k') }, /have 257 /],
  ];
  for (const [fields, message] of cases) {
    await assert.rejects(admin.grant({ key: 'invalid', name: 'n', ...fields }), { code: 'INVALID', message });
    const transaction = { type: 't', namedKey: Buffer.from('k'), accountOperations: [{ grant: { name: 'n', ...fields } }] };
    const bytes = Buffer.from(ledgerline.client.v1.SubmitRequest.encode({ transactions: [transaction] }).finish());
    assert.throws(() => parseEnvelope(bytes, DEFAULT_CLUSTER_LIMITS), { message });
  }
  for (const holdsMax of [-1, 1.5, 2 ** 32, Number.POSITIVE_INFINITY, null, '1'])
    await assert.rejects(admin.grant({ key: 'invalid', name: 'n', holdsMax: holdsMax as number }), {
      code: 'INVALID',
      message: /holdsMax/,
    });
  for (const list of ['readTags', 'readKeys'])
    await assert.rejects(admin.grant({ key: 'invalid', name: 'n', [list]: 'order' }), { code: 'INVALID', message: /expected a list/ });
});

for (const [name, fields, message] of [
  ['without a key prefix', {}, /has no `keyPrefix`/],
  ['with every right', { keyPrefix: 'own:', debit: ['*'], credit: ['*'], manage: ['*'], force: ['*'] }, /must begin with its `keyPrefix`/],
] as const) {
  test(`a caller ${name} cannot write or void the keys in \`readKeys\``, async () => {
    await admin.grant({ key: name, name, read: ['*'], readKeys: ['pay:'], ...fields });
    await using scoped = await Ledgerline.connect(memory.url, { onBehalfOf: { name, role: 'scoped' } });
    const [accounts, before] = [scoped.accounts(), await memory.ledger.committedOffset()];
    const calls = [
      ...['pay:1', 'pay:2'].flatMap((key) => [() => accounts.transfer({ key, ...LEG }), () => scoped.resolve(key, { partition: 1 })]),
      () => accounts.hold({ key: 'own:1', id: 'pay:2', ...LEG }),
      () => accounts.capture({ key: 'own:1', hold: 'pay:hold' }),
      () => accounts.release({ key: 'own:1', hold: 'pay:hold' }),
      () => accounts.adjust({ key: 'own:1', hold: 'pay:hold', by: 1n }),
      () => accounts.reverse({ key: 'own:1', of: 'pay:1' }),
      () => scoped.begin({ type: 'check.v1', key: 'pay:2' }).require({ account: 'a' }).commit(),
      () => scoped.begin({ type: 'check.v1' }).require({ account: 'a' }).commit(),
    ];
    for (const call of calls) await assert.rejects(call(), { ...FORBIDDEN, message }, String(call));
    if (!('keyPrefix' in fields)) await assert.rejects(accounts.open({ id: 'c', asset: 'EUR/2' }), FORBIDDEN);
    assert.deepEqual([await memory.ledger.committedOffset(), (await accounts.get('b'))?.balance], [before, 1n]);
  });
}
