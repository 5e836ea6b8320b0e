// Runs one node. This is the composition root, which chooses the implementation of each consensus/ports interface.

import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { deltasOf } from '#protocol';
import { FreeSpace } from '../../consensus/node/background/free-space.ts';
import { UpgradeFinalizer } from '../../consensus/node/membership/upgrade-finalizer.ts';
import { Node, type NodeOptions } from '../../consensus/node/node.ts';
import type { StateStore } from '../../consensus/ports/state-store.ts';
import { ELECTION_TICKS, MEMBERS_MAX, TICK_MS } from '../../consensus/vocabulary/limits.ts';
import type { Genesis } from '../../consensus/vocabulary/types.ts';
import { within } from '../../consensus/waits/within.ts';
import { type DataDirectory, openDataDirectory } from '../../log/data-directory.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { chainDigest } from '../../log/format/chain-digest.ts';
import type { NodeKeyIndex } from '../../log/keys/node-key-index.ts';
import { STATE_DIRECTORY } from '../../log/level/directories.ts';
import { openLevelStateStore } from '../../log/level/level-state-store.ts';
import { TcpAddressProber } from '../../rpc/address-probe.ts';
import { ClientServer } from '../../rpc/clients/client-server.ts';
import { PortLimit } from '../../rpc/connection-limit.ts';
import type { RpcEvent } from '../../rpc/events.ts';
import { escapedText } from '../../rpc/formats/printable.ts';
import { FormingDriver, FormingError } from '../../rpc/peers/forming-driver.ts';
import { PeerServer } from '../../rpc/peers/peer-server.ts';
import { resumeKeyIdOf } from '../../rpc/protocol/envelope.ts';
import { VERSION } from '../../rpc/version.ts';
import { AUDIT_CLOSE_MS, AuditLog } from '../shared/audit/audit-log.ts';
import { descriptorBudget } from '../shared/descriptor-budget.ts';
import { CommandError, describeError, EXIT, type ExitCode } from '../shared/exit.ts';
import { watchExit } from '../shared/exit-watchdog.ts';
import { tuneGc } from '../shared/gc-tuning.ts';
import { outputPathOf } from '../shared/output-paths.ts';
import { parentGone } from '../shared/parent-gone.ts';
import { shareLookups } from '../shared/shared-lookups.ts';
import { LOG_READS_MAX } from '../shared/thread-pool.ts';
import type { NodeArchive, NodeArchiveOptions } from './archive/node-archive.ts';
import { tuneCompiler } from './compiler-tuning.ts';
import { checkUsableDirectory, openKeyIndex } from './directory-guard.ts';
import { FileSystemSpace } from './free-bytes.ts';
import { retentionOf, watchAccountHistory } from './history-warning.ts';
import type { Log } from './log-lines.ts';
import { fitToMemory, memoryLimitOf } from './memory-limit.ts';
import type { NodeMetrics } from './metrics/node-metrics.ts';
import { newIncarnation, reassignTo, wipeIfReassigned } from './next-identity.ts';
import { NodeAncestry } from './node-ancestry.ts';
import { NodeFormat } from './node-format.ts';
import { logEvent, logNodeEvent, openLog } from './node-logger.ts';
import { NodeTimers } from './node-timers.ts';
import { PartitionFiles } from './partition-files.ts';
import { newNodeIdFor, otherPods, type PodIdentity } from './pod-identity.ts';
import { confirmRemoved, startPodReconciler } from './pod-reconciler.ts';
import { leaveIfScaledDown } from './pod-scale-down.ts';
import { PreservedLogWatch } from './preserved-log-watch.ts';
import { checkChangedMembers, clusterEntryOf } from './serve-cluster.ts';
import { rolledBack, serveError, supervisedError } from './serve-errors.ts';
import { NodeGuards } from './serve-guards.ts';
import { Peers } from './serve-peers.ts';
import { listenToSignals } from './serve-signals.ts';
import { connectTls, type NodeTls, openTls, plaintextRefusal } from './serve-tls.ts';
import { loadConfig, resolvePodNodeId, type ServerConfig } from './server-config.ts';
import { StopDeadline } from './stop-deadline.ts';
import { reportSmallThreadPool } from './thread-check.ts';
import { TraceFile } from './trace-file.ts';
import type { NodeTracing } from './tracing/node-tracing.ts';
import { tracingSettings } from './tracing/tracing-settings.ts';

