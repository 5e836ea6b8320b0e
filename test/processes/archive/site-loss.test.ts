// The life of an archived cluster, with TLS, two partitions and encryption: it writes many times its retention limit,
// reads its whole history, loses all nodes, and is restored from the archive alone. The tests run in order.
// LEDGERLINE_ARCHIVE_SECONDS selects the long form (`make archive-test`), which is unpaced and uses the wall clock.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Ledgerline, verifyReceipt } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { ArchiveLag } from '../../support/archive-lag.ts';
import { Cleanups, temporaryDirectory } from '../../support/processes.ts';
import { NO_S3 } from '../../support/s3.ts';
import { type Payment, Payments, SECRET, transfer } from './payments.ts';
import { fill, indexOf, MiB, untilArchived, untilCompacted } from './progress.ts';
import { Site } from './site.ts';

const LONG_SECONDS = Number(process.env.LEDGERLINE_ARCHIVE_SECONDS ?? 0);
const IS_LONG = LONG_SECONDS > 0;
const PARTITIONS = [1, 2];
/** `storage.retention.bytes`, which applies to each partition. */
const LIMIT_BYTES = (IS_LONG ? 128 : 6) * MiB;
/** Partition 1 receives at least this many times its limit. */
const LIMITS_WRITTEN = 5;
/** Compaction leaves half of the limit free. A burst fits into that half, including its partly filled segments. */
const BURST_BYTES = 2 * MiB;
const UNPACED = { inFlight: 64, dataBytes: 8 * 1024 };
const LOSS_MS_MAX = 10_000;
const TICK_MS = 100;

const cleanups = new Cleanups();
/** The time of each acknowledgement before the loss of the nodes. */
const acknowledgedMs = new Map<Payment, number>();
let site: Site;
let url: string;
let keyFile: string;
let cluster: DevCluster;
let ledger: Ledgerline;
let payments: Payments;
let lostMs: number;

/** The size of the files below a directory whose names end with `suffix`. Files may be deleted meanwhile. */
async function bytesIn(directory: string, suffix = ''): Promise<number> {
  const names = (await readdir(directory, { recursive: true })).filter((name) => name.endsWith(suffix));
  const sizes = await Promise.all(names.map((name) => stat(join(directory, name)).catch(() => undefined)));
  return sizes.reduce((sum, found) => sum + (found?.isFile() === true ? found.size : 0), 0);
}

/**
 * Samples the files of all nodes while `load` runs. Returns the largest log of a partition, and the largest directory.
 */
async function peaksDuring(load: () => Promise<void>): Promise<{ readonly log: number; readonly directory: number }> {
  const peaks = { log: 0, directory: 0 };
  let isRunning = true;
  const sample = async (): Promise<void> => {
    for (; isRunning; await sleep(TICK_MS))
      for (const data of cluster.ids().map((id) => cluster.dataDirectory(id))) {
        for (const partition of PARTITIONS)
          peaks.log = Math.max(peaks.log, await bytesIn(join(data, `partition-000${partition}`), '.segment'));
        if (IS_LONG) peaks.directory = Math.max(peaks.directory, await bytesIn(data));
      }
  };
  const loaded = load().finally(() => {
    isRunning = false;
  });
  await Promise.all([loaded, sample()]);
  return peaks;
}

function writtenBytes(partition = 1): number {
  return payments.of(partition).reduce((sum, { dataBytes }) => sum + dataBytes, 0);
}

async function writePaced(): Promise<void> {
  while (writtenBytes() < LIMITS_WRITTEN * LIMIT_BYTES) {
    // Partition 2 receives only enough to be compacted, which saves time.
    await fill(ledger, payments, BURST_BYTES, writtenBytes(2) < LIMIT_BYTES ? PARTITIONS : [1]);
    await untilCompacted(ledger, ({ logBytes }) => logBytes <= LIMIT_BYTES / 2);
  }
}

