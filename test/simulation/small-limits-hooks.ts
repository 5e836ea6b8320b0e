// The module hook of small-limits.ts.
import type { LoadHook } from 'node:module';

const SMALL: Readonly<Record<string, number>> = {
  APPEND_BYTES_MAX: 1200,
  APPEND_WINDOW_BYTES_MAX: 3000,
  APPEND_WINDOW_MESSAGES_MAX: 2,
  RECENT_SIZES_MAX: 4,
  CATCH_UP_ENTRIES_MAX: 5,
  CATCH_UP_BYTES_MAX: 2000,
  PENDING_WRITES_MAX: 2,
  BATCH_BYTES_MAX: 1500,
  ACCOUNT_BATCH_BYTES_MAX: 1000,
  FEW_TRANSACTIONS: 1,
  BATCH_TRANSACTIONS_MAX: 2,
  PENDING_TRANSACTIONS_MAX: 12,
  PENDING_BYTES_MAX: 8000,
  ADMISSION_WAIT_MS_MAX: 100,
  SHEDDING_WAIT_MS_MAX: 20,
  SHEDDING_MS: 200,
  LOOKUP_ROUND_KEYS_MAX: 1,
  LOOKUP_STREAM_READS_MAX: 2,
  LOOKUP_KEYS_IN_FLIGHT_MAX: 3,
  PENDING_READS_MAX: 3,
  ENTRY_CACHE_BYTES_MAX: 2500,
  READ_BYTES_MAX: 1000,
  WRITE_QUEUE_BYTES_MAX: 4000,
  NAMED_KEYS_PENDING_MAX: 3,
  ZERO_AHEAD_BYTES: 2048,
  ZERO_AHEAD_WRITE_BYTES_MAX: 600,
  SEGMENT_EXTEND_BYTES: 5000,
  RECOVERY_READ_BYTES: 1024,
  SEAL_INDEX_STEP_BYTES: 700,
  FRAME_SEARCH_BYTES: 700,
  SEGMENT_READ_BYTES: 1500,
  SEQUENTIAL_READERS_MAX: 5,
  READ_AHEADS_MAX: 2,
  SNAPSHOT_GRACE_MS: 1500,
};

/** Throws if one of the constants is missing, because a renamed one would silently keep its normal value. */
export function withSmallLimits(source: string): string {
  let text = source;
  for (const [name, value] of Object.entries(SMALL)) {
    const declaration = new RegExp(`export const ${name} = [^;]+;`);
    if (!declaration.test(text)) throw new Error(`consensus/vocabulary/limits.ts has no ${name}`);
    text = text.replace(declaration, `export const ${name} = ${value};`);
  }
  return text;
}

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context);
  if (!url.endsWith('/consensus/vocabulary/limits.js') || loaded.source === undefined) return loaded;
  return { ...loaded, source: withSmallLimits(Buffer.from(loaded.source as Uint8Array).toString('utf8')) };
};
