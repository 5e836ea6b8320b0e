// The rules that a node enforces on a replay (docs/internals/restores.md), with real nodes in virtual time.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline, type OnBehalfOf } from '@ledgerline/client';
import { replayBatch, TlsIdentity } from '@ledgerline/client/internal';
import { ByteWriter } from '#model/bytes.js';
import { type Outcome, writeAnnotations, writeMovements } from '#model/outcome.js';
import { readOutcome, storedOutcome } from '#model/outcome-reader.js';
import {
  decodeReplayResponse,
  encodeAccountOperations,
  encodeTags,
  encodeTransaction,
  REPLAY_ITEMS_MAX,
  type ReplayAnswer,
  type ReplayItem,
  type WireAccountOperation,
  WireReader,
} from '#protocol';
import { earlierOf, voidItem } from '../../../../cmd/restore/reconcile/replay-items.ts';
import { Random } from '../../../../cmd/shared/random.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import type { SubmitResult } from '../../../../consensus/vocabulary/types.ts';
import { failureOf } from '../../../../rpc/clients/call-failure.ts';
import { CLIENT_ROLES } from '../../../../rpc/clients/client-roles.ts';
import { ClientServer } from '../../../../rpc/clients/client-server.ts';
import { replay } from '../../../../rpc/clients/replay-call.ts';
import type { ClientAction, RpcEvent } from '../../../../rpc/events.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import { tlsServerCredentials } from '../../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../../support/certificates.ts';
import { BANK, DescribedWrites, generatedKey, named, type Write, writeOf } from '../../../support/described-writes.ts';
import { Cleanups } from '../../../support/processes.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { RESUME_KEY, ReplaySite, type RestoreOptions, replayRequest } from '../../../support/replay-site.ts';

const NO_BYTES = new Uint8Array(0);

function leg(amount: bigint, to = 'b', from = 'a'): WireAccountOperation {
  return { kind: 'leg', from, to, amount };
}

function write(key: string, ...operations: WireAccountOperation[]): Write {
  return writeOf(named(key), operations);
}

const PAYMENTS = [write('one', leg(1n)), write('two', leg(2n)), write('three', leg(3n))] as const;

/** The restored cluster has only offset 1. `items` replay the lost writes. */
async function afterLosing(context: TestContext, lost: readonly Write[], options: Partial<RestoreOptions> = {}) {
  await using source = await ReplaySite.started(5);
  for (const one of lost) await source.commit(one);
  const site = await source.restored({ fork: 1, ...options });
  context.after(() => site[Symbol.asyncDispose]());
  const items = source.itemsAfter(1);
  return { site, items, first: items[0] ?? assert.fail(), lost: source.log(1) };
}

/** The count, or the code of the refusal. */
function brief(answer: ReplayAnswer | SubmitResult | undefined): number | string | undefined {
  return answer?.kind === 'refused' ? answer.code : answer?.kind === 'replayed' ? answer.count : answer?.kind;
}

function keysOf(site: ReplaySite): string[] {
  return site.log(1).map(({ fields }) => Buffer.from(fields.key.bytes).toString());
}

function withOutcome(item: ReplayItem, change: (outcome: Outcome) => Partial<Outcome>): ReplayItem {
  const logged = storedOutcome(item.outcome);
  const [outcome, writer] = [{ ...logged, ...change(logged) }, new ByteWriter()];
  writeMovements(writer, outcome);
  writeAnnotations(writer, outcome);
  return { ...item, outcome: writer.take() };
}

