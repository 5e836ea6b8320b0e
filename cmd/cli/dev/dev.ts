// `ledgerline dev`: runs a local cluster and a gateway until it is interrupted. A node that exits is reported, and is
// restarted only with `--restart`.
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterStatus } from '@ledgerline/client';
import { MEMBERS_MAX, PARTITIONS_MAX } from '../../../consensus/vocabulary/limits.ts';
import { waitForLeaders } from '../../shared/cluster-ready.ts';
import { CommandError, describeError, EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { outputPathOf } from '../../shared/output-paths.ts';
import { parentGone } from '../../shared/parent-gone.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { shellLine } from '../../shared/shell.ts';
import { tableText } from '../../shared/table.ts';
import { withTemporaryDirectory } from '../../shared/temporary-directory.ts';
import { abbreviated } from '../../shared/terminal-text.ts';
import { checkPortsFree, DevCluster, type DevClusterOptions, type NodeExit } from '../../testkit/dev-cluster.ts';
import { handleParentRequests, reportNodeExit } from '../../testkit/dev-ipc.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { Renderer } from '../common/render.ts';
import { DEV, type DevArguments } from '../serve/server-commands.ts';
import type { DevGateway } from './dev-gateway.ts';

/** Long enough for bootstrap and the first election, even on a busy machine. */
const READY_MS = 30_000;
/** The delay before a restart, which throttles a crash loop. */
const RESTART_MS = 1_000;

export async function runDev(args: DevArguments, context: Context): Promise<ExitCode> {
  const nodes = parseInteger(args.nodes, { name: '--nodes', min: 1, max: MEMBERS_MAX });
  const partitions = parseInteger(args.partitions, { name: '--partitions', min: 1, max: PARTITIONS_MAX });
  const basePort = parseInteger(args.basePort, { name: '--base-port', min: 0, max: 65_000 });
  const render = rendererOf(args, context);
  if (args.memory) {
    checkMemoryFlags(args);
    const parentPid = process.ppid;
    const { serveFromMemory } = await import('./dev-memory.ts');
    await serveFromMemory({ partitions, parentPid, render }, context);
    return EXIT.ok;
  }
  if (basePort !== 0) await checkPortsFree(basePort, nodes);
  const isTemporary = args.data === undefined && !args.keep;
  const { restart, takeOrders } = args;
  const signal = takeOrders ? AbortSignal.any([context.signal, parentGone()]) : context.signal;
  const devContext = {
    render,
    signal,
    restart,
    takeOrders,
    isTemporary,
    timeZone: context.timeZone?.name,
  };
  const runIn = (directory: string): Promise<void> =>
    runCluster({ directory, nodes, partitions, basePort, isTls: args.tls === true }, devContext);
  const prefix = join(tmpdir(), 'ledgerline-');
  if (isTemporary) await withTemporaryDirectory(prefix, runIn);
  else await runIn(args.data === undefined ? await mkdtemp(outputPathOf(prefix)) : outputPathOf(args.data));
  render.note('all nodes stopped');
  return EXIT.ok;
}

function checkMemoryFlags({ nodes, basePort, data, keep, restart, tls }: DevArguments): void {
  const conflicts = {
    nodes: nodes !== '1' && nodes !== DEV.flags.nodes.default,
    'base-port': basePort !== '0' && basePort !== DEV.flags['base-port'].default,
    data: data !== undefined,
    keep,
    restart,
    tls,
  };
  for (const [flag, isGiven] of Object.entries(conflicts))
    if (isGiven)
      throw usageError(
        `--${flag} cannot be combined with --memory`,
        'omit one: --memory runs one node on free ports, without files or TLS',
      );
}

interface DevContext {
  readonly render: Renderer;
  readonly signal: AbortSignal;
  readonly restart: boolean;
  readonly takeOrders: boolean;
  readonly isTemporary: boolean;
  readonly timeZone: string | undefined;
}

/** Runs the nodes until the signal is aborted, then stops them. */
async function runCluster(options: DevClusterOptions, context: DevContext): Promise<void> {
  const { render, signal, restart, takeOrders, isTemporary } = context;
  let isStopping = false;
  const handleExit = ({ id, code, signal: killedBy }: NodeExit): void => {
    const how = killedBy === null ? `with exit status ${code}` : `by ${killedBy}`;
    // Exit status 0 means that the node was removed from the cluster or was shut down on purpose.
    const shouldRestart = restart && code !== 0;
    render.note(`node ${id} exited ${how} (its log: ${cluster.logFile(id)}); ${shouldRestart ? 'restarting it' : 'it stays down'}`);
    if (shouldRestart) setTimeout(() => isStopping || cluster.startNode(id), RESTART_MS).unref();
  };
  const cluster = await DevCluster.start({
    ...options,
    onUnexpectedExit: (exit) => {
      if (!isStopping) handleExit(exit);
      if (takeOrders) void reportNodeExit(cluster, exit);
    },
  });
  let gateway: DevGateway | undefined;
  try {
    // Loaded while the nodes start.
    const { startDevGateway } = await import('./dev-gateway.ts');
    const status = await ready(cluster, signal);
    gateway = await startDevGateway(cluster.url, options, context);
    const gatewayLines = gateway.lines;
    if (takeOrders) handleParentRequests(cluster);
    const described = { url: cluster.url, ...gateway.described, nodes: cluster.nodes(), ...cluster.connectTls };
    render.document(described, () => devText(cluster, status, { directory: options.directory, isTemporary, gatewayLines }));
    await untilAborted(signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    isStopping = true;
    await gateway?.close();
    await cluster.stop();
  }
}

async function ready(cluster: DevCluster, signal: AbortSignal): Promise<ClusterStatus> {
  const { Ledgerline } = await import('@ledgerline/client');
  try {
    await using ledger = await Ledgerline.connect(cluster.url, { signal, deadlineMs: READY_MS, ...cluster.connectTls });
    return await waitForLeaders(ledger, { signal, deadlineMs: READY_MS });
  } catch (cause) {
    signal.throwIfAborted();
    const dead = cluster.nodes().find((node) => !cluster.isRunning(node.id));
    const detail = dead === undefined ? '' : `; ${dead.id} exited: ${await cluster.lastLines(dead.id, 3)}`;
    throw new CommandError(`the cluster has no leader: ${describeError(cause).message}${detail}`, {
      code: 'NOT_READY',
      hint: `read the nodes' logs, e.g. ${cluster.logFile('n1')}`,
      cause,
    });
  }
}

function devText(
  cluster: DevCluster,
  status: ClusterStatus,
  where: { readonly directory: string; readonly isTemporary: boolean; readonly gatewayLines: readonly string[] },
): string {
  const first = status.partitions[0];
  const table = tableText({
    columns: ['node', 'role', 'client', 'peer', 'pid'],
    rows: cluster.nodes().map((node) => {
      const role = first?.nodes.find((other) => other.id === node.id)?.role ?? 'starting';
      return [node.id, role === 'leader' ? 'LEADER' : role, node.client, node.peer, String(node.pid)];
    }),
  });
  const kept = where.isTemporary ? 'removed on exit; --keep keeps it' : 'kept';
  return [
    `ledgerline dev: cluster ${abbreviated(status.cluster, 16)}, ${status.partitions.length} partition(s), data in ${where.directory} (${kept})`,
    '',
    table,
    '',
    `connect:  export LEDGERLINE_URL='${cluster.url}'`,
    ...tlsVariables(cluster).map((variable) => `          ${shellLine(['export', variable])}`),
    ...where.gatewayLines,
    'to start a node manually:',
    ...cluster.nodes().map((node) => `  ${node.id}:  ${node.command}`),
    '',
    'Ctrl-C stops all nodes.',
  ].join('\n');
}

function tlsVariables({ connectTls: { tls } }: DevCluster): string[] {
  if (tls === undefined) return [];
  return [`LEDGERLINE_TLS_CA=${tls.ca}`, `LEDGERLINE_TLS_CERTIFICATE=${tls.certificate}`, `LEDGERLINE_TLS_KEY=${tls.key}`];
}

/** The timer keeps the event loop alive even if every node has exited. */
async function untilAborted(signal: AbortSignal): Promise<void> {
  while (!signal.aborted) await sleep(60_000, undefined, { signal }).catch(() => undefined);
}
