// Likely mistakes cause one warning, or INVALID in strict mode, through every entry point of the SDK.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { type AccountOperations, type DeadLetter, type HandlerContext, Ledgerline, verifyReceipt } from '@ledgerline/client';
import { namesOf } from '@ledgerline/client/internal';
import { memoryStore } from '@ledgerline/client/memory';
import { postgresStore } from '@ledgerline/client/postgres';
import { sqliteStore } from '@ledgerline/client/sqlite';
import { memoryLedger, startDevCluster } from '@ledgerline/client/testing';
import { collectWarnings } from '../../../support/warnings.ts';

const { ledger, url, close } = await memoryLedger({ strict: true });
const accounts = ledger.accounts();
await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));

const PAY = { from: 'bank', to: 'shop', amount: 1n };
const NOTE = { type: 'note.v1', data: '' };
const UNKNOWN: object = { colour: 'red' };
const REJECTED = { code: 'INVALID', message: /unknown (option|field) `colour`/ };
const noop = (): void => undefined;

/** Calls every method of `handle` with an unknown option, after the arguments in `leading`. */
async function checkMethods(handle: object, leading: Readonly<Record<string, readonly unknown[]>>, withoutOptions: readonly string[] = []) {
  for (const name of [...Object.keys(handle), ...Object.getOwnPropertyNames(Object.getPrototypeOf(handle))]) {
    const method: unknown = Reflect.get(handle, name);
    if (typeof method !== 'function' || name === 'constructor' || withoutOptions.includes(name)) continue;
    await assert.rejects(async () => method.call(handle, ...(leading[name] ?? []), UNKNOWN), REJECTED, name);
  }
}