test('only an admin replays, and every call is audited', async (context) => {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const { site, items } = await afterLosing(context, PAYMENTS);
  const authority = await Authority.make(cleanups);
  const actions: ClientAction[] = [];
  const log = (event: RpcEvent): void => void (event.kind === 'client-acted' && actions.push(event));
  const credentials = tlsServerCredentials(
    await TlsIdentity.open(await authority.issue('/O=ledgerline-node/CN=n1')),
    accessBy(CLIENT_ROLES, log),
  );
  const server = await ClientServer.listen({ address: '127.0.0.1:0', credentials, log, waitingFor: () => '' });
  cleanups.after(() => server.close());
  server.serve(site.leader.node ?? assert.fail());
  const replayAs = async (role: string, onBehalfOf?: OnBehalfOf) => {
    const tls = await authority.issue(`/O=ledgerline-${role}/CN=${role}`);
    await using ledger = await Ledgerline.connect(`ledgerline://127.0.0.1:${server.port}`, { tls, onlyGivenAddresses: true, onBehalfOf });
    let isPending = true;
    const answer = replayBatch(ledger, { partition: 1, firstOffset: 2, items, signal: context.signal }).then(
      (result) => result.answer,
      ({ code }) => code,
    );
    void answer.finally(() => {
      isPending = false;
    });
    while (isPending) await site.cluster.time.pass(1);
    return await answer;
  };
  for (const role of ['writer', 'reader', 'scoped'] as const) {
    assert.equal(await replayAs(role), 'FORBIDDEN', role);
    assert.equal(await replayAs('admin', { name: 'ann', role }), 'FORBIDDEN', `on behalf of a ${role}`);
  }
  assert.equal(await replayAs('writer', { name: 'ann', role: 'admin' }), 'FORBIDDEN');
  assert.deepEqual(keysOf(site), []);
  assert.deepEqual(await replayAs('admin'), { kind: 'replayed', count: 3 });
  assert.equal(brief(await replayAs('admin')), 'SEEN_AHEAD');
  assert.deepEqual(
    actions.flatMap(({ act, who, partition, fromOffset, count, outcome, reason }) =>
      act === 'replay' ? [[who, partition, fromOffset, count, outcome, reason]] : [],
    ),
    [
      ['admin', 1, 2, 3, 'done', undefined],
      ['admin', 1, 2, undefined, 'refused', 'SEEN_AHEAD'],
    ],
  );
});

test('no replay follows the resume key, whether it is pending or applied', async (context) => {
  const { site, items } = await afterLosing(context, PAYMENTS, { nodes: 3 });
  site.cluster.delayMs = 20;
  const resuming = site.sendVoid(RESUME_KEY);
  await site.cluster.time.pass(10);
  assert.deepEqual([site.leader.node?.replica(1)?.ledger.pendingCount, site.partition.status().pause], [1, 'paused']);
  assert.equal(brief(await site.replay(items, 3)), 'INVALID');
  await site.cluster.resolved(resuming);
  assert.equal(site.partition.status().pause, 'resumed');
  assert.equal(brief(await site.replay(items, 3)), 'INVALID');
  assert.equal(site.lastOffset, 2);
});

test('a replay cannot end the pause', async (context) => {
  const { site } = await afterLosing(context, PAYMENTS);
  assert.equal(brief(await site.replay([voidItem(RESUME_KEY)])), 'INVALID');
  assert.equal(site.partition.status().pause, 'paused');
});

test('a batch commits only at its offset', async (context) => {
  const { site, items } = await afterLosing(context, PAYMENTS, { nodes: 3 });
  for (const offset of [0, 1, 3]) assert.equal(brief(await site.replay(items, offset)), 'SEEN_AHEAD');
  site.cluster.delayMs = 20;
  const foreign = site.send([write('foreign', leg(1n))]);
  await site.cluster.time.pass(10);
  assert.equal(brief(await site.replay(items, 2)), 'SEEN_AHEAD', 'a pending write counts');
  await site.cluster.resolved(foreign);
  const twice = await site.cluster.resolved(Promise.all([site.sendReplay(items, 3), site.sendReplay(items, 3)]));
  assert.deepEqual(twice.map(brief).sort(), [3, 'SEEN_AHEAD']);
  assert.deepEqual(keysOf(site), ['foreign', 'one', 'two', 'three']);
});

test('a foreign write between two items ends the batch', async (context) => {
  const { site, items } = await afterLosing(context, PAYMENTS);
  // These items exceed the budget of one iteration, so another stream gets a turn.
  const leading = Array.from({ length: 300 }, (_, at) => voidItem(named(`${at}`)));
  const replaying = site.sendReplay([...leading, ...items.slice(1)]);
  const foreign = site.send([writeOf(named('foreign'), [], { type: 'note' })]);
  const [answer] = await site.cluster.resolved(Promise.all([replaying, foreign]));
  const count = answer.kind === 'replayed' ? answer.count : assert.fail(answer.code);
  assert.ok(count < leading.length, 'the foreign write came between two items');
  assert.deepEqual(
    site.log(1 + count).map(({ fields }) => fields.type),
    ['note'],
  );
});

