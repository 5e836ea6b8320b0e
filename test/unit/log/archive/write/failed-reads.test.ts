// A failed read of archived history reaches the node's status and log, without waiting for the audit's rotation.
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import type { ArchivedHistory } from '../../../../../consensus/ports/archive.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import type { Entry } from '../../../../../consensus/vocabulary/types.ts';
import { createArchive } from '../../../../../log/archive/archive.ts';
import { EarlierAudit } from '../../../../../log/archive/write/earlier-audit.ts';
import { SourceAudit } from '../../../../../log/archive/write/source-audit.ts';
import { baseAt } from '../../../../support/log-fixture.ts';
import { type Fault, IDENTITY, World } from './archiver-world.ts';

type Read = (history: ArchivedHistory, entry: Entry) => Promise<unknown>;

/** The compiler requires an entry for each read method. */
const READS: Record<'read' | 'indexOfOffset' | 'firstEntryAt', Read> = {
  read: (history, { index }) => history.read({ from: index, to: index, bytesMax: 1 }),
  indexOfOffset: (history, { firstOffset }) => history.indexOfOffset(firstOffset),
  firstEntryAt: (history, { timestamp }) => history.firstEntryAt({ time: timestamp, to: 4 }),
};
const REPORT_MS = 5_000;

/** Four chunks of one entry, which a follower has compacted. The leader is healthy, and does not audit further. */
async function compacted(t: TestContext, lostThrough?: number) {
  const world = await World.open(t);
  const [leader, node] = world.nodes;
  const chunks = (await createArchive(world.store, IDENTITY)).partition(1);
  for (let number = 1; number <= 4; number++) await chunks.createChunk(number, [world.commit()]);
  for (const one of world.nodes) Object.assign(one, { wanted: 0, firstIndex: 5, lostThrough });
  world.start(leader, node);
  await world.pass(2_000);
  const history = defined(node.history, 'a history');
  const entry = (index: number): Entry => defined(world.log[index - 1], 'an entry');
  const failChunk = (fault: Fault): void => {
    world.fault = (request) => (request.node === leader ? 'hung' : request.name.endsWith('02.chunk') ? fault : undefined);
  };
  const failRead = async (read: Read, index = 2): Promise<void> => {
    history.startBefore(baseAt(entry(world.log.length)));
    await Promise.all([assert.rejects(read(history, entry(index))), world.pass(1_000)]);
  };
  const logged = () => node.events.flatMap((event) => (event.kind === 'failed' ? event.error.message : [])).join('\n');
  failChunk(undefined);
  return { world, node, history, entry, failChunk, failRead, logged };
}

for (const [name, read] of Object.entries(READS)) {
  test(`a cold chunk that ${name} needs is reported until it is readable`, async (t) => {
    const { world, node, failChunk, failRead, logged } = await compacted(t);
    failChunk('cold');
    await failRead(read);
    await world.pass(REPORT_MS);
    assert.match(String(node.failure), /^UNRESTORABLE: a read of archived history failed: .*cold storage/);
    assert.match(logged(), /cold storage/);
    failChunk(undefined);
    await world.pass(2 * REPORT_MS);
    assert.equal(node.failure, undefined);
  });
}

for (const state of ['corrupt', 'missing']) {
  test(`a ${state} chunk that a read needs is reported as a hole until it is put back`, async (t) => {
    const { world, node, failRead, logged } = await compacted(t);
    const bytes = await readFile(world.chunkPath(2));
    await (state === 'corrupt' ? world.damageChunk(2) : rm(world.chunkPath(2)));
    await failRead(READS.read);
    await world.pass(REPORT_MS);
    assert.match(String(node.failure), /^UNRESTORABLE: chunk 2 .* set history.lostThrough/);
    assert.match(logged(), /chunk 2/);
    assert.equal(node.status.restorableOffset, 0);
    await writeFile(world.chunkPath(2), bytes);
    await world.pass(2 * REPORT_MS);
    assert.equal(node.failure, undefined);
  });
}

test('a brief failure of the store is only logged', async (t) => {
  const { world, node, failChunk, failRead, logged } = await compacted(t);
  failChunk('refused');
  await failRead(READS.read);
  failChunk(undefined);
  await world.pass(REPORT_MS);
  assert.equal(node.failure, undefined);
  assert.equal(logged(), 'a read of archived history failed: the store refused the request');
});

test('an outage of the whole store is not reported as lost history', async (t) => {
  const { world, node, failRead } = await compacted(t);
  world.fault = () => 'refused';
  await failRead(READS.read);
  await world.pass(REPORT_MS);
  assert.match(String(node.failure), /^STORE/);
});

test('a read of an entry that is not uploaded yet is no failure', async (t) => {
  const { world, node, failRead, logged } = await compacted(t);
  node.lag = 1;
  world.leader = undefined;
  world.commit();
  world.fault = ({ kind }) => (kind === 'create' ? 60_000 : undefined);
  await failRead(READS.read, 5);
  await world.pass(REPORT_MS);
  assert.equal(logged(), '');
});

for (const lostThrough of [5, 6, 12]) {
  test(`unreadable offsets 4 to 6 are ${lostThrough < 6 ? 'a' : 'no'} failure if the loss through ${lostThrough} is accepted`, async (t) => {
    const { world, node, failRead } = await compacted(t, lostThrough);
    world.fault = (request) => (request.node === node && request.kind === 'get' && request.name.endsWith('02.chunk') ? 'cold' : undefined);
    await failRead(READS.read);
    await world.pass(REPORT_MS);
    assert.equal(node.status.failure?.code, lostThrough < 6 ? 'UNRESTORABLE' : undefined);
  });
}

test('a node without an archiver reports a failed read too', async (t) => {
  const { world, node, history, entry, failChunk, failRead } = await compacted(t);
  await world.crash(node);
  const earlier = new EarlierAudit({ partition: 1, history, now: () => world.time.now, recordedStart: () => undefined, lostThrough: 12 });
  const logged: string[] = [];
  const { failedReads } = history;
  const audit = new SourceAudit({
    url: world.store.url,
    earlier,
    failedReads,
    timers: world.time,
    onFailed: ({ code }) => logged.push(code),
  });
  audit.start(() => baseAt(entry(4)));
  failChunk('cold');
  await failRead(READS.read);
  await world.pass(2 * REPORT_MS);
  assert.match(String(audit.status()?.failure?.message), /cold storage/);
  failChunk(undefined);
  await world.pass(2 * REPORT_MS);
  assert.equal(audit.status(), undefined);
  assert.deepEqual(logged, ['UNRESTORABLE']);
});