/** Pays as fast as the cluster allows, and returns once every payment is acknowledged. */
async function writeUnpaced(seconds: number): Promise<void> {
  const endMs = performance.now() + seconds * 1000;
  // A slow machine continues past the end, until every payer has written its share.
  const paymentsMin = (LIMITS_WRITTEN * LIMIT_BYTES * PARTITIONS.length) / UNPACED.dataBytes / UNPACED.inFlight;
  const payer = async (_: unknown, at: number): Promise<void> => {
    const options = { partition: 1 + (at % PARTITIONS.length), dataBytes: UNPACED.dataBytes };
    for (let paid = 0; paid < paymentsMin || performance.now() < endMs; paid++)
      acknowledgedMs.set(await payments.pay(ledger, options), performance.now());
  };
  await Promise.all(Array.from({ length: UNPACED.inFlight }, payer));
  lostMs = performance.now();
}

/**
 * Pays on a clock that stops while the machine is stalled. A tick takes at least 100 ms, a commit in each partition and
 * a write to the store, so an upload that needs 100 ticks was delayed by the node and not by the machine.
 */
async function writeInTicks(ms: number): Promise<void> {
  for (lostMs = 0; lostMs < ms; lostMs += TICK_MS) {
    const paid = PARTITIONS.map(async (partition) => acknowledgedMs.set(await payments.pay(ledger, { partition }), lostMs));
    await Promise.all([...paid, tick()]);
  }
}

async function tick(): Promise<void> {
  await Promise.all([site.s3.overwrite(`${url}-clock`, randomBytes(4096)), sleep(TICK_MS)]);
}

/** Checks every balance, and the age of every missing payment. Returns the age of the oldest. */
async function checkRestored(restored: Ledgerline): Promise<number> {
  const ages = (await payments.checkBalances(restored)).map(
    (payment) => lostMs - (acknowledgedMs.get(payment) ?? Number.NEGATIVE_INFINITY),
  );
  const oldestMs = ages.reduce((oldest, age) => Math.max(oldest, age), 0);
  assert.ok(oldestMs <= LOSS_MS_MAX, `a missing payment was acknowledged ${oldestMs} ms before the loss`);
  return oldestMs;
}

/** Reads the second and third payment of each partition in every way that needs the log. */
async function checkOldPayments(from: Ledgerline, record: Payments): Promise<void> {
  for (const partition of PARTITIONS) {
    const [, first = assert.fail(), second = assert.fail()] = record.of(partition);
    const later = record.of(partition)[40] ?? assert.fail();
    const index = await indexOf(from, later.offset, partition);
    const { nodes = [] } = (await from.status()).partitions[partition - 1] ?? {};
    assert.ok(Math.min(...nodes.map(({ storage }) => storage?.firstIndex ?? 0)) > index, 'no node has the old payments');
    await record.checkStatement(from, later);
    const proven = verifyReceipt(await from.receipt(first.place, { upTo: later.place }), later.place);
    assert.deepEqual([proven.offset, proven.legs?.[0]?.amount], [first.offset, first.amount]);
    const { duplicate, offset, legs } = await transfer(from, second);
    assert.deepEqual([duplicate, offset, legs?.[0]?.amount], [true, second.offset, second.amount]);
  }
}

