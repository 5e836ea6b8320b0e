// Makes the archive's store lose data: it vanishes, is swapped for an empty one, malfunctions, or loses or corrupts
// objects. archive-store.ts implements the effects on requests, and archive-audit.ts checks the outcome.
import type { Random } from '../../cmd/shared/random.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { ABSENCE_KINDS, type ArchiveStore, MALFUNCTION_KINDS, type StoreFault } from './archive-store.ts';
import type { ArchivedObjects } from './archived-objects.ts';
import type { Scheduler } from './scheduler.ts';

export const OBJECT_DAMAGE_KINDS = ['lost-chunks', 'corrupt-chunks', 'lost-snapshot', 'corrupt-snapshot'] as const;
export const DAMAGE_KINDS = [...ABSENCE_KINDS, ...MALFUNCTION_KINDS, ...OBJECT_DAMAGE_KINDS] as const;

export type DamageKind = (typeof DAMAGE_KINDS)[number];

/** The mean duration of a fault that is not lasting. */
const FAULT_MS = 3000;
/** The fraction of absences that last until the nodes have reported them. */
const LASTING_SHARE = 0.2;
/** The fraction of faults that affect only one node. */
const ONE_NODE_SHARE = 0.4;
/** The fraction of chunk faults that affect all chunks. The others affect a few neighbours. */
const ALL_CHUNKS_SHARE = 0.1;
const NEIGHBOURS_MAX = 3;

export interface DamageOptions {
  readonly store: ArchiveStore;
  readonly node: NodeId;
  readonly scheduler: Scheduler;
  readonly random: Random;
  /** The fraction of chunk faults that target the newest chunks. The nodes have their entries, and soon delete them. */
  readonly recentShare: number;
}

/** Returns a description of the damage, or `undefined` if there was no object to damage. */
export function damageStore(kind: DamageKind, options: DamageOptions): string | undefined {
  const { store, node, scheduler, random } = options;
  const checkers = [...store.checkers.values()];
  if (kind === 'lost-chunks' || kind === 'corrupt-chunks' || kind === 'lost-snapshot' || kind === 'corrupt-snapshot') {
    const checker = random.pick(checkers);
    const damage = kind === 'lost-chunks' || kind === 'corrupt-chunks' ? damageChunks : damageSnapshot;
    const what = damage(checker.objects, kind === 'lost-chunks' || kind === 'lost-snapshot' ? 'lose' : 'corrupt', options);
    if (what !== undefined) checker.isDamaged = true;
    return what;
  }
  const isLasting = (kind === 'vanished' || kind === 'swapped') && random.chance(LASTING_SHARE);
  const fault: StoreFault = { kind, node: random.chance(ONE_NODE_SHARE) ? node : undefined, isLasting, strays: new Map() };
  for (const checker of checkers) checker.isDamaged = true;
  store.faults.add(fault);
  const ms = Math.round(random.exponential(FAULT_MS));
  if (!isLasting) scheduler.after(ms, () => store.faults.delete(fault));
  return `for ${fault.node ?? 'all'}, ${isLasting ? 'lasting' : `${ms} ms`}`;
}

function damageChunks(objects: ArchivedObjects, how: 'lose' | 'corrupt', { random, recentShare }: DamageOptions): string | undefined {
  const newest = objects.lastNumber();
  if (newest === 0) return undefined;
  const isAll = random.chance(ALL_CHUNKS_SHARE);
  const to = isAll ? newest : random.integer(random.chance(recentShare) ? Math.max(1, newest - 1) : 1, newest);
  const from = isAll ? 1 : Math.max(1, to + 1 - random.integer(1, NEIGHBOURS_MAX));
  for (let number = from; number <= to; number++) {
    const stored = objects.chunks.get(number);
    if (how === 'lose') objects.chunks.delete(number);
    else if (stored !== undefined) stored.corruption = random.pick(['head', 'body'] as const);
  }
  return `${from}..${to} of ${newest}`;
}

function damageSnapshot({ snapshots }: ArchivedObjects, how: 'lose' | 'corrupt', { random }: DamageOptions): string | undefined {
  const stored = snapshots.get(Math.max(...snapshots.keys()));
  if (stored === undefined) return undefined;
  if (how === 'lose') snapshots.delete(stored.info.index);
  // A node reads a snapshot again only after a day, which is longer than any history.
  else stored.corruption = stored.isRead || random.chance(0.5) ? 'head' : 'body';
  return `of entry ${stored.info.index}`;
}
