// Benchmarks the HTTP clients of one language: `node build/test/bench/clients.js python|go|java [rate|memory]`.
import type { Language } from '../processes/clients/language.ts';
import { measureMemory, measureRate, startBenchmarkLedger, type Workload } from '../processes/clients/measure.ts';
import { install } from '../processes/clients/run.ts';
import { Cleanups } from '../support/processes.ts';
import { figure, markdownTable } from './markdown-table.ts';

/** The JVM optimizes a method only after 5,000 calls or more. */
const WORKLOADS: readonly Workload[] = [
  { size: 1, calls: 50, warmUpRounds: 150, rounds: 51 },
  { size: 1_000, calls: 1, warmUpRounds: 50, rounds: 51 },
];
const LENGTHS = [100_000, 1_000_000];

const [name = '', only] = process.argv.slice(2);
if (!['python', 'go', 'java'].includes(name) || ![undefined, 'rate', 'memory'].includes(only))
  throw new Error('usage: clients.js python|go|java [rate|memory]');
const { language }: { readonly language: Language } = await import(`../processes/clients/${name}/language.js`);
if (language.skip) throw new Error(`the benchmark ${language.skip}`);

const cleanups = new Cleanups();
try {
  const project = await install(cleanups, language);
  if (only !== 'memory') {
    const url = await startBenchmarkLedger(cleanups);
    const rows = [['Client', 'Batch size', 'Transfers/s', 'Bare loop', 'Ratio']];
    for (const client of language.clients) {
      const command = await project.benchmark(client);
      for (const workload of WORKLOADS) {
        const rates = await measureRate(cleanups, command, url, workload);
        rows.push([client, `${workload.size}`, ...[rates.client, rates.bare, rates.ratio].map(figure)]);
      }
    }
    process.stdout.write(`${markdownTable(rows)}\n\n`);
  }
  if (only !== 'rate') {
    const rows = [['Client', ...LENGTHS.map((length) => `Peak MiB, ${figure(length)} lines`)]];
    for (const client of language.clients)
      rows.push([client, ...(await measureMemory(cleanups, await project.benchmark(client), LENGTHS)).map(figure)]);
    process.stdout.write(`${markdownTable(rows)}\n`);
  }
} finally {
  await cleanups.run();
}
