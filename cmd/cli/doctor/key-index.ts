// The key index check: whether it has gaps, and whether its filters fit their memory budget. It reads only the
// manifests, and plans the memory as a starting node does, so it needs no running node.
import { hasCode } from '../../../log/format/errors.ts';
import { FilePool } from '../../../log/keys/file-pool.ts';
import { planMemory } from '../../../log/keys/memory-plan.ts';
import { Run } from '../../../log/keys/run.ts';
import { manifestName, RunDirectory } from '../../../log/keys/run-directory.ts';
import { pathOf, RunFile } from '../../../log/keys/run-file.ts';
import { type Manifest, readManifest } from '../../../log/keys/run-manifest.ts';
import { KEY_INDEX_DIRECTORY, KEY_RUNS_DIRECTORY } from '../../../log/level/directories.ts';
import { keyMemoryOf, memoryLimitOf } from '../../server/memory-limit.ts';
import { NodeTimers } from '../../server/node-timers.ts';
import { bytesAmount } from '../../shared/units.ts';
import { type Finding, ok, warn } from './finding.ts';
import type { Machine } from './subjects.ts';

const RUNBOOK = 'docs/operating/runbook.md#the-key-index-exceeds-its-memory';

/** Reports nothing until the node has flushed keys. */
export async function keyIndexFindings(machine: Machine): Promise<readonly Finding[]> {
  const { config, disk } = machine;
  const path = `${config.node.data}/${KEY_INDEX_DIRECTORY}/${KEY_RUNS_DIRECTORY}`;
  const directory = new RunDirectory({
    disk,
    path,
    timers: new NodeTimers(),
    space: { measure: async () => undefined, setAside: () => undefined },
    onFailure: () => undefined,
    seed: 0,
  });
  const manifests = await manifestsIn(directory);
  return [...gapFindings(manifests), ...memoryFindings(machine, directory, listedRuns(directory, manifests))];
}

function gapFindings(manifests: ReadonlyMap<number, Manifest>): Finding[] {
  const partitions = [...manifests].flatMap(([partition, { transfer }]) => (transfer?.gaps.length ? partition : []));
  if (partitions.length === 0) return [];
  const remedy = 'keep this node and the others running: docs/operating/runbook.md#missing-keys';
  return [warn(`the node has not finished fetching the keys of partition ${partitions.join(', ')}`, remedy)];
}

function memoryFindings({ config, pid }: Machine, directory: RunDirectory, runs: readonly Run[]): Finding[] {
  if (runs.length === 0) return [];
  const memory = keyMemoryOf(config.storage, memoryLimitOf(typeof pid === 'number' ? pid : 'self'));
  planMemory(runs, memory, directory.finalRunKeys);
  const neededBytes = runs.reduce((sum, run) => sum + run.summaryMemoryBytes, 0);
  const summary = `the filters need ${bytesAmount(neededBytes)}, and storage.keyMemory is ${bytesAmount(memory.bytes)}`;
  if (runs.some(({ residence }) => residence !== 'summary'))
    return [warn(`${summary}, so payments cost disk reads`, `if they are too slow, raise storage.keyMemory: ${RUNBOOK}`)];
  if (neededBytes <= memory.bytes) return [ok(summary)];
  const remedy = `run \`ledgerline upgrade finalize\` if an upgrade is pending: ${RUNBOOK}`;
  return [warn(`${summary}, so the node exceeds it until its runs are merged into levels`, remedy)];
}

/** Keyed by partition. */
async function manifestsIn(directory: RunDirectory): Promise<Map<number, Manifest>> {
  const { disk, path } = directory;
  const names = await disk.list(path).catch((error: unknown) => {
    if (hasCode(error, 'ENOENT') || hasCode(error, 'ENOTDIR')) return [];
    throw error;
  });
  const manifests = new Map<number, Manifest>();
  for (const name of names) {
    const partition = Number.parseInt(name, 10);
    if (name === manifestName(partition)) manifests.set(partition, await readManifest(directory, partition));
  }
  return manifests;
}

/** The files stay unopened, because a running node may delete them at any time. */
function listedRuns(directory: RunDirectory, manifests: ReadonlyMap<number, Manifest>): Run[] {
  const pool = new FilePool(1);
  const runs: Run[] = [];
  for (const [partition, manifest] of manifests) {
    for (const info of manifest.runs) {
      const location = { directory, partition, number: info.number, seed: manifest.seed, placement: info.placement };
      const handle = pool.add(() => directory.disk.open(pathOf(location), { create: false }));
      runs.push(new Run(info, new RunFile(location, handle, info.keys, info.placement?.filterKeys)));
    }
  }
  return runs;
}
