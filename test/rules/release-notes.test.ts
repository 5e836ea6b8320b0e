// The upgrade steps of a release are in the changelog, so an operator who reads it misses none.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VERSION } from '../../rpc/version.ts';
import { files, read } from './repository.ts';

const CHANGELOG = 'CHANGELOG.md';
const PROCEDURE = 'docs/operating/upgrade.md';
/** A release number, except in an address or in the name of a package or image. */
const RELEASE_NUMBER = /(?<![\w.:-])0\.[1-9]\d*\.\d+\b/;

test('the changelog starts with this version, and the upgrade procedure links to it', () => {
  assert.equal(/^## (\S+)/m.exec(read(CHANGELOG))?.[1], VERSION);
  assert.match(read(PROCEDURE), /\]\(\.\.\/\.\.\/CHANGELOG\.md/);
});

test('no other page for operators has a note on a release', () => {
  const pages = files('docs/operating/*.md', 'deploy/README.md').filter((path) => path !== PROCEDURE);
  const withoutLinks = (path: string): string => read(path).replace(/\[[^\]]*\]\([^)]*upgrades\/[^)]*\)/g, '');
  assert.deepEqual(
    pages.filter((path) => RELEASE_NUMBER.test(withoutLinks(path))),
    [],
  );
});
