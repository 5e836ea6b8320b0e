// The file that records the cluster format of a data directory. A directory without it has format 1. The file has the
// same name and outer JSON fields as a backup manifest, because that is the only file for which tools before 0.2.0
// report an unknown version instead of corruption. See docs/internals/rollout.md.
import { createHash } from 'node:crypto';
import { type ClusterFormat, isClusterFormat, NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { Disk } from '../../consensus/ports/disk.ts';
import { readSmallFile, removeIfExists, TEMPORARY_SUFFIX, writeSmallFile } from '../disk/small-file.ts';
import { LogError, unknownVersion } from '../format/errors.ts';

export const FORMAT_FILE = 'manifest.json';
/** The value of the key `format`, which distinguishes this file from the manifest of a backup. */
export const DATA_DIRECTORY_FORMAT = 'ledgerline data directory';
/** The next step if the file is damaged. */
export const COPY_FORMAT_FILE = 'Replace it with a copy from another node of the cluster: the file is identical on every node.';
const BYTES_MAX = 4096;

/** Replaces the file atomically. Durable when it resolves. */
export async function writeFormatFile(disk: Disk, directory: string, version: ClusterFormat): Promise<void> {
  const body = { format: DATA_DIRECTORY_FORMAT, version };
  await removeIfExists(disk, `${directory}/${FORMAT_FILE}${TEMPORARY_SUFFIX}`);
  await writeSmallFile(disk, { directory, name: FORMAT_FILE }, Buffer.from(`${JSON.stringify({ ...body, checksum: checksumOf(body) })}\n`));
}

/** Reads the cluster format of a directory whose files are `names`. Throws `CORRUPT`, `VERSION`. */
export async function readFormat(disk: Disk, directory: string, names: ReadonlySet<string>): Promise<ClusterFormat> {
  if (!names.has(FORMAT_FILE)) return 1;
  const file = `${directory}/${FORMAT_FILE}`;
  const { checksum, ...body } = parseObject(await readSmallFile(disk, file, BYTES_MAX));
  if (checksum !== checksumOf(body) || body.format !== DATA_DIRECTORY_FORMAT) {
    throw new LogError('CORRUPT', { what: 'the manifest of the data directory is damaged', next: COPY_FORMAT_FILE, location: { file } });
  }
  if (!isClusterFormat(body.version)) {
    throw unknownVersion(
      `the data directory has format ${JSON.stringify(body.version)}, this version supports up to ${NEWEST_CLUSTER_FORMAT}`,
      { file },
    );
  }
  return body.version;
}

/** Returns an empty object if the bytes are not a JSON object. */
function parseObject(bytes: Uint8Array): Record<string, unknown> {
  try {
    return { ...JSON.parse(Buffer.from(bytes).toString('utf8')) };
  } catch {
    return {};
  }
}

function checksumOf(body: object): string {
  return createHash('sha256').update(JSON.stringify(body), 'utf8').digest('hex');
}