test('after a refusal, no later item commits, even at its own offset', async (context) => {
  const { site, items } = await afterLosing(context, PAYMENTS);
  // The first item is refused for its offset. The second would have the right one.
  await site.commit(write('foreign', leg(1n)));
  assert.equal(brief(await site.replay(items, 2)), 'SEEN_AHEAD');
  assert.deepEqual(keysOf(site), ['foreign']);
});

test('a batch whose leader is deposed has an unknown outcome, and its repetition commits nothing twice', async (context) => {
  const { site, items } = await afterLosing(context, PAYMENTS, { nodes: 3 });
  const { cluster, leader } = site;
  cluster.delivers = (_, to) => to !== leader;
  const answer = await site.replay(items);
  assert.equal(answer.kind === 'refused' && answer.outcome, 'unknown');
  cluster.delivers = () => true;
  await cluster.caughtUp();
  const { node } = await cluster.leading();
  const repeated = await cluster.resolved(replay(node ?? assert.fail(), replayRequest(items, 2)));
  assert.equal(brief(decodeReplayResponse(repeated).answer), 'SEEN_AHEAD');
  assert.deepEqual(keysOf(site), ['one', 'two', 'three']);
});

test('a used key is refused, even with the same content', async (context) => {
  const generated = writeOf(generatedKey(1, Buffer.from('generated')), [leg(1n)]);
  const { site, items } = await afterLosing(context, [PAYMENTS[0], generated]);
  for (const item of items) {
    assert.equal(brief(await site.replay([item, item])), 1, 'while it is pending');
    assert.equal(brief(await site.replay([item])), 'KEY_REUSED');
  }
  assert.equal(brief(await site.replay([voidItem(named('first'))])), 'KEY_REUSED');
  assert.equal(brief(await site.replay([voidItem(named('x')), voidItem(named('x'))])), 1);
  assert.equal(brief(await site.replay([voidItem(named('x'))])), 'VOID');
  assert.equal(site.lastOffset, 4);
});

test('a generated key commits only above its creation offset, so its retry never pays again', async (context) => {
  const payment = writeOf(generatedKey(2, Buffer.from('generated')), [leg(7n)]);
  const { site, items } = await afterLosing(context, [PAYMENTS[0], payment], { limits: { ...DEFAULT_CLUSTER_LIMITS, recentKeys: 4 } });
  assert.equal(brief(await site.replay(items.slice(1))), 'SEEN_AHEAD');
  assert.equal(brief(await site.replay(items)), 2);
  assert.equal(brief((await site.submit([payment]))[0]), 'committed');
  for (let at = 0; at < 8; at++) assert.equal(brief(await site.replay([voidItem(generatedKey(0, Buffer.from(`padding-${at}`)))])), 1);
  assert.equal(brief((await site.submit([payment]))[0]), 'KEY_EXPIRED');
  assert.equal(site.log(1).filter(({ kind }) => kind === 'payment').length, 2);
});

test('an item with other effects, or one that would be declined, keeps its key', async (context) => {
  const { site, first, items } = await afterLosing(context, [
    write('one', leg(500n)),
    write('hold', { kind: 'hold', hold: 'h', from: 'b', to: 'c', amount: 5n }),
    write('refund', { kind: 'reverse', of: named('one'), amounts: [4n] }),
  ]);
  const [, hold = assert.fail(), refund = assert.fail()] = items;
  const withOperations = (item: ReplayItem, ...all: WireAccountOperation[]) => ({ ...item, operations: encodeAccountOperations(all) });
  const checkRefused = async (...wrong: ReplayItem[]): Promise<void> => {
    for (const [at, item] of wrong.entries()) assert.equal(brief(await site.replay([item])), 'WOULD_DECLINE', `item ${at}`);
  };
  await checkRefused(
    withOperations(first, leg(499n)),
    withOperations(first, leg(500n, 'c')),
    withOperations(first, leg(500n, 'a', 'b')),
    withOperations(first, { kind: 'leg', from: 'a', to: 'b', amount: 500n, force: true }),
    withOperations(first, leg(500n), leg(0n)),
    withOperations(first),
    withOutcome(first, ({ accounts }) => ({ accounts: [...accounts, ...accounts] })),
  );
  await site.commit(write('spent', leg(1n, 'd')));
  await checkRefused(first);
  await site.commit(write('returned', leg(1n, 'a', 'd')));
  assert.equal(brief(await site.replay([first])), 1);
  await checkRefused(withOperations(hold, { kind: 'hold', hold: 'h', from: 'b', to: 'c', amount: 6n }));
  await site.commit(write('twin', leg(500n, 'a', 'bank')), write('other', leg(500n)));
  await checkRefused(withOperations(refund, { kind: 'reverse', of: named('other'), amounts: [4n] }));
  assert.equal(brief(await site.replay([hold, refund])), 2);
});

