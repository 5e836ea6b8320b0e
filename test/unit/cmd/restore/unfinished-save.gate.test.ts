// Every command that reads a backup or an archive notices that its last save did not finish.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { archivePlan, archiveTargetsOf } from '../../../../cmd/restore/source/archive-plan.ts';
import { checkPartition } from '../../../../log/archive/restore/archive-check.ts';
import { GOAL_FILE, readGoal } from '../../../../log/backup/save-goal.ts';
import { saveBackup } from '../../../../log/backup/saving.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { INCARNATION, SIZES } from '../../../support/log-fixture.ts';
import { commandInProcess } from '../../../support/processes.ts';
import { chunkName, emptyArchive, regularArchive, type SavedArchive } from '../../log/archive/restore/saved-archive.ts';
import { commit, TIME } from '../../log/backup/fake-cluster.ts';

const FIXTURE = 'test/fixtures/save-goal-1';
const UNMET = 'partition 2 ends with offset 2, but a backup save was started up to offset 4';

/** Each reader returns its exit code and its output. */
function readersOf({ directory, cluster }: SavedArchive, source: string) {
  const run = (args: readonly string[]) => commandInProcess(args).then(({ code, out, err }) => `${code} ${err}${out}`);
  return {
    verify: (...flags: string[]) => run(['backup', 'verify', source, ...flags]),
    fromData: () => run(['backup', 'save', join(directory, randomUUID()), '--from-data', source]),
    async restore(...flags: string[]) {
      const file = join(directory, 'node.yaml');
      const initialMembers = [{ id: 'n1', peer: '127.0.0.1:1', client: '127.0.0.1:2' }];
      await writeFile(
        file,
        JSON.stringify({ node: { id: 'n1', data: randomUUID() }, cluster: { partitions: cluster.partitions, initialMembers } }),
      );
      return run(['restore', source, '--drill', '--config', file, ...flags]);
    },
  };
}

/** Commits offsets 3 and 4 in partition 2, and interrupts their save while it is still in partition 1. */
async function interrupt({ cluster }: SavedArchive, save: () => Promise<unknown>): Promise<void> {
  commit(cluster, { count: 2, second: 2, partition: 2 });
  const { snapshots } = cluster;
  cluster.snapshots = () => Promise.reject(new Error('the node is gone'));
  await assert.rejects(save(), /the node is gone/);
  cluster.snapshots = snapshots;
}

test('an archive is incomplete until its save has been resumed, and is restored only with a target', async (context) => {
  const saved = await regularArchive(context, { entries: 1, partitions: 2 });
  const { verify, restore, fromData } = readersOf(saved, saved.archive.url);
  await interrupt(saved, saved.save);
  assert.match(await verify(), new RegExp(`^6 .*incomplete: ${UNMET}`, 's'));
  for (const flags of [[], ['--to', '1:2']])
    assert.match(await restore(...flags), new RegExp(`^1 .*incomplete: ${UNMET}.*--to 2:2@0`, 's'));
  assert.match(await fromData(), /partition 2: ACKNOWLEDGED TRANSACTIONS AFTER OFFSET 2 ARE MISSING/);
  assert.match(await restore('--to', '2:2@0'), /^0 /);
  await saved.save();
  assert.match(await restore(), /^0 /);
});

test('an archive whose save was interrupted before its first goal is not restored as an empty ledger', async (context) => {
  const saved = await emptyArchive(context);
  const { restore } = readersOf(saved, saved.archive.url);
  assert.match(await restore(), /^1 .*incomplete: no partition has an archived log.*--to 1:0@0/s);
  commit(saved.cluster, { count: 0, second: 1 });
  await saved.save();
  assert.match(await restore(), /^0 /);
});

