// Declares the tests of one language. The variables SCENARIO, a regular expression, and CLIENT select among them.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { needs } from '../../support/prerequisites.ts';
import { type CleanupScope, Cleanups, temporaryDirectory } from '../../support/processes.ts';
import { LAST_RELEASE } from '../../support/released.ts';
import { checkCutOffGateways } from './cut-off.ts';
import { startDriver } from './driver.ts';
import { checkFollower, checkFollowerExcerpt } from './follower.ts';
import type { Language } from './language.ts';
import { measureMemory, measureRate, startBenchmarkLedger } from './measure.ts';
import { copySource, install, installReleased } from './run.ts';
import { runScenario, Violation } from './runner.ts';
import { REPLACED_ATTEMPTS } from './scenarios/attempts.ts';
import { FAILOVER_SCENARIOS } from './scenarios/failover.ts';
import { OUTCOME_SCENARIOS } from './scenarios/outcomes.ts';
import { READ_SCENARIOS } from './scenarios/reads.ts';
import { REFUND_SCENARIOS, UNTYPED_REFUNDS } from './scenarios/refunds.ts';
import { SERVICE_SCENARIOS } from './scenarios/service.ts';
import { SOURCE_SCENARIOS } from './scenarios/sources.ts';
import { WRITE_SCENARIOS } from './scenarios/writes.ts';
import { startSite } from './site.ts';

const SCENARIOS = [
  ...OUTCOME_SCENARIOS,
  ...READ_SCENARIOS,
  ...WRITE_SCENARIOS,
  ...REFUND_SCENARIOS,
  ...SOURCE_SCENARIOS,
  ...FAILOVER_SCENARIOS,
  ...SERVICE_SCENARIOS,
  REPLACED_ATTEMPTS,
];
/** Most scenarios spend their time waiting for a backoff. */
const CONCURRENCY = 6;

/** A resource that is created on first use, and lasts until the end of the enclosing suite or file. */
function shared<Value>(create: (scope: CleanupScope) => Promise<Value>): () => Promise<Value> {
  const cleanups = new Cleanups();
  let value: Promise<Value> | undefined;
  after(() => cleanups.run());
  return () => {
    value ??= create(cleanups);
    return value;
  };
}

export function testConformance(language: Language): void {
  const { SCENARIO = '', CLIENT } = process.env;
  const scenarios = SCENARIOS.filter(({ name }) => new RegExp(SCENARIO).test(name));
  const includesCutOff = new RegExp(SCENARIO).test('cut-off-gateways');
  assert.ok(scenarios.length > 0 || includesCutOff, `no scenario matches ${SCENARIO}`);
  describe(`conformance in ${language.name}`, { skip: language.skip }, () => {
    const site = shared(startSite);
    const project = shared((scope) => install(scope, language));
    for (const client of language.clients) {
      describe(client, { concurrency: CONCURRENCY, skip: (CLIENT ?? client) !== client }, () => {
        const command = shared(async () => (await project()).driver(client));
        const driver = shared(async (scope) => startDriver(scope, await command()));
        for (const scenario of scenarios) {
          test(scenario.name, async (context) => {
            const started = await driver();
            await runScenario(context, await site(), started, scenario);
          });
        }
      });
    }
    const releasedDrivers = shared(async (scope) => {
      const released = await installReleased(scope, language, LAST_RELEASE);
      return Promise.all(language.clients.map((client) => released.driver(client)));
    });
    if (scenarios.includes(UNTYPED_REFUNDS))
      test(`${UNTYPED_REFUNDS.name}, with the last release`, { skip: needs('the release history') }, async (context) => {
        for (const command of await releasedDrivers())
          await runScenario(context, await site(), startDriver(context, command), UNTYPED_REFUNDS);
      });
    if (!includesCutOff) return;
    test('cut-off-gateways, with this client and the last release', { skip: needs('the release history') }, async (context) => {
      const drivers = (await releasedDrivers()).map((command) => startDriver(context, command));
      for (const client of language.clients) drivers.push(startDriver(context, await (await project()).driver(client)));
      await checkCutOffGateways(context, drivers);
    });
  });
}

export function testPlantedBugs(language: Language): void {
  describe(`planted bugs in ${language.name}`, { skip: language.skip }, () => {
    const site = shared(startSite);
    test('a follower that repeats an offset is detected', { skip: language.follower.skip }, async (context) => {
      const bug = { name: 'offset-repeated', file: language.follower.file, correct: 'log_offset <', planted: 'log_offset <=' };
      await assert.rejects(checkFollower(context, await (await install(context, language, bug)).follower()), /stored once/);
    });
    for (const bug of language.bugs) {
      test(`${bug.name} fails the scenario ${bug.scenario}`, async (context) => {
        const scenario = defined(
          SCENARIOS.find(({ name }) => name === bug.scenario),
          `the scenario ${bug.scenario}`,
        );
        const project = await install(context, language, bug);
        const driver = startDriver(context, await project.driver(bug.client ?? language.clients[0]));
        await assert.rejects(runScenario(context, await site(), driver, scenario), Violation);
      });
    }
  });
}

export function testPackage(language: Language): void {
  describe(`the package for ${language.name}`, { skip: language.skip }, () => {
    const source = shared((scope) => copySource(scope, language));
    const project = shared((scope) => install(scope, language));
    test('passes lint', async () => language.lint(await source()));
    test('passes its unit tests', async () => language.unitTests(await source()));
    test('provides TestLedger to an empty project', async () => (await project()).testWithLedger());

    test('has a follower whose two replicas store each leg once under kill -9', { skip: language.follower.skip }, async (context) => {
      checkFollowerExcerpt(language);
      await checkFollower(context, await (await project()).follower());
    });

    test('runs a checkout service that passes a chaos run through the gateway', async (context) => {
      const { runCheckout } = await import('./checkout.ts');
      const { verdict, summary, service } = await runCheckout(await (await project()).service(), await temporaryDirectory(context));
      assert.equal(verdict, 'PASS', summary);
      for (const name of ['unknownCommitted', 'unknownUncommitted', 'lateCommit', 'lostResponse'])
        assert.ok((service?.[name] ?? 0) > 0, `${name} in ${JSON.stringify(service)}`);
    });

    test('has a benchmark that posts every transfer and reads every line', { skip: needs('Linux') }, async (context) => {
      const url = await startBenchmarkLedger(context);
      for (const client of language.clients) {
        const command = await (await project()).benchmark(client);
        for (const size of [1, 3]) await measureRate(context, command, url, { size, calls: 2, warmUpRounds: 0, rounds: 1 });
        const [peak = 0] = await measureMemory(context, command, [2_000]);
        assert.ok(peak > 0);
      }
    });
  });
}