test('a retry has the content hash of its replay, and another request does not', async (context) => {
  const sweep = write('sweep', { kind: 'leg', from: 'a', to: 'b', amount: 900n, upTo: true });
  const { site, items } = await afterLosing(context, [PAYMENTS[0], sweep]);
  assert.equal(brief(await site.replay(items)), 2);
  const results = await site.submit([PAYMENTS[0], sweep, write('one', leg(2n)), write('sweep', leg(499n))]);
  assert.deepEqual(results.map(brief), ['committed', 'committed', 'KEY_REUSED', 'KEY_REUSED']);
  assert.equal(site.lastOffset, 3);
});

test('a payment keeps its value date, which defaults to its old timestamp', async (context) => {
  const dated = writeOf(named('dated'), [leg(1n)], { annotations: { effectiveAt: 1234, tags: '' } });
  const hold = write('hold', { kind: 'hold', hold: 'h', from: 'a', to: 'b', amount: 1n });
  const { site, items, lost } = await afterLosing(context, [PAYMENTS[0], dated, hold]);
  assert.equal(brief(await site.replay(items)), 3);
  assert.deepEqual(
    site.log(1).map(({ outcome }) => outcome.effectiveAt),
    [lost[0]?.timestamp, 1234, undefined],
  );
});

test('a value date that is still in the future gives way to the new timestamp', async (context) => {
  const { site, items } = await afterLosing(context, PAYMENTS);
  const [near, far] = [site.now + 50_000, site.now + 70_000];
  const [first = assert.fail(), second = assert.fail(), third = assert.fail()] = items;
  const dated = [{ ...first, timestamp: near }, { ...second, timestamp: far }, withOutcome(third, () => ({ effectiveAt: far }))];
  assert.equal(brief(await site.replay(dated)), 3);
  assert.deepEqual(
    site.log(1).map(({ outcome }) => outcome.effectiveAt),
    [near, undefined, undefined],
  );
});

test('a large batch is admitted in many steps', async (context) => {
  await using source = await ReplaySite.started(5);
  await source.commit(...Array.from({ length: 1_000 }, (_, at) => write(`order-${at}`, leg(1n, 'b', BANK))));
  const site = await source.restored({ fork: 1 });
  context.after(() => site[Symbol.asyncDispose]());
  assert.equal(brief(await site.replay(source.itemsAfter(1))), 1_000);
  assert.ok(site.leader.log.entries.every(({ count }) => count <= 200));
});

