// A one-node ledger of tagged transfers between many accounts, for books.ts. The number of a transfer determines its
// accounts, tags and value date, so the expected result of every read can be recomputed.
import assert from 'node:assert/strict';
import type { Accounts, Ledgerline } from '@ledgerline/client';
import { DevCluster, freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { callWhile, connectWhenServing, whole } from '../measure.ts';
import { LIST_LENGTH, LISTS_IN_FLIGHT } from '../transfers/ledgerline.ts';
import { hashOf } from './numbered-ledger.ts';

const YEAR_START = Date.UTC(2024, 0, 1);
const YEAR_MS = Date.UTC(2025, 0, 1) - YEAR_START;
const OPENS_PER_CALL = 2000;
export const MERCHANT = 'merchant';
export const AMOUNT = 100n;
export const SUPPLIERS = 50;
/** Each supplier is paid once in this many transfers, which is more than an entry holds. */
export const SUPPLIER_INTERVAL = 100 * SUPPLIERS;

export function supplierOf(number: number): string {
  return `wallets:supplier-${number}`;
}

/** Of a hundred transfers, one pays the merchant and one a supplier. One in eleven has a value date in 2024. */
export function paymentOf(number: number, accounts: number) {
  const hash = hashOf(number);
  const from = hash % accounts;
  const wallet = `wallets:${(from + 1 + (hashOf(hash) % (accounts - 1))) % accounts}`;
  const payee = number % 100 === 50 ? supplierOf(Math.floor(number / 100) % SUPPLIERS) : wallet;
  return {
    key: `payment-${hash.toString(36)}-${number}`,
    from: `wallets:${from}`,
    to: number % 100 === 0 ? MERCHANT : payee,
    amount: AMOUNT,
    tags: { order: `${number}`, customer: `${from}` },
    effectiveAt: number % 11 === 0 ? new Date(YEAR_START + Math.floor((hashOf(~number) / 2 ** 32) * YEAR_MS)) : undefined,
  };
}

export class BooksLedger {
  readonly cluster: DevCluster;
  readonly client: Ledgerline;
  readonly accounts: Accounts;
  readonly #metricsPort: number;

  private constructor(cluster: DevCluster, client: Ledgerline, metricsPort: number) {
    this.cluster = cluster;
    this.client = client;
    this.accounts = client.accounts();
    this.#metricsPort = metricsPort;
  }

  /** Creates the cluster, or resumes the one in the directory. */
  static async open(directory: string): Promise<BooksLedger> {
    const [port = 0] = await freePorts(1);
    const cluster: DevCluster = await DevCluster.start({
      directory,
      nodes: 1,
      partitions: 1,
      basePort: 0,
      storage: { retention: 'everything' },
      env: { LEDGERLINE_METRICS_LISTEN: `127.0.0.1:${port}` },
      onUnexpectedExit: ({ id }) => assert.fail(`node ${id} exited: see ${cluster.logFile(id)}`),
    });
    return new BooksLedger(cluster, await connectWhenServing(cluster.url), port);
  }

  get pids(): number[] {
    return this.cluster.nodes().map(({ pid }) => pid);
  }

  /** Continues an interrupted fill: its last transfers are resent, and those that were committed are duplicates. */
  async fill({ accounts, transfers }: { readonly accounts: number; readonly transfers: number }): Promise<void> {
    const openCalls = Math.ceil(accounts / OPENS_PER_CALL) + 1;
    const committed = await this.client.committedOffset();
    if (committed <= openCalls) await this.#open(accounts);
    let next = Math.max(0, committed - 2 * openCalls - LISTS_IN_FLIGHT * LIST_LENGTH);
    const call = async (): Promise<void> => {
      const list = Array.from({ length: Math.min(LIST_LENGTH, transfers - next) }, () => paymentOf(next++, accounts));
      if (next % 1_000_000 < list.length) console.error(`filled ${whole(next)} of ${whole(transfers)} tagged transfers`);
      for (const result of await this.accounts.transferMany(list)) if (!result.ok) throw result.error;
    };
    await callWhile({ outstanding: LISTS_IN_FLIGHT, condition: () => next < transfers, call });
  }

  /** The value of a metric without labels. */
  async metric(name: string): Promise<number> {
    const text = await (await fetch(`http://127.0.0.1:${this.#metricsPort}/metrics`)).text();
    return Number(new RegExp(`^${name}(?:{.*})? (.*)$`, 'm').exec(text)?.[1] ?? assert.fail(`there is no metric ${name}`));
  }

  async close(): Promise<void> {
    await this.client.close();
    await this.cluster.stop();
  }

  async #open(count: number): Promise<void> {
    const payees = [MERCHANT, ...Array.from({ length: SUPPLIERS }, (_, number) => supplierOf(number))];
    await this.accounts.open(payees.map((id) => ({ id, asset: 'EUR/2' })));
    for (let first = 0; first < count; first += OPENS_PER_CALL) {
      const length = Math.min(OPENS_PER_CALL, count - first);
      await this.accounts.open(Array.from({ length }, (_, at) => ({ id: `wallets:${first + at}`, asset: 'EUR/2', min: null })));
    }
  }
}
