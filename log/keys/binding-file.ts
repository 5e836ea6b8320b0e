// The file that binds one partition's keys to their history (log/FORMAT.md). It is separate from the manifest, which
// earlier versions must still read. Losing it is safe: the keys are then compared with the log.
import type { Binding } from '../../consensus/ports/binding.ts';
import { readSmallFile, removeIfExists, writeSmallFile } from '../disk/small-file.ts';
import { BINDING_BYTES, decodeBinding, encodeBinding } from '../format/binding-codec.ts';
import { checksum, viewOf } from '../format/bytes.ts';
import { hasCode } from '../format/errors.ts';
import { bindingName, isDiskFull, type RunFiles } from './run-directory.ts';

const FILE_BYTES = BINDING_BYTES + 4;

/** Replaces the binding, or deletes it. If the disk is full, the previous binding stays. */
export async function writeBinding({ disk, path }: RunFiles, partition: number, binding: Binding | undefined): Promise<void> {
  const name = bindingName(partition);
  if (binding === undefined) {
    await removeIfExists(disk, `${path}/${name}`);
    return disk.syncDirectory(path);
  }
  const bytes = new Uint8Array(FILE_BYTES);
  bytes.set(encodeBinding(binding));
  viewOf(bytes).setUint32(BINDING_BYTES, checksum(bytes.subarray(0, BINDING_BYTES)), true);
  try {
    await writeSmallFile(disk, { directory: path, name }, bytes);
  } catch (error) {
    if (!isDiskFull(error)) throw error;
  }
}

/** Returns `undefined` if the file is missing, corrupt or unreadable. */
export async function readBinding({ disk, path }: RunFiles, partition: number): Promise<Binding | undefined> {
  try {
    const bytes = await readSmallFile(disk, `${path}/${bindingName(partition)}`, FILE_BYTES);
    if (bytes.length !== FILE_BYTES) return undefined;
    return viewOf(bytes).getUint32(BINDING_BYTES, true) === checksum(bytes.subarray(0, BINDING_BYTES)) ? decodeBinding(bytes) : undefined;
  } catch (error) {
    if (hasCode(error, 'ENOENT') || hasCode(error, 'EIO')) return undefined;
    throw error;
  }
}
