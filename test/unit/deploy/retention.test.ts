// The shipped configurations keep the history that statements and reversals need.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

test('no shipped configuration limits the retention', () => {
  for (const file of ['deploy/node.yaml', 'deploy/compose.yaml', 'deploy/kubernetes/node.yaml', 'docs/operating/maintenance.md'])
    assert.doesNotMatch(readFileSync(file, 'utf8'), /retention: (?!everything)/i, file);
});
