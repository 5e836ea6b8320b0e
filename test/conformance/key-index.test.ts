// Runs the key index suite on LevelDB, sorted runs, data directories of both formats, and the in-memory index.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KeyStore } from '../../consensus/ports/key-index.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { NodeKeyIndex } from '../../log/keys/node-key-index.ts';
import { RunKeyIndex } from '../../log/keys/run-key-index.ts';
import { openLevelKeyIndex } from '../../log/level/level-key-index.ts';
import { memoryKeyIndex } from '../../log/memory/memory-key-index.ts';
import { runOptions } from '../support/key-runs.ts';
import { keyIndexSuite } from './key-index-suite.ts';

function suiteOnDisk(name: string, open: (path: string) => Promise<KeyStore>): void {
  keyIndexSuite(name, async () => {
    const directory = await mkdtemp(join(tmpdir(), 'ledgerline-keys-'));
    let index = await open(`${directory}/keys`);
    return {
      port: index,
      reopen: async () => {
        await index.close();
        index = await open(`${directory}/keys`);
        return index;
      },
      dispose: async () => {
        await index.close();
        await rm(directory, { recursive: true });
      },
    };
  });
}

suiteOnDisk('level', openLevelKeyIndex);
suiteOnDisk('runs', (path) => RunKeyIndex.open(runOptions(nodeDisk(), { path })));
for (const format of [1, 2]) {
  suiteOnDisk(`data directory of format ${format}`, async (path) => {
    const index = await NodeKeyIndex.open({ ...runOptions(nodeDisk(), { path }), onMigrated: () => undefined });
    if (format === 2) await index.raiseFormat(2);
    return index;
  });
}

keyIndexSuite('memory', async () => {
  const index = memoryKeyIndex();
  return { port: index, reopen: async () => index, dispose: () => index.close() };
});
