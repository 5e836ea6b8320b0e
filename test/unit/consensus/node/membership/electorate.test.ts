// Which nodes are queried about lost entries: the electors of the local configuration, and every node that a response
// names.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { askElectors, electorsToAsk } from '../../../../../consensus/node/membership/electorate.ts';
import { KnownPeers } from '../../../../../consensus/node/membership/known-peers.ts';
import { furthestOf } from '../../../../../consensus/node/repair/claim-resolver.ts';
import type { PeerLogEnd, PeerRequests } from '../../../../../consensus/ports/peer-requests.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { partitionContext } from '../../../../support/partition-context.ts';
import { ids } from './memberships.ts';

const n1 = 'n1' as NodeId;

/** n1 queries the others. `names` lists the electors that each responding node names. */
async function round(options: {
  readonly peers: readonly string[];
  readonly electors: readonly string[];
  readonly names: Readonly<Record<string, readonly string[]>>;
  /** The last index of each node. Default: 9. */
  readonly ends?: Readonly<Record<string, number>>;
  readonly committedMembershipIndex?: number;
}) {
  const asked: string[] = [];
  const result = await askElectors({
    id: n1,
    peers: ids(options.peers),
    electors: ids(options.electors),
    committedMembershipIndex: options.committedMembershipIndex ?? 0,
    ask: async (node) => {
      asked.push(node);
      const electors = options.names[node];
      if (electors === undefined) throw new Error('away');
      return { electors: ids(electors), last: { index: options.ends?.[node] ?? 9, term: 1 } };
    },
  });
  return { asked: asked.sort(), isComplete: result.isComplete, electors: [...result.electors].sort() };
}

const three = ['n1', 'n2', 'n3'];

test('all electors of the local configuration must respond', async () => {
  assert.deepEqual(await round({ peers: [], electors: three, names: { n2: three, n3: three } }), {
    asked: ['n2', 'n3'],
    isComplete: true,
    electors: ['n2', 'n3'],
  });
  assert.equal((await round({ peers: [], electors: three, names: { n2: three } })).isComplete, false);
});

// The node lost the entry that made n4 and n5 voters. They may hold entries that it acknowledged.
test('every node that a response names must also respond, transitively', async () => {
  const names = { n2: ['n2', 'n4'], n3: three, n4: ['n4', 'n5'], n5: ['n4', 'n5'] };
  assert.deepEqual(await round({ peers: [], electors: three, names }), {
    asked: ['n2', 'n3', 'n4', 'n5'],
    isComplete: true,
    electors: ['n2', 'n3', 'n4', 'n5'],
  });
  const { n5: _, ...without } = names;
  assert.equal((await round({ peers: [], electors: three, names: without })).isComplete, false);
});

test('other known nodes are queried but need not respond, and a named node is queried once', async () => {
  const known = await round({ peers: ['n1', 'n2', 'n6'], electors: three, names: { n2: three, n3: ['n2', 'n1'] } });
  assert.deepEqual(known, { asked: ['n2', 'n3', 'n6'], isComplete: true, electors: ['n2', 'n3'] });
  const named = await round({ peers: ['n6'], electors: three, names: { n2: three, n3: three, n6: ['n7'] } });
  assert.equal(named.isComplete, false, 'n6 names n7, who is away');
});

// A learner with an empty log names the voters of the genesis, one of which may have been replaced and never responds.
test('the electors of a log that ends before a known committed membership are ignored', async () => {
  const names = { n2: three, n3: three, n4: ['n1', 'n2', 'n5'] };
  const settled = (end: number) => round({ peers: ['n4'], electors: three, names, ends: { n4: end }, committedMembershipIndex: 5 });
  assert.equal((await settled(4)).isComplete, true);
  assert.equal((await settled(5)).isComplete, false);
});

test('only a sole elector needs responses from its learners', () => {
  const toAsk = (voters: readonly string[], outgoing: readonly string[], learners: readonly string[]) =>
    electorsToAsk({ voters: ids(voters), outgoing: ids(outgoing), learners: ids(learners) }, n1);
  assert.deepEqual(toAsk(['n1'], [], ['n2', 'n3']), ['n2', 'n3']);
  assert.deepEqual(toAsk(['n1'], [], []), []);
  assert.deepEqual(toAsk(['n1', 'n2'], [], ['n3']), ['n1', 'n2']);
  assert.deepEqual(toAsk(['n1'], ['n1', 'n2'], ['n3']), ['n1', 'n2']);
});

test('no response is needed if there are no other electors', async () => {
  assert.deepEqual(await round({ peers: [], electors: ['n1'], names: {} }), { asked: [], isComplete: true, electors: [] });
});

function ownMembership(index: number, voters: readonly string[], term = 0) {
  return { index, term, membership: { voters: ids(voters), learners: [], outgoing: [] } };
}

