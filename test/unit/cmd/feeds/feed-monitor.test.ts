// What a feed reports about its failures, and which of them are outages.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { STORE_HINT, StoreTimeoutError, TransportError } from '@ledgerline/client/internal';
import { pino } from 'pino';
import { FeedMonitor } from '../../../../cmd/feeds/feed-monitor.ts';
import { outageOf } from '../../../../cmd/feeds/outage.ts';

test('the log of a feed suppresses repeats, but never a recovery or a new outage', () => {
  const lines: { readonly state?: string; readonly reason?: string }[] = [];
  const monitor = new FeedMonitor('mirror/ledger', pino({}, { write: (line) => void lines.push(JSON.parse(line)) }));
  const cause = new TransportError('n1:7401', 'Received RST_STREAM with code 2 triggered by internal client error: read ECONNRESET');
  for (const isLive of [true, true, false, false, true, false]) monitor.noteState(isLive ? { kind: 'live' } : { kind: 'retrying', cause });
  const lost = 'lost the connection to the node at n1:7401; reconnecting';
  assert.deepEqual(
    lines.map(({ state, reason }) => state ?? reason),
    ['live', lost, 'live', lost],
  );
});

test('the log of a hung database has an event in every line, and a hint for every retry', () => {
  const lines: { readonly event?: string; readonly code?: string; readonly hint?: string }[] = [];
  const monitor = new FeedMonitor('mirror/ledger', pino({}, { write: (line) => void lines.push(JSON.parse(line)) }));
  const causes = [
    new Error('PostgreSQL did not respond within 5000 ms'),
    new StoreTimeoutError('no PostgreSQL connection within 5000 ms: the handshake timed out'),
    new StoreTimeoutError('the store did not renew the lease in time'),
    new Error('other'),
  ];
  for (const cause of causes) monitor.noteState({ kind: 'retrying', cause });
  monitor.noteWarning(Object.assign(new Error('the mirror cannot use its store'), { code: 'LEDGERLINE_STORE_OUTAGE' }));
  assert.deepEqual(
    lines.map(({ event, code, hint }) => [event, code ?? hint]),
    [
      ['feed-retrying', STORE_HINT],
      ['feed-retrying', STORE_HINT],
      ['feed-retrying', STORE_HINT],
      ['feed-retrying', undefined],
      ['feed-warning', 'LEDGERLINE_STORE_OUTAGE'],
    ],
  );
});

test('only a failure that ends by itself has the exit status of an outage', () => {
  const codes = ['DEADLINE', 'OVERLOADED', 'NO_QUORUM', 'FORBIDDEN', 'COMPACTED', 'INVALID'] as const;
  assert.deepEqual(
    codes.map((code) => outageOf(new LedgerlineError(code, ''))?.exit),
    [3, 3, 4, undefined, undefined, undefined],
  );
  assert.deepEqual(
    ['57P01', '42501'].map((code) => outageOf(Object.assign(new Error(), { code }))?.exit),
    [3, undefined],
  );
});
