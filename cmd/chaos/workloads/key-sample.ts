// Tests whether a leader still knows the idempotency keys in its log, after its key index was rebuilt or restored.
import type { Ledgerline } from '@ledgerline/client';

const SAMPLE_SIZE = 16;
/** A tail has no deadline, and would wait forever for a range that no node serves. */
const RANGE_MS = 60_000;

/** Looks up the named keys of transactions from the whole log. `forgotten` has the offsets of those not found. */
export async function sampleKeys(ledger: Ledgerline, call: { readonly partition: number; readonly signal: AbortSignal }) {
  const end = await ledger.committedOffset(call);
  const forgotten: number[] = [];
  let found = 0;
  const step = Math.ceil(end / SAMPLE_SIZE);
  for (let from = 1; from <= end; from += step) {
    const tail = ledger.tail({ ...call, from, to: Math.min(end, from + step - 1), data: false });
    let hasTimedOut = false;
    using _timer = setTimeout(() => {
      hasTimedOut = true;
      tail.close();
    }, RANGE_MS);
    for await (const { key, offset } of tail) {
      // Generated keys expire.
      if (key === undefined || 'generated' in key) continue;
      const answer = await ledger.lookup(key, { ...call, linearizable: true });
      if (answer.kind !== 'not-yet' && answer.offset === offset) found++;
      else forgotten.push(offset);
      break;
    }
    if (hasTimedOut) throw new Error(`no node served the log from offset ${from} within ${RANGE_MS / 1000} s`);
  }
  return { found, forgotten };
}
