// A transaction type with a schema: an invalid payload is never submitted, and readers receive typed payloads.
import { Ledgerline } from '@ledgerline/client';
import { z } from 'zod';

const types = {
  'transfer.v1': z.object({ from: z.string(), to: z.string(), amount: z.bigint().positive() }),
};
const url = process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401,127.0.0.1:7402';
const ledger = await Ledgerline.connect(url, { types });

await ledger.submit({
  type: 'transfer.v1',
  key: 'invoice-4712',
  payload: { from: 'alice', to: 'bob', amount: 9_007_199_254_740_993n },
});

const to = await ledger.committedOffset();
for await (const { payload } of ledger.tail({ types: ['transfer.v1'], to })) {
  console.log(`${payload.from} pays ${payload.to} ${payload.amount}`);
}
await ledger.close();
