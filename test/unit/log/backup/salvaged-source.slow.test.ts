// A backup from the data directories of a lost cluster chooses the log as an election would. With a majority it has all
// committed entries. Otherwise it has everything that any log has, and is never reported as complete.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Binding } from '../../../../consensus/ports/binding.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { SalvagedDirectory } from '../../../../log/backup/salvaged-directory.ts';
import type { Survey } from '../../../../log/backup/salvaged-source.ts';
import { clusterIdOf } from '../../../../log/identity/genesis-file.ts';
import { runFiles } from '../../../../log/inspect/run-files.ts';
import { writeBinding } from '../../../../log/keys/binding-file.ts';
import { assertSameEntries, baseAt, damage, entriesAfter, rejectsWith, seeded } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { BACKUP, entriesIn, FakeCluster, save } from './fake-cluster.ts';
import { GENESIS, type Id, LeftDisks, NODES, SmallRaft } from './lost-cluster.ts';

const SUBSETS: readonly (readonly Id[])[] = [['n1'], ['n2'], ['n3'], ['n1', 'n2'], ['n1', 'n3'], ['n2', 'n3'], NODES];

/** The contents of a backup of the surveyed directories. */
async function saved({ source }: Survey): Promise<{ readonly entries: readonly Entry[]; readonly base: number }> {
  const disk = new MemoryDisk();
  const manifest = await save(disk, source);
  return { entries: await entriesIn(disk, manifest), base: manifest.partitions[0]?.base.index ?? 0 };
}

function onlyHistory({ histories }: Survey) {
  const [kept] = histories;
  assert.ok(kept !== undefined);
  return kept;
}

describe('with the logs of a random Raft history', () => {
  test('a majority yields all committed entries, and any other subset yields all that one of its logs has', async () => {
    for (let seed = 1; seed <= runsOf(4); seed++) {
      const left = await LeftDisks.of(SmallRaft.random(seeded(seed), 60));
      for (const ids of SUBSETS) {
        const survey = await left.survey(ids);
        const { entries } = await saved(survey);
        const { missing, provenOffset } = onlyHistory(survey);
        const about = `seed ${seed}, ${ids.join(' and ')}`;
        assert.equal(missing, ids.length >= 2 ? 'nothing' : 'perhaps', about);
        if (missing === 'nothing') assert.deepEqual(left.missingFrom(entries), [], about);
        const most = Math.max(...ids.map((id) => left.appliedBy(id).index));
        assertSameEntries(entries.slice(0, most), left.raft.committed.slice(0, most));
        assert.equal(provenOffset, Math.max(...ids.map((id) => left.appliedBy(id).offset)), about);
      }
    }
  });

  test('a backup reported as complete is complete, even with damage and compaction', async () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= runsOf(8); seed++) {
      const random = seeded(seed);
      const raft = SmallRaft.random(random, 80);
      const index = Math.floor(random() * raft.committed.length);
      const ids = NODES.filter((id) => random() < 0.4 && raft.nodes[id].log[index - 1] === raft.committed[index - 1]);
      const left = await LeftDisks.of(raft, { ids, index });
      for (let count = Math.floor(random() * 5); count > 0; count--) await left.rot(NODES[Math.floor(random() * 3)] ?? 'n1', random);
      for (const given of SUBSETS) {
        const survey = await left.survey(given);
        const { entries, base } = await saved(survey);
        const kept = onlyHistory(survey);
        seen.add(`${kept.missing} ${kept.history.lost.length > 0 ? 'lost' : 'found'} ${base > 0 ? 'snapshot' : 'whole'}`);
        const about = `seed ${seed}, ${given.join(' and ')}`;
        if (kept.missing === 'nothing') assert.deepEqual(left.missingFrom(entries, base), [], about);
        const certain = kept.provenOffset === 0 ? 0 : raft.committed.findIndex((entry) => baseAt(entry).nextOffset > kept.provenOffset) + 1;
        assert.ok(certain > 0 || kept.provenOffset === 0, about);
        assertSameEntries(entries.slice(0, Math.max(0, certain - base)), raft.committed.slice(base, certain));
      }
    }
    for (const missing of ['nothing', 'perhaps', 'certainly']) {
      assert.ok(
        [...seen].some((kind) => kind.startsWith(missing)),
        `${missing} is among ${[...seen].join(', ')}`,
      );
    }
  });
});

