// Any invalid argument causes a LedgerlineError that names the field, and no misspelt field is silently ignored.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { FakeCluster } from '../../../support/fake-server.ts';

const PAYMENT = { type: 'payment.v1', data: 'ten euros' };
const PATIENT = { deadlineMs: 10_000 };
const JUNK: readonly unknown[] = [
  null,
  undefined,
  true,
  0,
  -1,
  1.5,
  Number.NaN,
  7n,
  '',
  'x',
  Symbol('s'),
  [],
  [null],
  new Array(2),
  {},
  Object.create(null),
  () => 1,
  new Map(),
  new AbortController(),
];
const TRANSACTION = ['type', 'header', 'locks', 'data', 'deltas', 'key', 'seen', 'partition'];
const OPTIONS = ['deadlineMs', 'signal', 'partition', 'node'];
/** The fields of each method's object arguments. Unlisted methods use `OPTIONS`. */
const FIELDS: Readonly<Record<string, readonly string[]>> = {
  connect: [],
  connectWith: ['name', 'defaultDeadlineMs', 'deadlineMs', 'signal'],
  submit: TRANSACTION,
  begin: TRANSACTION,
  transact: ['type', 'header', 'key', 'request', ...OPTIONS],
  tail: [...OPTIONS, 'from', 'to', 'onState'],
  tailOf: [...OPTIONS, 'from', 'to', 'onState'],
  lookup: ['named', 'generated', 'partition'],
  resolve: ['named', 'generated', 'partition'],
  stateGetWith: [...OPTIONS, 'at'],
  range: [...OPTIONS, 'at', 'from', 'to', 'prefix', 'limit'],
  fetchWith: [...OPTIONS, 'position'],
  entries: [...OPTIONS, 'from', 'to'],
  transferLeadership: [...OPTIONS, 'to'],
  changeMembers: ['kind', 'id', 'by', 'force', 'peerAddress'],
};

