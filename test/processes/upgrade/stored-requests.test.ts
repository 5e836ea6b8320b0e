// This build starts on the killed nodes of every release, and receives every request again that they have acknowledged.
// None may pay again. It builds no release: the fixtures have the requests, and their first results.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { listOf } from '../../support/account-history.ts';
import { killedFixtureOf, loadKilledFixture } from '../../support/fixture-requests.ts';
import { startGateway } from '../../support/gateway.ts';
import { commandInProcess, leaderOf, makeLeader, READY_MS, ready, temporaryDirectory } from '../../support/processes.ts';
import { ALL_RELEASES } from '../../support/released.ts';
import { drainConsumer, type StoredSpaces, storeOf, updateView } from '../../support/stored-readers.ts';
import { booksOf, type KilledFixture, type Result, readFixtureJson, type Senders, send, TYPES } from '../../support/stored-requests.ts';

type Stored = KilledFixture['requests'][number];

function isDuplicate(first: Result, retry: Result): boolean {
  const isSame = (['offset', 'value', 'reason'] as const).every((name) => first[name] === undefined || first[name] === retry[name]);
  return isSame && retry.code === first.code && retry.duplicate !== false;
}

/** The key has paid, so a refusal must not tell the caller that it has not. An import reports no outcome. */
function isSafeRefusal({ call }: Stored, { code, outcome }: Result): boolean {
  return code !== undefined && (call === 'import' || code === 'KEY_REUSED' || outcome === 'unknown');
}

/** Fails with all the retries that got a wrong result, or changed the log. */
async function resendAll(senders: Senders, { requests, books }: KilledFixture): Promise<void> {
  const faults: string[] = [];
  let end = books.offset;
  const resend = async (stored: Stored, changes: object, isRight: (result: Result) => boolean): Promise<void> => {
    // A decision that runs again would return this answer.
    const input = { ...stored.input, ...(stored.input.answer === undefined ? {} : { answer: 'again' }), ...changes };
    const result = await send(senders, { ...stored, input });
    const added = (await senders.ledger.committedOffset()) - end;
    end += added;
    if (added > 0 || !isRight(result)) faults.push(inspect({ call: stored.call, input, first: stored.first, result, added }));
  };
  for (const stored of requests) {
    const { first, retries = [], conflicts = [], isRefusable = false } = stored;
    await resend(stored, {}, (result) => isDuplicate(first, result) || (isRefusable && isSafeRefusal(stored, result)));
    for (const changes of retries) await resend(stored, changes, (result) => isDuplicate(first, result));
    for (const changes of conflicts) await resend(stored, changes, ({ code }) => code === 'KEY_REUSED');
  }
  assert.ok(faults.length === 0, faults.join('\n'));
}

/** The release stopped its view and its consumer after the first note. */
async function checkReaders(ledger: Ledgerline, spaces: StoredSpaces, to: number): Promise<void> {
  const offsetsOf = async (types: string[]) => (await listOf(ledger.tail({ from: 1, to, types }))).map(({ offset }) => offset);
  const [store, rows] = [await storeOf(spaces), await offsetsOf(['note'])];
  const pending = rows.slice(Object.values(spaces).flatMap((space) => space.rows).length);
  assert.ok(pending.length > 0 && pending.length < rows.length);
  assert.deepEqual(await updateView(ledger, store, ['note']), { applied: pending, rows });
  assert.deepEqual(await drainConsumer(ledger, store, ['note']), pending);
  const widened = await updateView(ledger, await storeOf(spaces), ['note', 'bytes']);
  assert.deepEqual(widened.rows, await offsetsOf(['note', 'bytes']), 'a view with an added type is rebuilt');
}

for (const commit of ALL_RELEASES) {
  test(`no request that ${commit} stored pays again, on any leader`, async (context) => {
    const { cluster, ...fixture } = await loadKilledFixture(context, commit);
    for (const id of cluster.ids()) cluster.startNode(id);
    await ready(cluster, { everyNode: true });
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS, types: TYPES });
    let gateway: ReturnType<typeof startGateway> | undefined;
    const senders: Senders = {
      ledger,
      async http() {
        gateway ??= startGateway(context, cluster, { args: ['--timeout', '60s'] });
        return (await gateway).http;
      },
      command: (args) => commandInProcess([...args, '--timeout', '60s'], { url: cluster.url }),
      scratch: await temporaryDirectory(context),
    };
    await resendAll(senders, fixture);

    assert.equal(await ledger.clusterFormat(), 5);
    // Only the leader's key index detects a retry.
    const leader = await leaderOf(cluster);
    const follower = cluster.ids().find((id) => id !== leader);
    if (follower !== undefined) await makeLeader(cluster, follower);
    await resendAll(senders, fixture);

    assert.deepEqual(await booksOf(ledger), fixture.books);
    const accounts = await listOf(ledger.accounts().list());
    assert.deepEqual(Object.fromEntries(accounts.map(({ id, balance }) => [id, balance])), fixture.books.balances);
    const readers = join(killedFixtureOf(commit), 'readers.json');
    if (existsSync(readers)) await checkReaders(ledger, await readFixtureJson(readers), fixture.books.offset);
  });
}
