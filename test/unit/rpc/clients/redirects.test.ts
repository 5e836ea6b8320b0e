// Which readers an unfit replica sends to another node, and how often. `failover` shows that clients follow.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeEntriesMessage, encodeReadEntriesRequest } from '@ledgerline/client/internal';
import type { PartitionStatus } from '../../../../consensus/ports/service.ts';
import { UNFIT_REASONS, type UnfitReason } from '../../../../consensus/vocabulary/fitness.ts';
import { isOutOfDate, shouldReadersLeave, TailRedirects } from '../../../../rpc/clients/redirects.ts';
import { bigEntry, HELLO, openReading, openTail, worldOf } from '../../../support/client-world.ts';
import { FakePartition } from '../../../support/fake-node.ts';
import { until } from '../../../support/until.ts';

const FIT: PartitionStatus = new FakePartition(1).status();
const unfit = (reason: UnfitReason, { hasFitterPeer = true } = {}) => ({ ...FIT, unfit: { reason, forMs: 1, hasFitterPeer } });
const TAIL = { remote: 'a', openedAt: 0, awaitsOneOffset: false };

test('readers leave from a slow disk on, and only for a fitter replica', () => {
  const reasons = (holds: typeof isOutOfDate, options = {}) =>
    (Object.keys(UNFIT_REASONS) as UnfitReason[]).filter((reason) => holds(unfit(reason, options)));
  const stale = ['lagging', 'loading', 'missing-keys', 'stalled-network', 'stalled-disk', 'full-disk'];
  assert.deepEqual([shouldReadersLeave(FIT), isOutOfDate(FIT)], [false, false]);
  assert.deepEqual(reasons(shouldReadersLeave), ['slow-disk', 'unreachable-address', ...stale]);
  assert.deepEqual(reasons(shouldReadersLeave, { hasFitterPeer: false }), []);
  assert.deepEqual(reasons(isOutOfDate), stale);
  assert.deepEqual(reasons(isOutOfDate, { hasFitterPeer: false }), ['lagging']);
});

test('a redirect covers the open tails of a connection and partition, and spares later ones for 30 s', () => {
  const [redirects, full, returned] = [new TailRedirects(), unfit('full-disk'), { ...TAIL, openedAt: 101 }];
  assert.equal(redirects.maybeRedirect(TAIL, full, 100), true);
  assert.equal(redirects.maybeRedirect(TAIL, full, 200), true);
  assert.equal(redirects.maybeRedirect({ ...returned, remote: 'b' }, full, 200), true);
  assert.equal(redirects.maybeRedirect(returned, { ...full, partition: 2 }, 200), true);
  assert.equal(redirects.maybeRedirect(returned, full, 30_099), false);
  assert.equal(redirects.maybeRedirect(returned, full, 30_100), true);
});

test('a replica without a leader redirects only reads of one unapplied offset, once a second', () => {
  const [redirects, cutOff, read] = [new TailRedirects(), { ...FIT, leader: undefined }, { ...TAIL, awaitsOneOffset: true }];
  assert.equal(redirects.maybeRedirect(TAIL, cutOff, 0), false);
  assert.equal(redirects.maybeRedirect(read, FIT, 0), false);
  assert.equal(redirects.maybeRedirect(read, cutOff, 0), true);
  assert.equal(redirects.maybeRedirect({ ...read, openedAt: 1 }, cutOff, 999), false);
  assert.equal(redirects.maybeRedirect({ ...read, openedAt: 1 }, cutOff, 1_000), true);
});

test('hung reads of one partition name no leader, and do not block another partition', { timeout: 30_000 }, async (t) => {
  const world = await worldOf(t);
  for (const partition of world.node.partitions) {
    partition.entries.push(bigEntry(1));
    partition.appliedOffset = 1;
  }
  world.partition.readApplied = () => new Promise(() => undefined);
  const hung = Array.from({ length: 80 }, () => openTail(world, {}));
  await Promise.all(hung.map((tail) => tail.next(1)));
  const other = openTail(world, { partition: 2, toOffset: 1 });
  await other.next(1);
  const status = { ...world.partition.status(), unfit: unfit('stalled-disk', { hasFitterPeer: false }).unfit };
  world.partition.status = () => status;
  assert.equal(await other.ended, undefined);
  assert.equal(other.messages.flatMap(({ batches }) => batches).length, 1);
  await until(() => hung.every(({ messages }) => messages.at(-1)?.leader === undefined));
});

test('a tail that is catching up leaves a disk that stays slow', { timeout: 30_000 }, async (t) => {
  const world = await worldOf(t);
  world.partition.appliedOffset = 1_000_000;
  world.partition.unfit = { reason: 'slow-disk', forMs: 3_000, hasFitterPeer: true };
  world.partition.readApplied = ({ fromOffset }) => sleep(100, [bigEntry(fromOffset)]);
  assert.match((await openTail(world, { omitData: true }).ended)?.details ?? '', /slow-disk/);
});

test('a slow read of entries is redirected only once the disk has stalled', { timeout: 30_000 }, async (t) => {
  const world = await worldOf(t);
  world.partition.entries.push(bigEntry(1));
  world.partition.unfit = unfit('lagging').unfit;
  world.partition.readEntries = () => new Promise(() => undefined);
  const request = encodeReadEntriesRequest({ hello: HELLO, partition: 1, fromIndex: 1, toIndex: undefined });
  const read = openReading(world, 'readEntries', { request, decode: decodeEntriesMessage });
  await read.next(1);
  await sleep(5_000);
  world.partition.unfit = unfit('stalled-disk').unfit;
  assert.match((await read.ended)?.details ?? '', /stalled-disk/);
});
