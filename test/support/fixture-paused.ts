// Writes the part of a release fixture in which a restore has lost a payment, and its cluster is still paused.
//
//   old/data   the replaced cluster, which ends with the lost payment
//   new/data   the restored directory before its first start
//   data       the paused cluster, after one reconciling write; `backup` and `archive` are saved from it
//   mirror.sql a mirror of the old cluster that was rewound to the paused one
//   deploy     a site whose restore is not reconciled
import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { copyToFixture } from './fixture-node.ts';
import { type Deploy, FixtureSite } from './fixture-site.ts';
import { MirrorDatabase } from './mirror.ts';
import { TestPostgres } from './postgres.ts';
import { type CleanupScope, READY_MS, ready, startCluster, temporaryDirectory } from './processes.ts';
import { releasedDeploy, releasedVersion, type SupportedRelease } from './released.ts';
import { runProgram } from './released-programs.ts';

export const PAYMENT = { from: 'bank', to: 'shop', amount: 10n };
/** The last offset that the restore keeps. */
export const FORK = 3;
/** The places of the old cluster's last kept payment, and of its lost one. */
export type Places = Readonly<Record<'kept' | 'lost', string>>;
/** Longer than the old cluster runs. The hold is overdue in every test, and only the pause keeps it open. */
const HOLD_MS = 60_000;

export async function writePausedFixture(scope: CleanupScope, commit: SupportedRelease, fixture: string): Promise<void> {
  const { main, Ledgerline } = await releasedVersion(commit);
  const scratch = await temporaryDirectory(scope);
  const cluster = await startCluster(scope, { nodes: 1, program: () => main });
  const database = await MirrorDatabase.create(await TestPostgres.start(scope));
  const [{ url }, data, source] = [cluster, cluster.dataDirectory('n1'), join(scratch, 'source')];
  const keep = (name: string, from: string) => copyToFixture(from, join(fixture, name));
  const succeeds = async (...args: string[]): Promise<void> => {
    const { code, text } = await runProgram(main, ...args);
    assert.equal(code, 0, text);
  };
  const mirror = (...flags: string[]) => succeeds('mirror', 'run', '--once', '--url', url, '--database', database.url, ...flags);
  const limits = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };

  await using old = await Ledgerline.connect(url, limits);
  await old.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await old.accounts().hold({ ...PAYMENT, key: 'hold', expiresInMs: HOLD_MS });
  await old.accounts().transfer({ ...PAYMENT, key: 'kept' });
  await succeeds('backup', 'save', source, '--url', url);
  await old.accounts().transfer({ ...PAYMENT, key: 'lost' });
  const [kept, lost] = [(await old.get(FORK))?.place, (await old.get(FORK + 1))?.place];
  await mirror();
  await cluster.stop();
  await keep('old/data', data);
  await writeFile(join(fixture, 'places.json'), `${JSON.stringify({ kept, lost })}\n`);

  await rm(data, { recursive: true });
  await succeeds('restore', source, '--config', cluster.configFile('n1'), '--replace');
  await keep('new/data', data);
  cluster.startNode('n1');
  await ready(cluster);
  await using paused = await Ledgerline.connect(url, { ...limits, reconcile: true });
  await paused.accounts().transfer({ ...PAYMENT, key: 'resubmitted' });
  await mirror('--rewind');
  await writeFile(join(fixture, 'mirror.sql'), await database.dump('ledger'));
  const [backup, archive] = [join(scratch, 'backup'), join(scratch, 'archive')];
  for (const target of [backup, pathToFileURL(archive).href]) await succeeds('backup', 'save', target, '--url', url);
  await cluster.stop();
  await Promise.all([keep('data', data), keep('backup', backup), keep('archive', archive)]);

  const site = new FixtureSite(await temporaryDirectory(scope));
  await site.restorePaused((await releasedDeploy(commit)) as Deploy, source);
  await site.save(join(fixture, 'deploy'));
}
