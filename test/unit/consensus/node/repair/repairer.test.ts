// When the repairer starts and stops, and which entries it takes from which peer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ClosableTimers } from '../../../../../consensus/node/background/closable-timers.ts';
import type { PartitionContext, RunningReplica } from '../../../../../consensus/node/background/context.ts';
import type { NodeEvent } from '../../../../../consensus/node/background/events.ts';
import { MemoryBudget } from '../../../../../consensus/node/background/memory-budget.ts';
import { Repairer } from '../../../../../consensus/node/repair/repairer.ts';
import type { PartitionStorage } from '../../../../../consensus/ports/partition-storage.ts';
import type { PeerRequests } from '../../../../../consensus/ports/peer-requests.ts';
import type { SnapshotStores } from '../../../../../consensus/ports/snapshot-store.ts';
import type { Timers } from '../../../../../consensus/ports/timers.ts';
import {
  REPAIR_BYTES_MAX,
  REPAIR_FUTILE_ATTEMPTS,
  REPAIR_IDLE_ATTEMPTS,
  REPAIR_IDLE_RETRY_MS,
  REPAIR_RETRY_MS,
} from '../../../../../consensus/vocabulary/limits.ts';
import type { DamagedRange, Entry, EntryBody, NodeId, SnapshotInfo } from '../../../../../consensus/vocabulary/types.ts';
import { chainDigest } from '../../../../../log/format/chain-digest.ts';
import { MemorySnapshots } from '../../../../support/memory-stores.ts';
import { knownPeers, partitionContext, sourcesOf } from '../../../../support/partition-context.ts';

const DIGEST = new Uint8Array(32);
const RANGE: DamagedRange = { from: 3, to: 3, digestBefore: DIGEST, digest: DIGEST, file: 'f', position: 0, why: 'rot' };
const NO_SNAPSHOTS: Partial<SnapshotStores> = { list: () => [], thin: new MemorySnapshots().thin };
/** A storage that returns no entries, as if the neighbours of the damage were damaged too. */
const EMPTY: Partial<PartitionStorage> = {
  sealedSegments: () => [],
  base: { index: 0, term: 0, nextOffset: 1, digest: DIGEST },
  lastIndex: 9,
  read: async () => [],
  readUnverified: async () => [],
  readDamaged: async () => undefined,
  reconstruct: async () => undefined,
};
const BODY: EntryBody = { term: 1, type: 'no-op', timestamp: 1, firstOffset: 1, count: 0, payload: new Uint8Array(0) };

/** A repairer that asks n2, which has no entries. Its delays never expire. */
function repairerOf(changes: Partial<PartitionContext>): Repairer {
  const context = partitionContext({
    snapshots: NO_SNAPSHOTS as SnapshotStores,
    closableTimers: new ClosableTimers({ after: () => () => undefined } as Partial<Timers> as Timers),
    peers: knownPeers('n2'),
    peerRequests: { entries: async () => [], damagedCopy: async () => undefined } as Partial<PeerRequests> as PeerRequests,
    ...changes,
  });
  return new Repairer(context, sourcesOf(context), { handleUnrepairable: () => undefined, handleAttempt: () => undefined });
}

// A segment is lost with its seal, and so are its terms. A repair of the whole range would wait for its last entries,
// which no node has.
test('damage is split at each local snapshot within it, even if the term of the snapshot’s entry is no longer known', () => {
  const split: number[] = [];
  const storage: Partial<PartitionStorage> = {
    base: { index: 0, term: 0, nextOffset: 1, digest: DIGEST },
    lastIndex: 9,
    termRuns: [{ firstIndex: 1, term: 1 }],
    damage: [{ ...RANGE, from: 3, to: 8 }],
    splitDamage: ({ index }) => split.push(index),
  };
  const of = (index: number, term: number) => ({ index, term, digest: DIGEST }) as Partial<SnapshotInfo> as SnapshotInfo;
  const snapshots: Partial<SnapshotStores> = { list: () => [of(7, 1), of(4, 2)], thin: new MemorySnapshots().thin };
  repairerOf({ storage: storage as PartitionStorage, snapshots: snapshots as SnapshotStores }).splitAtSnapshots();
  assert.deepEqual(split, [7, 4]);
});

