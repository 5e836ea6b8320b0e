// Account writes against scripted nodes: refusals that leave the key unused, expired keys, and the order of a list.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type AccountTransferResult, Ledgerline } from '@ledgerline/client';
import type { WireRefusal } from '@ledgerline/client/internal';
import { LIMITS } from '../../../support/fake-log.ts';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { declineOf, OPEN, PAY } from './bank.ts';

const LOST = refused('LEADERSHIP_LOST', { outcome: 'unknown' });

function refused(code: WireRefusal['code'], fields: Partial<WireRefusal> = {}): WireRefusal {
  return { kind: 'refused', code, outcome: 'none', ...fields };
}

function keyOf(bytes: Uint8Array): Buffer {
  return Buffer.from(parseEnvelope(bytes, LIMITS).accounts?.keyBytes ?? []);
}

function listOf(length: number) {
  return Array.from({ length }, (_, at) => ({ key: String(at), ...PAY }));
}

function summary(result: AccountTransferResult): string {
  return result.ok ? 'ok' : `${result.error.code} ${result.error.outcome}`;
}

describe('account writes', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });

  test('a refusal that leaves the key unused does not settle an earlier attempt', async () => {
    const codes = ['NOT_FINALIZED', 'ACCOUNTS_FULL', 'FORBIDDEN', 'COMPACTED', 'TOO_LARGE'] as const;
    for (const code of codes) {
      const answers = [refused(code), LOST, refused(code)];
      cluster.node('n1').submitScript = () => answers.shift();
      for (const outcome of ['none', 'unknown']) {
        const error = await failureOf(ledger.accounts().reverse({ key: code, of: 'x' }));
        assert.deepEqual([error.code, error.outcome], [code, outcome]);
      }
    }
  });

  test('the hint of a refusal keeps the key, because another process may commit under it', async () => {
    for (const code of ['TOO_LATE', 'ACCOUNTS_FULL', 'FORBIDDEN', 'COMPACTED'] as const) {
      cluster.node('n1').submitScript = () => refused(code);
      const error = await failureOf(
        code === 'TOO_LATE'
          ? ledger.submit({ key: code, type: 'bid', data: '', commitBefore: 1 })
          : ledger.accounts().reverse({ key: code, of: 'x' }),
      );
      assert.deepEqual([error.code, error.outcome], [code, 'none']);
      assert.match(error.hint, code === 'TOO_LATE' ? /do not extend its limit.*resolve\(error\.key\)/ : /the same key/);
      assert.doesNotMatch(error.hint, /unused/);
    }
  });

  test('a transfer behind several blocked reversals is resent once, without them', async () => {
    const node = cluster.node('n1');
    node.submitScript = () => {
      if (node.submits > 4) return { kind: 'committed', offset: node.submits - 4, duplicate: false };
      return refused('OVERLOADED', { blockedBy: node.submits === 1 ? 'read' : 'order' });
    };
    const accounts = ledger.accounts();
    const reversals = ['a', 'b', 'c'].map((of) => accounts.reverse({ key: `undo-${of}`, of }));
    const [transfer] = await Promise.all([accounts.transfer({ key: 'unrelated', ...PAY }), ...reversals]);
    assert.deepEqual([node.submitMessages.slice(0, 2), transfer.offset, node.submits], [[4, 1], 1, 8]);
  });

  test('a value date in the future does not settle an earlier attempt, even without account operations', async () => {
    const future = refused('INVALID', { detail: "`effectiveAt` is more than a minute after the cluster's time" });
    const answers = [future, LOST, future];
    cluster.node('n1').submitScript = () => answers.shift();
    for (const outcome of ['none', 'unknown']) {
      const error = await failureOf(
        ledger
          .begin({ type: 't', key: 'k', effectiveAt: new Date(0) })
          .put('k', 'v')
          .commit(),
      );
      assert.deepEqual([error.code, error.outcome], ['INVALID', outcome]);
    }
  });

  test('transferMany lets no item overtake one that needs format 3 or the role for `force`', async () => {
    const node = cluster.node('n1');
    const tags = { a: 'b' };
    for (const [code, first, second] of [
      ['NOT_FINALIZED', { tags }, {}],
      ['FORBIDDEN', { force: true }, { tags }],
    ] as const) {
      const list = listOf(6).map((item, at) => ({ ...item, ...(at % 2 === 0 ? first : second) }));
      node.submitMessages = [];
      node.submitScript = () => refused(code);
      assert.deepEqual(new Set((await ledger.accounts().transferMany(list)).map(summary)), new Set([`${code} none`]));
      node.submitScript = () => ({ kind: 'committed', offset: node.submits, duplicate: false });
      assert.ok((await ledger.accounts().transferMany(list)).every(({ ok }) => ok));
      assert.deepEqual(node.submitMessages, [1, 1, 5]);
    }
  });

  test('the search for an expired generated key finds a decline', async () => {
    const node = cluster.node('n1');
    // An AccountOutcome whose decline has the reason ACCOUNT_EXISTS.
    node.tailScript = (batch) => ({ ...batch, outcomes: [Uint8Array.of(0x22, 2, 0x08, 8)] });
    node.submitScript = ({ bytes }) => {
      if (node.submits > 1) return refused('KEY_EXPIRED', { offset: 1 });
      cluster.log.settle({ kind: 'generated', bytes: keyOf(bytes) });
      return LOST;
    };
    const { key, offset, duplicate, declined } = await declineOf(ledger.accounts().open(OPEN), 'ACCOUNT_EXISTS');
    assert.deepEqual([offset, duplicate], [1, true]);
    node.lookupScript = () => refused('KEY_EXPIRED');
    node.resolveScript = () => refused('KEY_EXPIRED');
    assert.deepEqual(await ledger.lookup(key ?? ''), { kind: 'void', offset: 1, isVoid: true, declined });
    assert.deepEqual(await ledger.resolve(key ?? ''), { kind: 'void', declined });
  });

  for (const refusal of [refused('OVERLOADED'), LOST]) {
    test(`transferMany resends in list order after ${refusal.code}, before it sends the next message`, async () => {
      const node = cluster.node('n1');
      const committed: number[] = [];
      node.reorder = (results) => results.reverse();
      node.submitScript = ({ bytes }) => {
        if (node.submits > 500 && node.submits <= 1_024) return refusal;
        return { kind: 'committed', offset: committed.push(Number(keyOf(bytes))), duplicate: false };
      };
      const list = listOf(1_100);
      assert.ok((await ledger.accounts().transferMany(list)).every(({ ok }) => ok));
      assert.deepEqual(committed, [...list.keys()]);
    });
  }

  test('concurrent lists keep their order and their own results while retries reuse buffers', async () => {
    const node = cluster.node('n1');
    const committed: string[] = [];
    const retried = new Set<string>();
    let refusedMessage = 0;
    node.submitScript = ({ bytes }) => {
      const key = String(keyOf(bytes));
      if (key.endsWith('100') && !retried.has(key)) {
        retried.add(key);
        refusedMessage = node.submitMessages.length;
      }
      if (refusedMessage === node.submitMessages.length) return retried.size % 2 === 0 ? LOST : refused('OVERLOADED');
      return { kind: 'committed', offset: committed.push(key), duplicate: false };
    };
    const send = async (prefix: string, length: number) => {
      const list = listOf(length).map((item) => ({ ...item, key: prefix + item.key }));
      const results = await ledger.accounts().transferMany(list, { receipts: false });
      const keys = list.map(({ key }) => key);
      const acknowledged = results.map((one) => one.ok && committed[one.offset - 1]);
      assert.deepEqual([acknowledged, committed.filter((key) => key.startsWith(prefix))], [keys, keys]);
    };
    await Promise.all([send('a', 2_500), send('b', 1_024).then(() => send('c', 1_024))]);
    assert.equal(retried.size, 5);
  });

  test('short lists share a message if they fit completely, and each keeps its order after a refusal', async () => {
    const node = cluster.node('n1');
    const committed: string[] = [];
    node.submitScript = ({ bytes }) => {
      if (node.submits > 700 && node.submits <= 1_024) return refused('OVERLOADED');
      return { kind: 'committed', offset: committed.push(String(keyOf(bytes))), duplicate: false };
    };
    const send = async (length: number, prefix: number) => {
      const list = listOf(length).map((item) => ({ ...item, key: `${prefix}/${item.key}` }));
      const results = await ledger.accounts().transferMany(list, { receipts: false });
      const keys = list.map(({ key }) => key);
      const acknowledged = results.map((one) => one.ok && committed[one.offset - 1]);
      assert.deepEqual([acknowledged, committed.filter((key) => key.startsWith(`${prefix}/`))], [keys, keys]);
    };
    await Promise.all([500, 500, 24, 1].map(send));
    // The refusal halves the calls in flight, so the two retries no longer fit together.
    assert.deepEqual(node.submitMessages, [1_024, 1, 300, 24]);
  });

  for (const [messageMs, messages] of [
    [204, [1_024, 7_168, 8]],
    [205, [...Array(8).fill(1_024), 8]],
  ] as const) {
    test(`a list of 8,200 takes ${messages.length} messages if each is answered in ${messageMs} ms`, async (t) => {
      const node = cluster.node('n1');
      const start = performance.now();
      t.mock.method(performance, 'now', () => start + messageMs * node.submitMessages.length);
      node.submitScript = ({ bytes }) => ({ kind: 'committed', offset: Number(keyOf(bytes)) + 1, duplicate: false });
      const results = await ledger.accounts().transferMany(listOf(8_200), { receipts: false });
      assert.ok(results.every((one, at) => one.ok && one.offset === at + 1));
      assert.deepEqual(node.submitMessages, messages);
    });
  }

  test('neither a short message nor a short deadline leads to a large message, and its retries are split', async (t) => {
    const node = cluster.node('n1');
    const start = performance.now();
    t.mock.method(performance, 'now', () => start);
    const committed: number[] = [];
    node.submitScript = ({ bytes }) => {
      if ((node.submitMessages.at(-1) ?? 0) > 1_024) return refused('OVERLOADED');
      return { kind: 'committed', offset: committed.push(Number(keyOf(bytes))), duplicate: false };
    };
    const list = listOf(3_100).map((item, at) => (at === 0 ? { ...item, tags: { a: 'b' } } : item));
    assert.ok((await ledger.accounts().transferMany(list)).every(({ ok }) => ok));
    assert.deepEqual([node.submitMessages.splice(0), committed], [[1, 1_024, 2_075, 1_024, 1_024, 27], [...list.keys()]]);
    await using impatient = await Ledgerline.connect(cluster.url, { defaultDeadlineMs: 4_999 });
    await impatient.accounts().transferMany(list);
    assert.deepEqual(node.submitMessages, [1, 1_024, 1_024, 1_024, 27]);
  });

  test('a list without receipts reports which features need an upgrade', async () => {
    cluster.node('n1').submitScript = () => refused('NOT_FINALIZED');
    for (const fields of [{}, { force: true }, { tags: { a: 'é' } }, { effectiveAt: new Date(-1) }]) {
      const item = { key: 'k', ...PAY, ...fields };
      const { message } = await failureOf(ledger.accounts().transfer(item));
      const [result] = await ledger.accounts().transferMany([item], { receipts: false });
      assert.equal(result?.ok === false && result.error.message, message);
    }
  });

  test('transferMany sends nothing after an item whose retry could still commit', async () => {
    const node = cluster.node('n1');
    const abort = new AbortController();
    node.submitScript = () => {
      if (node.submits === 1) return { kind: 'committed', offset: 1, duplicate: false };
      abort.abort();
      return refused('OVERLOADED');
    };
    const list = listOf(1_100).map((item, at) => (at === 1 ? { ...item, signal: abort.signal } : item));
    const results = await ledger.accounts().transferMany(list);
    assert.deepEqual(results.map(summary), ['ok', 'ABORTED unknown', ...list.slice(2).map(() => 'ABORTED none')]);
    assert.equal(node.submits, 1_024);
  });

  test('transferMany sends only the items before one that is aborted before its first attempt', async () => {
    const node = cluster.node('n1');
    node.submitScript = () => ({ kind: 'committed', offset: node.submits, duplicate: false });
    const abort = new AbortController();
    const results = ledger.accounts().transferMany(listOf(3).map((item, at) => (at === 1 ? { ...item, signal: abort.signal } : item)));
    abort.abort();
    assert.deepEqual((await results).map(summary), ['ok', 'ABORTED none', 'ABORTED none']);
    assert.equal(node.submits, 1);
  });

  test('transferMany sends the keys and data that it was given, even if the caller reuses its buffers', async () => {
    const node = cluster.node('n1');
    const sent: string[] = [];
    node.submitScript = ({ bytes }) => ({ kind: 'committed', offset: sent.push(Buffer.from(bytes).toString('latin1')), duplicate: false });
    const buffer = Buffer.from('original');
    const results = ledger.accounts().transferMany([...listOf(1_024), { key: buffer, ...PAY }, { key: 'k', data: buffer, ...PAY }]);
    buffer.fill(0);
    await results;
    assert.deepEqual(
      sent.slice(1_024).map((text) => text.includes('original')),
      [true, true],
    );
  });

  test('the deadline of transferMany ends the whole list, and items that were not sent have no effect', async () => {
    cluster.node('n1').submitScript = () => 'lost';
    const results = await ledger.accounts().transferMany(listOf(1_030), { deadlineMs: 300 });
    assert.ok(results.every(({ ok }) => !ok));
    for (const result of results.slice(1_024)) assert.match(summary(result), / none$/);
  });
});
