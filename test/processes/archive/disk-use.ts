// Measures the data directories of a running cluster from their files, without relying on what the nodes report.
import assert from 'node:assert/strict';
import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { MiB } from './progress.ts';

const SAMPLE_MS = 200;
/** A file has the first kind that matches its path. Unfinished files count like finished ones, except for the log. */
const KINDS = {
  log: /\.segment$/,
  nextSegment: /segment.*\.tmp$/,
  keyIndex: /^key-index\//,
  state: /^state\//,
  thin: /\.thin-snapshot/,
  complete: /\.snapshot/,
  other: /./,
};

type Kind = keyof typeof KINDS;
const KIND_NAMES = Object.keys(KINDS) as Kind[];

interface File {
  /** Relative to the data directory. */
  readonly path: string;
  readonly kind: Kind | undefined;
  readonly bytes: number;
}

export interface PartitionUse {
  readonly logBytes: number;
  /** The index of the first entry of the first segment. */
  readonly firstIndex: number;
  /** The indexes of the snapshots of each kind. */
  readonly complete: readonly number[];
  readonly thin: readonly number[];
}

export interface DiskUse {
  readonly bytes: Readonly<Record<Kind, number>>;
  readonly partitions: readonly PartitionUse[];
}

export async function diskUseOf(cluster: DevCluster, id: string): Promise<DiskUse> {
  const directory = cluster.dataDirectory(id);
  const paths = await readdir(directory, { recursive: true });
  const fileAt = async (path: string): Promise<File[]> => {
    // The node may have deleted the file meanwhile.
    const found = await stat(join(directory, path)).catch(() => undefined);
    return found?.isFile() === true ? [{ path, kind: KIND_NAMES.find((kind) => KINDS[kind].test(path)), bytes: found.size }] : [];
  };
  const files = (await Promise.all(paths.map(fileAt))).flat();
  const partitions = paths.filter((path) => /^partition-\d+$/.test(path)).sort();
  return {
    bytes: Object.fromEntries(KIND_NAMES.map((kind) => [kind, bytesOf(files, kind)])) as Record<Kind, number>,
    partitions: partitions.map((name) => partitionUseOf(files.filter(({ path }) => path.startsWith(`${name}/`)))),
  };
}

function partitionUseOf(files: readonly File[]): PartitionUse {
  const indexesOf = (wanted: Kind): number[] =>
    files.filter(({ kind }) => kind === wanted).map(({ path }) => Number.parseInt(basename(path), 10));
  return {
    logBytes: bytesOf(files, 'log'),
    firstIndex: Math.min(...indexesOf('log')),
    complete: indexesOf('complete'),
    thin: indexesOf('thin'),
  };
}

function bytesOf(files: readonly File[], wanted: Kind): number {
  return files.reduce((sum, { kind, bytes }) => sum + (kind === wanted ? bytes : 0), 0);
}

/** The complete snapshots that precede the log, and from which the node therefore cannot start. */
export function staleSnapshots({ complete, firstIndex }: PartitionUse): number[] {
  return complete.filter((index) => index < firstIndex - 1);
}

/**
 * Samples the running nodes during `load`, and fails if the log of a partition exceeds the limit. `load` must then
 * return early. Returns a description of the peak sizes on any node.
 */
export async function withinLimit(cluster: DevCluster, limitBytes: number, load: (signal: AbortSignal) => Promise<void>): Promise<string> {
  const peaks: Record<string, number> = {};
  let largestLog = 0;
  const ended = new AbortController();
  const sample = async (): Promise<void> => {
    for (; !ended.signal.aborted && largestLog <= limitBytes; await sleep(SAMPLE_MS))
      for (const id of cluster.ids().filter((one) => cluster.isRunning(one))) {
        const { bytes, partitions } = await diskUseOf(cluster, id);
        const total = Object.values(bytes).reduce((sum, one) => sum + one, 0);
        for (const [kind, size] of Object.entries({ ...bytes, total })) peaks[kind] = Math.max(peaks[kind] ?? 0, size);
        largestLog = Math.max(largestLog, ...partitions.map(({ logBytes }) => logBytes));
      }
  };
  await Promise.all([load(ended.signal), sample()].map((task) => task.finally(() => ended.abort())));
  assert.ok(largestLog > 0, 'the logs were sampled');
  assert.ok(largestLog <= limitBytes, `a log exceeded the limit of ${sizeText(limitBytes)}: ${sizesText({ largestLog, ...peaks })}`);
  return sizesText({ largestLog, ...peaks });
}

export function sizeText(bytes: number): string {
  return `${(bytes / MiB).toFixed(1)} MiB`;
}

export function sizesText(sizes: Readonly<Record<string, number>>): string {
  return Object.entries(sizes)
    .map(([name, bytes]) => `${name} ${sizeText(bytes)}`)
    .join(', ');
}
