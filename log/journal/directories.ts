// Creates, verifies and lists the directories of a journal. Each records the journal's id and its own position in the
// list, so a missing, foreign or swapped directory is detected. See FORMAT.md ("Directories").

import type { Disk } from '../../consensus/ports/disk.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { readSmallFile, TEMPORARY_SUFFIX, writeSmallFile } from '../disk/small-file.ts';
import { checksum } from '../format/bytes.ts';
import { hasCode } from '../format/errors.ts';
import { withoutSystemFiles } from '../format/system-files.ts';
import { corrupt, JournalError, unknownVersion } from './errors.ts';
import { parseJournalSegmentName } from './segment-header.ts';
import { createState, openState, STATE_FILE, type StateFile } from './state-file.ts';

export const IDENTITY_FILE = 'journal';
/** The subdirectory of the first directory that holds the file lock. */
export const LOCK_DIRECTORY = 'lock';
const IDENTITY_BYTES_MAX = 1024;
const SPARE = /^spare-[0-9]+\.tmp$/;
const IDENTITY =
  /^(ledgerline journal (?<version>[0-9]+)\nid (?<id>[0-9a-f]{32})\ndirectory (?<number>[0-9]+) of (?<count>[0-9]+)\n)checksum (?<sum>[0-9a-f]{8})\n$/;
const VERSION = 1;

export function spareName(number: number): string {
  return `spare-${number}${TEMPORARY_SUFFIX}`;
}

/** A segment file, identified by its name. */
export interface SegmentFile {
  readonly sequence: number;
  /** The index of its directory, from 0. */
  readonly directory: number;
  readonly path: string;
}

export interface OpenedDirectories {
  readonly journalId: string;
  readonly state: StateFile;
  /** Sorted by sequence number. */
  readonly segments: readonly SegmentFile[];
}

interface Listing {
  readonly path: string;
  readonly hasState: boolean;
  readonly identity: { readonly journalId: string; readonly number: number; readonly count: number } | undefined;
}

/**
 * Creates the directories of a new journal, or verifies those of an existing one. Resumes a creation that a crash
 * interrupted. Throws `CORRUPT`, `WRONG_DIRECTORIES`, `FOREIGN_FILE`, `VERSION`.
 */
export async function openDirectories(environment: JournalEnvironment, directories: readonly string[]): Promise<OpenedDirectories> {
  const { disk } = environment;
  const listings: Listing[] = [];
  const segments: SegmentFile[] = [];
  for (const [number, path] of directories.entries()) listings.push(await listDirectory(disk, { number, path }, segments));
  checkIdentities(listings, segments);
  const first = listings[0];
  assert(first !== undefined, 'a journal has a directory');
  const journalId = first.identity?.journalId ?? (await initializeJournal(environment, first));
  if (first.identity !== undefined && !first.hasState)
    throw corrupt('the state of the journal is missing', { file: `${first.path}/${STATE_FILE}` });
  const state = await openState(disk, first.path, journalId);
  try {
    await writeMissingIdentities(disk, { listings, state, journalId });
  } catch (error) {
    await state.close();
    throw error;
  }
  segments.sort((left, right) => left.sequence - right.sequence);
  return { journalId, state, segments };
}

async function listDirectory(disk: Disk, location: { number: number; path: string }, segments: SegmentFile[]): Promise<Listing> {
  const { path, number } = location;
  const names = await listOrCreate(disk, path);
  for (const name of names) {
    const sequence = parseJournalSegmentName(name);
    if (sequence !== undefined) segments.push({ sequence, directory: number, path: `${path}/${name}` });
    else await checkName(disk, path, name);
  }
  const hasState = names.includes(STATE_FILE);
  const identity = names.includes(IDENTITY_FILE) ? await readIdentity(disk, `${path}/${IDENTITY_FILE}`) : undefined;
  return { path, hasState, identity };
}

async function listOrCreate(disk: Disk, path: string): Promise<string[]> {
  try {
    return withoutSystemFiles(await disk.list(path));
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) throw error;
  }
  await disk.makeDirectory(path);
  return [];
}

