// The faults that force an unknown outcome on the user's service. Each selects one write of every kind, and fails its
// retries too, because the service's error handling runs only when its client library gives up.
import { counted } from '../check/findings.ts';
import type { ServiceCount } from '../record/run-record.ts';
import type { Action, Message, Write } from '../traffic/traffic.ts';
import type { Fault, FaultContext, FaultOutcome } from './fault.ts';
import { hasMessages, MESSAGE_WAIT_MS, trafficOf, waitFor } from './traffic-steps.ts';

/** How long to wait for a write of another kind, such as the capture that follows a hold. */
const NEXT_KIND_MS = 3_000;
/** Bounds the duration of a fault. */
const KINDS_MAX = 8;
/** The service has given up on a write if it has not retried it for this long, nor for its next backoff. */
const SILENCE_MS = 2_500;
const BACKOFF_FACTOR_MAX = 3;
/** A correct service and its load retry forever. Their write succeeds after `holdMs` and this many retries. */
const RETRIES_MIN = 10;
const RETRY_MS_MAX = 30_000;

interface ForcedOutcome extends Pick<Fault, 'name' | 'summary' | 'proof'> {
  readonly count: ServiceCount;
  /** Whether the write or its acknowledgement is withheld. */
  readonly withholds: 'write' | 'response';
  /** With `timeout`, the retries get `fail`, and the write is delivered at the end. */
  readonly action: Action;
}

const OUTCOMES: readonly ForcedOutcome[] = [
  {
    name: 'unknown-committed',
    summary: 'Commits a write of your service, but reports an unknown outcome for it and its retries.',
    proof: 'The acknowledgement was replaced with an error.',
    count: 'unknownCommitted',
    withholds: 'response',
    action: 'fail',
  },
  {
    name: 'unknown-uncommitted',
    summary: 'Discards a write of your service and its retries, and reports an unknown outcome.',
    proof: 'No attempt was forwarded to the cluster.',
    count: 'unknownUncommitted',
    withholds: 'write',
    action: 'fail',
  },
  {
    name: 'late-commit',
    summary: 'Lets a write of your service time out, and delivers it after the service has given up.',
    proof: 'The cluster committed the delayed write, or rejected it for good.',
    count: 'lateCommit',
    withholds: 'write',
    action: 'timeout',
  },
  {
    name: 'lost-response',
    summary: 'Commits a write of your service, but closes the connection before the response, and fails its retries.',
    proof: 'The acknowledgement was discarded.',
    count: 'lostResponse',
    withholds: 'response',
    action: 'disconnect',
  },
];

export const OUTCOME_FAULTS = OUTCOMES.map(
  (outcome): Fault => ({
    ...outcome,
    needs: ['service', 'network'],
    holdMs: [2_500, 15_000],
    overheadMs: 0,
    inject: async (context) => ((await hasMessages(context, 'write')) ? new Injection(outcome, context).run() : undefined),
  }),
);

interface Victim {
  readonly write: Write;
  retries: number;
  lastAttemptAt: number;
  /** The time between the last two attempts. */
  backoffMs: number;
}

class Injection {
  readonly #outcome: ForcedOutcome;
  readonly #context: FaultContext;
  /** By key, until their retries may succeed. */
  readonly #victims = new Map<string, Victim>();
  /** Excludes kinds that first appear during the fault, because they may be the service's reaction to it. */
  readonly #untestedKinds: Set<string>;
  #hasBegun = false;

  constructor(outcome: ForcedOutcome, context: FaultContext) {
    this.#outcome = outcome;
    this.#context = context;
    this.#untestedKinds = new Set([...trafficOf(context).kinds].slice(-KINDS_MAX));
  }

  async run(): Promise<FaultOutcome> {
    const context = this.#context;
    const traffic = trafficOf(context);
    traffic.rule = (message) => {
      const action = this.#decide(message);
      if (action === 'pass' || message.write === undefined) return action;
      const { key, kind } = message.write;
      traffic.counts[this.#outcome.count]++;
      traffic.unresolved.set(key, { key, kind, fault: this.#outcome.name });
      return action;
    };
    try {
      if (!(await waitFor(context, () => this.#victims.size > 0, MESSAGE_WAIT_MS)))
        return { tookEffect: false, evidence: 'the service made no new write; the load must send new orders until it is stopped' };
      const victims: Victim[] = [];
      let tookEffect = true;
      do {
        const selected = [...this.#victims.values()];
        victims.push(...selected);
        if ((await Promise.all(selected.map((victim) => this.#release(victim)))).includes(false)) tookEffect = false;
      } while (await waitFor(context, () => this.#victims.size > 0, this.#untestedKinds.size > 0 ? NEXT_KIND_MS : 0));
      const failed = victims.map(({ write, retries }) => `${counted(retries + 1, 'attempt')} of ${write.kind} under the key ${write.key}`);
      return { tookEffect, evidence: `failed ${failed.join(', ')}${tookEffect ? '' : ', but could not deliver it afterwards'}` };
    } finally {
      traffic.rule = undefined;
    }
  }

  #decide({ type, write, instance }: Message): Action {
    if (write === undefined) return 'pass';
    const { withholds, action } = this.#outcome;
    const victim = this.#victims.get(write.key);
    if (victim !== undefined) {
      victim.retries++;
      victim.backoffMs = victim.retries === 1 && action === 'timeout' ? 0 : performance.now() - victim.lastAttemptAt;
      victim.lastAttemptAt = performance.now();
      return action === 'timeout' ? 'fail' : action;
    }
    if (type !== withholds) return 'pass';
    if (type === 'write' && trafficOf(this.#context).wasForwarded(write)) return 'pass';
    if (!this.#untestedKinds.delete(write.kind) && this.#hasBegun) return 'pass';
    if (!this.#hasBegun) this.#context.begin({ victims: [instance], description: `withheld a ${withholds} of ${instance}` });
    this.#hasBegun = true;
    this.#victims.set(write.key, { write, retries: 0, backoffMs: 0, lastAttemptAt: performance.now() });
    return action;
  }

  /** Waits until the service has given up or retried long enough. Returns false if a late write was not decided. */
  async #release(victim: Victim): Promise<boolean> {
    const context = this.#context;
    const { write } = victim;
    let start = { time: performance.now(), retries: 0 };
    if (write.isAwaited()) {
      await waitFor(context, () => !write.isAwaited(), MESSAGE_WAIT_MS);
      victim.lastAttemptAt = performance.now();
      start = { time: victim.lastAttemptAt, retries: victim.retries };
    }
    const hasGivenUp = (): boolean =>
      performance.now() - victim.lastAttemptAt >= Math.max(SILENCE_MS, BACKOFF_FACTOR_MAX * victim.backoffMs);
    const hasPersisted = (): boolean => victim.retries - start.retries >= RETRIES_MIN && performance.now() - start.time >= context.holdMs;
    await waitFor(context, () => hasGivenUp() || hasPersisted(), RETRY_MS_MAX);
    const isDecided =
      this.#outcome.action !== 'timeout' || (await waitFor(context, () => trafficOf(context).deliver(write), MESSAGE_WAIT_MS));
    this.#victims.delete(write.key);
    return isDecided;
  }
}
