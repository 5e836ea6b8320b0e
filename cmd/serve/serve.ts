// `ledgerline serve`: runs one node. Only this file knows which implementation is used for each port.

import { randomBytes } from 'node:crypto';
import { deltasOf } from '@ledgerline/client/internal';
import { Node, type NodeOptions } from '../../consensus/node/node.ts';
import type { KeyIndex } from '../../consensus/ports/key-index.ts';
import type { StateStore } from '../../consensus/ports/state-store.ts';
import type { Genesis } from '../../consensus/vocabulary/types.ts';
import { type DataDirectory, openDataDirectory } from '../../log/data-directory.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { chainDigest } from '../../log/format/chain-digest.ts';
import { KEY_INDEX_DIRECTORY, STATE_DIRECTORY } from '../../log/level/directories.ts';
import { openLevelKeyIndex } from '../../log/level/level-key-index.ts';
import { openLevelStateStore } from '../../log/level/level-state-store.ts';
import { ClientServer } from '../../rpc/clients/client-server.ts';
import { FormingDriver, FormingError } from '../../rpc/peers/forming-driver.ts';
import { PeerServer } from '../../rpc/peers/peer-server.ts';
import { VERSION } from '../../rpc/version.ts';
import { NodeAudit } from '../audit/node-audit.ts';
import type { NodeMetrics } from '../metrics/node-metrics.ts';
import type { Context } from '../shared/context.ts';
import { CommandError, describeError, EXIT, type ExitCode } from '../shared/exit.ts';
import { parentGone } from '../shared/parent-gone.ts';
import { pathOf } from '../shared/paths.ts';
import type { NodeTracing } from '../tracing/node-tracing.ts';
import { tracingSettings } from '../tracing/tracing-settings.ts';
import { closeInTime } from './close-in-time.ts';
import { FreeSpace } from './free-bytes.ts';
import { collectLessOften } from './garbage.ts';
import type { Log } from './log-lines.ts';
import { giveTo, maybeEmpty, newIncarnation } from './next-identity.ts';
import { logFormingEvent, logNodeEvent, logRpcEvent, openLog } from './node-logger.ts';
import { NodeTimers } from './node-timers.ts';
import { checkOurs } from './own-directory.ts';
import { PartitionFiles } from './partition-files.ts';
import { askRemoved, keepPlace } from './place-keeper.ts';
import { maybeLeave } from './place-leaving.ts';
import { newIdAt, othersAt, type Place, settlePlace } from './places.ts';
import { checkChangedMembers, clusterEntryOf } from './serve-cluster.ts';
import { rolledBack, serveError, supervisedError } from './serve-errors.ts';
import { Peers } from './serve-peers.ts';
import { listenToSignals } from './serve-signals.ts';
import { connectTls, type NodeTls, openTls } from './serve-tls.ts';
import { loadConfig, type ServerConfig } from './server-config.ts';
import { openTraceFile } from './trace-file.ts';

/**
 * A closing node waits until the state and the key index are written, and these may wait for space. After so many
 * milliseconds they are closed all the same. What they lack is in the log.
 */
const NODE_CLOSE_MS = 2_000;
/** Milliseconds for the last lines of the audit log, whose disk may hang. */
const AUDIT_CLOSE_MS = 1_000;
/** For the last spans. */
const TRACING_CLOSE_MS = 1_000;

export interface ServeArguments {
  readonly config: string;
  /** End when the process that spawned this one is gone. */
  readonly exitWithParent: boolean;
  /** Start nothing. */
  readonly checkConfig?: boolean | undefined;
  /** The exit status tells whether a person is needed. */
  readonly supervised?: boolean | undefined;
  readonly output?: string | undefined;
  /** Where the steps of the core go, if anybody wants them. */
  readonly trace?: string | undefined;
}

export async function runServe(args: ServeArguments, context: Context): Promise<ExitCode> {
  try {
    if (args.checkConfig !== true) return await run(args, context);
    const { checkConfig } = await import('./check-config.ts');
    return await checkConfig(args, context);
  } catch (error) {
    const mapped = serveError(error);
    throw args.supervised === true ? supervisedError(mapped) : mapped;
  }
}

