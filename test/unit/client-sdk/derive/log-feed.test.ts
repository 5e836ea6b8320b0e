// The merged feed of several partitions, when reading one of them fails.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { LogFeed } from '#client-sdk/dist/src/derive/view/log-feed.js';

test('a read failure in one partition ends the feed, whatever the backlog of the others', async () => {
  const mistake = new Error('partition 1 was compacted');
  // Partition 2 always has more transactions.
  const tail = ({ partition, signal }: { readonly partition: number; readonly signal: AbortSignal }) => ({
    async *pages() {
      if (partition === 1) throw mistake;
      for (let offset = 1; !signal.aborted; offset++) {
        yield { partition, offset, place: undefined, transactions: [] };
        await new Promise((resolve) => setImmediate(resolve));
      }
    },
  });
  const feed = new LogFeed({
    ledger: { tail } as unknown as Pick<Ledgerline, 'tail'>,
    starts: [
      { partition: 1, offset: 0 },
      { partition: 2, offset: 0 },
    ],
    types: undefined,
    signal: new AbortController().signal,
    onState: () => undefined,
  });
  const takeAll = async (): Promise<void> => {
    for (let takes = 0; takes < 100; takes++) {
      await feed.take();
      // More transactions arrive while this page is applied.
      for (let turns = 0; turns < 3; turns++) await new Promise((resolve) => setImmediate(resolve));
    }
  };
  await assert.rejects(takeAll(), (error) => error === mistake);
  feed.close();
});
