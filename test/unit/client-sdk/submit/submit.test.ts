// Submit: leader discovery, batching, retries under one key, and reported outcomes.
import assert from 'node:assert/strict';
import { afterEach, describe, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { parseTransaction, type WireRefusal, type WireResult } from '@ledgerline/client/internal';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { sized } from '../../../support/property-runs.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';

const PAYMENT = { type: 'payment.v1', data: 'ten euros' };

function refused(code: WireRefusal['code'], outcome: WireRefusal['outcome'], more: Partial<WireRefusal> = {}): WireRefusal {
  return { kind: 'refused', code, outcome, ...more };
}

describe('submit', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster((world) => {
    ({ cluster, ledger } = world);
  });
  // Some tests replace the client.
  afterEach(() => ledger.close());

  test('commits and returns the offset and key', async () => {
    const first = await ledger.submit(PAYMENT);
    const second = await ledger.submit({ ...PAYMENT, key: 'invoice-7', seen: 0, header: 3, locks: [{ mode: 'write', name: 'account:a' }] });
    assert.deepEqual([first.offset, first.duplicate, first.partition], [1, false, 1]);
    const place = `p1-${'c'.repeat(16)}-1-2-1-${'01'.repeat(16)}`;
    assert.deepEqual(second, {
      partition: 1,
      offset: 2,
      duplicate: false,
      durable: true,
      key: { named: 'invoice-7', partition: 1 },
      place,
    });
    assert.ok('generated' in first.key && first.key.generated.length === 16);
    const fields = parseTransaction(cluster.log.transactions[1] ?? new Uint8Array());
    assert.deepEqual(
      [fields.type, fields.header, fields.seen, fields.locks.map(({ mode, name }) => [mode, Buffer.from(name).toString()])],
      ['payment.v1', 3, 0, [['write', 'account:a']]],
    );
  });

  test('an accepted transaction is not durable, and its offset is not used as the creation offset of later keys', async () => {
    const leader = cluster.node('n1');
    leader.submitScript = () => ({ kind: 'accepted', offset: 900, duplicate: false });
    const receipt = await ledger.submit({ ...PAYMENT, key: 'invoice-7' });
    assert.deepEqual(receipt, { partition: 1, offset: 900, duplicate: false, durable: false, key: { named: 'invoice-7', partition: 1 } });
    leader.submitScript = () => undefined;
    const later = await ledger.submit(PAYMENT);
    assert.equal(later.durable, true);
    const creationOffset = 'generated' in later.key ? Buffer.from(later.key.generated).toString('hex', 0, 7) : '';
    assert.equal(creationOffset, '00'.repeat(7));
  });

  test('a retry with a named key is a duplicate with the original offset', async () => {
    await ledger.submit({ ...PAYMENT, key: 'invoice-7' });
    const again = await ledger.submit({ ...PAYMENT, key: 'invoice-7' });
    assert.deepEqual([again.offset, again.duplicate], [1, true]);
  });

  test('submits from one event-loop iteration are sent in one message', async () => {
    await ledger.submit(PAYMENT);
    await Promise.all(Array.from({ length: 500 }, () => ledger.submit(PAYMENT)));
    assert.deepEqual(cluster.node('n1').submitMessages, [1, 500]);
  });

  test('submits from chained promise callbacks are also sent in one message', async () => {
    await ledger.submit(PAYMENT);
    const submitLater = async (callbacks: number) => {
      for (let count = 0; count < callbacks; count++) await undefined;
      return ledger.submit(PAYMENT);
    };
    await Promise.all(Array.from({ length: 50 }, (_, position) => submitLater(position % 5)));
    assert.deepEqual(cluster.node('n1').submitMessages, [1, 50]);
  });

  test('a message has at most 1,024 transactions and little more than 256 KiB', async () => {
    await ledger.submit(PAYMENT);
    await Promise.all([
      ...Array.from({ length: 1_500 }, () => ledger.submit(PAYMENT)),
      ...Array.from({ length: 6 }, () => ledger.submit({ type: 'large', data: Buffer.alloc(60_000) })),
    ]);
    assert.deepEqual(cluster.node('n1').submitMessages, [1, 1_024, 481, 1]);
  });

  test('every transaction of a message arrives as it was submitted, whatever its length', async () => {
    const texts = Array.from({ length: 400 }, (_, position) => 'aé€😀'.slice(0, (position % 3) + 1).repeat((position * 37) % 500));
    const inputs = texts.map((text, header) => ({ type: `t${header % 5}`, header, data: header % 2 === 0 ? text : Buffer.from(text) }));
    const receipts = await Promise.all(inputs.map((input) => ledger.submit(input)));
    const log = cluster.log.transactions.map((bytes) => parseTransaction(bytes));
    assert.deepEqual(
      log.map(({ type, header, data }) => [type, header, Buffer.from(data).toString()]),
      texts.map((text, header) => [`t${header % 5}`, header, Buffer.from(text).toString()]),
    );
    assert.deepEqual(
      receipts.map(({ key }) => ('generated' in key ? Buffer.from(key.generated) : undefined)),
      log.map(({ key }) => Buffer.from(key.bytes)),
    );
  });

  test('every transaction arrives intact across consecutive messages and leader changes', async () => {
    const dataOf = (header: number): string => `${header},`.repeat((header * 997) % 9_000);
    const count = sized({ quick: 200, full: 600 });
    let next = 0;
    const submitInTurn = async (): Promise<void> => {
      for (let header = next++; header < count; header = next++) {
        if (header % 150 === 149) cluster.elect(`n${1 + (header % 3)}`);
        await ledger.submit({ type: 'a', header, data: dataOf(header) });
      }
    };
    await Promise.all(Array.from({ length: 24 }, submitInTurn));
    const log = cluster.log.transactions.map((bytes) => parseTransaction(bytes)).sort((left, right) => left.header - right.header);
    assert.deepEqual(
      log.map(({ header }) => header),
      Array.from({ length: count }, (_, header) => header),
    );
    for (const { header, data } of log) assert.ok(Buffer.from(data).toString() === dataOf(header), `transaction ${header}`);
  });

  test('a call that ended while it waited for a leader is not sent', async () => {
    cluster.leader = '';
    const controller = new AbortController();
    const submit = (header: number, signal?: AbortSignal) => ledger.submit({ ...PAYMENT, header }, { signal });
    const [first, aborted, last] = [submit(1), failureOf(submit(2, controller.signal)), submit(3)];
    controller.abort();
    assert.equal((await aborted).outcome, 'none');
    cluster.elect('n1');
    assert.deepEqual([(await first).offset, (await last).offset], [1, 2]);
    assert.deepEqual(
      cluster.log.transactions.map((bytes) => parseTransaction(bytes).header),
      [1, 3],
    );
  });

  test('follows a hint to a new leader', async () => {
    await ledger.submit(PAYMENT);
    cluster.elect('n3');
    assert.equal((await ledger.submit(PAYMENT)).offset, 2);
    assert.equal(cluster.node('n3').submits, 1);
    assert.equal(cluster.node('n2').submits, 0);
  });

  test('finds the leader without a hint, and despite a wrong one', async () => {
    cluster.hint = '';
    cluster.elect('n2');
    assert.equal((await ledger.submit(PAYMENT)).offset, 1);
    cluster.hint = 'n1';
    cluster.elect('n3');
    assert.equal((await ledger.submit(PAYMENT)).offset, 2);
  });

  test('prefers the address where a node responded to its advertised address', async () => {
    await ledger.close();
    cluster.advertise = (id) => `${id}.inside.example:7000`;
    ledger = await Ledgerline.connect(cluster.url);
    cluster.elect('n2');
    assert.equal((await ledger.submit(PAYMENT)).offset, 1);
  });

  test('discovers the other nodes from one', async () => {
    await ledger.close();
    ledger = await Ledgerline.connect(`ledgerline://${cluster.node('n2').address}`);
    assert.equal((await ledger.submit(PAYMENT)).offset, 1);
  });

  test('a lost acknowledgement is retried under the same key and found as a duplicate', async () => {
    let isLost = true;
    cluster.node('n1').submitScript = ({ commit }) => {
      if (!isLost) return undefined;
      isLost = false;
      commit();
      setImmediate(() => cluster.node('n1').breakStreams());
      return 'lost';
    };
    const receipt = await ledger.submit(PAYMENT);
    assert.deepEqual([receipt.offset, receipt.duplicate], [1, true]);
    assert.equal(cluster.log.transactions.length, 1);
  });

  test('a paused leader causes a delay of about a second', async () => {
    await ledger.submit(PAYMENT);
    cluster.node('n1').isSilent = true;
    cluster.elect('n2');
    const startedAt = performance.now();
    assert.equal((await ledger.submit(PAYMENT)).offset, 2);
    const tookMs = performance.now() - startedAt;
    assert.ok(tookMs > 700 && tookMs < 2_500, `took ${tookMs} ms`);
  });

  test('results may come in any order', async () => {
    await ledger.submit(PAYMENT);
    cluster.node('n1').reorder = (results) => results.toReversed();
    const receipts = await Promise.all(Array.from({ length: 50 }, (_, number) => ledger.submit({ ...PAYMENT, key: `k${number}` })));
    assert.deepEqual(
      receipts.map(({ offset }) => offset),
      Array.from({ length: 50 }, (_, number) => number + 2),
    );
  });

  test('retries later if the leader is overloaded', async () => {
    let refusals = 3;
    cluster.node('n1').submitScript = () => (refusals-- > 0 ? refused('OVERLOADED', 'none') : undefined);
    assert.equal((await ledger.submit(PAYMENT)).offset, 1);
    assert.equal(cluster.node('n1').submits, 4);
  });

  test('retries a full leader less often than an overloaded one, and commits once it has space', async () => {
    let refusals = 2;
    cluster.node('n1').submitScript = () => (refusals-- > 0 ? refused('NO_SPACE', 'none') : undefined);
    const startedAt = performance.now();
    assert.equal((await ledger.submit(PAYMENT)).offset, 1);
    assert.equal(cluster.node('n1').submits, 3);
    assert.ok(performance.now() - startedAt >= 1_000);
  });

  test('a leader that stays full is reported as the cause at the deadline, with the outcome none', async () => {
    cluster.node('n1').submitScript = () => refused('NO_SPACE', 'none');
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 800 }));
    assert.deepEqual([error.code, error.outcome, error.retryable], ['NO_SPACE', 'none', true]);
    assert.match(error.hint, /free space/);
    assert.ok(error.attempts <= 2, `${error.attempts} attempts`);
  });

  test('the error lists the nodes with full disks', async () => {
    const detail = 'the disks of n1, n2 are full, n3 has room';
    cluster.node('n1').submitScript = () => refused('NO_SPACE', 'none', { detail });
    const first = failureOf(ledger.submit(PAYMENT, { deadlineMs: 800 }));
    await until(() => cluster.node('n1').submits === 1);
    const neverSent = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 1 }));
    for (const { code, message } of [await first, neverSent])
      assert.deepEqual([code, message.replace(/\d+ ms/, '')], ['NO_SPACE', `no space for : ${detail}`]);
  });

  test('a call that was rejected until its deadline has the outcome none, even if it was just resent', async () => {
    cluster.node('n1').submitScript = () => refused('OVERLOADED', 'none');
    cluster.node('n1').submitHoldMs = (submits) => (submits === 1 ? 0 : 400);
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 300 }));
    assert.deepEqual([error.code, error.outcome, error.attempts], ['OVERLOADED', 'none', 2]);
  });

  test('a resent call without a response has an unknown outcome, despite earlier rejections', async () => {
    cluster.node('n1').submitScript = ({ id }) => (id === 1 ? refused('OVERLOADED', 'none') : 'lost');
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 200 }));
    assert.deepEqual([error.code, error.outcome], ['DEADLINE', 'unknown']);
  });

  test('lack of space is also reported for a call that it prevented from being sent', async () => {
    cluster.node('n1').submitScript = () => refused('NO_SPACE', 'none');
    const first = failureOf(ledger.submit(PAYMENT, { deadlineMs: 800 }));
    await until(() => cluster.node('n1').submits === 1);
    await ledger.committedOffset();
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 1 }));
    assert.deepEqual([error.code, error.outcome, error.attempts], ['NO_SPACE', 'none', 0]);
    await first;
  });

  test('an unanswered attempt stays unknown, even if a full leader rejects a later one', async (t) => {
    const answers: (WireResult | 'lost')[] = [refused('LEADERSHIP_LOST', 'unknown')];
    cluster.node('n1').submitScript = () => answers.shift() ?? refused('NO_SPACE', 'none');
    // The longest delay after NO_SPACE keeps the next retry from being in flight when the deadline is checked.
    t.mock.method(Math, 'random', () => 0.99);
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 490 }));
    assert.deepEqual([error.code, error.outcome], ['NO_SPACE', 'unknown']);
    assert.match(error.hint, /resolve/);
  });

  test('a conflict reports the lock and offset and is final, even after an unanswered attempt', async () => {
    const answers: (WireResult | 'lost')[] = [
      refused('LEADERSHIP_LOST', 'unknown'),
      refused('CONFLICT', 'none', { lock: Buffer.from('account:a'), offset: 4 }),
    ];
    cluster.node('n1').submitScript = () => answers.shift();
    const error = await failureOf(ledger.submit({ ...PAYMENT, seen: 1 }));
    assert.deepEqual([error.code, error.outcome, error.retryable, error.offset, error.attempts], ['CONFLICT', 'none', true, 4, 2]);
    assert.equal(Buffer.from(error.lock ?? []).toString(), 'account:a');
  });

  test('a deadline after an unanswered attempt has an unknown outcome, and carries the key', async () => {
    await ledger.submit(PAYMENT);
    cluster.node('n1').submitScript = () => 'lost';
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 300 }));
    assert.deepEqual([error.code, error.outcome, error.retryable, error.attempts], ['DEADLINE', 'unknown', true, 1]);
    assert.ok(error.key !== undefined && 'generated' in error.key);
    assert.deepEqual(await ledger.resolve(error.key), { kind: 'void' });
  });

  test('a deadline without a leader is NO_QUORUM with the outcome none', async () => {
    cluster.leader = '';
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 300 }));
    assert.deepEqual([error.code, error.outcome], ['NO_QUORUM', 'none']);
  });

  test('a deadline without a reachable node is UNREACHABLE with the outcome none', async () => {
    cluster.stop();
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 500 }));
    assert.deepEqual([error.code, error.outcome], ['UNREACHABLE', 'none']);
  });

  test('every call that needs an unreachable leader reports it with its address', async () => {
    await ledger.close();
    const { address } = cluster.node('n1');
    ledger = await Ledgerline.connect(`ledgerline://${cluster.node('n2').address}`);
    cluster.node('n1').stop();
    for (const call of [ledger.submit(PAYMENT, { deadlineMs: 300 }), ledger.committedOffset({ deadlineMs: 300 })]) {
      const error = await failureOf(call);
      assert.deepEqual([error.code, error.outcome], ['UNREACHABLE', 'none']);
      assert.equal(error.message, `n1 leads, but cannot be reached from here at ${address}`);
      assert.match(error.hint, /connect URL/);
    }
  });

  // The hint must not advise adding an address for that node.
  test("a leader that rejects the client's certificate is not reported as unreachable", async () => {
    await ledger.close();
    ledger = await Ledgerline.connect(`ledgerline://${cluster.node('n2').address}`);
    cluster.node('n1').forbiddenReason = 'the certificate is not valid yet';
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 300 }));
    assert.deepEqual([error.code, error.outcome], ['FORBIDDEN', 'none']);
    assert.match(error.message, /not valid yet/);
  });

  test('not-leader rejections alone leave the outcome none', async () => {
    cluster.node('n1').submitScript = () => {
      cluster.leader = cluster.node('n1').submits < 3 ? 'n1' : '';
      return refused('NOT_LEADER', 'none');
    };
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 500 }));
    assert.deepEqual([error.code, error.outcome, error.attempts], ['NO_QUORUM', 'none', 3]);
  });

  test('after a loss of leadership, the outcome is unknown until another attempt settles it', async () => {
    cluster.node('n1').submitScript = () => refused('LEADERSHIP_LOST', 'unknown');
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 400 }));
    assert.equal(error.outcome, 'unknown');
  });

  test('an expired key is replaced if every attempt had the outcome none', async () => {
    const keys: string[] = [];
    cluster.node('n1').submitScript = ({ bytes }) => {
      keys.push(Buffer.from(parseTransaction(bytes).key.bytes).toString('hex'));
      return keys.length === 1 ? refused('KEY_EXPIRED', 'none', { offset: 77 }) : { kind: 'committed', offset: 99, duplicate: false };
    };
    const { key } = await ledger.submit(PAYMENT);
    assert.equal(keys.length, 2);
    assert.notEqual(keys[0], keys[1]);
    assert.ok('generated' in key && Buffer.from(key.generated).toString('hex') === keys[1]);
    assert.equal(keys[1]?.slice(0, 14), '0000000000004d');
  });

  test('a key that expired after an unanswered attempt is searched for in the log, and found', async () => {
    let attempts = 0;
    cluster.node('n1').submitScript = ({ commit }) => {
      attempts++;
      if (attempts === 1) {
        commit();
        return refused('LEADERSHIP_LOST', 'unknown');
      }
      return refused('KEY_EXPIRED', 'none', { offset: 1 });
    };
    const receipt = await ledger.submit(PAYMENT);
    assert.deepEqual([receipt.offset, receipt.duplicate, attempts], [1, true, 2]);
  });

  test('a key that expired after an unanswered attempt is replaced if it is not in the log', async () => {
    await ledger.submit(PAYMENT);
    const answers: WireResult[] = [refused('LEADERSHIP_LOST', 'unknown'), refused('KEY_EXPIRED', 'none', { offset: 1 })];
    cluster.node('n1').submitScript = () => answers.shift();
    const receipt = await ledger.submit(PAYMENT);
    assert.deepEqual([receipt.offset, receipt.duplicate, cluster.node('n1').submits], [2, false, 4]);
  });

  test('a log that cannot be searched leaves an expired key unknown', async () => {
    const answers: WireResult[] = [refused('LEADERSHIP_LOST', 'unknown'), refused('KEY_EXPIRED', 'none', { offset: 1 })];
    await ledger.submit(PAYMENT);
    cluster.log.transactions.push(...cluster.log.transactions);
    for (const node of cluster.nodes.values()) node.tailStatus = { code: 'COMPACTED', offset: 9 };
    cluster.node('n1').submitScript = () => answers.shift();
    const error = await failureOf(ledger.submit(PAYMENT));
    assert.deepEqual([error.code, error.outcome], ['KEY_EXPIRED', 'unknown']);
  });

  test('a creation offset that the leader has not applied yet is retried', async () => {
    let refusals = 2;
    cluster.node('n1').submitScript = () => (refusals-- > 0 ? refused('SEEN_AHEAD', 'none', { offset: 0 }) : undefined);
    assert.equal((await ledger.submit(PAYMENT)).offset, 1);
  });

  test('a `seen` beyond the log is refused after a second', async () => {
    cluster.node('n1').submitScript = () => refused('SEEN_AHEAD', 'none', { offset: 0 });
    const startedAt = performance.now();
    const error = await failureOf(ledger.submit({ ...PAYMENT, seen: 1_000 }));
    assert.deepEqual([error.code, error.outcome, error.offset], ['SEEN_AHEAD', 'none', 0]);
    assert.ok(performance.now() - startedAt < 3_000);
  });

  test('an aborted signal ends the call, and its listener is gone', async () => {
    cluster.node('n1').submitScript = () => 'lost';
    const controller = new AbortController();
    const waiting = failureOf(ledger.submit(PAYMENT, { signal: controller.signal }));
    await until(() => cluster.node('n1').submits === 1);
    controller.abort('enough');
    const never = failureOf(ledger.submit(PAYMENT, { signal: AbortSignal.abort('no') }));
    const error = await waiting;
    assert.deepEqual([error.code, error.outcome, error.cause], ['ABORTED', 'unknown', 'enough']);
    assert.deepEqual([(await never).code, (await never).outcome], ['ABORTED', 'none']);
  });

  test('calls that share a signal leave no listener on it', async () => {
    const controller = new AbortController();
    const { signal } = controller;
    const live = new Set<unknown>();
    const add = signal.addEventListener.bind(signal);
    const remove = signal.removeEventListener.bind(signal);
    signal.addEventListener = (type: string, listener: () => void) => {
      live.add(listener);
      add(type, listener);
    };
    signal.removeEventListener = (type: string, listener: () => void) => {
      live.delete(listener);
      remove(type, listener);
    };
    const submits = Array.from({ length: 2_000 }, () => ledger.submit(PAYMENT, { signal }));
    assert.equal(live.size, 1);
    await Promise.all([...submits, ledger.committedOffset({ signal }), ledger.status({ signal }), ledger.get(1, { signal })]);
    assert.equal(live.size, 0);
  });

  test('invalid arguments are rejected before anything is sent', async () => {
    const cases: [Parameters<Ledgerline['submit']>[0], string][] = [
      [{ type: '', data: '' }, 'INVALID'],
      [{ type: 'x'.repeat(65), data: '' }, 'INVALID'],
      [{ type: 'ledgerline.void', data: '' }, 'INVALID'],
      [{ type: 'a', data: '', header: 2 ** 32 }, 'INVALID'],
      [{ type: 'a', data: '', seen: -1 }, 'INVALID'],
      [{ type: 'a', data: '', seen: 2 ** 53 }, 'INVALID'],
      [{ type: 'a', data: '', key: '' }, 'INVALID'],
      [{ type: 'a', data: '', key: 'k'.repeat(65) }, 'INVALID'],
      [{ type: 'a', data: '', key: '\ud800' }, 'INVALID'],
      [{ type: 'a', data: '', locks: [{ mode: 'write', name: '' }] }, 'INVALID'],
      [{ type: 'a', data: '', locks: [{ mode: 'write', name: 'n'.repeat(257) }] }, 'INVALID'],
      [{ type: 'a', data: '', locks: [{ mode: 'read', name: 'n' }] }, 'INVALID'],
      [{ type: 'a', data: '', locks: Array.from({ length: 9 }, () => ({ mode: 'write', name: 'n' }) as const) }, 'TOO_MANY_LOCKS'],
      [{ type: 'a', data: Buffer.alloc(64 * 1024) }, 'TOO_LARGE'],
      [{ type: 'a' }, 'INVALID'],
      [{ type: 'a', data: 'd', deltas: [{ record: 'r' }] }, 'INVALID'],
      [{ type: 'a', deltas: [{ put: '', value: '' }] }, 'INVALID'],
      [{ type: 'a', deltas: [{ delete: 'k'.repeat(257) }] }, 'INVALID'],
      [{ type: 'a', deltas: [{ put: 'k', value: Buffer.alloc(512 * 1024 + 1) }] }, 'TOO_LARGE'],
      [{ type: 'a', deltas: Array.from({ length: 4_097 }, () => ({ record: '' })) }, 'INVALID'],
      [{ type: 'a', deltas: Array.from({ length: 9 }, (_, at) => ({ delete: `k${at}` })) }, 'TOO_MANY_LOCKS'],
      [{ type: 'a', data: '', partition: 2 }, 'UNKNOWN_PARTITION'],
      [{ type: 'a', data: '', partition: 0 }, 'UNKNOWN_PARTITION'],
    ];
    for (const [input, code] of cases) {
      const error = await failureOf(ledger.submit(input));
      assert.deepEqual([error.code, error.outcome, error.attempts], [code, 'none', 0], JSON.stringify(input).slice(0, 100));
    }
    assert.equal((await failureOf(ledger.submit(PAYMENT, { deadlineMs: 0 }))).code, 'INVALID');
    const edges = {
      type: 'x'.repeat(64),
      data: '',
      header: 2 ** 32 - 1,
      seen: 2 ** 53 - 1,
      key: 'k'.repeat(64),
      locks: [{ mode: 'read', name: 'n'.repeat(256) }],
    } as const;
    // It reached the cluster, which has no such offset.
    assert.equal((await failureOf(ledger.submit(edges))).code, 'SEEN_AHEAD');
  });

  /** A service that passes its remaining time budget eventually calls with no time left. */
  test('close fails in-flight calls with the correct outcome, and is idempotent', async () => {
    cluster.node('n1').submitScript = () => 'lost';
    const sent = failureOf(ledger.submit(PAYMENT));
    await until(() => cluster.node('n1').submits === 1);
    const queued = failureOf(ledger.submit(PAYMENT));
    await ledger.close();
    await ledger.close();
    assert.deepEqual([(await sent).code, (await sent).outcome], ['CLOSED', 'unknown']);
    assert.deepEqual([(await queued).code, (await queued).outcome], ['CLOSED', 'none']);
    assert.equal((await failureOf(ledger.submit(PAYMENT))).code, 'CLOSED');
    assert.equal((await failureOf(ledger.committedOffset())).code, 'CLOSED');
  });
});
