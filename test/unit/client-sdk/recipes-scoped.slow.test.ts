// Runs the unchanged recipes as a scoped caller, with the rights that docs/reference/grants.md states.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { contentsOf, documentedRights, PREFIX, RUN_AT, SCENARIOS, SET_UP_AT } from '../../support/recipe-scenarios.ts';

test('the index lists the rights of twelve recipes', () => assert.equal(documentedRights().size, 12));

for (const [name, rights] of documentedRights()) {
  test(`${name} has the same result with its rights as with all rights, also when it is repeated`, async (context) => {
    const { setUp, run } = SCENARIOS[name] ?? assert.fail(name);
    const results = [];
    for (const role of ['admin', 'scoped'] as const) {
      await using testing = await memoryLedger({ startTime: SET_UP_AT });
      await using ledger = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'service', role } });
      await testing.ledger.accounts().grant({ key: 'grant', name: 'service', keyPrefix: PREFIX, ...rights });
      await setUp(testing.ledger.accounts());
      await testing.clock.advance(RUN_AT - SET_UP_AT);
      results.push([await run(ledger, context, PREFIX), await run(ledger, context, PREFIX), await contentsOf(testing.ledger, [1])]);
    }
    assert.deepEqual(results[1], results[0]);
  });
}