test('a backup directory falls back to its last complete save, with a warning', async (context) => {
  const saved = await regularArchive(context, { entries: 1, partitions: 2 });
  const path = join(saved.directory, 'backup');
  const nothing = async () => undefined;
  const effects = { newIncarnation: () => INCARNATION, now: () => TIME, lock: async () => nothing, pause: nothing, onEvent: nothing };
  const save = () => saveBackup({ disk: nodeDisk(), path, source: saved.cluster, ...effects, ...SIZES });
  const { verify, restore, fromData } = readersOf(saved, path);
  await save();
  await interrupt(saved, save);
  assert.match(await restore(), new RegExp(`^0 .*did not finish.*${UNMET}`, 's'));
  // Without a scratch directory, the command does not start a node.
  assert.match(await verify('--scratch', join(path, GOAL_FILE)), new RegExp(`did not finish.*${UNMET}`));
  assert.match(await fromData(), /partition 2: ACKNOWLEDGED TRANSACTIONS AFTER OFFSET 2 ARE MISSING/);
  await save();
  assert.deepEqual(await readGoal(nodeDisk(), path), []);
  for (const leftover of ['{"goal":[2,4]}', 'corrupt']) {
    await writeFile(join(path, GOAL_FILE), leftover);
    assert.match(await restore(), /^0 (?!.*did not finish)/s);
  }
});

test('a clone of the cluster with another history records no goal in its archive', async (context) => {
  const saved = await regularArchive(context, { entries: 1 });
  saved.cluster.log().pop();
  commit(saved.cluster, { count: 9, second: 2 });
  await assert.rejects(saved.save(), { code: 'OTHER_HISTORY' });
  assert.equal(await saved.archive.partition(1).goalOffset(), 2);
});

test('a clone with more transactions in fewer entries records no goal', async (context) => {
  const saved = await regularArchive(context, { entries: 2 });
  saved.cluster.log().length = 0;
  commit(saved.cluster, { count: 9, second: 2 });
  await assert.rejects(saved.save(), /no reachable node has applied/);
  assert.equal(await saved.archive.partition(1).goalOffset(), 4);
});

test('a clone that differs only in a later partition records no goal in an earlier one', async (context) => {
  const saved = await regularArchive(context, { entries: 1, partitions: 2 });
  saved.cluster.log(2).pop();
  for (const partition of [1, 2]) commit(saved.cluster, { count: 9, second: 2, partition });
  await assert.rejects(saved.save(), { code: 'OTHER_HISTORY' });
  assert.equal(await saved.archive.partition(1).goalOffset(), 2);
});

test('a corrupt newest chunk does not prevent the save of an earlier partition', async (context) => {
  const saved = await regularArchive(context, { entries: 1, partitions: 2 });
  await saved.flip(chunkName(1, 2), -30);
  commit(saved.cluster, { count: 2, second: 2 });
  await assert.rejects(saved.save(), { code: 'DAMAGED' });
  assert.equal(await saved.archive.partition(1).lastChunkNumber(), 2);
});

test('a partition whose newest chunk is unreadable still gets its goal', async (context) => {
  const saved = await regularArchive(context, { entries: 1, partitions: 2 });
  const before = await saved.archive.partition(2).goalOffset();
  await saved.flip(chunkName(1, 2), -30);
  commit(saved.cluster, { count: 2, second: 2, partition: 2 });
  await assert.rejects(saved.save(), { code: 'DAMAGED' });
  assert.equal(await saved.archive.partition(2).goalOffset(), before + 2);
});

test('an unreadable goal of a backup directory is ignored', async (context) => {
  const { directory } = await emptyArchive(context);
  await mkdir(join(directory, GOAL_FILE));
  assert.deepEqual(await readGoal(nodeDisk(), directory), []);
});

test('a save that starts during a verification does not fail it', async (context) => {
  const saved = await regularArchive(context, { entries: 1, partitions: 2 });
  await interrupt(saved, saved.save);
  assert.deepEqual((await checkPartition(saved.archive, 2, () => undefined, { goals: [2, 2] })).findings, []);
  const plan = await archivePlan(saved.archive, archiveTargetsOf({}, 2), { damaged: new Set(), onNote: () => undefined, goals: [2, 2] });
  assert.deepEqual(plan.to, ['1:2@0', '2:2@0']);
});

test('the goals of version 1 are readable', async (context) => {
  const { archive, directory } = await regularArchive(context, { entries: 1 });
  await cp(FIXTURE, directory, { recursive: true });
  assert.equal(await archive.partition(1).goalOffset(), 9_000_000);
  assert.deepEqual(await readGoal(nodeDisk(), join(directory, 'backup')), [9_000_000, 12]);
});
