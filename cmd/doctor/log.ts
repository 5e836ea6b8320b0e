// The log of a node on its disk, as far as the names and headers of its files tell, and of a cluster, as its nodes
// tell.
import { existsSync } from 'node:fs';
import { access, constants } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { IDENTITY_FILE } from '../../log/identity/identity-file.ts';
import { isDamage } from '../../log/inspect/finding.ts';
import { takeInventory } from '../../log/inspect/inventory.ts';
import { readOnlyDisk } from '../../log/inspect/read-only-disk.ts';
import { type Concern, concernsOf } from '../client/status.ts';
import type { Cluster } from './cluster.ts';
import { type Finding, fail, ok, orOk, warn } from './finding.ts';
import type { Machine } from './machine.ts';

const DAMAGE = 'docs/operating/damage.md';

/** What each means for the log; `undefined`: another check says it. */
const BY_TOPIC: Readonly<Record<Concern['topic'], ((words: string) => Finding) | undefined>> = {
  acknowledge: (words) => warn(words, 'docs/acknowledge-received.md'),
  'entries-lost': (words) => fail(words, DAMAGE),
  damage: (words) => warn(words, DAMAGE),
  'unclear-end': (words) => fail(words, 'start all voters'),
  'disk-full': (words) => fail(words, 'docs/operating/full-disk.md'),
  'states-differ': (words) => fail(words, DAMAGE),
  'histories-differ': (words) => fail(words, DAMAGE),
  unreachable: undefined,
  'cut-off': undefined,
  blocked: undefined,
  clock: undefined,
};

export function clusterLogFindings({ status }: Pick<Cluster, 'status'>): readonly Finding[] {
  const found = concernsOf(status).flatMap(({ topic, words }) => BY_TOPIC[topic]?.(words) ?? []);
  const repaired = status.partitions.flatMap(({ partition, nodes }) =>
    nodes.flatMap(({ id, storage }) => {
      const ranges = storage?.repairedRanges ?? 0;
      const says = `${id} has repaired ${ranges} damaged ranges of partition ${partition} since it started: its disk may be dying`;
      return ranges === 0 ? [] : [warn(says, DAMAGE)];
    }),
  );
  return orOk([...found, ...repaired], 'no node that answers has found damage');
}

/** Reads no entries: `ledgerline log verify` does. */
export async function machineLogFindings({ config }: Pick<Machine, 'config'>): Promise<readonly Finding[]> {
  const { data } = config.node;
  if (!existsSync(join(data, IDENTITY_FILE))) return [ok('there is none yet')];
  const { findings, partitions } = await takeInventory(readOnlyDisk(), data);
  const damage = [...findings, ...partitions.flatMap((partition) => partition.findings)].filter(isDamage);
  const found = damage.map(({ file, what, next }) => fail(`${file}: ${what}`, next));
  return orOk(found, `the files of ${partitions.length} partitions are there; ledgerline log verify reads them, too`);
}

/** What the node writes for people beside its data. */
export async function messageFindings({ config: { log, audit } }: Pick<Machine, 'config'>): Promise<readonly Finding[]> {
  const files = [log.file, audit.file].filter((file) => file !== undefined);
  const found: Finding[] = [];
  for (const file of files) {
    const cure = `make ${dirname(file)}, and give it to the user of the node`;
    const isWritable = await access(existsSync(file) ? file : dirname(file), constants.W_OK).then(
      () => true,
      () => false,
    );
    if (!isWritable) found.push(fail(`${file} cannot be written by this user`, cure));
  }
  return orOk(found, files.length === 0 ? 'they go to standard output' : `${files.join(' and ')} can be written`);
}
