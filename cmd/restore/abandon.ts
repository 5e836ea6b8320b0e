// Abandons a restore: lets the replaced cluster serve again, and marks the restored one as replaced instead.
import { rm } from 'node:fs/promises';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { type Archive, NO_ARCHIVE } from '../../log/archive/archive-types.ts';
import { unless } from '../../log/format/errors.ts';
import { clusterIdOf, readGenesis } from '../../log/identity/genesis-file.ts';
import { readOnlyDisk } from '../../log/inspect/read-only-disk.ts';
import type { RecordStore } from '../server/bootstrap-record.ts';
import { abandonRestore } from '../server/record-state.ts';
import { ABANDON_PAGE, markFileOf, rememberedMarks } from '../server/replacement-guard.ts';
import type { ServerConfig } from '../server/server-config.ts';
import { CommandError, usageError } from '../shared/exit.ts';
import { asCommandError } from '../shared/log-errors.ts';
import type { WorkContext } from '../shared/progress.ts';
import { ancestorsOf, ownUrlOf, tryToMark, waitUntilStopped, warnNotFenced } from './fence.ts';
import { locatedAccess, type NoticeContext, withNotices } from './notice-access.ts';
import { hasOwnWrites } from './restored-writes.ts';
import { type ArchiveOptions, accessOf, checkOneProvider, parseUrl } from './source/archive-access.ts';

interface Abandonment extends NoticeContext {
  readonly cluster: string;
  /** Throws, or only warns with --force. */
  readonly refuse: (problem: string, hint?: string) => undefined;
}

/** A restore that has replaced the cluster. */
interface Successor extends Abandonment {
  readonly url: string;
}

interface UnusedRestore {
  readonly needsFence?: boolean;
  readonly isMarked?: boolean;
  /** The archives of the old cluster that it links to. */
  readonly sources?: readonly string[];
}

const BOTH_FENCED = 'both clusters are fenced; to keep the restored one, run this command with the configuration of one of its nodes';
const CHECK_ACCESS = 'make the archive of the restored cluster available, with --key-file or the --s3 flags if needed';
const NEVER_STARTED = 'keep the restored cluster, or delete its data directories';

interface AbandonRequest {
  /** That of a node of the old cluster. */
  readonly config: ServerConfig;
  readonly options: ArchiveOptions;
  /** Continues even if the restored cluster may have new transactions. */
  readonly force: boolean;
  readonly store: RecordStore | undefined;
}

/** Throws a usage error, before any change, if the restored cluster may have transactions of its own. */
export async function abandon({ config, options, force, store }: AbandonRequest, context: WorkContext): Promise<void> {
  const { note } = context;
  const genesis = await asCommandError(() => unless('ENOENT', readGenesis(readOnlyDisk(), config.node.data)));
  if (genesis === undefined) throw usageError(`${config.node.data} belongs to no cluster`, 'use a node that has its old data');
  const cluster = clusterIdOf(genesis);
  const refuse = (problem: string, hint = 'keep the restored cluster'): undefined => {
    if (!force) throw usageError(problem, `${hint}. To discard its transactions, add --force`);
    note(`WARNING: ${problem}`);
  };
  const abandonment = { ...context, config, cluster, refuse };
  const recorded = store && (await recordedSuccessor(store, cluster));
  const { marks, lost } = await findMarks(abandonment);
  const restores = new Set([recorded, ...marks.values()].filter((found) => found !== undefined));
  if (lost.length > 0)
    refuse(`this node has seen a mark in ${lost.join(' and ')}, whose restore may have new transactions`, 'make that archive available');
  checkOneProvider(
    [...restores].filter((url) => url !== NO_ARCHIVE),
    options,
  );
  const started: Successor[] = [];
  for (const url of restores) {
    const access =
      url === NO_ARCHIVE ? undefined : await locatedAccess(accessOf(parseUrl(url), options, config.archive, config.history), abandonment);
    const successor = { ...abandonment, url, access };
    const { needsFence, isMarked, sources = [] } = await checkUnused(successor);
    if (needsFence) started.push(successor);
    else if (isMarked === false) warnNotFenced(`${url} holds no restore of this cluster`, successor);
    // An archive does not name its copies, but the restore names the one that it has read.
    for (const source of sources) if (!marks.has(source)) marks.set(source, url);
  }

  // The restored cluster is stopped first, so that an interruption never leaves both free to serve.
  for (const successor of started) await fence(successor);
  // The configured archive and the record are last, so that a repeated command still finds the restore.
  for (const [url, replacedBy] of [...marks].reverse()) if (replacedBy !== undefined) await clearMark({ url, replacedBy }, abandonment);
  await store?.update((record) => (record?.ancestors.includes(cluster) ? abandonRestore(record, cluster) : undefined));
  await rm(markFileOf(config.node.data), { force: true });
  note(`cluster ${cluster} is not replaced. Start its nodes; those that are waiting resume within 10 s`);
}

/** The archive of a restored cluster that has run on this machine. */
async function recordedSuccessor(store: RecordStore, cluster: string): Promise<string | undefined> {
  const successor = await store.successorOf(cluster);
  if (successor === undefined) return undefined;
  if (store.kind === 'configmap')
    throw usageError(`${successor} still records the restore`, `uninstall that release, and delete its record: ${ABANDON_PAGE}`);
  const record = await store.read();
  return (record?.cluster ?? cluster) === cluster ? undefined : (record?.archives[0] ?? NO_ARCHIVE);
}

