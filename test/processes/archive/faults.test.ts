// A three-node cluster archives through failovers, store failures and the replacement of a node, and other clusters
// cannot write to its archive. The tests share the cluster and run in order.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { linesLogged } from '../../support/file-damage.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandsOf, leaderOf, makeLeader, READY_MS, ready, until } from '../../support/processes.ts';
import { Payments } from './payments.ts';
import { displace, fill, indexOf, MiB, untilArchived, untilCompacted, untilEveryNode, untilFailure } from './progress.ts';
import { enableArchive, Site } from './site.ts';

const LIMIT_BYTES = 4 * MiB;
const storage = { retention: { bytes: '4MiB' } };

const cleanups = new Cleanups();
let site: Site;
let url: string;
let cluster: DevCluster;
let ledger: Ledgerline;
let payments: Payments;

/** Writes more than the limit while archiving fails, and checks that every node keeps all of it. */
async function checkRetentionWaits(client: Ledgerline, record: Payments): Promise<void> {
  const index = await indexOf(client, (await record.pay(client)).offset);
  await fill(client, record, LIMIT_BYTES + MiB);
  // With two snapshots at the end of the log, only the archive prevents compaction.
  for (let count = 0; count < 2; count++) {
    const point = await client.snapshots().take();
    await untilCompacted(client, ({ snapshotIndex }) => snapshotIndex >= point);
  }
  await untilEveryNode(client, 'the log exceeds its limit', ({ logBytes }) => logBytes > LIMIT_BYTES);
  await untilEveryNode(client, 'the unarchived entries are kept', ({ firstIndex }) => firstIndex <= index);
}

