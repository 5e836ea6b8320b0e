// Writes the part of a release fixture in which a restore has lost several requests, and `reconcile` has run.
//
//   old/data         the replaced cluster
//   unfinished/data  the paused cluster, whose record has a run that began and was not clean
//   replayed/data    the same cluster after a replay, still paused
//   mirror.sql       a mirror of the old cluster that was rewound, with lost accounts and holds
import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Ledgerline } from '@ledgerline/client';
import { copyToFixture } from './fixture-node.ts';
import { MirrorDatabase } from './mirror.ts';
import { TestPostgres } from './postgres.ts';
import { type CleanupScope, READY_MS, ready, startCluster, temporaryDirectory } from './processes.ts';
import { releasedVersion, type SupportedRelease } from './released.ts';
import { runProgram } from './released-programs.ts';

const PAYMENT = { from: 'bank', to: 'shop', amount: 10n };

/** Sends the lost requests, and returns whether each was a duplicate. They leave 9 in `shop`. */
export async function sendLostRequests(ledger: Ledgerline): Promise<boolean[]> {
  const accounts = ledger.accounts();
  const receipts = [
    await accounts.update({ key: 'limit', id: 'shop', max: 1000n }),
    await accounts.transfer({ key: 'lost', ...PAYMENT }),
    await accounts.reverse({ key: 'refund', of: 'lost', amount: 4n }),
    await accounts.hold({ key: 'hold', ...PAYMENT }),
    await accounts.capture({ key: 'capture', hold: 'hold', amount: 3n, keepRest: true }),
    await ledger.submit({ key: 'note', type: 'note', data: 'lost' }),
  ];
  return receipts.map(({ duplicate }) => duplicate);
}

export async function writeReconciledFixture(scope: CleanupScope, commit: SupportedRelease, fixture: string): Promise<void> {
  const { main, Ledgerline } = await releasedVersion(commit);
  const cluster = await startCluster(scope, { nodes: 1, program: () => main });
  const database = await MirrorDatabase.create(await TestPostgres.start(scope));
  const [{ url }, data, scratch] = [cluster, cluster.dataDirectory('n1'), await temporaryDirectory(scope)];
  const [source, replaced] = [join(scratch, 'source'), join(scratch, 'replaced')];
  const exits = async (expected: number, ...args: string[]): Promise<void> => {
    const { code, text } = await runProgram(main, ...args);
    assert.equal(code, expected, text);
  };
  const mirror = (...flags: string[]) => exits(0, 'mirror', 'run', '--once', '--url', url, '--database', database.url, ...flags);
  const stopAndKeep = async (name: string): Promise<void> => {
    await cluster.stop();
    await copyToFixture(data, join(fixture, name, 'data'));
  };
  const start = async (): Promise<void> => {
    cluster.startNode('n1');
    await ready(cluster);
  };

  await using old = await Ledgerline.connect(url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  await old.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await exits(0, 'backup', 'save', source, '--url', url);
  await sendLostRequests(old);
  await mirror();
  await stopAndKeep('old');
  await copyToFixture(data, replaced);

  await rm(data, { recursive: true });
  await exits(0, 'restore', source, '--config', cluster.configFile('n1'), '--replace');
  await start();
  await mirror('--rewind');
  await writeFile(join(fixture, 'mirror.sql'), await database.dump('ledger'));
  await exits(1, 'reconcile', replaced, '--url', url, '--apply');
  await stopAndKeep('unfinished');
  await start();
  await exits(0, 'reconcile', replaced, '--url', url, '--apply', '--replay', '--yes');
  await stopAndKeep('replayed');
}