test('a compacted original is named, and only one that yields the logged effects is used', async () => {
  await using source = await ReplaySite.started(5);
  const refund = (key: string) => write(key, { kind: 'reverse', of: named('order'), amount: 3n });
  for (const one of [write('order', leg(10n), leg(3n, 'c', 'b')), refund('r1'), write('other', leg(1n, 'c')), refund('r2')])
    await source.commit(one);
  await using site = await source.restored({ fork: 4, storage: { retention: { keep: 'snapshot' } } });
  await site.compact();
  const [item = assert.fail()] = source.itemsAfter(4);
  const [order = assert.fail(), step = assert.fail(), other = assert.fail()] = source.log(1).map(earlierOf);
  const answerTo = async (...earlier: ReplayItem['earlier']) => {
    const answer = await site.replay([{ ...item, earlier }]);
    return answer.kind === 'refused' && answer.code === 'COMPACTED' ? `needs ${answer.offset}` : brief(answer);
  };
  assert.deepEqual([await answerTo(), await answerTo(step)], ['needs 3', 'needs 2']);
  assert.notEqual(await answerTo(step, { ...other, offset: 2 }), 1);
  assert.notEqual(await answerTo({ ...other, offset: 3 }, order), 1);
  assert.equal(await answerTo(step, { ...order, mutations: order.mutations.subarray(0, -1) }), 'INVALID');
  const random = new Random(1);
  for (let run = 0; run < runsOf(300, { quick: 100 }); run++) {
    // No account or amount of the original may stop the node. The empty outcome keeps the item from committing.
    const mutations = Uint8Array.from(order.mutations);
    mutations[random.integer(0, mutations.length - 1)] = random.integer(0, 255);
    await site.replay([withOutcome({ ...item, earlier: [step, { ...order, mutations }] }, () => ({ legs: [] }))]);
  }
  assert.equal(await answerTo(step, order), 1);
  assert.deepEqual(site.log().at(-1)?.outcome.legs, source.log().at(-1)?.outcome.legs);
});

test('refunds after a replayed one are rounded as in the source', async (context) => {
  const refund = (key: string) => write(key, { kind: 'reverse', of: named('order'), amount: 1n });
  const history = [write('order', leg(10n), leg(3n, 'c', 'b')), ...['r1', 'r2', 'r3', 'r4'].map(refund)];
  const { site, items, lost } = await afterLosing(context, history);
  assert.equal(brief(await site.replay(items.slice(0, -1))), 4);
  await site.commit(refund('r4'));
  assert.equal(lost.at(-1)?.outcome.legs.length, 2, 'the fourth refund is the first to return a part of the fee');
  assert.deepEqual(site.log().at(-1)?.outcome, lost.at(-1)?.outcome);
});

test('an update that has left `min` above `max` is replayed', async (context) => {
  const updates = [write('max', { kind: 'update', id: 'a', max: 5n }), write('min', { kind: 'update', id: 'a', min: 9n })];
  const { site, items, lost } = await afterLosing(context, updates);
  assert.equal(brief(await site.replay(items)), 2);
  assert.deepEqual(site.log().at(-1)?.changes, lost.at(-1)?.changes);
});

test('the release of an empty hold before a forced leg of nothing is not taken for a late clearing', async (context) => {
  const history = ['b', 'c'].flatMap((to) => [
    write(`hold-${to}`, { kind: 'hold', hold: to, from: 'a', to: 'b', amount: 0n }),
    write(`release-${to}`, { kind: 'release', hold: to }, { kind: 'leg', from: 'a', to, amount: 0n, force: true }),
    write(`clearing-${to}`, { kind: 'capture', hold: to, amount: 0n, excess: 'forced' }),
  ]);
  const { site, items } = await afterLosing(context, history);
  assert.equal(brief(await site.replay(items)), history.length);
});

test('a malformed item is INVALID, and ends its batch', async (context) => {
  const { site, first, items } = await afterLosing(context, PAYMENTS);
  const typed = (type: string) => encodeTransaction(writeOf(named('one'), [], { type }));
  const malformed: Record<string, ReplayItem> = {
    'no transaction': { ...first, transaction: NO_BYTES },
    'a short hash': { ...first, content: first.content.subarray(1) },
    'operations without an outcome': { ...first, transaction: typed('order'), outcome: NO_BYTES },
    'a transfer without effects': { ...first, outcome: NO_BYTES, operations: NO_BYTES },
    'an unknown reserved type': { ...first, transaction: typed('ledgerline.other') },
    'a decline': withOutcome(first, () => ({ decline: { reason: 'OVERFLOW', leg: 0, account: '' } })),
    'a caller that is not UTF-8': withOutcome(first, () => ({ caller: '\xff' })),
    'an account that is not UTF-8': withOutcome(first, () => ({ accounts: [{ id: '\xff', balance: 0n, createdWithAsset: '' }] })),
    'unsorted tags': withOutcome(first, () => ({ tags: ['b', 'a'].map((name) => encodeTags([{ name, value: '1' }])).join('') })),
    'a leg to its own payer': { ...first, operations: encodeAccountOperations([leg(1n, 'a')]) },
  };
  const answers: Record<string, unknown> = {};
  for (const [name, item] of Object.entries(malformed)) answers[name] = brief(await site.replay([item]));
  assert.deepEqual(answers, Object.fromEntries(Object.keys(malformed).map((name) => [name, 'INVALID'])));
  await assert.rejects(site.replay(new Array(REPLAY_ITEMS_MAX + 1).fill(first)), { code: 'INVALID' });
  assert.equal(brief(await site.replay([first, { ...first, content: NO_BYTES }, ...items.slice(1)])), 1);
});

