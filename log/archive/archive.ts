// Opens or creates the archive in a store, and reads key files. The caller owns the store, and closes it.

import { open } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { decodeText } from '../disk/text-file.ts';
import { hasCode } from '../format/errors.ts';
import { isSystemFile } from '../format/system-files.ts';
import { Serial } from '../keys/serial.ts';
import { fromStore, objectDamaged } from './archive-errors.ts';
import { type Archive, ArchiveError, type ArchiveIdentity } from './archive-types.ts';
import { KEY_BYTES } from './encryption.ts';
import { FORMAT_MARKER_PREFIX, raiseArchiveFormat, readArchiveFormat } from './format-marker.ts';
import { decodeIdentity, encodeIdentity, IDENTITY_BYTES_MAX, IDENTITY_NAME } from './identity-object.ts';
import { ArchiveObjects, urlIn } from './objects.ts';
import { StoredPartition } from './stored-partition.ts';
import type { ObjectStore } from './stores/object-store.ts';

/** The number of directories that are searched for an object before a location counts as not empty. */
const EMPTY_DIRECTORIES_MAX = 256;
/** Enough for a key with any reasonable amount of white space. */
const KEY_FILE_BYTES_MAX = 1024;

export interface ArchiveOptions {
  /** The 32-byte key of an encrypted archive. */
  readonly key?: Uint8Array | undefined;
}

/** Returns `undefined` if the location has no `archive.json`. Rejects with `STORE`, `DAMAGED`, `VERSION`, `KEY`. */
export async function openArchive(store: ObjectStore, { key }: ArchiveOptions = {}): Promise<Archive | undefined> {
  const identity = await readIdentity(store, key);
  if (identity === undefined) return undefined;
  const objects = new ArchiveObjects(store, { cluster: identity.cluster, key });
  // All partitions raise the format at once, and concurrent conditional writes of one object conflict.
  const markerWrites = new Serial();
  return {
    url: store.url,
    identity,
    isEncrypted: key !== undefined,
    partition(number) {
      assert(number >= 1 && number <= identity.partitions, 'the archive has the partition');
      return new StoredPartition(objects, number);
    },
    async checkIdentity() {
      const found = await readIdentity(store, key);
      if (found === undefined) throw identityMissing(store);
      if (found.cluster !== identity.cluster) throw otherHistory(store, { found, expected: identity });
      if (!isDeepStrictEqual(found, identity)) throw objectDamaged(urlIn(store, IDENTITY_NAME), 'it has changed since it was opened');
    },
    clusterFormat: () => readArchiveFormat(store),
    raiseFormat: (format) => markerWrites.run(() => raiseArchiveFormat(store, format)),
  };
}

/**
 * Opens the archive of this cluster, and creates it if the location is empty. Rejects like `openArchive`, and with
 * `OTHER_HISTORY` if the location holds anything else. An existing archive keeps its own `earlier`.
 */
export async function createArchive(store: ObjectStore, identity: ArchiveIdentity, options: ArchiveOptions = {}): Promise<Archive> {
  let archive = await openArchive(store, options);
  if (archive === undefined) {
    const occupant = await findOccupant(store);
    if (occupant === undefined) await fromStore(store.create(IDENTITY_NAME, encodeIdentity(identity, options.key)));
    // Another creator may have won, or may be the reason why the location is not empty.
    archive = await openArchive(store, options);
    if (archive === undefined)
      throw occupant === undefined || occupant.startsWith('partition-') ? identityMissing(store) : notEmpty(store, occupant);
  }
  checkOwner(archive, identity);
  return archive;
}

/** Throws `OTHER_HISTORY` if the archive belongs to another cluster. */
export function checkOwner(archive: Archive, expected: Pick<ArchiveIdentity, 'cluster' | 'partitions'>): void {
  const found = archive.identity;
  if (found.cluster !== expected.cluster) throw otherHistory(archive, { found, expected });
  if (found.partitions !== expected.partitions)
    throw objectDamaged(urlIn(archive, IDENTITY_NAME), `it records ${found.partitions} partitions, not ${expected.partitions}`);
}

async function readIdentity(store: ObjectStore, key: Uint8Array | undefined): Promise<ArchiveIdentity | undefined> {
  assert(key === undefined || key.length === KEY_BYTES, 'a key has 32 bytes');
  const bytes = await fromStore(store.get(IDENTITY_NAME, IDENTITY_BYTES_MAX));
  return bytes === undefined ? undefined : decodeIdentity(bytes, { key, url: urlIn(store, IDENTITY_NAME) });
}

