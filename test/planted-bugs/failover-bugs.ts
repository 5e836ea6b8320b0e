// A bug that keeps a client waiting for a node that cannot do its job.
import type { Bug } from './bug.ts';

const SDK = '../client-sdk/dist/src';
const FAILOVER = 'unit/rpc/clients/failover';

export const FAILOVER_BUGS = {
  'retry-waits-for-the-old-leader': {
    story: 'A retried read waits for its whole timeout, although another node has become the leader.',
    file: `${SDK}/cluster/leader-call.js`,
    find: 'replaced.abort();',
    replace: ';',
    unit: `${FAILOVER}: a retried read abandons a leader that was replaced`,
  },
} satisfies Record<string, Bug>;
