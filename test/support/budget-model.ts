// The naive model of budgets, written from docs/budgets.md without the code of consensus/accounts. A period is the text
// of a local date. Instead of comparing offsets, each count and each membership lists the holds that it has seen.
import { isDeepStrictEqual } from 'node:util';
import { FAST_ZONES } from './fast-zones.ts';

export const PERIODS = ['day', 'week', 'month'] as const;
export type Period = (typeof PERIODS)[number];
export type Amounts = { readonly [Kind in Period]?: bigint };
export type Budget = Amounts & { readonly timeZone?: string };

export interface BudgetSettings {
  readonly budget?: Budget | null;
  readonly budgetGroups?: readonly string[];
}

/** The holds whose placement a count or a membership has seen. */
interface Witness {
  readonly holds: readonly string[];
  /** It began after a hold of the transaction at this offset, and so ignores all holds of that transaction. */
  readonly ignores?: number | undefined;
}

export interface Count extends Witness {
  /** The first date, such as `2030-03-01`. */
  readonly first: string;
  readonly used: bigint;
}

export interface AccountBudgets {
  readonly budget: (Required<Pick<Budget, 'timeZone'>> & Amounts) | null;
  readonly counts: { readonly [Kind in Period]?: Count };
  readonly groups: readonly (Witness & { readonly id: string })[];
  readonly openedWith: BudgetSettings;
}

export type BudgetBooks = ReadonlyMap<string, AccountBudgets>;

/** When a transaction is counted. */
export interface Moment {
  readonly timestamp: number;
  /** The zones that the leader lacks. */
  readonly lackedZones?: readonly string[] | undefined;
}

const NONE: AccountBudgets = { budget: null, counts: {}, groups: [], openedWith: { budget: null, budgetGroups: [] } };
const USED_MAX = 2n ** 128n - 1n;
/** UTC-12. */
const LAST_ZONE = 'Etc/GMT+12';
const FORMATS = new Map<string, Intl.DateTimeFormat>();

export function firstDateOf(period: Period, zone: string, { timestamp, lackedZones = [] }: Moment): string {
  const fast = FAST_ZONES.get(zone);
  if (fast !== undefined) return firstDateOf(period, 'UTC', { timestamp: timestamp + fast(timestamp) });
  const timeZone = lackedZones.includes(zone) ? LAST_ZONE : zone;
  const format = FORMATS.get(timeZone) ?? new Intl.DateTimeFormat('en-US', { timeZone });
  FORMATS.set(timeZone, format);
  const [month = 0, day = 0, year = 0] = format.format(timestamp).split('/').map(Number);
  const date = new Date(Date.UTC(year, month - 1, period === 'month' ? 1 : day));
  while (period === 'week' && date.getUTCDay() !== 1) date.setUTCDate(date.getUTCDate() - 1);
  return date.toISOString().slice(0, 10);
}

/** The counts of an account after any reset that is due. */
function currentCounts({ budget, counts }: AccountBudgets, moment: Moment): [Period, Count][] {
  return PERIODS.flatMap((period): [Period, Count][] => {
    const count = counts[period];
    if (count === undefined || budget === null) return [];
    const first = firstDateOf(period, budget.timeZone, moment);
    return [[period, first > count.first ? { first, used: 0n, holds: [] } : count]];
  });
}

/** The settings as `changed` has them. */
export function settingsOf(books: BudgetBooks, id: string): BudgetSettings {
  const { budget, groups } = books.get(id) ?? NONE;
  return { ...(budget !== null && { budget }), ...(groups.length > 0 && { budgetGroups: groups.map((group) => group.id) }) };
}

/** The fields of a read at this moment. */
export function budgetsAsRead(books: BudgetBooks, id: string, moment: Moment): BudgetSettings & { readonly budgetUsed?: Amounts } {
  const used = currentCounts(books.get(id) ?? NONE, moment).map(([period, count]) => [period, count.used]);
  return { ...settingsOf(books, id), ...(used.length > 0 && { budgetUsed: Object.fromEntries(used) }) };
}

/** The budgets during one transaction. */
export class BudgetDraft {
  books: BudgetBooks;
  readonly #transaction: Moment & { readonly offset: number; readonly isPaused?: boolean };
  #hasHold = false;

  constructor(books: BudgetBooks, transaction: Moment & { readonly offset: number; readonly isPaused?: boolean }) {
    this.books = books;
    this.#transaction = transaction;
  }

