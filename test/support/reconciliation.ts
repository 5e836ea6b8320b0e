// For tests of `ledgerline reconcile`: a paused cluster restored from a source, and the parsed report.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConnectOptions, Ledgerline } from '@ledgerline/client';
import { workContextOf } from '../../cmd/cli/common/context.ts';
import { parseSource } from '../../cmd/restore/request.ts';
import { restore } from '../../cmd/restore/restore.ts';
import { loadConfig } from '../../cmd/server/server-config.ts';
import { DevCluster, type DevClusterOptions } from '../../cmd/testkit/dev-cluster.ts';
import { type CleanupScope, commandsOf, READY_MS, ready } from './processes.ts';

export interface Report {
  readonly code: number | null;
  readonly transactions: readonly {
    readonly key: unknown;
    readonly offset: number;
    readonly kind: string;
    readonly result: string;
    readonly action?: string;
    readonly difference?: string;
    readonly dependsOn?: string;
    readonly wouldDecline?: string;
    readonly warning?: string;
  }[];
  readonly partitions: readonly {
    readonly resubmitThrough: number;
    readonly unapplied: readonly { readonly change: string }[];
    readonly added: { readonly count: number };
    readonly applied?: Readonly<Record<string, number>>;
    readonly unexpected?: { readonly first: readonly { readonly key: string }[] };
    readonly balances?: readonly { readonly account: string; readonly difference: string }[];
  }[];
  readonly next: { readonly step: string; readonly text: string };
}

/** Starts one node by default. It marks nothing, so that fixtures can be its source, and waits for no fence. */
export async function restorePaused(
  scope: CleanupScope,
  source: string,
  { to, ...options }: Partial<DevClusterOptions> & { readonly to?: readonly string[] } = {},
): Promise<{ readonly cluster: DevCluster; readonly notes: string }> {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-test-'));
  const cluster = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, ...options, directory });
  scope.after(async () => {
    await cluster.stop('SIGKILL');
    await rm(directory, { recursive: true, force: true });
  });
  const notes: string[] = [];
  const streams = { out: () => {}, err: (text: string) => void notes.push(text) };
  const context = { env: {}, streams, signal: AbortSignal.timeout(READY_MS), isTerminal: false };
  for (const id of cluster.ids()) {
    const output = { ...workContextOf(context), config: await loadConfig(cluster.configFile(id), {}) };
    await restore(
      { source: parseSource(source), options: {}, target: { to }, isDrill: false, replace: undefined },
      { ...output, howToDiscard: String, howToAbandon: '' },
    );
    cluster.startNode(id);
  }
  await ready(cluster);
  return { cluster, notes: notes.join('') };
}

/** The client may also write during the pause. */
export async function connectTo(scope: CleanupScope, cluster: DevCluster, options: ConnectOptions = {}): Promise<Ledgerline> {
  const deadlines = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };
  const ledger = await Ledgerline.connect(cluster.url, { ...deadlines, reconcile: true, ...cluster.connectTls, ...options });
  scope.after(() => ledger.close());
  return ledger;
}

export async function saveBackup(cluster: DevCluster, target: string, ...flags: string[]): Promise<string> {
  await commandsOf(cluster).json('backup', 'save', target, ...flags);
  return target;
}

export async function reconcile(cluster: DevCluster, ...args: string[]): Promise<Report> {
  const { code, out, err } = await commandsOf(cluster).run('reconcile', ...args, '-o', 'json');
  assert.notEqual(out, '', err);
  return { ...JSON.parse(out), code };
}

/** The accounts and grants of all partitions. */
export async function booksOf(ledger: Ledgerline): Promise<unknown[]> {
  const books: unknown[] = [];
  for (let partition = 1; partition <= ledger.partitions; partition++) {
    const accounts = ledger.accounts({ partition });
    for await (const { id, debits, credits, heldDebits, min, max, status, metadata } of accounts.list())
      books.push({ partition, id, debits, credits, heldDebits, min, max, status, metadata });
    books.push(await accounts.grants());
  }
  return books;
}
