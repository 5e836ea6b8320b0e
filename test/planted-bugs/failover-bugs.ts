// Bugs that keep a client waiting for a node that cannot do its job, or that drive it away without need.
import type { Bug } from './bug.ts';

const REDIRECTS = 'rpc/clients/redirects.js';
const SDK = '../client-sdk/dist/src';
const FAILOVER = 'unit/rpc/clients/failover';

export const FAILOVER_BUGS = {
  'redirects-never-pause': {
    story: 'A client that names an unfit node is redirected on every attempt, and reconnects in a loop.',
    file: REDIRECTS,
    find: 'return openedAt <= lastAt;',
    replace: 'return true;',
    unit: 'unit/rpc/clients/redirects: a redirect covers the open tails of a connection and partition, and spares later ones for 30 s',
  },
  'readers-leave-equal-nodes': {
    story: 'Readers are redirected although all replicas are equally unfit.',
    file: REDIRECTS,
    find: 'unfit?.hasFitterPeer === true',
    replace: 'unfit !== undefined',
    unit: 'unit/rpc/clients/redirects: readers leave from a slow disk on, and only for a fitter replica',
  },
  'retry-waits-for-the-old-leader': {
    story: 'A retried read waits for its whole timeout, although another node has become the leader.',
    file: `${SDK}/cluster/leader-call.js`,
    find: 'replaced.abort();',
    replace: ';',
    unit: `${FAILOVER}: a retried read abandons a leader that was replaced`,
  },
} satisfies Record<string, Bug>;