async function run(args: ServeArguments, context: Context): Promise<ExitCode> {
  collectLessOften();
  const loaded = await loadConfig(args.config, context.env);
  const isAnother = loaded.place !== undefined && (await maybeEmpty(loaded.node.data));
  const config = await settlePlace(loaded);
  const nodeLog = openLog(config);
  const audit = new NodeAudit({ path: config.audit.file, node: config.node.id, say: nodeLog.log });
  const log: Log = (event, fields, words) => {
    audit.hear(event, fields);
    nodeLog.log(event, fields, words);
  };
  if (isAnother) log('place-taken', { place: loaded.node.id });
  const signal = args.exitWithParent ? AbortSignal.any([context.signal, parentGone()]) : context.signal;
  const exitNow = exitNowWith(log, args);
  process.on('uncaughtException', exitNow);
  process.on('unhandledRejection', exitNow);
  const opened: Closing[] = [
    listenToSignals(nodeLog, { config, env: context.env, reopen: () => audit.reopen() }),
    () => closeInTime(() => audit.close(), AUDIT_CLOSE_MS),
  ];
  try {
    const trace = openTrace(args.trace, log, opened);
    const metrics = await openMetrics(config);
    const tracing = await openTracing(config, { log, opened, env: context.env });
    await serve(config, { log, signal, env: context.env, opened, exitNow, trace, audit, metrics, tracing });
    return EXIT.ok;
  } catch (error) {
    const mapped = serveError(error);
    const { code, message } = describeError(mapped);
    log('failed', { code, error: mapped instanceof CommandError ? undefined : stackOf(error) }, message);
    throw mapped;
  } finally {
    for (const close of opened.reverse()) await close();
    log('stopped');
  }
}

/** What was opened, in its order, as the call that closes it. */
type Closing = () => Promise<void> | void;

interface ServeWorld {
  readonly log: Log;
  readonly signal: AbortSignal;
  readonly env: NodeJS.ProcessEnv;
  readonly opened: Closing[];
  readonly exitNow: (error: unknown) => never;
  readonly trace: NodeOptions['trace'];
  readonly audit: NodeAudit;
  readonly metrics: NodeMetrics | undefined;
  readonly tracing: NodeTracing | undefined;
}

/** None of their code is loaded unless the configuration asks for them. */
async function openMetrics({ node, metrics }: ServerConfig): Promise<NodeMetrics | undefined> {
  if (metrics.listen === undefined) return undefined;
  const { NodeMetrics } = await import('../metrics/node-metrics.ts');
  return new NodeMetrics(node.id);
}

async function openTracing(
  { node, tracing }: ServerConfig,
  { log, opened, env }: Pick<ServeWorld, 'log' | 'opened' | 'env'>,
): Promise<NodeTracing | undefined> {
  const { target, warnings } = tracingSettings(tracing.endpoint, env);
  if (warnings.length > 0) log('tracing-setting-ignored', { error: warnings.join('; ') });
  if (target === undefined) return undefined;
  const { NodeTracing } = await import('../tracing/node-tracing.ts');
  const open = new NodeTracing({
    node: node.id,
    ...target,
    failed: (error) => log('tracing-failed', { error }),
    recovered: () => log('tracing-recovered'),
  });
  opened.push(() => closeInTime(() => open.close(), TRACING_CLOSE_MS));
  return open;
}

function openTrace(path: string | undefined, log: Log, opened: Closing[]): NodeOptions['trace'] {
  if (path === undefined) return undefined;
  const onFailure = (error: unknown) => log('trace-failed', { path, error: String(error) });
  const file = openTraceFile({ path: pathOf(path), onFailure });
  opened.push(() => file.close());
  // The number of a run must rise, even if the clock was set back.
  return { run: Math.max(Date.now(), file.lastRun + 1), write: (records) => file.write(records) };
}

