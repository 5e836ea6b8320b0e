// `--from`: where a delivery starts in a partition without a checkpoint. A new delivery looks like one that has lost
// its database, so the start must be the same at every run. A lost checkpoint then only repeats events.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { usageError } from '../../shared/exit.ts';
import { parseTime } from '../../shared/parse-time.ts';

/** A number is a time, in milliseconds since 1970. `now` only continues a checkpoint. */
export type DeliveryStart = 'beginning' | 'now' | number;

/** Any shorter form would depend on the day or the time zone of the run. The chart's schema has the same pattern. */
const FIXED_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d)$/;

/** Rounds down to a second. */
export function startText(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/\.\d+Z$/, 'Z');
}

/** Throws a usage error. `name` is the flag or the key. */
export function parseStart(text: string, name: string): DeliveryStart {
  if (text === 'beginning' || text === 'now') return text;
  if (FIXED_TIME.test(text)) return parseTime(text, { name, now: Date.now(), mayBeFuture: true });
  throw usageError(
    `${name} '${text}' is neither beginning nor a date with a time and a zone`,
    `write e.g. ${startText(Date.now())}, the present time. To start at an offset, use \`move\` afterwards`,
  );
}

/** The first checkpoint of a partition. Throws a usage error if a later run could start after an undelivered event. */
export async function firstCheckpoint(
  start: DeliveryStart,
  { ledger, signal }: { readonly ledger: Ledgerline; readonly signal: AbortSignal },
  { partition, database }: { readonly partition: number; readonly database: string },
): Promise<number> {
  if (start === 'beginning') return 0;
  if (start === 'now')
    throw usageError(
      `${database} has no checkpoint for partition ${partition}, and --from now would skip events whenever one is lost`,
      `for a new feed, write --from ${startText(Date.now())}, and keep it. If this one has run before, check --database, or give a time before its last delivered event`,
    );
  // Until a future time arrives, it acts like `now`.
  parseTime(new Date(start).toISOString(), { name: '--from', now: Date.now() });
  try {
    return (await ledger.offsetAt(start, { partition, signal })) - 1;
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'COMPACTED' || error.offset === undefined) throw error;
    // The last compacted transaction may be due. The delivery stops at it, until an operator moves it past the gap.
    return error.offset - 2;
  }
}
