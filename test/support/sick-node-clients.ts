// The clients of the scenarios in sick-node-scenarios.ts. Each pays, reads and tails, and measures its pauses.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ledgerline } from '@ledgerline/client';
import { Driver } from '../../cmd/chaos/workloads/driver.ts';
import { keyJson } from '../../rpc/formats/transaction-json.ts';

const THINK_TIME_MS = 50;
/** Each tail chooses a random node, so with this many, one is on the sick node in nine runs out of ten. */
const TAILS = 6;
/** Progress means this many further operations, so that reads which choose a random node meet the sick one. */
const OPERATIONS = 10;

export const ACTIVITIES = ['writes', 'linearizable reads', 'reads by offset', 'tails'] as const;
export type Activity = (typeof ACTIVITIES)[number];

/** One loop of calls, or one tail. */
interface Actor {
  readonly activity: Activity;
  /** The number of completed calls, or the last received offset. */
  count: number;
  advancedAt: number;
  longestPauseMs: number;
}

export class PayingClient {
  readonly name: string;
  readonly #ledger: Ledgerline;
  readonly #partition: number;
  readonly #errors: unknown[] = [];
  readonly #driver = new Driver((error) => this.#errors.push(error));
  readonly #actors: Actor[] = [];
  readonly #payments: { readonly key: string; readonly offset: number }[] = [];

  /** Only the SDK retries, so any error fails the scenario. */
  constructor(name: string, ledger: Ledgerline, partition: number) {
    this.name = name;
    this.#ledger = ledger;
    this.#partition = partition;
  }

  async start(): Promise<void> {
    const partition = this.#partition;
    const accounts = this.#ledger.accounts({ partition });
    const [from, to] = [`${this.name}:cards`, `${this.name}:shop`];
    await accounts.open([from, to].map((id) => ({ id, asset: 'EUR/2', min: null })));
    this.#repeat('writes', async (sequence) => {
      const key = `${this.name}/${sequence}`;
      const { offset } = await accounts.transfer({ key, from, to, amount: 1n });
      this.#payments.push({ key, offset });
    });
    this.#repeat('linearizable reads', async () => {
      const paid = this.#payments.length;
      assert.ok(((await accounts.get(to))?.balance ?? -1n) >= paid, 'a read includes every acknowledged payment');
    });
    this.#repeat('reads by offset', async () => {
      const offset = this.#lastOffset;
      assert.equal((await this.#ledger.get(offset, { partition }))?.offset, offset);
    });
    for (let count = 0; count < TAILS; count++) this.#follow().catch((error: unknown) => this.#errors.push(error));
  }

  /** Returns a function that lists the activities that have not made enough progress since this call. */
  expectProgress(): () => string[] {
    const goals = this.#actors.map((actor) => ({
      actor,
      goal: (actor.activity === 'tails' ? this.#lastOffset : actor.count) + OPERATIONS,
    }));
    return () => {
      assert.ifError(this.#errors[0]);
      return goals.filter(({ actor, goal }) => actor.count < goal).map(({ actor }) => `${actor.activity} of ${this.name}`);
    };
  }

  resetPauses(): void {
    for (const actor of this.#actors) actor.longestPauseMs = 0;
  }

  longestPauseMs(activity: Activity): number {
    return Math.max(...this.#actors.filter((actor) => actor.activity === activity).map(({ longestPauseMs }) => longestPauseMs));
  }

  /** Stops the calls, and checks that the log has each payment once, at the offset of its receipt. */
  async checkLog(): Promise<void> {
    await this.#driver.stop();
    assert.ifError(this.#errors[0]);
    const partition = this.#partition;
    const logged = [];
    for await (const { key, offset } of this.#ledger.tail({ partition, from: 1, to: await this.#ledger.committedOffset({ partition }) }))
      if (String(keyJson(key)).startsWith(`${this.name}/`)) logged.push({ key: keyJson(key), offset });
    assert.deepEqual(logged, this.#payments);
  }

  async close(): Promise<void> {
    await Promise.all([this.#driver.stop(), this.#ledger.close()]);
  }

  get #lastOffset(): number {
    return this.#payments.at(-1)?.offset ?? 1;
  }

  #repeat(activity: Activity, call: (sequence: number) => Promise<void>): void {
    const advance = this.#addActor(activity);
    this.#driver.startClosedLoop({ thinkTimeMs: THINK_TIME_MS, operation: (sequence) => call(sequence).then(advance) });
  }

  async #follow(): Promise<void> {
    const advance = this.#addActor('tails');
    for await (const { offset } of this.#ledger.tail({ partition: this.#partition, from: 1 })) assert.equal(offset, advance());
  }

  /** Returns a function that records one step of the new actor, and returns its count. */
  #addActor(activity: Activity): () => number {
    const actor = { activity, count: 0, advancedAt: performance.now(), longestPauseMs: 0 };
    this.#actors.push(actor);
    return () => {
      actor.longestPauseMs = Math.max(actor.longestPauseMs, performance.now() - actor.advancedAt);
      actor.advancedAt = performance.now();
      return ++actor.count;
    };
  }
}

/** Waits until every call and tail of the clients has made progress. The error names those that did not. */
export async function awaitProgress(clients: readonly PayingClient[], timeoutMs: number): Promise<void> {
  const expectations = clients.map((client) => client.expectProgress());
  for (const end = performance.now() + timeoutMs; ; await sleep(THINK_TIME_MS)) {
    const stalled = new Set(expectations.flatMap((listStalled) => listStalled()));
    if (stalled.size === 0) return;
    assert.ok(performance.now() < end, `no progress within ${timeoutMs} ms: ${[...stalled].join(', ')}`);
  }
}
