// The faults that kill, pause and restart gateways and instances of the user's service while they are busy, and that
// of the webhook receiver.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Interception } from '../service/load-balancer.ts';
import type { Service } from '../service/service.ts';
import type { Message } from '../traffic/traffic.ts';
import { SLOW_WEBHOOK_MS } from '../traffic/webhook-receiver.ts';
import type { Fault, FaultContext, FaultOutcome } from './fault.ts';
import { OUTCOME_FAULTS } from './outcome-faults.ts';
import { hasMessages, nextMessage, trafficOf } from './traffic-steps.ts';

/** How long to wait for traffic to any instance. It allows for load generator startup and a cluster failover. */
const TRAFFIC_WAIT_MS = 15_000;
/** How long to wait for a request to a particular instance. The load generator may have no connection to it. */
const INSTANCE_WAIT_MS = 1_000;
/** A fault hits at most this long after a request arrives, which is about the time of a commit. */
const REQUEST_DELAY_MS_MAX = 5;

/** The processes that a fault hits. */
type Kind = 'service' | 'gateway';

const SUBJECTS: Readonly<Record<Kind, string>> = { service: 'an instance of your service', gateway: 'a gateway' };

const killFault = (kind: Kind): Fault => ({
  name: `kill-${kind}`,
  summary: `Kills ${SUBJECTS[kind]} as it responds, so that the response is lost, and then one during a request.`,
  proof: 'The process exited because of SIGKILL.',
  needs: [kind],
  holdMs: [500, 1_500],
  overheadMs: 2_000,
  async inject(context) {
    const services = instancesOf(context, kind);
    const names = services.names();
    // The first kill follows the commit of a request, so its retry must be deduplicated. The second may precede it.
    const responder = await intercept(context, services, { phase: 'response', limitMs: TRAFFIC_WAIT_MS });
    const first = responder ?? context.random.pick(names);
    const second = names[(names.indexOf(first) + 1) % names.length] ?? first;
    const victims = [...new Set([first, second])];
    context.begin({ victims, description: `killed ${first} and then ${second === first ? 'its restart' : second} with SIGKILL` });
    const one = await killAndRestart(context, services, first, responder !== undefined);
    await intercept(context, services, { phase: 'request', instance: second, limitMs: INSTANCE_WAIT_MS });
    const other = await killAndRestart(context, services, second);
    const lost = responder === undefined ? '' : ', and a response was lost';
    return { tookEffect: one.tookEffect || other.tookEffect, evidence: `${one.evidence}${lost}; ${other.evidence}` };
  },
});

const pauseFault = (kind: Kind): Fault => ({
  name: `pause-${kind}`,
  summary: `Suspends ${SUBJECTS[kind]} with SIGSTOP during a request, and resumes it.`,
  proof: 'The operating system reported the process as stopped.',
  needs: [kind],
  holdMs: [1_500, 3_000],
  overheadMs: 300,
  async inject(context) {
    const services = instancesOf(context, kind);
    const name =
      (await intercept(context, services, { phase: 'request', limitMs: TRAFFIC_WAIT_MS })) ?? context.random.pick(services.names());
    // An instance that has crashed, or that a concurrent fault has killed, cannot be suspended.
    await services.instance(name).ensureRunning();
    context.begin({ victims: [name], description: `paused ${name} with SIGSTOP` });
    try {
      if (!(await services.instance(name).pause())) return { tookEffect: false, evidence: `${name} was not running` };
      await sleep(context.holdMs, undefined, { signal: context.signal });
      return { tookEffect: true, evidence: `${name} was in the stopped state, with ${requests(services.inFlight(name))} in flight` };
    } finally {
      services.instance(name).resume();
    }
  },
});

/** Before it is killed, an instance whose message was dropped has this long to acknowledge unfinished work. */
const DROPPED_MS = 200;
const MOMENTS = [
  { type: 'write', action: 'drop', text: 'before its write reached the cluster' },
  { type: 'response', action: 'pass', text: 'just after a receipt' },
  { type: 'event', action: 'pass', text: 'just after an event of the log' },
  { type: 'webhook', action: 'drop', text: 'before its webhook was delivered' },
] as const;

const INTERRUPT_SERVICE: Fault = {
  name: 'interrupt-service',
  summary: 'Kills an instance of your service as it sends a write or a webhook, and just after it gets a receipt or an event.',
  proof: 'The process exited because of SIGKILL at each of these moments that the service has.',
  needs: ['service', 'network'],
  holdMs: [200, 1_500],
  overheadMs: 2_500,
  async inject(context) {
    const services = instancesOf(context, 'service');
    const outcomes: FaultOutcome[] = [];
    const skipped: Message['type'][] = [];
    let hasKilled = false;
    for (const { type, action, text } of MOMENTS) {
      if (!(await hasMessages(context, type))) {
        skipped.push(type);
        continue;
      }
      if (outcomes.length === 0) context.begin({ victims: services.names(), description: 'killed instances during their work' });
      const message = await nextMessage(context, type, action);
      if (message === undefined) {
        // A service may read the log only when it starts, and send webhooks only for rare events.
        outcomes.push({ tookEffect: type === 'event' || type === 'webhook', evidence: `the service had no further ${type}` });
        continue;
      }
      await sleep(action === 'drop' ? DROPPED_MS : context.random.integer(0, REQUEST_DELAY_MS_MAX));
      // The sender of a webhook is unknown if it used the load's URL.
      const names = message.instance === '' ? services.names() : [message.instance];
      const { tookEffect } = allOf(await Promise.all(names.map((name) => killAndRestart(context, services, name, true))));
      hasKilled ||= tookEffect;
      outcomes.push({ tookEffect, evidence: `${names.join(' and ')} ${tookEffect ? 'exited on SIGKILL' : 'had stopped running'} ${text}` });
    }
    if (outcomes.length === 0) return undefined;
    if (!hasKilled) outcomes.push({ tookEffect: false, evidence: 'no instance was killed' });
    return { ...allOf(outcomes), shouldRepeat: () => skipped.some((type) => trafficOf(context).firstTimes.has(type)) };
  },
};

