// Only new installations hide compacted tags, because the setting makes some scoped searches fail.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseConfig } from '../../../cmd/server/server-config.ts';
import { commandsUnder, readCompose, type Variables } from '../../support/deployment.ts';

const SHIPPED = readFileSync('deploy/node.yaml', 'utf8');

function hidesTags(text: string, env: Variables = {}): boolean {
  return parseConfig(text, { file: 'node.yaml', env }).storage.hideCompactedTags === true;
}

test('Compose hides compacted tags only after the installation commands, or if a mounted file says so', () => {
  const assignments = commandsUnder('Docker Compose')
    .join('\n')
    .matchAll(/(\w+)=(\S+)/g);
  const exported = Object.fromEntries([...assignments].map(([, name, value]) => [name, value]));
  for (const node of ['n1', 'n2', 'n3']) {
    const upgraded = readCompose({}).services[node].environment;
    assert.equal(hidesTags(SHIPPED, upgraded), false);
    assert.equal(hidesTags(`${SHIPPED}accounts: { hideCompactedTags: true }`, upgraded), true);
    assert.equal(hidesTags(SHIPPED, readCompose(exported).services[node].environment), true);
  }
});

test('the shipped configuration hides compacted tags only if the key is added', () => {
  const added = 'accounts: { hideCompactedTags: true }';
  assert.deepEqual([hidesTags(SHIPPED), hidesTags(SHIPPED + added)], [false, true]);
});
