// The shipped configurations keep the history that statements and reversals need, in the log or in an archive.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { yamlIn } from '../../support/page.ts';

test('no shipped configuration limits the retention', () => {
  for (const file of ['deploy/node.yaml', 'deploy/compose.yaml', 'docs/operating/maintenance.md'])
    assert.doesNotMatch(readFileSync(file, 'utf8'), /retention: (?!everything)/i, file);
});

test('the production examples have an archive, and bound the log', () => {
  const site = parse(readFileSync('deploy/systemd/site.yaml', 'utf8'));
  const pages = ['first-install.md#2-describe-the-site', 'kubernetes.md#install'].map((page) => yamlIn(`docs/operating/${page}`));
  for (const { archive, config } of [site, ...pages]) {
    assert.match(archive.url, /^s3:/);
    assert.deepEqual(config.storage.retention, { bytes: '10GiB' });
  }
});
