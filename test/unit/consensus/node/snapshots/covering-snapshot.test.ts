// The search for a peer's snapshot, when peers do not respond.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CoveringSnapshot } from '../../../../../consensus/node/snapshots/covering-snapshot.ts';
import type { PeerRequests } from '../../../../../consensus/ports/peer-requests.ts';
import { PEER_REQUEST_TIMEOUT_MS } from '../../../../../consensus/vocabulary/limits.ts';
import { knownPeers, partitionContext } from '../../../../support/partition-context.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

test('the search for a snapshot takes as long with four unresponsive peers as with one', async () => {
  for (const peers of [knownPeers('n2'), knownPeers('n2', 'n3', 'n4', 'n5')]) {
    const timers = new VirtualTime();
    const snapshots = () => new Promise<never>((_, reject) => timers.after(PEER_REQUEST_TIMEOUT_MS, () => reject(new Error('timed out'))));
    const peerRequests = { snapshots } as Partial<PeerRequests> as PeerRequests;
    const results: unknown[] = [];
    void new CoveringSnapshot(partitionContext({ timers, peers, peerRequests })).findInLog().then((result) => results.push(result));
    // One timeout for the complete snapshots, and one for the thin ones.
    await timers.pass(2 * PEER_REQUEST_TIMEOUT_MS);
    assert.deepEqual(results, ['later']);
  }
});