// An attempt that finds no damage must not count as in progress.
test('a repairer that first ran without damage still repairs later damage', async () => {
  let damage: readonly DamagedRange[] = [];
  const storage: Partial<PartitionStorage> = {
    get damage() {
      return damage;
    },
    ...EMPTY,
    repair: () => {
      damage = [];
      return Promise.resolve();
    },
  };
  const peerRequests: Partial<PeerRequests> = { entries: () => Promise.resolve([BODY]) };
  const heldBack: boolean[] = [];
  const replica: Partial<RunningReplica> = {
    input: (input) => input.kind === 'hold-back' && heldBack.push(input.isHeldBack),
  };
  const repairer = repairerOf({
    storage: storage as PartitionStorage,
    peerRequests: peerRequests as PeerRequests,
    chainDigest: () => DIGEST,
    replica: () => replica as RunningReplica,
  });
  await repairer.repair();
  assert.deepEqual(heldBack, []);
  damage = [RANGE];
  await repairer.repair();
  assert.deepEqual(damage, []);
  assert.deepEqual(heldBack, [true, false]);
});

test('fetched entries are discarded if other entries at the same indexes became corrupt during the fetch', async () => {
  const rangeOf = (term: number): DamagedRange => ({ ...RANGE, digest: chainDigest(DIGEST, 3, { ...BODY, term }) });
  const written: number[] = [];
  const storage = {
    ...EMPTY,
    damage: [rangeOf(1)],
    repair: async (entries: readonly Entry[]) => void written.push(...entries.map(({ term }) => term)),
  };
  const entries = async () => {
    storage.damage = written.length === 0 ? [rangeOf(2)] : [];
    return [BODY];
  };
  const repairer = repairerOf({
    storage: storage as Partial<PartitionStorage> as PartitionStorage,
    peerRequests: { entries } as Partial<PeerRequests> as PeerRequests,
    chainDigest,
  });
  void repairer.repair();
  await setImmediate();
  assert.deepEqual([repairer.attempts, written], [1, []]);
});

test('an attempt does not wait for the peers that are found to be removed while it runs', async () => {
  let peers = ['n2', 'n3', 'n4', 'n5'] as NodeId[];
  const asked: NodeId[] = [];
  const ask = async (peer: NodeId) => {
    asked.push(peer);
    if (peer === 'n5') return;
    peers = ['n5'] as NodeId[];
    throw new Error('timed out');
  };
  const peerRequests: Partial<PeerRequests> = {
    entries: (peer) => ask(peer).then(() => []),
    damagedCopy: (peer) => ask(peer).then(() => undefined),
  };
  const repairer = repairerOf({
    storage: { ...EMPTY, damage: [RANGE] } as Partial<PartitionStorage> as PartitionStorage,
    peers: { ...knownPeers(), all: () => peers },
    peerRequests: peerRequests as PeerRequests,
  });
  void repairer.repair();
  await setImmediate();
  assert.deepEqual([repairer.attempts, new Set(asked)], [1, new Set(['n2', 'n5'])]);
});

// No node id may collide with the name of the local log among the sources.
test('a peer whose id is `own` is asked like any other', async () => {
  const asked: NodeId[] = [];
  const peerRequests: Partial<PeerRequests> = {
    entries: async (peer) => {
      asked.push(peer);
      return [];
    },
    damagedCopy: async () => undefined,
  };
  const repairer = repairerOf({
    storage: { ...EMPTY, damage: [RANGE] } as Partial<PartitionStorage> as PartitionStorage,
    peers: knownPeers('own', 'n3'),
    peerRequests: peerRequests as PeerRequests,
  });
  void repairer.repair();
  await setImmediate();
  assert.deepEqual(asked, ['own', 'n3']);
});

