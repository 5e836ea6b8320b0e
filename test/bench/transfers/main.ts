// `make bench-transfers`: measures a steady rate, the peak rates of Ledgerline, PostgreSQL and TigerBeetle, the cost
// of instrumentation, credentials, partitions and scoped tails, and the size of the log. A wrong balance or a failed
// call makes it exit with 1.
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { Cleanups } from '../../support/processes.ts';
import { Findings } from '../findings.ts';
import { figure, markdownTable } from '../markdown-table.ts';
import { median, whole } from '../measure.ts';
import { type Ratio, ratioOf } from '../ratios.ts';
import { machineText } from '../server-usage.ts';
import type { Timing } from '../steady-state.ts';
import type { Driver, Load, Round } from './driver.ts';
import { isInstrument } from './instrumented.ts';
import { measureLogBytes } from './log-bytes.ts';
import { type RateRow, ROWS, type Run, SIZING_ROWS, selectRows, withShortLists } from './rows.ts';
import { measureScopedTails } from './scoped-tails.ts';
import { measureSteady } from './steady.ts';
import { Systems } from './systems.ts';

const FLAG = { type: 'boolean', default: false } as const;
const { values } = parseArgs({ options: { short: FLAG, quick: FLAG, only: { type: 'string' }, json: { type: 'string' } } });

interface Plan extends Timing {
  readonly rounds: number;
  /** For each system, divided among its loads. V8 needs about 7 s to optimize a gateway. */
  readonly warmUpSeconds: number;
}

const SHORT: Plan = { rounds: 1, leadInSeconds: 0.1, seconds: 0.2, warmUpSeconds: 0.1 };
const PEAKS: Plan = { rounds: 3, leadInSeconds: 0.4, seconds: values.quick ? 1 : 2, warmUpSeconds: values.quick ? 4 : 10 };
const FEATURES: Plan = { rounds: 7, leadInSeconds: 0.25, seconds: 1, warmUpSeconds: 7 };
/** With one call at a time, the code that runs once for each entry needs this many calls to be optimized. */
const WARM_UP_CALLS = values.short ? 10 : 10_000;

/** One load on one system. Rows that are compared with the same baseline share its cell. */
class Cell {
  readonly driver: Driver;
  readonly load: Load;
  readonly rounds: Round[] = [];
  /** Includes the warm-up. */
  failed = 0;

  constructor(driver: Driver, load: Load) {
    this.driver = driver;
    this.load = load;
  }

  median(field: keyof Round): number {
    return median(this.rounds.map((round) => round[field]));
  }
}

interface Comparison {
  readonly row: RateRow;
  readonly own: Cell;
  readonly baseline: Cell;
}

/** Each round covers all cells, so that a growing ledger and a busy machine affect all of them alike. */
async function measure(cells: readonly Cell[], plan: Plan): Promise<void> {
  console.error('warming up');
  for (const cell of cells) {
    if (cell.load.inFlight === 1) await cell.driver.warmUp(cell.load, WARM_UP_CALLS);
    const seconds = plan.warmUpSeconds / cells.filter(({ driver }) => driver === cell.driver).length;
    cell.failed += (await cell.driver.round(cell.load, { leadInSeconds: 0, seconds }, 0)).failed;
  }
  for (let round = 1; round <= plan.rounds; round++) {
    console.error(`round ${round} of ${plan.rounds}`);
    for (const cell of round % 2 === 0 ? cells.toReversed() : cells) {
      const result = await cell.driver.round(cell.load, plan, round);
      cell.rounds.push(result);
      cell.failed += result.failed;
    }
  }
}

function inFlightText({ inFlight, listLength }: Load): string {
  return listLength === undefined ? whole(inFlight) : `${inFlight} x ${whole(listLength)}`;
}

function peaksTable(comparisons: readonly Comparison[]): string {
  const rows = comparisons.map(({ row, own, baseline }) => [
    row.title,
    inFlightText(own.load),
    ...[own, baseline].map((cell) => whole(cell.median('perSecond'))),
    ...(['p99Ms', 'serversMicroseconds', 'clientMicroseconds'] as const).map((field) => figure(own.median(field))),
  ]);
  return markdownTable([['workload', 'in flight', 'Ledgerline', 'PostgreSQL', 'p99, ms', 'servers, µs', 'client, µs'], ...rows]);
}

