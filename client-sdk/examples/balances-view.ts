// A view that keeps balances in the service's database up to date, and a payment whose transaction function queries it.
import { Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';

const url = process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401,127.0.0.1:7402';
await using ledger = await Ledgerline.connect(url);
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

await using balances = ledger.view({
  name: 'balances',
  store: memoryStore<bigint>(), // use your database: this store is lost when the process exits
  clear: (db) => {
    for (const [account] of db) db.delete(account);
  },
  apply: ({ deltas }, db) => {
    for (const delta of deltas) if (delta.kind === 'put') db.set(text(delta.key), BigInt(text(delta.value)));
  },
});
console.log(await balances.read((db) => [...db].filter(([, cents]) => cents > 200n)));

const { value } = await ledger.transact({ type: 'withdraw.v1', key: 'atm-17', view: balances }, (decision, db) => {
  const alice = db.get('alice') ?? 0n;
  if (alice < 50n) decision.refuse('declined');
  decision.lock('alice').put('alice', `${alice - 50n}`);
  return 'paid';
});
console.log(value, await balances.read((db) => db.get('alice')));
