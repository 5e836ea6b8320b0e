// The output of `submit` for a receipt and for an unknown outcome.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { runLookup, runResolve } from '../../../../../cmd/cli/client/keys.ts';
import { receiptText, runSubmit } from '../../../../../cmd/cli/client/submit.ts';
import type { Context } from '../../../../../cmd/cli/common/context.ts';
import { CommandError, EXIT } from '../../../../../cmd/shared/exit.ts';
import { FakeCluster } from '../../../../support/fake-server.ts';
import { useSteadyTime } from '../../../../support/steady-time.ts';

function contextOf(cluster: FakeCluster, signal = new AbortController().signal, out: string[] = []): Context {
  return {
    env: { LEDGERLINE_URL: cluster.url, LEDGERLINE_CONFIG: '', XDG_CONFIG_HOME: '/nonexistent' },
    streams: { out: (text) => out.push(text), err: () => undefined },
    signal,
    isTerminal: false,
  };
}

async function submit(
  t: TestContext,
  options: { readonly key?: string; readonly abort?: AbortController; readonly partition?: string; readonly hasFlag?: true },
): Promise<{ readonly error: unknown; readonly sent: FakeCluster }> {
  useSteadyTime(t);
  const cluster = await FakeCluster.start(1);
  cluster.partitions = 3;
  t.after(() => cluster.stop());
  cluster.node('n1').submitScript = ({ commit }) => {
    commit();
    options.abort?.abort();
    return 'lost';
  };
  const { key, partition = '1', abort, hasFlag } = options;
  const context = contextOf(cluster, abort?.signal);
  const url = hasFlag ? cluster.url : undefined;
  const args = { data: 'x', stdin: false, type: 't', lock: [], partition, timeout: '500ms', key, url };
  const error: unknown = await runSubmit(args, { ...context, words: [] }).then(
    () => undefined,
    (cause: unknown) => cause,
  );
  return { error, sent: cluster };
}

test('an unknown outcome prints the key and the command that resolves it', async (t) => {
  const { error } = await submit(t, {});
  assert.ok(error instanceof CommandError);
  assert.deepEqual([error.exit, error.code], [EXIT.outcomeUnknown, 'DEADLINE']);
  assert.match(error.hint, /ledgerline resolve [0-9a-f]{32} --generated --partition 1$/);
  const named = await submit(t, { key: 'invoice 7' });
  assert.ok(named.error instanceof CommandError);
  assert.match(named.error.hint, /ledgerline resolve 'invoice 7' --partition 1$/);
});

test('the printed command targets the partition and cluster of the payment', async (t) => {
  const { error, sent } = await submit(t, { key: 'invoice-7', partition: '2', hasFlag: true });
  assert.ok(error instanceof CommandError);
  assert.ok(error.hint.endsWith(`ledgerline resolve invoice-7 --partition 2 --url ${sent.url}`), error.hint);
  const out: string[] = [];
  const typed = { key: 'invoice-7', generated: false, base64: false, url: sent.url, output: 'json' };
  await runResolve({ ...typed, partition: '2' }, contextOf(sent, undefined, out));
  assert.equal(out.join(''), '{"key":"invoice-7","partition":2,"state":"committed","offset":1}\n');
  for (const run of [runResolve, runLookup]) {
    const bare: string[] = [];
    await run(typed, contextOf(sent, undefined, bare));
    assert.equal(JSON.parse(bare.join('')).state, 'committed');
  }
  const dashed = await submit(t, { key: '-7', partition: '3' });
  assert.ok(dashed.error instanceof CommandError);
  assert.match(dashed.error.hint, /ledgerline resolve --partition 3 -- -7$/);
});

test('an interrupted submit prints that command only if it was sent', async (t) => {
  const abort = new AbortController();
  const { error } = await submit(t, { abort });
  assert.ok(error instanceof CommandError);
  assert.deepEqual([error.exit, error.code], [EXIT.outcomeUnknown, 'ABORTED']);
  const never = await submit(t, { abort });
  assert.ok(never.error instanceof Error && !(never.error instanceof CommandError));
  assert.equal(never.sent.node('n1').submits, 0);
});

test('a receipt states whether the transaction is durable', () => {
  const receipt = { partition: 2, offset: 7, duplicate: false, durable: true, key: { named: 'k' } };
  assert.equal(receiptText(receipt), 'committed at offset 7 of partition 2, synced on a quorum (key k)');
  assert.match(receiptText({ ...receipt, duplicate: true }), /^was committed before under this key, at offset 7/);
  assert.match(
    receiptText({ ...receipt, durable: false }),
    /^ACCEPTED at offset 7 .*received by a quorum and NOT DURABLE yet: a crash can lose it/,
  );
  assert.match(receiptText({ ...receipt, durable: false, duplicate: true }), /^was ACCEPTED before under this key, at offset 7/);
});
