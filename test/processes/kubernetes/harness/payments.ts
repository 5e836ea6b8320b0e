// A light load of payments, and the check that the ledger has each acknowledged one exactly once.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ledgerline } from '@ledgerline/client';
import type { CleanupScope } from '../../../support/processes.ts';
import { eventually } from './namespace.ts';

/** Leaves the CPU time to Kubernetes. */
const PAUSE_MS = 200;

export class Payments {
  /** The offset of each acknowledged payment, by its key. */
  readonly acknowledged = new Map<string, number>();
  readonly #name: string;
  #ledger: Ledgerline;
  #isPaying = false;
  #loop = Promise.resolve();
  #failure: unknown;

  private constructor(ledger: Ledgerline, name: string) {
    this.#ledger = ledger;
    this.#name = name;
  }

  /** Pays one cent at a time from `NAME:bank` to `NAME:shop`, with the keys `NAME:0`, `NAME:1` and so on. */
  static async start(scope: CleanupScope, ledger: Ledgerline, name = 'load'): Promise<Payments> {
    await ledger.accounts().open([
      { id: `${name}:bank`, asset: 'EUR/2', min: null },
      { id: `${name}:shop`, asset: 'EUR/2' },
    ]);
    const payments = new Payments(ledger, name);
    // Closing the client ends a call that is still pending.
    scope.after(async () => {
      payments.#isPaying = false;
    });
    payments.resume();
    return payments;
  }

  /** Continues after `stop` or `verify`. */
  resume(ledger = this.#ledger): void {
    assert.ok(!this.#isPaying, 'the load is already running');
    this.#ledger = ledger;
    this.#isPaying = true;
    this.#loop = this.#pay().catch((error: unknown) => {
      this.#failure = error;
    });
  }

  /** Waits for ten further acknowledgements. Throws if a payment has failed. */
  async more(): Promise<void> {
    const target = this.acknowledged.size + 10;
    await eventually('payments continue', () => this.#failure !== undefined || this.acknowledged.size >= target);
    assert.ifError(this.#failure);
  }

  /** Waits for the pending payment. Throws if a payment has failed. */
  async stop(): Promise<void> {
    this.#isPaying = false;
    await this.#loop;
    assert.ifError(this.#failure);
  }

  /** Stops, and waits until a restore from the archive would include every payment. */
  async archived(): Promise<void> {
    await this.stop();
    const committed = await this.#ledger.committedOffset();
    await eventually('the archive is complete', async () => {
      const nodes = (await this.#ledger.status()).partitions[0]?.nodes ?? [];
      return nodes.some(({ storage }) => (storage?.archive?.restorableOffset ?? 0) >= committed);
    });
  }

  /** Stops, and checks that the recipient's statement and balance consist of exactly the acknowledged payments. */
  async verify(ledger = this.#ledger): Promise<void> {
    await this.stop();
    assert.ok(this.acknowledged.size > 0, 'no payment was acknowledged');
    const shop = `${this.#name}:shop`;
    const found: { key: unknown; offset: number }[] = [];
    for await (const { key, offset } of ledger.accounts().statement(shop)) found.push({ key, offset });
    found.sort((left, right) => left.offset - right.offset);
    assert.deepEqual(
      found,
      Array.from(this.acknowledged, ([key, offset]) => ({ key, offset })),
    );
    assert.equal((await ledger.accounts().get(shop))?.balance, BigInt(this.acknowledged.size));
  }

  async #pay(): Promise<void> {
    while (this.#isPaying) {
      const key = `${this.#name}:${this.acknowledged.size}`;
      const { offset } = await this.#ledger.accounts().transfer({ key, from: `${this.#name}:bank`, to: `${this.#name}:shop`, amount: 1n });
      this.acknowledged.set(key, offset);
      await sleep(PAUSE_MS);
    }
  }
}
