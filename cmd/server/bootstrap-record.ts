// The bootstrap record: a file or a ConfigMap outside the data directory, which shows that a ledger has existed even
// after all of its disks are lost. This module stores it, and record-guard.ts enforces it. See log/FORMAT.md.

import { stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute } from 'node:path';
import * as z from 'zod';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { removeIfExists, TEMPORARY_SUFFIX, writeSmallFile } from '../../log/disk/small-file.ts';
import { readTextFile } from '../../log/disk/text-file.ts';
import { unless } from '../../log/format/errors.ts';
import { isSystemFile } from '../../log/format/system-files.ts';
import { CommandError, usageError } from '../shared/exit.ts';
import { KubernetesApi, KubernetesError } from '../shared/kubernetes-api.ts';
import { dataDirectoryOf } from '../shared/output-paths.ts';
import { type BootstrapRecord, recordOf } from './record-state.ts';

export const RECORD_LABELS = { 'app.kubernetes.io/part-of': 'ledgerline', 'app.kubernetes.io/component': 'bootstrap-record' };
const CONFIG_MAP = 'configmap:';
/** A conflict means that another pod made progress, and each pod writes only a few times. */
const CONFLICTS_MAX = 20;

/** All values are strings, as in a ConfigMap. */
const storedSchema = z.object({ state: z.enum(['new', 'restoring', 'started']) }).catchall(z.string());

type Found = BootstrapRecord | undefined;

export interface RecordStore {
  readonly kind: 'file' | 'configmap';
  /** For messages. */
  readonly name: string;
  /** A missing file is `new`. A missing ConfigMap is `undefined`, because the chart creates it. */
  read(): Promise<Found>;
  /** Atomically stores the result of `change`, unless that is `undefined`. Calls it again after a conflict. */
  update(change: (record: Found) => Found | Promise<Found>): Promise<void>;
  /** The name of a record on this machine or in this namespace whose restore has replaced the cluster. */
  successorOf(cluster: string): Promise<string | undefined>;
}

/**
 * Throws if the location is invalid, or would fail the node's next start. Returns a warning if the record would be lost
 * with a data directory.
 */
export function checkRecordLocation(location: string, data: string): string | undefined {
  if (!isFileLocation(location)) return undefined;
  const found = dataDirectoryOf(dirname(location), data, { includesIgnored: true });
  if (found === undefined) return undefined;
  const problem = `LEDGERLINE_BOOTSTRAP_RECORD is inside the data directory ${found.path}`;
  const isOwnEntry = found.entry === '' && found.path === dataDirectoryOf(data, data)?.path;
  if (isOwnEntry && !isSystemFile(basename(location))) throw usageError(problem, 'set it to a file on another volume');
  return problem;
}

/** `location` is the value of LEDGERLINE_BOOTSTRAP_RECORD. */
export async function openRecord(location: string, env: NodeJS.ProcessEnv): Promise<RecordStore> {
  if (isFileLocation(location)) return fileRecord(location);
  return configMapRecord(await KubernetesApi.required(env), location.slice(CONFIG_MAP.length));
}

/** Throws unless the location is a file or a ConfigMap. */
function isFileLocation(location: string): boolean {
  if (location.startsWith(CONFIG_MAP)) return false;
  if (isAbsolute(location)) return true;
  throw usageError(
    `LEDGERLINE_BOOTSTRAP_RECORD is '${location}'`,
    'set it to an absolute path outside the data volume, or to configmap:NAME',
  );
}

export function configMapRecord(api: KubernetesApi, objectName: string): RecordStore {
  const name = `ConfigMap ${objectName}`;
  const load = async () => {
    const object = await api.find('configmaps', objectName);
    return { metadata: object?.metadata, record: object && parseRecord(JSON.stringify(object.data ?? {}), name) };
  };
  return {
    kind: 'configmap',
    name,
    read: async () => (await load()).record,
    async successorOf(cluster) {
      const found = (await api.list('configmaps', RECORD_LABELS)).find(({ data = {} }) => recordOf(data).ancestors.includes(cluster));
      return found && `ConfigMap ${found.metadata.name}`;
    },
    async update(change) {
      for (let conflicts = 0; ; conflicts++) {
        const { metadata = { name: objectName }, record } = await load();
        // An operator may have created it without labels.
        const labels = { ...metadata.labels, ...RECORD_LABELS };
        const data = (await change(record))?.stored;
        try {
          if (data !== undefined) await api.save('configmaps', { metadata: { ...metadata, labels }, data });
          return;
        } catch (error) {
          if (!(error instanceof KubernetesError) || error.status !== 409 || conflicts === CONFLICTS_MAX) throw error;
        }
      }
    },
  };
}

function fileRecord(path: string): RecordStore {
  const read = async (): Promise<BootstrapRecord> => {
    // A missing directory may be an unmounted volume.
    await stat(dirname(path));
    const text = await unless('ENOENT', readTextFile(path));
    return text === undefined ? recordOf({ state: 'new' }) : parseRecord(text, path);
  };
  return {
    kind: 'file',
    name: path,
    read,
    successorOf: async (cluster) => ((await read()).ancestors.includes(cluster) ? path : undefined),
    async update(change) {
      const data = (await change(await read()))?.stored;
      if (data === undefined) return;
      await removeIfExists(nodeDisk(), path + TEMPORARY_SUFFIX);
      await writeSmallFile(nodeDisk(), { directory: dirname(path), name: basename(path) }, Buffer.from(`${JSON.stringify(data)}\n`));
    },
  };
}

function parseRecord(text: string, name: string): BootstrapRecord {
  try {
    return recordOf(storedSchema.parse(JSON.parse(text)));
  } catch (cause) {
    const hint = 'replace its data with {"state":"started"}';
    throw new CommandError(`${name} is not a valid bootstrap record`, { code: 'CONFIG', hint, cause });
  }
}
