// Lists the contents of a data directory: the node's files, each partition's hard state, segments and snapshots, and
// which segments are live. Reads only names, headers and small files, changes nothing, and continues past corruption.

import type { Disk } from '../../consensus/ports/disk.ts';
import { GenesisError, parseGenesis } from '../../consensus/ports/genesis.ts';
import type { MembershipAt } from '../../consensus/ports/members-view.ts';
import type { Genesis } from '../../consensus/vocabulary/types.ts';
import { TEMPORARY_SUFFIX } from '../disk/small-file.ts';
import { hasCode, LogError } from '../format/errors.ts';
import { withoutSystemFiles } from '../format/system-files.ts';
import { ARCHIVE_SOURCE_FILE, COPY_ARCHIVE_SOURCE, readArchiveSource } from '../identity/archive-source-file.ts';
import { BACKUP_OF_FILE, type Origin, RESTORED_FROM_FILE, readOrigin } from '../identity/backup-markers-file.ts';
import { COPY_FORMAT_FILE, FORMAT_FILE, readFormat } from '../identity/format-file.ts';
import { clusterIdOf, GENESIS_FILE, readGenesis } from '../identity/genesis-file.ts';
import { IDENTITY_FILE, type Identity, loadIdentity } from '../identity/identity-file.ts';
import { JOINED_FILE, readJoined } from '../identity/joined-file.ts';
import { KEY_INDEX_DIRECTORY, STATE_DIRECTORY } from '../level/directories.ts';
import { type Finding, findingOf, NEXT } from './finding.ts';
import { type PartitionInventory, takePartitionInventory } from './partition-inventory.ts';

const PARTITION = /^partition-([0-9]{4})$/;
const MARKER = /^partition-([0-9]{4})\.created$/;
/** The node verifies the LevelDB stores when it opens them. */
const UNCHECKED_NAMES: readonly string[] = [KEY_INDEX_DIRECTORY, STATE_DIRECTORY];

const SMALL_FILES: readonly string[] = [
  IDENTITY_FILE,
  GENESIS_FILE,
  JOINED_FILE,
  FORMAT_FILE,
  BACKUP_OF_FILE,
  RESTORED_FROM_FILE,
  ARCHIVE_SOURCE_FILE,
];

export interface Inventory {
  /** An absolute path. */
  readonly path: string;
  readonly identity: Identity | undefined;
  readonly genesis: Genesis | undefined;
  /** Whether the directory is a backup or was restored from one. `undefined` if the marker files are corrupt. */
  readonly origin: Origin | undefined;
  readonly partitions: readonly PartitionInventory[];
  /** Findings about node-level files. Each partition has its own findings. */
  readonly findings: readonly Finding[];
}

/** Throws `FOREIGN_FILE` if `path` is not a data directory, `VERSION` for a later format, `IO` if listing fails. */
export async function takeInventory(disk: Disk, path: string): Promise<Inventory> {
  const names = await namesOf(disk, path);
  const findings = await checkFormat(disk, path, names);
  const read = async <T>(name: string, code: Finding['code'], load: () => Promise<T>): Promise<T | undefined> =>
    names.includes(name) ? readOrReport(findings, { code, file: `${path}/${name}`, next: NEXT.replace }, load) : undefined;
  const identity = await read(IDENTITY_FILE, 'IDENTITY', () => loadIdentity(disk, path));
  const genesis = await read(GENESIS_FILE, 'GENESIS', async () => parseGenesis(await readGenesis(disk, path), clusterIdOf));
  const joined = await read(JOINED_FILE, 'IDENTITY', () => readJoined(disk, path));
  const origin = await readOrReport(findings, { code: 'IDENTITY', file: path, next: NEXT.replace }, () =>
    readOrigin(disk, path, new Set(names)),
  );
  await readOrReport(findings, { code: 'IDENTITY', file: `${path}/${ARCHIVE_SOURCE_FILE}`, next: COPY_ARCHIVE_SOURCE }, () =>
    readArchiveSource(disk, path, new Set(names)),
  );
  const partitions: PartitionInventory[] = [];
  for (const name of names) {
    const number = Number(PARTITION.exec(name)?.[1] ?? Number.NaN);
    if (Number.isNaN(number)) continue;
    partitions.push(
      await takePartitionInventory(disk, { directory: `${path}/${name}`, partition: number, incarnation: identity?.incarnation }),
    );
  }
  partitions.sort((left, right) => left.partition - right.partition);
  findings.push(...checkNode({ path, names, identity, genesis, joined, origin, partitions }));
  return { path, identity, genesis, origin, partitions, findings };
}

async function namesOf(disk: Disk, path: string): Promise<string[]> {
  let names: string[];
  try {
    names = withoutSystemFiles(await disk.list(path));
  } catch (error) {
    const what = hasCode(error, 'ENOENT') || hasCode(error, 'ENOTDIR') ? 'there is no such directory' : 'the directory cannot be listed';
    throw new LogError('IO', { what, next: 'Specify the data directory of a node.', location: { file: path }, cause: error });
  }
  if (names.some((name) => name === IDENTITY_FILE || name === KEY_INDEX_DIRECTORY || PARTITION.test(name) || MARKER.test(name)))
    return names;
  const location = { file: path };
  throw new LogError('FOREIGN_FILE', {
    what: 'this is not a Ledgerline data directory',
    next: 'Specify the data directory of a node.',
    location,
  });
}

