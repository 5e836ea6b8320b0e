// A chaos run whose bank workload goes through two gateways over HTTPS, while they and the nodes are killed.
// `make chaos-run GATEWAY=1` is the long form, and test/planted-bugs/gateway-bugs.ts proves that such a run can fail.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { runChaos } from '@ledgerline/client/testing';
import { readRun } from '../../cmd/chaos/record/read-run.ts';
import { temporaryDirectory } from '../support/processes.ts';

const FAULTS = ['cut-off-gateway', 'kill-all-gateways', 'kill-gateway', 'kill-leader', 'lost-acks', 'pause-gateway', 'restart-gateway'];

test('the bank workload and the event stream pass every check through gateways that are killed too', async (context) => {
  const out = await temporaryDirectory(context);
  // The machine may be overloaded, so the run does not judge how fast the cluster recovers.
  const settings = { seed: 1, durationMs: 15_000, rate: 40, maxUnavailableMs: 120_000 };
  const result = await runChaos({ ...settings, gateway: true, tls: true, faults: FAULTS, out });
  assert.equal(result.verdict, 'PASS', result.summary);
  for (const name of ['durability', 'exactly-once', 'serializability', 'tails', 'progress', 'faults', 'gateway'])
    assert.equal(result.checks.find((check) => check.name === name)?.status, 'passed', name);
  assert.match(result.command, / --gateway --tls$/);
  for (const status of ['0', '200']) assert.ok((result.httpStatuses?.[status] ?? 0) > 0, `no request with the status ${status}`);

  const { run, calls, events } = await readRun(out);
  assert.equal(run.hasGateway, true);
  const bypassing = calls.filter(({ op, client, status }) => status === undefined && op !== 'tail' && client !== 'resolver');
  assert.deepEqual(bypassing, []);
  assert.ok(calls.some((call) => call.op === 'transfer' && call.effects !== undefined));
  assert.deepEqual([...new Set(events.flatMap((event) => (event.kind === 'fault' ? [event.name] : [])))].sort(), FAULTS);
  const report = readFileSync(result.report, 'utf8');
  for (const proof of [/gateway-\d exited on SIGKILL/, /gateway-\d was in the stopped state/, /gateway-\d exited with status 0/])
    assert.match(report, proof);
});
