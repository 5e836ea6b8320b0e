// Real nodes with TLS and two partitions fetch the keys that they lack, and the operator's commands respect a gap. The
// tests run in order, and all but the last share one cluster.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { type ConnectOptions, Ledgerline } from '@ledgerline/client';
import { EXIT } from '../../../cmd/shared/exit.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { LOWEST_ID } from '../../../consensus/ports/key-transfer.ts';
import { KEY_ROW_BYTES } from '../../../consensus/vocabulary/key-rows.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { RunDirectory, runName } from '../../../log/keys/run-directory.ts';
import { NO_TRANSFER, readManifest, writeManifest } from '../../../log/keys/run-manifest.ts';
import { collect } from '../../support/account-journal.ts';
import { metricsAddress } from '../../support/alerts.ts';
import { liftDrill } from '../../support/drill.ts';
import { countLogged, linesSinceStart } from '../../support/file-damage.ts';
import { runOptions } from '../../support/key-runs.ts';
import {
  Cleanups,
  type ClusterOptions,
  commandInProcess,
  READY_MS,
  ready,
  startCluster,
  temporaryDirectory,
  until,
  variablesFor,
} from '../../support/processes.ts';

const PARTITIONS = [1, 2];
/** Enough keys that periodic snapshots are thin. */
const FIRST_PAYMENTS = 600;
const FILLER = 'x'.repeat(200_000);
/** No peer serves a gap that ends here, so that the gap lasts. */
const FUTURE_OFFSET = 1_000_000;

const cleanups = new Cleanups();
let cluster: DevCluster;
let ledger: Ledgerline;
let archiveUrl: string;
/** The number of payments in each partition. */
let paid = 0;

function connect({ url, connectTls }: Pick<DevCluster, 'url' | 'connectTls'>, options: ConnectOptions = {}): Promise<Ledgerline> {
  return Ledgerline.connect(url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS, ...connectTls, ...options });
}

/** Runs a command, checks its exit status, and returns all that it printed. */
async function run(words: readonly string[], exit: number = EXIT.ok): Promise<string> {
  const { code, out, err } = await commandInProcess(words, { env: variablesFor(cluster) });
  assert.equal(code, exit, out + err);
  return out + err;
}

async function send(client: Ledgerline, { partition, first, length }: { partition: number; first: number; length: number }): Promise<void> {
  const paymentOf = (number: number) => ({ key: `pay-${number}`, from: 'bank', to: 'shop', amount: 1n, tags: { order: `${number}` } });
  const results = await client.accounts({ partition }).transferMany(Array.from({ length }, (_, at) => paymentOf(first + at)));
  for (const result of results) if (!result.ok) throw result.error;
}

async function pay(length: number): Promise<void> {
  for (const partition of PARTITIONS) await send(ledger, { partition, first: paid, length });
  paid += length;
}

async function checkRetries(client: Ledgerline, partition: number): Promise<void> {
  await send(client, { partition, first: 0, length: paid });
  assert.equal((await client.accounts({ partition }).get('shop'))?.balance, BigInt(paid));
}

async function statusOf(partition: number) {
  return (await ledger.status()).partitions[partition - 1] ?? assert.fail('the partition has no status');
}

/** Only the leader's index detects a retry. */
async function checkRetriesOn(id: string): Promise<void> {
  for (const partition of PARTITIONS)
    await until(`${id} leads partition ${partition} throughout the retries`, async () => {
      await ledger.transferLeadership({ partition, to: id }).catch(() => undefined);
      const { leader, term } = await statusOf(partition);
      if (leader !== id) return false;
      await checkRetries(ledger, partition);
      return (await statusOf(partition)).term === term;
    });
}

/** Appends until the running nodes have compacted all entries that exist now. */
async function compact(): Promise<void> {
  // A leader keeps the log for a follower that it still regards as responsive.
  await until('the leaders have noticed which nodes are down', async () =>
    (await ledger.members()).partitions.every(({ progress }) => progress.every(({ id, isActive }) => isActive === cluster.isRunning(id))),
  );
  const compactPartition = async (partition: number): Promise<void> => {
    const last = Math.max(...(await statusOf(partition)).nodes.map((node) => node.last));
    await until(`partition ${partition} is compacted`, async () => {
      for (let count = 0; count < 3; count++) await ledger.submit({ type: 'filler', data: FILLER, partition });
      return (await statusOf(partition)).nodes.every(({ storage }) => storage === undefined || storage.firstIndex > last + 1);
    });
  };
  await Promise.all(PARTITIONS.map(compactPartition));
}

