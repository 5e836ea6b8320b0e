// The choice of links and the proofs of the network faults. A fault whose control does nothing must report no effect.
// The clock of a history is advanced at each reading, so that the limits of the proofs expire at once.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { CLOCK_SKEW } from '../../../../cmd/chaos/faults/clock-fault.ts';
import type { FaultContext, NodeView } from '../../../../cmd/chaos/faults/fault.ts';
import { NETWORK_FAULTS } from '../../../../cmd/chaos/faults/network-faults.ts';
import type { Call } from '../../../../cmd/chaos/record/calls.ts';
import type { Link, Target } from '../../../../cmd/chaos/targets/target.ts';
import { Random } from '../../../../cmd/shared/random.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';

const FAULTS = [...NETWORK_FAULTS, CLOCK_SKEW];
/** With this seed, a fault that has one victim chooses the leader. */
const LEADER_SEED = 1;

function accelerate(t: TestContext): void {
  let elapsedMs = 0;
  t.mock.method(performance, 'now', () => {
    elapsedMs += 20_000;
    return elapsedMs;
  });
}

interface Scene {
  readonly nodes?: number;
  readonly seed?: number;
  /** The traffic that every rule reports. */
  readonly bytes?: number;
  readonly calls?: readonly Call[];
  /** The nodes that another fault has stopped. */
  readonly down?: readonly string[];
}

/** Injects a fault into a cluster that n1 leads, and that makes progress whatever the fault does. */
async function inject(name: string, { nodes = 3, seed = 1, bytes = 0, calls = [], down = [] }: Scene = {}) {
  const ids = Array.from({ length: nodes }, (_, at) => `n${at + 1}`);
  const links: Link[] = [];
  const active = new Set<unknown>();
  let applied = 0;
  let victims: readonly string[] = [];
  const roleOf = (id: string) => (down.includes(id) ? 'unreachable' : id === 'n1' ? 'leader' : 'follower');
  const viewOf = (id: string): NodeView => ({ id, role: roleOf(id), term: 1, applied: applied++ });
  const controls: Target['controls'] = {
    isolation: { isolate: async (node) => void active.add(node), rejoin: async (node) => void active.delete(node) },
    clocks: { setSkew: async (node, skewMs) => void (skewMs === 0 ? active.delete(node) : active.add(node)) },
    network: {
      apply(affected, effect) {
        links.push(...affected);
        active.add(effect);
        return { affected: () => ({ bytes, connections: 1 }), remove: () => void active.delete(effect) };
      },
      reset: () => 0,
    },
  };
  const context: FaultContext = {
    target: { controls, nodes: (): readonly string[] => ids } as Target,
    monitor: { nodes: () => ids.map(viewOf), probe: async (id) => viewOf(id), leader: async () => 'n1', recovered: async () => undefined },
    ledger: { status: async () => ({}) } as Ledgerline,
    services: undefined,
    random: new Random(seed),
    holdMs: 0,
    signal: new AbortController().signal,
    begin: (fault) => {
      victims = fault.victims;
    },
    end: () => undefined,
    onCall: (listener) => calls.forEach(listener),
  };
  const fault = defined(
    FAULTS.find((one) => one.name === name),
    name,
  );
  const outcome = await fault.inject(context);
  assert.equal(active.size, 0, `${name} healed its fault`);
  return { ...outcome, ids, links, victims };
}

test('no fault claims an effect on a cluster that it did not affect', async (t) => {
  accelerate(t);
  const outcomes = await Promise.all(FAULTS.map(async ({ name }) => [name, (await inject(name)).tookEffect]));
  assert.deepEqual(
    outcomes,
    FAULTS.map(({ name }) => [name, false]),
  );
});

test('a partition isolates either the leader or the largest minority of followers', async (t) => {
  accelerate(t);
  const runs = await Promise.all([1, 2, 3, 4, 5, 6, 7, 8].map((seed) => inject('partition', { nodes: 5, seed })));
  const shapes = runs.map(({ victims }) => `${victims.length} ${victims.includes('n1') ? 'with' : 'without'} the leader`);
  assert.deepEqual(new Set(shapes), new Set(['1 with the leader', '2 without the leader']));
});

for (const nodes of [3, 5]) {
  test(`a partial partition of ${nodes} nodes has one bridge between two equal groups`, async (t) => {
    accelerate(t);
    const { ids, links, tookEffect } = await inject('partition-partial', { nodes, bytes: 1 });
    const cuts = ids.map((id) => links.filter(({ from }) => from === id).length);
    assert.notEqual(cuts[0], 0, 'the leader is not the bridge');
    assert.deepEqual([tookEffect, cuts.sort()], [true, [0, ...Array(nodes - 1).fill((nodes - 1) / 2)]]);
  });
}

test('resets remove the quorum only if the other running nodes are no majority', async (t) => {
  accelerate(t);
  const { victims } = await inject('reset', { seed: LEADER_SEED });
  assert.deepEqual(victims, ['n1']);
  const cases: readonly (readonly [Scene, boolean])[] = [
    [{ nodes: 3, down: [] }, false],
    [{ nodes: 3, down: ['n1'] }, false],
    [{ nodes: 3, down: ['n2'] }, true],
    [{ nodes: 5, down: ['n2'] }, false],
    [{ nodes: 5, down: ['n1', 'n2'] }, false],
    [{ nodes: 5, down: ['n2', 'n3'] }, true],
  ];
  for (const [scene, expected] of cases)
    assert.equal((await inject('reset', { ...scene, seed: LEADER_SEED })).removesQuorum, expected, JSON.stringify(scene));
});

test('lost acknowledgements are proven only by a write that never got its first receipt', async (t) => {
  accelerate(t);
  const first = { op: 'submit', id: '1', client: 'c1', key: 'k', start: 0, end: 1, outcome: 'ok', offset: 7 } as const;
  const duplicate = { ...first, id: '2', duplicate: true };
  const unknown = { ...first, outcome: 'unknown', offset: undefined } as const;
  const afterwards = { ...duplicate, start: Number.MAX_SAFE_INTEGER };
  const histories = [[duplicate], [unknown], [first], [first, duplicate], [afterwards]];
  const proven: unknown[] = [];
  for (const calls of histories) proven.push((await inject('lost-acks', { bytes: 1, calls })).tookEffect);
  assert.deepEqual(proven, [true, true, false, false, false]);
});