test('a log of a newer term wins over a longer log that conflicts with committed entries', async () => {
  const raft = new SmallRaft();
  for (const id of NODES) raft.replicate(id);
  raft.append(5);
  raft.elect('n2', ['n3']);
  raft.append(1);
  raft.replicate('n3');
  const left = await LeftDisks.of(raft);
  for (const ids of [
    ['n1', 'n2'],
    ['n3', 'n1'],
  ] as const) {
    assertSameEntries((await saved(await left.survey(ids))).entries, raft.committed);
  }
  assert.equal(raft.committed.length, 3);
});

describe('files of another cluster', () => {
  const OTHER_CLUSTER = 'f'.repeat(64);

  function committedRaft(): SmallRaft {
    const raft = new SmallRaft();
    raft.append(5);
    for (const id of NODES) raft.replicate(id);
    return raft;
  }

  function otherEntry({ index, term }: { readonly index: number; readonly term: number }): Entry {
    return entriesAfter(undefined, { term, sizes: Array.from({ length: index }, () => 33) }).at(-1) ?? assert.fail('an entry');
  }

  for (const [where, position] of [
    ['ahead of the log', { index: 9, term: 1 }],
    ['within the log, of a later term', { index: 3, term: 7 }],
  ] as const) {
    test(`a snapshot of a clone ${where} proves nothing, even after it was saved`, async () => {
      const left = await LeftDisks.of(committedRaft());
      left.isApplied = false;
      await left.addSnapshot('n1', otherEntry(position), clusterIdOf(GENESIS));
      const [first, disk] = [await left.survey(NODES), new MemoryDisk()];
      await save(disk, first.source);
      const second = await left.survey(['n2', 'n3'], [await SalvagedDirectory.open(disk.mount(), BACKUP)]);
      assert.deepEqual(
        [first, second].map(onlyHistory).map(({ unconfirmedIn, provenOffset, missing }) => [unconfirmedIn, provenOffset, missing]),
        ['/n1', BACKUP].map((path) => [path, 0, 'perhaps']),
      );
    });

    test(`a snapshot ${where} is ignored`, async () => {
      const left = await LeftDisks.of(committedRaft());
      await left.addSnapshot('n1', otherEntry(position), OTHER_CLUSTER);
      const survey = await left.survey(NODES);
      assertSameEntries((await saved(survey)).entries, left.raft.committed);
      assert.equal(onlyHistory(survey).missing, 'nothing');
    });
  }

  test('the snapshot from which the cluster was restored is used, and so is its own one ahead of the log', async () => {
    const left = await LeftDisks.of(committedRaft());
    const ahead = entriesAfter(left.raft.committed.at(-1), { term: 1, sizes: [20, 20] }).at(-1);
    await left.addSnapshot('n1', left.raft.committed[2] ?? assert.fail('an entry'), OTHER_CLUSTER);
    await left.addSnapshot('n2', ahead ?? assert.fail('an entry'), clusterIdOf(GENESIS));
    const indexesOf = async (id: Id) => onlyHistory(await left.survey([id])).history.snapshots.map(({ index }) => index);
    assert.deepEqual([await indexesOf('n1'), await indexesOf('n2')], [[3], [8]]);
  });

  for (const [what, entry] of Object.entries({
    'has another digest than a committed entry': otherEntry({ index: 3, term: 7 }),
    'is ahead of the log, but older than a committed entry': { ...otherEntry({ index: 9, term: 1 }), timestamp: 1 },
  })) {
    test(`a snapshot without a membership is ignored if it ${what}`, async () => {
      const left = await LeftDisks.of(committedRaft());
      left.stateCluster = clusterIdOf(GENESIS);
      await left.addSnapshot('n1', entry);
      const survey = await left.survey(NODES);
      assertSameEntries((await saved(survey)).entries, left.raft.committed);
      assert.equal(onlyHistory(survey).missing, 'nothing');
    });
  }

  test('an installed snapshot without a membership replaces uncommitted entries', async () => {
    const raft = committedRaft();
    const installed = entriesAfter(raft.committed.at(-1), { term: 2, sizes: [0, 20] }).at(-1) ?? assert.fail('an entry');
    raft.append(4);
    const left = await LeftDisks.of(raft);
    left.stateCluster = clusterIdOf(GENESIS);
    await left.addSnapshot('n1', installed);
    assert.deepEqual(onlyHistory(await left.survey(['n1'])).history.end.digest, installed.digest);
  });

  for (const cluster of [OTHER_CLUSTER, undefined]) {
    test(`a snapshot ${cluster === undefined ? 'without' : 'with'} a membership is ignored within a damaged range`, async () => {
      const raft = new SmallRaft();
      raft.append(30, 300);
      for (const id of NODES) raft.replicate(id);
      const left = await LeftDisks.of(raft);
      left.stateCluster = cluster === undefined ? clusterIdOf(GENESIS) : undefined;
      await left.addSnapshot('n1', otherEntry({ index: 5, term: 7 }), cluster);
      const payload = Buffer.from(raft.committed[3]?.payload ?? []);
      const [first] = (await left.disk.list('/n1/partition-0001')).filter((name) => name.endsWith('.segment')).sort();
      damage(left.disk, `/n1/partition-0001/${first}`, (bytes) => {
        const from = Buffer.from(bytes).indexOf(payload);
        return bytes.fill(0xff, from, from + 1000);
      });
      const { log } = await (await SalvagedDirectory.open(left.disk.mount(), '/n1')).read(1, () => undefined);
      assert.notEqual(log.knownUpTo(5), 5);
      const survey = await left.survey(['n1', 'n2']);
      assertSameEntries((await saved(survey)).entries, raft.committed);
    });
  }

  test('a state with another chain digest proves nothing to be committed', async () => {
    const left = await LeftDisks.of(committedRaft());
    Object.assign(left, { stateCluster: clusterIdOf(GENESIS), stateDigest: new Uint8Array(32) });
    assert.equal(onlyHistory(await left.survey(['n1'])).provenOffset, 0);
  });

  test('a state proves nothing to be committed', async () => {
    const left = await LeftDisks.of(committedRaft());
    left.stateCluster = clusterIdOf(GENESIS);
    assert.equal(onlyHistory(await left.survey(['n1'])).provenOffset, left.appliedBy('n1').offset);
    left.stateCluster = OTHER_CLUSTER;
    assert.equal(onlyHistory(await left.survey(['n1'])).provenOffset, 0);
  });
});

