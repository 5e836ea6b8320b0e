// `make bench-growth ONLY=age PART=node`: what ten times the keys cost one node, in the last release and in this
// build, in alternating rounds. A wrong balance or search result makes it exit with 1. A missed goal does not.
import { join } from 'node:path';
import { RunKeyIndex } from '../../../log/keys/run-key-index.ts';
import { addLevels, createRuns } from '../../support/aged-runs.ts';
import { type CleanupScope, MAIN } from '../../support/processes.ts';
import { LAST_RELEASE, LAST_VERSION, type Released, releasedVersion } from '../../support/released.ts';
import { figure, markdownTable } from '../markdown-table.ts';
import { median, whole } from '../measure.ts';
import { AgedNode, IN_FLIGHT } from './age-node.ts';
import { releasedIndex, scanCost } from './age-scan.ts';

const RESTARTS_MAX = 3;

export interface AgePlan {
  /** The size of the large index. The small one has a tenth. */
  readonly records: number;
  readonly scanRuns: readonly [few: number, many: number];
  readonly scanRecords: number;
  readonly rounds: number;
  readonly seconds: number;
}

export async function measureAge(scope: CleanupScope, directory: string, plan: AgePlan): Promise<string> {
  const released = await releasedVersion(LAST_RELEASE);
  const [small, large] = [Math.ceil(plan.records / 10), plan.records];
  // Summaries take 0.75 bytes for each record, so this is a third of what the small index needs.
  const budgetKiB = Math.ceil(small / 4 / 1024);
  const create = async (version: 'old' | 'new', records: number): Promise<AgedNode> => {
    console.error(`writing ${whole(records)} records for the ${version} version`);
    const program = version === 'old' ? released.main : MAIN;
    const node = await AgedNode.create(scope, { directory: join(directory, `${version}-${records}`), program });
    await addLevels(node.runsPath, records);
    await node.setKeyMemory(budgetKiB);
    return node;
  };
  const nodes = [await create('old', small), await create('old', large), await create('new', small), await create('new', large)] as const;
  console.error('restarts and searches');
  const restarts = await alternate(nodes, Math.min(RESTARTS_MAX, plan.rounds), (node) => node.restartRound());
  const rates = await measureRates([nodes[1], nodes[3]], plan);
  const growth = markdownTable([
    ['', `${LAST_VERSION}, small`, 'large', 'ratio', 'this build, small', 'large', 'ratio', 'goal', 'met'],
    growthRow('resident memory, MiB', restarts('residentMiB'), 1.2),
    growthRow('CPU time of a restart, s', restarts('cpuSeconds'), 1.5),
    growthRow('blocks that a tag search reads', restarts('searchBlocks'), 1.5),
    growthRow(`scan of ${plan.scanRuns.map(whole).join(' and ')} runs, µs a record`, await measureScans(released, directory, plan), 3),
  ]);
  return `Indexes of ${whole(small)} and ${whole(large)} records, with a budget of ${whole(budgetKiB)} KiB.\n\n${growth}\n\n${rates}`;
}

async function measureRates(nodes: readonly [old: AgedNode, current: AgedNode], { records, rounds, seconds }: AgePlan): Promise<string> {
  const measure = async <Field extends string>(run: (node: AgedNode) => Promise<Record<Field, number>>) => {
    for (const node of nodes) await node.start();
    // Warm up the compiler.
    await alternate(nodes, 1, run);
    const medians = await alternate(nodes, rounds, run);
    for (const node of nodes) await node.stop();
    return (field: Field) => {
      const [old, current] = medians(field) as [number, number];
      return { current, ratio: current / old, cells: [old, current, current / old].map(figure) };
    };
  };
  console.error('payments beyond the budget');
  const cold = await measure((node) => node.coldRound(seconds));
  console.error('batches within the budget');
  for (const node of nodes) await node.setKeyMemory(Math.ceil(records / 1024) + 1024 ** 2);
  const batches = await measure((node) => node.batchRound(seconds));
  const coldVerdict = cold('diskBlocks').current >= 1 ? verdict(cold('perSecond').current >= 1000) : 'unknown: warm cache';
  return markdownTable([
    ['with the large index', LAST_VERSION, 'this build', 'ratio', 'goal', 'met'],
    ['batches within the budget, payments/s', ...batches('perSecond').cells, 'ratio >= 0.95', verdict(batches('perSecond').ratio >= 0.95)],
    ['CPU time of the node for each, µs', ...batches('cpuMicroseconds').cells],
    [`beyond it, cold cache, ${IN_FLIGHT} in flight, payments/s`, ...cold('perSecond').cells, '>= 1,000', coldVerdict],
    ['blocks from the disk for each', ...cold('diskBlocks').cells.slice(0, 2)],
  ]);
}

async function measureScans(released: Released, directory: string, { scanRuns, scanRecords }: AgePlan): Promise<number[]> {
  console.error('scans');
  const pathOf = (runs: number): string => join(directory, `scan-${runs}`);
  for (const runs of scanRuns) await createRuns(pathOf(runs), { runs, records: scanRecords });
  const costs: number[] = [];
  for (const indexClass of [await releasedIndex(released), RunKeyIndex]) {
    // Warm up the compiler.
    await scanCost(indexClass, pathOf(scanRuns[0]));
    for (const runs of scanRuns) costs.push(await scanCost(indexClass, pathOf(runs)));
  }
  return costs;
}

/** Returns a function that gives each node's median of a field. */
async function alternate<Field extends string>(
  nodes: readonly AgedNode[],
  rounds: number,
  run: (node: AgedNode) => Promise<Record<Field, number>>,
): Promise<(field: Field) => number[]> {
  const all = nodes.map((node) => ({ node, results: [] as Record<Field, number>[] }));
  for (let round = 0; round < rounds; round++) for (const { node, results } of all) results.push(await run(node));
  return (field) => all.map(({ results }) => median(results.map((result) => result[field])));
}

function growthRow(title: string, values: number[], ratioMax: number): string[] {
  const [oldSmall, oldLarge, small, large] = values as [number, number, number, number];
  const figures = [oldSmall, oldLarge, oldLarge / oldSmall, small, large, large / small].map(figure);
  return [title, ...figures, `<= ${ratioMax}`, verdict(large / small <= ratioMax)];
}

export function verdict(isMet: boolean): string {
  return isMet ? 'yes' : 'no';
}
