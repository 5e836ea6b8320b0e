// Bugs that stop a cluster whose disks are all slow, or make it move its leaders and readers for no gain.
import type { Bug } from './bug.ts';

const TICKS = 'consensus/core/ticks.js';
const ELECTIONS = 'unit/consensus/core/slow-elections';
const FITNESS = 'unit/consensus/node/fitness';

const FIXED_TIMEOUT = { file: TICKS, find: 'return leader === undefined && !isHardStateDurable(durability);', replace: 'return false;' };
const LATE_VOTE_IGNORED = { file: 'consensus/core/role-changes.js', find: '...(electionVotes && { electionVotes })', replace: '' };
const PRE_VOTE_WHILE_WRITING = {
  file: 'consensus/core/election.js',
  find: 'const isWriting = !isHardStateDurable(state.durability);',
  replace: 'const isWriting = false;',
};
const SEGMENT_IS_A_LAG = {
  file: 'consensus/node/fitness/lag-watch.js',
  find: 'longestWriteMs(Math.max(peers.logWriteMs, peers.stateWriteMs))',
  replace: '0',
};
const SEGMENT_IS_A_STALL = {
  file: 'consensus/node/fitness/storage-watch.js',
  find: 'if (waitMs <= explainedMs(work, peers))',
  replace: 'if (false)',
};

export const SLOW_DISK_BUGS = {
  'election-ignores-the-disks': {
    story: 'Every candidate abandons its election before the votes are durable.',
    ...FIXED_TIMEOUT,
    also: [LATE_VOTE_IGNORED, PRE_VOTE_WHILE_WRITING],
    simulator: ['availability'],
    unit: `${ELECTIONS}: equally slow nodes commit within an election timeout and eight fsyncs`,
  },
  'timeout-while-writing-the-vote': {
    story: 'The election timer runs while the node writes its own vote.',
    ...FIXED_TIMEOUT,
    unit: `${ELECTIONS}: a node does not time out while it writes its vote, and then waits twice as long again, up to a limit`,
  },
  'late-vote-ignored': {
    story: 'A candidate with a fast disk never waits for the vote of a slow one.',
    ...LATE_VOTE_IGNORED,
    unit: `${ELECTIONS}: a candidate that has timed out still wins with a late vote, until it enters another term`,
  },
  'pre-vote-while-writing-the-vote': {
    story: 'A slow voter helps to cancel the election that waits for its vote.',
    ...PRE_VOTE_WHILE_WRITING,
    unit: `${ELECTIONS}: a node that writes its vote refuses pre-votes, except that its candidate gets one after the vote`,
  },
  'transfer-ignores-the-disks': {
    story: 'A leadership transfer under load always times out before its target has written the log.',
    file: 'consensus/core/transfer.js',
    find: 'config.electionTicks + writeTicks',
    replace: 'config.electionTicks',
    simulator: ['availability'],
    unit: `${ELECTIONS}: a leadership transfer waits for the writes of its target in addition to an election timeout`,
  },
  'new-segment-is-a-lag': {
    story: 'Among equally slow disks, a leader that starts a segment counts as lagging, and resigns.',
    ...SEGMENT_IS_A_LAG,
    simulator: ['flapping'],
    unit: `${FITNESS}/lag-watch: a replica does not lag while one long write on a disk like that of its peers explains its delay`,
  },
  'new-segment-moves-readers': {
    story: 'Among equally slow disks, readers leave a node that stalls and falls behind while it starts a segment.',
    ...SEGMENT_IS_A_STALL,
    also: [SEGMENT_IS_A_LAG],
    simulator: ['flapping'],
  },
  'slow-peers-forgotten-in-an-election': {
    story: 'The winner of a slow election has no reports to compare with, counts as unfit, and returns the leadership.',
    file: 'consensus/node/fitness/peer-reports.js',
    find: ' || this.#lastTimes[write]',
    replace: '',
    simulator: ['flapping'],
    unit: `${FITNESS}/peer-reports: the time of a write outlasts its report, until a peer has measured another`,
  },
  'slow-election-moves-other-partitions': {
    story: 'During every slow election in partition 1, the leaders of the other partitions leave.',
    file: 'consensus/node/membership/membership-reconciler.js',
    find: '2 * longestWriteMs(writeMs)',
    replace: '0',
    simulator: ['flapping', 'availability'],
  },
  'restarted-target-gets-no-time': {
    story: 'A transfer to a node that has not measured its slow disk yet always times out.',
    file: 'consensus/node/fitness/replica-fitness.js',
    find: '?.logWriteMs === 0 ?',
    replace: '?.logWriteMs === -1 ?',
    simulator: ['availability'],
  },
} satisfies Record<string, Bug>;
