// Runs rounds of payments against one system. After each round it compares every balance with the acknowledged
// payments, and throws if one differs.
import assert from 'node:assert/strict';
import type { Histogram } from 'node:perf_hooks';
import { setImmediate } from 'node:timers/promises';
import { type Rate, randomArrivals } from '../arrivals.ts';
import { callWhile } from '../measure.ts';
import { cpuMicroseconds, mainThreadMicroseconds, untilIdle } from '../server-usage.ts';
import { type SteadyState, steadyState, type Timing } from '../steady-state.ts';
import { ACCOUNTS, type Answer, book, FUNDS, type Leg, type PaymentSystem, picker, WORKLOADS, type Workload } from './workloads.ts';

/** How long a system may finish its background work after a round, so that it does not slow down the next system. */
const SETTLE_MS_MAX = 1500;
/** Differs from the seed of every round. */
const FILL_SEED = -2;

export interface Load {
  readonly workload: Workload;
  /** The number of calls in flight. */
  readonly inFlight: number;
  /** If set, each call is a `payMany` of this many payments. */
  readonly listLength?: number;
  /** Whether `payMany` asks for receipts. Default: true. */
  readonly receipts?: boolean;
}

export interface Round {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failed: number;
  /** CPU time for each payment. That of the servers includes their background work after the round. */
  readonly serversMicroseconds: number;
  readonly clientMicroseconds: number;
  /** The share of `serversMicroseconds` of the busiest server, such as the leader or the gateway. */
  readonly busiestMicroseconds: number;
  /** The same for the busiest main thread. */
  readonly mainThreadMicroseconds: number;
}

export interface RoundTiming extends Timing {
  /** Default: `SETTLE_MS_MAX`. */
  readonly settleMsMax?: number;
}

/** Measures one round of `call`, which resolves to the number of operations that it completed. */
export function measureCalls(
  call: () => Promise<number>,
  pids: readonly number[],
  options: RoundTiming & { readonly inFlight: number },
): Promise<Round> {
  return measureRound(() => steadyState(call, options), pids, options);
}

/** Adds the CPU times to the result of `run`. */
export async function measureRound(run: () => Promise<SteadyState>, pids: readonly number[], options: RoundTiming): Promise<Round> {
  const threadsBefore = pids.map(mainThreadMicroseconds);
  const serversBefore = pids.map((pid) => cpuMicroseconds([pid]));
  const clientBefore = process.cpuUsage();
  const { completed, ...measured } = await run();
  const client = process.cpuUsage(clientBefore);
  await untilIdle(pids, options.settleMsMax ?? SETTLE_MS_MAX);
  const servers = pids.map((pid, at) => (cpuMicroseconds([pid]) - (serversBefore[at] as number)) / completed);
  const threads = pids.map((pid, at) => (mainThreadMicroseconds(pid) - (threadsBefore[at] as number)) / completed);
  return {
    ...measured,
    failed: 0,
    serversMicroseconds: servers.reduce((sum, one) => sum + one, 0),
    busiestMicroseconds: Math.max(0, ...servers),
    mainThreadMicroseconds: Math.max(0, ...threads),
    clientMicroseconds: (client.user + client.system) / completed,
  };
}

export class Driver {
  readonly system: PaymentSystem;
  readonly #expected: number[];
  /** The failed calls of the current round. */
  readonly #failed = new Map<string, readonly Leg[]>();
  #keys = 0;

  /** Pass `sharing` if another driver pays between the same accounts. The two systems must use distinct keys. */
  constructor(system: PaymentSystem, sharing?: Driver) {
    this.system = system;
    this.#expected = sharing === undefined ? new Array<number>(system.accounts ?? ACCOUNTS).fill(FUNDS) : sharing.#expected;
  }