describe('guards', () => {
  after(close);

  test('every method of a strict client and of its handles rejects an unknown option', async () => {
    const changeMembers = [{ kind: 'promote', id: 'n2' }];
    await checkMethods(ledger, { submit: [NOTE], changeMembers, receipt: [''], get: [1], offsetAt: [0], lookup: ['k'], resolve: ['k'] }, [
      'partitionOf',
    ]);
    await checkMethods(accounts, {
      get: ['a'],
      holds: ['a'],
      getHold: ['h'],
      statement: ['a'],
      transaction: ['k'],
      hold: [{ ...PAY, key: 'k' }],
      transferMany: [[]],
    });
    await checkMethods(ledger.state(), { get: ['k'], multiGet: [['k']] });
    await checkMethods(ledger.snapshots(), { fetch: [1] });
    await checkMethods(ledger.begin({ type: 'note.v1' }), {}, ['put', 'delete', 'log', 'lock', 'rollback']);
    await using view = ledger.view({ name: 'v', store: memoryStore(), clear: noop, apply: noop });
    await checkMethods(view, { read: [noop] }, ['deadLetters', 'setAside', 'close', 'onClose']);
    await using consumer = ledger.consume({ name: 'c', store: memoryStore(), handle: noop });
    await checkMethods(consumer, {}, ['deadLetters', 'setAside', 'retryDeadLetters', 'retrySetAside', 'close']);
    await using transfers = ledger.transfers({ debit: () => true, credit: () => true });
    await checkMethods(transfers, { pay: [{ ...PAY, key: 'k', amount: '1' }] }, ['close']);
  });

  test('strict mode rejects an unknown option of a connection or of a nested object', async () => {
    const member = { id: 'n2', peerAddress: '', clientAddress: '', ...UNKNOWN };
    const calls = [
      () => memoryLedger({ strict: true, ...UNKNOWN }),
      () => Ledgerline.connect(url, { strict: true, ...UNKNOWN }),
      () => Ledgerline.connect(url, { strict: true, tls: { ca: '', certificate: '', key: '', ...UNKNOWN } }),
      () => Ledgerline.connect(url, { strict: true, onBehalfOf: { name: 'a', role: 'reader', ...UNKNOWN } }),
      () => ledger.submit({ ...NOTE, ...UNKNOWN }),
      () => ledger.submit({ ...NOTE, locks: [{ mode: 'write', name: 'a', ...UNKNOWN }] }),
      () => ledger.submit({ ...NOTE, deltas: [{ delete: 'a', ...UNKNOWN }] }),
      () => ledger.lookup({ named: 'k', ...UNKNOWN }),
      () => ledger.changeMembers({ kind: 'add', ...member }),
      () => ledger.changeMembers({ kind: 'replace', id: 'n1', by: member }),
    ];
    for (const call of calls) await assert.rejects(call, REJECTED, String(call));
    await assert.rejects(Ledgerline.connect(url, { strict: 'false' as never }), { message: /strict: expected true or false/ });
  });

  test('a function without a client warns of an unknown option', async (context) => {
    const warnings = collectWarnings(context);
    assert.throws(() => sqliteStore(UNKNOWN as never));
    assert.throws(() => postgresStore({ pool: { connect: noop } as never, timeoutMs: 0, ...UNKNOWN }));
    assert.throws(() => verifyReceipt('', '', { types: {}, ...UNKNOWN }));
    await assert.rejects(startDevCluster({ nodes: 0, ...UNKNOWN }));
    const calls = warnings.map((warning) => warning.replace(/: unknown option `colour`.*/, ''));
    assert.deepEqual(calls, ['sqliteStore', 'postgresStore', 'verifyReceipt', 'startDevCluster']);
  });

  test('an unknown option causes one warning with the nearest name, unless it is undefined', async (context) => {
    const warnings = collectWarnings(context);
    await using lenient = await Ledgerline.connect(url, { ssl: true, other: undefined } as object);
    for (const _ of [1, 2]) {
      lenient.tail({ account: 'shop' } as object).close();
      lenient.begin({ type: 'note.v1', effective_at: new Date() } as never);
      await lenient.accounts().totals({ until: new Date() } as object);
    }
    assert.deepEqual(warnings, [
      'connect: unknown option `ssl`. Did you mean `tls`?',
      'tail: unknown option `account`. Did you mean `accounts`?',
      'begin: unknown option `effective_at`. Did you mean `effectiveAt`?',
      'accounts.totals: unknown option `until`. The options are deadlineMs, signal, partition, asOf, effectiveBefore, prefix, onProgress',
    ]);
  });

  test('a list of option names compiles only if it is complete', () => {
    const names = namesOf<{ a: 1; b?: 2 }>();
    type Accepts<List extends ('a' | 'b')[]> = List extends Parameters<typeof names<List>> ? true : false;
    true satisfies Accepts<['a', 'b']>;
    false satisfies Accepts<['a']>;
    assert.deepEqual([...names('a', 'b')], ['a', 'b']);
  });

  test('strict mode requires a key for exactly the operations that move money', async () => {
    const operations: Record<keyof AccountOperations, object> = {
      open: { id: 'other', asset: 'EUR/2' },
      update: { id: 'shop', max: 1_000n },
      require: { account: 'shop', status: 'open' },
      transfer: PAY,
      hold: { ...PAY, id: 'h' },
      adjust: { hold: 'h', by: 2n },
      capture: { hold: 'h' },
      release: { hold: 'h' },
      reverse: { of: 'k' },
    };
    for (const [kind, input] of Object.entries(operations) as [keyof AccountOperations, never][]) {
      const begin = () => ledger.begin({ type: 'pay.v1' })[kind](input).commit();
      const transact = () => ledger.transact({ type: 'pay.v1' }, (decision) => decision[kind](input));
      for (const call of [begin, transact]) {
        if (['open', 'update', 'require'].includes(kind)) await call();
        else await assert.rejects(call, { code: 'INVALID', outcome: 'none', message: /moves money but has no `key`/ }, kind);
      }
    }
    await assert.rejects(ledger.transact({ type: 'pay.v1', request: 1 }, noop), { code: 'INVALID', message: /`request` but no `key`/ });
  });

  test('payments without a key commit, with one warning', async (context) => {
    const warnings = collectWarnings(context);
    await using lenient = await Ledgerline.connect(url);
    await lenient.begin({ type: 'pay.v1' }).transfer(PAY).commit();
    await lenient.transact({ type: 'pay.v1', request: 1 }, (decision) => decision.transfer(PAY));
    assert.match(warnings.join('\n'), /^a transaction \(type pay.v1\) moves money but has no `key`.*$/);
  });

  /** Passes each form of the key to every call that takes one. */
  async function checkKeyRejected(ledger: Ledgerline, text: string, expected: object): Promise<void> {
    const accounts = ledger.accounts();
    for (const key of [text, Buffer.from(text), { named: text }] as never[]) {
      const calls = [
        () => ledger.submit({ ...NOTE, key }),
        () => ledger.begin({ type: 'pay.v1', key }).transfer(PAY).commit(),
        () => ledger.transact({ type: 'pay.v1', key }, noop),
        () => ledger.lookup(key),
        () => ledger.resolve(key),
        () => accounts.transaction(key),
        () => accounts.open({ id: 'other', asset: 'EUR/2' }, { key } as object),
        () => accounts.transfer({ ...PAY, key }),
        () => accounts.hold({ ...PAY, key }),
        async () => {
          for (const result of await accounts.transferMany(['first', key].map((key) => ({ ...PAY, key }))))
            if (!result.ok) throw result.error;
        },
      ];
      for (const call of calls) await assert.rejects(call, { code: 'INVALID', ...expected }, String(call));
    }
  }

  test('every call of a strict client rejects a key that was built from an object', async () => {
    for (const text of [`reward:${{}}`, `${Promise.resolve()}`]) await checkKeyRejected(ledger, text, { message: /built from an object/ });
  });

  test('every client rejects the text of a generated or binary key, but accepts a key derived from it', async () => {
    await using lenient = await Ledgerline.connect(url);
    for (const given of [undefined, Buffer.of(0xff)]) {
      const { key } = await ledger.submit({ ...NOTE, key: given });
      await checkKeyRejected(lenient, `${key}`, { outcome: 'unknown', message: /text of a generated or binary key/ });
      for (const derived of [`reward:${key}`, `${key}:reward`]) await accounts.transfer({ ...PAY, key: derived });
    }
    for (const key of [`generated:${'0'.repeat(32)}`, 'base64:/w==']) await accounts.transfer({ ...PAY, key });
  });

  test('a strict rejection has an unknown outcome while its key is in doubt', async () => {
    const key = { named: 'in-doubt', partition: 1 };
    await assert.rejects(
      ledger.transact({ type: 'pay.v1', key }, () => assert.fail()),
      { outcome: 'unknown' },
    );
    const calls = [
      () => ledger.transact({ type: 'pay.v1', key: key.named, ...UNKNOWN }, noop),
      () => ledger.submit({ ...NOTE, key: key.named }, UNKNOWN),
      () => ledger.lookup(key.named, UNKNOWN),
      () => ledger.resolve(key, UNKNOWN),
    ];
    for (const call of calls) await assert.rejects(call, { ...REJECTED, outcome: 'unknown', key }, String(call));
    await assert.rejects(ledger.resolve('unused', UNKNOWN), { ...REJECTED, outcome: 'none' });
  });

  test('strict mode accepts a handler context as options, and a dead letter as a position', async () => {
    const context: HandlerContext = { attempt: 0, idempotencyKey: 'delivery', signal: new AbortController().signal };
    await accounts.get('shop', context);
    await ledger.transact({ ...context, type: 'pay.v1', key: context.idempotencyKey }, noop);
    await ledger.submit({ ...NOTE, key: 'handled' }, context);
    await assert.rejects(ledger.submit(NOTE, context), { message: /`idempotencyKey`/ });
    await assert.rejects(ledger.get(1, { ...context, ...UNKNOWN }), REJECTED);
    await using consumer = ledger.consume({ name: 'moved', store: memoryStore(), handle: noop });
    const letter: DeadLetter = { partition: 1, offset: 1, type: 'note.v1', idempotencyKey: 'delivery', error: 'failed' };
    await consumer.moveTo(letter);
  });

  test('a key that was built from an object causes one warning, and its receipt can still be looked up', async (context) => {
    const warnings = collectWarnings(context);
    await using lenient = await Ledgerline.connect(url);
    for (const name of ['a', 'b']) {
      const { key } = await lenient.accounts().transfer({ ...PAY, key: `${name}:${{}}` });
      assert.equal((await ledger.lookup(key)).kind, 'committed');
    }
    assert.match(warnings.join('\n'), /^the idempotency key 'a:\[object Object\]' was built from an object.*$/);
  });

  test('the original of a reversal is checked like a key, and the key of the refund stays unused', async () => {
    const { key: generated } = await ledger.submit(NOTE);
    for (const [of, message] of [
      [`order:${{}}`, /was built from an object/],
      [`${generated}`, /only the text of a generated or binary key/],
    ] as const) {
      const calls = [
        () => accounts.reverse({ key: 'refund', of }),
        () => ledger.begin({ type: 'refund.v1', key: 'refund' }).reverse({ of }).commit(),
        () => ledger.transact({ type: 'refund.v1', key: 'refund' }, (decision) => void decision.reverse({ of })),
      ];
      for (const call of calls) await assert.rejects(call, { code: 'INVALID', outcome: 'none', message }, String(call));
    }
    assert.equal((await ledger.lookup('refund')).kind, 'not-yet');
  });

  test('strict mode reverses a payment by its returned key, even if that was built from an object', async (context) => {
    collectWarnings(context);
    await using lenient = await Ledgerline.connect(url);
    const { key } = await lenient.accounts().transfer({ ...PAY, key: `mistake:${{}}` });
    const { legs } = await accounts.reverse({ key: 'correction', of: key });
    assert.deepEqual(legs, [{ from: 'shop', to: 'bank', amount: 1n }]);
  });
});