// Transfers have no deltas, so a node that applies only transfers does not advance its state.
describe('the binding of the key index', () => {
  /** n1 has uncommitted entries. Its key index is bound to the last committed one, except for `change`. */
  async function survivor(change: Partial<Binding>) {
    const raft = new SmallRaft();
    raft.append(5);
    raft.replicate('n2');
    raft.append(3);
    const left = await LeftDisks.of(raft);
    const applied = left.appliedBy('n1');
    left.isApplied = false;
    const { digest } = raft.committed.at(-1) ?? assert.fail();
    const disk = left.disk.mount();
    for (const path of ['/n1/key-index', '/n1/key-index/runs']) await disk.makeDirectory(path);
    await writeBinding(runFiles(disk, '/n1/key-index/runs'), 1, { ...applied, cluster: clusterIdOf(GENESIS), digest, ...change });
    return { applied, ...onlyHistory(await left.survey(['n1'])) };
  }

  test('proves its entry to be committed, and no later one', async () => {
    const { applied, provenOffset, missing, history } = await survivor({});
    assert.deepEqual([provenOffset, missing, history.end.index], [applied.offset, 'perhaps', applied.index + 3]);
  });

  test('proves nothing with another cluster, another digest, or an entry beyond the log', async () => {
    for (const change of [{ cluster: 'f'.repeat(64) }, { digest: new Uint8Array(32) }, { index: 1000 }])
      assert.equal((await survivor(change)).provenOffset, 0, Object.keys(change).join());
  });
});

