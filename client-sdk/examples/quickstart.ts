// The README's first example: an idempotent payment that commits only if the balances it read are unchanged.
import { Ledgerline } from '@ledgerline/client';

const ledger = await Ledgerline.connect(process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401,127.0.0.1:7402');
await ledger.submit({
  type: 'open.v1',
  key: 'open', // submitted again, it gets the offset of the first time
  deltas: [{ put: 'alice', value: '500' }],
});

const { value, receipt } = await ledger.transact({ type: 'transfer.v1', key: 'invoice-4711' }, async (decision) => {
  const alice = BigInt((await decision.text('alice')) ?? 0);
  if (alice < 100n) decision.refuse('declined');
  decision.put('alice', `${alice - 100n}`);
  const bob = BigInt((await decision.text('bob')) ?? 0); // read after the debit: payer and payee may be one account
  decision.put('bob', `${bob + 100n}`);
  return 'paid';
});
console.log(`${value} at offset ${receipt?.offset}`);
await ledger.close();
