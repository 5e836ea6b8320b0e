// Real nodes with snapshot-based retention. A reader of compacted offsets gets the first readable offset, and a view
// that starts from the state is complete.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { commandsOf, startCluster, timeoutSignal, until } from '../../support/processes.ts';

/** Enough to overflow the first log segment, which holds 1 MiB. */
const TRANSACTIONS = 40;
const VALUE = 'v'.repeat(50_000);

test('reading a compacted offset is an error, and the state remains complete', async (context) => {
  const cluster = await startCluster(context, { storage: { retention: 'snapshot' } });
  const commands = commandsOf(cluster);
  await using ledger = await Ledgerline.connect(cluster.url);
  const submit = (at: number) => ledger.submit({ type: 't', deltas: [{ put: `k${String(at).padStart(3, '0')}`, value: VALUE }] });
  for (let at = 1; at <= TRANSACTIONS; at++) await submit(at);
  await commands.json('snapshot', 'now');
  await submit(TRANSACTIONS + 1);
  await commands.json('snapshot', 'now');
  await submit(TRANSACTIONS + 2);

  let refused: LedgerlineError | undefined;
  await until('the beginning of the log is dropped everywhere', async () => {
    const { partitions } = await ledger.status();
    return partitions[0]?.nodes.every(({ storage }) => (storage?.firstIndex ?? 1) > 1) === true;
  });
  try {
    for await (const _ of ledger.tail({ to: 1, signal: timeoutSignal() })) assert.fail('offset 1 was read');
  } catch (error) {
    if (!LedgerlineError.is(error)) throw error;
    refused = error;
  }
  assert.deepEqual([refused?.code, refused?.outcome], ['COMPACTED', 'none']);
  const first = refused?.offset ?? 0;
  assert.ok(first > 1 && first <= TRANSACTIONS + 1, `first offset ${first}`);
  assert.ok((refused?.snapshot?.offset ?? 0) >= first - 1);
  await assert.rejects(
    async () => {
      for await (const _ of ledger.entries()) assert.fail('the first entry was read');
    },
    { code: 'COMPACTED' },
  );
  const line = await commands.run('tail', '--from', '1');
  assert.equal(line.code, 1);
  assert.match(
    line.err,
    /COMPACTED: offset 1 was compacted: the log begins at offset \d+, and a snapshot holds the state up to offset \d+/,
  );
  const typed = /next step: ledgerline (tail --from (\d+)) reads what is left/.exec(line.err);
  const left = await commands.run(...(typed?.[1] ?? '').split(' '), '-o', 'ndjson');
  const whole = await commands.run('tail', '-o', 'ndjson');
  assert.deepEqual([whole.code, whole.out], [0, left.out]);
  assert.match(whole.err, new RegExp(`the log begins at offset ${typed?.[2]}`));

  const view = new Set<string>();
  let applied: number | undefined;
  for await (const { offset, entries } of ledger.state().range().pages()) {
    applied ??= offset;
    for (const { key } of entries) view.add(Buffer.from(key).toString());
  }
  const { offset: last } = await submit(TRANSACTIONS + 3);
  for await (const { deltas } of ledger.tail({ from: (applied ?? 0) + 1, to: last, signal: timeoutSignal() }))
    for (const delta of deltas) if (delta.kind === 'put') view.add(Buffer.from(delta.key).toString());
  assert.equal(view.size, TRANSACTIONS + 3);

  const put = (db: MemoryTable<true>, keys: readonly Uint8Array[]): void => {
    for (const key of keys) db.set(Buffer.from(key).toString(), true);
  };
  await using derived = ledger.view({
    name: 'keys',
    store: memoryStore<true>(),
    clear: () => undefined,
    apply: ({ deltas }, db) =>
      put(
        db,
        deltas.flatMap((delta) => (delta.kind === 'put' ? [delta.key] : [])),
      ),
    applyState: (changes, db) =>
      put(
        db,
        changes.map(({ key }) => key),
      ),
  });
  assert.equal(await derived.read((db) => [...db].length), TRANSACTIONS + 3);
  await submit(TRANSACTIONS + 4);
  assert.equal(await derived.read((db) => [...db].length), TRANSACTIONS + 4);
});
