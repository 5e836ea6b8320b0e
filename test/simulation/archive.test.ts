// The archive, its packs and stored balances on the real node, under random faults.
import { after, test } from 'node:test';
import { runsOf } from '../support/property-runs.ts';
import { MUST_HAPPEN_TO_PACKS, MUST_HAPPEN_TO_THIN_LOGS } from './coverage.ts';
import { SeedWorkers } from './seeds.ts';
import { checkHistories } from './tally.ts';

const workers = new SeedWorkers();
after(() => workers.close());

test('random histories with an archive keep every entry and key, and the logs return to their bound', async (context) => {
  const common = { seeds: runsOf(4), missingMax: 0 };
  const needs = ['archive', 'lost-keys', 'no-accounts'] as const;
  // A node of a new cluster fetches the keys that it has lost, so it seldom needs a complete snapshot.
  const events = MUST_HAPPEN_TO_THIN_LOGS.filter((what) => what !== 'archive: completed on request of a peer');
  await checkHistories(context, workers, { ...common, needs: [...needs, 'new-cluster'], events });
  await checkHistories(context, workers, { ...common, needs: [...needs, 'earlier-format'], events: MUST_HAPPEN_TO_THIN_LOGS });
});

test('in random histories with damaged packs and stored balances, every read and report equals the log', async (context) => {
  await checkHistories(context, workers, { needs: ['packs'], seeds: runsOf(4), events: MUST_HAPPEN_TO_PACKS, missingMax: 2 });
});