/** Runs until the signal. The caller closes everything in `opened`. */
async function serve(config: ServerConfig, world: ServeWorld): Promise<void> {
  const { log, signal, opened, audit, metrics } = world;
  log('starting', { version: VERSION, data: config.node.data, listen: config.listen, config: config.file });
  const tls = await openTls(config, log, (event) => logRpcEvent(log, event));
  opened.push(tls.close);
  metrics?.protect(tls);
  const { directory, keyIndex, stateStore } = await openStorage(config, world);
  audit.begin();
  const files = new PartitionFiles(directory, log);
  let node: Node | undefined;
  const entry = clusterEntryOf(config, directory, () => node?.newestMembership());
  const { machine, peers } = entry;
  if (entry.changedMembers !== undefined) await checkChangedMembers(entry.changedMembers, files, log);
  const introducer = new FormingDriver({
    machine,
    peers,
    credentials: tls.dial,
    saveJoined: (joined) => directory.saveJoined(joined),
    saveGenesis: (text) => directory.saveGenesis(text),
    log: (event) => logFormingEvent(log, event),
  });
  opened.push(() => introducer.close());
  const servers = await listen(config, introducer, { ...world, tls });
  const { place, cluster } = config;
  if (place !== undefined && cluster.kind === 'join') {
    const own = { ...place.own, id: config.node.id };
    opened.push(keepPlace({ own, url: urlOf(place), ...connectTls(config), isNew: () => directory.genesisText === undefined, log }));
  }
  const genesis = await form(introducer, signal).catch((error) => lostAtPlace(error, { config, directory, log }));
  if (genesis === undefined) return;
  if (genesis.acknowledge === 'received') {
    log('acknowledge-received', { cluster: genesis.clusterId, acknowledge: genesis.acknowledge });
  }
  const removed = new AbortController();
  node = await startNode({ genesis, directory, files, keyIndex, stateStore, config, introducer }, servers, { ...world, removed, tls });
  servers.client.serve(node);
  metrics?.serve({
    node,
    openStreams: () => servers.client.openStreams(),
    peerVersions: () => servers.peer.versions(),
    audit,
  });
  log('serving', { cluster: genesis.clusterId, incarnation: directory.identity.incarnation, partitions: genesis.partitions });
  await untilAborted(AbortSignal.any([signal, removed.signal]));
  log('stopping');
  metrics?.stopping();
  if (place !== undefined) {
    if (signal.aborted)
      await maybeLeave({
        id: config.node.id,
        place,
        url: urlOf(place),
        ...connectTls(config),
        env: world.env,
        removed: removed.signal,
        log,
      });
    // Others may have said so too early, and what is deleted does not come back.
    else if (await askRemoved(config.node.id, { since: directory.joined?.index ?? 0, url: urlOf(place), ...connectTls(config) }))
      await moveOut(place, config, log);
  }
  // Clients are still connected. So they get the answers that they wait for, and find the next leader without a
  // time-out.
  await node.handOver();
}

function urlOf(place: Place): string {
  return `ledgerline://${othersAt(place)
    .map(({ client }) => client)
    .join()}`;
}

/**
 * The cluster knows the node of this place by other data, which are lost: a new node is to take its place. Throws the
 * error if that is not so.
 */
async function lostAtPlace(
  error: unknown,
  { config, directory, log }: { readonly config: ServerConfig; readonly directory: DataDirectory; readonly log: Log },
): Promise<undefined> {
  const isLost = error instanceof FormingError && (error.code === 'OTHER_INCARNATION' || error.code === 'NOT_A_MEMBER');
  // What was restored from a backup is kept.
  if (!isLost || config.place === undefined || directory.restoredFrom !== undefined) throw error;
  log('place-lost-data', { reason: error.message });
  await moveOut(config.place, config, log);
}

/** The data here are of no use to the cluster any more. The next start deletes them, and begins as another node. */
async function moveOut(place: Place, { node }: ServerConfig, log: Log): Promise<void> {
  const next = newIdAt(place);
  await giveTo(node.data, next);
  log('place-given-on', { next });
}

interface OpenStorage {
  readonly directory: DataDirectory;
  readonly keyIndex: KeyIndex;
  readonly stateStore: StateStore;
}

/** If the opening failed, there is nothing to close. The code that waits for it reports the error. */
function closingOf(opening: Promise<{ close(): Promise<void> }>): Closing {
  return () =>
    opening.then(
      (open) => open.close(),
      () => undefined,
    );
}

async function openStorage(config: ServerConfig, { opened, metrics }: ServeWorld): Promise<OpenStorage> {
  const path = config.node.data;
  await checkOurs(path);
  const keyIndex = await openLevelKeyIndex(`${path}/${KEY_INDEX_DIRECTORY}`);
  opened.push(() => keyIndex.close());
  // The key index holds the lock of the whole directory, so it is opened first. The others are opened at the same time.
  const opening = [
    openLevelStateStore(`${path}/${STATE_DIRECTORY}`),
    openDataDirectory({ disk: metrics?.timed(nodeDisk()) ?? nodeDisk(), path, nodeId: config.node.id, newIncarnation }),
  ] as const;
  for (const one of opening) opened.push(closingOf(one));
  const [stateStore, directory] = await Promise.all(opening);
  return { directory, keyIndex, stateStore };
}

interface Servers {
  readonly peer: PeerServer;
  readonly client: ClientServer;
}

