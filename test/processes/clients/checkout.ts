// The chaos run of a checkout service: customers retry each order until it is confirmed, and each must be paid once.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { type ChaosContext, type ChaosResult, runChaos } from '@ledgerline/client/testing';
import { READY_MS } from '../../support/processes.ts';
import type { Command } from './language.ts';

const CUSTOMERS = ['a', 'b', 'c'];
const PAUSE_MS = 200;
const FAULTS = ['unknown-committed', 'unknown-uncommitted', 'late-commit', 'lost-response', 'kill-service', 'kill-gateway', 'kill-leader'];
/** The machine may be overloaded, so the run does not judge how fast the cluster recovers. */
const SETTINGS = { seed: 1, durationMs: 2_000, rate: 5, maxUnavailableMs: 120_000, gateway: true, tls: true, uniqueTags: ['order'] };

/** Returns 503 after a connection failure too. */
async function place(url: string): Promise<number> {
  try {
    const response = await fetch(url, { method: 'POST', signal: AbortSignal.timeout(30_000) });
    await response.arrayBuffer();
    return response.status;
  } catch {
    return 503;
  }
}

export async function runCheckout(command: Command, cwd: string): Promise<ChaosResult> {
  const confirmed: string[] = [];
  let hasEnded = false;
  const shop = async (customer: string, { serviceUrl, signal }: ChaosContext): Promise<void> => {
    for (let number = 1; !hasEnded; await sleep(PAUSE_MS)) {
      const status = await place(`${serviceUrl}/${customer}-${number}`);
      if (status === 503) continue;
      assert.equal(status, 200);
      confirmed.push(`${customer}-${number++}`);
      if (signal.aborted) return;
    }
  };
  const check = async ({ url, connectOptions }: ChaosContext): Promise<void> => {
    const ledger = await Ledgerline.connect(url, { ...connectOptions, deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
    try {
      const paid: string[] = [];
      for await (const { tags, amount } of ledger.accounts().statement('shop')) paid.push(`${tags?.order}: ${amount}`);
      assert.deepEqual(paid.sort(), confirmed.map((order) => `${order}: 100`).sort());
    } finally {
      await ledger.close();
    }
  };
  const service = command.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ');
  const load = (context: ChaosContext) => Promise.all(CUSTOMERS.map((customer) => shop(customer, context)));
  try {
    return await runChaos({ ...SETTINGS, faults: process.env.FAULTS === 'all' ? undefined : FAULTS, service, load, check, cwd });
  } finally {
    hasEnded = true;
  }
}
