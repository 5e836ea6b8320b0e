// Tests whether a leader still knows the idempotency keys in its log, after its key index was rebuilt or restored.
import type { Ledgerline } from '@ledgerline/client';

const SAMPLE_SIZE = 16;

/** Looks up the named keys of transactions from the whole log. `forgotten` has the offsets of those not found. */
export async function sampleKeys(ledger: Ledgerline, call: { readonly partition: number; readonly signal: AbortSignal }) {
  const end = await ledger.committedOffset(call);
  const forgotten: number[] = [];
  let found = 0;
  const step = Math.ceil(end / SAMPLE_SIZE);
  for (let from = 1; from <= end; from += step) {
    for await (const { key, offset } of ledger.tail({ ...call, from, to: Math.min(end, from + step - 1), data: false })) {
      // Generated keys expire.
      if (key === undefined || 'generated' in key) continue;
      const answer = await ledger.lookup(key, { ...call, linearizable: true });
      if (answer.kind === 'committed' && answer.offset === offset) found++;
      else forgotten.push(offset);
      break;
    }
  }
  return { found, forgotten };
}
