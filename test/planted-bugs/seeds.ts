// Reads and writes `test/planted-bugs/seeds.json`, in which `make planted-bugs` records a seed that detects each
// planted bug.
import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

const FILE = fileURLToPath(new URL('../../../test/planted-bugs/seeds.json', import.meta.url));

export async function readSeeds(): Promise<ReadonlyMap<string, number>> {
  return new Map(Object.entries(JSON.parse(await readFile(FILE, 'utf8')) as Record<string, number>));
}

/** Omits the bugs without a seed. It is synchronous, so that concurrent searches cannot mix their writes. */
export function writeSeeds(seeds: ReadonlyMap<string, number | undefined>): void {
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(seeds), undefined, 2)}\n`);
}