describe('a cluster with an archive', { skip: NO_S3 }, () => {
  before(async () => {
    site = await Site.start(cleanups);
    url = site.s3.newUrl();
    keyFile = join(await temporaryDirectory(cleanups), 'archive.key');
    await writeFile(keyFile, randomBytes(32).toString('hex'));
    const storage = { retention: { bytes: `${LIMIT_BYTES / MiB}MiB` } };
    ({ cluster, ledger } = await site.startCluster(cleanups, { nodes: 3, partitions: 2, isTls: true, storage, archive: { url, keyFile } }));
    payments = await Payments.open(ledger);
  });
  after(() => cleanups.run());

  test('keeps every log within the retention limit, while it writes many times as much', async (context) => {
    const lag = IS_LONG ? new ArchiveLag(ledger) : undefined;
    const peaks = await peaksDuring(IS_LONG ? () => writeUnpaced(LONG_SECONDS) : writePaced);
    await untilArchived(ledger);
    const lagMs = await lag?.stop();
    const size = (bytes: number): string => `${(bytes / MiB).toFixed(1)} MiB`;
    context.diagnostic(`partition 1: ${size(writtenBytes())} written, limit ${size(LIMIT_BYTES)}, largest log ${size(peaks.log)}`);
    if (lagMs !== undefined) context.diagnostic(`largest data directory ${size(peaks.directory)}, largest lag ${Math.round(lagMs)} ms`);
    assert.ok(writtenBytes() >= LIMITS_WRITTEN * LIMIT_BYTES, 'the run is long enough');
    assert.ok(peaks.log > 0 && peaks.log <= LIMIT_BYTES, `the largest log had ${size(peaks.log)}`);
    assert.ok((lagMs ?? 0) <= LOSS_MS_MAX, `the largest lag was ${lagMs} ms`);
  });

  test('rebuilds a view from offset 1', () => payments.checkView(ledger));

  test('serves statements, past balances, receipts, duplicates and reversals of archived payments', async () => {
    await checkOldPayments(ledger, payments);
    for (const partition of PARTITIONS) await payments.reverse(ledger, payments.of(partition)[0] ?? assert.fail());
    assert.deepEqual(await payments.checkBalances(ledger), []);
  });

  test('shows the store no payment', async () => {
    const snapshot = (await site.names(url, '.snapshot')).at(-1) ?? assert.fail('the archive has a snapshot');
    for (const name of [...(await site.names(url, '.chunk')).slice(0, 3), snapshot]) {
      const object = Buffer.from(await site.s3.read(`${url}/${name}`));
      assert.deepEqual([object.includes(SECRET), object.includes('carol')], [false, false], name);
    }
  });

  test('is restored from the archive alone, with every balance right and at most 10 s missing', async (context) => {
    await (IS_LONG ? writeUnpaced((2 * LOSS_MS_MAX) / 1000) : writeInTicks(LOSS_MS_MAX + 1000));
    await cluster.stop('SIGKILL');
    await ledger.close();
    for (const id of cluster.ids()) await rm(cluster.dataDirectory(id), { recursive: true });
    // The store may still be processing an upload of a killed node.
    for (let count = 0; count < 20; count++) await tick();
    const source = await site.s3.list(url);

    const { ledger: restored } = await site.restore(context, [url, '--key-file', keyFile], { nodes: 3, partitions: 2, isTls: true });
    context.diagnostic(`the oldest missing payment was acknowledged ${Math.round(await checkRestored(restored))} ms before the loss`);

    const ends = await Promise.all(PARTITIONS.map((partition) => restored.committedOffset({ partition })));
    const kept = new Payments(PARTITIONS.flatMap((partition, at) => payments.of(partition, ends[at])));
    await context.test(
      'the new cluster reads the earlier history without an archive section, and leaves the source unchanged',
      async () => {
        for (const partition of PARTITIONS) await kept.reverse(restored, kept.of(partition)[3] ?? assert.fail());
        await checkOldPayments(restored, kept);
        await kept.checkView(restored);
        assert.deepEqual(await site.s3.list(url), source);
      },
    );
  });

  test('fails the check if a restore omits an older payment, or changes a balance', async (context) => {
    const { offset } = [...acknowledgedMs.keys()].find(({ partition }) => partition === 1) ?? assert.fail();
    const { ledger: early } = await site.restore(context, [url, '--key-file', keyFile, '--to', `1:${offset - 1}`], { partitions: 2 });
    await assert.rejects(checkRestored(early), /a missing payment was acknowledged/);
    await new Payments().pay(early);
    await assert.rejects(checkRestored(early), /the balances of partition 1/);
  });
});
