// Views and consumers that reach their store, but cannot read the log.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FollowState, Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { FaultProxy } from '../../../../cmd/chaos/targets/proxy.ts';
import { until } from '../../../support/until.ts';
import { collectWarnings } from '../../../support/warnings.ts';

test('a lease holder that is cut off from the cluster yields, reports `retrying`, and later competes again', async (t) => {
  collectWarnings(t);
  await using testing = await memoryLedger();
  const proxy = new FaultProxy();
  t.after(() => proxy.close());
  let source: string | undefined = 'client';
  const port = await proxy.listen({ to: 'node', port: Number(new URL(testing.url).port), identify: (_, accept) => accept(source) });
  await using far = await Ledgerline.connect(`ledgerline://127.0.0.1:${port}`, { onlyGivenAddresses: true });
  const shared = { name: 'paid', store: memoryStore(), takeoverMs: 1_500 };
  const start = (ledger: Ledgerline) => {
    const states = ['', ''];
    const offsets: number[] = [];
    const note = ({ offset }: { readonly offset: number }) => void offsets.push(offset);
    const stateAt = (at: number) => (state: FollowState) => states.splice(at, 1, state.kind);
    ledger.view({ ...shared, clear() {}, apply: note, onState: stateAt(0) });
    ledger.consume({ ...shared, handle: note, onState: stateAt(1) });
    return { offsets, reaches: (kind: string) => until(() => states.every((state) => state === kind)) };
  };
  const first = start(far);
  await first.reaches('live');
  const second = start(testing.ledger);
  await second.reaches('waiting');
  source = undefined;
  proxy.reset([{ from: 'client', to: 'node' }]);
  await testing.ledger.submit({ type: 'paid', data: '' });
  await Promise.all([second.reaches('live'), first.reaches('retrying')]);
  assert.deepEqual([first.offsets, second.offsets], [[], [1, 1]]);
  source = 'client';
  await first.reaches('waiting');
});

test('a view or consumer beyond the stream limit warns, and continues when streams are closed', async (t) => {
  const warnings = collectWarnings(t);
  await using testing = await memoryLedger();
  await testing.ledger.accounts().open({ id: 'shop', asset: 'EUR/2' });
  await testing.ledger.accounts().grant({ key: 'grant', name: 'shop', read: ['shop'] });
  await using shop = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'shop', role: 'scoped' } });
  const tails = Array.from({ length: 256 }, () => shop.tail());
  await Promise.all(tails.map((tail) => tail.pages().next()));
  let calls = 0;
  shop.consume({ name: 'paid', store: memoryStore(), handle: () => calls++ });
  shop.view({ name: 'paid', store: memoryStore(), clear() {}, apply: () => void calls++ });
  await until(() => warnings.length === 2);
  for (const warning of warnings) assert.match(warning, /paid cannot use the cluster.*256/);
  for (const tail of tails) tail.close();
  await until(() => calls === 2);
});