/**
 * The shutdown timeout for flushing the state store and the key index, which can block on a full disk. They are then
 * closed anyway, and recover the missing writes from the log.
 */
const NODE_CLOSE_MS = 2_000;
/** The timeout for exporting the remaining spans. */
const TRACING_CLOSE_MS = 1_000;
/** The interval for polling whether the other members have raised their format. */
const FINALIZE_POLL_MS = 50;

export interface ServeArguments {
  readonly config: string;
  /** Exit when the parent process does. */
  readonly exitWithParent: boolean;
  /** Use exit statuses that indicate whether a restart can help. */
  readonly supervised?: boolean | undefined;
  /** The file to which the steps of the Raft core are traced, if any. */
  readonly trace?: string | undefined;
}

/** Runs a node until `context.signal` aborts or the node fails. */
export async function runNode(
  args: ServeArguments,
  context: { readonly env: NodeJS.ProcessEnv; readonly signal: AbortSignal },
): Promise<ExitCode> {
  tuneGc(memoryLimitOf('self'));
  tuneCompiler();
  shareLookups();
  const startWatchdog = watchExit();
  const loaded = await loadConfig(args.config, context.env);
  const refusal = plaintextRefusal(loaded, context.env);
  if (refusal !== undefined) throw refusal;
  const wasReassigned = loaded.pod !== undefined && (await wipeIfReassigned(loaded.node.data));
  const config = await resolvePodNodeId(loaded);
  const nodeLog = await openLog(config);
  const audit = new AuditLog({ path: config.audit.file, node: config.node.id, log: nodeLog.log });
  const log: Log = (event, fields, message) => {
    audit.handleEvent(event, fields);
    nodeLog.log(event, fields, message);
  };
  for (const notice of config.notices ?? []) log('setting-ignored', { error: notice });
  if (wasReassigned) log('place-taken', { place: loaded.node.id });
  const signal = args.exitWithParent ? AbortSignal.any([context.signal, parentGone()]) : context.signal;
  // Standard error may be the same hung file as the log, and a write to it would block.
  const flushLog = (): void => {
    if (!nodeLog.flush()) startWatchdog();
  };
  const exitNow = exitNowWith({ log, flushLog }, args);
  let auditClosed: Promise<void> | undefined;
  const closeAudit = (): Promise<void> => (auditClosed ??= within(() => audit.close(), { timeoutMs: AUDIT_CLOSE_MS }));
  let failure: unknown;
  const deadline = new StopDeadline(signal, () => {
    log('stop-timed-out');
    void closeAudit().then(() => (failure === undefined ? process.exit(EXIT.ok) : exitNow(failure)));
  });
  process.on('uncaughtException', exitNow);
  process.on('unhandledRejection', exitNow);
  const opened: Closer[] = [listenToSignals(nodeLog, { config, env: context.env, reopen: () => audit.reopen() }), closeAudit];
  try {
    const trace = openTrace(args.trace === undefined ? undefined : outputPathOf(args.trace, config.node.data), log, opened);
    const metrics = await openMetrics(config);
    const tracing = await openTracing(config, { log, opened, env: context.env });
    await serve(config, { log, signal, env: context.env, opened, exitNow, deadline, trace, audit, metrics, tracing });
    return EXIT.ok;
  } catch (error) {
    failure = error;
    const mapped = serveError(error);
    const { code, message } = describeError(mapped);
    log('failed', { code, error: mapped instanceof CommandError ? undefined : stackOf(error) }, message);
    throw mapped;
  } finally {
    deadline.restart();
    for (const close of opened.reverse()) await close();
    log('stopped');
    flushLog();
  }
}

/** Closes a resource. Resources are closed in the reverse order of opening. */
type Closer = () => Promise<void> | void;

