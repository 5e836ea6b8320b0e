// An unknown option is INVALID through every entry point of the SDK.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { type DeadLetter, type HandlerContext, Ledgerline, verifyReceipt } from '@ledgerline/client';
import { namesOf } from '@ledgerline/client/internal';
import { memoryStore } from '@ledgerline/client/memory';
import { postgresStore } from '@ledgerline/client/postgres';
import { sqliteStore } from '@ledgerline/client/sqlite';
import { memoryLedger, startDevCluster } from '@ledgerline/client/testing';
import { collectWarnings } from '../../../support/warnings.ts';

const { ledger, url, close } = await memoryLedger();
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

describe('unknown options', () => {
  after(close);

  test('every method of a client and of its handles rejects an unknown option', async () => {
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
    await checkMethods(view, { read: [noop] }, ['deadLetters', 'close', 'onClose']);
    await using consumer = ledger.consume({ name: 'c', store: memoryStore(), handle: noop });
    await checkMethods(consumer, {}, ['deadLetters', 'retryDeadLetters', 'close']);
  });

  test('an unknown option of a connection or of a nested object is refused', async () => {
    const member = { id: 'n2', peerAddress: '', clientAddress: '', ...UNKNOWN };
    const calls = [
      () => memoryLedger(UNKNOWN),
      () => Ledgerline.connect(url, UNKNOWN),
      () => Ledgerline.connect(url, { tls: { ca: '', certificate: '', key: '', ...UNKNOWN } }),
      () => Ledgerline.connect(url, { onBehalfOf: { name: 'a', role: 'reader', ...UNKNOWN } }),
      () => ledger.submit({ ...NOTE, ...UNKNOWN }),
      () => ledger.submit({ ...NOTE, locks: [{ mode: 'write', name: 'a', ...UNKNOWN }] }),
      () => ledger.submit({ ...NOTE, deltas: [{ delete: 'a', ...UNKNOWN }] }),
      () => ledger.lookup({ named: 'k', ...UNKNOWN }),
      () => ledger.changeMembers({ kind: 'add', ...member }),
      () => ledger.changeMembers({ kind: 'replace', id: 'n1', by: member }),
    ];
    for (const call of calls) await assert.rejects(call, REJECTED, String(call));
  });

  test('a function without a client refuses an unknown option', async () => {
    assert.throws(() => sqliteStore(UNKNOWN as never), REJECTED);
    assert.throws(() => postgresStore({ pool: { connect: noop } as never, ...UNKNOWN }), REJECTED);
    assert.throws(() => verifyReceipt('', '', { types: {}, ...UNKNOWN }), REJECTED);
    await assert.rejects(startDevCluster(UNKNOWN), REJECTED);
  });

  test('the error names the nearest option, and an option that is undefined is absent', async () => {
    const calls = {
      'connect: unknown option `ssl`. Did you mean `tls`?': () => Ledgerline.connect(url, { other: undefined, ssl: true } as object),
      'tail: unknown option `account`. Did you mean `accounts`?': () => ledger.tail({ account: 'shop' } as object),
      'begin: unknown option `comitBefore`. Did you mean `commitBefore`?': () => ledger.begin({ type: 'a', comitBefore: 1 } as never),
      'accounts.totals: unknown option `until`. The options are deadlineMs, signal, partition, asOf, effectiveBefore, prefix, onProgress':
        () => accounts.totals({ until: new Date() } as object),
    };
    for (const [message, call] of Object.entries(calls))
      await assert.rejects(async () => call(), { code: 'INVALID', outcome: 'none', message });
  });

  test('a date, a map or a promise in place of the options is refused', async () => {
    for (const options of [new Date(0), new Map([['asOf', 1]]), Promise.resolve({ asOf: 1 })] as never[])
      await assert.rejects(accounts.totals(options), { code: 'INVALID', message: /^accounts\.totals: a \w+ was passed as the options/ });
  });

  test('a refused write has an unknown outcome if it has a key, because an earlier client may have sent it', async () => {
    const writes = (key: string | undefined) => [
      () => ledger.submit({ ...NOTE, key, ...UNKNOWN }),
      () => ledger.submit({ ...NOTE, key }, UNKNOWN),
      () => ledger.submit({ ...NOTE, key, locks: [{ mode: 'write', name: 'a', ...UNKNOWN }] }),
      () => ledger.transact({ type: 'a', key, ...UNKNOWN }, noop),
      async () => ledger.begin({ type: 'a', key, ...UNKNOWN }),
      () => ledger.begin({ type: 'a', key }).log('a').commit(UNKNOWN),
    ];
    const keyed = { ...REJECTED, outcome: 'unknown', key: { named: 'new', partition: 1 }, hint: /keep the key and its partition/ };
    for (const write of writes('new')) await assert.rejects(write, keyed, String(write));
    for (const write of writes(undefined))
      await assert.rejects(write, { ...REJECTED, outcome: 'none', hint: /sent before/ }, String(write));
  });

  test('the retired option `strict` changes nothing, and its first unsafe value is reported', async (context) => {
    const warnings = collectWarnings(context);
    const counts = [];
    for (const strict of [3, true, undefined, 0, false, 2] as const) {
      await using client = await Ledgerline.connect(url, { strict });
      await assert.rejects(client.get(1, UNKNOWN), REJECTED);
      counts.push(warnings.length);
    }
    await (await memoryLedger({ strict: 0 })).close();
    assert.deepEqual(counts, [0, 0, 0, 1, 1, 1]);
    assert.match(warnings.join('\n'), /^the option `strict: 0` has no effect.*$/);
  });

  test('a list of option names compiles only if it is complete', () => {
    const names = namesOf<{ a: 1; b?: 2 }>();
    type Accepts<List extends ('a' | 'b')[]> = List extends Parameters<typeof names<List>> ? true : false;
    true satisfies Accepts<['a', 'b']>;
    false satisfies Accepts<['a']>;
    assert.deepEqual([...names('a', 'b')], ['a', 'b']);
  });

  test('a refused read has an unknown outcome while its key is in doubt', async () => {
    const key = { named: 'in-doubt', partition: 1 };
    await assert.rejects(
      ledger.transact({ type: 'pay.v1', key }, () => assert.fail()),
      { outcome: 'unknown' },
    );
    const calls = [() => ledger.lookup(key.named, UNKNOWN), () => ledger.resolve(key, UNKNOWN)];
    for (const call of calls) await assert.rejects(call, { ...REJECTED, outcome: 'unknown', key }, String(call));
    await assert.rejects(ledger.resolve('unused', UNKNOWN), { ...REJECTED, outcome: 'none' });
  });

  test('a handler context is valid as options, and a dead letter as a position', async () => {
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
});
