// Sends the HTTP requests of every recipe page to a gateway, and compares the results with those of the page's
// TypeScript code. The pages share one gateway and one node, whose clock stands at the date that they show.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { types } from '../../../client-sdk/examples/recipes/between-partitions.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { type HttpExample, httpExamplesOf, shownPart } from '../../support/http-examples.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { contentsOf, RUN_AT, SCENARIOS, SET_UP_AT } from '../../support/recipe-scenarios.ts';

/** The first page has the partitions 1 and 2, and every other page has one of its own. */
const PAGES = Object.entries(SCENARIOS).map(([page, scenario], at) => ({ page, scenario, partitions: at === 0 ? [1, 2] : [at + 2] }));

const cleanups = new Cleanups();
let shared: MemoryLedger;
let client: HttpClient;

before(async () => {
  shared = await memoryLedger({ partitions: PAGES.length + 1, startTime: SET_UP_AT });
  cleanups.after(() => shared.close());
  for (const { scenario, partitions } of PAGES) await scenario.setUp(shared.ledger.accounts({ partition: partitions[0] }));
  await shared.clock.advance(RUN_AT - SET_UP_AT);
  client = new HttpClient((await startGateway(cleanups, shared.url, { args: ['--strict-level', '2'] })).http);
});
after(() => cleanups.run());

/** Sends the request as the page shows it, except that partition 1 becomes the page's own. */
function send({ method, path, key, body }: HttpExample, partition = 1) {
  const url = new URL(path, 'http://gateway');
  if ((url.searchParams.get('partition') ?? '1') === '1') url.searchParams.set('partition', `${partition}`);
  const headers = { ...(body && { 'content-type': 'application/json' }), ...(key && { 'idempotency-key': key }) };
  return client.send(method, url.pathname + url.search, { ...(body && { body }), headers });
}

test('every recipe page has a scenario', () => {
  assert.deepEqual(readdirSync('docs/recipes').sort(), ['README.md', ...Object.keys(SCENARIOS)].sort());
});

for (const { page, scenario, partitions } of PAGES) {
  const skip = page === 'postgres-migration.md' && needs('PostgreSQL');
  test(`${page}: the HTTP requests have the effects of the code, and are safe to repeat`, { skip }, async (context) => {
    const examples = httpExamplesOf(readFileSync(`docs/recipes/${page}`, 'utf8'));
    const responses = [];
    for (const example of examples) {
      const { status, json } = await send(example, partitions[0]);
      assert.deepEqual(
        [status, shownPart(json, example.fields)],
        [example.status, example.fields],
        `${example.path}: ${JSON.stringify(json)}`,
      );
      responses.push(json);
    }
    for (const example of examples.filter(({ method }) => method !== 'GET')) {
      assert.equal((await send(example, partitions[0])).status, example.status, `the retry of ${example.path}`);
    }

    await using reference = await memoryLedger({ partitions: partitions.length, startTime: SET_UP_AT });
    await using typed = await Ledgerline.connect(reference.url, partitions.length > 1 ? { types, strict: 2 } : { strict: 2 });
    await scenario.setUp(reference.ledger.accounts());
    await reference.clock.advance(RUN_AT - SET_UP_AT);
    const result = await scenario.run(typed as unknown as Ledgerline, context);
    if (scenario.resultOf !== undefined) assert.deepEqual(scenario.resultOf(responses), result);
    const expected = await contentsOf(reference.ledger, [1, 2].slice(0, partitions.length));
    assert.deepEqual(await contentsOf(shared.ledger, partitions), expected);
  });
}
