// The one-pass writer of transfers must be indistinguishable from the general path, which an input with its own
// `deadlineMs` takes.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline, LedgerlineError } from '@ledgerline/client';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster } from '../../../support/sdk-world.ts';

const PAY = { from: 'a', to: 'b', amount: 5n };
const TEXTS = [
  undefined,
  null,
  7,
  '',
  'b',
  '\x7f',
  '\x80',
  'Ā',
  '\ud800',
  ...[64, 65, 117, 118, 124, 125, 127, 128, 256, 257].map((length) => 'x'.repeat(length)),
];
const FLAGS = [undefined, null, 0, false, true];
const LEG_CHANGES = changesOf({
  from: TEXTS,
  to: TEXTS,
  amount: [
    undefined,
    null,
    true,
    [1],
    0,
    -0,
    -1,
    1.5,
    2 ** 53,
    -1n,
    10n ** 15n - 1n,
    10n ** 15n,
    2n ** 53n - 1n,
    2n ** 53n + 1n,
    2n ** 128n,
    ...',7,07,-0,1e3, 7,0x7'.split(','),
  ],
  upTo: FLAGS,
  force: FLAGS,
  other: [undefined, 1],
});
const CHANGES = changesOf({
  key: [...TEXTS, Buffer.from('k'), { named: 'k' }],
  type: [...TEXTS, 'ledgerline.void', 'ledgerline.account.hold'],
  data: [...TEXTS, ...[0, 80, 81, 115, 116, 8_141, 8_142, 8_176, 8_177, 20_000].map((length) => Buffer.alloc(length, 1))],
  tags: [null, {}, { b: 'é', a: '1' }, { a: 1 }, { a: 'x'.repeat(128) }],
  effectiveAt: [null, 5, new Date(-1)],
  commitBefore: [null, 5],
  payload: [null],
  signal: [1],
  legs: [
    null,
    [],
    [null],
    new Array(1),
    { length: 1, 0: PAY },
    [{ ...PAY, key: 'k' }],
    ...[64, 65, 700].map((length) => new Array(length).fill(PAY)),
  ],
});
const INPUTS = [
  ...[...CHANGES, ...LEG_CHANGES].flatMap((change) => [
    { key: 'k', ...PAY, ...change },
    { key: 'k', legs: [PAY, PAY], ...change },
  ]),
  ...LEG_CHANGES.map((change) => ({ key: 'k', legs: [PAY, { ...PAY, ...change }] })),
];

function changesOf(values: Readonly<Record<string, readonly unknown[]>>): object[] {
  return Object.entries(values).flatMap(([name, list]) => list.map((value) => ({ [name]: value })));
}

describe('the one-pass writer', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });

  /** Returns a function that maps an offset to the transaction that the node received. */
  function recordRequests(): (result: { readonly offset: number }) => string | undefined {
    const sent: string[] = [];
    cluster.node('n1').submitScript = ({ bytes }) => ({
      kind: 'committed',
      offset: sent.push(Buffer.from(bytes).toString('hex')),
      duplicate: false,
    });
    return ({ offset }) => sent[offset - 1];
  }

  test('sends the same bytes and reports the same errors as the general path', async () => {
    const bytesOf = recordRequests();
    const textOf = ({ code, outcome, message }: LedgerlineError) => `${code} ${outcome} ${message}`;
    const send = (input: object) =>
      ledger
        .accounts()
        .transfer(input as never)
        .then(bytesOf, textOf);
    const expected = await Promise.all(INPUTS.map((input) => send({ ...input, deadlineMs: 60_000 })));
    assert.deepEqual(await Promise.all(INPUTS.map(send)), expected);
    const results = await ledger.accounts().transferMany(INPUTS as never, { receipts: false });
    assert.deepEqual(
      results.map((one) => (one.ok ? bytesOf(one) : textOf(one.error))),
      expected,
    );
  });

  test('an item is complete wherever the buffer of its list ends', async () => {
    const bytesOf = recordRequests();
    const accounts = ledger.accounts();
    const check = async (_: unknown, length: number) => {
      const item = { key: 'l', ...PAY, data: 'x'.repeat(length), tags: { a: 'b' } };
      const [, last] = await accounts.transferMany([{ key: 'k'.repeat(60), ...PAY }, item], { receipts: false });
      assert.equal(last?.ok && bytesOf(last), bytesOf(await accounts.transfer({ ...item, deadlineMs: 60_000 })));
    };
    await Promise.all(Array.from({ length: 140 }, check));
  });

  test('a getter that submits another transfer does not change the first one', async () => {
    const bytesOf = recordRequests();
    const accounts = ledger.accounts();
    const inner: Promise<unknown>[] = [];
    const receipt = await accounts.transfer({
      key: 'outer',
      ...PAY,
      get tags() {
        inner.push(accounts.transfer({ key: 'inner', ...PAY, amount: 9n }));
        return undefined;
      },
    });
    await Promise.all(inner);
    assert.equal(bytesOf(receipt), bytesOf(await accounts.transfer({ key: 'outer', ...PAY })));
  });
});
