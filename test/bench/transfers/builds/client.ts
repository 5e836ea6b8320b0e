// The client process of one build in one row. It starts the servers of the build in its working directory, and then
// replies to each command of main.ts.
import { existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { type Cleanups, until } from '../../../support/processes.ts';
import { serveCommands } from '../../client-process.ts';
import { rssMiB } from '../../measure.ts';
import { cpuMicroseconds, untilIdle } from '../../server-usage.ts';
import { Driver, measureCalls, type Round, type RoundTiming } from '../driver.ts';
import { withoutReceipts } from '../ledgerline.ts';
import { Systems } from '../systems.ts';
import { sdkOf } from './checkout.ts';
import { mixedRounds } from './mixed.ts';
import { statementCall, tailCall } from './reads.ts';
import type { BuildRow } from './rows.ts';

const NODES = 3;
/** The merges after ten million transfers can take this long. */
const FILL_SETTLE_MS_MAX = 120_000;

/** The argument of the process, as JSON. */
export interface Setup {
  readonly row: BuildRow;
  /** Names the build in messages and files. */
  readonly label: string;
  /** The checkout whose SDK is used. */
  readonly sdkCheckout: string;
  /** The directory of profiler.ts, if that is preloaded. */
  readonly profiles: string | undefined;
}

/** The replies are `Round` for `round`, `Final` for `finish`, and otherwise empty. */
export type Command =
  | { readonly kind: 'round'; readonly timing: RoundTiming; readonly seed: number }
  | { readonly kind: 'profile' }
  | { readonly kind: 'finish' };

export interface Final {
  /** The sum over the nodes. */
  readonly residentMiB: number;
  /** The failed calls that no round has reported. */
  readonly failed: number;
}

interface Prepared {
  readonly driver: Driver;
  round(timing: RoundTiming, seed: number): Promise<Round>;
}

async function prepare(scope: Cleanups, { row, label, sdkCheckout }: Setup): Promise<Prepared> {
  const systems = new Systems(scope, { sdk: await sdkOf(sdkCheckout), accounts: row.accounts });
  let driver = await systems.driver(row.system);
  const { system } = driver;
  if (row.load.receipts === false && row.load.listLength === undefined) {
    const plain = await withoutReceipts((await systems.cluster()).ledger, system);
    if (plain === undefined) console.error(`${row.name}: the ${label} build returns receipts, because its \`transfer\` has no such option`);
    else driver = new Driver(plain, driver);
  }
  if (row.mix !== undefined) return { driver, round: (await mixedRounds((await systems.cluster()).ledger, driver, row.load))[row.mix] };
  if (row.transfers !== undefined) {
    const { ledger } = await systems.cluster();
    const from = await ledger.committedOffset();
    await driver.fill(row.load, row.transfers);
    await untilIdle(system.pids, FILL_SETTLE_MS_MAX);
    if (row.measures === 'statement' || row.measures === 'tail') {
      const call = (row.measures === 'tail' ? tailCall : statementCall)(ledger, { from, to: await ledger.committedOffset() });
      return { driver, round: (timing) => measureCalls(call, system.pids, { ...timing, inFlight: 1 }) };
    }
  }
  return { driver, round: (timing, seed) => driver.uncheckedRound(row.load, timing, seed) };
}

/** Starts the profiler in every process, and returns a function that stops it and names the files. */
function startProfiles(servers: readonly number[], directory: string, prefix: string): () => Promise<void> {
  const busiestFirst = servers.slice(0, NODES).sort((left, right) => cpuMicroseconds([right]) - cpuMicroseconds([left]));
  const pids = [process.pid, ...busiestFirst, ...servers.slice(NODES)];
  const roles = ['client', 'leader', 'follower-1', 'follower-2', 'gateway'];
  for (const pid of pids) process.kill(pid, 'SIGUSR2');
  return async () => {
    for (const [at, pid] of pids.entries()) {
      const file = join(directory, `${pid}.cpuprofile`);
      process.kill(pid, 'SIGUSR2');
      await until(`the profile of the ${roles[at]}`, () => existsSync(file));
      await rename(file, join(directory, `${prefix}-${roles[at]}.cpuprofile`));
    }
  };
}

await serveCommands(async (scope, setup: Setup) => {
  const { driver, round } = await prepare(scope, setup);
  const { pids } = driver.system;
  let stopProfiles: (() => Promise<void>) | undefined;
  const finish = async (): Promise<Final> => {
    const residentMiB = (await Promise.all(pids.slice(0, NODES).map(rssMiB))).reduce((sum, one) => sum + one, 0);
    await stopProfiles?.();
    const failed = await driver.resolveFailed();
    await driver.checkBalances();
    return { residentMiB, failed };
  };
  return async (command: Command) => {
    if (command.kind === 'round') return round(command.timing, command.seed);
    if (command.kind === 'finish') return finish();
    if (setup.profiles !== undefined) stopProfiles = startProfiles(pids, setup.profiles, `${setup.row.name}-${setup.label}`);
    return {};
  };
});
