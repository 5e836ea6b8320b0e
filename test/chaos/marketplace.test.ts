// A scoped Python service with three wallets, partial refunds and disputes has every cent of its fees right after a
// chaos run. LEDGERLINE_MARKETPLACE_SECONDS=60 is the long form, with the default faults and bounds, and a random seed.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { type ChaosOptions, runChaos } from '@ledgerline/client/testing';
import { shellLine } from '../../cmd/shared/shell.ts';
import { CLIENT_PYTHON, needs } from '../support/prerequisites.ts';
import { type CleanupScope, temporaryDirectory } from '../support/processes.ts';

const SECONDS = process.env.LEDGERLINE_MARKETPLACE_SECONDS;
const SHORT = { seed: 1, durationMs: 5_000, rate: 10, maxUnavailableMs: 120_000 };
const FAULTS = ['kill-leader', 'unknown-committed', 'late-commit', 'interrupt-service'];
const FOLDER = 'test/chaos/marketplace';
const GRANT = JSON.parse(readFileSync(join(FOLDER, 'grant.json'), 'utf8'));
const SERVICE = readFileSync(join(FOLDER, 'service.py'), 'utf8');

/** Computes the fee of each of the first two refunds by itself, so that the rounding errors add up. */
const OWN_ROUNDING = `
    if number <= 2:
        *parts, fee = (leg.amount for leg in ledger.transaction(payment).legs)
        amounts = [0, 0, amount, fee * amount // sum(parts)]
        return write("reverse", key=f"shop:refund:{order}:{number}", of=payment, amounts=amounts)`;

async function runMarketplace(scope: CleanupScope, source: string, options: ChaosOptions) {
  const cwd = await temporaryDirectory(scope);
  for (const folder of [FOLDER, 'client-sdk/python/src']) cpSync(folder, cwd, { recursive: true });
  cpSync('docs/quickstarts/pay.py', join(cwd, 'pay.py'));
  writeFileSync(join(cwd, 'service.py'), source);
  const [service, load, check] = ['service.py', 'load.py', 'check.py'].map((file) => shellLine([CLIENT_PYTHON, file]));
  const result = await runChaos({
    service,
    load,
    check,
    cwd,
    tls: true,
    gateway: true,
    grants: [GRANT],
    uniqueTags: ['order'],
    ...options,
  });
  const failed = result.checks.filter(({ status }) => status === 'failed');
  const message = [result.summary, ...failed.map(({ detail }) => detail), `Seed: ${result.seed}`].join('\n');
  return { ...result, failed, message, invariant: result.checks.find(({ name }) => name === 'invariant') };
}

describe('the scoped Python marketplace', { skip: needs('httpx') }, () => {
  test('passes with every cent of its fees right', async (context) => {
    const options = SECONDS === undefined ? { ...SHORT, faults: FAULTS } : { durationMs: 1000 * Number(SECONDS) };
    const { verdict, invariant, message } = await runMarketplace(context, SERVICE, options);
    assert.deepEqual([verdict, invariant?.status], ['PASS', 'passed'], message);
    context.diagnostic(`${message} ${invariant?.detail}`);
  });

  test('fails by one cent if it rounds the fee of each refund separately', async (context) => {
    const source = SERVICE.replace('payment = f"shop:pay:{order}"', (line) => line + OWN_ROUNDING);
    // `amounts` needs the rights to each leg.
    const grants = [{ ...GRANT, debit: [...GRANT.debit, 'fees:sales'], credit: [...GRANT.credit, 'wallets:*'] }];
    const { verdict, failed, message } = await runMarketplace(context, source, { ...SHORT, faults: [], grants });
    assert.deepEqual([verdict, failed.map(({ name }) => name)], ['FAIL', ['invariant']], message);
    assert.match(message, /after a refund of order 0-0, fees:sales is off by 1\b/);
  });
});
