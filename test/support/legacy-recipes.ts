// The recipes and the example service of earlier versions.
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { transform } from 'esbuild';

const COMMITS = { '0.5.0': 'e106efe', '0.8.0': 'f702801' } as const;

/** Loads a file of client-sdk/examples from the fixture of a version. `sdk` is the URL of the SDK that it imports. */
export async function legacyExample<Module>(
  name: string,
  version: keyof typeof COMMITS = '0.5.0',
  sdk = import.meta.resolve('@ledgerline/client'),
): Promise<Module> {
  const source = await readFile(`test/fixtures/release-${COMMITS[version]}/examples/${basename(name)}.ts.txt`, 'utf8');
  const { code } = await transform(source.replace('@ledgerline/client', sdk), { loader: 'ts' });
  return import(`data:text/javascript;base64,${Buffer.from(code).toString('base64')}`);
}
