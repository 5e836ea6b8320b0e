// Checks that the scenarios of this folder fail with the publisher's planted bugs.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { caughtBy } from '../../planted-bugs/bank.ts';
import { withBuggyCommand } from '../../planted-bugs/plant.ts';
import { startNats } from '../../support/brokers/nats.ts';
import { startRabbitMq } from '../../support/brokers/rabbitmq.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { CURRENT_NATS, needs } from '../../support/prerequisites.ts';
import { type CleanupScope, Cleanups } from '../../support/processes.ts';
import { killedBroker } from './broker-scenarios.ts';
import { remoteBroker, reusedAddress } from './kafka-scenarios.ts';
import { overtakenAtomicBatch, overtakenBatch, repairedStream, unroutableMessage } from './planted-scenarios.ts';
import { type Rig, twoDatabases } from './publishers.ts';
import { writeOnlyUser } from './rabbitmq-permissions.ts';

type Parts = Omit<Rig, 'broker'>;

const SCENARIOS = {
  remoteBroker: { skip: needs('kcat', 'a newer Node.js'), run: remoteBroker },
  reusedAddress: { skip: needs('kcat', 'a newer Node.js'), run: reusedAddress },
  killedBroker: {
    skip: needs('NATS'),
    run: async (scope: CleanupScope, parts: Parts) => killedBroker(scope, { ...parts, broker: await startNats(scope) }),
  },
  overtakenBatch: {
    skip: needs('a current NATS'),
    run: async (scope: CleanupScope, parts: Parts) =>
      overtakenBatch(scope, { ...parts, broker: await startNats(scope, { program: CURRENT_NATS }) }),
  },
  overtakenAtomicBatch: {
    skip: needs('a current NATS'),
    run: async (scope: CleanupScope, parts: Parts) =>
      overtakenAtomicBatch(scope, { ...parts, broker: await startNats(scope, { program: CURRENT_NATS }) }),
  },
  repairedStream: {
    skip: needs('NATS'),
    run: async (scope: CleanupScope, parts: Parts) => repairedStream(scope, { ...parts, broker: await startNats(scope) }),
  },
  writeOnlyUser: {
    skip: needs('RabbitMQ'),
    run: async (scope: CleanupScope, parts: Parts) => writeOnlyUser(scope, { ...parts, broker: await startRabbitMq(scope) }),
  },
  unroutableMessage: {
    skip: needs('RabbitMQ'),
    run: async (scope: CleanupScope, parts: Parts) => unroutableMessage(scope, { ...parts, broker: await startRabbitMq(scope) }),
  },
};

describe("what the publisher's tests catch", { skip: needs('PostgreSQL') }, () => {
  for (const bug of caughtBy('publisher')) {
    const { skip, run } = SCENARIOS[bug.publisher.scenario];
    test(`${bug.name}: ${bug.story}`, { skip }, () =>
      withBuggyCommand(bug, async (program) => {
        const scope = new Cleanups();
        const scenario = async () => run(scope, { program, databases: await twoDatabases(await TestPostgres.start(scope)) });
        await assert.rejects(scenario, new RegExp(bug.publisher.message)).finally(() => scope.run());
      }),
    );
  }
});
