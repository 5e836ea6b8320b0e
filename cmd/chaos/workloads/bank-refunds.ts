// The part of the `bank` workload that needs cluster format 5: purchases from several sources, their partial refunds,
// and reinstatements. Any request may be declined, but none is invalid.
import type { Random } from '../../shared/random.ts';
import type { RequestedLeg, ReverseCall } from '../record/calls.ts';
import type { AccountRequest } from './bank-api.ts';
import type { WriteStatus } from './workload.ts';

/** The number of purchases, and of refunds, from which later calls choose. It is small, so that they meet again. */
const CANDIDATES_MAX = 4;
/** The number of older purchases that are kept. Their refunds may have to be read from a snapshot or the archive. */
const AGED_MAX = 64;
const PRICE_CENTS = [100, 5_000] as const;

export interface BankAccess {
  readonly customers: readonly string[];
  readonly fees: string;
  readonly openingCents: number;
  newKey(): string;
  perform(request: AccountRequest, random: Random): Promise<WriteStatus>;
}

interface Purchase {
  readonly key: string;
  readonly cents: number;
  readonly legs: readonly RequestedLeg[];
}

export class BankRefunds {
  readonly #bank: BankAccess;
  readonly #purchases: Purchase[] = [];
  readonly #aged: Purchase[] = [];
  readonly #refunds: string[] = [];

  constructor(bank: BankAccess) {
    this.#bank = bank;
  }

  write(random: Random): Promise<unknown> {
    const percent = random.integer(0, 99);
    if (percent < 35 || this.#purchases.length === 0) return this.#purchase(random);
    // Racing calls are decided while the first is still pending.
    const racers = (random.chance(0.3) ? ['first', 'second'] : ['first']).map((name) => random.fork(name));
    if (percent < 50 && this.#refunds.length > 0) {
      const of = random.pick(this.#refunds);
      return Promise.all(
        racers.map((racer) => this.#bank.perform({ op: 'reverse', key: this.#bank.newKey(), of, reinstate: true }, racer)),
      );
    }
    const purchase = (random.chance(0.15) ? this.#aged.shift() : undefined) ?? random.pick(this.#purchases);
    return Promise.all(racers.map((racer) => this.#refund(purchase, racer)));
  }

  /** The seller pays a fee, and sometimes passes all the rest on to a supplier. */
  async #purchase(random: Random): Promise<void> {
    const { customers, fees, openingCents } = this.#bank;
    const [seller = '', ...others] = random.shuffle(customers);
    const [wallets, supplier] = [others.slice(0, 3), others[3]];
    const cents = random.chance(0.25) ? random.integer(PRICE_CENTS[1], openingCents) : random.integer(...PRICE_CENTS);
    const fee = random.integer(0, PRICE_CENTS[0]);
    const sources = wallets.map((account) => ({
      account,
      ...(random.chance(0.4) && { atMost: String(random.integer(0, cents)) }),
      ...(random.chance(0.5) && { keep: String(random.integer(-openingCents / 2, 2 * openingCents)) }),
    }));
    const legs: RequestedLeg[] = [
      { ...(random.chance(0.6) ? { sources } : { from: random.pick(wallets) }), to: seller, amount: String(cents) },
      ...(supplier !== undefined && random.chance(0.4) ? [{ from: seller, to: supplier, amount: String(cents - fee) }] : []),
      { from: seller, to: fees, amount: String(fee) },
    ];
    const key = this.#bank.newKey();
    if ((await this.#bank.perform({ op: 'transfer', key, legs }, random)) !== 'committed') return;
    const oldest = this.#purchases.push({ key, cents, legs }) > CANDIDATES_MAX ? this.#purchases.shift() : undefined;
    if (oldest !== undefined && this.#aged.length < AGED_MAX) this.#aged.push(oldest);
  }

  async #refund(purchase: Purchase, random: Random): Promise<void> {
    const key = this.#bank.newKey();
    const status = await this.#bank.perform({ op: 'reverse', key, of: purchase.key, ...randomPart(purchase, random) }, random);
    if (status === 'committed' && this.#refunds.push(key) > CANDIDATES_MAX) this.#refunds.shift();
  }
}

/** The two halves of a price add up to exactly that price, or to one cent more. */
function randomPart({ cents, legs }: Purchase, random: Random): Pick<ReverseCall, 'amount' | 'amounts'> {
  if (random.chance(0.15)) return {};
  // The request does not show how many legs its sources have posted.
  if (legs.some((leg) => 'sources' in leg) || random.chance(0.5))
    return { amount: String(random.pick([Math.ceil(cents / 2), random.integer(1, cents), random.integer(1, Math.ceil(cents / 4))])) };
  return { amounts: legs.map(({ amount }, at) => String(at > 0 && random.chance(0.4) ? 0 : random.integer(1, Number(amount) + 1))) };
}
