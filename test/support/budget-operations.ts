// Random requests on a few accounts with budgets, for account-requests.ts, and the cases that they must reach. Amounts
// are often exactly what a budget leaves, or one unit more.
import type { Random } from '../../cmd/shared/random.ts';
import type { Books, Operation, OperationOf, Version } from './account-books.ts';
import { type Budget, BudgetDraft, type BudgetSettings, PERIODS, settingsOf } from './budget-model.ts';

const FAMILY = 'users:family';
const FIRM = 'users:firm';
const CARDS = ['users:card-1', 'users:card-2', 'users:card-3'];
const PAYERS = [...CARDS, ...CARDS, FAMILY];
const SHOP = 'shop:till';
/** It can receive little, so that its limit competes with the budgets. */
const KIOSK = 'shop:kiosk';
const RECENT = 4;

/** Lord Howe changes its clocks by half an hour, and Santiago and Havana at midnight. */
export const BUDGET_ZONES = ['UTC', 'Asia/Tokyo', 'America/Santiago', 'America/Havana', 'Australia/Lord_Howe', 'Pacific/Kiritimati'];

export const BUDGET_CASES = [
  'own budget declines',
  'group declines',
  'sources fall short',
  'upTo reduced',
  'later period',
  'hold returns',
  'hold of an earlier period',
  'expiry returns',
  'forced above the amount',
  'new zone',
  'ACCOUNT_EXISTS',
] as const;

export interface BudgetOperationsOptions {
  readonly books: () => Books;
  readonly now: () => number;
  readonly expiriesMs: readonly number[];
  /** The beginning of its hold ids. */
  readonly prefix?: string | undefined;
  readonly zones: readonly string[];
}

type Call = 'open' | 'update' | 'transfer' | 'hold' | 'adjust' | 'capture' | 'release' | 'reverse' | 'mixed';

export class BudgetOperations {
  readonly #random: Random;
  readonly #options: BudgetOperationsOptions;
  readonly #holds: string[] = [];
  readonly #payments: string[] = [];

  constructor(random: Random, options: BudgetOperationsOptions) {
    this.#random = random;
    this.#options = options;
  }

