// Common bugs of payment services, planted in the Python service of docs/quickstarts/chaos, and the chaos run that must
// catch them.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ChaosOptions, type ChaosResult, runChaos } from '@ledgerline/client/testing';
import { CLIENT_PYTHON } from '../support/prerequisites.ts';

export interface ServiceBug {
  readonly name: string;
  readonly file: 'ledgerline_client/_outcome.py' | 'service.py';
  readonly correct: string;
  readonly planted: string;
  /** A fault that exposes the bug on its own. */
  readonly fault: string;
  /** Matches the detail of a failed check. */
  readonly symptom: RegExp;
}

export const SERVICE_BUGS: readonly ServiceBug[] = [
  {
    name: 'new-key-on-retry',
    file: 'ledgerline_client/_outcome.py',
    correct: '        return min(delay, remaining)\n',
    planted:
      '        if self.call.sends_key:\n            self.call.key, self.call.decode = random.randbytes(8).hex(), dict\n        return min(delay, remaining)\n',
    fault: 'lost-response',
    symptom: /order "[\d-]+" was paid at offset \d+ of partition 1 and at offset \d+/,
  },
  {
    name: 'refund-after-timeout',
    file: 'service.py',
    correct: '        return 503\n',
    planted: '        ledger.transfer(key=f"refund-{order}", from_="shop", to="cards", amount=100)\n        return 503\n',
    fault: 'unknown-committed',
    symptom: /orders were confirmed, but the shop has the money of/,
  },
  {
    name: 'unknown-treated-as-paid',
    file: 'service.py',
    correct: '        return 503\n',
    planted: '        return 200\n',
    fault: 'unknown-uncommitted',
    symptom: /confirmed orders were not paid/,
  },
  {
    name: 'acknowledged-before-paying',
    file: 'service.py',
    correct: '        self.respond(pay_order(order))\n',
    planted: '        self.respond(200)\n        while pay_order(order) != 200:\n            time.sleep(0.1)\n',
    fault: 'interrupt-service',
    symptom: /confirmed orders were not paid/,
  },
  {
    name: 'cursor-saved-before-webhook',
    file: 'service.py',
    correct: '                deliver(transaction)\n',
    planted: '                save_cursor(tail.place)\n                deliver(transaction)\n',
    fault: 'interrupt-service',
    symptom: /payments had no webhook/,
  },
];

/** Copies the service and the client into `cwd`, plants the bug, if any, and runs it. */
export function runPythonService(cwd: string, bug: ServiceBug | undefined, options: ChaosOptions): Promise<ChaosResult> {
  cpSync('docs/quickstarts/chaos', cwd, { recursive: true });
  cpSync('docs/quickstarts/pay.py', join(cwd, 'pay.py'));
  cpSync('client-sdk/python/src', cwd, { recursive: true });
  if (bug !== undefined) {
    const source = readFileSync(join(cwd, bug.file), 'utf8');
    assert.ok(source.includes(bug.correct), `${bug.name} no longer applies to ${bug.file}`);
    writeFileSync(join(cwd, bug.file), source.replace(bug.correct, bug.planted));
  }
  const commands = { service: `'${CLIENT_PYTHON}' service.py`, load: `'${CLIENT_PYTHON}' load.py`, check: `'${CLIENT_PYTHON}' check.py` };
  return runChaos({ ...commands, gateway: true, uniqueTags: ['order'], cwd, ...options });
}

export function isCaught({ symptom }: ServiceBug, { checks }: ChaosResult): boolean {
  return checks.some(({ status, detail }) => status === 'failed' && symptom.test(detail));
}