async function listen(config: ServerConfig, introducer: FormingDriver, world: ServeWorld & { readonly tls: NodeTls }): Promise<Servers> {
  const { log, opened, metrics, tracing, tls } = world;
  const common = {
    log: (event: Parameters<typeof logRpcEvent>[1]) => {
      logRpcEvent(log, event);
      metrics?.handleRpcEvent(event);
    },
    // The node has formed, but does not serve yet: it is reading its own log.
    waitingFor: () => introducer.waitingFor() || 'its own log to be recovered',
  };
  const peer = await PeerServer.listen({
    ...common,
    credentials: tls.peerPort,
    address: config.listen.peer,
    introduce: (introduction) => introducer.answer(introduction),
  });
  opened.push(() => peer.close());
  const address = config.listen.client;
  const client = await ClientServer.listen({
    ...common,
    credentials: tls.clientPort,
    isProtected: tls.isProtected,
    clientCertificates: tls.clientCertificates,
    address,
    meter: metrics?.meter,
    tracer: tracing,
    onBulkRead: world.audit.onBulkRead,
    limits: config.limits,
  });
  opened.push(() => client.close());
  await showMetrics(config, world);
  return { peer, client };
}

async function showMetrics({ metrics: { listen: address } }: ServerConfig, { opened, metrics }: ServeWorld): Promise<void> {
  if (metrics === undefined || address === undefined) return;
  const { listenForScrapes } = await import('../metrics/metrics-server.ts');
  const server = await listenForScrapes(address, metrics);
  opened.push(() => server.close());
}

/** The genesis, or `undefined` if the node was stopped before there was one. */
async function form(introducer: FormingDriver, signal: AbortSignal): Promise<Genesis | undefined> {
  // While the storage was opened: nobody tells of it again.
  if (signal.aborted) return undefined;
  const stop = (): void => introducer.close();
  signal.addEventListener('abort', stop, { once: true });
  try {
    return await introducer.form();
  } catch (error) {
    if (signal.aborted && error instanceof FormingError && error.code === 'CLOSED') return undefined;
    throw error;
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

interface Formed extends OpenStorage {
  readonly files: PartitionFiles;
  readonly introducer: FormingDriver;
  readonly config: ServerConfig;
  readonly genesis: Genesis;
}

/** Recovers and connects the node. */
async function startNode(
  formed: Formed,
  servers: Servers,
  {
    log,
    opened,
    exitNow,
    trace,
    metrics,
    tracing,
    removed,
    tls,
  }: ServeWorld & { readonly removed: AbortController; readonly tls: NodeTls },
): Promise<Node> {
  const { config, genesis, directory, files, keyIndex, stateStore, introducer } = formed;
  const { id, data } = config.node;
  const space = new FreeSpace(data);
  let node: Node | undefined;
  const peers = new Peers({
    id,
    genesis,
    directory,
    credentials: tls.dial,
    log: (event) => logRpcEvent(log, event),
    unreachable: (other) => node?.unreachable(other),
    onRolledBack: (by, detail) => exitNow(rolledBack(`${by} says: ${detail}`)),
    onRemoved: (by, detail) => {
      log('removed', { by }, `${detail}; this node stops`);
      removed.abort();
    },
  });
  opened.push(() => peers.requests.close());
  opened.push(() => peers.transport.close());
  const started = await Node.open({
    id,
    genesis,
    joined: directory.joined,
    introduce: (address) => introducer.ask(address),
    onMembersChanged: () => peers.membersChanged(),
    onLogsOpen: (opening) => peers.logsOpen(() => opening.logEnds()),
    openPartition: (partition) => files.openStorage(partition),
    openSnapshots: (partition) => files.openSnapshots(partition),
    keyIndex,
    stateStore,
    peerRequests: peers.requests,
    deltasOf,
    freeBytes: () => space.bytes(),
    storage: config.storage,
    timers: new NodeTimers(),
    transport: peers.transport,
    isConnected: (other) => peers.transport.isConnected(other),
    chainDigest,
    seed: randomBytes(4).readUInt32LE(),
    invariants: 'cheap',
    observe: (event) => {
      logNodeEvent(log, event);
      metrics?.handleNodeEvent(event);
    },
    entrySteps: tracing?.steps,
    trace,
    fatal: exitNow,
  });
  node = started;
  opened.push(() => closeInTime(() => started.close(), NODE_CLOSE_MS));
  peers.serve(servers.peer, started);
  return started;
}

/**
 * After a failed sync or a broken promise nothing may be written or sent any longer. So the process ends at once and
 * closes nothing.
 */
function exitNowWith(log: Log, { supervised }: ServeArguments): (error: unknown) => never {
  return (error) => {
    const mapped = serveError(error);
    const { code, message, hint, exit } = describeError(supervised === true ? supervisedError(mapped) : mapped);
    const next = hint === '' ? undefined : hint;
    log('failed', { code, next, error: stackOf(error) }, message);
    process.stderr.write(`ledgerline: ${code}: ${message}${next === undefined ? '' : `\n  ${next}`}\n`);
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
