// Restores from archives of single-node clusters: to a point in time, twice in a row, after archiving was enabled late,
// and with damaged or missing objects.
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { EXIT } from '../../../cmd/shared/exit.ts';
import { listOf } from '../../support/account-history.ts';
import { liftDrill } from '../../support/drill.ts';
import { startGateway } from '../../support/gateway.ts';
import { literally } from '../../support/literally.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, until } from '../../support/processes.ts';
import { type Payment, Payments } from './payments.ts';
import { displace, fill, MiB, untilArchived, untilEveryNode } from './progress.ts';
import { enableArchive, type Running, Site, startNodes } from './site.ts';

const LIMIT_BYTES = 2 * MiB;
const storage = { retention: { bytes: '2MiB' } };

const cleanups = new Cleanups();
let site: Site;
/** The archive of a stopped cluster. Its last chunks follow its newest snapshot. */
let url: string;
let payments: Payments;
/** A payment in the middle of an entry, long before the newest snapshot, and the time of the entry after that one. */
let middle: Payment;
let afterMiddle: { readonly payment: Payment; readonly time: Date };

/** Takes a snapshot, and waits until the archive has it and everything else. */
async function archiveSnapshot(ledger: Ledgerline): Promise<void> {
  await ledger.snapshots().take();
  await untilEveryNode(ledger, 'the snapshot is archived', ({ archive }, end) => archive?.snapshotOffset === end);
}

async function writeSource(): Promise<void> {
  const { cluster, ledger } = await site.startCluster(cleanups, { storage, archive: { url } });
  payments = await Payments.open(ledger);
  await displace(ledger, payments, LIMIT_BYTES);
  await archiveSnapshot(ledger);
  // Submitted in one event-loop iteration, so they commit together.
  const batch = await Promise.all([1, 2, 3].map(() => payments.pay(ledger)));
  middle = batch[1] ?? assert.fail();
  const timeOf = async ({ offset }: Payment): Promise<number> => (await ledger.get(offset))?.timestamp ?? assert.fail();
  await until('a payment has a later timestamp', async () => {
    const payment = await payments.pay(ledger);
    afterMiddle = { payment, time: new Date(await timeOf(payment)) };
    return afterMiddle.time.getTime() > (await timeOf(middle));
  });
  await fill(ledger, payments, MiB);
  await archiveSnapshot(ledger);
  for (let count = 0; count < 2; count++) {
    await payments.pay(ledger);
    await untilArchived(ledger);
  }
  await cluster.stop();
}

/** Replaces or deletes an object of the source while `run` runs. */
async function withDamage(name: string | undefined, kind: 'damaged' | 'missing', run: (name: string) => Promise<void>): Promise<void> {
  assert.ok(name !== undefined);
  const original = await site.store.read(`${url}/${name}`);
  const changed = Buffer.from(original);
  const at = Math.floor(changed.length / 2);
  changed.writeUInt8(changed.readUInt8(at) ^ 1, at);
  await (kind === 'missing' ? site.store.delete(`${url}/${name}`) : site.store.overwrite(`${url}/${name}`, changed));
  try {
    await run(name);
  } finally {
    await site.store.overwrite(`${url}/${name}`, original);
  }
}

async function checkVerifyFails(name: string): Promise<void> {
  const { code, out, err } = await site.run('backup', 'verify', url);
  assert.equal(code, EXIT.damage, out + err);
  assert.ok((out + err).includes(name), out + err);
}

/** Reads of the first offset fail with a retryable error that names the archive, in the SDK, the CLI and over HTTP. */
async function checkReadsNameArchive(context: TestContext, { cluster, ledger }: Running): Promise<void> {
  const message = /in the archive, which cannot be read now/;
  const gateway = await startGateway(context, cluster, { args: ['--timeout', '2s'] });
  const runs = async (...words: string[]): Promise<void> => {
    const { err } = await site.run(...words, '--url', cluster.url, '--timeout', '2s');
    assert.match(err, /OVERLOADED/);
    assert.match(err, message);
  };
  const fetches = async (path: string): Promise<void> => {
    const response = await fetch(`${gateway.http}${path}`);
    assert.match(await response.text(), message, path);
  };
  await Promise.all([
    assert.rejects(ledger.get(1, { deadlineMs: 2_000 }), { code: 'OVERLOADED', retryable: true, message }),
    runs('tail', '--from', '1', '--to', '2'),
    runs('get', '1'),
    ...['/v1/log', '/v1/log/events', '/v1/transactions/1'].map(fetches),
  ]);
}

