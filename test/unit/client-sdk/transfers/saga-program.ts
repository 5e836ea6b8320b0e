// The example of api-transfers.ts. It pays between partitions exactly once, even if this process crashes midway.
import { Ledgerline } from '@ledgerline/client';

const ledger = await Ledgerline.connect(process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401');
const open = (account: string, value: string) =>
  ledger.submit({ type: 'open.v1', key: `open-${account}`, partition: ledger.partitionOf(account), deltas: [{ put: account, value }] });
await Promise.all([open('alice', '500'), open('carol', '0')]);

const transfers = ledger.transfers({
  debit: async (decision, { account, amount }) => {
    const balance = BigInt((await decision.text(account)) ?? 0) - BigInt(amount);
    if (balance < 0n || BigInt(amount) <= 0n) return false; // a negative amount would take money from the receiver
    decision.put(account, `${balance}`);
    return true;
  },
  credit: async (decision, { account, amount }) => {
    const balance = await decision.text(account);
    if (balance === undefined) return false;
    decision.put(account, `${BigInt(balance) + BigInt(amount)}`);
    return true;
  },
});
console.log(await transfers.pay({ key: 'invoice-4712', from: 'alice', to: 'carol', amount: '100' }));

await transfers.close();
await ledger.close();
