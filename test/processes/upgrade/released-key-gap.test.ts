// This build reads the levels of the key index that each release from 0.6.0 on wrote, and continues its key transfer.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { EXIT } from '../../../cmd/shared/exit.ts';
import { KEY_ROW_BYTES } from '../../../consensus/vocabulary/key-rows.ts';
import { linesSinceStart } from '../../support/file-damage.ts';
import {
  COMPLETE,
  checkKeyGapPayments,
  hasPartlyFilledGap,
  keyManifestOf,
  LATE,
  loadKeyGapFixture,
} from '../../support/fixture-key-gap.ts';
import { restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { commandInProcess, READY_MS, temporaryDirectory, until } from '../../support/processes.ts';
import { releasesFrom } from '../../support/released.ts';

for (const commit of releasesFrom('6f3c8a0')) {
  const fixture = `test/fixtures/release-${commit}/key-gap`;

  test(`a follower of ${commit} fetches only the rest of its gap, and then recognizes every key`, async (context) => {
    const cluster = await loadKeyGapFixture(context, fixture);
    const manifests = await Promise.all([COMPLETE, LATE].map((id) => keyManifestOf(cluster, id)));
    assert.deepEqual(manifests.map(hasPartlyFilledGap), [false, true]);
    for (const { runs } of manifests) assert.ok(runs.some(({ placement }) => placement !== undefined));
    const [all = 0, present = 0] = manifests.map(({ runs }) => runs.reduce((sum, { keys }) => sum + keys, 0));

    for (const id of [COMPLETE, LATE]) cluster.startNode(id);
    const finished = async () => (await linesSinceStart(cluster, LATE)).find(({ event }) => event === 'key-fetch-finished');
    await until('the gap is filled', async () => (await finished()) !== undefined);
    assert.equal((await finished())?.bytes, (all - present) * KEY_ROW_BYTES);

    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
    const status = async () => (await ledger.status()).partitions[0] ?? assert.fail('there is no partition');
    // Only the leader's index detects a retry.
    for (const id of [COMPLETE, LATE])
      await until(`${id} leads throughout the retries`, async () => {
        await ledger.transferLeadership({ partition: 1, to: id }).catch(() => undefined);
        const { leader, term } = await status();
        await checkKeyGapPayments(ledger);
        return leader === id && (await status()).term === term;
      });
    // The log is compacted, so only the steps in the key index show that nothing is left.
    await assert.rejects(ledger.accounts().reverse({ key: 'again', of: 'sale:returned' }), { reason: 'ALREADY_REVERSED' });
  });

  test(`a data directory of ${commit} with a gap is salvaged without loss only together with another`, async (context) => {
    const cluster = await loadKeyGapFixture(context, fixture);
    const directory = await temporaryDirectory(context);
    const save = (name: string, ...ids: string[]) =>
      commandInProcess(['backup', 'save', join(directory, name), ...ids.flatMap((id) => ['--from-data', cluster.dataDirectory(id)])]);
    const alone = await save('alone', LATE);
    assert.match(alone.err, /had not finished fetching the keys.*ARE MISSING/s);
    const both = await save('both', LATE, COMPLETE);
    assert.equal(both.code, EXIT.ok, both.err);
    await checkKeyGapPayments((await startFixtureNode(context, restoring(join(directory, 'both')))).ledger);
  });
}
