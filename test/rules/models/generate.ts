// `make models`: writes the models of the clients in other languages.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Emitter } from './description.ts';

/** Returns the content of each generated file, by its path in the repository. */
export async function generatedModels(): Promise<Record<string, string>> {
  const files = {};
  for (const language of ['python', 'go', 'java'].filter((name) => existsSync(`test/rules/models/${name}.ts`))) {
    const { emit } = (await import(`./${language}.js`)) as { emit: Emitter };
    Object.assign(files, emit());
  }
  return files;
}

if (process.argv[1] === import.meta.filename)
  for (const [path, text] of Object.entries(await generatedModels())) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