describe('arguments', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  before(async () => {
    cluster = await FakeCluster.start(1);
    ledger = await Ledgerline.connect(cluster.url, { defaultDeadlineMs: 100, ...PATIENT });
  });
  after(async () => {
    await ledger.close();
    cluster.stop();
  });

  /** Every public method, called without type checks. */
  function calls(): Record<string, (...values: unknown[]) => unknown> {
    const loose = <T extends object>(target: T, name: keyof T & string) => {
      const method: unknown = target[name];
      assert.ok(typeof method === 'function');
      return (...values: unknown[]): unknown => Reflect.apply(method, target, values);
    };
    const first = async (values: unknown): Promise<void> => {
      for await (const _ of values as AsyncIterable<unknown>) break;
    };
    const begun = () => ledger.begin({ type: 't' });
    const [state, snapshots] = [ledger.state(), ledger.snapshots()];
    return {
      connect: async (...values) => (await (loose(Ledgerline, 'connect')(...values) as Promise<Ledgerline>)).close(),
      connectWith: async (options) => (await (loose(Ledgerline, 'connect')(cluster.url, options) as Promise<Ledgerline>)).close(),
      submit: loose(ledger, 'submit'),
      submitWith: (options) => loose(ledger, 'submit')(PAYMENT, options),
      transact: (options) => loose(ledger, 'transact')(options, (decision: { log(text: string): unknown }) => decision.log('r')),
      transactBy: (decide) => loose(ledger, 'transact')({ type: 't' }, decide),
      partitionOf: loose(ledger, 'partitionOf'),
      begin: (options) => (loose(ledger, 'begin')(options) as ReturnType<typeof begun>).put('k', 'v').commit(),
      put: (...values) => loose(begun(), 'put')(...values),
      delete: (...values) => loose(begun(), 'delete')(...values),
      log: (...values) => loose(begun(), 'log')(...values),
      lock: (...values) => (loose(begun(), 'lock')(...values) as ReturnType<typeof begun>).put('k', 'v').commit(),
      commit: (options) => loose(begun().put('k', 'v'), 'commit')(options),
      tail: (options) => first(loose(ledger, 'tail')({ to: 1, ...(options as object) })),
      tailOf: (options) => loose(ledger, 'tail')(options),
      get: loose(ledger, 'get'),
      getWith: (options) => loose(ledger, 'get')(1, options),
      committedOffset: loose(ledger, 'committedOffset'),
      lookup: loose(ledger, 'lookup'),
      lookupWith: (options) => loose(ledger, 'lookup')('k', options),
      resolve: loose(ledger, 'resolve'),
      resolveWith: (options) => loose(ledger, 'resolve')('k', options),
      state: loose(ledger, 'state'),
      stateGet: loose(state, 'get'),
      stateGetWith: (options) => loose(state, 'get')('k', options),
      multiGet: loose(state, 'multiGet'),
      range: (options) => first(loose(state, 'range')(options)),
      snapshots: loose(ledger, 'snapshots'),
      take: loose(snapshots, 'take'),
      list: loose(snapshots, 'list'),
      verify: loose(snapshots, 'verify'),
      fetch: (index, options) => loose(snapshots, 'fetch')(index, options),
      fetchWith: (options) => loose(snapshots, 'fetch')(1, options),
      entries: loose(ledger, 'entries'),
      transferLeadership: loose(ledger, 'transferLeadership'),
      members: loose(ledger, 'members'),
      changeMembers: loose(ledger, 'changeMembers'),
      changeMembersWith: (options) => loose(ledger, 'changeMembers')({ kind: 'promote', id: 'n1' }, options),
      status: loose(ledger, 'status'),
    };
  }

  test('no argument of any public method causes a plain Error', async () => {
    const wrong: string[] = [];
    const attempt = async (name: string, value: unknown, label: string): Promise<void> => {
      const call = calls()[name];
      try {
        await call?.(value);
      } catch (error) {
        if (!LedgerlineError.is(error)) wrong.push(`${name}(${label}): ${error}`);
      }
    };
    for (const name of Object.keys(calls())) {
      const whole = name === 'submit' || name === 'begin' ? PAYMENT : { type: 't', deadlineMs: 50 };
      const objects = (FIELDS[name] ?? OPTIONS).flatMap((field) =>
        JUNK.map((value, at) => ({ value: { ...whole, [field]: value }, label: `${field}: junk ${at}` })),
      );
      const values = [...JUNK.map((value, at) => ({ value, label: `junk ${at}` })), ...objects];
      await Promise.all(values.map(({ value, label }) => attempt(name, value, label)));
    }
    assert.deepEqual(wrong, []);
  });

  /** Returns the error message for this submit, and asserts that nothing was sent. */
  async function refusal(input: object, options: object = {}): Promise<string> {
    const committed = cluster.log.transactions.length;
    const error: unknown = await Promise.resolve(calls().submit?.(input, options)).catch((cause: unknown) => cause);
    assert.ok(LedgerlineError.is(error), `refused: ${JSON.stringify(input)}`);
    assert.deepEqual([error.code, error.outcome, error.attempts, cluster.log.transactions.length], ['INVALID', 'none', 0, committed]);
    return error.message;
  }

  test('a malformed field is named in the error', async () => {
    const cases: readonly [object, RegExp][] = [
      [{ locks: null }, /^locks: expected a list, found null/],
      [{ locks: 'alice' }, /^locks: expected a list, found 'alice'/],
      [{ locks: ['alice'] }, /^a lock: expected an object, found 'alice'/],
      [{ locks: [{ mode: 'exclusive', name: 'a' }] }, /^'exclusive' is not a lock mode/],
      [{ data: 7 }, /^data: expected a string or bytes, found 7/],
      [{ data: { cents: 5 } }, /^data: expected a string or bytes/],
      [{ data: undefined, deltas: { put: 'a', value: '1' } }, /^deltas: expected a list/],
      [{ data: undefined, deltas: [{ put: 'a', value: '1', delete: 'b' }] }, /one put, delete or record/],
      [{ key: 4711 }, /^the key: expected a string or bytes, found 4711/],
      [{ seen: '17' }, /^seen is '17'/],
      [{ header: '1' }, /^the header is '1'/],
      [{ type: 5 }, /^the type: expected a string, found 5/],
    ];
    for (const [fields, message] of cases) assert.match(await refusal({ ...PAYMENT, ...fields }), message);
  });

  test('a misspelt field is rejected, and the error suggests the correct name', async () => {
    const cases = {
      key: ['idempotencyKey', 'idempotency_key', 'Idempotency-Key', 'Key', 'KEY', 'keys'],
      locks: ['lock', 'Locks'],
      deltas: ['delta'],
      seen: ['sceen', 'Seen', 'expectedVersion'],
      partition: ['Partition', 'partitions'],
    };
    for (const [field, names] of Object.entries(cases)) {
      for (const name of names) {
        const message = await refusal({ ...PAYMENT, [name]: 'x' });
        assert.ok(message.endsWith(`there is no field \`${name}\`: write \`${field}\``), message);
      }
    }
  });

  test('a transaction field is rejected in the options, where it would have no effect', async () => {
    for (const options of [{ key: 'invoice-7' }, { partition: 2 }, { seen: 7 }]) {
      assert.match(await refusal(PAYMENT, options), /is a field of the transaction, the first argument/);
    }
  });

  test('lookup and resolve reject raw bytes as a key, because they could be named or generated', async () => {
    const { key } = await ledger.submit(PAYMENT, PATIENT);
    assert.ok('generated' in key);
    const answer: unknown = await Promise.resolve(calls().resolve?.(key.generated)).catch((cause: unknown) => cause);
    assert.ok(LedgerlineError.is(answer) && answer.code === 'INVALID');
    assert.match(answer.message, /the `key` of a receipt, an error or a transaction/);
  });
});
