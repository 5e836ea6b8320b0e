// Encodes and decodes `archive.json`, which names the archive's cluster and detects a wrong key. No I/O. See FORMAT.md
// ("Identity").

import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { ancestryField, ancestryIn } from '../format/ancestry.ts';
import { fromHex, toHex } from '../format/bytes.ts';
import {
  baseJson,
  HEX_64,
  integerAt,
  integersAt,
  limitsJson,
  limitsOf,
  listOf,
  logBaseOf,
  recordOf,
  sha256,
  stringAt,
} from '../format/json-fields.ts';
import { restoreKindOf } from '../format/restore-kind.ts';
import { objectDamaged, objectTooNew } from './archive-errors.ts';
import { ArchiveError, type ArchiveIdentity } from './archive-types.ts';
import { CIPHER, deriveKey, SALT_BYTES } from './encryption.ts';

export const IDENTITY_NAME = 'archive.json';
/** An earlier archive with 64 partitions takes about 14 KiB. */
export const IDENTITY_BYTES_MAX = 8 * 1024 * 1024;
const FORMAT = 'ledgerline archive';
const VERSION = 1;
/** The version for the archive of a drill. Earlier releases would restore it as a ledger, and refuse it. */
const DRILL_VERSION = 2;

type Json = Record<string, unknown>;

export function encodeIdentity(identity: ArchiveIdentity, key: Uint8Array | undefined): Uint8Array {
  let body: Json = {
    format: FORMAT,
    version: identity.isDrill ? DRILL_VERSION : VERSION,
    cluster: identity.cluster,
    partitions: identity.partitions,
    limits: limitsJson(identity.limits),
    earlier: identity.earlier.map(({ url, cluster, through, restoredOffsets }) => ({
      url,
      cluster,
      through: through.map(baseJson),
      restoredOffsets,
    })),
    ...ancestryField(identity.ancestry),
    ownArchive: identity.ownArchive,
    paused: identity.wasPaused,
    encryption: null,
  };
  if (key !== undefined) {
    const salt = randomBytes(SALT_BYTES);
    body.encryption = { cipher: CIPHER, salt: toHex(salt), keyCheck: toHex(deriveKey(key, { salt, purpose: 'key check' })) };
    body = { ...body, mac: toHex(macOf(body, { key, salt })) };
  }
  return Buffer.from(`${JSON.stringify({ ...body, checksum: sha256(JSON.stringify(body)) }, undefined, 2)}\n`, 'utf8');
}

/** `url` is the URL of the object. Throws `DAMAGED`, `VERSION`, `KEY`. */
export function decodeIdentity(
  bytes: Uint8Array,
  { key, url }: { readonly key: Uint8Array | undefined; readonly url: string },
): ArchiveIdentity {
  try {
    const { checksum, ...body } = recordOf(JSON.parse(new TextDecoder().decode(bytes)));
    if (body.format !== FORMAT) throw new TypeError('it does not describe a Ledgerline archive');
    if (checksum !== sha256(JSON.stringify(body))) throw new TypeError('it does not match its checksum');
    const version = integerAt(body, 'version');
    if (version !== VERSION && version !== DRILL_VERSION)
      throw objectTooNew(url, `it has format ${version}, this version supports up to ${DRILL_VERSION}`);
    checkKey(body, { key, url });
    return identityOf(body);
  } catch (error) {
    if (error instanceof ArchiveError) throw error;
    // The message of a `SyntaxError` quotes the content, which may be anything.
    throw objectDamaged(url, error instanceof SyntaxError ? 'it is not valid JSON' : messageOf(error), error);
  }
}

function checkKey({ mac, ...body }: Json, { key, url }: { readonly key: Uint8Array | undefined; readonly url: string }): void {
  if (body.encryption === null) {
    if (key === undefined) return;
    const next = 'Remove the key file from the settings to use or restore this archive. An encrypted archive needs a new location.';
    throw new ArchiveError('KEY', { what: `a key was given, but ${url} describes an unencrypted archive`, next });
  }
  const encryption = recordOf(body.encryption);
  if (encryption.cipher !== CIPHER) throw objectTooNew(url, `this version supports only the cipher ${CIPHER}`);
  const next = 'Specify the key file with which the archive was created.';
  if (key === undefined) throw new ArchiveError('KEY', { what: `${url} describes an encrypted archive, but no key was given`, next });
  const salt = fromHex(stringAt(encryption, 'salt', HEX_64));
  if (!timingSafeEqual(fromHex(stringAt(encryption, 'keyCheck', HEX_64)), deriveKey(key, { salt, purpose: 'key check' })))
    throw new ArchiveError('KEY', { what: `${url} describes an archive that is encrypted with another key`, next });
  if (!timingSafeEqual(fromHex(stringAt({ mac }, 'mac', HEX_64)), macOf(body, { key, salt })))
    throw new TypeError('it fails authentication, so it was altered');
}

function macOf(body: Json, { key, salt }: { readonly key: Uint8Array; readonly salt: Uint8Array }): Uint8Array {
  return createHmac('sha256', deriveKey(key, { salt, purpose: 'identity' }))
    .update(JSON.stringify(body), 'utf8')
    .digest();
}

function identityOf(body: Json): ArchiveIdentity {
  const partitions = integerAt(body, 'partitions');
  if (partitions < 1 || partitions > PARTITIONS_MAX) throw new TypeError('partitions is invalid');
  const earlier = listOf(body.earlier).map((value) => {
    const record = recordOf(value);
    const through = listOf(record.through).map(logBaseOf);
    const restoredOffsets = integersAt(record, 'restoredOffsets');
    if (through.length !== partitions || restoredOffsets.length !== partitions)
      throw new TypeError('an earlier archive has another number of partitions');
    return { url: stringAt(record, 'url', /^./), cluster: stringAt(record, 'cluster', HEX_64), through, restoredOffsets };
  });
  return {
    cluster: stringAt(body, 'cluster', HEX_64),
    partitions,
    limits: limitsOf(body.limits),
    earlier,
    ...ancestryField(ancestryIn(body, partitions)),
    ...(body.ownArchive !== undefined && { ownArchive: stringAt(body, 'ownArchive', /^./) }),
    ...restoreKindOf({ wasPaused: body.paused === true, isDrill: body.version === DRILL_VERSION }),
  };
}