interface ServeContext {
  readonly log: Log;
  readonly signal: AbortSignal;
  readonly env: NodeJS.ProcessEnv;
  readonly opened: Closer[];
  readonly exitNow: (error: unknown) => never;
  readonly deadline: StopDeadline;
  readonly trace: NodeOptions['trace'];
  readonly audit: AuditLog;
  readonly metrics: NodeMetrics | undefined;
  readonly tracing: NodeTracing | undefined;
}

/** The metrics code is loaded only if the configuration enables it. */
async function openMetrics({ node, metrics }: ServerConfig): Promise<NodeMetrics | undefined> {
  if (metrics.listen === undefined) return undefined;
  const { NodeMetrics } = await import('./metrics/node-metrics.ts');
  return new NodeMetrics(node.id);
}

async function openTracing(
  { node, tracing }: ServerConfig,
  { log, opened, env }: Pick<ServeContext, 'log' | 'opened' | 'env'>,
): Promise<NodeTracing | undefined> {
  const { target, warnings } = tracingSettings(tracing.endpoint, env);
  if (warnings.length > 0) log('tracing-setting-ignored', { error: warnings.join('; ') });
  if (target === undefined) return undefined;
  const { NodeTracing } = await import('./tracing/node-tracing.ts');
  const open = new NodeTracing({
    node: node.id,
    ...target,
    failed: (error) => log('tracing-failed', { error }),
    recovered: () => log('tracing-recovered'),
  });
  opened.push(() => within(() => open.close(), { timeoutMs: TRACING_CLOSE_MS }));
  return open;
}

function openTrace(path: string | undefined, log: Log, opened: Closer[]): NodeOptions['trace'] {
  if (path === undefined) return undefined;
  const onFailure = (error: unknown) => log('trace-failed', { path, error: String(error) });
  const file = new TraceFile({ path, onFailure });
  opened.push(() => file.close());
  // Each start of the process needs a higher run number in the trace, even if the clock was set back.
  return { run: Math.max(Date.now(), file.lastRun + 1), write: (records) => file.write(records) };
}

/** Runs until the signal is aborted. The caller closes everything in `opened`. */
async function serve(config: ServerConfig, context: ServeContext): Promise<void> {
  const { log, signal, opened, audit, metrics } = context;
  log('starting', { version: VERSION, data: config.node.data, listen: config.listen, config: config.file });
  await reportSmallThreadPool(log);
  const tls = await openTls(config, log, (event) => logEvent(log, event));
  opened.push(tls.close);
  metrics?.protect(tls);
  // /livez must respond while the storage opens. If listening fails, it is retried and reported later: if the
  // port is taken by a node that uses the same directory, LOCKED is the more useful error.
  const servesMetrics = await serveMetrics(config, context).then(
    () => true,
    () => false,
  );
  const storage = await openStorage(config, context);
  const { directory, format } = storage;
  audit.begin();
  const files = new PartitionFiles(directory, log);
  let node: Node | undefined;
  const guards = new NodeGuards(config, directory, context);
  opened.push(() => guards.close());
  await guards.start();
  const entry = clusterEntryOf(config, directory, { newestMembership: () => node?.newestMembership(), blocker: guards.blocker });
  const { machine, peers } = entry;
  if (entry.changedMembers !== undefined) await checkChangedMembers(entry.changedMembers, files, log);
  const ancestry = await openAncestry(config, { ...storage, genesis: machine.genesis }, context);
  const formingDriver = new FormingDriver({
    machine,
    peers,
    credentials: tls.dial,
    saveJoined: (joined) => directory.saveJoined(joined),
    saveGenesis: (text) => guards.saveGenesis(text),
    log: (event) => logEvent(log, event),
    format,
    ancestry,
  });
  opened.push(() => formingDriver.close());
  const waitingFor = (): string => formingDriver.waitingFor() || guards.waitingFor;
  metrics?.forming(waitingFor);
  const servers = await listen(config, formingDriver, { ...context, tls, format, waitingFor });
  if (!servesMetrics) await serveMetrics(config, context);
  const { pod, cluster } = config;
  if (pod !== undefined && cluster.kind === 'join') {
    const own = { ...pod.own, id: config.node.id };
    opened.push(startPodReconciler({ own, ...accessTo(pod, config, context.env), isNew: () => directory.genesisText === undefined, log }));
  }
  const genesis = await form(formingDriver, signal).catch((error) => handleLostData(error, { config, directory, log }));
  let archive: NodeArchive | undefined;
  const drain = () => servers.client.close().then(() => archive?.uploadAcknowledged());
  if (genesis === undefined || !(await guards.admit(genesis.clusterId, drain))) return;
  if (genesis.acknowledge === 'received') log('acknowledge-received', { cluster: genesis.clusterId, acknowledge: genesis.acknowledge });
  const removed = new AbortController();
  const preserved = new PreservedLogWatch(config.node.data, log);
  opened.push(() => preserved.close());
  ({ node, archive } = await startNode({ ...storage, genesis, files, config, formingDriver, ancestry, preserved }, servers, {
    ...context,
    removed,
    tls,
  }));
  const probe = formingDriver.probe.bind(formingDriver);
  const finalizer = new UpgradeFinalizer({ node, format, probe, pause: () => delay(FINALIZE_POLL_MS) });
  const dropsHistory = watchAccountHistory(node, config, log);
  const history = () => ({ dropsAccountHistory: dropsHistory(), retention: retentionOf(config), hasPreservedLog: preserved.exists });
  servers.client.serve(node, finalizer, history, () => ancestry.current);
  metrics?.serve({
    node,
    keyIndexStats: () => storage.keyIndex.stats(),
    openStreams: () => servers.client.openStreams(),
    peerVersions: () => servers.peer.versions(),
    audit,
  });
  log('serving', { cluster: genesis.clusterId, incarnation: directory.identity.incarnation, partitions: genesis.partitions });
  await untilAborted(AbortSignal.any([signal, removed.signal]));
  await prepareToStop(node, { config, directory, removed }, context);
}

