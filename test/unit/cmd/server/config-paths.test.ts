// Every path of the configuration schema is resolved by one rule, also in the examples of the manual.
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { parse, stringify } from 'yaml';
import * as z from 'zod';
import { CONFIG_VARIABLES, schema } from '../../../../cmd/server/config-schema.ts';
import { parseConfig } from '../../../../cmd/server/server-config.ts';
import { yamlIn } from '../../../support/page.ts';

/** The value of each path is its key. */
const TEXT = `
node: { id: n1, data: node.data }
cluster: { initialMembers: [{ id: n1, peer: "127.0.0.1:7501", client: "127.0.0.1:7401" }] }
archive: { url: "file:///archive", keyFile: archive.keyFile, formerKeyFiles: [archive.formerKeyFiles.0] }
history: { archives: [{ url: "file:///earlier", keyFile: history.archives.0.keyFile }] }
tls: { ca: tls.ca, certificate: tls.certificate, key: tls.key, passphraseFile: tls.passphraseFile, revoked: tls.revoked }
log: { file: log.file }
audit: { file: audit.file }
`;

interface Described {
  readonly title?: string;
  readonly properties?: Readonly<Record<string, Described>>;
  readonly items?: Described;
}

function pathKeys({ title, properties = {}, items }: Described, steps: readonly string[] = []): string[] {
  if (title === 'path') return [steps.join('.')];
  return Object.entries(items === undefined ? properties : { 0: items }).flatMap(([step, inner]) => pathKeys(inner, [...steps, step]));
}

test('a path in the file is relative to the file, and a path in a variable to the working directory', () => {
  const keys = pathKeys(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as Described);
  assert.equal(keys.length, 11);
  for (const overridden of keys) {
    const variables = Object.keys(CONFIG_VARIABLES).filter((name) => CONFIG_VARIABLES[name]?.join('.') === overridden);
    const config = parseConfig(TEXT, { file: '/etc/n1.yaml', env: Object.fromEntries(variables.map((name) => [name, overridden])) });
    assert.deepEqual(
      keys.map((key) => key.split('.').reduce<unknown>((value, step) => Reflect.get(Object(value), step), config)),
      keys.map((key) => (key === overridden && variables.length > 0 ? resolve(key) : `/etc/${key}`)),
    );
  }
});

test('the configuration examples of the manual are valid, and their paths resolve', () => {
  const configWith = (section: string) =>
    parseConfig(stringify({ ...parse(TEXT), ...yamlIn(`docs/operating/${section}`) }), { file: '/etc/n1.yaml', env: {} });
  assert.equal(configWith('tls.md').tls?.key, '/etc/n1.key');
  assert.equal(configWith('maintenance.md#grow-from-three-to-five-nodes').tls?.key, '/etc/n4.key');
  assert.equal(configWith('../reference/chart.md#stable-pod-identities').node.data, '/var/lib/ledgerline');
  assert.equal(configWith('monitoring.md#audit-log').audit.file, '/var/log/ledgerline/audit.log');
  assert.equal(configWith('monitoring.md#metrics').metrics.listen, '127.0.0.1:7601');
});
