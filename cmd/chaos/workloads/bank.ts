// The `bank` workload: transfers with a hot fee account, batches, holds, reversals and reads of balances. The clients
// keep no balances, so the cluster alone enforces the limits.
import type { Random } from '../../shared/random.ts';
import { type AccountOpenings, type AccountRequest, type AccountWrite, type BankApi, sdkBankApi } from './bank-api.ts';
import { BankBudgets } from './bank-budgets.ts';
import { HttpBankApi } from './bank-http.ts';
import { BankRefunds } from './bank-refunds.ts';
import { followEvents } from './event-stream.ts';
import { GatewayClient } from './gateway-client.ts';
import type { TransferRequest } from './recorder.ts';
import { READ_MS, type Workload, type WorkloadContext, Writer, type WriteStatus, writeOptions } from './workload.ts';

export const BANK_ASSET = 'EUR/2';
/** The opening balance of every customer. */
export const OPENING_CENTS = 100_000;
const FEE_CENTS = 10;
/** The largest ordinary payment. */
const PAYMENT_CENTS_MAX = 5_000;
/** Every fourth customer has a credit line, and every fourth a maximum balance. */
const LIMITS = [{}, { min: '-20000' }, { max: '150000' }, {}] as const;
/** The number of accounts that one transaction opens or funds. */
const SETUP_BATCH = 100;
const SETUP_MS = 30_000;
/** Limits the funds reserved by holds, so that transfers can still succeed. */
const OPEN_HOLDS_MAX = 8;
/** The number of recent transfers from which reversals choose. It is small, so that some are reversed twice. */
const REVERSIBLE_MAX = 16;
/** The number of older transfers that are kept for reversal. Their legs may have to be read from the archive. */
const AGED_MAX = 128;
const BATCH_TRANSFERS_MAX = 6;
/** A value date is between an hour, which exceeds any clock skew, and 30 days in the past. */
const BACKDATING_SECONDS = [3_600, 30 * 86_400] as const;
/** The number of customers in one read. */
const READ_CUSTOMERS_MAX = 10;
/**
 * An HTTP request occupies a connection, and a timeout closes it. Without a low limit, a busy machine never recovers
 * from an outage, because it spends its time on the handshakes of requests that have already timed out.
 */
const IN_FLIGHT_MAX = { sdk: { writes: 512, reads: 24 }, http: { writes: 24, reads: 4 } } as const;

type Leg = { readonly from: string; readonly to: string; readonly amount: string };

/** Opens and funds the accounts. Rejects if the cluster does not acknowledge these writes. */
export async function startBank(context: WorkloadContext): Promise<Workload> {
  const gateway = context.gateway && new GatewayClient(context.gateway);
  const http = gateway && new HttpBankApi(gateway, context);
  const format = await context.reader.ledger.clusterFormat({ deadlineMs: SETUP_MS });
  const bank = new Bank(context, http ?? sdkBankApi(context.recorder), format);
  await bank.open();
  const inFlightMax = IN_FLIGHT_MAX[gateway === undefined ? 'sdk' : 'http'];
  return {
    loops: [
      { share: 0.85, inFlightMax: inFlightMax.writes, operation: (random) => bank.write(random) },
      { share: 0.15, inFlightMax: inFlightMax.reads, operation: (random) => bank.read(random) },
    ],
    background: gateway && http ? [() => followEvents(gateway, context, () => http.highestOffset)] : [],
  };
}

/** An ordinary amount, or sometimes one that is likely to exceed a limit. */
function randomCents(random: Random): number {
  return random.integer(1, random.chance(0.2) ? OPENING_CENTS : PAYMENT_CENTS_MAX);
}

class Bank {
  readonly #context: WorkloadContext;
  readonly #api: BankApi;
  readonly #writer: Writer<AccountWrite>;
  /** The source of the opening balances. It has no limits. */
  readonly #source: string;
  readonly #fees: string;
  readonly #customers: readonly string[];
  /** Holds that are or may be open, oldest first. `cents` is the least that each reserves while it is open. */
  readonly #holds: { readonly hold: string; cents: number }[] = [];
  readonly #reversible: string[] = [];
  readonly #aged: string[] = [];
  readonly #refunds: BankRefunds;
  readonly #budgets: BankBudgets | undefined;