/** Waits until the node has fetched its keys, and returns their size. */
async function fetchedBytes(id: string, partition: number): Promise<number> {
  const finished = async () =>
    (await linesSinceStart(cluster, id)).filter((line) => line.event === 'key-fetch-finished' && line.partition === partition);
  await until(`${id} has fetched the keys of partition ${partition}`, async () => (await finished()).length > 0);
  return (await finished()).reduce((sum, { bytes }) => sum + Number(bytes), 0);
}

async function checkRestore(backup: string): Promise<void> {
  const next = await DevCluster.prepare({ directory: await temporaryDirectory(cleanups), nodes: 1, partitions: 2, basePort: 0 });
  try {
    await run(['restore', backup, '--drill', '--config', next.configFile('n1')]);
    await liftDrill(next.dataDirectory('n1'));
    next.startNode('n1');
    await ready(next);
    await using restored = await connect(next);
    for (const partition of PARTITIONS) await checkRetries(restored, partition);
  } finally {
    await next.stop('SIGKILL');
  }
}

function keyRunsOf(id: string): RunDirectory {
  return new RunDirectory(runOptions(nodeDisk(), { path: join(cluster.dataDirectory(id), 'key-index', 'runs') }));
}

async function metricsOf(id: string): Promise<string> {
  return (await fetch(`http://${await metricsAddress(cluster, id)}/metrics`)).text();
}

async function newBackupPath(): Promise<string> {
  return join(await temporaryDirectory(cleanups), 'backup');
}

/** Starts the cluster that the other functions use. */
async function startLedger(options: ClusterOptions): Promise<void> {
  paid = 0;
  archiveUrl = pathToFileURL(await temporaryDirectory(cleanups)).href;
  const storage = { retention: { bytes: '2MiB' }, snapshotInterval: '64KiB' };
  cluster = await startCluster(cleanups, { partitions: 2, isTls: true, storage, archive: { url: archiveUrl }, ...options });
  ledger = await connect(cluster);
  cleanups.after(() => ledger.close());
  for (const partition of PARTITIONS)
    await ledger.accounts({ partition }).open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await pay(FIRST_PAYMENTS);
  await compact();
}

before(() => startLedger({ hasMetrics: true }));
after(() => cleanups.run());

test('a late follower fetches only the keys that it missed', async () => {
  await cluster.kill('n3', 'SIGTERM');
  await pay(100);
  await compact();
  cluster.startNode('n3');
  // Each payment has at least a record for its key, and one for its tag.
  for (const partition of PARTITIONS) {
    const records = (await fetchedBytes('n3', partition)) / KEY_ROW_BYTES;
    assert.ok(records >= 200 && records < 300, `${records} records were fetched`);
  }
  await checkRetriesOn('n3');
});

test('the replacement of a dead voter fetches all keys', async () => {
  await cluster.kill('n3');
  const { peer, client } = await cluster.startJoining('n4');
  await until('n4 waits to be added', async () => (await countLogged(cluster, 'n4', 'waiting to be')) > 0);
  await run(['members', 'replace', 'n3', '--by', 'n4', '--peer', peer, '--client', client, '--timeout', '120s']);
  cluster.forget('n3');
  for (const partition of PARTITIONS) assert.ok((await fetchedBytes('n4', partition)) >= 2 * paid * KEY_ROW_BYTES);
  await checkRetriesOn('n4');
});