test('the peers are the member list plus the nodes that others named during discovery', async () => {
  const names: Record<string, readonly string[]> = { n2: ['n2', 'n3', 'n4'], n4: ['n4', 'n5'] };
  const logEnd: PeerRequests['logEnd'] = async (node) => {
    const electors = names[node];
    if (electors === undefined) throw new Error('this node leads');
    return { last: { index: 0, term: 0 }, firstIndex: 1, claim: undefined, electors: ids(electors), leads: node === 'n4' };
  };
  let book = ids(['n1', 'n2', 'n3']);
  const peers = new KnownPeers(partitionContext({ peerRequests: { logEnd } as PeerRequests }, { memberIds: () => book }), () =>
    ownMembership(0, []),
  );
  assert.deepEqual(peers.all(), ['n2', 'n3']);
  assert.equal(await peers.discover(), true);
  assert.deepEqual(peers.all(), ['n2', 'n3', 'n4', 'n5']);
  assert.equal(await peers.discover(), false, 'they are among them already');
  names.n2 = ['n2', 'n3'];
  names.n4 = ['n3'];
  assert.equal(await peers.discover(), false);
  assert.deepEqual(peers.all(), ['n2', 'n3'], 'nobody names them any more');
  book = ids(['n1', 'n6']);
  assert.deepEqual(peers.all(), ['n6']);
});

// A node with unrecoverable damage must not wait for members that were removed after its log recorded them.
test('a silent node that no responder names counts as removed, but not if no node responds', async () => {
  const names: Record<string, readonly string[]> = {};
  const logEnd: PeerRequests['logEnd'] = async (node) => {
    const electors = names[node];
    if (electors === undefined) throw new Error('away');
    return { last: { index: 0, term: 0 }, firstIndex: 1, claim: undefined, electors: ids(electors), leads: node === 'n4' };
  };
  const peers = new KnownPeers(
    partitionContext({ peerRequests: { logEnd } as PeerRequests }, { memberIds: () => ids(['n1', 'n2', 'n3', 'n4']) }),
    () => ownMembership(0, ['n1', 'n2', 'n3']),
  );
  await peers.discover();
  assert.deepEqual(peers.all(), ['n2', 'n3', 'n4']);
  names.n4 = ['n1', 'n3', 'n4'];
  await peers.discover();
  assert.deepEqual(peers.all(), ['n3', 'n4'], 'n3 is away, and a voter');
  // n2 responds again.
  names.n2 = [];
  await peers.discover();
  assert.deepEqual(peers.all(), ['n2', 'n3', 'n4']);
});

/** Responses of nodes whose logs end at these indexes, all in term 1. */
function answersOf(ends: Readonly<Record<string, number>>): ReadonlyMap<NodeId, PeerLogEnd> {
  const entries = Object.entries(ends).map(([node, index]) => {
    return [
      node as NodeId,
      { last: { index, term: index === 0 ? 0 : 1 }, firstIndex: 1, claim: undefined, electors: [], leads: false },
    ] as const;
  });
  return new Map(entries);
}

// A node that is queried for the first time may have led until then. It may have committed an entry that this node
// acknowledged and that another node made durable after responding.
test('the most advanced log counts only if every elector responded in both rounds', () => {
  const now = { answers: answersOf({ n2: 3, n3: 7, n6: 9 }), electors: new Set(ids(['n2', 'n3'])), isComplete: true };
  assert.deepEqual(furthestOf(now, { answers: answersOf({ n2: 1, n3: 1 }) }), { last: { index: 9, term: 1 }, peer: 'n6' });
  assert.equal(furthestOf(now, { answers: answersOf({ n2: 1, n6: 1 }) }), undefined);
  assert.equal(furthestOf({ ...now, isComplete: false }, { answers: answersOf({ n2: 1, n3: 1 }) }), undefined);
  const alone = { answers: answersOf({}), electors: new Set<NodeId>(), isComplete: true };
  assert.deepEqual(furthestOf(alone, alone), { last: { index: 0, term: 0 }, peer: undefined });
});

// The only responder left before n3 became a voter. Presuming n3 removed would make the node conclude that no peer has
// its lost data, and exit.
test('a silent voter counts as removed only if a responder has reached the membership that names it', async () => {
  const last = { index: 9, term: 1 };
  const logEnd: PeerRequests['logEnd'] = async (node) =>
    node === 'n4' ? { last, firstIndex: 1, claim: undefined, electors: ids(['n1']), leads: false } : Promise.reject(new Error('away'));
  const context = partitionContext({ peerRequests: { logEnd } as PeerRequests }, { memberIds: () => ids(['n1', 'n2', 'n3', 'n4']) });
  const peers = new KnownPeers(context, () => ownMembership(10, ['n1', 'n3']));
  await peers.discover();
  assert.deepEqual(peers.all(), ['n3', 'n4']);
  last.index = 10;
  await peers.discover();
  assert.deepEqual(peers.all(), ['n4']);
});

test('the long log of a deposed leader does not show that a voter of a later term was removed', async () => {
  const last = { index: 50, term: 1 };
  const logEnd: PeerRequests['logEnd'] = async (node) =>
    node === 'n4' ? { last, firstIndex: 1, claim: undefined, electors: ids(['n1']), leads: false } : Promise.reject(new Error('away'));
  const context = partitionContext({ peerRequests: { logEnd } as PeerRequests }, { memberIds: () => ids(['n1', 'n3', 'n4']) });
  const peers = new KnownPeers(context, () => ownMembership(10, ['n1', 'n3'], 2));
  await peers.discover();
  assert.deepEqual(peers.all(), ['n3', 'n4']);
  last.term = 2;
  await peers.discover();
  assert.deepEqual(peers.all(), ['n4']);
});