  constructor(context: WorkloadContext, api: BankApi, clusterFormat: number) {
    this.#context = context;
    this.#api = api;
    this.#writer = new Writer(context, api);
    this.#source = `${context.prefix}source`;
    this.#fees = `${context.prefix}fees`;
    this.#customers = Array.from({ length: context.accounts }, (_, at) => `${context.prefix}account-${at + 1}`);
    const calls = { newKey: () => this.#writer.newKey(), perform: this.#perform.bind(this) };
    this.#refunds = new BankRefunds({ ...calls, customers: this.#customers, fees: this.#fees, openingCents: OPENING_CENTS });
    if (clusterFormat >= 6) this.#budgets = new BankBudgets({ ...calls, prefix: context.prefix, asset: BANK_ASSET, payee: this.#source });
  }

  async open(): Promise<void> {
    const { reader } = this.#context;
    const options = { deadlineMs: SETUP_MS };
    const check = ({ op, outcome, error }: { op: string; outcome: string; error?: string | undefined }): void => {
      if (outcome !== 'ok') throw new Error(`the bank workload could not set up its accounts: ${op} failed with ${error}`);
    };
    const open = async (accounts: AccountOpenings): Promise<void> => check(await this.#api.open(reader, accounts, options));
    await open([
      { id: this.#source, asset: BANK_ASSET, min: null },
      { id: this.#fees, asset: BANK_ASSET },
    ]);
    if (this.#budgets !== undefined) await open(this.#budgets.openings());
    for (let first = 0; first < this.#customers.length; first += SETUP_BATCH) {
      const batch = this.#customers.slice(first, first + SETUP_BATCH);
      await open(batch.map((id, at) => ({ id, asset: BANK_ASSET, ...LIMITS[at % LIMITS.length] })));
      const legs = batch.map((to) => ({ from: this.#source, to, amount: String(OPENING_CENTS) }));
      check(await this.#api.send(reader, { request: { op: 'transfer', key: this.#writer.newKey(), legs } }, options));
    }
  }

  write(random: Random): Promise<unknown> {
    const percent = random.integer(0, 99);
    if (percent < 8) return this.#writer.repeat(random);
    if (percent < 18) return this.#holds.length < OPEN_HOLDS_MAX ? this.#placeHold(random) : this.#endHold(random);
    if (percent < 27) return this.#endHold(random);
    if (percent < 32) return this.#reverse(random);
    const payment = this.#payment(random, random.integer(1, PAYMENT_CENTS_MAX));
    // Refunds keep the fee account from absorbing all the money in a long run.
    if (percent < 35) return this.#transfer([{ ...payment, from: this.#fees, amount: String(random.integer(1, 100 * FEE_CENTS)) }], random);
    // Large payments drive balances to their limits, and are often declined.
    if (percent < 47) return this.#transfer([this.#payment(random, random.integer(1, 2 * OPENING_CENTS))], random);
    const fee = { from: payment.from, to: this.#fees, amount: String(FEE_CENTS) };
    // The last leg is often declined, and must then undo the others.
    if (percent < 52) return this.#transfer([payment, fee, this.#payment(random, random.integer(1, 2 * OPENING_CENTS))], random);
    if (percent < 55) return this.#transferBatch(random);
    if (percent < 60) return this.#adjustHold(random);
    if (percent < 78) return this.#refunds.write(random);
    if (percent < 83 && this.#budgets !== undefined) return this.#budgets.write(random);
    return this.#transfer([payment, fee], random);
  }

  /** Includes the fee account, which most transfers change, so that any stale read differs from a current one. */
  read(random: Random): Promise<unknown> {
    const { reader, clients } = this.#context;
    const client = random.chance(0.6) ? reader : random.pick(clients);
    const first = random.integer(0, Math.max(0, this.#customers.length - READ_CUSTOMERS_MAX));
    const ids = [this.#fees, ...this.#customers.slice(first, first + READ_CUSTOMERS_MAX)];
    return this.#api.read(client, ids, { deadlineMs: READ_MS });
  }

  #payment(random: Random, cents: number): Leg {
    const count = this.#customers.length;
    const payer = random.integer(0, count - 1);
    const payee = (payer + random.integer(1, count - 1)) % count;
    return { from: this.#customers[payer] ?? '', to: this.#customers[payee] ?? '', amount: String(cents) };
  }

  /** Most requests stay plain, because the log stores plain transfers in another form. */
  #annotated<Request extends AccountRequest>(request: Request, random: Random): Request {
    const { op, key } = request;
    const posts = op === 'transfer' || op === 'reverse';
    const canForce = posts && !(request.op === 'transfer' && request.legs.some((leg) => 'sources' in leg));
    // On a staging cluster, a closed period could decline a capture, which would leave its hold open.
    const isDated = (posts || (op === 'capture' && this.#context.runPrefix === '')) && random.chance(0.2);
    return {
      ...request,
      // A later operation on a hold or a transfer inherits the first tag, and may override the second.
      ...(random.chance(0.3) && { tags: { [`bank-${op}`]: key, 'bank-branch': `Zürich-支店-${random.integer(1, 5)}` } }),
      ...(isDated && { effectiveAt: Date.now() - 1000 * random.integer(...BACKDATING_SECONDS) }),
      ...(canForce && random.chance(0.03) && { force: true }),
    };
  }

  #perform(request: AccountRequest, random: Random): Promise<WriteStatus> {
    return this.#writer.perform({ request: this.#annotated(request, random) }, random);
  }

  async #transfer(legs: Leg[], random: Random): Promise<void> {
    const key = this.#writer.newKey();
    if ((await this.#perform({ op: 'transfer', key, legs }, random)) !== 'committed') return;
    if (this.#aged.length < AGED_MAX && random.chance(0.1)) this.#aged.push(key);
    else if (this.#reversible.push(key) > REVERSIBLE_MAX) this.#reversible.shift();
  }

  /** Some of the transfers are declined, which must not affect the others. */
  async #transferBatch(random: Random): Promise<void> {
    const requests = Array.from({ length: random.integer(2, BATCH_TRANSFERS_MAX) }, (): TransferRequest => {
      const legs = [this.#payment(random, randomCents(random))];
      return this.#annotated({ op: 'transfer', key: this.#writer.newKey(), legs }, random);
    });
    const calls = await this.#api.sendBatch(random.pick(this.#context.clients), requests, writeOptions(random));
    for (const [at, request] of requests.entries()) {
      const outcome = calls[at]?.outcome ?? 'unknown';
      await this.#writer.settle({ request }, outcome === 'ok' ? 'committed' : outcome, random);
    }
  }

  /** Sometimes two reversals of one transfer race, of which at most one may succeed. */
  async #reverse(random: Random): Promise<void> {
    if (this.#reversible.length === 0) return;
    const of = (random.chance(0.15) ? this.#aged.shift() : undefined) ?? random.pick(this.#reversible);
    const reverse = (name: string) => this.#perform({ op: 'reverse', key: this.#writer.newKey(), of }, random.fork(name));
    await Promise.all((random.chance(0.3) ? ['first', 'second'] : ['first']).map(reverse));
  }

  async #placeHold(random: Random): Promise<void> {
    const key = this.#writer.newKey();
    const cents = randomCents(random);
    const status = await this.#perform({ op: 'hold', key, hold: key, ...this.#payment(random, cents) }, random);
    if (status === 'committed' || status === 'unknown') this.#holds.push({ hold: key, cents });
  }

  /** Increases a hold, or reduces it by a part, by all or by more than it has. This may race with its end. */
  async #adjustHold(random: Random): Promise<void> {
    if (this.#holds.length === 0) return;
    const held = random.pick(this.#holds);
    const by = random.chance(0.5) ? randomCents(random) : -random.pick([random.integer(1, held.cents), held.cents, held.cents + 1]);
    if (by < 0) held.cents = Math.max(1, held.cents + by);
    await this.#perform({ op: 'adjust', key: this.#writer.newKey(), hold: held.hold, by: String(by) }, random);
  }

  /** Captures or releases the oldest hold. Sometimes two such calls race, of which at most one may succeed. */
  async #endHold(random: Random): Promise<void> {
    const oldest = this.#holds.shift();
    if (oldest === undefined) return;
    const { hold, cents } = oldest;
    const end = (): AccountRequest => {
      const key = this.#writer.newKey();
      if (random.chance(0.3)) return { op: 'release', key, hold };
      return random.chance(0.5) ? { op: 'capture', key, hold } : { op: 'capture', key, hold, amount: String(random.integer(1, cents)) };
    };
    const requests = random.chance(0.3) ? [end(), end()] : [end()];
    const statuses = await Promise.all(requests.map((request) => this.#perform(request, random)));
    if (!statuses.includes('committed') && !statuses.includes('declined')) this.#holds.push(oldest);
  }
}