/** Whether the location has `archive.json` or an object of a partition, readable or not. Rejects with `STORE`. */
export async function holdsHistory(store: ObjectStore): Promise<boolean> {
  const { objects, directories } = await fromStore(store.list(''));
  const partitions = directories.filter((name) => /^partition-\d+$/.test(name));
  return objects.includes(IDENTITY_NAME) || (await findOccupant(store, partitions)) !== undefined;
}

/** Returns the name of any object under `roots`. System files, the store's probe and format markers do not count. */
export async function findOccupant(store: ObjectStore, roots: readonly string[] = ['']): Promise<string | undefined> {
  const counts = (name: string): boolean => !isSystemFile(name) && !name.startsWith(FORMAT_MARKER_PREFIX);
  const pending = [...roots];
  for (let listed = 0; listed < EMPTY_DIRECTORIES_MAX; listed++) {
    const directory = pending.pop();
    if (directory === undefined) break;
    const prefix = directory === '' ? '' : `${directory}/`;
    const { objects, directories } = await fromStore(store.list(directory));
    const object = objects.find(counts);
    if (object !== undefined) return prefix + object;
    for (const name of directories.filter(counts)) {
      // A store lists only directories whose names an archive could have.
      if (!/^\w[\w-]*$/.test(name)) return prefix + name;
      pending.push(prefix + name);
    }
  }
  return pending.pop();
}

function identityMissing(store: ObjectStore): ArchiveError {
  const next = 'Check that the storage is mounted. Put the object back from a copy of the archive: `ledgerline restore` needs it too.';
  return new ArchiveError('DAMAGED', { what: `${urlIn(store, IDENTITY_NAME)} is missing`, next });
}

function notEmpty(store: ObjectStore, occupant: string): ArchiveError {
  const what = `${store.url} is not empty and is not an archive: it contains ${JSON.stringify(occupant)}`;
  return new ArchiveError('OTHER_HISTORY', { what, next: 'Use an empty directory, or a prefix that is not in use.' });
}

function otherHistory(
  { url }: { readonly url: string },
  { found, expected }: Readonly<Record<'found' | 'expected', { readonly cluster: string }>>,
): ArchiveError {
  return new ArchiveError('OTHER_HISTORY', {
    what: `${url} is the archive of cluster ${found.cluster.slice(0, 12)}, not of cluster ${expected.cluster.slice(0, 12)}`,
    next:
      `If this cluster should continue that ledger, stop it, and run \`ledgerline restore ${url} --config FILE --replace\`: it does not know the keys that were paid there. ` +
      'Otherwise use an empty location. Every cluster, including a restored one, needs an archive of its own.',
  });
}

/** Reads a 32-byte key in hexadecimal or base64. Rejects with `KEY`, and never quotes the content of the file. */
export async function readKeyFile(path: string): Promise<Uint8Array> {
  const bytes = Buffer.alloc(KEY_FILE_BYTES_MAX + 1);
  let length = 0;
  let text: string;
  try {
    await using file = await open(path, 'r');
    // A pipe can return the key in pieces.
    for (let read = -1; read !== 0 && length < bytes.length; length += read)
      read = (await file.read(bytes, length, bytes.length - length)).bytesRead;
    text = length > KEY_FILE_BYTES_MAX ? '' : decodeText(bytes.subarray(0, length)).trim();
  } catch (error) {
    const next = 'Check the path and the permissions of the key file. It holds the key as hexadecimal digits or base64.';
    throw new ArchiveError('KEY', { what: `cannot read the key file ${path}: ${messageOf(error)}`, next, cause: error });
  }
  if (/^[0-9a-f]{64}$/i.test(text)) return new Uint8Array(Buffer.from(text, 'hex'));
  if (/^[\w+/-]{43}=?$/.test(text) && !/^[0-9a-f]+$/i.test(text)) return new Uint8Array(Buffer.from(text, 'base64'));
  throw new ArchiveError('KEY', {
    what: `the key file ${path} must contain only a 32-byte key, as 64 hexadecimal digits or 44 characters of base64`,
    next: 'For a new archive, create a key with: openssl rand -hex 32 > FILE',
  });
}

/** `undefined` means no encryption. */
export async function keyIn(keyFile: string | undefined): Promise<Uint8Array | undefined> {
  return keyFile === undefined ? undefined : readKeyFile(keyFile);
}

/** Calls `attempt` with the key of each file in turn, until it does not reject with `KEY`. */
export async function withAnyKey<T>(
  keyFiles: readonly (string | undefined)[],
  attempt: (key: Uint8Array | undefined, keyFile: string | undefined) => Promise<T>,
): Promise<T> {
  let failure: unknown;
  for (const keyFile of new Set(keyFiles)) {
    try {
      return await attempt(await keyIn(keyFile), keyFile);
    } catch (error) {
      if (!hasCode(error, 'KEY')) throw error;
      failure ??= error;
    }
  }
  throw failure;
}
