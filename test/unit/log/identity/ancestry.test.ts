// The forks that a restore derives, and their stored forms.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { decodeIdentity, encodeIdentity } from '../../../../log/archive/identity-object.ts';
import { restoredAncestryOf } from '../../../../log/backup/history-source.ts';
import { readManifest } from '../../../../log/backup/manifest.ts';
import { ANCESTORS_MAX, descendFrom, mergeAncestries } from '../../../../log/format/ancestry.ts';
import { decodeAncestry, encodeAncestry, readAncestry } from '../../../../log/identity/ancestry-file.ts';
import { readOnlyDisk } from '../../../../log/inspect/read-only-disk.ts';

const FIXTURE = 'test/fixtures/ancestry-1';
const OWNER = { restoredFrom: 'd'.repeat(64), partitions: 2 };
const FIRST = { cluster: 'a'.repeat(64), forks: [9, 0], lastIndexes: [4, 1], hasTarget: true };
const SECOND = { cluster: 'b'.repeat(64), forks: [15, 0], lastIndexes: [7, 1], hasTarget: false };
const ANCESTRY = [SECOND, FIRST];

test('version 1 is read from a node, a backup and an archive', async () => {
  assert.deepEqual(await readAncestry(readOnlyDisk(), FIXTURE, OWNER), ANCESTRY);
  assert.equal(encodeAncestry(ANCESTRY, OWNER), readFileSync(`${FIXTURE}/key-index/ancestry`, 'utf8'));
  assert.deepEqual((await readManifest(readOnlyDisk(), FIXTURE))?.ancestry, ANCESTRY);
  const stored = readFileSync(`${FIXTURE}/archive.json`);
  const identity = decodeIdentity(stored, { key: undefined, url: FIXTURE });
  assert.deepEqual(identity.ancestry, ANCESTRY);
  assert.deepEqual(encodeIdentity(identity, undefined), stored);
});

test('a damaged, later or foreign copy is ignored', () => {
  const text = encodeAncestry(ANCESTRY, OWNER);
  for (const changed of ['', text.slice(0, -1), text.replace('[15,', '[16,'), text.replace('ancestry 1', 'ancestry 2')])
    assert.deepEqual(decodeAncestry(changed, OWNER), []);
  for (const other of [{ restoredFrom: 'e'.repeat(64) }, { partitions: 1 }])
    assert.deepEqual(decodeAncestry(text, { ...OWNER, ...other }), []);
});

test('an earlier ancestor gets the lowest fork since it', () => {
  const source = { cluster: 'c'.repeat(64), forks: [12, 5], lastIndexes: [6, 3], hasTarget: true };
  assert.deepEqual(descendFrom(source, ANCESTRY), [source, { ...SECOND, forks: [12, 0], lastIndexes: [6, 1], hasTarget: true }, FIRST]);
  assert.equal(descendFrom(source, new Array(ANCESTORS_MAX).fill(FIRST)).length, ANCESTORS_MAX);
});

test('copies merge to the lowest forks, in any order', () => {
  const unproven = { ...SECOND, forks: [8, 0] };
  const copies = [ANCESTRY, undefined, [unproven]];
  for (const order of [copies, [...copies].reverse()]) assert.deepEqual(mergeAncestries(order), [unproven, { ...FIRST, forks: [8, 0] }]);
});

test('the fork of a minority is its proven offset', () => {
  const last = { index: 7, term: 1, nextOffset: 16, digest: new Uint8Array(32) };
  const salvaged = (['nothing', 'perhaps', 'certainly'] as const).map((missing) => ({ last, fromData: { provenOffset: 12, missing } }));
  assert.deepEqual(restoredAncestryOf(FIRST, { partitions: [{ last }, ...salvaged], hasTarget: false })[0]?.forks, [15, 15, 12, 12]);
});
