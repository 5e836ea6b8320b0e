// A search reads one page ahead. The scripted node has one transaction on each page.
import assert from 'node:assert/strict';
import { EventEmitter, getEventListeners, once } from 'node:events';
import { describe, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Accounts } from '@ledgerline/client';
import type { WireRefusal } from '@ledgerline/client/internal';
import { collect } from '../../../support/account-journal.ts';
import { eachWithCluster } from '../../../support/sdk-world.ts';

const LAST_PAGE = 5;
const FIELDS = {
  entry: { index: 1, digest: new Uint8Array(32) },
  timestamp: 1,
  transaction: Uint8Array.of(0x7a, 3, 0x0a, 1, 0x74),
  outcome: new Uint8Array(0),
  assets: [],
  reversedBy: undefined,
  reversible: [],
  reversalOffsets: [],
};
const refusal = (code: WireRefusal['code']): WireRefusal => ({ kind: 'refused', code, outcome: 'none' });

describe('a search that reads ahead', () => {
  const node = new EventEmitter();
  let accounts: Accounts;
  let requested: number[];
  let thirdPage: WireRefusal | undefined;
  eachWithCluster(({ cluster, ledger }) => {
    [accounts, requested, thirdPage] = [ledger.accounts(), [], undefined];
    for (const scripted of cluster.nodes.values())
      scripted.accountReadScript = (query) => {
        const offset = query.kind === 'transactions' && query.since?.kind === 'offset' ? query.since.offset : 1;
        requested.push(offset);
        node.emit(`page ${offset}`);
        const rest = offset < LAST_PAGE ? { since: offset + 1, until: LAST_PAGE + 1 } : undefined;
        return (offset === 3 && thirdPage) || { kind: 'transactions', transactions: [{ ...FIELDS, offset }], rest };
      };
  });

  /** Consumes two pages, and waits until the node has received the request for the third. */
  async function onSecondPage(signal = new AbortController().signal) {
    const iterator = accounts.transactions({ signal })[Symbol.asyncIterator]();
    await Promise.all([once(node, 'page 3'), iterator.next(), iterator.next()]);
    // A call listens to its signal for as long as it is open.
    const callsEnded = async (): Promise<void> => {
      while (getEventListeners(signal, 'abort').length > 0) await setImmediate();
    };
    return { iterator, callsEnded, rest: () => collect({ [Symbol.asyncIterator]: () => iterator }) };
  }

  test('requests nothing more for a caller that stops on the first page', async () => {
    for await (const _ of accounts.transactions()) break;
    await collect(accounts.transactions({ since: LAST_PAGE }));
    assert.deepEqual(requested, [1, LAST_PAGE]);
  });

  test('stays one page ahead, and requests each page once', async () => {
    const { callsEnded, rest } = await onSecondPage();
    await callsEnded();
    assert.deepEqual(requested, [1, 2, 3]);
    const offsets = (await rest()).map(({ offset }) => offset);
    assert.deepEqual({ offsets, requested }, { offsets: [3, 4, 5], requested: [1, 2, 3, 4, 5] });
  });

  test('ends the call for the next page when the caller stops', async () => {
    thirdPage = refusal('OVERLOADED');
    const { signal } = new AbortController();
    const { iterator } = await onSecondPage(signal);
    assert.equal(getEventListeners(signal, 'abort').length, 1);
    await iterator.return?.();
    await setImmediate();
    await setImmediate();
    assert.equal(getEventListeners(signal, 'abort').length, 0);
  });

  test('reports the failure of a page only when the caller reaches it', async () => {
    thirdPage = refusal('FORBIDDEN');
    const { callsEnded, rest } = await onSecondPage();
    await callsEnded();
    await assert.rejects(rest(), { code: 'FORBIDDEN' });
  });

  test('reads a page again that failed before the caller needed it', async () => {
    thirdPage = refusal('FORBIDDEN');
    const { callsEnded, rest } = await onSecondPage();
    await callsEnded();
    thirdPage = undefined;
    assert.equal((await rest()).length, 3);
  });

  test('rejects after an abort, although the next page has arrived', async () => {
    const controller = new AbortController();
    const { callsEnded, rest } = await onSecondPage(controller.signal);
    await callsEnded();
    controller.abort();
    await assert.rejects(rest(), { code: 'ABORTED' });
  });
});
