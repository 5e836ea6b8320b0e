// No check of the SDK refuses a legitimate call. Random payments have random keys, and each optional field is set,
// omitted or `undefined`. PROPERTY_RUNS=10 sends ten times as many, and PROPERTY_SEED selects others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import type { Ledgerline } from '@ledgerline/client';
import { Random } from '../../../../cmd/shared/random.ts';
import { listOf } from '../../../support/account-history.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { collectWarnings } from '../../../support/warnings.ts';
import { bankOf } from '../accounts/bank.ts';

const ORDERS = runsOf(120);
const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const WORDS = [
  'customer-null',
  'Anna Null',
  'anna.null',
  'NaN',
  'None',
  'nil',
  'Nile',
  'annulled',
  'undefinedness',
  '100%!',
  '[eu]',
  '{a}',
  'é',
];
const BASE64URL = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'];
const FAR = new Date('2100-01-01');

/** Builds the calls of one random order, each of which must succeed. */
class Order {
  readonly sent: string[] = [];
  readonly #random: Random;
  readonly #ledger: Ledgerline;

  constructor(ledger: Ledgerline, random: Random) {
    this.#ledger = ledger;
    this.#random = random;
  }

  /** Opens an account, and leaves 10 in it after a transfer, a captured hold and a refund. */
  async run(id: string): Promise<void> {
    const leg = { from: 'bank', to: id, amount: 8n };
    const exact = { upTo: false, atLeast: undefined };
    await this.#write('open', { id, asset: 'EUR/2', ...this.#optional({ min: 0n, metadata: { a: 1 } }) });
    await this.#write('update', { id, status: 'open', ...this.#optional({ min: -1n, max: 99n, metadata: {} }) });
    const paid = await this.#write('transfer', { ...leg, ...this.#optional({ ...exact, force: false, sources: undefined }) });
    const expiry = this.#random.pick([{ expiresInMs: 600_000 }, { expiresAt: FAR }]);
    await this.#write('hold', { ...leg, id, amount: 3n, ...this.#optional({ ...exact, ...expiry }) });
    await this.#write('adjust', { hold: id, by: 1n, ...this.#optional({ expiresAt: FAR }) });
    const captured = this.#random.chance(0.5) && { amount: 4n };
    await this.#write('capture', { hold: id, ...captured, ...this.#optional({ keepRest: false, excess: 'checked' }) });
    const part = this.#random.pick([{ amount: 2n, amounts: undefined }, { amount: undefined, amounts: [2n] }, { amount: 2n }]);
    await this.#write('reverse', { of: paid, ...part, ...this.#optional({ force: false, reinstate: false }) });
    const accounts = this.#ledger.accounts();
    assert.equal((await this.#ledger.resolve(paid, this.#optional({ partition: 1 }))).kind, 'committed');
    assert.equal((await accounts.get(id, this.#optional({ asOf: undefined, effectiveBefore: FAR })))?.balance, 10n);
    assert.equal((await listOf(accounts.statement(id, this.#optional({ since: new Date('0001-01-01'), until: FAR })))).length, 3);
  }

  /** Sends the operation through a random entry point, and returns its key. */
  async #write(method: 'open' | 'update' | 'transfer' | 'hold' | 'adjust' | 'capture' | 'reverse', fields: object): Promise<string> {
    const [ledger, key, input] = [this.#ledger, this.#key(), fields as never];
    const common = { key, ...this.#optional({ tags: { order: '1' }, replaces: undefined, unrelated: undefined }) };
    const limit = this.#optional({ commitBefore: FAR });
    const options = this.#optional({ deadlineMs: 60_000, signal: new AbortController().signal });
    const entry = this.#random.pick(['accounts', 'begin', 'transact', ...(method === 'transfer' ? ['list', 'list'] : [])]);
    this.sent.push(`${entry} ${method} ${inspect({ ...fields, ...common, ...limit }, { breakLength: Number.POSITIVE_INFINITY })}`);
    const whole = { ...fields, ...common, ...limit } as never;
    if (entry === 'accounts') await ledger.accounts()[method as 'hold'](whole, options);
    else if (entry === 'begin')
      await ledger
        .begin({ type: 'order', ...common, ...limit })
        [method](input)
        .commit(options);
    else if (entry === 'transact')
      await ledger.transact(
        { type: 'order', ...common, ...options, ...this.#optional({ request: 1 }) },
        (decision) => void decision[method](input),
      );
    else {
      const first = { key: this.#key(), from: 'bank', to: 'shop', amount: 1n };
      for (const result of await ledger.accounts().transferMany([first, whole], options)) if (!result.ok) throw result.error;
    }
    return key;
  }

  /** Each field is set, `undefined` or omitted. */
  #optional(fields: object): object {
    const entries = Object.entries(fields).flatMap(([name, value]) => this.#random.pick([[[name, value]], [[name, undefined]], []]));
    return Object.fromEntries(entries);
  }

  #key(): string {
    const random = this.#random;
    const text = (length: number, alphabet = BASE64URL) => Array.from({ length }, () => random.pick(alphabet)).join('');
    return random.pick([
      () => [8, 4, 4, 4, 12].map((length) => text(length, [...'0123456789abcdef'])).join('-'),
      () => text(random.pick([21, 22, 43])),
      // One random id in a few million has such a part, so the test plants it.
      () => [text(8), random.pick(['NaN', 'null', 'None', 'nil']), text(8)].join(random.pick(['-', '_'])),
      () => [random.pick(WORDS), random.pick(WORDS), text(8)].join(random.pick([':', '/', '-', ' '])),
    ])();
  }
}

test('random payments with random keys and absent optional fields all succeed, without a warning', async (t) => {
  const warnings = collectWarnings(t);
  const { ledger } = await bankOf(t);
  const random = new Random(SEED);
  for (let at = 0; at < ORDERS; at++) {
    const order = new Order(ledger, random);
    await order.run(`order-${at}`).catch((cause: unknown) => {
      throw new Error(`order ${at} of seed ${SEED} failed after: ${order.sent.at(-1)}`, { cause });
    });
  }
  assert.deepEqual(warnings, []);
});
