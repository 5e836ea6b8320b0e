// The first example of the client's README: a deposit, and a payment with a fee. Running it again moves no money.
import { Ledgerline } from '@ledgerline/client';

const url = process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401,127.0.0.1:7402';
const ledger = await Ledgerline.connect(url);
const accounts = ledger.accounts();
await accounts.open([
  { id: 'bank', asset: 'EUR/2', min: null }, // no lower limit: money enters the ledger here
  { id: 'alice', asset: 'EUR/2' }, // the default limit is 0: no overdraft
  { id: 'shop', asset: 'EUR/2' },
  { id: 'fees', asset: 'EUR/2' },
]);
await accounts.transfer({ key: 'deposit-1', from: 'bank', to: 'alice', amount: 5000n }); // in cents

const { balances } = await accounts.transfer({
  key: 'invoice-4712', // the idempotency key: a retry returns the first result
  legs: [
    { from: 'alice', to: 'shop', amount: 1200n },
    { from: 'shop', to: 'fees', amount: 36n },
  ],
});
console.log(balances); // { alice: 3800n, shop: 1164n, fees: 36n }
await ledger.close();
