// The steps of `ledgerline restore --replace` before it writes any data: it validates everything, and then fences.
import { constants, existsSync } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { findOccupant } from '../../../log/archive/archive.ts';
import { NO_ARCHIVE } from '../../../log/archive/notices.ts';
import { checkStoreWrites, parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import type { ArchiveConfig } from '../../server/archive/archive-config.ts';
import { checkArchive } from '../../server/archive/check-archive.ts';
import { loadConfig } from '../../server/server-config.ts';
import { usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { accessOf, isConfigured, parseUrl, withStore } from './archive-access.ts';
import type { RestoreArguments } from './backup-commands.ts';
import type { OutputContext } from './backup-open.ts';
import { type ArchiveContext, type Fence, planReplacement } from './replacement.ts';
import { type CheckedSource, describeSource } from './replacement-source.ts';
import { checkCanHold } from './restore-target.ts';

const USE_NEW_URL = 'nothing was marked; set archive.url to a new, empty location, the same on all nodes';

export async function fenceSource(args: RestoreArguments, { context, render }: OutputContext): Promise<Fence> {
  const discard = (args.discard ?? []).map((url) => (url === NO_ARCHIVE ? url : parseUrl(url).url));
  const output = { context, render, config: await loadConfig(args.config, context.env) };
  const source = await describeSource(args.dir, args, output);
  await checkNewArchive(source, output);
  const replacement = await planReplacement(
    {
      ...source,
      url: source.link,
      hasTarget: (args.to ?? []).length > 0 || args.until !== undefined,
      records: [],
      discard,
      howToDiscard: (urls) => `add ${shellLine(urls.flatMap((url) => ['--discard', url]))}`,
    },
    output,
  );
  await checkCanHold(output.config, source.history);
  return replacement.mark();
}

/** The new cluster bootstraps only when all its nodes are restored, so the last one also finds the location empty. */
export async function checkNewArchive(
  { link, otherUrls = [], earlier }: CheckedSource,
  { config: { archive }, context, render }: ArchiveContext,
): Promise<void> {
  if (archive === undefined) return;
  const { url } = archive.settings;
  if ([link, ...otherUrls, ...earlier].some((old) => old !== undefined && isConfigured(old, archive)))
    throw usageError(`archive.url is ${url}, an archive of the old cluster`, USE_NEW_URL);
  await checkArchive(archive, undefined);
  await checkWritable(archive, context.env).catch((error: unknown) => {
    throw usageError(`archive.url is not writable: ${messageOf(error)}`, `nothing was marked; create ${url}, or correct the access to it`);
  });
  const location = parseArchiveUrl(url);
  if (location.kind === 'file' && !existsSync(location.path)) return;
  const occupant = await withStore(accessOf(location, {}, archive), { ...context, render, isReadOnly: true }, (store) =>
    findOccupant(store),
  );
  if (occupant !== undefined) throw usageError(`archive.url is in use: ${url} holds ${occupant}`, USE_NEW_URL);
}

/** Creates no directory, which would belong to the user of this command instead of the node's. */
async function checkWritable({ settings, mustExist }: ArchiveConfig, env: NodeJS.ProcessEnv): Promise<void> {
  const location = parseArchiveUrl(settings.url);
  if (location.kind !== 'file') return checkStoreWrites(settings, env);
  let { path } = location;
  while (!mustExist && !existsSync(path)) path = dirname(path);
  await access(`${path}/`, constants.W_OK | constants.X_OK);
}
