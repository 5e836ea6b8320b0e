// The part of the `bank` workload that needs cluster format 6: the cards of a family race for the rest of their
// budgets. When those are nearly spent, the next family takes its turn.
import type { Random } from '../../shared/random.ts';
import type { AccountOpenings, AccountRequest } from './bank-api.ts';
import type { BankAccess } from './bank-refunds.ts';

const FAMILIES = 24;
const FAMILY_BUDGET = { day: '10000', timeZone: 'Pacific/Auckland' };
const CARD_BUDGETS = [{ week: '4000' }, { month: '7000' }, undefined];
const PRICE_CENTS_MAX = 1_500;
const DECLINES_PER_TURN = 12;

interface BudgetAccess extends Pick<BankAccess, 'newKey' | 'perform'> {
  readonly prefix: string;
  readonly asset: string;
  /** An account without limits. */
  readonly payee: string;
}

export class BankBudgets {
  readonly #bank: BudgetAccess;
  #declines = 0;

  constructor(bank: BudgetAccess) {
    this.#bank = bank;
  }

  /** The cards have no minimum, so only budgets decline their payments. */
  openings(): AccountOpenings {
    const { asset } = this.#bank;
    return Array.from({ length: FAMILIES }, (_, at) => this.#family(at)).flatMap((family) => [
      { id: family, asset, budget: FAMILY_BUDGET },
      ...CARD_BUDGETS.map((budget, at) => ({
        id: cardOf(family, at),
        asset,
        min: null,
        budgetGroups: [family],
        ...(budget && { budget }),
      })),
    ]);
  }

  write(random: Random): Promise<unknown> {
    const family = this.#family(Math.floor(this.#declines / DECLINES_PER_TURN) % FAMILIES);
    return Promise.all(CARD_BUDGETS.map((_, at) => this.#pay(cardOf(family, at), random.fork(`card ${at}`))));
  }

  #family(at: number): string {
    return `${this.#bank.prefix}family-${at + 1}`;
  }

  async #pay(from: string, random: Random): Promise<void> {
    const bank = this.#bank;
    const cents = random.integer(1, PRICE_CENTS_MAX);
    const [key, leg] = [bank.newKey(), { from, to: bank.payee, amount: String(cents) }];
    const request: AccountRequest = random.chance(0.6) ? { op: 'transfer', key, legs: [leg] } : { op: 'hold', key, hold: key, ...leg };
    const status = await bank.perform(request, random);
    if (status === 'declined') this.#declines++;
    if (status !== 'committed' || request.op !== 'hold') return;
    const end = { key: bank.newKey(), hold: key };
    const amount = String(random.integer(1, cents));
    await bank.perform(random.chance(0.4) ? { op: 'release', ...end } : { op: 'capture', ...end, amount }, random);
  }
}

function cardOf(family: string, at: number): string {
  return `${family}-card-${at + 1}`;
}
