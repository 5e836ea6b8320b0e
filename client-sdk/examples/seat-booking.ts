// An application-defined rule: a seat is sold once, and is booked atomically with its payment. Run quickstart.ts first.
import { Ledgerline } from '@ledgerline/client';

const url = process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401,127.0.0.1:7402';
const ledger = await Ledgerline.connect(url);
const key = process.argv[2] ?? 'booking-1';

const { value } = await ledger.transact({ type: 'booking.v1', key }, async (decision): Promise<string> => {
  if ((await decision.text('seats/12A')) !== undefined) decision.refuse('taken');
  decision.put('seats/12A', 'alice');
  decision.transfer({ from: 'alice', to: 'shop', amount: 2500n }); // if this is declined, the seat stays free
  return 'booked';
});
console.log(value);
await ledger.close();
