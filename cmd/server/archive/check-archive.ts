// Checks the `archive` section against the key file and the data directory, for `serve --check-config`. It makes no
// request, and creates nothing.
import { readKeyFile } from '../../../log/archive/archive.ts';
import { ArchiveError } from '../../../log/archive/archive-types.ts';
import type { ArchiveSource } from '../../../log/identity/archive-source-file.ts';
import { CommandError, EXIT } from '../../shared/exit.ts';
import type { ArchiveConfig } from './archive-config.ts';
import { checkNotEarlier } from './archive-connections.ts';

/** Throws a `CommandError` for a problem with which the node would serve, but not archive. */
export async function checkArchive(config: ArchiveConfig, source: ArchiveSource | undefined): Promise<void> {
  let keySetting = 'archive.keyFile';
  try {
    checkNotEarlier(config, source);
    if (config.keyFile !== undefined) await readKeyFile(config.keyFile);
    keySetting = 'archive.formerKeyFiles';
    for (const file of config.formerKeyFiles ?? []) await readKeyFile(file);
  } catch (cause) {
    if (!(cause instanceof ArchiveError)) throw cause;
    const key = cause.code === 'KEY' ? keySetting : 'archive.url';
    throw new CommandError(`${key}: ${cause.message}`, { exit: EXIT.usage, code: 'CONFIG', hint: cause.next, cause });
  }
}