function rateRatio({ own, baseline }: Comparison): Ratio {
  const ratesOf = ({ rounds }: Cell) => rounds.map(({ perSecond }) => perSecond);
  return ratioOf({ own: ratesOf(own), other: ratesOf(baseline) });
}

function featuresTable(comparisons: readonly Comparison[]): string {
  const rows = comparisons.map((comparison) => {
    const { row, own, baseline } = comparison;
    const ratio = rateRatio(comparison);
    const both = (field: keyof Round): string => `${figure(own.median(field))} / ${figure(baseline.median(field))}`;
    return [row.title, inFlightText(own.load), figure(ratio.median), ratio.range, both('serversMicroseconds'), both('clientMicroseconds')];
  });
  return markdownTable([['with / without', 'in flight', 'rate', 'single rounds', 'servers, µs', 'client, µs'], ...rows]);
}

function tigerBeetleTable(comparisons: readonly Comparison[]): string {
  const rows = comparisons.map((comparison) => {
    const cells = [comparison.own, comparison.baseline];
    const ratio = rateRatio(comparison);
    const cpu = cells.map((cell) => figure(cell.median('serversMicroseconds'))).join(' / ');
    return [comparison.row.title, ...cells.map((cell) => whole(cell.median('perSecond'))), figure(ratio.median), ratio.range, cpu];
  });
  return markdownTable([["TigerBeetle's ids", 'Ledgerline', 'TigerBeetle', 'ratio', 'single rounds', 'servers, µs'], ...rows]);
}

function addFindings(findings: Findings, cells: readonly Cell[]): void {
  for (const cell of cells) {
    const what = `${cell.driver.system.name}: ${cell.load.workload}, ${inFlightText(cell.load)} in flight${cell.load.receipts === false ? ', without receipts' : ''}`;
    findings.add(what, cell.median('perSecond'), 'transfers/s');
    findings.add(`${what}: p99`, cell.median('p99Ms'), 'ms');
    findings.add(`${what}: server CPU`, cell.median('serversMicroseconds'), 'µs');
    findings.add(`${what}: client CPU`, cell.median('clientMicroseconds'), 'µs');
    findings.add(`${what}: failed`, cell.failed, 'calls');
  }
}

/** Measures the runs, adds them to `findings`, and returns the cell of each. Equal runs share a cell. */
async function measureRuns(cleanups: Cleanups, runs: readonly Run[], findings: Findings, fullPlan: Plan): Promise<Cell[]> {
  const plan = values.short ? SHORT : fullPlan;
  console.log(`Medians of ${plan.rounds} rounds of ${plan.seconds} s`);
  const systems = new Systems(cleanups);
  const cells: Cell[] = [];
  for (const { system, load: fullLoad } of runs) {
    const load = values.short ? withShortLists(fullLoad) : fullLoad;
    const driver = await systems.driver(system);
    cells.push(cells.find((cell) => cell.driver === driver && isDeepStrictEqual(cell.load, load)) ?? new Cell(driver, load));
  }
  const distinct = [...new Set(cells)];
  await measure(distinct, plan);
  addFindings(findings, distinct);
  // Idle servers would take CPU time from the next measurement.
  await cleanups.run();
  console.error(`measured at ${whole(process.uptime())} s`);
  return cells;
}

function failedCalls(cells: readonly Cell[]): number {
  return [...new Set(cells)].reduce((sum, { failed }) => sum + failed, 0);
}

/** Measures the rows and their baselines on new servers. */
async function compare(cleanups: Cleanups, rows: readonly RateRow[], findings: Findings, plan: Plan): Promise<Comparison[]> {
  if (rows.length === 0) return [];
  const runs = rows.flatMap((row) => [row, row.baseline]);
  const cells = await measureRuns(cleanups, runs, findings, plan);
  return rows.map((row, at) => ({ row, own: cells[2 * at] as Cell, baseline: cells[2 * at + 1] as Cell }));
}

