// The Python service of docs/quickstarts/chaos passes, and each planted bug is caught by the fault meant for it.
// `make chaos-service` is the long form, with the default faults.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { SERVICE_FAULTS } from '../../cmd/chaos/faults/service-faults.ts';
import { isCaught, runPythonService, SERVICE_BUGS } from '../planted-bugs/service-bugs.ts';
import { CLIENT_PYTHON, needs } from '../support/prerequisites.ts';
import { temporaryDirectory } from '../support/processes.ts';

const SHORT = { seed: 1, durationMs: 2_000, rate: 5, maxUnavailableMs: 120_000 };

describe('the Python service', { skip: needs('httpx'), concurrency: 2 }, () => {
  test('passes with TLS, and meets every unknown outcome and every kind of kill', async (context) => {
    const faults = SERVICE_FAULTS.map(({ name }) => name);
    const { verdict, summary, service, report } = await runPythonService(await temporaryDirectory(context), undefined, {
      ...SHORT,
      faults,
      tls: true,
    });
    assert.equal(verdict, 'PASS', summary);
    // The service retries every second until its deadline of five seconds.
    for (const name of ['unknownCommitted', 'unknownUncommitted', 'lateCommit', 'lostResponse', 'interruptingKills'])
      assert.ok((service?.[name] ?? 0) >= 5, `${name} in ${JSON.stringify(service)}`);
    const page = readFileSync(report, 'utf8');
    for (const text of ['What the service experienced', 'just after an event', 'delayed a response', '"role":"paused"', '"role":"down"'])
      assert.ok(page.includes(text), text);
  });

  test('resubmits through a gateway after a site loss, and rewinds its webhooks', async (context) => {
    const options = { ...SHORT, faults: ['lose-site'], tls: true, resubmit: `'${CLIENT_PYTHON}' resubmit.py` };
    const { verdict, summary } = await runPythonService(await temporaryDirectory(context), undefined, options);
    assert.equal(verdict, 'PASS', summary);
  });

  for (const bug of SERVICE_BUGS) {
    test(`fails under ${bug.fault} with the bug ${bug.name}`, async (context) => {
      const result = await runPythonService(await temporaryDirectory(context), bug, { ...SHORT, faults: [bug.fault] });
      assert.ok(isCaught(bug, result), result.summary);
    });
  }
});
