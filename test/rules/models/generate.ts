// `make models`: writes the models of the clients in other languages.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { emit as emitGo } from './go.ts';
import { emit as emitJava } from './java.ts';
import { emit as emitPython } from './python.ts';

/** Returns the content of each generated file, by its path in the repository. */
export function generatedModels(): Record<string, string> {
  return { ...emitPython(), ...emitGo(), ...emitJava() };
}

if (process.argv[1] === import.meta.filename)
  for (const [path, text] of Object.entries(generatedModels())) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
