// `make bench-jobs`: reads, `transact` and file jobs on this build, another build, PostgreSQL and TigerBeetle, in
// alternating rounds. No system uses TLS. A wrong answer or a failed call makes it exit with 1.
import { parseArgs } from 'node:util';
import { has } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { ClientProcess } from '../client-process.ts';
import { Findings } from '../findings.ts';
import { markdownTable } from '../markdown-table.ts';
import { whole } from '../measure.ts';
import { positive } from '../options.ts';
import { machineText } from '../server-usage.ts';
import { builtCheckout } from '../transfers/builds/checkout.ts';
import { selectRows } from '../transfers/rows.ts';
import type { Command, Setup } from './client.ts';
import type { Figures, Sizes } from './job.ts';
import { headings, OWN, summarize } from './report.ts';
import { type Group, type Peer, ROWS, type Row } from './rows.ts';

const FLAG = { type: 'boolean', default: false } as const;
const TEXT = { type: 'string' } as const;
const { values } = parseArgs({
  options: { against: TEXT, only: TEXT, rounds: TEXT, large: TEXT, accounts: TEXT, json: TEXT, short: FLAG, 'without-peers': FLAG },
});
const DEFAULTS: Sizes = values.short
  ? { seconds: 0.02, orders: 2, backlog: 100, large: 2000, accounts: 5000 }
  : { seconds: 0.5, orders: 10, backlog: 5000, large: 100_000, accounts: 1_000_000 };
const countOf = (option: 'rounds' | 'large' | 'accounts') =>
  values[option] === undefined ? undefined : positive(values[option], option.toUpperCase());
const SIZES = { ...DEFAULTS, large: countOf('large') ?? DEFAULTS.large, accounts: countOf('accounts') ?? DEFAULTS.accounts };
const ROUNDS = countOf('rounds') ?? (values.short ? 1 : undefined);

interface System {
  readonly name: string;
  readonly checkout: string;
  readonly peer?: Peer;
}

type Client = System & { readonly process: ClientProcess<Command> };

function runs({ peer }: System, row: Row): boolean {
  return peer === undefined || row.peers.includes(peer);
}

function installedPeers(): Peer[] {
  if (values['without-peers']) return [];
  if (!has('PostgreSQL')) console.log('PostgreSQL is omitted, because it is not installed');
  if (!process.env.TIGERBEETLE_BIN) console.log('TigerBeetle is omitted, because TIGERBEETLE_BIN is not set');
  return [...(has('PostgreSQL') ? ['PostgreSQL' as const] : []), ...(process.env.TIGERBEETLE_BIN ? ['TigerBeetle' as const] : [])];
}

function startClient(scope: Cleanups, system: System, group: Group): Client {
  const setup: Setup = { ...system, group, sizes: SIZES };
  const client = new ClientProcess<Command>(new URL('client.js', import.meta.url), {
    name: `the client of ${system.name}`,
    setup,
    cwd: system.checkout,
  });
  scope.after(() => client[Symbol.asyncDispose]());
  return { ...system, process: client };
}

/** The systems warm up together, and then take turns. */
async function measure(row: Row, clients: readonly Client[]): Promise<Map<string, Figures[]>> {
  await Promise.all(clients.map((client) => client.process.request({ row: row.name, round: 0 })));
  const rounds = new Map(clients.map(({ name }): [string, Figures[]] => [name, []]));
  for (let round = 1; round <= (ROUNDS ?? row.rounds); round++) {
    for (const client of round % 2 === 0 ? clients.toReversed() : clients)
      rounds.get(client.name)?.push((await client.process.request({ row: row.name, round })) as Figures);
  }
  return rounds;
}

// Without PostgreSQL, the view runs only if it is named, and then fails with the reason.
const rows = selectRows(ROWS, values.only).filter(({ name }) => name !== 'view-backlog' || has('PostgreSQL') || values.only !== undefined);
console.log(`${machineText()}\nLARGE=${SIZES.large} ACCOUNTS=${SIZES.accounts}; medians of alternating rounds`);
const systems: System[] = [
  { name: OWN, checkout: process.cwd() },
  ...(values.against === undefined ? [] : [{ name: 'other build', checkout: await builtCheckout(values.against) }]),
  ...installedPeers().map((peer) => ({ name: peer, checkout: process.cwd(), peer })),
].filter((system) => rows.some((row) => runs(system, row)));
const others = systems.slice(1).map(({ name }) => name);
const findings = new Findings();
const table = [headings(others)];
for (const group of new Set(rows.map((row) => row.group))) {
  const members = rows.filter((row) => row.group === group);
  const cleanups = new Cleanups();
  try {
    const clients = systems
      .filter((system) => members.some((row) => runs(system, row)))
      .map((system) => startClient(cleanups, system, group));
    await Promise.all(clients.map((client) => client.process.ready));
    console.error(`${group}: ready at ${whole(process.uptime())} s`);
    for (const row of members) {
      const lines = summarize(
        row.name,
        await measure(
          row,
          clients.filter((client) => runs(client, row)),
        ),
        others,
        findings,
      );
      table.push(...lines);
      for (const cells of lines) console.error(`${cells.join(' | ')} | at ${whole(process.uptime())} s`);
    }
  } finally {
    await cleanups.run();
  }
}
console.log(`\n${markdownTable(table)}\n`);
console.log("A ratio is Ledgerline's figure over that of the other system, within one round. Every answer was right.");
if (values.json !== undefined) await findings.write(values.json);
