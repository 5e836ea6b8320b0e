// The recipes and the example service of version 0.5.0.
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { transform } from 'esbuild';

/** Loads a file of client-sdk/examples from the fixture of that version. It uses the SDK of this build. */
export async function legacyExample<Module>(name: string): Promise<Module> {
  const source = await readFile(`test/fixtures/release-e106efe/examples/${basename(name)}.ts.txt`, 'utf8');
  const { code } = await transform(source.replace('@ledgerline/client', import.meta.resolve('@ledgerline/client')), { loader: 'ts' });
  return import(`data:text/javascript;base64,${Buffer.from(code).toString('base64')}`);
}
