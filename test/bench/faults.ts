// The longest pause of writers and readers while one node is sick, for each scenario of sick-node-scenarios.ts.
import { join } from 'node:path';
import { canMountVolumes } from '../../cmd/chaos/targets/volumes.ts';
import { ACTIVITIES } from '../support/sick-node-clients.ts';
import { runScenario, SCENARIOS } from '../support/sick-node-scenarios.ts';
import type { Findings } from './findings.ts';
import { markdownTable } from './markdown-table.ts';

const seconds = (ms = Number.NaN): string => (ms / 1000).toFixed(1);

export async function faults(directory: string, findings: Findings): Promise<void> {
  console.log('longest pause in seconds, with this SDK and, in parentheses, that of the last release');
  const rows = [['fault', ...ACTIVITIES, 'new leader after']];
  for (const [at, scenario] of SCENARIOS.entries()) {
    const { name, withVolumes } = scenario;
    if (withVolumes === true && !canMountVolumes()) {
      console.log(`${name}: skipped, because it needs root on Linux`);
      continue;
    }
    const { pausesMs, electionsMs } = await runScenario(scenario, join(directory, String(at)));
    for (const [sdk, pauses] of Object.entries(pausesMs))
      for (const [activity, ms] of pauses) findings.add(`${name}: longest pause of ${activity}, ${sdk} SDK`, ms, 'ms');
    const cells = ACTIVITIES.map((activity) => `${seconds(pausesMs.current.get(activity))} (${seconds(pausesMs.released.get(activity))})`);
    const row = [name, ...cells, electionsMs.map((ms) => seconds(ms)).join(', ') || '-'];
    console.log(`  ${row.join('  ')}`);
    rows.push(row);
  }
  console.log(markdownTable(rows));
}
