// A short run of the demo passes, reports that in its last line, and leaves no process or file behind.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { command } from '../support/processes.ts';

test('the demo transfers money while nodes are killed, and passes its own checks', async (context) => {
  const result = await command(['demo', '--seconds', '8', '--clients', '4']);
  const lines = result.out.trimEnd().split('\n');
  assert.match(lines.at(-1) ?? '', /^VERDICT PASS/, `${result.out}${result.err}`);
  assert.equal(result.code, 0);
  assert.match(result.err, /killed the leader n\d with SIGKILL/);
  for (const label of ['acknowledged', 'lost', 'duplicated', 'out of order', 'money', 'chain digests', 'longest gap']) {
    assert.ok(result.out.includes(label), label);
  }
  const acknowledged = Number(/acknowledged +(\d+)/.exec(result.out)?.[1]);
  assert.ok(acknowledged > 100, `${acknowledged} transfers`);
  assert.match(result.out, /holds placed +[1-9]\d*\n +declined +[1-9]/);
  context.diagnostic(lines.filter((line) => /acknowledge/.test(line)).join('; '));
});
