// `make bench-transfers`: runs the same payments on Ledgerline and replicated PostgreSQL, in alternating rounds, and
// then compares a scoped caller with a writer. A wrong balance or a failed call makes it exit with 1. A missed speed
// goal does not, because machines differ.
import { parseArgs } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { has } from '../../support/prerequisites.ts';
import { Cleanups, startCluster } from '../../support/processes.ts';
import { Findings } from '../findings.ts';
import { figure, markdownTable } from '../markdown-table.ts';
import { median, whole } from '../measure.ts';
import { machineText } from '../server-usage.ts';
import { Driver, type Load, type Round } from './driver.ts';
import { withGateway } from './http.ts';
import { withAccounts, withTransact } from './ledgerline.ts';
import { startPostgres } from './postgres.ts';
import { type Row, selectRows } from './rows.ts';
import { compareScoped } from './scoped.ts';

const { values } = parseArgs({
  options: { short: { type: 'boolean', default: false }, only: { type: 'string' }, json: { type: 'string' } },
});
const ROUNDS = values.short ? 1 : 3;
const TIMING = values.short ? { leadInSeconds: 0.1, seconds: 0.2 } : { leadInSeconds: 0.4, seconds: 2 };
/** Seconds of warm-up for each system, divided among its loads. */
const WARM_UP_SECONDS = values.short ? 0.1 : 6;

/** One load on one system. Rows that are compared with the same PostgreSQL load share its cell. */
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
  readonly row: Row;
  readonly own: Cell;
  readonly postgres: Cell;
}

async function startSystems(cleanups: Cleanups): Promise<Record<Row['api'] | 'postgres', Driver>> {
  const cluster = await startCluster(cleanups, { nodes: 3, partitions: 1 });
  // The default deadline applies, so a call that starves counts as failed.
  const ledger = await Ledgerline.connect(cluster.url);
  cleanups.after(() => ledger.close());
  const pids = cluster.nodes().map(({ pid }) => pid);
  const accounts = new Driver(await withAccounts(ledger, pids));
  const transact = new Driver(await withTransact(ledger, pids));
  const http = new Driver(await withGateway(cleanups, cluster.url, accounts.system), accounts);
  const postgres = new Driver(await startPostgres(cleanups));
  for (const driver of [accounts, transact, http, postgres]) {
    console.log(`${driver.system.name}: ${driver.system.description}`);
    await driver.checkGuards(driver === transact ? 'random pairs' : 'checkout, three legs');
  }
  return { accounts, transact, http, postgres };
}

/** Each round covers all cells, so that a growing ledger and a busy machine affect all of them alike. */
async function measure(cells: readonly Cell[]): Promise<void> {
  console.error('warming up');
  for (const cell of cells) {
    const seconds = WARM_UP_SECONDS / cells.filter(({ driver }) => driver === cell.driver).length;
    cell.failed += (await cell.driver.round(cell.load, { leadInSeconds: 0, seconds }, 0)).failed;
  }
  for (let round = 1; round <= ROUNDS; round++) {
    console.error(`round ${round} of ${ROUNDS}`);
    for (const cell of cells) {
      const result = await cell.driver.round(cell.load, TIMING, round);
      cell.rounds.push(result);
      cell.failed += result.failed;
    }
  }
}

function inFlightText({ inFlight, listLength }: Load): string {
  return listLength === undefined ? whole(inFlight) : `${inFlight} x ${whole(listLength)}`;
}

function ratesTable(comparisons: readonly Comparison[]): string {
  const rows = comparisons.map(({ row, own, postgres }) => {
    const rates = [own, postgres].map((cell) => cell.median('perSecond'));
    const ratio = own.median('perSecond') / postgres.median('perSecond');
    const isMet = ratio >= row.goal && own.failed === 0;
    return [row.title, inFlightText(row.load), ...rates.map(whole), figure(ratio), `${row.goal}`, isMet ? 'yes' : 'no', whole(own.failed)];
  });
  return markdownTable([['transfers a second', 'in flight', 'Ledgerline', 'PostgreSQL', 'ratio', 'goal', 'met', 'failed'], ...rows]);
}

function costsTable(comparisons: readonly Comparison[]): string {
  const rows = comparisons.map(({ row, own, postgres }) => {
    const both = (field: keyof Round): string => `${figure(own.median(field))} / ${figure(postgres.median(field))}`;
    return [row.title, inFlightText(row.load), both('p99Ms'), both('serversMicroseconds'), both('clientMicroseconds')];
  });
  return markdownTable([['Ledgerline / PostgreSQL', 'in flight', 'p99 of a call, ms', 'server CPU, µs', 'client CPU, µs'], ...rows]);
}

function addFindings(findings: Findings, cells: readonly Cell[]): void {
  for (const cell of cells) {
    const what = `${cell.driver.system.name}: ${cell.load.workload}, ${inFlightText(cell.load)} in flight`;
    findings.add(what, cell.median('perSecond'), 'transfers/s');
    findings.add(`${what}: p99`, cell.median('p99Ms'), 'ms');
    findings.add(`${what}: server CPU`, cell.median('serversMicroseconds'), 'µs');
    findings.add(`${what}: client CPU`, cell.median('clientMicroseconds'), 'µs');
    findings.add(`${what}: failed`, cell.failed, 'calls');
  }
}

/** Prints the comparison, adds it to `findings`, and returns the number of failed calls. */
async function comparePostgres(cleanups: Cleanups, rows: readonly Row[], findings: Findings): Promise<number> {
  if (!has('PostgreSQL')) throw new Error('this benchmark needs PostgreSQL, except with ONLY=scoped');
  console.log(`Medians of ${ROUNDS} rounds of ${TIMING.seconds} s`);
  const drivers = await startSystems(cleanups);
  const shared = new Map<string, Cell>();
  const comparisons = rows.map((row) => {
    const name = `${row.postgres.workload} ${row.postgres.inFlight}`;
    const postgres = shared.get(name) ?? new Cell(drivers.postgres, row.postgres);
    shared.set(name, postgres);
    return { row, own: new Cell(drivers[row.api], row.load), postgres };
  });
  const cells = [...new Set(comparisons.flatMap(({ own, postgres }) => [own, postgres]))];
  await measure(cells);
  console.log(`\n${ratesTable(comparisons)}\n\n${costsTable(comparisons)}\n`);
  addFindings(findings, cells);
  return cells.reduce((sum, { failed }) => sum + failed, 0);
}

const selected = selectRows(values.only);
const rows = selected.filter((row) => row.api !== 'scoped');
const scopedLoads = selected.filter(({ api }) => api === 'scoped').map(({ load }) => load);
// The servers exit with this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
const cleanups = new Cleanups();
try {
  console.log(machineText());
  const findings = new Findings();
  let failed = rows.length === 0 ? 0 : await comparePostgres(cleanups, rows, findings);
  // Idle servers would take CPU time from the next comparison.
  await cleanups.run();
  if (scopedLoads.length > 0) failed += await compareScoped(cleanups, scopedLoads, { isShort: values.short, findings });
  console.log(`Every balance matched the acknowledged payments after every round, and ${failed} calls failed.`);
  console.log(`The run took ${whole(process.uptime())} s.`);
  if (values.json !== undefined) await findings.write(values.json);
  if (failed > 0) process.exitCode = 1;
} finally {
  await cleanups.run();
}
