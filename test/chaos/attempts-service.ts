// The commands of a service whose orders are declined, topped up and paid at a second attempt. The argument selects
// one: `service`, `service-without-replaces`, `load`, `resubmit` or `check`.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { chaosHistory } from '@ledgerline/client/testing';

const { LEDGERLINE_URL = '', CHAOS_SERVICE_URL = '', CHAOS_DIRECTORY, PORT } = process.env;
const RECORDS = `${CHAOS_DIRECTORY}/records.txt`;
/** A third of the lost orders can pay twice, so even a slow machine must lose dozens. */
const ORDERS_PER_ROUND = 32;
const ROUND_PAUSE_MS = 500;
const [command] = process.argv.slice(2);
const history = chaosHistory();

async function pay(ledger: Ledgerline, key: string): Promise<unknown> {
  const [order = '', step] = key.split(':');
  const isTopUp = step === 'top-up';
  const wallet = `wallets:${order}`;
  if (isTopUp) await ledger.accounts().open({ id: wallet, asset: 'EUR/2' });
  // The top-up covers both attempts.
  const legs = [isTopUp ? { from: 'cards', to: wallet, amount: 200n } : { from: wallet, to: 'shop', amount: 100n }];
  const replaces = step === 'attempt-2' && command === 'service' && { replaces: [`${order}:attempt-1`] };
  const transfer = () => ledger.accounts().transfer({ key, legs, ...replaces, ...(!isTopUp && { tags: { order } }) });
  return history.record({ op: 'transfer', key, legs }, transfer);
}

async function serve(): Promise<void> {
  const ledger = await Ledgerline.connect(LEDGERLINE_URL);
  const accounts = [{ id: 'cards', min: null }, { id: 'shop' }].map((account) => ({ ...account, asset: 'EUR/2' }));
  // A read lets the service start during the pause.
  if ((await ledger.accounts().get('shop')) === undefined) await ledger.accounts().open(accounts);
  const statusOf = (error: unknown) => (LedgerlineError.is(error) && ['DECLINED', 'VOID', 'ALREADY_PAID'].includes(error.code) ? 402 : 503);
  createServer(async (request, response) => {
    const key = await text(request);
    const status = await pay(ledger, key).then(() => 200, statusOf);
    if (status !== 503) appendFileSync(RECORDS, `${key} ${status}\n`);
    response.writeHead(status).end();
  }).listen(Number(PORT), '127.0.0.1');
}

async function load(): Promise<void> {
  let isStopping = false;
  process.on('SIGTERM', () => {
    isStopping = true;
  });
  let count = 0;
  const place = async (): Promise<void> => {
    const order = ++count;
    for (const step of ['attempt-1', 'top-up', 'attempt-2']) {
      const send = () => fetch(CHAOS_SERVICE_URL, { method: 'POST', body: `order-${order}:${step}` }).catch(() => ({ status: 503 }));
      let { status } = await send();
      for (; status === 503; { status } = await send()) await sleep(100);
    }
  };
  for (; !isStopping; await sleep(ROUND_PAUSE_MS)) await Promise.all(Array.from({ length: ORDERS_PER_ROUND }, place));
}

function keysWith(status: number): string[] {
  const lines = [...new Set(readFileSync(RECORDS, 'utf8').split('\n'))];
  return lines.filter((line) => line.endsWith(` ${status}`)).flatMap((line) => line.split(' ', 1));
}

if (command === 'load') await load();
else if (command === 'resubmit') {
  await using ledger = await Ledgerline.connect(LEDGERLINE_URL, { reconcile: true });
  await Promise.all(keysWith(402).map((key) => ledger.resolve(key)));
  // The orders are independent, so only their steps need an order.
  const committed = keysWith(200);
  for (const step of ['top-up', 'attempt-2'])
    await Promise.all(committed.filter((key) => key.endsWith(step)).map((key) => pay(ledger, key)));
} else if (command === 'check') {
  await using ledger = await Ledgerline.connect(LEDGERLINE_URL);
  const orders = keysWith(200).filter((key) => key.endsWith(':top-up')).length;
  assert.equal((await ledger.accounts().get('shop'))?.balance, BigInt(100 * orders));
} else await serve();
