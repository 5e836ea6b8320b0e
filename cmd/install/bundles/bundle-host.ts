// The host of restore.sh: the bootstrap record of this machine, and the installation of its files.

import { chown, mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { unless } from '../../../log/format/errors.ts';
import { addDiscardFlags, type Host } from '../../restore/request.ts';
import { openRecord, type RecordStore } from '../../server/bootstrap-record.ts';
import { withAncestors } from '../../server/record-state.ts';
import { loadConfig } from '../../server/server-config.ts';
import type { WorkContext } from '../../shared/progress.ts';
import { BOOTSTRAP_RECORD, NODE_CONFIG } from './bundle.ts';
import type { Installation } from './installation.ts';
import { bundledConfig } from './node-checks.ts';

export const HOW_TO_ABANDON =
  'move the old data directories back, return site.yaml to its old settings, run ledgerline deploy init, and run this with each new bundle: sudo sh HOST/abandon-restore.sh --force';

/** `prepareDirectory` installs the files. */
export async function bundleHost(installation: Installation, output: WorkContext, install: () => Promise<void>): Promise<Host> {
  const { latestArchive, isDrill } = installation.manifest;
  return {
    ...output,
    config: await bundledConfig(installation),
    howToDiscard: addDiscardFlags,
    howToAbandon: HOW_TO_ABANDON,
    ...(!isDrill && { newArchive: { isWritable: true } }),
    readRecords: async () => ({ records: [(await withRecord(installation, (store) => store.read())) ?? []].flat(), latestArchive }),
    // The cluster that last ran on this machine is the source, or a restore that this one corrects.
    recordAncestors: (clusters) =>
      withRecord(installation, (store) =>
        store.update((now) => now && withAncestors(now, [...clusters, now.cluster || [], now.ancestors].flat())),
      ),
    async prepareDirectory() {
      await install();
      return loadConfig(installation.path(NODE_CONFIG), output.env);
    },
  };
}

/** Calls `body` with the bootstrap record, which then belongs to the node's user. */
export async function withRecord<T>(installation: Installation, body: (store: RecordStore) => Promise<T>): Promise<T> {
  const path = installation.path(BOOTSTRAP_RECORD);
  const uid = await installation.ensureUser('ledgerline');
  await mkdir(dirname(path), { recursive: true });
  await chown(dirname(path), uid, -1);
  return body(await openRecord(path, {})).finally(() => unless('ENOENT', chown(path, uid, -1)));
}
