// A local cluster of real `serve` processes. Writes their configuration files, and starts, kills and restarts them.
// Used by `dev`, chaos runs, and tests that need processes. Monitoring the cluster is up to the caller.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TlsOptions } from '@ledgerline/client';
import { parseDocument, stringify } from 'yaml';
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import type { ClusterLimits } from '../../consensus/vocabulary/types.ts';
import { CommandError, usageError } from '../shared/exit.ts';
import { shellLine } from '../shared/shell.ts';
import { threadPoolSize } from '../shared/thread-pool.ts';
import { AGENT_VARIABLE, type AgentSettings, IMPAIRED_MESSAGE, type Impairment } from './agent-protocol.ts';
import { ensureNodeCertificate, IN_NODE_ENVIRONMENT, nodeEnvironment, tlsFilesOf } from './dev-tls.ts';

const HOST = '127.0.0.1';
/**
 * The range for `freePorts`. It lies below the ephemeral ports, which start at 32,768 on Linux and higher elsewhere.
 * It also lies above 10,080, the highest port to which `fetch` and browsers refuse to connect.
 */
const FREE_PORTS = { from: 10_081, to: 32_767 };
/** The offset of a node's peer port from its client port. */
const PEER_PORT_OFFSET = 100;
/** The grace period for a shutdown before the node is killed. */
export const CLOSE_MS = 5_000;
/** Resolved through the import map, so that it also works from inside the bundle. */
export const MAIN = fileURLToPath(import.meta.resolve('#bin/ledgerline.js'));

export interface DevNode extends DevAddresses {
  /** The pid of the most recent process, which may have exited. */
  readonly pid: number;
  readonly data: string;
  /** A shell command that starts this node manually. */
  readonly command: string;
}

export interface NodeExit {
  readonly id: string;
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface DevClusterOptions {
  /** Absolute path. */
  readonly directory: string;
  readonly nodes: number;
  readonly partitions: number;
  /** 0 selects free ports. */
  readonly basePort: number;
  /** Section `cluster.limits` of every node's configuration. */
  readonly limits?: ClusterLimits;
  /** `cluster.acknowledge` of every node's configuration. */
  readonly acknowledge?: 'received';
  /** Section `storage` of every node's configuration, as in deploy/node.yaml. */
  readonly storage?: Readonly<Record<string, unknown>>;
  /** Section `archive` of every node's configuration. */
  readonly archive?: Readonly<Record<string, unknown>>;
  /** Further environment variables of every node. */
  readonly env?: NodeJS.ProcessEnv;
  /** Require mutual TLS. The certificates of the nodes and an operator are created under `directory`. */
  readonly isTls?: boolean;
  /** Section `limits` of every node's configuration. */
  readonly clientLimits?: Readonly<Record<string, unknown>>;
  /** Every node writes its trace to `traceFile(id)`. */
  readonly isTraced?: boolean;
  /** Returns the script that a node runs, and is called at each start. Defaults to this build's CLI. */
  readonly program?: (id: string) => string;
  /**
   * Starts a proxy for a node's listen addresses, and returns the addresses that the node advertises instead. Each
   * connection that a node opens then starts with a preamble that identifies it (agent-protocol.ts).
   */
  readonly proxy?: (listen: DevAddresses) => Promise<DevAddresses>;
  /** Enables `setClockSkew`. */
  readonly hasClockControl?: boolean;
  /** Each node runs in its own process group, so that Ctrl-C in a terminal does not reach it. */
  readonly isDetached?: boolean;
  /** Called when a node exits unexpectedly. */
  readonly onUnexpectedExit?: (exit: NodeExit) => void;
}

/** A node's listen addresses, as host:port. */
export interface DevAddresses {
  readonly id: string;
  readonly client: string;
  readonly peer: string;
}

/** The settings that a directory was created with. A cluster's initial addresses and partition count are fixed. */
interface Layout {
  readonly basePort: number;
  readonly partitions: number;
  readonly nodes: readonly DevAddresses[];
}

interface NodeProcess {
  readonly process: ChildProcess;
  readonly exited: Promise<void>;
  expected: boolean;
  /** Set while the process is paused. */
  watchdog?: ChildProcess | undefined;
}

export class DevCluster {
  readonly #options: DevClusterOptions;
  readonly #layout: Layout;
  /** The current nodes: those of the layout, without removed nodes, plus any that have joined. */
  #nodes: readonly DevAddresses[];
  readonly #running = new Map<string, NodeProcess>();
  readonly #pids = new Map<string, number>();
  readonly #proxied = new Map<string, DevAddresses>();
  readonly #skewsMs = new Map<string, number>();
  readonly #impairments = new Map<string, Impairment | undefined>();
  readonly #impaired = new Set<string>();
  /** The archive URLs that the nodes have been configured with. */
  readonly #archives = new Set<string>();
  #slowStore: AgentSettings['slowStore'];