describe('archiving', { skip: needs('SeaweedFS') }, () => {
  before(async () => {
    site = await Site.start(cleanups);
    url = site.store.newUrl();
    ({ cluster, ledger } = await site.startCluster(cleanups, { nodes: 3, storage, archive: { url, endpoint: site.proxy.endpoint } }));
    payments = await Payments.open(ledger);
    await untilArchived(ledger);
  });
  after(() => cleanups.run());

  for (const [kind, when] of [
    ['cut-request', 'of which the store has received half'],
    ['drop-response', 'which the store has accepted'],
  ] as const)
    test(`continues if the leader is killed during an upload, ${when}`, async (context) => {
      context.after(() => site.proxy.heal());
      const { proxy } = site;
      const before = proxy.faults;
      proxy.inject({ kind }, { times: 1, when: ({ method, url: path }) => method === 'PUT' && path.includes('.chunk') });
      // The node never learns the outcome, because every later request of its archiver hangs.
      proxy.inject({ kind: 'hang' }, { when: ({ url: path }) => proxy.faults > before && !path.includes('/notice-') });
      await fill(ledger, payments, MiB);
      await until('the upload is interrupted, and another request hangs', () => proxy.faults > before + 1);
      const leader = await leaderOf(cluster);
      await cluster.kill(leader);
      site.proxy.heal();
      await fill(ledger, payments, MiB);
      cluster.startNode(leader);
      await untilArchived(ledger);
    });

  for (const [kind, fault] of [
    ['error', 'returns 503'],
    ['hang', 'hangs'],
    ['cut-request', 'closes every connection'],
  ] as const)
    test(`holds back retention but no commit while the store ${fault}, and then catches up`, async (context) => {
      context.after(() => site.proxy.heal());
      site.proxy.inject({ kind });
      await checkRetentionWaits(ledger, payments);
      await untilEveryNode(
        ledger,
        'the status shows the lag',
        ({ archive }, end) => (archive?.offset ?? 0) < end && (archive?.lagMs ?? 0) > 0,
      );
      // A request that hangs fails only after its timeout.
      if (kind !== 'hang') await untilFailure(ledger, 'STORE');
      site.proxy.heal();
      await untilArchived(ledger);
      await untilCompacted(ledger, ({ logBytes }) => logBytes <= LIMIT_BYTES);
    });

  test('reports read-only credentials on a restarted follower that has nothing to upload', async (context) => {
    context.after(() => site.proxy.heal());
    const follower = (await leaderOf(cluster)) === 'n1' ? 'n2' : 'n1';
    const archiveOf = async () => (await ledger.status()).partitions[0]?.nodes.find(({ id }) => id === follower)?.storage?.archive;
    await cluster.kill(follower);
    site.proxy.inject({ kind: 'error', status: 403, code: 'AccessDenied' }, { when: ({ method }) => method === 'PUT' });
    cluster.startNode(follower);
    await until('the follower reports the refusal', async () => /cannot write to/.test((await archiveOf())?.failure?.message ?? ''));
    site.proxy.heal();
    await until('the follower has opened the archive', async () => (await archiveOf())?.offset !== undefined);
  });

  test('continues on a replacement node, which serves the history from before its snapshot', async () => {
    await cluster.kill('n1');
    const { peer, client } = await cluster.startJoining('n4');
    await until('n4 waits to join', async () => (await linesLogged(cluster, 'n4', 'waiting to be')).length > 0);
    await commandsOf(cluster).json('members', 'replace', 'n1', '--by', 'n4', '--peer', peer, '--client', client, '--timeout', '60s');
    cluster.forget('n1');
    await ready(cluster, { everyNode: true });
    await makeLeader(cluster, 'n4');
    assert.ok((await linesLogged(cluster, 'n4', 'installed a snapshot')).length > 0);
    await displace(ledger, payments, LIMIT_BYTES);
    await untilArchived(ledger);

    // Without the other nodes, only n4 can serve the tail.
    const to = await ledger.committedOffset();
    await ready(cluster, { everyNode: true });
    await using alone = await Ledgerline.connect(`ledgerline://${client}`, { deadlineMs: READY_MS });
    for (const id of ['n2', 'n3']) await cluster.kill(id);
    let count = 0;
    for await (const { offset } of alone.tail({ from: 1, to, signal: AbortSignal.timeout(2 * READY_MS) })) assert.equal(offset, ++count);
    assert.equal(count, to);
    await cluster.stop('SIGKILL');
  });

  test('has left a sound archive with every payment', async (context) => {
    await site.succeeds('backup', 'verify', url);
    await payments.checkComplete((await site.restore(context, [url])).ledger);
  });

  test('keeps a new cluster from bootstrapping at the same URL, in a missing bucket, or with a wrong secret', async (context) => {
    const source = await site.store.list(url);
    const waits = async (options: Parameters<Site['prepare']>[1], text: string): Promise<void> => {
      const empty = await site.prepare(context, options);
      empty.startNode('n1');
      await until(text, async () => JSON.stringify(await linesLogged(empty, 'n1', 'waiting to be')).includes(text));
      await empty.stop();
    };
    await waits({ archive: { url } }, `and run \`ledgerline restore ${url} --config FILE --replace\``);
    await waits({ archive: { url: 's3://no-such-bucket/a' } }, 'until it can read s3://no-such-bucket/a');
    await waits({ archive: { url: site.store.newUrl() }, env: { ...site.store.env, AWS_SECRET_ACCESS_KEY: 'wrong' } }, 'until it can read');
    assert.deepEqual(await site.store.list(url), source);
  });

  test('refuses a different cluster at the same URL, which serves and keeps its log', async (context) => {
    const source = await site.store.list(url);
    const { cluster: existing, ledger: other } = await site.startCluster(context, { storage });
    await enableArchive(existing, url);
    await checkRetentionWaits(other, await Payments.open(other));
    await untilFailure(other, 'OTHER_HISTORY');
    assert.deepEqual(await site.store.list(url), source);
  });

  test('refuses a restored cluster at the URL of its source', async (context) => {
    const source = await site.store.list(url);
    const next = await site.restore(context, [url], { storage, archive: { url } });
    const record = new Payments(payments.acknowledged);
    await checkRetentionWaits(next.ledger, record);
    await untilFailure(next.ledger, 'OTHER_HISTORY');
    await record.checkComplete(next.ledger);
    assert.deepEqual(await site.store.list(url), source);
  });
});
