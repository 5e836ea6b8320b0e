// The card recipe as a service under faults, with the load and the check of card-network/.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { runChaos } from '@ledgerline/client/testing';
import { shellLine } from '../../cmd/shared/shell.ts';
import { temporaryDirectory } from '../support/processes.ts';

const EXAMPLES = resolve('build/client-sdk/examples');
const node = (path: string): string => shellLine([process.execPath, path]);

async function run(examples: string, faults: string[], out: string) {
  const [load, check] = ['load.js', 'check.js'].map((name) => node(join(import.meta.dirname, 'card-network', name)));
  const service = node(join(examples, 'card-service.js'));
  const { verdict, checks } = await runChaos({
    seed: 1,
    durationMs: 3_000,
    rate: 5,
    maxUnavailableMs: 120_000,
    service,
    load,
    check,
    faults,
    out,
  });
  const failed = checks.filter(({ status }) => status === 'failed' || status === 'inconclusive').map(({ name }) => name);
  return { verdict, failed, detail: checks.find(({ name }) => name === 'invariant')?.detail ?? '' };
}

test('the card service keeps every cent while it and the leader are killed', async (context) => {
  const { verdict, failed, detail } = await run(
    EXAMPLES,
    ['kill-leader', 'kill-service', 'late-commit'],
    await temporaryDirectory(context),
  );
  assert.deepEqual([verdict, failed], ['PASS', []], detail);
  assert.match(detail, /^\d+ debits were each posted once/);
});

test('the check fails if the card recipe makes a new key on each retry', async (context) => {
  const examples = await temporaryDirectory(context);
  cpSync(EXAMPLES, examples, { recursive: true });
  symlinkSync(resolve('node_modules'), join(examples, 'node_modules'));
  writeFileSync(join(examples, 'package.json'), '{"type":"module"}\n');
  const recipe = join(examples, 'recipes/card-authorisation.js');
  // The key of an authorisation stays, because `cancel` resolves it: without it, the check would fail without a retry.
  writeFileSync(recipe, readFileSync(recipe, 'utf8').replace(/key: `(?!\$\{prefix\}authorise)[^`]*`/g, 'key: crypto.randomUUID()'));
  const { verdict, failed, detail } = await run(examples, ['kill-service'], await temporaryDirectory(context));
  assert.deepEqual([verdict, failed], ['FAIL', ['service-outcomes', 'invariant']]);
  assert.match(detail, /in the ledger, but -?\d+ in the network's record/);
});