/** Prints the rows without their baselines, and returns the number of failed calls. */
async function measureAlone(cleanups: Cleanups, rows: readonly RateRow[], findings: Findings): Promise<number> {
  const cells = await measureRuns(cleanups, rows, findings, PEAKS);
  const fields = ['perSecond', 'p99Ms', 'serversMicroseconds', 'busiestMicroseconds', 'clientMicroseconds'] as const;
  const lines = rows.map(({ name }, at) => [name, ...fields.map((field) => figure((cells[at] as Cell).median(field)))]);
  console.log(`\n${markdownTable([['row', 'a second', 'p99, ms', 'server CPU, µs', 'busiest server, µs', 'client CPU, µs'], ...lines])}\n`);
  return failedCalls(cells);
}

const selected = selectRows(ROWS, values.only?.replace(/\bsizing\b/, SIZING_ROWS));
const rateRows = selected.filter((row) => row.kind === 'rate');
const postgresRows = rateRows.filter(({ baseline }) => baseline.system === 'postgres');
/** Without the server, these rows run only if they are named, and then fail with the reason. */
const tigerBeetleRows = rateRows.filter(({ name }) => name.startsWith('tigerbeetle') && (process.env.TIGERBEETLE_BIN || values.only));
const steadyRows = selected.filter((row) => row.kind === 'steady');
/** Each group gets new servers. Instrumentation is last, because it changes how V8 compiles the SDK. */
const featureGroups = [
  { rows: rateRows.filter(({ system, baseline }) => system === 'http' && baseline.system === 'http'), plan: FEATURES },
  // The cost of a JWT is smaller than the variation of seven rounds.
  { rows: rateRows.filter(({ system }) => system === 'jwt' || system === 'audited'), plan: { ...FEATURES, rounds: 21 } },
  { rows: rateRows.filter(({ system }) => system === 'scoped'), plan: { ...FEATURES, warmUpSeconds: 3 } },
  { rows: rateRows.filter(({ system }) => system === 'partitions'), plan: FEATURES },
  { rows: rateRows.filter(({ system }) => isInstrument(system)), plan: { ...FEATURES, warmUpSeconds: 1.5 } },
];
const tailRows = selected.filter((row) => row.kind === 'tails');
// The servers exit with this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const cleanups = new Cleanups();
try {
  console.log(machineText());
  const findings = new Findings();
  let failed = 0;
  if (steadyRows.length > 0)
    failed += await measureSteady(cleanups, steadyRows, { isShort: values.short, warmUpCalls: WARM_UP_CALLS, findings });
  await cleanups.run();
  if (postgresRows.length > 0 && values.quick) failed += await measureAlone(cleanups, postgresRows, findings);
  const peaks = values.quick ? [] : await compare(cleanups, postgresRows, findings, PEAKS);
  if (peaks.length > 0) console.log(`\n${peaksTable(peaks)}\n`);
  const batches: Comparison[] = [];
  // Each row has new servers, because random ids would slow down later ascending ones.
  for (const row of tigerBeetleRows) batches.push(...(await compare(cleanups, [row], findings, { ...PEAKS, rounds: 5, warmUpSeconds: 5 })));
  if (batches.length > 0) console.log(`\n${tigerBeetleTable(batches)}\n`);
  if (selected.some(({ kind }) => kind === 'log')) await measureLogBytes(cleanups, findings);
  await cleanups.run();
  if (tailRows.length > 0) failed += await measureScopedTails(cleanups, tailRows, { isShort: values.short, findings });
  await cleanups.run();
  const features: Comparison[] = [];
  for (const { rows, plan } of featureGroups) features.push(...(await compare(cleanups, rows, findings, plan)));
  for (const feature of features) findings.add(`${feature.row.name}: rate`, rateRatio(feature).median, 'ratio');
  if (features.length > 0) console.log(`\n${featuresTable(features)}\n`);
  failed += failedCalls([...peaks, ...batches, ...features].flatMap(({ own, baseline }) => [own, baseline]));
  console.log(`Every balance matched the acknowledged payments, and ${failed} calls failed.`);
  console.log(`The run took ${whole(process.uptime())} s.`);
  if (values.json !== undefined) await findings.write(values.json);
  if (failed > 0) process.exitCode = 1;
} finally {
  await cleanups.run();
}
