// Interprets the `cluster` section of a node's configuration: whether the node bootstraps or joins, which nodes it
// dials to do so, and whether the configuration matches the data directory. The member list may have been edited since
// bootstrap.
import { createHash } from 'node:crypto';
import { Forming, type FormingConfig } from '../../consensus/node/membership/forming-machine.ts';
import { givenDifference, Joining } from '../../consensus/node/membership/joining-machine.ts';
import type { FormingMachine } from '../../consensus/ports/forming-protocol.ts';
import { type ClusterConfiguration, configurationDifference, configurationTextOf } from '../../consensus/ports/genesis.ts';
import type { Genesis, Member } from '../../consensus/vocabulary/types.ts';
import type { DataDirectory } from '../../log/data-directory.ts';
import { CommandError, EXIT } from '../shared/exit.ts';
import type { Log } from './log-lines.ts';
import type { PartitionFiles } from './partition-files.ts';
import type { FormingCluster, InitialMember, ServerConfig } from './server-config.ts';

type StoredState = Pick<DataDirectory, 'identity' | 'genesisText' | 'joined' | 'restoredFrom' | 'isRestoredPaused' | 'isDrill'>;

/** The state machine that bootstraps or joins the cluster, and the peers that it contacts. */
export interface ClusterEntry {
  readonly machine: FormingMachine;
  readonly peers: readonly { readonly id: string; readonly peerAddress: string }[];
  /** Set if `initialMembers` differs from the list that the cluster was bootstrapped with. */
  readonly changedMembers?: ChangedMembers | undefined;
}

/** A list of initial members that differs from the genesis. */
export interface ChangedMembers {
  readonly members: readonly InitialMember[];
  readonly genesis: Genesis;
  /** The error to throw if these members turn out to belong to another cluster. */
  readonly error: CommandError;
}

/** Throws `CommandError` if the configuration contradicts the data directory. State machine errors propagate. */
export function clusterEntryOf(
  config: ServerConfig,
  directory: StoredState,
  { newestMembership, blocker }: Pick<FormingConfig, 'newestMembership' | 'blocker'>,
): ClusterEntry {
  const { cluster, node } = config;
  const common = {
    id: node.id,
    incarnation: directory.identity.incarnation,
    hasStableIdentities: config.pod !== undefined,
    genesis: directory.genesisText,
    joined: directory.joined,
    hash: (text: string) => createHash('sha256').update(text, 'utf8').digest('hex'),
    newestMembership,
  };
  const entry: ClusterEntry =
    cluster.kind === 'join'
      ? {
          machine: new Joining({ ...common, addresses: cluster.join, given: cluster }),
          peers: cluster.join.map((address) => ({ id: address, peerAddress: address })),
        }
      : {
          machine: new Forming({
            ...common,
            configuration: configurationOf(cluster, directory),
            laterIdentities: config.pod?.later.map(({ id }) => id),
            blocker,
          }),
          peers: [...cluster.initialMembers, ...(config.pod?.later ?? [])]
            .filter(({ id }) => id !== node.id)
            .map(({ id, peer }) => ({ id, peerAddress: peer })),
        };
  const { genesis } = entry.machine;
  if (genesis !== undefined) return { ...entry, changedMembers: checkConfiguration(config, genesis, directory) };
  if (cluster.kind === 'join') checkNotRestored(config, directory.restoredFrom);
  return entry;
}

/** The settings on which all nodes must agree at bootstrap, including the backup that they were restored from. */
function configurationOf(
  { partitions, limits, acknowledge, initialMembers }: FormingCluster,
  { restoredFrom, isRestoredPaused, isDrill }: StoredState,
): ClusterConfiguration {
  return {
    partitions,
    limits,
    ...(acknowledge === 'received' ? { acknowledge } : {}),
    ...(restoredFrom === undefined ? {} : { restoredFrom }),
    ...(isRestoredPaused && { paused: true }),
    ...(isDrill && { drill: true }),
    members: initialMembers.map(({ id, peer, client }) => ({ id, peerAddress: peer, clientAddress: client })),
  };
}

/**
 * The genesis is immutable, so a configuration that contradicts it describes another cluster. For a node that joined,
 * only the explicitly set values are compared, because its members are in the log. Membership can change, so a
 * different member list is returned instead of rejected.
 */
function checkConfiguration(config: ServerConfig, genesis: Genesis, directory: StoredState): ChangedMembers | undefined {
  const { cluster } = config;
  if (cluster.kind === 'join' || directory.joined !== undefined) {
    const difference = givenDifference(cluster, genesis);
    if (difference !== undefined) throw wrongCluster(config, genesis, difference);
    return undefined;
  }
  const given = configurationOf(cluster, directory);
  const formed = configurationTextOf(genesis);
  const difference = configurationDifference(configurationTextOf({ ...given, members: genesis.members }), formed);
  if (difference !== undefined) throw wrongCluster(config, genesis, difference);
  const changed = configurationDifference(configurationTextOf(given), formed);
  return changed && { members: cluster.initialMembers, genesis, error: wrongCluster(config, genesis, changed) };
}

/**
 * Logs that the configured member list differs from the genesis. Throws if it belongs to another cluster, that is, if
 * none of its entries matches the id and address of a past or present member.
 */
export async function checkChangedMembers(
  { members, genesis, error }: ChangedMembers,
  files: Pick<PartitionFiles, 'everyMember'>,
  log: Log,
): Promise<void> {
  const isAmong = (known: readonly Member[]) =>
    members.some(({ id, peer }) => known.some((member) => member.id === id && member.peerAddress === peer));
  // Read the log only if the genesis has no match.
  if (!isAmong(genesis.members) && !isAmong(await files.everyMember(genesis))) throw error;
  log('other-initial-members', { initialMembers: members.map(({ id }) => id) });
}

function wrongCluster(
  { file, node }: ServerConfig,
  { clusterId }: Genesis,
  { key, ours, theirs }: { readonly key: string; readonly ours: string; readonly theirs: string },
): CommandError {
  return new CommandError(
    `${file}: cluster.${key} is ${ours}, but ${node.data} belongs to cluster ${clusterId}, which was bootstrapped with ${theirs}`,
    {
      code: 'WRONG_CLUSTER',
      hint: 'give the node the data directory of this cluster, or restore the settings that the cluster was bootstrapped with',
    },
  );
}

/** A restored backup can only bootstrap a new cluster. It cannot join a running one. */
function checkNotRestored({ file, node }: ServerConfig, restoredFrom: string | undefined): void {
  if (restoredFrom === undefined) return;
  throw new CommandError(`${file}: cluster.join is given, but ${node.data} was restored from a backup`, {
    exit: EXIT.usage,
    code: 'CONFIG',
    hint: 'bootstrap a new cluster with cluster.initialMembers, or let the node join with an empty data directory: it gets the log from the others',
  });
}
