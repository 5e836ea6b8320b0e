// The clients of the last release report the refusals of this gateway as unsettled, with their hints.
import { test } from 'node:test';
import { needs } from '../../support/prerequisites.ts';
import { LAST_RELEASE } from '../../support/released.ts';
import { startDriver } from './driver.ts';
import { language as go } from './go/language.ts';
import { language as java } from './java/language.ts';
import { language as python } from './python/language.ts';
import { installReleased } from './run.ts';
import { runScenario } from './runner.ts';
import { REFUSED_WRITES } from './scenarios/service.ts';
import { startSite } from './site.ts';

for (const language of [python, go, java])
  test(`${REFUSED_WRITES.name}, with the last release in ${language.name}`, {
    skip: language.skip || needs('the release history'),
  }, async (t) => {
    const released = await installReleased(t, language, LAST_RELEASE);
    await runScenario(t, await startSite(t), startDriver(t, await released.driver(language.clients[0])), REFUSED_WRITES);
  });
