// The fault `lose-site`: loses the cluster with its last seconds, then restores, reconciles and resumes it while queues
// redeliver. record/site-loss.ts defines what the checker expects afterwards.
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Random } from '../../shared/random.ts';
import { counted } from '../check/findings.ts';
import { now } from '../record/calls.ts';
import type { SiteLoss } from '../record/run-record.ts';
import type { Delivery } from '../service/load-balancer.ts';
import { settlesWithin } from '../service/shell-process.ts';
import type { Fault, FaultContext, FaultOutcome, SiteClients } from './fault.ts';
import { control, noEffect, observe, onEach, PROOF_MS } from './node-steps.ts';

/** The concurrent deliveries of each queue. */
const CONSUMERS = 8;
const RETRY_MS = 100;
/** The queues deliver for this long before the reconciliation starts, so that they would overtake it. */
const HEAD_START_MS = 1_000;
/** The time for the queues to drain once the cluster has resumed. */
const DRAIN_MS = 60_000;
const CALL = { deadlineMs: 60_000 };

type SiteContext = FaultContext & SiteClients;

export const LOSE_SITE: Fault = {
  name: 'lose-site',
  summary: 'On request only: loses all nodes and the last seconds, then restores, reconciles and resumes while queues redeliver.',
  proof: 'The restored log lacks acknowledged writes, and every redelivered request gets a final response.',
  needs: ['site'],
  holdMs: [2_000, 2_000],
  overheadMs: 10_000,
  async inject(faultContext) {
    const context = { ...faultContext, ...defined(faultContext.siteClients, 'the clients of the site') };
    const { backupTime, requests } = await loseSite(context);
    await control(context, 'site').restore();
    try {
      return await recover(context, await startRestored(context, backupTime), requests);
    } catch (error) {
      // The evidence needs a cluster that resolves keys. The first error is the one to report.
      await Promise.allSettled([control(context, 'site').resume()]);
      throw error;
    }
  },
};

/** The requests of the load span the backup, so the restored ledger has some of them. */
async function loseSite(context: SiteContext): Promise<{ readonly backupTime: number; readonly requests: readonly Delivery[] }> {
  const { target, ledger, bank, services, gateways, holdMs, signal } = context;
  const requests: Delivery[] = [];
  using _capture = services?.balancer?.capture((request) => requests.push(request));
  const runLoad = async (): Promise<void> => {
    const count = requests.length;
    await sleep(holdMs, undefined, { signal });
    if (context.needsRequests) await observe(context, PROOF_MS, () => requests[count]);
  };
  await bank.openAccounts(ledger);
  await runLoad();
  const backupTime = now();
  await control(context, 'site').saveBackup();
  await bank.payOrders(ledger);
  await runLoad();
  await bank.complete(ledger, signal);
  signal.throwIfAborted();
  const instances = [services, gateways].flatMap((group) => group?.names().map((name) => group.instance(name)) ?? []);
  const victims = [...target.nodes(), ...instances.map(({ name }) => name)];
  context.begin({ victims, description: 'lost the site, and restored it from a backup', removesQuorum: true });
  await Promise.all([...instances.map((instance) => instance.kill()), onEach(target.nodes(), control(context, 'processes').kill)]);
  return { backupTime, requests };
}

/** Ignores an interruption, because the checker needs the event. */
async function startRestored(context: SiteContext, backupTime: number): Promise<SiteLoss> {
  const time = now();
  await onEach(context.target.nodes(), control(context, 'processes').start);
  await context.monitor.recovered(new AbortController().signal);
  await using ledger = await connect(context, { reconcile: false });
  const { partitions } = await ledger.status(CALL);
  const restoredOffsets = partitions.map(({ restoredOffset }) => defined(restoredOffset, 'the restored offset'));
  const loss = { kind: 'site-loss', time, backupTime, restoredOffsets } as const;
  context.record(loss);
  return loss;
}

async function recover(context: SiteContext, loss: SiteLoss, requests: readonly Delivery[]): Promise<FaultOutcome> {
  const { bank, random } = context;
  await using usual = await connect(context, { reconcile: false });
  await using reconciling = await connect(context, { reconcile: true });
  const lost = await bank.lostWrites(loss);
  const writes = [...lost.committed, ...lost.failed].map((request) => (signal: AbortSignal) => bank.redeliver(usual, request, signal));
  await context.gateways?.heal();
  let isPaused = true;
  // A service that writes when it starts becomes ready only after the pause.
  const restarted = context.services?.heal(() => isPaused);
  const stopping = new AbortController();
  const signal = AbortSignal.any([context.signal, stopping.signal]);
  setMaxListeners(0, signal);
  const drained = Promise.all([redeliver(writes, random.fork('bank'), signal), redeliver(requests, random.fork('service'), signal)]);
  const stopped = Promise.allSettled([drained]);
  try {
    await sleep(HEAD_START_MS);
    await control(context, 'site').reconcile();
    await bank.resubmit(reconciling, lost);
    await context.resubmit();
    await control(context, 'site').resume();
    isPaused = false;
    await restarted;
    if (!(await settlesWithin(drained, DRAIN_MS)))
      return noEffect(`redelivered requests still failed ${DRAIN_MS / 1000} s after the cluster had resumed`);
  } finally {
    isPaused = false;
    stopping.abort();
    await stopped;
  }
  context.signal.throwIfAborted();
  await bank.deposit(usual, 'deposit-after-restore');
  if (context.needsRequests && requests.length === 0)
    return noEffect('the load sent no HTTP/1 write to CHAOS_SERVICE_URL that could be redelivered: add --resubmit');
  const redelivered = `${counted(writes.length, 'write')} and ${counted(requests.length, 'request')} of the load were redelivered`;
  const evidence = `the restore lost ${counted(lost.committed.length, 'committed write')} of the bank workload; ${redelivered}`;
  return { tookEffect: lost.committed.length > 0, evidence };
}

function connect({ target }: FaultContext, options: { readonly reconcile: boolean }): Promise<Ledgerline> {
  return Ledgerline.connect(target.url, { ...target.connectOptions, ...CALL, ...options, name: 'chaos-site' });
}

/** Delivers in random order, until each message has a final response or `signal` is aborted. */
async function redeliver(messages: readonly Delivery[], random: Random, signal: AbortSignal): Promise<void> {
  const queue = random.shuffle(messages);
  const consume = async (): Promise<void> => {
    for (let deliver = queue.shift(); deliver !== undefined && !signal.aborted; deliver = queue.shift()) {
      if (await deliver(signal)) continue;
      queue.push(deliver);
      await sleep(RETRY_MS);
    }
  };
  await Promise.all(Array.from({ length: CONSUMERS }, consume));
}
