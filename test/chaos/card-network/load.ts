// The `--load` of the card service: a card network that sends each message until it gets a response, and records what
// the responses mean. It also acts as the operator who funds and freezes wallets.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { LedgerlineError } from '@ledgerline/client';
import { connect } from '../../../client-sdk/examples/payment-service/connect.ts';
import { type Entry, RECORD_PATH } from './record.ts';

const CARDHOLDERS_AT_ONCE = 2;
/** Shorter than a pause of an instance, so that a retry can overtake the first attempt. */
const ATTEMPT_MS = 1_000;
const PAUSE_MS = 50;
/** One message in this many is sent again whatever its response, so that even a short run retries every kind. */
const LOSS_PERIOD = 3;
const DAY_MS = 24 * 3_600_000;
const DAILY_LIMIT = 120_00;

let isStopping = false;
process.on('SIGTERM', () => {
  isStopping = true;
});

const record = (entry: Entry): void => appendFileSync(RECORD_PATH, `${JSON.stringify(entry)}\n`);

let messages = 0;
async function send(route: string, message: object): Promise<string> {
  const body = JSON.stringify(message, (_, value) => (typeof value === 'number' ? `${value}` : value));
  const losesFirstResponse = ++messages % LOSS_PERIOD === 0;
  for (let attempt = 1; ; attempt++) {
    await sleep(PAUSE_MS);
    const signal = AbortSignal.timeout(attempt * ATTEMPT_MS);
    const reply = await fetch(`${process.env.CHAOS_SERVICE_URL}/${route}`, { method: 'POST', body, signal })
      .then(async (response) => ({ status: response.status, text: await response.text() }))
      .catch(() => undefined);
    if (attempt === 1 && losesFirstResponse) continue;
    if (reply?.status === 200) return reply.text;
    assert.ok(reply === undefined || reply.status >= 500, `${route} ${body} was rejected: ${reply?.text}`);
  }
}

async function operate(write: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      return void (await write());
    } catch (error) {
      if (!LedgerlineError.is(error) || !error.retryable) throw error;
      await sleep(PAUSE_MS);
    }
  }
}

/** The messages of one card. Every method records the effect that the response reports. */
class Card {
  readonly user: string;
  readonly account: string;
  readonly #held = new Map<string, number>();
  #messages = 0;

  constructor(user: string) {
    this.user = user;
    this.account = `wallets:${user}`;
  }

  newId(): string {
    return `${this.user}-${++this.#messages}`;
  }

  /** Returns the id of the hold, and the approved amount, which is 0 after a decline. */
  async authorise(amount: number, { id = this.newId(), ageDays = 0 } = {}): Promise<[string, number]> {
    const at = new Date(Date.now() - ageDays * DAY_MS);
    const approved = Number(await send('authorise', { id, user: this.user, amount, at, allowsPartial: true }));
    if (approved > 0) this.#hold(id, approved);
    return [id, approved || 0];
  }

  async adjust(hold: string, by: number): Promise<void> {
    if ((await send('adjust', { id: this.newId(), hold, by })) === 'ok') this.#hold(hold, (this.#held.get(hold) ?? 0) + by);
  }

  /** Sends an authorisation and its cancellation at once, so that either can arrive first. */
  async authoriseAndCancel(amount: number): Promise<string> {
    const id = this.newId();
    const [, result] = await Promise.all([this.authorise(amount, { id }), send('cancel', { hold: id })]);
    if (result === 'ok') this.#hold(id, 0);
    return id;
  }

  async clear(hold: string, amount: number, { id = this.newId(), isLast = true } = {}): Promise<void> {
    await this.#debit('clear', { id, amount, hold, isLast });
    const held = this.#held.get(hold) ?? 0;
    if (isLast || amount <= held) this.#hold(hold, isLast ? 0 : held - amount);
  }

  async refund(clearing: string, amount: number): Promise<void> {
    const result = await send('refund', { id: this.newId(), user: this.user, clearing, amount });
    record({ kind: 'refunded', account: result === 'ok' ? this.account : 'suspense', amount });
  }

  chargeBack(amount: number): Promise<void> {
    return this.#debit('chargeBack', { id: this.newId(), amount });
  }

  async #debit(route: string, message: { id: string; amount: number; hold?: string; isLast?: boolean }): Promise<void> {
    const result = await send(route, { user: this.user, ...message });
    record({ kind: 'debited', account: result === 'ok' ? this.account : 'suspense', amount: message.amount });
  }

  #hold(hold: string, amount: number): void {
    this.#held.set(hold, amount);
    record({ kind: 'held', account: this.account, amount, hold });
  }
}

const ledger = await connect();
const accounts = ledger.accounts();

/** These run concurrently on one wallet, and compete for its funds and its daily limit. */
const PAYMENTS: readonly ((card: Card) => Promise<unknown>)[] = [
  async function withIncrementsAndTip(card) {
    const [hold] = await card.authorise(40_00);
    await Promise.all([card.adjust(hold, 11_00), card.adjust(hold, 13_00)]);
    await card.clear(hold, 70_00);
  },
  async function inTwoShipments(card) {
    const [hold] = await card.authorise(30_00);
    await card.adjust(hold, -2_00);
    await card.clear(hold, 9_00, { isLast: false });
    await card.clear(hold, 8_00);
  },
  async function refundedBeyondItsAmount(card) {
    const [[hold, approved], id] = [await card.authorise(10_00), card.newId()];
    if (approved === 0) return;
    await card.clear(hold, 10_00, { id });
    await Promise.all([3_00, 4_00, 5_00].map((amount) => card.refund(id, amount)));
  },
  async function clearedAfterExpiry(card) {
    const [hold] = await card.authorise(20_00, { ageDays: 8 });
    await card.clear(hold, 21_00);
  },
  async function clearedAfterCancellation(card) {
    await card.clear(await card.authoriseAndCancel(15_00), 14_00);
  },
  (card) => card.authoriseAndCancel(16_00),
  (card) => card.authorise(50_00),
];

async function payUntilFrozen(card: Card): Promise<void> {
  await Promise.all(PAYMENTS.map((payment) => payment(card)));
  await operate(() => accounts.update({ key: `freeze:${card.user}`, id: card.account, status: 'frozen' }));
  await card.chargeBack(35_00);
}

async function spendAndClose(card: Card): Promise<void> {
  const [hold, approved] = await card.authorise(500_00);
  await send('close', { id: card.newId(), user: card.user });
  if (approved > 0) await card.clear(hold, approved);
  await Promise.all([send('close', { id: card.newId(), user: card.user }), card.chargeBack(5_00)]);
  await card.chargeBack(6_00);
}

let cards = 0;
async function cardholders(): Promise<void> {
  while (!isStopping) {
    const number = ++cards;
    const card = new Card(`user${number}`);
    const amount = 60_00 + ((number * 37_01) % 150_00);
    await operate(() => accounts.open({ id: card.account, asset: 'EUR/2' }));
    await operate(() => accounts.transfer({ key: `fund:${card.user}`, from: 'card-funding', to: card.account, amount }));
    await send('setDailyLimit', { id: card.newId(), user: card.user, amount: DAILY_LIMIT });
    record({ kind: 'funded', account: card.account, amount });
    await (number % 3 === 1 ? spendAndClose(card) : payUntilFrozen(card));
  }
}

await operate(() => accounts.open({ id: 'card-funding', asset: 'EUR/2', min: null }));
await Promise.all(Array.from({ length: CARDHOLDERS_AT_ONCE }, cardholders));
await ledger.close();