  private constructor(options: DevClusterOptions, layout: Layout) {
    this.#options = options;
    this.#layout = layout;
    this.#nodes = layout.nodes;
  }

  /**
   * Writes the configuration, reusing the layout of an earlier run, and starts every node. Does not wait for a leader.
   */
  static async start(options: DevClusterOptions): Promise<DevCluster> {
    const cluster = await DevCluster.prepare(options);
    for (const id of cluster.ids()) cluster.startNode(id);
    return cluster;
  }

  /** As `start`, without starting any node. */
  static async prepare(options: DevClusterOptions): Promise<DevCluster> {
    await mkdir(options.directory, { recursive: true });
    const layout = await loadOrCreateLayout(options);
    const cluster = new DevCluster(options, layout);
    await cluster.#writeConfigurations();
    return cluster;
  }

  /** The ids of all nodes, running or not. */
  ids(): string[] {
    return this.#nodes.map(({ id }) => id);
  }

  /** The client connection URL. */
  get url(): string {
    return `ledgerline://${[...new Set(this.#nodes.map((node) => this.#advertised(node).client))].join(',')}`;
  }

  /** The operator's TLS options for `connect`. Empty without TLS. */
  get connectTls(): { readonly tls?: TlsOptions } {
    return this.#options.isTls === true ? { tls: tlsFilesOf('operator', this.#options.directory) } : {};
  }

