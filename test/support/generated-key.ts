// A payment needs a key. It can have a generated one only from an earlier call, as this function provides it.
import type { Ledgerline } from '@ledgerline/client';
import { failureOf } from './sdk-world.ts';

/** An unused generated key of partition 1, for `begin`, whose type declares only named keys. */
export async function generatedKey(ledger: Ledgerline): Promise<never> {
  const { key } = await failureOf(ledger.submit({ type: 'unsent', data: '' }, { signal: AbortSignal.abort() }));
  return key as never;
}
