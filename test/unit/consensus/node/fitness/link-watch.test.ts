// A link is stalled only if one lane stays silent while the other one delivers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LinkWatch } from '../../../../../consensus/node/fitness/link-watch.ts';
import { PEER_PING_MS } from '../../../../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';

/** Each character is one ping interval. `x` is a confirmation. The states are up, stalled and down. */
const CASES = [
  { name: 'a silent bulk lane is stalled', control: 'xxxxxx', bulk: 'x.....', states: 'uuuuss' },
  { name: 'a silent control lane is stalled', control: '.....', bulk: 'xxxxx', states: 'uuuss' },
  { name: 'a slow lane is up', control: 'xxxxxxxxx', bulk: 'x..x..x..', states: 'uuuuuuuuu' },
  {
    name: 'a paused peer is down, although its lanes stop at different times',
    control: 'xxx....xxx',
    bulk: 'x........x',
    states: 'uuuuudduuu',
  },
  { name: 'single confirmations do not end a stall', control: 'xxxxxxxxxxx', bulk: '....x....x.', states: 'uuussssssss' },
  { name: 'two confirmations end a stall', control: 'xxxxxx', bulk: '....xx', states: 'uuussu' },
];

for (const { name, control, bulk, states } of CASES) {
  test(name, () => {
    let at = 0;
    const laneProgress = () => ({ control: control.lastIndexOf('x', at) + 1, bulk: bulk.lastIndexOf('x', at) + 1 });
    const watch = new LinkWatch({ peers: () => ['n2' as NodeId], isConnected: () => true, laneProgress, timeoutMs: 300 });
    let observed = '';
    for (; at < states.length; at++) {
      watch.check(PEER_PING_MS);
      observed += 's'.repeat(watch.stalledPeers.length) + 'd'.repeat(watch.downPeers.length) || 'u';
    }
    assert.equal(observed, states);
  });
}