/** Leaves the cluster if the pod is no longer needed, and transfers leadership. */
async function prepareToStop(
  node: Node,
  { config, directory, removed }: Pick<StartupState, 'config' | 'directory'> & { readonly removed: AbortController },
  context: ServeContext,
): Promise<void> {
  const { log, signal, metrics } = context;
  const { pod } = config;
  log('stopping');
  metrics?.stopping();
  if (pod !== undefined) {
    // Leaving the cluster has its own, longer timeout.
    context.deadline.cancel();
    const access = accessTo(pod, config, context.env);
    if (signal.aborted) await leaveIfScaledDown({ id: config.node.id, pod, ...access, env: context.env, removed: removed.signal, log });
    // Confirm the removal first: peers may have reported it prematurely, and deleting the data is irreversible.
    else if (await confirmRemoved(config.node.id, { since: directory.joined?.index ?? 0, ...access }))
      await reassignDirectory(pod, config, log);
  }
  // Each attempt to transfer leadership can take an election timeout, or longer on a slow disk.
  context.deadline.restart(MEMBERS_MAX * TICK_MS * (config.raft?.electionTicks ?? ELECTION_TICKS));
  // Transfer leadership while clients are still connected, so that they receive their pending responses and find the
  // new leader without a timeout.
  await node.transferAllLeadership();
}

/** The installers give a node the URL of its own cluster, also before it has a genesis. */
function isDrillInstallation({ LEDGERLINE_URL = '' }: NodeJS.ProcessEnv): boolean {
  return /[?&]drill=true/.test(LEDGERLINE_URL);
}

/** How a client in this node reaches the other pods. */
function accessTo(pod: PodIdentity, config: ServerConfig, env: NodeJS.ProcessEnv) {
  const addresses = otherPods(pod).map(({ client }) => client);
  return { url: `ledgerline://${addresses.join()}${isDrillInstallation(env) ? '?drill=true' : ''}`, ...connectTls(config) };
}

/**
 * If the cluster has a different incarnation on record for this node, or does not list it as a member, the pod has lost
 * its data, and the directory is reassigned to a new node. Any other error is rethrown.
 */
