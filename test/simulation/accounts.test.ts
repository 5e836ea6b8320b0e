// Accounts, card payments, refunds, budgets, grants and scoped tails on the real node, under random faults.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { runsOf } from '../support/property-runs.ts';
import {
  GROUP_RECEIVED,
  MUST_HAPPEN_TO_ACCOUNTS,
  MUST_HAPPEN_TO_BUDGETS,
  MUST_HAPPEN_TO_CARDS,
  MUST_HAPPEN_TO_GRANTS,
  MUST_HAPPEN_TO_KEY_LEVELS,
  MUST_HAPPEN_TO_REFUNDS,
  MUST_HAPPEN_TO_SCOPED_TAILS,
} from './coverage.ts';
import { SeedWorkers } from './seeds.ts';
import { checkHistories } from './tally.ts';

const workers = new SeedWorkers();
after(() => workers.close());

test('random histories with groups of transfers violate no guarantee with the key index in sorted runs', async (context) => {
  const needs = ['transfer-groups', 'new-cluster'] as const;
  const { counts, histories } = await checkHistories(context, workers, {
    needs,
    seeds: runsOf(4),
    events: [GROUP_RECEIVED],
    missingMax: 0,
  });
  const groups = counts.get(GROUP_RECEIVED)?.hits ?? 0;
  assert.ok(groups >= 5 * histories, `leaders received only ${groups} groups of transfers`);
});

test('random histories with accounts agree with the model at every offset', async (context) => {
  await checkHistories(context, workers, {
    needs: ['accounts', 'no-cards'],
    seeds: runsOf(8),
    events: MUST_HAPPEN_TO_ACCOUNTS,
    missingMax: 3,
  });
});

test('random histories with card payments agree with the model, also across an upgrade', async (context) => {
  await checkHistories(context, workers, { needs: ['cards', 'format-2'], seeds: runsOf(8), events: MUST_HAPPEN_TO_CARDS, missingMax: 8 });
});

test('in random histories, scoped callers have the rights of the grant that is in force', async (context) => {
  await checkHistories(context, workers, { needs: ['grants'], seeds: runsOf(6), events: MUST_HAPPEN_TO_GRANTS, missingMax: 2 });
});

test('in random histories, a scoped tail delivers what the present grant shows, and ends when it loses its rights', async (context) => {
  await checkHistories(context, workers, {
    needs: ['scoped-tails', 'archive'],
    seeds: runsOf(6),
    events: MUST_HAPPEN_TO_SCOPED_TAILS,
    missingMax: 3,
  });
});

test('random histories with refunds and sources agree with the model', async (context) => {
  await checkHistories(context, workers, { needs: ['refunds'], seeds: runsOf(8), events: MUST_HAPPEN_TO_REFUNDS, missingMax: 2 });
});

test('random histories with budgets agree with the model', async (context) => {
  await checkHistories(context, workers, { needs: ['budgets'], seeds: runsOf(8), events: MUST_HAPPEN_TO_BUDGETS, missingMax: 3 });
});

test('random histories with levels and a tiny memory budget forget no key', async (context) => {
  await checkHistories(context, workers, { needs: ['key-transfers'], seeds: runsOf(6), events: MUST_HAPPEN_TO_KEY_LEVELS, missingMax: 0 });
});
