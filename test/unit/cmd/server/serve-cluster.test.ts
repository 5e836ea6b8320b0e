// Whether a node's configuration matches the cluster of its data directory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Log } from '../../../../cmd/server/log-lines.ts';
import { checkChangedMembers, clusterEntryOf } from '../../../../cmd/server/serve-cluster.ts';
import type { FormingCluster, InitialMember, ServerConfig } from '../../../../cmd/server/server-config.ts';
import { CommandError } from '../../../../cmd/shared/exit.ts';
import { genesisTextOf } from '../../../../consensus/ports/genesis.ts';
import type { MemberRecord } from '../../../../consensus/ports/membership.ts';
import { DEFAULT_STORAGE_OPTIONS } from '../../../../consensus/ports/storage-options.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { DEFAULT_CLIENT_LIMITS } from '../../../../rpc/limits/client-usage.ts';

const at = (id: string, host = id): InitialMember => ({ id: id as NodeId, peer: `${host}:1`, client: `${host}:2` });
const THREE = [at('n1'), at('n2'), at('n3')];

function memberOf({ id, peer, client }: InitialMember): MemberRecord {
  return { id, peerAddress: peer, clientAddress: client, incarnation: '1'.repeat(32), memberSince: 0 };
}

const members = THREE.map(memberOf).map(({ memberSince: _, ...member }) => member);
const GENESIS = genesisTextOf({ formatVersion: 1, partitions: 2, limits: DEFAULT_CLUSTER_LIMITS, members });

/** Compares this configuration with the data directory of n1. */
function changedOf(initialMembers: readonly InitialMember[], changes: Partial<FormingCluster> = {}) {
  const cluster = {
    kind: 'form',
    initialMembers,
    partitions: 2,
    limits: DEFAULT_CLUSTER_LIMITS,
    acknowledge: 'durable',
    ...changes,
  } as const;
  const config: ServerConfig = {
    file: 'node.yaml',
    node: { id: 'n1' as NodeId, data: 'data' },
    listen: { client: 'n1:2', peer: 'n1:1' },
    cluster,
    storage: DEFAULT_STORAGE_OPTIONS,
    log: { level: 'info' },
    audit: {},
    limits: DEFAULT_CLIENT_LIMITS,
    metrics: {},
    tracing: {},
    accounts: { limitsRole: 'admin' },
  };
  const identity = { nodeId: 'n1' as NodeId, incarnation: '1'.repeat(32) };
  const held = { identity, genesisText: GENESIS, joined: undefined, restoredFrom: undefined };
  return clusterEntryOf(config, held, { newestMembership: () => undefined }).changedMembers;
}

/** Returns what the node logs about this list, or its error code. `known` has the members in its log. */
async function verdict(initialMembers: readonly InitialMember[], known: readonly InitialMember[] = THREE): Promise<string> {
  const changed = changedOf(initialMembers);
  if (changed === undefined) return 'as formed';
  const logged: string[] = [];
  const log: Log = (_, fields) => void logged.push(String(fields?.initialMembers));
  try {
    await checkChangedMembers(changed, { everyMember: async () => known.map(memberOf) }, log);
    return logged.join();
  } catch (error) {
    return error instanceof CommandError ? error.code : String(error);
  }
}

test('updated initial members are logged, and those of another cluster are rejected', async () => {
  assert.equal(await verdict(THREE), 'as formed');
  assert.equal(await verdict([at('n1'), at('n4'), at('n5')]), 'n1,n4,n5');
  assert.equal(await verdict([at('n1', 'm1'), at('n2'), at('n3')]), 'n1,n2,n3');
  const moved = [at('n1', 'm1'), at('n2', 'm2'), at('n3', 'm3')];
  assert.equal(await verdict(moved), 'WRONG_CLUSTER');
  assert.equal(await verdict(moved, [at('n1'), at('n2'), at('n3', 'm3')]), 'n1,n2,n3', 'the log knows where n3 is now');
});

test('all other settings must keep their bootstrap values', () => {
  const wrong = { code: 'WRONG_CLUSTER', message: /cluster\.partitions is 3, but .* bootstrapped with 2/ };
  assert.throws(() => changedOf(THREE, { partitions: 3 }), wrong);
  assert.throws(() => changedOf([at('n1'), at('n4')], { partitions: 3 }), wrong);
});