  /** The operations of the request with this key. */
  next(key: string): { readonly call: Call; readonly operations: Operation[] } {
    const random = this.#random;
    if (!this.#options.books().accounts.has(KIOSK)) return { call: 'open', operations: this.#firstAccounts() };
    if (random.chance(0.2)) {
      const operations = Array.from({ length: random.integer(2, 4) }, () => this.#operation({ isAlone: false }));
      // A change between a hold and its end, in one transaction.
      if (random.chance(0.3)) operations.push(this.#hold(false), this.#update(), { kind: 'release', hold: this.#holds.at(-1) as string });
      return { call: 'mixed', operations };
    }
    const operation = this.#operation({ isAlone: true });
    if (operation.kind === 'leg' || operation.kind === 'capture') this.#payments.push(key);
    return { call: operation.kind === 'leg' ? 'transfer' : (operation.kind as Call), operations: [operation] };
  }

  /** The first card has few funds. The firm has no budget at first. */
  #firstAccounts(): Operation[] {
    const open = (id: string, fields: Partial<OperationOf<'open'>>): Operation => ({
      kind: 'open',
      id,
      asset: 'EUR/2',
      min: null,
      ...fields,
    });
    return [
      open(SHOP, {}),
      open(FIRM, {}),
      open(FAMILY, { budget: this.#budget() }),
      ...CARDS.map((id, at) =>
        open(id, { ...(at === 0 && { min: -60n }), ...(at < 2 && { budget: this.#budget() }), budgetGroups: [FAMILY] }),
      ),
      open(KIOSK, { max: 30n }),
    ];
  }

  /** Only a call of its own can have `upTo`. */
  #operation({ isAlone }: { readonly isAlone: boolean }): Operation {
    const random = this.#random;
    const choice = random.integer(1, 100);
    const upTo = isAlone && random.chance(0.3);
    if (choice <= 20) return { kind: 'leg', ...this.#leg(), ...(random.chance(0.1) ? { force: true } : this.#upTo(upTo)) };
    if (choice <= 30) return this.#draw(upTo);
    if (choice <= 34) return { kind: 'leg', from: random.pick([KIOSK, SHOP]), to: CARDS[0] as string, amount: 15n };
    if (choice <= 52 || this.#holds.length === 0) return this.#hold(upTo);
    if (choice <= 60) return { kind: 'adjust', hold: this.#holdId(), by: BigInt(random.integer(-6, 8)) };
    if (choice <= 72) return this.#capture();
    if (choice <= 80) return { kind: 'release', hold: this.#holdId() };
    if (choice <= 84 && this.#payments.length > 0) return { kind: 'reverse', of: random.pick(this.#payments.slice(-RECENT)) };
    return choice <= 88 ? this.#open() : this.#update();
  }

  #upTo(upTo: boolean): { upTo?: boolean; atLeast?: bigint } {
    return upTo ? { upTo, ...(this.#random.chance(0.3) && { atLeast: 0n }) } : {};
  }

  #leg(): { from: string; to: string; amount: bigint } {
    const random = this.#random;
    const from = random.pick(PAYERS);
    const to = random.pick([SHOP, SHOP, SHOP, KIOSK, random.pick(PAYERS.filter((id) => id !== from))]);
    return { from, to, amount: this.#amount(from) };
  }

  #amount(payer: string): bigint {
    const random = this.#random;
    const { books, now } = this.#options;
    const rooms = new BudgetDraft(books().budgets, { offset: 0, timestamp: now() }).roomsOf(payer);
    if (rooms.length === 0 || random.chance(0.75)) return BigInt(random.integer(0, 9));
    return random.pick(rooms).room + BigInt(random.integer(0, 1));
  }

  #draw(upTo: boolean): Operation {
    const random = this.#random;
    const ids = random.shuffle([...CARDS, FAMILY]).slice(0, random.integer(2, 4));
    const sources = ids.map((account) => ({ account, ...(random.chance(0.5) && { atMost: BigInt(random.integer(0, 9)) }) }));
    const amount = 1n + this.#amount(random.pick(ids));
    return { kind: 'leg', from: '', sources, to: random.pick([SHOP, SHOP, KIOSK]), amount, ...this.#upTo(upTo) };
  }

  #hold(upTo: boolean): Operation {
    const random = this.#random;
    const id = `${this.#options.prefix ?? ''}budgeted-${this.#holds.length}`;
    this.#holds.push(id);
    const leg = this.#leg();
    const expiry = random.chance(0.3) && { expiresInMs: random.pick(this.#options.expiriesMs) };
    return { kind: 'hold', id, ...leg, ...expiry, ...this.#upTo(upTo && leg.amount > 0n) };
  }

  #holdId(): string {
    const random = this.#random;
    const open = this.#holds.filter((id) => this.#options.books().holds.get(id)?.state === 'open');
    return random.pick(open.length > 0 && random.chance(0.7) ? open.slice(-2 * RECENT) : this.#holds.slice(-RECENT));
  }

  #capture(): Operation {
    const random = this.#random;
    const [hold, amount] = [this.#holdId(), BigInt(random.integer(0, 14))];
    const excess = random.chance(0.75) && random.pick(['checked', 'checked', 'forced'] as const);
    return { kind: 'capture', hold, amount, keepRest: excess !== 'forced' && random.chance(0.4), ...(excess && { excess }) };
  }

  /** A repeated `open`, often with the current or the original value of a setting. */
  #open(): Operation {
    const random = this.#random;
    const { accounts, budgets } = this.#options.books();
    const id = random.pick(PAYERS);
    const some = (): BudgetSettings => random.pick([{}, settingsOf(budgets, id), budgets.get(id)?.openedWith ?? {}, this.#settings(id)]);
    const [{ budget }, { budgetGroups }] = [some(), some()];
    const settings = { ...(budget !== undefined && { budget }), ...(budgetGroups && { budgetGroups: random.shuffle(budgetGroups) }) };
    return { kind: 'open', id, asset: 'EUR/2', ...accounts.get(id)?.openedWith, ...settings };
  }

  #update(): Operation {
    const random = this.#random;
    const id = random.pick([...CARDS, FAMILY, FAMILY, FIRM]);
    // The status of a group has no effect on its members.
    if (random.chance(0.15))
      return { kind: 'update', id, ...(id === FIRM ? { status: 'closed' } : { metadata: { tier: random.integer(1, 99) } }) };
    return { kind: 'update', id, ...this.#settings(id) };
  }

  #settings(id: string): BudgetSettings {
    const random = this.#random;
    const wrong = random.chance(0.1) ? [random.pick(['vault', 'unknown'])] : [];
    const others = [FAMILY, FIRM, random.pick(CARDS)].filter((group) => group !== id && random.chance(0.6));
    const budget = random.chance(0.15) ? null : this.#budget();
    return random.pick([{ budget }, { budget }, { budgetGroups: random.shuffle([...others, ...wrong]) }, { budget, budgetGroups: others }]);
  }

  #budget(): Budget {
    const random = this.#random;
    const periods = random.shuffle(PERIODS).slice(0, random.integer(1, 3));
    const amounts = periods.map((period) => [period, BigInt(random.integer(0, 60) * (1 + 2 * PERIODS.indexOf(period)))]);
    return { ...Object.fromEntries(amounts), ...(random.chance(0.8) && { timeZone: random.pick(this.#options.zones) }) };
  }
}

/** The `BUDGET_CASES` of a transaction. */
export function budgetCasesOf(before: Books, { operations, outcome, books, attempt, failedOperation = 0 }: Version): string[] {
  if (books.budgets.size === 0) return [];
  const [first] = operations;
  if ('declined' in outcome) {
    const { reason, account = '' } = outcome.declined;
    if (reason === 'ACCOUNT_EXISTS' && books.budgets.has(account)) return [reason];
    if (reason !== 'BUDGET_EXCEEDED') return [];
    if ('sources' in (operations[failedOperation] ?? {})) return ['sources fall short'];
    return [account === attempt.from ? 'own budget declines' : 'group declines'];
  }
  const cases: string[] = [];
  for (const [id, { budget, counts }] of books.budgets) {
    const earlier = before.budgets.get(id);
    if (budget && earlier?.budget && budget.timeZone !== earlier.budget.timeZone) cases.push('new zone');
    for (const period of PERIODS) {
      const [old, now, amount = 0n] = [earlier?.counts[period], counts[period], budget?.[period]];
      if (old === undefined || now === undefined || operations.length > 1) continue;
      if (now.first > old.first && old.used > 0n) cases.push('later period');
      if (first?.kind === 'release' && now.used < old.used) cases.push('hold returns');
      if (first?.kind === 'expire' && now.used < old.used) cases.push('expiry returns');
      if (first?.kind === 'release' && id === outcome.holds[0]?.from && !now.holds.includes(first.hold))
        cases.push('hold of an earlier period');
      if (first?.kind === 'capture' && now.used > old.used && now.used > amount) cases.push('forced above the amount');
      if (first?.kind === 'leg' && first.upTo && now.used > old.used && now.used === amount) cases.push('upTo reduced');
    }
  }
  return cases;
}
