// The short reads that books.ts times, alone and beside writers. Each sample reads another part of the ledger, and
// checks its result.
import assert from 'node:assert/strict';
import type { Accounts } from '@ledgerline/client';
import { SUPPLIER_INTERVAL, SUPPLIERS, supplierOf } from './books-ledger.ts';
import { hashOf } from './numbered-ledger.ts';

export const PAGE_LINES = 100;
export const CONCURRENT_GETS = 64;

export type Read = (sample: number) => Promise<void>;

export async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

export function readsOf(accounts: Accounts, size: { readonly accounts: number; readonly transfers: number }) {
  /** The id of a wallet that is the prefix of 110 others. */
  const prefixOf = (sample: number): string => {
    const first = size.accounts / 1000;
    return `wallets:${first + (hashOf(sample) % (8 * first))}`;
  };
  return {
    /** Each line is in another log entry. */
    async statement(sample) {
      const limit = Math.min(PAGE_LINES, Math.floor(size.transfers / SUPPLIER_INTERVAL));
      const since = 1 + (hashOf(sample) % Math.max(1, size.transfers - limit * SUPPLIER_INTERVAL));
      assert.equal((await all(accounts.statement(supplierOf(sample % SUPPLIERS), { since, limit }))).length, limit);
    },
    async list(sample) {
      assert.equal((await all(accounts.list({ after: prefixOf(sample), limit: PAGE_LINES }))).length, PAGE_LINES);
    },
    async tree(sample) {
      const { children } = await accounts.tree({ prefix: 'wallets:', after: prefixOf(sample), limit: PAGE_LINES });
      assert.equal(children.length, PAGE_LINES);
    },
    async totals(sample) {
      assert.ok((await accounts.totals({ prefix: prefixOf(sample) })).assets['EUR/2']?.debits);
    },
    async gets(sample) {
      const ids = Array.from({ length: CONCURRENT_GETS }, (_, at) => `wallets:${hashOf(sample * CONCURRENT_GETS + at) % size.accounts}`);
      assert.deepEqual(await Promise.all(ids.map(async (id) => (await accounts.get(id))?.id)), ids);
    },
  } satisfies Record<string, Read>;
}