test('a flipped bit is repaired from a peer, without an exit', async () => {
  await cluster.kill('n2', 'SIGTERM');
  const directory = keyRunsOf('n2');
  const [largest = assert.fail('no run')] = (await readManifest(directory, 2)).runs.toSorted((left, right) => right.keys - left.keys);
  const file = join(directory.path, runName(2, largest.number));
  const bytes = await readFile(file);
  await writeFile(file, bytes.with(0, (bytes[0] ?? 0) ^ 1));
  cluster.startNode('n2');
  await checkRetriesOn('n2');
  assert.ok((await fetchedBytes('n2', 2)) < (paid * KEY_ROW_BYTES) / 4);
  assert.match(await metricsOf('n2'), /^ledgerline_key_blocks_repaired_total{partition="2".* 1$/m);
});

test('status, the probes and can-stop report a gap in one partition', async () => {
  await cluster.kill('n2', 'SIGTERM');
  const directory = keyRunsOf('n2');
  const transfer = { ...NO_TRANSFER, gaps: [{ after: 0, through: FUTURE_OFFSET, first: LOWEST_ID }] };
  await writeManifest(directory, 2, { ...(await readManifest(directory, 2)), runs: [], transfer });
  cluster.startNode('n2');
  await until('n2 reports its gap', async () => (await statusOf(2)).nodes.some(({ unfit }) => unfit?.reason === 'missing-keys'));
  await pay(10);
  await compact();

  const copies = /all keys: 3 \(n1, n2, n4\).*all keys: 2 \(n1, n4\)\nmissing keys on n2: 0 B fetched/s;
  await until('status shows the copies', async () => copies.test((await commandInProcess(['status'], { env: variablesFor(cluster) })).out));
  assert.match(await run(['can-stop', 'n1'], EXIT.failed), /partition 2: .*n2 is fetching missing keys/);
  assert.equal((await fetch(`http://${await metricsAddress(cluster, 'n2')}/caught-up`)).status, 503);
  assert.ok(Number(/^ledgerline_key_fetch_stalled_seconds{partition="2".* (\S+)$/m.exec(await metricsOf('n2'))?.[1]) > 0);
});

test('the node with the gap refuses reads of keys and tags, and clients move to another node', async () => {
  const connectTo = (isGiven: (id: string) => boolean) => {
    const addresses = cluster.nodes().flatMap(({ id, client }) => (isGiven(id) ? client : []));
    return connect({ url: `ledgerline://${addresses.join()}`, connectTls: cluster.connectTls }, { onlyGivenAddresses: true });
  };
  await using confined = await connectTo((id) => id === 'n2');
  const refusal = { code: 'OVERLOADED', message: /use another node/ };
  await assert.rejects(confined.accounts({ partition: 2 }).transaction('pay-0', { deadlineMs: 3_000 }), refusal);

  // A client that reaches the leader would read there.
  const { leader } = await statusOf(2);
  await using client = await connectTo((id) => id !== leader);
  const accounts = client.accounts({ partition: 2 });
  assert.deepEqual((await accounts.transaction('pay-0'))?.reversible, [1n]);
  assert.equal((await collect(accounts.transactions({ tags: { order: '0' } }))).length, 1);
});

test('backups and snapshots use the other nodes, and a restore has every key', async () => {
  const backup = await newBackupPath();
  await run(['backup', 'save', backup]);
  await checkRestore(backup);
  assert.match(await run(['snapshot', 'now', '--partition', '2']), /n2 is fetching missing keys, so it takes no complete snapshot/);
});

test('a voter does not leave a partition in which too few others have all keys', async () => {
  const printed = await run(['members', 'remove', 'n4', '--timeout', '5s'], EXIT.failed);
  assert.match(printed, /partition 2, .*n4 has not left yet, n2 is fetching missing keys.*Keep all nodes running/s);
  assert.deepEqual((await ledger.members()).partitions[1]?.voters, ['n1', 'n2', 'n4']);
});

test('after the loss of the majority, a survivor with a gap needs the archive or another directory', async () => {
  await pay(10);
  const last = await Promise.all(
    PARTITIONS.map(async (partition) => Math.max(...(await statusOf(partition)).nodes.map((node) => node.last))),
  );
  await until('all nodes have the payments', async () =>
    (await ledger.status()).partitions.every(({ nodes }, at) => nodes.every(({ applied }) => applied >= (last[at] ?? 0))),
  );
  await cluster.stop('SIGKILL');
  const survivor = cluster.dataDirectory('n2');
  assert.match(await run(['log', 'verify', survivor]), /^note: the node has not finished fetching the keys of offsets 1 to/m);
  const doctor = await commandInProcess(['doctor', '--config', cluster.configFile('n2'), '--timeout', '1s']);
  assert.match(doctor.out, /WARN +key index .*not finished fetching the keys of partition 2/);
  const alone = await run(['backup', 'save', await newBackupPath(), '--from-data', survivor], EXIT.damage);
  assert.match(alone, /had not finished fetching the keys.*Add the URL of the archive/s);
  for (const other of [archiveUrl, cluster.dataDirectory('n1')]) {
    const backup = await newBackupPath();
    await run(['backup', 'save', backup, '--from-data', survivor, '--from-data', other]);
    await checkRestore(backup);
  }
});