describe('the majority', () => {
  /** All nodes have the same log, so only their number matters. */
  async function missingWith(raft: SmallRaft, given: readonly Id[]): Promise<string> {
    for (const id of NODES) raft.replicate(id);
    return onlyHistory(await (await LeftDisks.of(raft)).survey(given)).missing;
  }

  test('of a joint configuration needs both the incoming and the outgoing voters', async () => {
    const raft = new SmallRaft();
    raft.appendMembership({ voters: ['n2', 'n3'], outgoing: ['n1'], learners: [] });
    assert.equal(await missingWith(raft, ['n2', 'n3']), 'perhaps');
    assert.equal(await missingWith(raft, ['n1']), 'perhaps');
    assert.equal(await missingWith(raft, ['n1', 'n2']), 'nothing', 'half of a set is in each of its majorities');
    assert.equal(await missingWith(raft, NODES), 'nothing');
  });

  test('excludes learners and removed nodes, although their logs are used', async () => {
    const raft = new SmallRaft();
    raft.appendMembership({ voters: ['n1', 'n2'], outgoing: [], learners: ['n3'] });
    assert.equal(await missingWith(raft, ['n3']), 'perhaps');
    assert.equal(await missingWith(raft, ['n2']), 'nothing');
    assert.equal(await missingWith(raft, ['n1', 'n2']), 'nothing');
    raft.appendMembership({ voters: ['n1'], outgoing: [], learners: [] });
    assert.equal(await missingWith(raft, ['n2', 'n3']), 'perhaps');
    assert.equal(await missingWith(raft, ['n1']), 'nothing');
  });

  test('excludes a node that cannot read the last entries that it acknowledged', async () => {
    const raft = new SmallRaft();
    for (const id of NODES) raft.replicate(id);
    raft.append(1);
    raft.replicate('n2');
    const left = await LeftDisks.of(raft);
    assert.equal(onlyHistory(await left.survey(['n1', 'n3'])).missing, 'nothing');
    damage(left.disk, '/n1/partition-0001/0000000000000001-00000001.segment', (bytes) => {
      const mark = Buffer.from(bytes).lastIndexOf('LLWRITE');
      bytes[mark - 40] = (bytes[mark - 40] ?? 0) ^ 1;
      return bytes;
    });
    const { missing, history } = onlyHistory(await left.survey(['n1', 'n3']));
    assert.deepEqual([missing, history.end.index], ['certainly', 1], 'its state holds what its log has lost');
    assert.equal(onlyHistory(await left.survey(['n1', 'n2'])).missing, 'nothing', 'the other one has it');
    left.isApplied = false;
    assert.equal(onlyHistory(await left.survey(['n1', 'n3'])).missing, 'perhaps', 'only the log itself says that more was there');
  });

  test('excludes a node whose old copy is intact but whose newest directory is not', async () => {
    const raft = new SmallRaft();
    for (const id of NODES) raft.replicate(id);
    const old = await LeftDisks.of(raft);
    raft.append(1);
    raft.replicate('n2');
    const left = await LeftDisks.of(raft);
    left.isApplied = false;
    damage(left.disk, '/n1/partition-0001/0000000000000001-00000001.segment', (bytes) => {
      const mark = Buffer.from(bytes).lastIndexOf('LLWRITE');
      bytes[mark - 40] = (bytes[mark - 40] ?? 0) ^ 1;
      return bytes;
    });
    const copy = await SalvagedDirectory.open(old.disk.mount(), '/n1');
    assert.equal(onlyHistory(await left.survey(['n1', 'n3'], [copy])).missing, 'perhaps');
  });
});

