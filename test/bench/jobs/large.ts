// The rows on a large ledger: an export, a resend of old payments, an import of accounts, and the first listing.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type CleanupScope, MAIN, startCluster } from '../../support/processes.ts';
import { connectWhenServing, openMany } from '../measure.ts';
import { LIST_LENGTH, LISTS_IN_FLIGHT } from '../transfers/ledgerline.ts';
import { type ConnectedCluster, type Sdk, startConnected } from '../transfers/systems.ts';
import { type Figures, type Jobs, rateOf, type Sizes, settle } from './job.ts';
import { payAll } from './pay-all.ts';

/** Consecutive accounts have different prefixes, so they are not opened in the order of a listing. */
const PREFIXES = 1000;
const LISTED_MAX = 100;
/** A prime, which scatters the payments over the accounts. */
const STRIDE = 7919;

const walletOf = (number: number): string => `wallet/${number % PREFIXES}/${number}`;

export async function largeJobs(scope: CleanupScope, { large }: Sizes, sdk: Sdk): Promise<Jobs> {
  const cluster = await startConnected(scope, {}, sdk);
  const accounts = cluster.ledger.accounts();
  const paymentAt = (at: number) => ({ key: `large-${at}`, from: 'bank', to: walletOf((at * STRIDE) % large), amount: 100n });
  await accounts.open({ id: 'bank', asset: 'EUR/2', min: null });
  await openMany(accounts, large, walletOf);
  await payAll(accounts, large, paymentAt);
  // A snapshot moves the idempotency keys from memory to disk.
  await cluster.ledger.snapshots().take();
  await settle(cluster.pids);
  const resend = (round: number): Promise<Figures> => {
    const length = Math.min(large, LISTS_IN_FLIGHT * LIST_LENGTH);
    const list = Array.from({ length }, (_, at) => paymentAt((round * length + at) % large));
    return rateOf(length, async () => {
      for (const status of await accounts.transferMany(list, { receipts: false }))
        assert(status.ok && status.duplicate, 'a resend must be a duplicate');
    });
  };
  return {
    'large-export': { round: () => exportAll(cluster, large) },
    'large-resend': { round: resend },
    'large-open': { round: (round) => importAccounts(cluster, { first: round * large, count: large }) },
  };
}

/** Runs `ledgerline`, and returns the file with its output. */
async function runCommand({ url, directory }: ConnectedCluster, args: readonly string[]): Promise<string> {
  const path = join(directory, 'output');
  await using output = await open(path, 'w');
  const child = spawn(process.execPath, [MAIN, ...args, '--url', url], { stdio: ['ignore', output.fd, 'pipe'] });
  const [[code], errors] = await Promise.all([once(child, 'exit'), text(child.stderr ?? assert.fail())]);
  assert.equal(code, 0, `ledgerline ${args.join(' ')} failed: ${errors}`);
  return path;
}

/** The rate counts payments, each of which has two rows. */
async function exportAll(cluster: ConnectedCluster, payments: number): Promise<Figures> {
  let path = '';
  const figures = await rateOf(payments, async () => {
    path = await runCommand(cluster, ['accounts', 'export']);
  });
  const [, ...rows] = (await readFile(path, 'latin1')).trimEnd().split('\n');
  assert.equal(rows.length, 2 * payments);
  for (const [at, row] of rows.entries()) assert.equal(/large-(\d+)/.exec(row)?.[1], `${at >> 1}`);
  return figures;
}

async function importAccounts(cluster: ConnectedCluster, { first, count }: Readonly<Record<'first' | 'count', number>>): Promise<Figures> {
  const file = join(cluster.directory, 'accounts.csv');
  await writeFile(file, `id,asset\n${Array.from({ length: count }, (_, at) => `${walletOf(first + at)},EUR/2\n`).join('')}`);
  const figures = await rateOf(count, () => runCommand(cluster, ['import', '--accounts', file]));
  assert.equal((await cluster.ledger.accounts().tree()).children.at(-1)?.accounts, first + count);
  await settle(cluster.pids);
  return figures;
}

/** One node, because a listing is the work of one. It follows the first balance that the node returns. */
export async function listingJobs(scope: CleanupScope, { accounts: count }: Sizes, sdk: Sdk): Promise<Jobs> {
  const cluster = await startCluster(scope, { nodes: 1, program: () => MAIN });
  const pids = () => cluster.nodes().map(({ pid }) => pid);
  await using filler = await connectWhenServing(cluster.url, sdk);
  await openMany(filler.accounts(), count, walletOf);
  await filler.snapshots().take();
  await settle(pids());
  const round = async (number: number): Promise<Figures> => {
    await cluster.stop();
    const started = performance.now();
    for (const id of cluster.ids()) cluster.startNode(id);
    await using ledger = await connectWhenServing(cluster.url, sdk);
    await ledger.accounts().get(walletOf(0));
    const began = performance.now();
    const listed = [];
    for await (const { id } of ledger.accounts().list({ prefix: `wallet/${number}/`, limit: LISTED_MAX })) listed.push(id);
    const ended = performance.now();
    const prefixed = Array.from({ length: Math.ceil((count - number) / PREFIXES) }, (_, at) => walletOf(number + at * PREFIXES));
    assert.deepEqual(listed, prefixed.sort().slice(0, LISTED_MAX));
    await settle(pids());
    return { ms: ended - began, 'with the restart, ms': ended - started };
  };
  return { 'first-listing': { round } };
}