  /** A copy to try spending on. */
  copy(): BudgetDraft {
    return new BudgetDraft(this.books, this.#transaction);
  }

  /** What each budget of the payer leaves, its own first. */
  roomsOf(payer: string): { readonly owner: string; readonly room: bigint }[] {
    if (this.#transaction.isPaused) return [];
    return this.#ownersOf(payer).flatMap((owner) =>
      currentCounts(this.#of(owner), this.#transaction).map(([period, { used }]) => {
        const room = (this.#of(owner).budget?.[period] ?? 0n) - used;
        return { owner, room: room > 0n ? room : 0n };
      }),
    );
  }

  /** With `hold`, the amount places that hold. */
  spend(payer: string, amount: bigint, hold?: string): void {
    this.#hasHold ||= hold !== undefined;
    if (!this.books.has(payer) || (amount === 0n && hold === undefined)) return;
    const seeing = <T extends Witness>(witness: T): T =>
      hold === undefined || witness.ignores === this.#transaction.offset ? witness : { ...witness, holds: [...witness.holds, hold] };
    this.#set(payer, { groups: this.#of(payer).groups.map(seeing) });
    for (const owner of this.#ownersOf(payer)) {
      const counts = currentCounts(this.#of(owner), this.#transaction).map(([period, count]) => {
        const used = count.used + amount;
        return [period, seeing({ ...count, used: used > USED_MAX ? USED_MAX : used })];
      });
      this.#set(owner, { counts: Object.fromEntries(counts) });
    }
  }

  free(payer: string, amount: bigint, hold: string): void {
    if (!this.books.has(payer)) return;
    const stayed = this.#of(payer).groups.filter(({ holds }) => holds.includes(hold));
    for (const owner of [payer, ...stayed.map(({ id }) => id)]) {
      const counts = Object.entries(this.#of(owner).counts).map(([period, count]) => [
        period,
        count.holds.includes(hold) ? { ...count, used: count.used - amount } : count,
      ]);
      this.#set(owner, { counts: Object.fromEntries(counts) });
    }
  }

  open(id: string, settings: BudgetSettings): void {
    if (!namesBudgets(settings)) return;
    this.#change(id, settings, undefined);
    const { budget, groups } = this.#of(id);
    this.#set(id, { openedWith: { budget, budgetGroups: groups.map((group) => group.id) } });
  }

  update(id: string, settings: BudgetSettings): void {
    const { budget = this.#of(id).budget } = settings;
    this.#change(id, { ...settings, budget }, this.#hasHold ? this.#transaction.offset : undefined);
  }

  /** Whether a repeated `open` may name these settings. */
  matches(id: string, { budget, budgetGroups }: BudgetSettings): boolean {
    const known = [{ budget: null, budgetGroups: [], ...settingsOf(this.books, id) }, this.#of(id).openedWith];
    const isKnownBudget = known.some((one) => isDeepStrictEqual(one.budget, budget && { timeZone: 'UTC', ...budget }));
    const areKnownGroups = known.some((one) => isDeepStrictEqual(new Set(one.budgetGroups), new Set(budgetGroups)));
    return (budget === undefined || isKnownBudget) && (budgetGroups === undefined || areKnownGroups);
  }

  /** Whether the budget has a new zone that the leader lacks, which is `INVALID`. */
  hasUnknownZone(id: string, { budget }: BudgetSettings): boolean {
    const zone = budget?.timeZone;
    return zone !== undefined && zone !== this.#of(id).budget?.timeZone && this.#transaction.lackedZones?.includes(zone) === true;
  }

  #change(id: string, { budget: given, budgetGroups }: BudgetSettings, ignores: number | undefined): void {
    const before = this.#of(id);
    if (budgetGroups !== undefined) {
      const groups = budgetGroups.map((group) => before.groups.find((one) => one.id === group) ?? { id: group, holds: [], ignores });
      this.#set(id, { groups });
    }
    if (given === undefined) return;
    const budget = given && { timeZone: 'UTC', ...given };
    const kept = new Map(currentCounts(before, this.#transaction));
    const counts = PERIODS.flatMap((period) => {
      if (budget?.[period] === undefined) return [];
      const first = firstDateOf(period, budget.timeZone, this.#transaction);
      const count = kept.get(period);
      return [[period, count === undefined || first > count.first ? { first, used: 0n, holds: [], ignores } : count]];
    });
    this.#set(id, { budget, counts: Object.fromEntries(counts) });
  }

  #ownersOf(payer: string): string[] {
    return [payer, ...this.#of(payer).groups.map(({ id }) => id)];
  }

  #of(id: string): AccountBudgets {
    return this.books.get(id) ?? NONE;
  }

  #set(id: string, change: Partial<AccountBudgets>): void {
    this.books = new Map(this.books).set(id, { ...this.#of(id), ...change });
  }
}

export function namesBudgets({ budget, budgetGroups }: BudgetSettings): boolean {
  return budget !== undefined || budgetGroups !== undefined;
}
