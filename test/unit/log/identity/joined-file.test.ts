// The file that records the membership by which a node joined. It is written atomically, and read back exactly or
// rejected.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import type { MembershipAt } from '../../../../consensus/ports/members-view.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { RESTORED_FROM_FILE, writeRestoredFrom } from '../../../../log/identity/backup-markers-file.ts';
import { JOINED_FILE } from '../../../../log/identity/joined-file.ts';
import { scrubMetadata } from '../../../../log/identity/metadata-scrub.ts';
import { damage, NODE, openData, ROOT, rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';

const N2 = 'n2' as NodeId;
const FILE = `${ROOT}/${JOINED_FILE}`;

function joinedAt(index: number): MembershipAt {
  const members = [NODE, N2].map((id) => ({
    id,
    incarnation: '1'.repeat(32),
    peerAddress: `${id}:1`,
    clientAddress: `${id}:2`,
    memberSince: index,
  }));
  return {
    index,
    membership: { voters: [N2], outgoing: [], learners: [NODE], members, intended: { voters: [NODE, N2], learners: [], retired: [] } },
  };
}

test('the file is absent until it is saved, is replaced by a newer one, and survives a power cut', async () => {
  const disk = new MemoryDisk();
  const data = await openData(disk);
  assert.equal(data.joined, undefined);
  await data.saveJoined(joinedAt(5));
  await data.saveJoined(joinedAt(9));
  assert.deepEqual(data.joined, joinedAt(9));
  disk.cutPower(() => 0.9999);
  disk.restart();
  const again = await openData(disk);
  assert.deepEqual(again.joined, joinedAt(9));
  assert.equal(again.genesisText, undefined);
  await again.saveGenesis('{}');
  await assert.rejects(again.saveJoined(joinedAt(10)), /before the genesis/);
});

test('the file has its old or its new content, whichever call a crash interrupts', async () => {
  const begin = async () => {
    const disk = new MemoryDisk();
    const data = await openData(disk);
    await data.saveJoined(joinedAt(5));
    return { disk, work: () => data.saveJoined(joinedAt(9)) };
  };
  for await (const { disk, isDone, call } of powerCuts(begin)) {
    const found = (await openData(disk)).joined?.index;
    assert.ok(found === 9 || (!isDone && found === 5), `call ${call}: ${found}`);
  }
});

test('the file is rejected if it has a flipped bit, a wrong length or a later version', async () => {
  const disk = new MemoryDisk();
  await (await openData(disk)).saveJoined(joinedAt(5));
  disk.kill();
  disk.restart();
  const { length } = disk.file(FILE).cache;
  const changes: ((bytes: Uint8Array) => Uint8Array)[] = [
    (b) => b.slice(0, -1),
    (b) => Buffer.concat([b, Buffer.from(' ')]),
    () => new Uint8Array(0),
  ];
  for (let byte = 0; byte < length; byte++) changes.push((b) => b.map((value, at) => (at === byte ? value ^ 1 : value)));
  for (const change of changes) {
    const copy = disk.clone();
    damage(copy, FILE, change);
    await assert.rejects(openData(copy), (error: Error & { code?: string }) => error.code === 'CORRUPT' || error.code === 'VERSION');
  }
  const later = disk.clone();
  damage(later, FILE, (b) => Buffer.from(Buffer.from(b).toString('latin1').replace('joined 1 ', 'joined 2 '), 'latin1'));
  await rejectsWith(openData(later), 'VERSION');
});

test('the file is rejected if its text is invalid, despite a matching digest', async () => {
  const disk = new MemoryDisk();
  await (await openData(disk)).saveJoined(joinedAt(5));
  disk.kill();
  disk.restart();
  const sound = Buffer.from(disk.file(FILE).cache).toString('latin1').split('\n')[1] ?? '';
  for (const text of ['', '{}', sound.replace('"index":5', '"index":9999999999999999'), sound.replace('"voters":["n2"]', '"voters":[]')]) {
    const digest = createHash('sha256').update(text, 'latin1').digest('hex');
    const copy = disk.clone();
    damage(copy, FILE, () => Buffer.from(`ledgerline joined 1 ${digest}\n${text}`, 'latin1'));
    await rejectsWith(openData(copy), 'CORRUPT');
  }
});

test('a scrub rewrites a corrupt joined file and a corrupt marker of a restore', async () => {
  const disk = new MemoryDisk();
  const data = await openData(disk);
  const [joined, restoredFrom] = [joinedAt(5), { digest: 'd'.repeat(64), isComplete: true }];
  await data.saveJoined(joined);
  await writeRestoredFrom(disk, ROOT, restoredFrom);
  const { identity, format, genesisText } = data;
  const metadata = { identity, format, genesisText, joined, restoredFrom, archives: { source: undefined, own: [] } };
  for (const path of [FILE, `${ROOT}/${RESTORED_FROM_FILE}`]) {
    const before = disk.file(path).cache.slice();
    damage(disk, path, (bytes) => bytes.slice(0, -1));
    const repaired: string[] = [];
    await scrubMetadata(disk, ROOT, metadata, (file) => void repaired.push(file));
    assert.deepEqual([repaired, disk.file(path).cache], [[path], before]);
  }
});
