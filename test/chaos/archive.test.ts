// Chaos runs with an archive. `make chaos-run ARCHIVE=1` is the long form, and `make chaos-planted-bugs` proves with
// planted bugs that such a run can fail.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runChaos } from '@ledgerline/client/testing';
import { FAULTS } from '../../cmd/chaos/faults/catalog.ts';
import { readRun } from '../../cmd/chaos/record/read-run.ts';
import { temporaryDirectory } from '../support/processes.ts';

/** The machine may be overloaded, so the runs do not judge how fast the cluster recovers. */
const SETTINGS = { archive: true, seed: 1, durationMs: 1_000, rate: 60, maxUnavailableMs: 120_000 };

test('a run survives every fault of the archive, and its restored node equals the replicas', async (context) => {
  const out = await temporaryDirectory(context);
  const faults = ['lost-key-index', ...FAULTS.filter(({ needs }) => needs.includes('archive')).map(({ name }) => name)];
  const result = await runChaos({ ...SETTINGS, faults, partitions: 2, out });
  assert.equal(result.verdict, 'PASS', result.summary);
  for (const name of ['archive', 'restore', 'replicas', 'faults'])
    assert.equal(result.checks.find((check) => check.name === name)?.status, 'passed', name);
  assert.ok(result.counts.faults >= faults.length);

  const { replicas } = await readRun(out);
  const partitionsOf = (name: string) => replicas.filter(({ node }) => node === name).map(({ node: _, ...replica }) => replica);
  assert.equal(partitionsOf('restored').length, 2);
  assert.deepEqual(partitionsOf('restored'), partitionsOf('n1'));
});

test('a run that never compacts is inconclusive', async (context) => {
  const { verdict, summary } = await runChaos({ ...SETTINGS, faults: [], out: await temporaryDirectory(context) });
  assert.equal(verdict, 'INCONCLUSIVE');
  assert.match(summary, /No node compacted its log/);
});