async function handleLostData(
  error: unknown,
  { config, directory, log }: { readonly config: ServerConfig; readonly directory: DataDirectory; readonly log: Log },
): Promise<undefined> {
  const isLost = error instanceof FormingError && (error.code === 'OTHER_INCARNATION' || error.code === 'NOT_A_MEMBER');
  // Never discard data that was restored from a backup.
  if (!isLost || config.pod === undefined || directory.restoredFrom !== undefined) throw error;
  log('place-lost-data', { reason: error.message });
  await reassignDirectory(config.pod, config, log);
}

/** Marks the pod's data as obsolete. The next startup deletes it and runs as a new node. */
async function reassignDirectory(pod: PodIdentity, { node }: ServerConfig, log: Log): Promise<void> {
  const next = newNodeIdFor(pod);
  await reassignTo(node.data, next);
  log('place-given-on', { next });
}

interface OpenStorage {
  readonly directory: DataDirectory;
  readonly keyIndex: NodeKeyIndex;
  readonly stateStore: StateStore;
  readonly format: NodeFormat;
  readonly space: FreeSpace;
  readonly timers: NodeTimers;
}

/** If opening failed, there is nothing to close. The code that awaits `opening` reports the error. */
function closerOf(opening: Promise<{ close(): Promise<void> }>): Closer {
  return () =>
    opening.then(
      (open) => open.close(),
      () => undefined,
    );
}

async function openStorage(config: ServerConfig, { log, opened, metrics, exitNow }: ServeContext): Promise<OpenStorage> {
  const path = config.node.data;
  await checkUsableDirectory(path);
  const timers = new NodeTimers();
  const fileSystem = new FileSystemSpace(path);
  const space = new FreeSpace({
    freeBytes: () => fileSystem.bytes(),
    reserveBytes: config.storage.spaceReserveBytes,
    timers,
    observe: (event) => logNodeEvent(log, event),
  });
  opened.push(() => space.close());
  const keyIndex = await openKeyIndex(config, space, { log, metrics, onFailure: exitNow });
  opened.push(() => keyIndex.close());
  const untimed = nodeDisk({ readsMax: LOG_READS_MAX });
  const disk = metrics?.timed(untimed) ?? untimed;
  const segmentFilesMax = descriptorBudget().segmentFiles;
  const onRepaired = (file: string) => log('file-repaired', { file });
  // Opening the key index locks the whole directory, so it comes first. The other stores are opened concurrently.
  const opening = [
    openLevelStateStore(`${path}/${STATE_DIRECTORY}`),
    openDataDirectory({
      disk,
      path,
      nodeId: config.node.id,
      newIncarnation,
      segmentBytes: config.segmentBytes,
      segmentFilesMax,
      onRepaired,
    }),
  ] as const;
  for (const one of opening) opened.push(closerOf(one));
  const [stateStore, directory] = await Promise.all(opening);
  return { directory, keyIndex, stateStore, space, timers, format: await NodeFormat.open({ directory, keyIndex }, log) };
}

/** Before bootstrap, the marker of the restore identifies the history. */
async function openAncestry(
  { node, cluster }: ServerConfig,
  { directory: { restoredFrom }, timers, genesis }: OpenStorage & { readonly genesis: Genesis | undefined },
  { log, opened }: ServeContext,
): Promise<NodeAncestry> {
  const ancestry = new NodeAncestry({ disk: nodeDisk(), path: node.data, timers, log });
  opened.push(() => ancestry.close());
  if (genesis !== undefined) await ancestry.load(genesis);
  else if (cluster.kind === 'form' && restoredFrom !== undefined) await ancestry.load({ restoredFrom, partitions: cluster.partitions });
  return ancestry;
}

interface Servers {
  readonly peer: PeerServer;
  readonly client: ClientServer;
  readonly prober: TcpAddressProber;
}

