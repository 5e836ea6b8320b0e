// A certificate with `scoped` and a higher role keeps the higher one, which its issuer may not have intended.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Pki } from '../../../support/pki.ts';
import { needs } from '../../../support/prerequisites.ts';
import { pay, tlsNode } from '../../../support/tls-node.ts';

test('a node warns once about a certificate whose higher role overrides scoped', { skip: needs('OpenSSL') }, async (t) => {
  const pki = await Pki.make(t);
  pki.issue('root');
  const roles = { n1: 'node', shop: 'scoped/O=ledgerline-writer', bank: 'reader/O=ledgerline-writer', cards: 'scoped' };
  for (const [name, role] of Object.entries(roles)) pki.issue(name, { by: 'root', role });
  const filesOf = (name: string) => pki.files(name, { ca: ['root'], chain: [] });
  const { url, lines } = await tlsNode(t, filesOf('n1'));
  for (const name of ['shop', 'shop', 'bank']) assert.equal(await pay(url, filesOf(name)), 'paid');
  await pay(url, filesOf('cards'));
  assert.deepEqual(lines, ['scoped-role-ignored shop writer']);
});
