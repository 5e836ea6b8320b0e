// Random payments, refunds and legs with sources, for account-requests.ts, and the cases that they must reach.
// Payments are so small that refunds often return exactly what is left, or one unit more.
import type { Random } from '../../cmd/shared/random.ts';
import { availableOf, type Books, type Operation, type OperationOf, type Source, type Version } from './account-books.ts';

const EUROS = ['users:ann', 'users:sponsor', 'shop:seller', 'shop:fees'];
const POINTS = ['users:points', 'shop:points'];
const IDS = [...EUROS, ...POINTS];
/** Each leg is two positions in `IDS`. The last shape credits an account after debiting it. */
const SHAPES = ['02', '02 23', '02 23', '02 12 23', '01 12 13', '02 45 23', '02 20'];
/** Refunds usually refer to one of this many most recent payments or refunds, which may still be pending. */
const RECENT = 3;

export const REFUND_CASES = [
  'amount',
  'amounts',
  'last of several refunds',
  'two refunds in one call',
  'reinstatement',
  'refund after a reinstatement',
  'EXCEEDS_ORIGINAL',
  'several sources',
  'sources with upTo',
  'sources fall short',
  'atLeast',
] as const;

export interface RefundOperationsOptions {
  readonly books: () => Books;
  /** The key of any earlier request, usually of a transfer or a capture. */
  readonly someKey: () => string;
  /** Usually the id of an account. */
  readonly accountId: () => string;
}

export class RefundOperations {
  readonly #random: Random;
  readonly #options: RefundOperationsOptions;
  readonly #payments: { readonly key: string; readonly legs: number }[] = [];
  readonly #refunds: string[] = [];

  constructor(random: Random, options: RefundOperationsOptions) {
    this.#random = random;
    this.#options = options;
  }

  /** The operations of the request with this key. */
  next(key: string): { readonly call: 'open' | 'transfer' | 'reverse' | 'mixed'; readonly operations: Operation[] } {
    const random = this.#random;
    if (!IDS.every((id) => this.#options.books().accounts.has(id)))
      return { call: 'open', operations: IDS.map((id) => ({ kind: 'open', id, asset: EUROS.includes(id) ? 'EUR/2' : 'PTS', min: null })) };
    const choice = this.#payments.length === 0 ? 0 : random.integer(1, 100);
    if (choice <= 14) {
      const operations = this.#payment();
      this.#payments.push({ key, legs: operations.length });
      return { call: 'transfer', operations };
    }
    if (choice <= 36) return { call: 'transfer', operations: [this.#draw({ upTo: random.chance(0.5) })] };
    const operations: Operation[] = [this.#reverse()];
    if (choice > 95) operations.push(this.#draw({ upTo: false }));
    else if (choice > 88) operations.push(...this.#payment());
    else if (choice > 76) operations.push(this.#reverse());
    this.#refunds.push(key);
    return { call: operations.length > 1 ? 'mixed' : 'reverse', operations: random.shuffle(operations) };
  }

  #payment(): Operation[] {
    const legs = this.#random.pick(SHAPES).split(' ');
    return legs.map((leg, at) => {
      const [from = '', to = ''] = [...leg].map((position) => IDS[Number(position)]);
      return { kind: 'leg', from, to, amount: this.#amount(at === 0 ? 4 : 0, 9) };
    });
  }

  #reverse(): OperationOf<'reverse'> {
    const random = this.#random;
    const common = { kind: 'reverse', force: random.chance(0.15) } as const;
    if (this.#refunds.length > 0 && random.chance(0.35))
      return { ...common, of: this.#oneOf(this.#refunds), ...(random.chance(0.8) ? { reinstate: true } : this.#part(2)) };
    const { key, legs } = random.chance(0.85) ? this.#oneOf(this.#payments) : { key: this.#options.someKey(), legs: 1 };
    return { ...common, of: key, ...(random.chance(0.03) ? { reinstate: true } : this.#part(legs)) };
  }

  #part(legs: number): Pick<OperationOf<'reverse'>, 'amount' | 'amounts'> {
    const random = this.#random;
    if (random.chance(0.55)) return { amount: this.#amount(1, 4) };
    if (random.chance(0.35)) return {};
    const length = random.chance(0.05) ? legs + 1 : legs;
    return { amounts: random.shuffle(Array.from({ length }, (_, at) => this.#amount(at === 0 ? 1 : 0, 3))) };
  }

  #draw({ upTo }: { readonly upTo: boolean }): Operation {
    const random = this.#random;
    const euros = [...this.#options.books().accounts.values()].filter(({ asset }) => asset === 'EUR/2').map(({ id }) => id);
    const ids = new Set([
      ...random.shuffle(euros).slice(0, random.integer(2, 5)),
      ...(random.chance(0.2) ? [this.#options.accountId()] : []),
    ]);
    const [to = '', from = '', ...others] = random.shuffle([...ids]);
    const amount = this.#amount(upTo ? 1 : 0, 9);
    const leg = { kind: 'leg', to, amount, upTo, ...(upTo && random.chance(0.6) && { atLeast: this.#amount(0, Number(amount)) }) } as const;
    if (upTo && random.chance(0.3)) return { ...leg, from };
    return { ...leg, from: '', sources: [from, ...others].map((id) => this.#source(id)) };
  }

  #source(id: string): Source {
    const random = this.#random;
    const account = this.#options.books().accounts.get(id);
    const near = account?.asset === 'EUR/2' ? availableOf(account) - this.#amount(-1, 4) : 0n;
    return { account: id, ...(random.chance(0.6) && { atMost: this.#amount(0, 5) }), ...(random.chance(0.4) && { keep: near }) };
  }

  #oneOf<T>(list: readonly T[]): T {
    return this.#random.pick(this.#random.chance(0.8) ? list.slice(-RECENT) : list);
  }

  #amount(from: number, to: number): bigint {
    return BigInt(this.#random.integer(from, to));
  }
}

export function refundCasesOf({ operations, outcome, legs, refunds, reverses, reinstates, books }: Version): string[] {
  const has = (...fields: string[]) => operations.some((operation) => fields.every((field) => Reflect.get(operation, field)));
  const reason = 'declined' in outcome ? outcome.declined.reason : undefined;
  const isDraw = operations.length === 1 && has('sources');
  const cases: Record<(typeof REFUND_CASES)[number], boolean> = {
    amount: refunds.length > 0 && has('of', 'amount'),
    amounts: refunds.length > 0 && has('amounts'),
    'last of several refunds': refunds.some(({ of, isWhole }) => !isWhole && reverses.some(({ key }) => key === of)),
    'two refunds in one call': new Set(refunds.map(({ of }) => of)).size < refunds.length,
    reinstatement: reinstates !== undefined,
    'refund after a reinstatement': refunds.some(({ of }) => books.reversals.get(of)?.steps.at(-2)?.isRestoring),
    EXCEEDS_ORIGINAL: reason === 'EXCEEDS_ORIGINAL',
    'several sources': isDraw && legs.length > 1,
    'sources with upTo': isDraw && legs.length > 0 && has('upTo'),
    'sources fall short': isDraw && reason === 'INSUFFICIENT_FUNDS',
    atLeast: legs.length > 0 && has('atLeast'),
  };
  return REFUND_CASES.filter((name) => cases[name]);
}