describe('a damaged entry', () => {
  /**
   * All nodes have the same entries. On the given nodes a bit of the second entry is flipped, at positions `apart`
   * bytes from each other.
   */
  async function damaged(ids: readonly Id[], apart = 0): Promise<LeftDisks> {
    const raft = new SmallRaft();
    raft.append(7, 3000);
    for (const id of NODES) raft.replicate(id);
    const left = await LeftDisks.of(raft);
    for (const [at, id] of ids.entries()) {
      const position = 5000 + at * apart;
      damage(left.disk, `/${id}/partition-0001/0000000000000001-00000001.segment`, (bytes) => {
        bytes[position] = (bytes[position] ?? 0) ^ 1;
        return bytes;
      });
    }
    return left;
  }

  test('in one log is read from another', async () => {
    const left = await damaged(['n1']);
    const survey = await left.survey(['n1', 'n3']);
    assertSameEntries((await saved(survey)).entries, left.raft.committed);
    assert.equal(onlyHistory(survey).missing, 'nothing');
  });

  test('is reconstructed if all copies are damaged at different positions', async () => {
    const left = await damaged(['n1', 'n3'], 1000);
    const survey = await left.survey(['n1', 'n3']);
    assertSameEntries((await saved(survey)).entries, left.raft.committed);
    assert.deepEqual([onlyHistory(survey).missing, onlyHistory(survey).history.lost], ['nothing', []]);
  });

  test('ends the history, with a report, if all copies are damaged at the same position', async () => {
    const left = await damaged(['n1', 'n3']);
    const survey = await left.survey(['n1', 'n3']);
    const { missing, history } = onlyHistory(survey);
    assert.deepEqual([missing, history.end.index, history.lost], ['certainly', 1, [{ from: 2, to: 2, through: 8 }]]);
    assertSameEntries((await saved(survey)).entries, left.raft.committed.slice(0, 1));
  });

  test('is not missing if a snapshot covers it, even if a lagging log ends in the damage', async () => {
    const raft = new SmallRaft();
    raft.append(6, 1500);
    for (const id of NODES) raft.replicate(id);
    raft.append(3, 1500);
    raft.replicate('n3');
    const left = await LeftDisks.of(raft, { ids: ['n1'], index: 10 });
    const names = await left.disk.list('/n1/partition-0001');
    const first = names.filter((name) => name.endsWith('.segment')).sort()[0] ?? '';
    // Damages two entries of this segment. The first is the last entry of n2.
    damage(left.disk, `/n1/partition-0001/${first}`, (bytes) => bytes.fill(1, 5000, 6500));
    const { missing, history } = onlyHistory(await left.survey(['n1', 'n2']));
    assert.deepEqual([missing, history.end.index, history.firstIndex, history.lost], ['nothing', 10, 9, []]);
  });

  test('is also read from a backup that is given as a source', async () => {
    const left = await damaged(['n1', 'n3']);
    const disk = new MemoryDisk();
    await save(disk, (await left.survey(['n2'])).source);
    const survey = await left.survey(['n1', 'n3'], [await SalvagedDirectory.open(disk.mount(), BACKUP)]);
    assertSameEntries((await saved(survey)).entries, left.raft.committed);
  });
});

describe('a save is rejected, and writes nothing, for', () => {
  test('a running cluster that would continue a backup from directories, whose end may differ', async () => {
    const left = await LeftDisks.of(new SmallRaft());
    const { source } = await left.survey(['n1']);
    const disk = new MemoryDisk();
    await save(disk, source);
    const { finalState: _, ...running } = source;
    await rejectsWith(save(disk, running), 'WRONG_CLUSTER');
  });

  test('directories of two clusters', async () => {
    const left = await LeftDisks.of(new SmallRaft());
    const disk = new MemoryDisk();
    await save(disk, new FakeCluster());
    await rejectsWith(left.survey(['n1'], [await SalvagedDirectory.open(disk.mount(), BACKUP)]), 'WRONG_CLUSTER');
  });

  test('different entries with the same term, which no cluster writes', async () => {
    const raft = new SmallRaft();
    raft.append(2, 20);
    raft.replicate('n2', 1);
    raft.nodes.n2.log.push(...entriesAfter(raft.nodes.n2.log.at(-1), { term: 1, sizes: [21] }));
    const left = await LeftDisks.of(raft);
    const { message } = await rejectsWith(left.survey(['n1', 'n2']), 'CORRUPT');
    assert.match(message, /\/n1 and \/n2|\/n2 and \/n1/);
  });

  test('a directory that was never part of a cluster', async () => {
    const disk = new MemoryDisk();
    await rejectsWith(SalvagedDirectory.open(disk, '/nothing'), 'WRONG_NODE');
    assert.equal(disk.calls, 0);
  });

  test('a directory with an interrupted save of another history', async () => {
    const raft = new SmallRaft();
    for (const id of NODES) raft.replicate(id);
    raft.append(2);
    const left = await LeftDisks.of(raft);
    const disk = new MemoryDisk();
    await save(disk, (await left.survey(['n1'])).source);
    disk.plant(`${BACKUP}/manifest.json`, undefined);
    await rejectsWith(save(disk, (await left.survey(['n2'])).source), 'UNFINISHED');
    const manifest = await save(disk, (await left.survey(['n1'])).source);
    assert.equal(manifest.partitions[0]?.last.index, 3);
  });
});

test('a save does not modify the data directories', async () => {
  const left = await LeftDisks.of(SmallRaft.random(seeded(1), 60));
  for (const id of NODES) await left.rot(id, seeded(2));
  const { calls } = left.disk;
  await saved(await left.survey(NODES));
  assert.equal(left.disk.calls, calls);
});