function damaged(bytes: Uint8Array, random: Random): Uint8Array {
  const at = random.integer(0, bytes.length);
  if (random.chance(0.1)) return bytes.subarray(0, at);
  if (random.chance(0.1)) return Buffer.concat([bytes, bytes.subarray(at)]);
  return Uint8Array.from(bytes, (byte, position) => (position === at ? random.pick([0, 0xff, byte + 1, byte - 1, byte ^ 8]) : byte));
}

function mutated(item: ReplayItem, other: ReplayItem, writes: DescribedWrites, random: Random): ReplayItem {
  const part = random.pick(['transaction', 'content', 'outcome', 'outcome', 'operations', 'operations'] as const);
  const operations = encodeAccountOperations([writes.operation()]);
  return random.pick([
    () => ({ ...item, [part]: damaged(item[part], random) }),
    () => ({ ...item, [part]: damaged(item[part], random) }),
    () => ({ ...item, [part]: other[part] }),
    () => ({ ...item, [part]: Buffer.concat([item[part], other[part]]) }),
    () => ({ ...item, operations: Buffer.concat(random.shuffle([operations, item.operations])) }),
    () => ({ ...item, sharedRefunds: item.sharedRefunds.length > 0 ? [] : [0, 1, 2 ** 32 - 1] }),
    () => ({ ...item, timestamp: random.pick([0, 2 ** 52, other.timestamp]) }),
  ])();
}

test('no request fails a leader or a follower, or commits legs or holds that it does not list', async () => {
  for (let seed = 1; seed <= runsOf(8); seed++) {
    const random = new Random(seed);
    const writes = new DescribedWrites(random, 5);
    await using source = await ReplaySite.started(5);
    for (let message = 0; message < 30; message++) {
      const observed = source.lastOffset;
      await source.submit([1, 2, 3, 4].map(() => ({ ...writes.next(), caller: 'shop' })));
      writes.observe(source.log(observed), source.now);
    }
    const items = source.itemsAfter(1).filter(({ outcome }) => outcome.length > 0);
    await using site = await source.restored({ fork: 1, nodes: 3 });
    const seen = new Set<unknown>();
    for (const item of items) {
      for (let attempt = 0; attempt < 6; attempt++) {
        // Under its own key, so that the original can follow.
        const transaction = encodeTransaction(writeOf(named(`${site.lastOffset}`), [], { type: 'order' }));
        const sent = mutated({ ...item, transaction }, random.pick(items), writes, random);
        const before = site.lastOffset;
        const request = replayRequest([sent], before + 1);
        const isIntact = random.chance(0.9);
        const answer = isIntact
          ? await site.replay([sent]).then(brief)
          : await site.cluster.resolved(replay(site.leader.node ?? assert.fail(), Buffer.from(damaged(request, random)))).then(
              () => 'answered',
              (error: unknown) => failureOf(error).code,
            );
        seen.add(answer);
        assert.notEqual(answer, 'INTERNAL');
        const [logged] = site.log(before);
        if (logged === undefined) continue;
        const { legs, holds } = isIntact ? readOutcome(new WireReader(sent.outcome)) : logged.outcome;
        const movementsOf = (all: readonly { amount: bigint }[]) => all.map(({ amount }) => amount);
        assert.deepEqual(movementsOf([...logged.outcome.legs, ...logged.outcome.holds]), movementsOf([...legs, ...holds]));
      }
      await site.replay([item]);
    }
    for (const expected of [1, 'INVALID', 'WOULD_DECLINE']) assert.ok(seen.has(expected), `${expected}`);
    await site.cluster.resolved(site.sendVoid(RESUME_KEY));
    await site.cluster.time.pass(500);
    await site.cluster.snapshot();
  }
});
