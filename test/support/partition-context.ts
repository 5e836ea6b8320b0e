// What a part of a partition works with, for tests of one part: nothing happens by itself, and nothing may fail.
import assert from 'node:assert/strict';
import { ClosableTimers } from '../../consensus/node/background/closable-timers.ts';
import type { PartitionContext, PartitionHost } from '../../consensus/node/background/context.ts';
import type { FreeSpace } from '../../consensus/node/background/free-space.ts';
import { FullDisks } from '../../consensus/node/background/full-disks.ts';
import { MemoryBudget } from '../../consensus/node/background/memory-budget.ts';
import { SharedDelay } from '../../consensus/node/background/shared-delay.ts';
import { StorageLock } from '../../consensus/node/background/storage-lock.ts';
import { Fitness } from '../../consensus/node/leadership/fitness.ts';
import type { KnownPeers } from '../../consensus/node/membership/known-peers.ts';
import { NEWS_MS_MIN } from '../../consensus/vocabulary/limits.ts';
import type { Genesis, NodeId } from '../../consensus/vocabulary/types.ts';
import { chainDigest } from '../../log/format/chain-digest.ts';
import { VirtualTime } from './virtual-time.ts';

export const CLUSTER = 'c'.repeat(64);

/**
 * Of partition 1 on n1. What a test names is there, beside what every part may use; the rest is not. `node`: what the
 * part asks of the node.
 */
export function partitionContext(named: Partial<PartitionContext>, node: Partial<PartitionHost> = {}): PartitionContext {
  const timers = named.timers ?? new VirtualTime();
  const context: Partial<PartitionContext> = {
    partition: 1,
    id: 'n1' as NodeId,
    genesis: { clusterId: CLUSTER } as Partial<Genesis> as Genesis,
    timers,
    chainDigest,
    space: { isFull: false, wrote: () => undefined, look: () => undefined } as Partial<FreeSpace> as FreeSpace,
    fullDisks: new FullDisks(named.id ?? ('n1' as NodeId), named.space ?? { isFull: false }),
    fitness: new Fitness({ isFull: () => false, isClockFar: () => false }),
    budget: new MemoryBudget(1),
    lock: new StorageLock(),
    delay: new SharedDelay(timers, NEWS_MS_MIN),
    pauses: new ClosableTimers(timers),
    replica: () => undefined,
    background: (work) => void work().catch(failed),
    node: { everyone: () => [], handleMembershipChanged: () => undefined, ...node } as PartitionHost,
    observe: () => undefined,
    fatal: failed,
    ...named,
  };
  return context as PartitionContext;
}

/** A node that knows of these others, and of no more. */
export function knownPeers(...others: readonly string[]): KnownPeers {
  const peers: Partial<KnownPeers> = { all: () => others as readonly NodeId[], lookFurther: async () => false };
  return peers as KnownPeers;
}

function failed(error: unknown): void {
  assert.fail(String(error));
}
