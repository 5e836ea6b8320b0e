// The simplest projection: balances in memory, built from the log. The cursor (`place`) is the checkpoint. A service
// that stores it atomically with its rows can resume after it, and applies every transaction exactly once. If the
// cluster was restored to an older state in the meantime, the tail fails with OTHER_HISTORY.
import { Ledgerline } from '@ledgerline/client';

const url = process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401,127.0.0.1:7402';
await using ledger = await Ledgerline.connect(url);
const balances = new Map<string, bigint>();
let applied: string | undefined;

const onState = (state: { readonly kind: string }): void => console.error(`tail: ${state.kind}`);
const to = await ledger.committedOffset();
for await (const { deltas, place } of ledger.tail({ after: applied, to, onState })) {
  for (const delta of deltas) {
    if (delta.kind === 'put') balances.set(Buffer.from(delta.key).toString(), BigInt(Buffer.from(delta.value).toString()));
  }
  applied = place;
}
for (const [account, cents] of balances) console.log(account, cents.toString());