test('requests for entries that no peer has back off, unless a caller is waiting or more damage is found', async () => {
  let damage: readonly DamagedRange[] = [RANGE];
  let asked = 0;
  let waits = 0;
  let stopAt = 0;
  let resolveStopped: () => void = () => undefined;
  let goOn: () => void = () => undefined;
  const closableTimers = new ClosableTimers({
    after: (_: number, action: () => void) => {
      goOn = action;
      if (++waits === stopAt) resolveStopped();
      else queueMicrotask(action);
      return () => undefined;
    },
  } as Partial<Timers> as Timers);
  const repairer = repairerOf({
    storage: {
      get damage() {
        return damage;
      },
      ...EMPTY,
    } as Partial<PartitionStorage> as PartitionStorage,
    closableTimers,
    peerRequests: {
      entries: async () => {
        asked++;
        return [];
      },
      damagedCopy: async () => undefined,
    } as Partial<PeerRequests> as PeerRequests,
  });
  /** How often a peer is asked within `count` intervals of `REPAIR_RETRY_MS`. */
  const askedIn = async (count: number): Promise<number> => {
    const before = asked;
    stopAt = waits + count;
    const stopped = new Promise<void>((resolve) => {
      resolveStopped = resolve;
    });
    goOn();
    await stopped;
    return asked - before;
  };
  const done = repairer.repair();
  const rare = REPAIR_IDLE_RETRY_MS / REPAIR_RETRY_MS;
  await askedIn(REPAIR_IDLE_ATTEMPTS + REPAIR_FUTILE_ATTEMPTS);
  assert.equal(await askedIn(10 * rare), 10);
  void repairer.repairInBackground();
  assert.equal(await askedIn(2 * rare), 2, 'it is known already');
  void repairer.repair();
  assert.ok((await askedIn(rare)) >= rare - 1, 'somebody waits');
  await askedIn(REPAIR_IDLE_ATTEMPTS + rare);
  damage = [RANGE, { ...RANGE, from: 7, to: 7 }];
  void repairer.repairInBackground();
  assert.ok((await askedIn(rare)) >= 2 * (rare - 1), 'more is found');
  closableTimers.close();
  await done;
});

/** The response of a peer to a request for entries from an index on. */
type Peer = (from: number) => readonly EntryBody[];

/** Entries 3..8 are damaged. Returns the result of the first repair attempt with these peers, in this order. */
async function attempt(
  peers: readonly Peer[],
  attemptsMax = REPAIR_FUTILE_ATTEMPTS,
  budget = new MemoryBudget(1),
): Promise<{ entries: readonly Entry[]; why: string; isUnrepairable: boolean }> {
  const range: DamagedRange = { ...RANGE, from: 3, to: 8, digest: digestAfter(DIGEST, 3, 8) };
  let damage: readonly DamagedRange[] = [range];
  let repaired: readonly Entry[] = [];
  const storage: Partial<PartitionStorage> = {
    get damage() {
      return damage;
    },
    ...EMPTY,
    repair: (entries) => {
      damage = [];
      repaired = entries;
      return Promise.resolve();
    },
  };
  const events: NodeEvent[] = [];
  let attempts = attemptsMax;
  let isOver: () => void;
  const over = new Promise<void>((resolve) => {
    isOver = resolve;
  });
  const closableTimers = new ClosableTimers({
    after: (_: number, action: () => void) => {
      if (--attempts > 0) queueMicrotask(action);
      else isOver();
      return () => undefined;
    },
  } as Partial<Timers> as Timers);
  const ids = peers.map((_, at) => `n${at + 2}` as NodeId);
  const peerRequests: Partial<PeerRequests> = {
    entries: async (node, { from }) => (peers[ids.indexOf(node)] as Peer)(from),
    damagedCopy: async () => undefined,
  };
  const repairer = repairerOf({
    storage: storage as PartitionStorage,
    closableTimers,
    budget,
    peers: knownPeers(...ids),
    peerRequests: peerRequests as PeerRequests,
    observe: (event) => events.push(event),
  });
  const done = repairer.repair();
  await Promise.race([done, over]);
  const waiting = events.find((event) => event.kind === 'waiting-for-repair');
  const result = {
    entries: repaired,
    why: waiting?.kind === 'waiting-for-repair' ? waiting.why : '',
    isUnrepairable: repairer.isUnrepairable(range),
  };
  closableTimers.close();
  await done;
  return result;
}

function digestAfter(before: Uint8Array, from: number, to: number): Uint8Array {
  let digest = before;
  for (let index = from; index <= to; index++) digest = chainDigest(digest, index, BODY);
  return digest;
}

/** A peer with entries `first`..`last`, either the original ones or those of another term. It returns two at a time. */
function having(first: number, last: number, term = BODY.term): Peer {
  return (from) => {
    if (from < first || from > last) return [];
    return Array.from({ length: Math.min(2, last - from + 1) }, () => ({ ...BODY, term }));
  };
}

const away: Peer = () => {
  throw new Error('away');
};