/** Deletes a leftover temporary file. Throws `FOREIGN_FILE` for any file that this version does not create. */
async function checkName(disk: Disk, directory: string, name: string): Promise<void> {
  if (name === IDENTITY_FILE || name === STATE_FILE || name === LOCK_DIRECTORY) return;
  const file = `${directory}/${name}`;
  const isOwnTemporaryFile = name === IDENTITY_FILE + TEMPORARY_SUFFIX || name === STATE_FILE + TEMPORARY_SUFFIX || SPARE.test(name);
  if (isOwnTemporaryFile) return disk.remove(file);
  const next = 'If it is not needed, move it away; if a later version created it, use that version.';
  throw new JournalError('FOREIGN_FILE', { what: 'this file does not belong to the journal', next, place: { file } });
}

/**
 * Checks that every identity file matches its directory's position. If the first directory has none, there must be no
 * other identity file and no segment.
 */
function checkIdentities(listings: readonly Listing[], segments: readonly SegmentFile[]): void {
  const first = listings[0]?.identity;
  for (const [at, { path, identity }] of listings.entries()) {
    const file = `${path}/${IDENTITY_FILE}`;
    if (identity === undefined) {
      const others = segments.length > 0 || listings.some((listing) => listing.identity !== undefined);
      if (at === 0 && others)
        throw corrupt('this directory has no identity file, but the others contain a journal: is it mounted?', { file });
      continue;
    }
    const isExpected = identity.number === at + 1 && identity.count === listings.length && identity.journalId === first?.journalId;
    if (isExpected) continue;
    const what = `this is directory ${identity.number} of ${identity.count} of journal ${identity.journalId}, given as ${at + 1} of ${listings.length}`;
    const next = 'Pass the directories that the journal was created with, in the same order.';
    throw new JournalError('WRONG_DIRECTORIES', { what, next, place: { file } });
  }
}

/** Creates or replaces the state file. This is safe because nothing commits before the first identity file exists. */
async function initializeJournal(environment: JournalEnvironment, first: Listing): Promise<string> {
  const { disk } = environment;
  const journalId = environment.newJournalId();
  assert(/^[0-9a-f]{32}$/.test(journalId), "a journal's id has 32 hexadecimal digits");
  if (first.hasState) await disk.remove(`${first.path}/${STATE_FILE}`);
  await createState(disk, first.path, journalId);
  return journalId;
}

/** Writes missing identity files after an interrupted creation. Once a segment exists, a missing one is data loss. */
async function writeMissingIdentities(
  disk: Disk,
  options: { readonly listings: readonly Listing[]; readonly state: StateFile; readonly journalId: string },
): Promise<void> {
  const { listings, state, journalId } = options;
  for (const [at, { path, identity }] of listings.entries()) {
    if (identity !== undefined) continue;
    const file = `${path}/${IDENTITY_FILE}`;
    if (state.record.newestSegment > 0) throw corrupt('this directory, which belongs to the journal, is empty: is it mounted?', { file });
    // The directory's own entry may not be durable yet, even if a previous process created it.
    await disk.syncDirectory(path.slice(0, path.lastIndexOf('/')) || '/');
    const lines = `ledgerline journal ${VERSION}\nid ${journalId}\ndirectory ${at + 1} of ${listings.length}\n`;
    const bytes = new TextEncoder().encode(`${lines}checksum ${checksumOf(lines)}\n`);
    await writeSmallFile(disk, { directory: path, name: IDENTITY_FILE }, bytes);
  }
  // Renames by a previous process may not be durable yet.
  for (const { path } of listings) await disk.syncDirectory(path);
}

async function readIdentity(disk: Disk, file: string): Promise<Listing['identity']> {
  const text = new TextDecoder().decode(await readSmallFile(disk, file, IDENTITY_BYTES_MAX));
  const match = IDENTITY.exec(text);
  const groups = match?.groups;
  if (match === null || groups === undefined || checksumOf(match[1] ?? '') !== groups.sum) {
    throw corrupt('the identity file of this journal directory is damaged', { file });
  }
  if (Number(groups.version) !== VERSION)
    throw unknownVersion(`a journal of format ${groups.version}, this version supports ${VERSION}`, { file });
  return { journalId: groups.id ?? '', number: Number(groups.number), count: Number(groups.count) };
}

function checksumOf(lines: string): string {
  return checksum(new TextEncoder().encode(lines)).toString(16).padStart(8, '0');
}

/** The injected dependencies of a journal, as opposed to the application's options. Tests supply a simulated disk. */
export interface JournalEnvironment {
  readonly disk: Disk;
  /** Generates a unique journal id of 32 hexadecimal digits. */
  readonly newJournalId: () => string;
  /** Called after the journal has closed all its files. */
  readonly closed?: () => Promise<void>;
}
