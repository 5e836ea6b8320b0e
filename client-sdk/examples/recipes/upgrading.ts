// The code of docs/recipes/upgrading.md: marks the orders that the legacy recipes have paid, and the payments that they
// have refunded. It moves no money and deletes nothing.
import { randomUUID } from 'node:crypto';
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { exists, legacyMarker } from './earlier-results.ts';
import { orderMarker } from './marketplace-checkout.ts';

const BATCH_SIZE = 200;
/** A buyer's wallet may be closed by now, so the markers use this empty one, which the service's grant also covers. */
const MARKER_WALLET = 'wallets:~migration';

/** Returns the number of paid orders, and the partly refunded payments. If it rejects, call it again. */
export async function migrate(ledger: Ledgerline, prefix = '') {
  const accounts = ledger.accounts();
  const result = { paidOrders: 0, partlyRefunded: [] as { payment: string; left: bigint }[] };
  await inBatches(paidOrders(ledger, prefix), async (order) => {
    await markOrder(ledger, orderMarker(order, prefix));
    result.paidOrders++;
  });
  await inBatches(refundedPayments(ledger, prefix), async ({ marker, ...refunded }) => {
    // A fully refunded payment needs the marker too, because `reverse` would return all of it again.
    await ledger.resolve(marker, { partition: accounts.partition });
    if (refunded.left !== 0n) result.partlyRefunded.push(refunded);
  });
  result.partlyRefunded.sort((a, b) => (a.payment < b.payment ? -1 : 1));
  return result;
}

/** A writer kept a record for each order, and a scoped service an account. */
async function* paidOrders(ledger: Ledgerline, prefix: string) {
  const accounts = ledger.accounts();
  for await (const { id } of records(ledger, 'orders')) yield id;
  let isPrefixChecked = false;
  for await (const { id, credits } of accounts.list({ prefix: 'paid:' })) {
    if (credits === 0n) continue;
    if (!isPrefixChecked) {
      const key = await unlessCompacted(firstKeyOf(accounts, id));
      if (key?.startsWith(`${prefix}checkout:`) === false) throw wrongPrefix(id);
      isPrefixChecked = key !== undefined;
    }
    yield id.slice('paid:'.length);
  }
}

async function firstKeyOf(accounts: Accounts, id: string) {
  for await (const { key } of accounts.statement(id, { limit: 1 })) return `${key}`;
  return undefined;
}

/** Markers with another prefix than that of the service would have no effect. */
const wrongPrefix = (what: string) => new Error(`${what} was paid under another key: pass the service's key prefix`);

async function markOrder(ledger: Ledgerline, marker: string) {
  if (await exists(ledger.accounts().getHold(marker))) return;
  // The id of the hold makes this idempotent. Under a fixed key, a decline would be permanent.
  const marking = ledger.begin({ type: 'order-marker.v1', key: `migration:${randomUUID()}` });
  marking.open({ id: MARKER_WALLET, asset: (await ledger.accounts().get('fees'))?.asset ?? 'EUR/2' });
  marking.hold({ id: marker, from: MARKER_WALLET, to: 'fees', amount: 0n }).release({ hold: marker });
  try {
    await marking.commit();
  } catch (error) {
    if (!LedgerlineError.is(error) || error.reason !== 'HOLD_EXISTS') throw error;
  }
}

/** The payments that plain transfers have refunded. `left` is negative if a reversal has then returned too much. */
async function* refundedPayments(ledger: Ledgerline, prefix: string) {
  const accounts = ledger.accounts();
  for await (const { id: payment, text } of records(ledger, 'payments')) {
    const { to, amount, refunded } = JSON.parse(text);
    if (BigInt(refunded) === 0n) continue;
    // The service may have got its prefix after this payment.
    const start = (await exists(accounts.transaction(`${prefix}payment:${payment}`))) ? prefix : '';
    const reversible = (await reversibleOf(accounts, { key: `${start}payment:${payment}`, to })) ?? BigInt(amount);
    yield { payment, left: reversible - BigInt(refunded), marker: legacyMarker(payment, start) };
  }
  for await (const { id, balance, credits, debits } of accounts.list({ prefix: 'refundable:' })) {
    if (debits === 0n) continue;
    const payment = id.slice('refundable:'.length);
    // `reverse` debits this account too, but it also reduces what is reversible.
    const reversible = (await reversibleOf(accounts, { key: `${prefix}payment:${payment}`, to: id })) ?? credits;
    if (balance < reversible) yield { payment, left: balance, marker: legacyMarker(payment, prefix) };
  }
}

/** What the payment's leg to this account can still return, or `undefined` if the payment is compacted. */
async function reversibleOf(accounts: Accounts, { key, to }: { key: string; to: string }) {
  const read = accounts.transaction(key).then((found) => found ?? Promise.reject(wrongPrefix(key)));
  const payment = await unlessCompacted(read);
  return payment?.reversible?.[payment.legs.findIndex((leg) => leg.to === to)];
}

async function unlessCompacted<Result>(read: Promise<Result>) {
  try {
    return await read;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return undefined;
    throw error;
  }
}

/** Reads each batch separately, because the migration can outlast a snapshot of the state. */
async function* records(ledger: Ledgerline, folder: string) {
  const state = ledger.state({ partition: ledger.accounts().partition });
  for (let from = `${folder}/`; ; ) {
    const batch = [];
    // The character 0 follows the slash.
    for await (const { key, value } of state.range({ from, to: `${folder}0`, limit: BATCH_SIZE })) {
      batch.push({ id: `${Buffer.from(key)}`.slice(folder.length + 1), text: `${Buffer.from(value)}` });
    }
    yield* batch;
    if (batch.length < BATCH_SIZE) return;
    from = `${folder}/${batch.at(-1)?.id}\0`;
  }
}

async function inBatches<Item>(items: AsyncIterable<Item>, handle: (item: Item) => Promise<void>) {
  const batch: Item[] = [];
  for await (const item of items) {
    if (batch.push(item) === BATCH_SIZE) await Promise.all(batch.splice(0).map(handle));
  }
  await Promise.all(batch.map(handle));
}