  /** The work is comparable only if the system declines an overdraft, and pays once for each key. */
  async checkGuards(workload: Workload): Promise<void> {
    const payment = WORKLOADS[workload](picker(0));
    const answers = [];
    for (const [key, legs] of [['overdraft', [[0, 1, 2 * FUNDS]]] as const, ['repeated', payment] as const]) {
      answers.push(await this.system.pay(key, legs), await this.system.pay(key, legs));
    }
    assert.deepEqual(answers, ['declined', 'repeat', 'paid', 'repeat']);
    book(this.#expected, payment);
  }

  /** Makes `count` calls, one at a time. The next round reports their failures, and checks their effects. */
  async warmUp(load: Load, count: number): Promise<void> {
    const call = this.callOf(load, 0);
    for (let made = 0; made < count; made++) await call();
  }

  /** Makes at least `count` payments. The next round reports their failures, and checks their effects. */
  async fill(load: Load, count: number): Promise<void> {
    const end = this.#keys + count;
    const pay = this.callOf(load, FILL_SEED);
    // The calls of a closed client fail without I/O, and would block the event loop until the end.
    const call = () => pay().then(() => setImmediate());
    await callWhile({ outstanding: load.inFlight, condition: () => this.#keys < end, call });
  }

  /** Makes calls at random times, and returns their latency in microseconds. The caller checks their effects. */
  atRate(load: Load, rate: Rate): Promise<Histogram> {
    return randomArrivals(this.callOf(load, this.#keys), rate);
  }

  /** The same seed gives every system the same payments. */
  async round(load: Load, timing: Timing, seed: number): Promise<Round> {
    const round = await this.uncheckedRound(load, timing, seed);
    await this.checkBalances();
    return round;
  }

  /** As `round`, but the caller must call `checkBalances` after its last round. */
  async uncheckedRound(load: Load, timing: RoundTiming, seed: number): Promise<Round> {
    const endRound = this.system.startRound?.();
    const measured = await measureCalls(this.callOf(load, seed), this.system.pids, { ...timing, inFlight: load.inFlight });
    endRound?.();
    return { ...measured, failed: await this.resolveFailed() };
  }

  /** Books the failed calls that paid nevertheless, and returns the number of all failed calls. */
  async resolveFailed(): Promise<number> {
    const failed = this.#failed.size;
    await Promise.all([...this.#failed].map(async ([key, legs]) => (await this.system.hasPaid?.(key)) && book(this.#expected, legs)));
    this.#failed.clear();
    return failed;
  }

  async checkBalances(): Promise<void> {
    const message = `the balances of ${this.system.name} differ from the acknowledged payments`;
    assert.deepEqual(await this.system.balances(), this.#expected, message);
  }

  /** The call resolves to the number of its acknowledged payments. The caller checks their effects. */
  callOf({ workload, listLength, receipts = true }: Load, seed: number): () => Promise<number> {
    const { system } = this;
    const pick = picker(seed, system.accounts);
    const legsOf = WORKLOADS[workload];
    if (listLength === undefined) {
      return () => {
        const key = `payment-${++this.#keys}`;
        const legs = legsOf(pick);
        return system.pay(key, legs).then((answer) => this.#record(answer, key, legs));
      };
    }
    return async () => {
      const payments = Array.from({ length: listLength }, () => ({ key: `payment-${++this.#keys}`, legs: legsOf(pick) }));
      const answers = await system.payMany?.(payments, { receipts });
      assert(answers?.length === listLength, `${system.name} must answer each payment of a list`);
      return payments.reduce((sum, { key, legs }, at) => sum + this.#record(answers[at] as Answer, key, legs), 0);
    };
  }

  /** Returns 1 if the payment was acknowledged. */
  #record(answer: Answer, key: string, legs: readonly Leg[]): number {
    if (answer === 'declined') throw new Error(`${this.system.name} declined ${key}, although the payer has the funds`);
    if (answer === 'failed') {
      this.#failed.set(key, legs);
      return 0;
    }
    // `repeat` means that a retry of the client found its own first attempt. The balances show whether it paid once.
    book(this.#expected, legs);
    return 1;
  }
}