async function listen(
  config: ServerConfig,
  formingDriver: FormingDriver,
  context: ServeContext & { readonly tls: NodeTls; readonly format: NodeFormat; readonly waitingFor: () => string },
): Promise<Servers> {
  const { log, opened, metrics, tracing, tls } = context;
  const budget = descriptorBudget();
  const limitOf = (port: 'client' | 'peer') => new PortLimit(budget[port], () => log('connection-limit', { port, limit: budget[port] }));
  const common = {
    log: (event: RpcEvent) => {
      logEvent(log, event);
      metrics?.handleRpcEvent(event);
    },
    // Once the cluster is bootstrapped, the only thing left to wait for is log recovery.
    waitingFor: () => context.waitingFor() || 'its own log to be recovered',
  };
  const peer = await PeerServer.listen({
    ...common,
    credentials: tls.peerPort,
    portLimit: limitOf('peer'),
    address: config.listen.peer,
    introduce: (introduction) => formingDriver.answer(introduction),
    format: context.format,
  });
  opened.push(() => peer.close());
  const address = config.listen.client;
  const portLimit = limitOf('client');
  const prober = new TcpAddressProber({ id: config.node.id, portLimit, isConnected: (node) => peer.isConnected(node) });
  const client = await ClientServer.listen({
    ...common,
    credentials: tls.clientPort,
    portLimit,
    prober,
    isProtected: tls.isProtected,
    clientCertificates: tls.clientCertificates,
    address,
    meter: metrics?.meter,
    tracer: tracing,
    onBulkRead: context.audit.onBulkRead,
    limits: { ...config.limits, connections: Math.min(config.limits.connections, budget.oneClient) },
    limitsRole: config.accounts.limitsRole,
    servesDrillClients: isDrillInstallation(context.env),
    loadReflector: () => import('../../rpc/reflection/reflector.ts'),
  });
  opened.push(() => client.close());
  opened.push(() => prober.close());
  return { peer, client, prober };
}

async function serveMetrics({ metrics: { listen: address } }: ServerConfig, { opened, metrics }: ServeContext): Promise<void> {
  if (metrics === undefined || address === undefined) return;
  const { listenForScrapes } = await import('./metrics/metrics-server.ts');
  const server = await listenForScrapes(address, metrics);
  opened.push(() => server.close());
}