describe('recovery from an archive', { skip: needs('SeaweedFS') }, () => {
  before(async () => {
    site = await Site.start(cleanups);
    url = site.store.newUrl();
    await writeSource();
  });
  after(() => cleanups.run());

  test('--to ends at an offset within an entry, and later keys are unused', async (context) => {
    const { ledger } = await site.restore(context, [url, '--to', String(middle.offset)]);
    assert.equal(await ledger.committedOffset(), middle.offset);
    assert.deepEqual(await ledger.lookup(afterMiddle.payment.key), { kind: 'not-yet' });
    const kept = new Payments(payments.of(1, middle.offset));
    await kept.pay(ledger);
    await kept.checkComplete(ledger);
  });

  test('--until ends before the first transaction at that time', async (context) => {
    const { ledger } = await site.restore(context, [url, '--until', afterMiddle.time.toISOString()]);
    await new Payments(payments.of(1, afterMiddle.payment.offset - 1)).checkComplete(ledger);
  });

  test('a restored cluster with a new archive is restored again, and still reads from offset 1', async (context) => {
    const source = await site.store.list(url);
    const secondUrl = site.store.newUrl();
    const second = await site.restore(context, [url, '--to', String(middle.offset)], { storage, archive: { url: secondUrl } });
    const kept = new Payments(payments.of(1, middle.offset));
    await displace(second.ledger, kept, LIMIT_BYTES);
    await archiveSnapshot(second.ledger);
    await kept.checkComplete(second.ledger);
    await second.cluster.stop('SIGKILL');

    await site.succeeds('backup', 'verify', secondUrl);
    const { ledger } = await site.restore(context, [secondUrl]);
    await kept.reverse(ledger, kept.of(1)[0] ?? assert.fail());
    await kept.checkComplete(ledger);
    assert.deepEqual(await site.store.list(url), source);
  });

  test('an archive that is enabled on a compacted cluster holds the history from the start of its log', async (context) => {
    const lateUrl = site.store.newUrl();
    const { cluster, ledger } = await site.startCluster(context, { storage: { retention: 'snapshot', snapshotInterval: '256KiB' } });
    const record = await Payments.open(ledger);
    await displace(ledger, record, LIMIT_BYTES);
    const firstOffsetOf = (client: Ledgerline): Promise<number | undefined> =>
      listOf(client.tail({ from: 1, to: 1 })).then(
        () => assert.fail('offset 1 was read'),
        (error: unknown) => (LedgerlineError.is(error) && error.code === 'COMPACTED' ? error.offset : Promise.reject(error)),
      );
    const from = (await firstOffsetOf(ledger)) ?? assert.fail();
    await enableArchive(cluster, lateUrl);
    await fill(ledger, record, MiB);
    await archiveSnapshot(ledger);
    await cluster.stop('SIGKILL');

    await site.succeeds('backup', 'verify', lateUrl);
    const { ledger: restored } = await site.restore(context, [lateUrl]);
    assert.deepEqual(await record.checkBalances(restored), []);
    assert.equal(await firstOffsetOf(restored), from);
    assert.deepEqual(
      (await listOf(restored.tail({ from, to: await restored.committedOffset() }))).map(({ legs }) => legs?.[0]?.amount),
      record.of(1).flatMap(({ offset, amount }) => (offset >= from ? [amount] : [])),
    );
  });

  for (const kind of ['damaged', 'missing'] as const) {
    test(`a ${kind} old chunk fails its reads and the verification, but not the restore`, async (context) => {
      let restored: Ledgerline | undefined;
      await withDamage((await site.names(url, '.chunk'))[0], kind, async (name) => {
        await checkVerifyFails(name);
        const { cluster, ledger } = await site.restore(context, [url]);
        assert.deepEqual(await payments.checkBalances(ledger), []);
        await checkReadsNameArchive(context, { cluster, ledger });
        restored = ledger;
      });
      await payments.checkComplete(restored ?? assert.fail());
    });

    test(`a ${kind} chunk after the newest snapshot fails the restore, which resumes once it is put back`, async (context) => {
      const cluster = await site.prepare(context);
      const words = ['restore', url, '--drill', '--config', cluster.configFile('n1')];
      await withDamage((await site.names(url, '.chunk')).at(-2), kind, async (name) => {
        const { code, out, err } = await site.run(...words);
        assert.equal(code, EXIT.damage, out + err);
        assert.match(err, literally(name), out + err);
      });
      await site.succeeds(...words);
      await liftDrill(cluster.dataDirectory('n1'));
      await payments.checkComplete(await startNodes(context, cluster));
    });

    test(`a restore uses an older snapshot if the newest is ${kind}`, async (context) => {
      await withDamage((await site.names(url, '.snapshot')).at(-1), kind, async (name) => {
        // Nothing refers to a snapshot, so a missing one cannot be detected.
        if (kind === 'damaged') await checkVerifyFails(name);
        await payments.checkComplete((await site.restore(context, [url])).ledger);
      });
    });
  }
});
