// Every script in scripts/ reproduces a bug. For a fixed bug, the history must now pass. For a planted bug, it must
// fail with the bug and pass without it.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { hashText } from '../../cmd/shared/random.ts';
import { caughtBy } from '../planted-bugs/bank.ts';
import { isCaught, withBuggySimulator } from '../planted-bugs/plant.ts';
import { parseScript, readScript, type Script, scriptText } from './script.ts';
import { SeedProcess } from './seed-process.ts';
import { seedsWith } from './traits.ts';

const BUILD = fileURLToPath(new URL('../../', import.meta.url));
const SCRIPTS = fileURLToPath(new URL('../../../test/simulation/scripts/', import.meta.url));
/**
 * A change to the simulator also changes what a script does, so a script is tried with this many seeds before its bug
 * counts as missed.
 */
const SEEDS = 100;
const RECORDED = seedsWith(['kill', 'archive', 'key-transfers', 'no-accounts']).next().value;

/** One process for each set of limits. Histories run sequentially. */
const simulators = new Map<Script['limits'], SeedProcess>();

after(() => {
  for (const simulator of simulators.values()) simulator.close();
});

function simulatorWith(limits: Script['limits']): SeedProcess {
  const simulator = simulators.get(limits) ?? new SeedProcess({ root: BUILD, invariants: 'all', limits });
  simulators.set(limits, simulator);
  return simulator;
}

for (const file of readdirSync(SCRIPTS).filter((name) => name.endsWith('.json'))) {
  const script = readScript(`${SCRIPTS}${file}`);
  test(`${file} passes: ${script.story}`, async () => {
    assert.equal((await simulatorWith(script.limits).run({ script, isTraced: false })).violation, undefined);
  });
  if (script.bug !== undefined) test(`${file} fails with ${script.bug} planted`, () => breaks(script));
}

async function breaks(script: Script): Promise<void> {
  const bug = caughtBy('simulator').find(({ name }) => name === script.bug);
  assert.ok(bug !== undefined, `${script.bug} is not a planted bug of the simulator`);
  const run = async (simulator: SeedProcess) => {
    let isBroken = false;
    for (let variant = 0; variant < SEEDS && !isBroken; variant++) {
      const seed = variant === 0 ? script.seed : hashText(`${script.seed} ${variant}`);
      isBroken = isCaught(bug, await simulator.run({ script: { ...script, seed }, isTraced: false }));
    }
    assert.ok(isBroken, `none of ${SEEDS} seeds exposes the bug`);
  };
  await withBuggySimulator(bug, run, script.limits);
}

test('a replayed history equals the recorded one', async () => {
  const simulator = simulatorWith('usual');
  const recorded = await simulator.run(RECORDED);
  const { plan, actions = [], faultsMs = 0 } = recorded;
  assert.ok(plan !== undefined && actions.length > 0);
  const rest = { story: '', limits: 'usual', beyond: false, bug: undefined, violation: 'vote', steps: [] } as const;
  const script = parseScript(scriptText({ ...rest, seed: RECORDED, faultsMs, plan, actions }));
  assert.equal((await simulator.run({ script, isTraced: false })).digest, recorded.digest);
  const shorter = { ...script, actions: [] };
  assert.notEqual(
    (await simulator.run({ script: shorter, isTraced: false })).digest,
    recorded.digest,
    'the history differs without its actions',
  );
});
