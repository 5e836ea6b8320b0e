// Reads and writes `test/planted-bugs/seeds.json`, in which `make planted-bugs` records a seed that detects each
// planted bug.
import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

const FILE = fileURLToPath(new URL('../../../test/planted-bugs/seeds.json', import.meta.url));

export async function readSeeds(): Promise<ReadonlyMap<string, number>> {
  return new Map(Object.entries(JSON.parse(await readFile(FILE, 'utf8')) as Record<string, number>));
}

export async function writeSeeds(seeds: ReadonlyMap<string, number>): Promise<void> {
  await writeFile(FILE, `${JSON.stringify(Object.fromEntries(seeds), undefined, 2)}\n`);
}
