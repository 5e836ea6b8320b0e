// Measures the sorted scan of the key index that feeds a complete snapshot, in this process.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { keyCountOf } from '../../../consensus/vocabulary/key-rows.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import type { RunKeyIndex } from '../../../log/keys/run-key-index.ts';
import { runOptions } from '../../support/key-runs.ts';
import { optionsFor, type Released } from '../../support/released.ts';

type IndexClass = Pick<typeof RunKeyIndex, 'open'>;

export async function releasedIndex({ directory }: Released): Promise<IndexClass> {
  const source = join(directory, 'source');
  const outfile = join(directory, 'run-key-index.js');
  await build({ ...optionsFor(source), entryPoints: [join(source, 'log/keys/run-key-index.ts')], outfile, packages: 'external' });
  return ((await import(pathToFileURL(outfile).href)) as { RunKeyIndex: IndexClass }).RunKeyIndex;
}

/** The CPU time for each record, in microseconds. */
export async function scanCost(indexClass: IndexClass, path: string): Promise<number> {
  // Without free space, the runs are not merged.
  const index = await indexClass.open(runOptions(nodeDisk(), { path, freeBytes: async () => 0 }));
  try {
    // A lookup waits until the filters are loaded.
    await index.getMany(1, []);
    const view = await index.all(1);
    const before = process.cpuUsage();
    let records = 0;
    for await (const rows of view) records += keyCountOf(rows);
    const { user, system } = process.cpuUsage(before);
    await view.close();
    assert.equal(records, view.count);
    return (user + system) / records;
  } finally {
    await index.close();
  }
}
