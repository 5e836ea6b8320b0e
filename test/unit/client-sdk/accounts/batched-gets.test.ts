// Concurrent `get` calls share requests, without affecting one another.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

const STATE = {
  asset: 'E',
  debits: 0n,
  credits: 0n,
  heldDebits: 0n,
  heldCredits: 0n,
  min: 0n,
  max: null,
  status: 'open',
  metadata: '',
} as const;

describe('concurrent get calls', () => {
  let ledger: Ledgerline;
  let requests: (readonly string[])[];
  let onRequest: (() => void) | undefined;
  let isOverloaded: boolean;
  eachWithCluster((world) => {
    [ledger, requests, onRequest, isOverloaded] = [world.ledger, [], undefined, false];
    for (const node of world.cluster.nodes.values()) {
      node.accountReadScript = (query) => {
        assert.ok(query.kind === 'get');
        const offset = requests.push(query.ids);
        onRequest?.();
        if (isOverloaded) return { kind: 'refused', code: 'OVERLOADED', outcome: 'none' };
        if (query.ids.includes('secret')) return { kind: 'refused', code: 'FORBIDDEN', outcome: 'none' };
        return { kind: 'accounts', offset, accounts: query.ids.map((id) => (id === 'missing' ? undefined : { ...STATE, id })) };
      };
    }
  });
  const get = (id: string, options: { signal?: AbortSignal; deadlineMs?: number } = {}) => ledger.accounts().get(id, options);

  test('calls on different handles share a request, and each gets its own accounts', async () => {
    const [a, list, again] = await Promise.all([get('a'), ledger.accounts().get(['missing', 'b']), get('a')]);
    assert.deepEqual(requests, [['a', 'missing', 'b', 'a']]);
    assert.deepEqual([a?.id, list.map((one) => one?.id), again], ['a', [undefined, 'b'], a]);
    assert.notEqual(a?.metadata, again?.metadata);
  });

  test('a shared request is too small for the audit log, and one call is never split', async () => {
    const ids = Array.from({ length: 100 }, (_, at) => `a${at}`);
    await Promise.all([...ids.map((id) => get(id)), ledger.accounts().get(ids)]);
    assert.deepEqual(new Set(requests), new Set([ids.slice(0, 99), ids.slice(99), ids]));
  });

  test('a call does not join a request that was already sent', async () => {
    let later: ReturnType<typeof get> | undefined;
    onRequest = () => {
      later ??= get('a');
    };
    assert.deepEqual([(await get('a'))?.offset, (await later)?.offset], [1, 2]);
  });

  test('a malformed or forbidden id fails only its own call', async () => {
    const [malformed, forbidden, a] = await Promise.all([failureOf(get('')), failureOf(get('secret')), get('a')]);
    assert.deepEqual([malformed.code, forbidden.code, a?.id], ['INVALID', 'FORBIDDEN', 'a']);
  });

  test('an abort fails only its own call, before or after the request is sent', async () => {
    const [early, late] = [new AbortController(), new AbortController()];
    onRequest = () => late.abort();
    const calls = Promise.all([failureOf(get('a', { signal: early.signal })), failureOf(get('b', { signal: late.signal })), get('c')]);
    early.abort();
    const [a, b, c] = await calls;
    assert.deepEqual([a.code, b.code, c?.id, requests], ['ABORTED', 'ABORTED', 'c', [['b', 'c']]]);
  });

  test('a request outlasts the deadline of one of its calls', async () => {
    isOverloaded = true;
    const [hurried, patient] = [get('a', { deadlineMs: 20 }), get('b')];
    assert.equal((await failureOf(hurried)).outcome, 'none');
    isOverloaded = false;
    assert.equal((await patient)?.id, 'b');
  });
});
