// Three archivers race on one archive under seeded faults. An observer checks every object as it is created, and after
// every step that retention and the 10 s bound hold. ARCHIVE_SEEDS=200 runs more histories.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Random } from '../../../../../cmd/shared/random.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { assertSameEntries } from '../../../../support/log-fixture.ts';
import { type Fault, type Request, World, type WorldNode } from './archiver-world.ts';

const SEEDS = Number(process.env.ARCHIVE_SEEDS ?? 2);
const LAG_MS_MAX = 10_000;
const TURN_MS = 250;
/** Each phase is longer than the bound, so that only a working fallback can meet it. */
const PHASE_MS = 12_000;
const PHASES = ['failovers', 'leader-cut-off', 'lost-responses', 'hung-request', 'split-brain', 'outage'] as const;

type Phase = (typeof PHASES)[number];

class Observer {
  /** The last entry in the archive, and the number of its chunk. */
  index = 0;
  chunks = 0;
  snapshots = 0;
  readonly #world: World;
  readonly #created: string[] = [];

  constructor(world: World) {
    this.#world = world;
    world.onCreated = async (name) => void this.#created.push(name);
  }

  async check(): Promise<void> {
    for (const name of this.#created.splice(0)) {
      const [, digits, kind] = /(\d+)\.(chunk|snapshot)$/.exec(name) ?? [];
      if (kind === 'chunk') await this.#checkChunk(Number(digits));
      if (kind !== 'snapshot') continue;
      assert.ok(Number(digits) <= this.index, 'a snapshot follows its chunk');
      this.snapshots++;
    }
    for (const node of this.#world.nodes) assert.ok(node.verifiedIndex <= this.index, 'verifiedIndex is within the archive');
  }

  async #checkChunk(number: number): Promise<void> {
    assert.equal(number, ++this.chunks, 'chunk numbers are consecutive');
    const { entries } = defined(await (await this.#world.archived()).chunk(number), 'the created chunk');
    assertSameEntries(entries, this.#world.log.slice(this.index, this.index + entries.length));
    this.index += entries.length;
  }
}

/** Sets up the faults of a phase. Two nodes can always reach the store, except in an outage. */
async function enter(phase: Phase, world: World, random: Random): Promise<void> {
  for (const node of world.nodes) if (node.archiver === undefined) world.start(node);
  const leader = anyNode(world, random);
  world.leader = leader;
  for (const node of world.nodes) node.lag = random.integer(0, 2);
  const isChunk = ({ kind, name }: Request): boolean => kind === 'create' && name.endsWith('.chunk');
  const hung = new Set<WorldNode>();
  const faults: Record<Phase, (request: Request) => Fault> = {
    failovers: () => random.integer(0, 100),
    'leader-cut-off': ({ node }) => (node === leader ? 'refused' : undefined),
    'lost-responses': (request) => (isChunk(request) && random.chance(0.6) ? 'lost' : undefined),
    'hung-request': (request) => (isChunk(request) && !hung.has(request.node) && hung.add(request.node) ? 'hung' : undefined),
    // The leader's uploads are so slow that they race with those of the followers.
    'split-brain': (request) => (isChunk(request) && request.node === leader ? random.integer(2_000, 5_000) : undefined),
    outage: () => (random.chance(0.8) ? 'refused' : 'lost'),
  };
  world.fault = faults[phase];
}

function anyNode(world: World, random: Random): WorldNode {
  return defined(world.nodes[random.integer(0, 2)], 'a node');
}

async function failOver(world: World, random: Random): Promise<void> {
  const { leader } = world;
  for (const node of world.nodes) if (node.archiver === undefined) world.start(node);
  world.leader = leader === undefined ? anyNode(world, random) : undefined;
  if (leader === undefined) world.commit(0);
  else await world.crash(leader);
}

async function simulate(t: TestContext, seed: number): Promise<void> {
  const random = new Random(seed);
  const world = await World.open(t);
  const observer = new Observer(world);
  const committedAt: number[] = [];
  const phases = PHASES.map((phase) => ({ phase, order: random.next() })).sort((left, right) => left.order - right.order);
  /** The bound counts from the end of an outage. */
  let storeUpAt = 0;
  for (const { phase } of phases) {
    await enter(phase, world, random);
    for (let passed = 0; passed < PHASE_MS; passed += TURN_MS) {
      if (phase === 'failovers' && random.chance(0.1)) await failOver(world, random);
      if (world.leader !== undefined && random.chance(0.8)) committedAt[world.commit(random.integer(1, 60)).index] = world.time.now;
      if (world.leader !== undefined && random.chance(0.04)) await world.snapshot();
      await world.pass(TURN_MS);
      await observer.check();
      for (const node of world.nodes) if (random.chance(0.2)) node.firstIndex = Math.max(node.firstIndex, node.verifiedIndex + 1);
      if (phase === 'outage') storeUpAt = world.time.now;
      // Until a leader is elected, no node can upload an entry that only the crashed leader knew to be committed.
      const known = Math.max(...world.nodes.map(({ archiver, appliedIndex }) => (archiver === undefined ? 0 : appliedIndex)));
      if (world.leader === undefined) committedAt.fill(world.time.now, known + 1);
      const oldestAt = committedAt.slice(observer.index + 1).find((at) => at !== undefined) ?? world.time.now;
      assert.ok(world.time.now - Math.max(oldestAt, storeUpAt) <= LAG_MS_MAX, `seed ${seed}, ${phase}: the archive is 10 s behind`);
    }
  }
  await enter('failovers', world, random);
  for (const node of world.nodes) node.lag = 0;
  const { index } = await world.snapshot();
  await world.pass(45_000);
  await observer.check();
  assert.equal(observer.index, index);
  assert.ok(observer.snapshots > 0);
  for (const node of world.nodes) {
    assert.deepEqual([node.verifiedIndex, node.status.lagMs, node.status.failure], [index, 0, undefined], `seed ${seed}`);
    const codes = node.events.flatMap((event) => (event.kind === 'failed' && event.error.code !== 'STORE' ? [event.error.message] : []));
    assert.deepEqual(codes, [], `seed ${seed}: no fault needs an operator`);
  }
}

test('racing archivers keep the invariants and the 10 s bound', async (t) => {
  for (let seed = 1; seed <= SEEDS; seed++) await simulate(t, seed);
});