const WEBHOOK_ERRORS: Fault = {
  name: 'webhook-errors',
  summary: 'Makes the webhook receiver lose a response, then fail with 503, and then respond slowly.',
  proof: 'A webhook of your service met at least the first of these.',
  needs: ['service'],
  holdMs: [1_000, 10_000],
  overheadMs: 1_000,
  async inject(context) {
    if (!(await hasMessages(context, 'webhook'))) return undefined;
    const traffic = trafficOf(context);
    context.begin({ victims: [], description: 'made the webhook receiver unreliable' });
    for (const action of ['disconnect', 'fail', 'timeout'] as const) {
      if ((await nextMessage(context, 'webhook', action)) === undefined)
        return action === 'disconnect'
          ? { tookEffect: false, evidence: 'the service sent no further webhook' }
          : { tookEffect: true, evidence: 'lost a response, but further webhooks were too rare for the other errors' };
      if (action !== 'fail') continue;
      traffic.rule = ({ type }) => (type === 'webhook' ? action : 'pass');
      await sleep(context.holdMs, undefined, { signal: context.signal }).finally(() => {
        traffic.rule = undefined;
      });
    }
    return {
      tookEffect: true,
      evidence: `lost a response, failed for ${context.holdMs} ms, and delayed a response by ${SLOW_WEBHOOK_MS} ms`,
    };
  },
};

const KILL_ALL_GATEWAYS: Fault = {
  name: 'kill-all-gateways',
  summary: 'Kills all gateways at once during a request, and restarts them.',
  proof: 'Every process exited because of SIGKILL.',
  needs: ['gateway'],
  holdMs: [1_000, 3_000],
  overheadMs: 1_200,
  async inject(context) {
    const gateways = instancesOf(context, 'gateway');
    const victims = gateways.names();
    await intercept(context, gateways, { phase: 'request', limitMs: TRAFFIC_WAIT_MS });
    context.begin({ victims, description: 'killed all gateways with SIGKILL', removesQuorum: true });
    return allOf(await Promise.all(victims.map((name) => killAndRestart(context, gateways, name))));
  },
};

const RESTART_GATEWAY: Fault = {
  name: 'restart-gateway',
  summary: 'Shuts down one gateway after another with SIGTERM during a request, and restarts it.',
  proof: 'Each process exited with status 0.',
  needs: ['gateway'],
  holdMs: [200, 1_000],
  overheadMs: 2_500,
  async inject(context) {
    const gateways = instancesOf(context, 'gateway');
    const victims = context.random.shuffle(gateways.names());
    context.begin({ victims, description: `restarted ${victims.join(' and then ')} with SIGTERM` });
    const outcomes: FaultOutcome[] = [];
    for (const name of victims) {
      await intercept(context, gateways, { phase: 'request', instance: name, limitMs: INSTANCE_WAIT_MS });
      const inFlight = requests(gateways.inFlight(name));
      const tookEffect = await gateways.instance(name).stop();
      const result = tookEffect ? 'exited with status 0' : 'did not exit with status 0';
      outcomes.push({ tookEffect, evidence: `${name} ${result} after SIGTERM with ${inFlight} in flight` });
      await sleep(context.holdMs / victims.length, undefined, { signal: context.signal });
      await gateways.instance(name).ensureRunning();
    }
    return allOf(outcomes);
  },
};

export const SERVICE_FAULTS: Fault[] = [killFault('service'), pauseFault('service'), INTERRUPT_SERVICE, ...OUTCOME_FAULTS, WEBHOOK_ERRORS];
export const GATEWAY_FAULTS: Fault[] = [killFault('gateway'), KILL_ALL_GATEWAYS, pauseFault('gateway'), RESTART_GATEWAY];

function allOf(outcomes: readonly FaultOutcome[]): FaultOutcome {
  return { tookEffect: outcomes.every(({ tookEffect }) => tookEffect), evidence: outcomes.map(({ evidence }) => evidence).join('; ') };
}

async function intercept(
  context: FaultContext,
  services: Service,
  interception: Omit<Interception, 'signal'>,
): Promise<string | undefined> {
  const { random, signal } = context;
  const name = await services.intercept({ ...interception, signal });
  if (interception.phase === 'request') await sleep(random.integer(0, REQUEST_DELAY_MS_MAX));
  signal.throwIfAborted();
  return name;
}

async function killAndRestart(context: FaultContext, services: Service, name: string, isBusy = false): Promise<FaultOutcome> {
  const inFlight = services.inFlight(name);
  const tookEffect = await services.instance(name).kill();
  if (tookEffect && services === context.services) {
    const { counts } = trafficOf(context);
    counts.kills++;
    if (isBusy || inFlight > 0) counts.interruptingKills++;
  }
  await sleep(context.holdMs / 2, undefined, { signal: context.signal });
  await services.instance(name).ensureRunning();
  return {
    tookEffect,
    evidence: tookEffect ? `${name} exited on SIGKILL with ${requests(inFlight)} in flight` : `${name} was not running`,
  };
}

function instancesOf({ services, gateways }: FaultContext, kind: Kind): Service {
  const instances = kind === 'service' ? services : gateways;
  if (instances === undefined) throw new TypeError(`a ${kind} fault was scheduled without a ${kind}`);
  return instances;
}

function requests(count: number): string {
  return count === 1 ? '1 request' : `${count} requests`;
}