/** Returns the genesis, or `undefined` if the node was stopped before it bootstrapped or joined. */
async function form(formingDriver: FormingDriver, signal: AbortSignal): Promise<Genesis | undefined> {
  // The signal may have been aborted while the storage was opening, and would not fire again.
  if (signal.aborted) return undefined;
  const stop = (): void => formingDriver.close();
  signal.addEventListener('abort', stop, { once: true });
  try {
    return await formingDriver.form();
  } catch (error) {
    if (signal.aborted && error instanceof FormingError && error.code === 'CLOSED') return undefined;
    throw error;
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

interface StartupState extends OpenStorage {
  readonly files: PartitionFiles;
  readonly formingDriver: FormingDriver;
  readonly ancestry: NodeAncestry;
  readonly preserved: PreservedLogWatch;
  readonly config: ServerConfig;
  readonly genesis: Genesis;
}

/** The archive code is loaded only if the node has an archive, or was restored from one. */
async function loadArchive(options: NodeArchiveOptions): Promise<NodeArchive | undefined> {
  if ((options.config.archive ?? options.config.history ?? options.directory.archiveSource) === undefined) return undefined;
  const { NodeArchive } = await import('./archive/node-archive.ts');
  return new NodeArchive(options);
}

/** Recovers and connects the node. */
async function startNode(
  formed: StartupState,
  servers: Servers,
  context: ServeContext & { readonly removed: AbortController; readonly tls: NodeTls },
): Promise<{ readonly node: Node; readonly archive: NodeArchive | undefined }> {
  const { log, env, opened, exitNow, trace, metrics, tracing, removed, tls } = context;
  const { config, genesis, directory, files, keyIndex, stateStore, format, formingDriver, space, timers } = formed;
  const { id } = config.node;
  let node: Node | undefined;
  const peers = new Peers({
    id,
    genesis,
    directory,
    format,
    introducer: () => formingDriver.introducer(),
    credentials: tls.dial,
    log: (event) => logEvent(log, event),
    unreachable: (other) => node?.unreachable(other),
    onRolledBack: (by, detail) => exitNow(rolledBack(`${by} reports: ${detail}`)),
    onRemoved: (by, detail) => {
      log('removed', { by }, `${detail}; this node stops`);
      removed.abort();
    },
  });
  opened.push(() => peers.requests.close());
  opened.push(() => peers.transport.close());
  const ancestry = () => formed.ancestry.current;
  const archive = await loadArchive({ config, genesis, ancestry, directory, peerRequests: peers.requests, timers, env, log });
  const started = await Node.open({
    id,
    genesis,
    clusterFormat: () => format.current,
    // A failure is logged, and the next applied entry retries.
    onUnmarkedData: (needed) => void format.raise(needed, `the log holds data of format ${needed}`).catch(() => undefined),
    joined: directory.joined,
    introduce: (address, timeoutMs) => formingDriver.ask(address, timeoutMs),
    onMembersChanged: () => peers.membersChanged(),
    onLogsOpen: (opening) => peers.logsOpen(() => opening.logEnds()),
    openPartition: (partition) => files.openStorage(partition),
    openSnapshots: (partition) => files.openSnapshots(partition),
    keyIndex,
    scrubPosition: (partition, subject) => keyIndex.scrubPosition(partition, subject),
    stateStore,
    peerRequests: peers.requests,
    deltasOf,
    resumeKeyId: resumeKeyIdOf(genesis.clusterId),
    restoredIndex: (partition) => ancestry()[0]?.lastIndexes[partition - 1],
    space,
    storage: fitToMemory(config.storage, memoryLimitOf('self')),
    heapBytes: getHeapStatistics().heap_size_limit,
    archiveOf: archive?.archiveOf,
    timers,
    timing: config.raft && { electionTicks: config.raft.electionTicks, heartbeatTicks: config.raft.heartbeatTicks },
    preferredLeaders: config.raft?.preferredLeaders && { names: config.raft.preferredLeaders, arePods: config.pod !== undefined },
    transport: peers.transport,
    isConnected: (other) => peers.transport.isConnected(other),
    laneProgress: (other) => peers.transport.laneProgress(other),
    prober: servers.prober,
    chainDigest,
    seed: randomBytes(4).readUInt32LE(),
    invariants: 'cheap',
    observe: (event) => {
      logNodeEvent(log, event);
      metrics?.handleNodeEvent(event);
      if (event.kind === 'core') servers.client.noteRaftEvent(event.partition);
      if (event.kind === 'installed') void formed.preserved.check();
    },
    entrySteps: tracing?.steps,
    trace,
    fatal: exitNow,
  });
  node = started;
  opened.push(() => within(() => started.close(), { timeoutMs: NODE_CLOSE_MS }));
  peers.serve(servers.peer, started);
  formed.ancestry.fetchIfMissing(genesis, {
    peers: () => formingDriver.askAncestry(started.membersView().members.filter((one) => one.id !== id)),
    archive: async () => archive?.storedAncestry() ?? [],
  });
  archive?.start(started);
  // The last upload must not use up the time for flushing the log.
  opened.push(() => archive?.close().then(() => context.deadline.restart()));
  return { node: started, archive };
}

/**
 * After a failed fsync or a violated invariant, the node must not write or send anything more, so the process exits
 * immediately without cleanup.
 */
function exitNowWith(
  { log, flushLog }: { readonly log: Log; readonly flushLog: () => void },
  { supervised }: ServeArguments,
): (error: unknown) => never {
  return (error) => {
    const mapped = serveError(error);
    const { code, message, hint, exit } = describeError(supervised === true ? supervisedError(mapped) : mapped);
    const next = hint === '' ? undefined : hint;
    log('failed', { code, next, error: stackOf(error) }, message);
    flushLog();
    process.stderr.write(escapedText(`ledgerline: ${code}: ${message}${next === undefined ? '' : `\n  ${next}`}\n`));
    process.exit(exit === EXIT.ok ? EXIT.failed : exit);
  };
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

function untilAborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resume) => signal.addEventListener('abort', () => resume(), { once: true }));
}
