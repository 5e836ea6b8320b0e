// The cost of a grant: the same transfers by a writer and by a scoped caller, on one cluster with TLS. The two differ
// only in their certificates, and take turns in short rounds.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Ledgerline } from '@ledgerline/client';
import { issue } from '../../../cmd/shared/authority.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { type CleanupScope, MAIN, startCluster, temporaryDirectory } from '../../support/processes.ts';
import type { Findings } from '../findings.ts';
import { figure, markdownTable } from '../markdown-table.ts';
import { median, whole } from '../measure.ts';
import { Driver, type Load, type Round } from './driver.ts';
import { accountPayments, openAccounts } from './ledgerline.ts';

/** The accounts of the benchmark match only the last pattern. */
const PATTERNS = ['network', 'fees', 'cards/*', 'loans/*', 'payouts/*', 'account/*'];
const FULL = { rounds: 11, warmUpSeconds: 3, timing: { leadInSeconds: 0.3, seconds: 1 } };
const SHORT = { rounds: 1, warmUpSeconds: 0.1, timing: { leadInSeconds: 0.1, seconds: 0.2 } };

type Caller = 'writer' | 'scoped';
type Pair = Readonly<Record<Caller, Round>>;

/** Prints the comparison, adds it to `findings`, and returns the number of failed calls. */
export async function compareScoped(
  scope: CleanupScope,
  loads: readonly Load[],
  { isShort, findings }: { readonly isShort: boolean; readonly findings: Findings },
): Promise<number> {
  const { rounds, warmUpSeconds, timing } = isShort ? SHORT : FULL;
  const drivers = await startDrivers(scope);
  const table = [['in flight', 'scoped', 'writer', 'ratio', 'single rounds', 'server CPU, µs']];
  let failed = 0;
  for (const load of loads) {
    const pairs: Pair[] = [];
    for (let round = 0; round <= rounds; round++) {
      console.error(`scoped caller, ${whole(load.inFlight)} in flight: ${round === 0 ? 'warming up' : `round ${round} of ${rounds}`}`);
      const run = (caller: Caller) =>
        drivers[caller].round(load, round === 0 ? { leadInSeconds: 0, seconds: warmUpSeconds } : timing, round);
      const pair =
        round % 2 === 0
          ? { writer: await run('writer'), scoped: await run('scoped') }
          : { scoped: await run('scoped'), writer: await run('writer') };
      failed += pair.scoped.failed + pair.writer.failed;
      if (round > 0) pairs.push(pair);
    }
    table.push(summarize(load, pairs, findings));
  }
  console.log(`\nTransfers a second of a scoped caller and a writer, with TLS; medians of ${rounds} rounds of ${timing.seconds} s`);
  console.log(`\n${markdownTable(table)}\n`);
  findings.add('scoped caller and writer: failed', failed, 'calls');
  return failed;
}

interface ClusterWithGrant {
  readonly pids: readonly number[];
  /** Issues the caller's certificate, so it can be called once for each caller. */
  connect(caller: Caller): Promise<Ledgerline>;
}

/** Starts a cluster with TLS, opens the accounts, and grants them to the caller `scoped`. */
export async function startWithGrant(scope: CleanupScope, sdk = Ledgerline): Promise<ClusterWithGrant> {
  const directory = await temporaryDirectory(scope);
  const cluster = await startCluster(scope, { directory, isTls: true, program: () => MAIN });
  await using admin = await sdk.connect(cluster.url, cluster.connectTls);
  await openAccounts(admin.accounts());
  await admin.accounts().grant({ key: 'grant', name: 'scoped', keyPrefix: 'scoped:', debit: PATTERNS, credit: PATTERNS, read: PATTERNS });
  const connect = async (caller: Caller) => {
    await issue(join(directory, 'certs'), { name: caller, role: caller, days: 1 }, { isNew: true });
    const ledger = await sdk.connect(cluster.url, { tls: tlsFilesOf(caller, directory) });
    scope.after(() => ledger.close());
    const outsideGrant = { key: 'scoped:mint', from: 'bank', to: 'account/0', amount: 1n };
    if (caller === 'scoped') await assert.rejects(ledger.accounts().transfer(outsideGrant), { code: 'FORBIDDEN' });
    return ledger;
  };
  return { connect, pids: cluster.nodes().map(({ pid }) => pid) };
}

async function startDrivers(scope: CleanupScope): Promise<Record<Caller, Driver>> {
  const { connect, pids } = await startWithGrant(scope);
  const writer = new Driver(accountPayments(await connect('writer'), pids, 'writer:'));
  const scoped = new Driver(accountPayments(await connect('scoped'), pids, 'scoped:'), writer);
  for (const driver of [writer, scoped]) await driver.checkGuards('checkout, three legs');
  return { writer, scoped };
}

/** Each ratio compares two adjacent rounds, so a slow change of the machine's speed cancels out. */
function summarize({ inFlight }: Load, pairs: readonly Pair[], findings: Findings): string[] {
  const medians = (field: keyof Round) => (['scoped', 'writer'] as const).map((caller) => median(pairs.map((pair) => pair[caller][field])));
  const ratios = pairs.map(({ scoped, writer }) => scoped.perSecond / writer.perSecond);
  const ratio = median(ratios);
  findings.add(`scoped caller to writer, ${whole(inFlight)} in flight`, ratio, 'ratio');
  return [
    whole(inFlight),
    ...medians('perSecond').map(whole),
    ratio.toFixed(2),
    `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`,
    medians('serversMicroseconds').map(figure).join(' / '),
  ];
}
