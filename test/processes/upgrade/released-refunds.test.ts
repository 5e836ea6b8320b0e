// Strict level 3 with a leader of 0.6.0, which ignores `strict_refunds`, so that the SDK checks the originals.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { needs } from '../../support/prerequisites.ts';
import { MAIN, READY_MS, ready, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { releasedVersion } from '../../support/released.ts';
import { checkStrictRefunds, REFUSED, toppedUp, WALLETS } from '../../support/strict-refunds.ts';
import { collectWarnings } from '../../support/warnings.ts';
import { Payments } from '../archive/payments.ts';
import { displace, MiB } from '../archive/progress.ts';

test('level 3 refuses a refund after a top-up with a leader of 0.6.0', { skip: needs('the release history') }, async (t) => {
  const warnings = collectWarnings(t);
  const { main } = await releasedVersion('6f3c8a0');
  const cluster = await startCluster(t, { nodes: 1, partitions: 2, program: () => main });
  await ready(cluster);
  await checkStrictRefunds(cluster.url);
  assert.equal(warnings.length, 1);

  await using ledger = await Ledgerline.connect(cluster.url, { strict: 3, deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const refund = (signal?: AbortSignal) => ledger.accounts().reverse({ key: 'refund', of: 'unknown', amount: 1n, signal });
  await assert.rejects(refund(AbortSignal.timeout(100)), { code: 'ABORTED', outcome: 'none' });
  await assert.rejects(refund(), { code: 'INVALID', outcome: 'none', message: /earlier release/ });
  assert.equal(await ledger.committedOffset(), 0);
});

test('one client checks archived originals before and after a rollback to 0.6.0', { skip: needs('the release history') }, async (t) => {
  let program = MAIN;
  const archive = { url: pathToFileURL(await temporaryDirectory(t)).href };
  const cluster = await startCluster(t, { nodes: 1, storage: { retention: { bytes: '2MiB' } }, archive, program: () => program });
  await using ledger = await Ledgerline.connect(cluster.url, { strict: 3, deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const accounts = ledger.accounts();
  await accounts.open(WALLETS);
  await accounts.transferMany([toppedUp('topped-up'), toppedUp('plain', 0n)]);
  await displace(ledger, await Payments.open(ledger), 2 * MiB);
  const check = async (key: string) => {
    await accounts.reverse({ key, of: 'plain', amount: 1n });
    await assert.rejects(accounts.reverse({ key: 'refused', of: 'topped-up', amount: 1n }), REFUSED);
  };
  await check('before');
  await cluster.kill('n1', 'SIGTERM');
  program = (await releasedVersion('6f3c8a0')).main;
  cluster.startNode('n1');
  await check('after');
});
