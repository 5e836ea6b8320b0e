// `make bench-transfers AGAINST=COMMIT`: runs the same rows on this build and another one, in alternating rounds. Each
// build has its own nodes, gateway, SDK and client process. A wrong balance or a failed call makes it exit with 1.
import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ClientProcess } from '../../client-process.ts';
import { Findings } from '../../findings.ts';
import { markdownTable } from '../../markdown-table.ts';
import { whole } from '../../measure.ts';
import { machineText } from '../../server-usage.ts';
import type { Round, RoundTiming } from '../driver.ts';
import { selectRows, withShortLists } from '../rows.ts';
import { ACCOUNTS } from '../workloads.ts';
import { builtCheckout } from './checkout.ts';
import type { Command, Final, Setup } from './client.ts';
import { HEADINGS, summarize } from './report.ts';
import { BUILD_ROWS, type BuildRow } from './rows.ts';

const FLAG = { type: 'boolean', default: false } as const;
const TEXT = { type: 'string' } as const;
const { values } = parseArgs({
  options: {
    against: TEXT,
    short: FLAG,
    quick: FLAG,
    only: TEXT,
    rounds: TEXT,
    accounts: TEXT,
    transfers: TEXT,
    profile: TEXT,
    json: TEXT,
  },
});
const ROUNDS = countOf('rounds', 1) ?? (values.short ? 1 : values.quick ? 3 : 7);
const LARGE_ACCOUNTS = countOf('accounts', ACCOUNTS) ?? (values.short ? 10_500 : undefined);
const TRANSFERS = countOf('transfers', 1) ?? (values.short ? 5000 : undefined);
/** Scales the durations of the rows. */
const SCALE = values.short ? 0.02 : values.quick ? 0.7 : 1;
const LEAD_IN_SECONDS = 0.25;
/**
 * A build finishes its merges and snapshots before the other starts, and is charged for them. Pausing it instead would
 * move that work into its next round, and could cause an election.
 */
const SETTLE_MS_MAX = 30_000;
const PROFILES = values.profile === undefined ? undefined : resolve(values.profile);

function countOf(option: 'rounds' | 'accounts' | 'transfers', min: number): number | undefined {
  if (values[option] === undefined) return undefined;
  const count = Number(values[option]);
  if (!Number.isSafeInteger(count) || count < min) throw new Error(`--${option} must be a whole number of at least ${min}`);
  return count;
}

/** The client process of one build in one row. */
class Side {
  readonly rounds: Round[] = [];
  residentMiB = 0;
  /** Includes the warm-up. */
  failed = 0;
  readonly client: ClientProcess<Command>;

  constructor(checkout: string, setup: Setup) {
    const profiler = new URL(`profiler.js?directory=${encodeURIComponent(PROFILES ?? '')}`, import.meta.url);
    const env = PROFILES === undefined ? {} : { NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import ${profiler}` };
    const name = `${setup.row.name}: the client of the ${setup.label} build`;
    this.client = new ClientProcess(new URL('client.js', import.meta.url), { name, setup, cwd: checkout, env: { ...process.env, ...env } });
  }

  async round(timing: RoundTiming, seed: number): Promise<Round> {
    const round = (await this.client.request({ kind: 'round', timing: { ...timing, settleMsMax: SETTLE_MS_MAX }, seed })) as Round;
    this.failed += round.failed;
    return round;
  }

  /** Checks every balance. */
  async finish(): Promise<void> {
    const { residentMiB, failed } = (await this.client.request({ kind: 'finish' })) as Final;
    this.residentMiB = residentMiB;
    this.failed += failed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.client[Symbol.asyncDispose]();
  }
}

function resized(row: BuildRow): BuildRow {
  const accounts = row.accounts === undefined ? {} : { accounts: LARGE_ACCOUNTS ?? row.accounts };
  const transfers = row.transfers === undefined ? {} : { transfers: TRANSFERS ?? row.transfers };
  const load = values.short ? withShortLists(row.load) : row.load;
  return { ...row, ...accounts, ...transfers, load };
}

async function compare(row: BuildRow, checkout: string): Promise<Record<'own' | 'other', Side>> {
  const setup = { row, profiles: PROFILES };
  await using own = new Side(process.cwd(), { ...setup, label: 'own', sdkCheckout: row.hasOtherSdk ? checkout : process.cwd() });
  await using other = new Side(checkout, { ...setup, label: 'other', sdkCheckout: checkout });
  const onBoth = (step: (side: Side) => Promise<unknown>) => Promise.all([own, other].map(step));
  await onBoth((side) => side.client.ready);
  if (row.measures !== 'memory') {
    await onBoth((side) => side.round({ leadInSeconds: 0, seconds: SCALE * row.warmUpSeconds }, 0));
    await onBoth((side) => side.client.request({ kind: 'profile' }));
    const timing = { leadInSeconds: SCALE * LEAD_IN_SECONDS, seconds: SCALE * row.seconds };
    for (let round = 1; round <= ROUNDS; round++) {
      for (const side of round % 2 === 0 ? [own, other] : [other, own]) side.rounds.push(await side.round(timing, round));
    }
  }
  await onBoth((side) => side.finish());
  return { own, other };
}

// The large ledger takes longer than all other rows together.
const rows = selectRows(BUILD_ROWS, values.only).filter(({ name }) => values.only !== undefined || name !== 'large');
if (values.against === undefined) throw new Error('--against needs a commit or the path of a built checkout');
const checkout = await builtCheckout(values.against);
if (PROFILES !== undefined) await mkdir(PROFILES, { recursive: true });
console.log(`${machineText()}\nThis build (own) and ${values.against} (other); medians of ${ROUNDS} alternating rounds`);
const findings = new Findings();
const table = [HEADINGS];
let failed = 0;
for (const row of rows) {
  const sides = await compare(resized(row), checkout);
  const cells = summarize(row.name, sides, findings);
  table.push(cells);
  failed += sides.own.failed + sides.other.failed;
  console.error(`${cells.join(' | ')} | ${sides.own.failed} / ${sides.other.failed} failed | at ${whole(process.uptime())} s`);
}
console.log(`\n${markdownTable(table)}\n`);
console.log('Pairs are own / other, with the median ratio of adjacent rounds. The main thread is that of the leader or the gateway.');
console.log('Rates and CPU times count transfers, the lines of `statement`, or the pages of `mixed-statements`.');
console.log(`Every balance matched the acknowledged payments after every row, and ${failed} calls failed.`);
if (values.json !== undefined) await findings.write(values.json);
if (failed > 0) process.exitCode = 1;
