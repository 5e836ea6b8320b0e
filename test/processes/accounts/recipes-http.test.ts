// Sends the HTTP requests of every recipe page to a gateway, and compares the results with those of the page's
// TypeScript code. The pages share one gateway and one node, whose clock stands at the date that they show.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { types } from '../../../client-sdk/examples/recipes/between-partitions.ts';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { type HttpExample, httpExamplesOf, shownPart } from '../../support/http-examples.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, temporaryDirectory } from '../../support/processes.ts';
import { contentsOf, documentedRights, PREFIX, RUN_AT, SCENARIOS, SET_UP_AT } from '../../support/recipe-scenarios.ts';

/** A recipe with documented rights runs a second time, as a scoped caller. */
const RUNS = [...Object.keys(SCENARIOS).map((name) => [name, undefined] as const), ...documentedRights()];
/** The first run has the partitions 1 and 2, and every other run has one of its own. */
const PAGES = RUNS.map(([name, rights], at) => {
  const scenario = SCENARIOS[name] ?? assert.fail(name);
  const setUp = async (accounts: Accounts): Promise<void> => {
    await scenario.setUp(accounts);
    if (rights !== undefined) await accounts.grant({ key: 'grant', name: 'scoped', keyPrefix: PREFIX, ...rights });
  };
  return { name, scenario: { ...scenario, setUp }, role: rights ? 'scoped' : 'admin', partitions: at === 0 ? [1, 2] : [at + 2] };
});

const cleanups = new Cleanups();
const tokens = new Map<string, string>();
let shared: MemoryLedger;
let client: HttpClient;

before(async () => {
  shared = await memoryLedger({ partitions: PAGES.length + 1, startTime: SET_UP_AT });
  cleanups.after(() => shared.close());
  for (const { scenario, partitions } of PAGES) await scenario.setUp(shared.ledger.accounts({ partition: partitions[0] }));
  await shared.clock.advance(RUN_AT - SET_UP_AT);
  const path = join(await temporaryDirectory(cleanups), 'tokens.txt');
  for (const role of ['admin', 'scoped'] as const) tokens.set(role, await createToken(path, { name: role, role }));
  client = new HttpClient((await startGateway(cleanups, shared.url, { args: ['--tokens', path] })).http);
});
after(() => cleanups.run());

/** Sends the request as the page shows it, except that partition 1 becomes the page's own. */
function send({ method, path, key, body }: HttpExample, role: string, partition = 1) {
  const url = new URL(path, 'http://gateway');
  if ((url.searchParams.get('partition') ?? '1') === '1') url.searchParams.set('partition', `${partition}`);
  const headers = {
    authorization: `Bearer ${tokens.get(role)}`,
    ...(body && { 'content-type': 'application/json' }),
    ...(key && { 'idempotency-key': key }),
  };
  return client.send(method, url.pathname + url.search, { ...(body && { body }), headers });
}

test('every file of HTTP requests has a scenario', () => {
  const files = readdirSync('client-sdk/examples/recipes').filter((file) => file.endsWith('.http'));
  assert.deepEqual(files.map((file) => file.replace('.http', '')).sort(), Object.keys(SCENARIOS).sort());
});

for (const { name, scenario, role, partitions } of PAGES) {
  const skip = name === 'postgres-migration' && needs('PostgreSQL');
  test(`${name}, as ${role}: the HTTP requests have the effects of the code, and are safe to repeat`, { skip }, async (context) => {
    const prefix = role === 'scoped' ? PREFIX : '';
    const file = readFileSync(`client-sdk/examples/recipes/${name}.http`, 'utf8');
    const examples = httpExamplesOf(file.replaceAll('{{prefix}}', prefix));
    const responses = [];
    for (const example of examples) {
      const { status, json } = await send(example, role, partitions[0]);
      assert.deepEqual(
        [status, shownPart(json, example.fields)],
        [example.status, example.fields],
        `${example.path}: ${JSON.stringify(json)}`,
      );
      responses.push(json);
    }
    for (const example of examples.filter(({ method }) => method !== 'GET')) {
      assert.equal((await send(example, role, partitions[0])).status, example.status, `the retry of ${example.path}`);
    }

    await using reference = await memoryLedger({ partitions: partitions.length, startTime: SET_UP_AT });
    await using typed = await Ledgerline.connect(reference.url, partitions.length > 1 ? { types } : {});
    await scenario.setUp(reference.ledger.accounts());
    await reference.clock.advance(RUN_AT - SET_UP_AT);
    const result = await scenario.run(typed as unknown as Ledgerline, context, prefix);
    if (scenario.resultOf !== undefined) assert.deepEqual(scenario.resultOf(responses), result);
    const expected = await contentsOf(reference.ledger, [1, 2].slice(0, partitions.length));
    assert.deepEqual(await contentsOf(shared.ledger, partitions), expected);
  });
}