/**
 * For the configured archive, its original, and the cluster's former and later ones, the restore that each names.
 * `lost` has the unavailable archives in which the node has seen a mark.
 */
async function findMarks(abandonment: Abandonment): Promise<{ marks: Map<string, string | undefined>; lost: string[] }> {
  const { cluster, config, signal, refuse } = abandonment;
  const own = ownUrlOf(abandonment);
  const marks = new Map<string, string | undefined>();
  // The other names are those of bootstrap records.
  const lost = new Set((await rememberedMarks(config.node.data)).filter((name) => name.includes('://')));
  const urls = new Set<string | undefined>([own, ...lost]);
  for (const url of urls) {
    if (url === undefined || url === NO_ARCHIVE) continue;
    const found = await withNotices(url, { ...abandonment, isReadOnly: true }, async (notices) => ({
      ...(await notices.read()),
      archive: notices.archive,
    })).catch((error: unknown) => {
      signal.throwIfAborted();
      if (url !== own) return warnMarkStays(url, error, abandonment);
      return refuse(`cannot read ${url}, whose mark stops the nodes when it returns, until you repeat this command: ${messageOf(error)}`);
    });
    const isOfCluster = found?.archive.identity.cluster === cluster;
    if (isOfCluster) lost.delete(url);
    marks.set(url, isOfCluster ? found.replacedBy : undefined);
    if (isOfCluster)
      for (const other of [found.archive.identity.ownArchive, found.movedTo, ...linksTo(cluster, found.archive)]) urls.add(other);
    else if (found !== undefined && url === own)
      throw usageError(`${url} and ${config.node.data} belong to different clusters`, 'use the old data and the old archive.url');
  }
  return { marks, lost: [...lost] };
}

function linksTo(cluster: string, { identity }: Archive): string[] {
  return identity.earlier.filter((link) => link.cluster === cluster).map(({ url }) => url);
}

/** A running cluster can take a payment until it reads the mark, so it is checked again after the wait. */
async function fence(successor: Successor): Promise<void> {
  const { url, refuse } = successor;
  const failure = await tryToMark(url, () => ({ replacedBy: ownUrlOf(successor) }), successor);
  if (failure !== undefined) return warnNotFenced(failure, successor);
  await waitUntilStopped([url], successor);
  if (!(await checkUnused(successor)).isMarked) refuse(`${url} no longer shows the mark of this command`);
}

/** Refuses a restore that may have taken a payment. */
async function checkUnused(successor: Successor): Promise<UnusedRestore> {
  const { url, cluster, refuse } = successor;
  if (url === NO_ARCHIVE) return refuse('the restored cluster has no archive, so it may have new transactions') ?? {};
  const found = await withNotices(url, { ...successor, isReadOnly: true }, async (notices) => {
    const { movedTo, replacedBy } = (await notices.read()) ?? {};
    const isRestore = notices.archive.identity.cluster !== cluster && ancestorsOf(notices.archive).includes(cluster);
    const isMarked = replacedBy === ownUrlOf(successor);
    // This cluster has replaced that one. In a restore, the mark proves nothing: its writer may have refused later.
    if (isMarked && !isRestore) return { isMarked, isUsed: false };
    const hasContinued = movedTo !== undefined || (replacedBy !== undefined && !isMarked);
    const isUsed = hasContinued || (await hasOwnWrites(notices.archive, cluster).catch(() => true));
    return { isMarked, isUsed, needsFence: isRestore, sources: linksTo(cluster, notices.archive) };
  }).then(
    (result) =>
      result ?? refuse(`${url} holds no archive, so nothing shows whether the restored cluster has new transactions`, NEVER_STARTED),
    (error: unknown) => refuse(`cannot read ${url}, which may have new transactions: ${messageOf(error)}`, CHECK_ACCESS),
  );
  if (found?.isUsed)
    refuse(`the restored ledger in ${url} may have transactions that this cluster lacks`, found.isMarked ? BOTH_FENCED : undefined);
  return found ?? {};
}

/** Leaves the mark of a restore that was not checked. Only the configured archive must be writable. */
async function clearMark(mark: { readonly url: string; readonly replacedBy: string }, abandonment: Abandonment): Promise<void> {
  const { url } = mark;
  const isConfigured = url === ownUrlOf(abandonment);
  await withNotices(url, { ...abandonment, isReadOnly: false }, async (notices) => {
    if (notices.archive.identity.cluster !== abandonment.cluster) return;
    await notices.update(({ replacedBy = mark.replacedBy }) => {
      if (replacedBy === mark.replacedBy) return { replacedBy: undefined };
      if (isConfigured) throw new Error(`another restore has begun in ${replacedBy}`);
      return abandonment.refuse(`${url} names another restore, in ${replacedBy}`, 'keep that cluster') ?? {};
    });
  }).catch((error: unknown) => {
    abandonment.signal.throwIfAborted();
    if (error instanceof CommandError) throw error;
    if (!isConfigured) return warnMarkStays(url, error, abandonment);
    throw usageError(`cannot remove the mark from ${url}: ${messageOf(error)}`, 'correct the cause, and repeat the command');
  });
}

function warnMarkStays(url: string, error: unknown, { note }: Abandonment): undefined {
  note(`WARNING: ${url} may keep a mark, which stops any node that reads it: ${messageOf(error)}`);
}
