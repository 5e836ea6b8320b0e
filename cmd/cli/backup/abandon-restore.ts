// `ledgerline backup abandon-restore`: lets a replaced cluster serve again, and marks its restore as replaced instead.
import { rm } from 'node:fs/promises';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { NO_ARCHIVE } from '../../../log/archive/notices.ts';
import { unless } from '../../../log/format/errors.ts';
import { clusterIdOf, readGenesis } from '../../../log/identity/genesis-file.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { listOf, openRecord, type RecordStore, urlsOf } from '../../server/bootstrap-record.ts';
import { FENCING_PAGE, markFileOf } from '../../server/replacement-guard.ts';
import { loadConfig } from '../../server/server-config.ts';
import { type CommandError, EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { asCommandError } from '../common/log-errors.ts';
import type { ABANDON_RESTORE } from './backup-commands.ts';
import { type ArchiveContext, descendsFrom, isAhead, tryToMark, withNotices } from './replacement.ts';

interface Abandonment extends ArchiveContext {
  readonly cluster: string;
  /** Throws, or only warns with --force. */
  readonly refuse: (problem: string) => undefined;
}

export async function runAbandonRestore(args: ArgumentsOf<typeof ABANDON_RESTORE>, context: Context): Promise<ExitCode> {
  const { env } = context;
  const render = rendererOf({}, context);
  const config = await loadConfig(args.config, env);
  const genesis = await asCommandError(() => unless('ENOENT', readGenesis(readOnlyDisk(), config.node.data)));
  if (genesis === undefined) throw usageError(`${config.node.data} belongs to no cluster`, 'use a node that has its old data');
  const cluster = clusterIdOf(genesis);
  const refuse = (problem: string): undefined => {
    if (!args.force) throw refusalOf(problem);
    render.note(`WARNING: ${problem}`);
  };
  const abandonment = { config, context, render, cluster, refuse };
  const store = env.LEDGERLINE_BOOTSTRAP_RECORD ? await openRecord(env.LEDGERLINE_BOOTSTRAP_RECORD, env) : undefined;
  const recorded = store && (await recordedSuccessor(store, cluster));
  const own = config.archive?.settings.url;
  const noticed = own === undefined ? undefined : await noticedSuccessor(own, abandonment);
  const started: string[] = [];
  for (const url of new Set([recorded, noticed])) if (url !== undefined && (await checkUnused(url, abandonment))) started.push(url);

  // The restored cluster is stopped first, so that an interruption never leaves both free to serve.
  for (const url of started) await tryToMark(url, () => ({ replacedBy: own ?? NO_ARCHIVE }), abandonment);
  await store?.update((record) => {
    if (record === undefined || !listOf(record.ancestors).includes(cluster)) return undefined;
    const ancestors = new Set([...listOf(record.ancestors), record.cluster ?? cluster]);
    ancestors.delete(cluster);
    return { ...record, ancestors: [...ancestors].join(' ') };
  });
  if (own !== undefined && noticed !== undefined) await clearNotice(own, noticed, abandonment);
  await rm(markFileOf(config.node.data), { force: true });
  render.note(`cluster ${cluster} is not replaced. Its nodes resume within 10 s; restart this one if it does not`);
  return EXIT.ok;
}

/** The archive of a restored cluster that has run on this machine. */
async function recordedSuccessor(store: RecordStore, cluster: string): Promise<string | undefined> {
  const successor = await store.successorOf(cluster);
  if (successor === undefined) return undefined;
  if (store.kind === 'configmap')
    throw usageError(`${successor} still records the restore`, `uninstall that release, and delete its record: ${FENCING_PAGE}`);
  const record = await store.read();
  return (record?.cluster ?? cluster) === cluster ? undefined : (urlsOf(record?.archives)[0] ?? NO_ARCHIVE);
}

async function noticedSuccessor(url: string, abandonment: Abandonment): Promise<string | undefined> {
  const found = await withNotices(url, { ...abandonment, isReadOnly: true }, async (notices) => ({
    ...(await notices.read()),
    cluster: notices.archive.identity.cluster,
  })).catch((error: unknown) =>
    abandonment.refuse(
      `cannot read ${url}, whose mark stops the nodes when it returns, until you repeat this command: ${messageOf(error)}`,
    ),
  );
  if (found === undefined || found.cluster === abandonment.cluster) return found?.replacedBy;
  throw usageError(`${url} and ${abandonment.config.node.data} belong to different clusters`, 'use the old data and the old archive.url');
}

/** Refuses a restore that may have taken a payment. Returns whether it has created its archive. */
async function checkUnused(url: string, abandonment: Abandonment): Promise<boolean> {
  const { cluster, config, refuse } = abandonment;
  if (url === NO_ARCHIVE) return refuse('the restored cluster has no archive, so it may have new transactions') ?? false;
  const found = await withNotices(url, { ...abandonment, isReadOnly: true }, async (notices) => {
    const { archive } = notices;
    const { movedTo, replacedBy } = (await notices.read()) ?? {};
    const restored = archive.identity.earlier.find((link) => link.cluster === cluster)?.restoredOffsets ?? [];
    const isAbandoned = replacedBy === (config.archive?.settings.url ?? NO_ARCHIVE);
    const isUsed = !isAbandoned && ((movedTo ?? replacedBy) !== undefined || (await isAhead(archive, restored)));
    return { isUsed, isRestore: archive.identity.cluster !== cluster && descendsFrom(archive, cluster) };
  }).then(
    (result) => result ?? refuse(`${url} holds no archive, so nothing shows whether the restored cluster has new transactions`),
    (error: unknown) => refuse(`cannot read ${url}, which may have new transactions: ${messageOf(error)}`),
  );
  if (found?.isUsed) refuse(`the restored ledger in ${url} may have transactions that this cluster lacks`);
  return found?.isRestore === true;
}

/** Leaves the mark of a restore that began after the checks. */
async function clearNotice(url: string, successor: string, abandonment: Abandonment): Promise<void> {
  await withNotices(url, { ...abandonment, isReadOnly: false }, (notices) =>
    notices.update(({ replacedBy = successor }) => {
      if (replacedBy !== successor) throw new Error(`another restore has begun in ${replacedBy}`);
      return { replacedBy: undefined };
    }),
  ).catch((error: unknown) => {
    throw usageError(`cannot remove the mark from ${url}: ${messageOf(error)}`, 'correct the cause, and repeat the command');
  });
}

function refusalOf(problem: string): CommandError {
  return usageError(problem, 'keep the restored cluster. To discard its transactions, add --force');
}