  nodes(): DevNode[] {
    return this.#nodes.map(({ id, client, peer }) => ({
      id,
      pid: defined(this.#pids.get(id), `pid of ${id}`),
      client,
      peer,
      data: this.dataDirectory(id),
      command: shellLine([...(this.#options.isTls === true ? IN_NODE_ENVIRONMENT : []), process.execPath, ...this.#serveArguments(id)]),
    }));
  }

  configFile(id: string): string {
    return join(this.#options.directory, id, 'node.yaml');
  }

  dataDirectory(id: string): string {
    return join(this.#options.directory, id, 'data');
  }

  logFile(id: string): string {
    return join(this.#options.directory, id, 'node.log');
  }

  /** Written only if `isTraced` is set. */
  traceFile(id: string): string {
    return join(this.#options.directory, id, 'trace.ndjson');
  }

  isRunning(id: string): boolean {
    return this.#running.has(id);
  }

  /** Sends a terminating signal and waits for the process to exit. */
  async kill(id: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const running = this.#running.get(id);
    if (running === undefined) return;
    running.expected = true;
    running.process.kill(signal);
    // A paused process cannot handle the signal.
    this.resume(id);
    const timer = setTimeout(() => running.process.kill('SIGKILL'), CLOSE_MS);
    await running.exited;
    clearTimeout(timer);
  }

  /** Suspends a running node with SIGSTOP. Idempotent. */
  pause(id: string): void {
    const running = this.#running.get(id);
    if (running === undefined || running.expected || running.watchdog !== undefined) return;
    running.watchdog = startWatchdog(defined(running.process.pid, `pid of ${id}`));
    running.process.kill('SIGSTOP');
  }

  /** Idempotent. */
  resume(id: string): void {
    const running = this.#running.get(id);
    if (running?.watchdog === undefined) return;
    running.process.kill('SIGCONT');
    running.watchdog.kill('SIGKILL');
    running.watchdog = undefined;
  }

  /** Offsets a node's wall clock from the real time. The skew also applies after a restart of the node. */
  setClockSkew(id: string, skewMs: number): void {
    assert(this.#options.hasClockControl === true, 'the cluster has clock control');
    this.#skewsMs.set(id, skewMs);
    this.#updateAgent(id);
  }

  /** Slows a `file://` archive for all nodes, also after a restart. It needs `proxy` or `hasClockControl`. */
  setSlowStore(slowStore: AgentSettings['slowStore']): void {
    this.#slowStore = slowStore;
    for (const id of this.ids()) this.#updateAgent(id);
  }

  /** Sets or removes the impairment of a node, which also applies after a restart. It needs `proxy`. */
  setImpairment(id: string, impairment: Impairment | undefined): void {
    this.#impairments.set(id, impairment);
    this.#impaired.delete(id);
    this.#updateAgent(id);
  }

  /** Whether the node's impairment has affected an operation. */
  isImpaired(id: string): boolean {
    return this.#impaired.has(id);
  }

  #updateAgent(id: string): void {
    // The send fails only if the process has exited. The restarted process reads the settings from the environment.
    this.#running.get(id)?.process.send(this.#agentSettings(id), () => undefined);
  }

  /** Starts a node that is not running. */
  startNode(id: string): void {
    assert(!this.#running.has(id), `${id} is not running`);
    this.#spawn(id);
  }

  /**
   * Starts a new node that waits to join, on the given ports or on free ones. Add it with `ledgerline members`. Later
   * runs in this directory do not start it. Returns the addresses to advertise.
   */
  async startJoining(id: string, at?: Pick<DevAddresses, 'client' | 'peer'>): Promise<DevAddresses> {
    assert(!existsSync(this.configFile(id)), `${id} is new`);
    const added = { id, ...(at === undefined ? await freeAddresses() : { client: at.client, peer: at.peer }) };
    const { client, peer } = added;
    await this.#startProxy(added);
    const peers = this.#nodes.map((node) => this.#advertised(node).peer);
    await this.#writeConfiguration(id, { listen: { client, peer }, cluster: { join: peers } });
    this.#nodes = [...this.#nodes, added];
    this.#spawn(id);
    return this.#advertised(added);
  }

  /** Removes a stopped node from the list of nodes. Its files stay. */
  forget(id: string): void {
    assert(!this.#running.has(id), `${id} is not running`);
    this.#nodes = this.#nodes.filter((node) => node.id !== id);
  }

  /** Stops every node and waits for all of them to exit. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await Promise.all([...this.#running.keys()].map((id) => this.kill(id, signal)));
  }

  /** The last lines a node wrote, for an error message. */
  async lastLines(id: string, count: number): Promise<string> {
    if (!existsSync(this.logFile(id))) return '';
    const text = await readFile(this.logFile(id), 'utf8');
    return text.trimEnd().split('\n').slice(-count).join('\n');
  }

  #serveArguments(id: string): string[] {
    const trace = this.#options.isTraced === true ? ['--trace', this.traceFile(id)] : [];
    return [this.#options.program?.(id) ?? MAIN, 'serve', '--config', this.configFile(id), ...trace];
  }

  async #startProxy(node: DevAddresses): Promise<void> {
    if (this.#options.proxy !== undefined) this.#proxied.set(node.id, await this.#options.proxy(node));
  }

  #advertised(node: DevAddresses): DevAddresses {
    return this.#proxied.get(node.id) ?? node;
  }

  #agentSettings(id: string): AgentSettings {
    return {
      skewMs: this.#skewsMs.get(id) ?? 0,
      source: this.#proxied.has(id) ? id : undefined,
      slowStore: this.#slowStore,
      impairment: this.#impairments.get(id),
    };
  }

  async #writeConfigurations(): Promise<void> {
    const { limits, acknowledge } = this.#options;
    for (const node of this.#layout.nodes) await this.#startProxy(node);
    const initialMembers = this.#layout.nodes.map((node) => this.#advertised(node)).map(({ id, peer, client }) => ({ id, peer, client }));
    const exceptions = { ...(limits === undefined ? {} : { limits }), ...(acknowledge === undefined ? {} : { acknowledge }) };
    const cluster = { initialMembers, partitions: this.#layout.partitions, ...exceptions };
    for (const { id, client, peer } of this.#layout.nodes) {
      await this.#writeConfiguration(id, this.#proxied.has(id) ? { listen: { client, peer }, cluster } : { cluster });
    }
  }

  async #writeConfiguration(id: string, sections: Readonly<Record<string, unknown>>): Promise<void> {
    await mkdir(join(this.#options.directory, id), { recursive: true });
    const { storage, archive, clientLimits, isTls, directory } = this.#options;
    const tls = isTls === true ? { tls: await ensureNodeCertificate(id, directory) } : {};
    const own = { ...(storage === undefined ? {} : { storage }), ...(clientLimits === undefined ? {} : { limits: clientLimits }), ...tls };
    const config = { node: { id, data: 'data' }, ...sections, ...own, ...(archive === undefined ? {} : { archive }) };
    await writeFile(
      this.configFile(id),
      `# Written by \`ledgerline dev\`; docs/reference/configuration.md explains every key.\n${stringify(config)}`,
    );
    this.#createNewArchive(id);
  }

  /** Creates the directory of a `file://` archive when it is first configured, because a node never does. */
  #createNewArchive(id: string): void {
    try {
      const configured = parseDocument(readFileSync(this.configFile(id), 'utf8')).getIn(['archive', 'url']);
      const url = String(this.#options.env?.LEDGERLINE_ARCHIVE_URL ?? configured);
      if (!url.startsWith('file:') || this.#archives.has(url)) return;
      this.#archives.add(url);
      mkdirSync(fileURLToPath(url), { recursive: true, mode: 0o700 });
    } catch {
      // The node reports an unusable configuration or directory.
    }
  }

  #spawn(id: string): void {
    this.#createNewArchive(id);
    const log = openSync(this.logFile(id), 'a');
    const isProxied = this.#proxied.has(id);
    const env = { ...(isProxied ? withoutOverrides(nodeEnvironment()) : nodeEnvironment()), ...this.#options.env };
    const hasAgent = isProxied || this.#options.hasClockControl === true;
    const preload = hasAgent ? ['--import', import.meta.resolve('#bin/node-agent.mjs')] : [];
    // Preloading can start the thread pool before the command has set its size.
    const agentVariables = () => ({ [AGENT_VARIABLE]: JSON.stringify(this.#agentSettings(id)), UV_THREADPOOL_SIZE: threadPoolSize(env) });
    // The IPC channel closes when this process dies for any reason, and the node then exits too.
    const child = spawn(process.execPath, [...preload, ...this.#serveArguments(id), '--exit-with-parent'], {
      env: hasAgent ? { ...env, ...agentVariables() } : env,
      detached: this.#options.isDetached === true,
      stdio: ['ignore', log, log, 'ipc'],
    });
    closeSync(log);
    child.on('message', (message) => {
      if (message === IMPAIRED_MESSAGE) this.#impaired.add(id);
    });
    this.#pids.set(id, defined(child.pid, `pid of ${id}`));
    const running: NodeProcess = { process: child, exited: this.#watch(id, child), expected: false };
    this.#running.set(id, running);
  }

  async #watch(id: string, child: ChildProcess): Promise<void> {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
    const running = this.#running.get(id);
    this.#running.delete(id);
    running?.watchdog?.kill('SIGKILL');
    if (running?.expected === false) this.#options.onUnexpectedExit?.({ id, code, signal });
  }
}

/**
 * A paused node cannot notice that its parent has died. The watchdog detects the parent's death as end-of-file on its
 * standard input, and kills the node.
 */
function startWatchdog(pid: number): ChildProcess {
  return spawn('/bin/sh', ['-c', 'read -r line; kill -KILL "$0"', String(pid)], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
}

/** Removes the variables that would override a node's configuration, or make it connect to anything but the proxy. */
function withoutOverrides(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const overrides = /^(LEDGERLINE_(NODE|LISTEN|STORAGE|ARCHIVE|AUDIT|METRICS|TRACING)_|LEDGERLINE_LOG_FILE$|OTEL_|(grpc|https?)_proxy$)/;
  return Object.fromEntries(Object.entries(env).filter(([name]) => !overrides.test(name)));
}

async function loadOrCreateLayout(options: DevClusterOptions): Promise<Layout> {
  const file = join(options.directory, 'cluster.json');
  if (existsSync(file)) return checkLayout(JSON.parse(await readFile(file, 'utf8')) as Layout, options);
  const ports = options.basePort === 0 ? await freePorts(options.nodes * 2) : fixedPorts(options);
  const layout: Layout = {
    basePort: options.basePort,
    partitions: options.partitions,
    nodes: Array.from({ length: options.nodes }, (_, at) => ({
      id: `n${at + 1}`,
      client: `${HOST}:${defined(ports[at], 'client port')}`,
      peer: `${HOST}:${defined(ports[options.nodes + at], 'peer port')}`,
    })),
  };
  await writeFile(file, `${JSON.stringify(layout, undefined, 2)}\n`);
  return layout;
}

/** An existing cluster can only be restarted with its original settings. */
function checkLayout(layout: Layout, options: DevClusterOptions): Layout {
  const same = layout.nodes.length === options.nodes && layout.partitions === options.partitions && layout.basePort === options.basePort;
  if (same) return layout;
  const made = `--nodes ${layout.nodes.length} --partitions ${layout.partitions} --base-port ${layout.basePort}`;
  throw usageError(
    `${options.directory} holds a cluster created with ${made}`,
    'start it with these flags, or choose another --data directory',
  );
}

function fixedPorts({ basePort, nodes }: DevClusterOptions): number[] {
  const at = (step: number): number[] => Array.from({ length: nodes }, (_, node) => basePort + step + node + 1);
  return [...at(0), ...at(PEER_PORT_OFFSET)];
}

async function freeAddresses(): Promise<{ readonly client: string; readonly peer: string }> {
  const [client, peer] = await freePorts(2);
  return { client: `${HOST}:${defined(client, 'client port')}`, peer: `${HOST}:${defined(peer, 'peer port')}` };
}

/**
 * Returns free ports on 127.0.0.1. They are outside the ephemeral range, so an outgoing connection cannot take a node's
 * port while the node is down. Each is reserved until this process exits by binding the UDP port with the same number,
 * so that no other call, in any process, returns it.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = randomInt(FREE_PORTS.from, FREE_PORTS.to + 1);
    const held = await tryBind(createSocket('udp4').unref(), (socket) => socket.bind({ port, address: HOST, exclusive: true }));
    const server = held && (await tryBind(createServer(), (listener) => listener.listen(port, HOST)));
    server?.close();
    if (server === undefined) held?.close();
    else ports.push(port);
  }
  return ports;
}

/** Returns `undefined` if the port is in use. */
async function tryBind<T extends Server | Socket>(socket: T, bind: (socket: T) => void): Promise<T | undefined> {
  bind(socket);
  return once(socket, 'listening').then(
    () => socket,
    () => void socket.close(),
  );
}

/** Throws unless every port of the layout can be bound, naming the first that cannot. */
export async function checkPortsFree(basePort: number, nodes: number): Promise<void> {
  for (const port of fixedPorts({ basePort, nodes, directory: '', partitions: 1 })) {
    const server = createServer();
    server.listen(port, HOST);
    try {
      await once(server, 'listening');
    } catch (cause) {
      throw new CommandError(`port ${port} is in use`, {
        code: 'PORT_IN_USE',
        hint: 'stop the process that uses it, or choose other ports with --base-port',
        cause,
      });
    } finally {
      server.close();
    }
  }
}