/** A later format is not reported as corruption. It is rejected, because this version cannot check its files. */
async function checkFormat(disk: Disk, path: string, names: readonly string[]): Promise<Finding[]> {
  try {
    await readFormat(disk, path, new Set(names));
    return [];
  } catch (error) {
    if (hasCode(error, 'VERSION')) throw error;
    return [findingOf(error, { code: 'IDENTITY', file: `${path}/${FORMAT_FILE}`, next: COPY_FORMAT_FILE })];
  }
}

type FindingContext = Omit<Finding, 'what' | 'severity'>;

/** Returns the result of `read`. If the file is corrupt, adds a finding and returns `undefined`. */
async function readOrReport<T>(findings: Finding[], about: FindingContext, read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    // The digest matches, so the file is not corrupt.
    if (error instanceof GenesisError) {
      const next = 'Inspect it with the version of ledgerline that created the cluster, or a later one.';
      findings.push({
        ...about,
        severity: 'note',
        what: `the genesis is valid, but this version does not understand it: ${error.message}`,
        next,
      });
    } else findings.push(findingOf(error, about));
    return undefined;
  }
}

interface NodeFiles extends Omit<Inventory, 'findings'> {
  readonly names: readonly string[];
  readonly joined: MembershipAt | undefined;
}

function checkNode(node: NodeFiles): Finding[] {
  const { path, names, identity, genesis, joined, origin, partitions } = node;
  const findings: Finding[] = [];
  const hasData = names.some((name) => name === GENESIS_FILE || PARTITION.test(name) || MARKER.test(name));
  if (!names.includes(IDENTITY_FILE) && hasData) {
    const what = 'the identity of the node is missing, but its data is present';
    findings.push({ severity: 'damage', code: 'IDENTITY', file: `${path}/${IDENTITY_FILE}`, what, next: NEXT.replace });
  }
  // A backup has partitions but no genesis, and so does a restored node until its cluster bootstraps.
  const isFromBackup = origin?.backupOf !== undefined || origin?.restoredFrom !== undefined;
  if (!names.includes(GENESIS_FILE) && !isFromBackup && names.some((name) => MARKER.test(name))) {
    const what = 'the genesis is missing, but the directory has the partitions of a bootstrapped node';
    findings.push({ severity: 'damage', code: 'GENESIS', file: `${path}/${GENESIS_FILE}`, what, next: NEXT.replace });
  }
  if (identity !== undefined && genesis !== undefined) {
    const isThisNode = ({ id }: { readonly id: string }) => id === identity.nodeId;
    const member = joined?.membership.members.find(isThisNode) ?? genesis.members.find(isThisNode);
    if (member?.incarnation !== identity.incarnation) {
      const what =
        member === undefined
          ? `the genesis does not list ${identity.nodeId}`
          : `the genesis lists ${identity.nodeId} as incarnation ${member.incarnation}`;
      findings.push({ severity: 'damage', code: 'IDENTITY', file: `${path}/${IDENTITY_FILE}`, what, next: NEXT.replace });
    }
  }
  for (const name of names) findings.push(...checkName(name, { path, names, genesis }));
  if (origin?.restoredFrom?.isComplete === false) {
    const file = `${path}/${RESTORED_FROM_FILE}`;
    const what = 'the restore of a backup into this directory is incomplete';
    const next = 'Run the same ledgerline restore again: it resumes where it stopped.';
    findings.push({ severity: 'note', code: 'UNFINISHED', file, what, next });
  }
  const count = genesis?.partitions ?? 0;
  for (let partition = 1; partition <= count; partition++) {
    if (partitions.some((found) => found.partition === partition)) continue;
    const directory = `${path}/partition-${String(partition).padStart(4, '0')}`;
    if (names.includes(`${directory.slice(path.length + 1)}.created`)) continue;
    const what = 'the partition has not been created yet';
    findings.push({ severity: 'note', code: 'PARTITION', partition, file: directory, what, next: NEXT.start });
  }
  return findings;
}

function checkName(
  name: string,
  node: { readonly path: string; readonly names: readonly string[]; readonly genesis: Genesis | undefined },
): Finding[] {
  const file = `${node.path}/${name}`;
  const marked = MARKER.exec(name)?.[1];
  if (marked !== undefined) {
    if (node.names.includes(`partition-${marked}`)) return [];
    const what = 'the directory of this partition, which this node created, is missing';
    const partition = Number(marked);
    return [{ severity: 'damage', code: 'PARTITION', partition, file: `${node.path}/partition-${marked}`, what, next: NEXT.replace }];
  }
  const number = PARTITION.exec(name)?.[1];
  if (number !== undefined) {
    if (node.genesis === undefined || Number(number) <= node.genesis.partitions) return [];
    const what = `the cluster has ${node.genesis.partitions} partitions, and this is not one of them`;
    return [{ severity: 'note', code: 'FOREIGN_FILE', file, what, next: NEXT.move }];
  }
  if (SMALL_FILES.includes(name) || UNCHECKED_NAMES.includes(name)) return [];
  if (SMALL_FILES.some((small) => name === small + TEMPORARY_SUFFIX)) {
    return [{ severity: 'note', code: 'UNFINISHED', file, what: 'an incomplete temporary file', next: NEXT.start }];
  }
  return [{ severity: 'note', code: 'FOREIGN_FILE', file, what: 'this file does not belong to the data directory', next: NEXT.move }];
}
