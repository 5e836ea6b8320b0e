// Every form of a webhook's checkpoint after a real restore, with and without `--rewind`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, until } from '../../support/processes.ts';
import { restorableSite } from '../../support/restorable-site.ts';
import { fromNow, memoryWebhook, urlOf, webhookOf } from './instances.ts';

test('a checkpoint up to the fork continues, and a later one needs --rewind', { skip: needs('PostgreSQL') }, async (context) => {
  const scope = new Cleanups();
  context.after(() => scope.run());
  const [site, database] = [await restorableSite(scope, { partitions: 2 }), urlOf(await TestPostgres.start(scope))];
  const commit = async (count: number): Promise<void> => {
    for (let done = 0; done < count; done++) await site.ledger.submit({ partition: 2, type: 'note', data: 'x' });
  };
  const webhook = (name: string) => webhookOf(scope, name, { LEDGERLINE_URL: site.url, LEDGERLINE_DATABASE: database });
  const delivers = async ({ run, receiver }: Awaited<ReturnType<typeof webhook>>, flags: string, offsets: number[]): Promise<void> => {
    receiver.deliveries.length = 0;
    const instance = run(flags);
    await receiver.receives(offsets.at(-1) ?? 0);
    await instance.stop();
    assert.deepEqual(receiver.offsets, offsets);
  };
  /** Checkpoints at the end of the log, from a delivery, `move` and `--from TIME`. */
  const checkpoints = async (prefix: string, offsets: number[]) => {
    const [delivered, moved, now] = await Promise.all([webhook(`${prefix}_sent`), webhook(`${prefix}_moved`), webhook(`${prefix}_now`)]);
    for (const one of [delivered, moved]) await delivers(one, '', offsets);
    assert.equal((await moved.move(`--partition 2 --offset ${offsets.length + 1}`)).code, 0);
    const instance = now.run(await fromNow());
    await until('the checkpoint is stored', async () => (await now.status()).out.includes('next offset'));
    await instance.stop();
    return [delivered, moved, now];
  };

  await commit(2);
  const [early, backup] = [await checkpoints('early', [1, 2]), await site.backUp()];
  await commit(1);
  const late = await checkpoints('late', [1, 2, 3]);
  // Offset 3 is acknowledged, but the checkpoint stays before the rejected offset 2.
  const ahead = await webhook('ahead');
  const { respond } = ahead.receiver;
  ahead.receiver.respond = (response, { event }) => response.writeHead(event.data.offset === 2 ? 500 : 204).end();
  const blocked = ahead.run('--concurrency 4');
  await ahead.receiver.receives(3);
  await blocked.stop();
  ahead.receiver.respond = respond;

  await site.restore(backup);
  await commit(2);
  for (const one of early) await delivers(one, '', [3, 4]);
  for (const name of ['late_sent', 'late_moved'])
    await (await memoryWebhook(scope, name, database, 2)).run('--rewind').exits(1, /OTHER_HISTORY.*\n.*check --url/);
  for (const one of [...late, ahead]) await one.run().exits(1, /OTHER_HISTORY: .* partition 2: .*\n.*--rewind.* from offset 3,/);
  await delivers(ahead, '--rewind', [2, 3, 4]);

  // The late webhooks have missed a whole cluster, so their fork is the earlier one.
  const second = await site.backUp();
  await site.restore(second, '--to', '2:3');
  await commit(2);
  for (const one of late) await delivers(one, '--rewind', [3, 4, 5]);
  for (const one of early) await delivers(one, '--rewind', [4, 5]);
});
