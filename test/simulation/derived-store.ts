// The packs and stored balances of a simulated archive. Unlike its chunks, they are real bytes, so the real codecs must
// detect what the store does to them: it loses them, flips bits, and keeps only the first part of an upload.
import type { Random } from '../../cmd/shared/random.ts';
import { objectDamaged } from '../../log/archive/archive-errors.ts';
import { ArchiveError, type DerivedObjects } from '../../log/archive/archive-types.ts';
import { PACK_LIMITS, type PackLimits } from '../../log/archive/pack/pack-job.ts';
import type { ArchivedObjects } from './archived-objects.ts';
import type { Coverage } from './coverage.ts';

/** A history of 20 s then has several packs of several blocks, and many days. */
export const SMALL_PACK_LIMITS: PackLimits = {
  ...PACK_LIMITS,
  chunksMax: 4,
  chunksMin: 1,
  blockBytes: 4096,
  dayMs: 700,
  balancesTransactionsMin: 2,
  reviewMs: 500,
};

export type DerivedKind = 'packs' | 'balances';

/** The store as one request finds it. */
export interface StoreView {
  readonly objects: ArchivedObjects;
  readonly fault: string | undefined;
}

export interface DerivedStoreOptions {
  readonly cluster: string;
  readonly partition: number;
  readonly request: <T>(act: (view: StoreView) => T | ArchiveError) => Promise<T>;
  readonly random: Random;
  readonly coverage: Coverage;
}

export function simulatedDerivedObjects(kind: DerivedKind, options: DerivedStoreOptions): DerivedObjects {
  const { cluster, partition, request, random, coverage } = options;
  const locate = (number: number) => ({ cluster, partition, number, url: `${kind} ${number}` });
  return {
    locate,
    async *numbers(numberMax = Number.POSITIVE_INFINITY) {
      const numbers = await request(({ objects }) => [...objects[kind].keys()]);
      yield* numbers.filter((number) => number <= numberMax).sort((left, right) => right - left);
    },
    create: (number, parts) =>
      request(({ objects, fault }) => {
        if (fault === 'vanished') return new ArchiveError('STORE', { what: 'the request was refused', next: 'Check the store.' });
        const bytes = new Uint8Array(Buffer.concat(parts));
        const isCreated = !objects[kind].has(number);
        if (!isCreated) coverage.hit(`${kind}: raced`);
        else if (fault !== 'dropping') objects[kind].set(number, fault === 'truncating' ? truncated(bytes, random) : bytes);
        return { isCreated, bytes: bytes.length };
      }),
    part: (number, sizes, count = 1) =>
      request(({ objects, fault }) => {
        const end = sizes.reduce((sum, size) => sum + size, 0);
        const bytes = objects[kind].get(number);
        if (bytes === undefined) return undefined;
        if (bytes.length < end) return objectDamaged(locate(number).url, 'it is truncated');
        if (sizes.length > 1) coverage.hit(`${kind}: read`);
        const part = bytes.slice(end - sizes.slice(-count).reduce((sum, size) => sum + size, 0), end);
        return fault === 'garbled' && random.chance(0.5) ? flipped(part, random) : part;
      }),
  };
}

/** Loses, corrupts or truncates one object. Returns a description, or `undefined` if there was none. */
export function damageDerived(objects: ArchivedObjects, random: Random): string | undefined {
  const kind = random.pick(['packs', objects.balances.size > 0 ? 'balances' : 'packs', 'balances'] as const);
  if (objects[kind].size === 0) return undefined;
  const [number, bytes] = random.pick([...objects[kind]]);
  const how = random.pick(['lost', 'corrupt', 'corrupt', 'half written'] as const);
  if (how === 'lost') objects[kind].delete(number);
  else objects[kind].set(number, (how === 'corrupt' ? flipped : truncated)(bytes, random));
  return `${kind}: ${how}`;
}

/** The bit is more often near the end, because most of a small pack is its index. */
function flipped(bytes: Uint8Array, random: Random): Uint8Array {
  const copy = bytes.slice();
  const at = random.integer(random.chance(0.7) ? Math.max(0, copy.length - 1000) : 0, Math.max(0, copy.length - 1));
  copy[at] = (copy[at] ?? 0) ^ (1 << random.integer(0, 7));
  return copy;
}

function truncated(bytes: Uint8Array, random: Random): Uint8Array {
  return bytes.slice(0, Math.max(0, bytes.length - random.integer(1, random.pick([1000, bytes.length + 1]))));
}
