// Replaces every node of a real cluster under load while a node is killed every few seconds. No acknowledged
// transaction is lost or duplicated, and all nodes agree on order, state and digests. `make replacement-test` runs more
// rounds with a chosen seed.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { Random } from '../../../cmd/shared/random.ts';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { countLogged } from '../../support/file-damage.ts';
import { checkHealthy, checkKeptLogs, checkNamedKeys, checkStates, Load, type LoadOptions } from '../../support/load.ts';
import { READY_MS, ready, startCluster, until } from '../../support/processes.ts';
import { Exits, Killer, keptOnFailure, Operator, Reader } from './replacement.ts';

/** Total duration, split between the two variants. With 0, each node is replaced once, in the snapshot variant only. */
const SECONDS = Number(process.env.LEDGERLINE_REPLACEMENT_SECONDS ?? 0);
const SEED = Number(process.env.LEDGERLINE_REPLACEMENT_SEED ?? Math.floor(Math.random() * 2 ** 32));
const NODES = SECONDS > 0 ? 5 : 3;
const PARTITIONS = SECONDS > 0 ? 3 : 2;
/** Mean milliseconds between two kills. */
const KILL_PAUSE_MS = SECONDS > 0 ? 2_500 : 2_000;
/** Caps the kills, so that a slow machine does not get more than a fast one. */
const KILLS_MAX = SECONDS > 0 ? Number.POSITIVE_INFINITY : 3;
/** Probability that a replacement uses three commands instead of one. */
const ONE_BY_ONE_CHANCE = SECONDS > 0 ? 0.25 : 0;

interface Variant {
  readonly storage: Readonly<Record<string, unknown>>;
  /** The load on each partition. */
  readonly load: LoadOptions;
  /** Whether all logs are compacted before the first replacement. */
  readonly isCompacted: boolean;
}

/** The whole log is retained, and compared from its first entry. */
const EVERYTHING: Variant = { storage: {}, load: { writers: 3, valueBytes: 100, thinkTimeMs: 20 }, isCompacted: false };
/** Each joining node first installs a snapshot. */
const SNAPSHOTS: Variant = {
  storage: { retention: 'snapshot', snapshotInterval: '128KiB' },
  load: { writers: 3, valueBytes: 100, recordBytes: 16 * 1024, thinkTimeMs: SECONDS > 0 ? 100 : 160 },
  isCompacted: true,
};

async function dropBeginning(ledger: Ledgerline, loads: readonly Load[]): Promise<void> {
  await until(
    'the beginning of all logs is dropped',
    async () => {
      await Promise.all(loads.map((load) => load.more(10)));
      const { partitions } = await ledger.status();
      return partitions.every(({ nodes }) => nodes.every(({ storage }) => (storage?.firstIndex ?? 1) > 1));
    },
    READY_MS,
  );
}

/** Replaces all nodes, and then their replacements, until the time is up. */
async function goRound(cluster: DevCluster, operator: Operator, random: Random): Promise<void> {
  const end = performance.now() + (SECONDS * 1_000) / 2;
  do {
    const left = cluster.ids();
    while (left.length > 0) {
      const [old = ''] = left.splice(random.integer(0, left.length - 1), 1);
      await operator.replace(old, random.chance(ONE_BY_ONE_CHANCE) ? 'one-by-one' : 'replace');
    }
  } while (performance.now() < end);
}

async function checkAll(cluster: DevCluster, ledger: Ledgerline, loads: readonly Load[], readers: readonly Reader[]): Promise<void> {
  await ready(cluster, { everyNode: true });
  // A partition is briefly leaderless during a leadership transfer.
  await until('every partition has the intended members', async () => (await ledger.members()).stragglers.length === 0, READY_MS);
  const { intended, members } = await ledger.members();
  const ids = cluster.ids().sort();
  assert.deepEqual({ intended, members: members.map(({ id }) => id) }, { intended: { voters: ids, learners: [] }, members: ids });
  await checkHealthy(cluster, ledger);
  for (const [at, load] of loads.entries()) {
    const { partition } = load;
    await readers[at]?.finish(load, await ledger.committedOffset({ partition }));
    await checkKeptLogs(cluster, load, ledger);
    await checkStates(cluster, ledger, load);
    await checkNamedKeys(ledger, load);
  }
}

async function play(context: TestContext, cluster: DevCluster, exits: Exits, variant: Variant): Promise<void> {
  const random = new Random(SEED).fork(variant.isCompacted ? 'snapshots' : 'everything');
  const first = cluster.ids();
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  const partitions = Array.from({ length: PARTITIONS }, (_, at) => at + 1);
  const loads = partitions.map((partition) => new Load(ledger, { ...variant.load, partition }));
  const readers = partitions.map((partition) => new Reader(ledger, partition));
  if (variant.isCompacted) await dropBeginning(ledger, loads);
  for (const load of loads) {
    await load.more(10);
    load.takeGapMs();
  }
  const killer = new Killer(cluster, random.fork('kills'), { pauseMs: KILL_PAUSE_MS, killsMax: KILLS_MAX });
  const operator = new Operator({ cluster, exits, killer, random: random.fork('operator'), say: (words) => context.diagnostic(words) });
  await goRound(cluster, operator, random.fork('order')).finally(() => killer.stop());
  for (const load of loads) await load.more(10);
  for (const load of loads) await load.stop();

  assert.deepEqual(
    cluster.ids().filter((id) => first.includes(id)),
    [],
    'all are replaced',
  );
  await checkAll(cluster, ledger, loads, readers);
  assert.ok(killer.kills > 0, 'nodes were killed');
  exits.check(operator.replaced);
  // The installation may not be logged: a node that is killed right after resetting its log to the snapshot restarts
  // from there.
  for (const node of variant.isCompacted ? operator.joined : [])
    assert.ok((await countLogged(cluster, node, 'fetching a snapshot')) > 0, `${node} was given a snapshot`);
  context.diagnostic(`${operator.replaced.length} replaced, ${operator.repeats} commands made again, ${killer.kills} kills`);
  for (const load of loads)
    context.diagnostic(
      `partition ${load.partition}: ${load.summary()}; longest time without an acknowledgement ${Math.round(load.takeGapMs())} ms`,
    );
}

const VARIANTS = { 'snapshots replace the log': SNAPSHOTS, ...(SECONDS > 0 ? { 'the whole log is kept': EVERYTHING } : {}) };

for (const [name, variant] of Object.entries(VARIANTS)) {
  test(`where ${name}, no acknowledged transaction is lost or duplicated while all ${NODES} nodes are replaced under load and kill -9`, async (context) => {
    context.diagnostic(`seed ${SEED}`);
    const exits = new Exits();
    const cluster = await startCluster(context, {
      nodes: NODES,
      partitions: PARTITIONS,
      storage: variant.storage,
      onUnexpectedExit: exits.onUnexpectedExit,
    });
    await keptOnFailure(context, cluster, () => play(context, cluster, exits, variant));
  });
}