test('parts of a range from different peers are assembled, in whatever order the peers are asked', async () => {
  for (const peers of [
    [having(3, 5), having(6, 8)],
    [having(6, 8), having(3, 5)],
    [having(7, 8), away, having(3, 4), having(5, 6)],
  ]) {
    const { entries, why } = await attempt(peers);
    assert.deepEqual(
      entries.map(({ index }) => index),
      [3, 4, 5, 6, 7, 8],
    );
    assert.equal(why, '');
  }
});

test('a range is not repaired if no peer has its middle', async () => {
  const { entries, why, isUnrepairable } = await attempt([having(3, 5), having(7, 8)]);
  assert.deepEqual(entries, []);
  assert.equal(why, 'n2 has no entry 6 either; n3 has no entry 6 either');
  assert.equal(isUnrepairable, true);
});

// A wrong response is detected only after the parts of several peers are combined, so a retry must combine others.
test('a peer with different entries at those indexes does not block a repair from the other peers', async () => {
  const wrong = 9;
  for (const peers of [
    [having(3, 8, wrong), having(3, 8)],
    [having(3, 4, wrong), having(3, 8)],
    [having(5, 8, wrong), having(3, 8)],
    [having(3, 8, wrong), having(6, 8), having(3, 5)],
    [having(6, 8), having(3, 8, wrong), having(3, 5)],
    [having(6, 8), having(3, 5), having(3, 8, wrong)],
    [having(7, 8), having(3, 8, wrong), having(5, 6), having(3, 4)],
  ]) {
    const { entries } = await attempt(peers);
    assert.deepEqual(
      entries.map(({ index, term }) => [index, term]),
      [3, 4, 5, 6, 7, 8].map((index) => [index, BODY.term]),
    );
  }
});

test('damage is not declared unrecoverable immediately, because a peer that is also starting may be repaired first', async () => {
  const before = await attempt([having(3, 5), having(7, 8)], REPAIR_FUTILE_ATTEMPTS - 1);
  assert.deepEqual([before.entries, before.isUnrepairable], [[], false]);
  let asked = 0;
  const repairedLate: Peer = (from) => (++asked < 4 ? [] : having(3, 8)(from));
  assert.equal((await attempt([having(3, 5), repairedLate])).entries.length, 6);
});

test('damage is unrecoverable once every peer has been asked first and has responded', async () => {
  const lying = await attempt([having(3, 8, 9), having(3, 8, 9)]);
  assert.deepEqual(lying.entries, []);
  assert.match(lying.why, /do not match the original entries/);
  assert.equal(lying.isUnrepairable, true);
  assert.equal((await attempt([having(3, 8, 9), away])).isUnrepairable, false);
});

// Otherwise the node would wait for a paused peer once for each range.
test('a peer that did not respond last time is asked last', async () => {
  let waits = 0;
  let asked = 0;
  const silent: Peer = (from) => {
    waits++;
    return away(from);
  };
  const late: Peer = (from) => (++asked === 1 ? [] : having(3, 8)(from));
  const { entries } = await attempt([silent, late]);
  assert.deepEqual([entries.length, waits], [6, 1]);
});

test('memory use stays within the limit, whatever peers send', async () => {
  const payload = new Uint8Array(REPAIR_BYTES_MAX / 2);
  let answers = 0;
  const huge: Peer = () => {
    answers++;
    return [{ ...BODY, payload }];
  };
  const { entries, why } = await attempt([huge], 1);
  assert.deepEqual(entries, []);
  assert.match(why, /too large to be repaired at once/);
  assert.equal(answers, 2);
  assert.equal((await attempt([huge, having(3, 8)])).entries.length, 6);
});

test('large repairs of different partitions run one at a time, and small ones do not wait', async () => {
  const budget = new MemoryBudget(3);
  const release = await budget.largeRepair.acquire();
  let answers = 0;
  const large: Peer = () => {
    answers++;
    return [{ ...BODY, payload: new Uint8Array(REPAIR_BYTES_MAX / 8) }];
  };
  const waiting = attempt([large], 1, budget);
  assert.equal((await attempt([having(3, 8)], 1, budget)).entries.length, 6);
  assert.equal(answers, 1);
  release();
  await waiting;
  assert.equal(answers, 6);
  (await budget.largeRepair.acquire())();
});
