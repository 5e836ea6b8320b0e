// An existing cluster as the target of a run. The user's commands control its nodes, and the run leaves them running.
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterStatus, Ledgerline, type NodeStatus } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { CommandError, usageError } from '../../shared/exit.ts';
import { now } from '../record/calls.ts';
import type { RecordEvent } from '../record/run-record.ts';
import { ActiveFaults } from './active-faults.ts';
import { findNodeAddresses } from './node-addresses.ts';
import type { NodeCommands } from './node-commands.ts';
import type { ControlName, Controls, Target } from './target.ts';

/** The health check is tried this many times, because a single slow response makes a node appear unreachable. */
const HEALTH_ATTEMPTS = 5;
const HEALTH_RETRY_MS = 500;

export interface ExternalTargetOptions extends Pick<Target, 'url' | 'connectOptions' | 'clientEnvironment'> {
  /** The id that the user has confirmed. */
  readonly cluster: string;
  readonly commands: NodeCommands;
  readonly record: RecordEvent;
}

/** Throws unless this is the confirmed cluster, it is healthy, and `commands` lists its members. Runs no command. */
export async function connectExternalTarget(options: ExternalTargetOptions): Promise<Target> {
  const { url, connectOptions, clientEnvironment, commands, record } = options;
  const addresses = await inspectCluster(options);
  const faults = new ActiveFaults(commands);
  const recordError = (message: string): void => record({ kind: 'error', time: now(), message });
  const advice = (): string | undefined => {
    const manual = faults.manualCommands();
    return manual.length === 0 ? undefined : `the cluster is not healed. Run these commands yourself:\n${manual.join('\n')}`;
  };
  const heal = async (): Promise<void> => {
    for (const message of await faults.heal()) recordError(message);
    const message = advice();
    if (message !== undefined) throw new Error(message);
  };
  // The process may exit without healing, as after a second Ctrl-C. Only synchronous output works at that point.
  const onExit = (): void => {
    const message = advice();
    if (message !== undefined) writeSync(process.stderr.fd, `\nledgerline: ${message}\n`);
  };
  process.once('exit', onExit);
  const close = async (): Promise<void> => {
    faults.close();
    await heal().then(
      () => process.off('exit', onExit),
      (error) => recordError(messageOf(error)),
    );
  };
  let closing: Promise<void> | undefined;
  return {
    url,
    connectOptions,
    clientEnvironment,
    controls: controlsOf(commands, faults),
    nodes: () => commands.nodes,
    directUrl: (node) => `ledgerline://${defined(addresses.get(node), `the address of ${node}`)}?onlyGivenAddresses=true`,
    heal,
    close: () => {
      closing ??= close();
      return closing;
    },
  };
}

/** The controls of a target that has these commands. */
export function externalControls(commands: NodeCommands): ControlName[] {
  const inverses = { processes: 'start', pauses: 'resume', isolation: 'rejoin' } as const;
  return (['processes', 'pauses', 'isolation'] as const).filter((control) => commands.has(inverses[control]));
}

function controlsOf(commands: NodeCommands, faults: ActiveFaults): Controls {
  const processes: Controls['processes'] = {
    kill: (node) => faults.cause(node, commands.has('kill') ? 'kill' : 'stop'),
    stop: (node) => faults.cause(node, commands.has('stop') ? 'stop' : 'kill'),
    start: (node) => faults.undo(node, 'start'),
  };
  const pauses: Controls['pauses'] = { pause: (node) => faults.cause(node, 'pause'), resume: (node) => faults.undo(node, 'resume') };
  const isolation: Controls['isolation'] = {
    isolate: (node) => faults.cause(node, 'isolate'),
    rejoin: (node) => faults.undo(node, 'rejoin'),
  };
  return {
    ...(commands.has('start') ? { processes } : {}),
    ...(commands.has('resume') ? { pauses } : {}),
    ...(commands.has('rejoin') ? { isolation } : {}),
  };
}

/** Checks the cluster, and returns the address of each node. */
async function inspectCluster({ url, connectOptions, cluster, commands }: ExternalTargetOptions): Promise<ReadonlyMap<string, string>> {
  await using ledger = await Ledgerline.connect(url, connectOptions);
  let status = await ledger.status();
  // A forwarded port or a DNS name may have changed while the user was asked to confirm.
  if (status.cluster !== cluster)
    throw usageError(`${url} now leads to cluster ${status.cluster}, not to the confirmed cluster ${cluster}`, 'check the URL');
  const ids = status.partitions[0]?.nodes.map(({ id }) => id).sort() ?? [];
  if (ids.join() !== [...commands.nodes].sort().join()) {
    throw usageError(
      `${commands.source}: nodes: lists ${commands.nodes.join(', ')}, but the members of the cluster are ${ids.join(', ')}`,
      'check that --url and --commands describe the same cluster, and list every member under nodes',
    );
  }
  for (let attempt = 1; attempt < HEALTH_ATTEMPTS && healthProblems(status).length > 0; attempt++) {
    await sleep(HEALTH_RETRY_MS);
    status = await ledger.status();
  }
  const problems = healthProblems(status);
  if (problems.length > 0) {
    throw new CommandError(`the cluster is not healthy, so no fault was injected: ${problems.join('; ')}`, {
      code: 'UNHEALTHY',
      hint: 'run `ledgerline doctor` with the same --url, and fix what it reports',
    });
  }
  const { members } = await ledger.members();
  return await findNodeAddresses({ url, tls: connectOptions.tls, cluster, members });
}

/** The conditions under which a fault could do lasting harm, or the run could not pass. Empty for a healthy cluster. */
export function healthProblems(status: ClusterStatus): string[] {
  const problems = status.partitions.flatMap(({ partition, committed, blocked, joint, nodes }) => [
    ...(committed === undefined ? [`partition ${partition} has no quorum`] : []),
    ...(blocked === undefined ? [] : [`partition ${partition} cannot commit (${blocked})`]),
    ...(joint === undefined ? [] : ['a membership change is in progress']),
    ...nodes.flatMap((node) => nodeProblem(node) ?? []),
  ]);
  if (status.isUpgradePending) problems.push('an upgrade has not been finalized');
  return [...new Set(problems)];
}

function nodeProblem({ id, role, isCutOff, storage }: NodeStatus): string | undefined {
  if (role === 'unreachable') return `${id} is unreachable`;
  if (role !== 'leader' && role !== 'follower') return `${id} is a ${role}`;
  if (isCutOff) return `${id} has no contact with the leader`;
  if (storage === undefined) return undefined;
  if (storage.isFull) return `the disk of ${id} is full`;
  if (storage.damagedRanges > 0 || storage.claim !== undefined) return `${id} has corrupt entries that await repair`;
  return storage.diverged.length > 0 ? `the state of ${id} differs from that of ${storage.diverged.join(', ')}` : undefined;
}
