// The runs of `reconcile` that a sequence of voids records, and the keys of those voids (log/FORMAT.md).
// reconciliation-record.ts reads and writes them.
import { randomBytes } from 'node:crypto';
import { resumeKeyOf } from '@ledgerline/client/internal';

/** The hexadecimal digits of the fields of a key. With the one of its kind, they are as many as in a resume key. */
const CLUSTER_DIGITS = 8;
const SOURCE_DIGITS = 6;
const END_DIGITS = 13;
const RANDOM_DIGITS = 4;
const KINDS = { start: '0', begun: 'b', clean: 'c' } as const;
const FIELDS = /^([bc])([0-9a-f]{6})([0-9a-f]{13})[0-9a-f]{4}$/;

/** The source of a run: the id of its cluster or the first digits of that id, and its last offset. */
export interface RecordedSource {
  readonly cluster: string;
  readonly end: number;
}

export interface Run extends RecordedSource {
  readonly kind: 'begun' | 'clean';
}

export function startKeyOf(cluster: string): string {
  return prefixOf(cluster) + KINDS.start + '0'.repeat(SOURCE_DIGITS + END_DIGITS + RANDOM_DIGITS);
}

/** A new key for the record of `cluster`. */
export function runKeyOf(cluster: string, run: Run): string {
  const fields = digitsOf(run.cluster) + run.end.toString(16).padStart(END_DIGITS, '0');
  return prefixOf(cluster) + KINDS[run.kind] + fields + randomBytes(RANDOM_DIGITS / 2).toString('hex');
}

/** `undefined` unless the key records a run in the record of `cluster`. */
export function runOf(key: string, cluster: string): Run | undefined {
  const prefix = prefixOf(cluster);
  const [, kind, source = '', end = ''] = (key.startsWith(prefix) ? FIELDS.exec(key.slice(prefix.length)) : undefined) ?? [];
  return kind === undefined
    ? undefined
    : { kind: kind === KINDS.begun ? 'begun' : 'clean', cluster: source, end: Number.parseInt(end, 16) };
}

function prefixOf(cluster: string): string {
  return resumeKeyOf(cluster.slice(0, CLUSTER_DIGITS));
}

function digitsOf(cluster: string): string {
  return cluster.slice(0, SOURCE_DIGITS);
}

export class RecordedRuns {
  /** For each old cluster with an unfinished run, the offset that the source of a clean run must reach. */
  readonly #unfinished = new Map<string, number>();
  /** For each old cluster with a clean run, the highest offset that its source reached. */
  readonly #clean = new Map<string, number>();

  get unfinished(): RecordedSource[] {
    return [...this.#unfinished].map(([cluster, end]) => ({ cluster, end }));
  }

  get clean(): RecordedSource[] {
    return [...this.#clean].map(([cluster, end]) => ({ cluster, end })).filter(({ cluster }) => !this.#unfinished.has(cluster));
  }

  stateOf(cluster: string): 'absent' | 'unfinished' | 'clean' {
    if (this.#unfinished.has(digitsOf(cluster))) return 'unfinished';
    return this.#clean.has(digitsOf(cluster)) ? 'clean' : 'absent';
  }

  /** Whether the cluster is unfinished until a run with this source is clean. */
  hasBegun({ cluster, end }: RecordedSource): boolean {
    return (this.#unfinished.get(digitsOf(cluster)) ?? -1) >= end;
  }

  /** Whether a run with such a source was clean, and no later one that it could finish has begun. */
  hasClean({ cluster, end }: RecordedSource): boolean {
    return (this.#clean.get(digitsOf(cluster)) ?? -1) >= end && !this.#isClearedBy(digitsOf(cluster), end);
  }

  /** Call it in log order. */
  add({ kind, end, ...run }: Run): void {
    const cluster = digitsOf(run.cluster);
    const ends = kind === 'begun' ? this.#unfinished : this.#clean;
    ends.set(cluster, Math.max(end, ends.get(cluster) ?? 0));
    if (kind === 'clean' && this.#isClearedBy(cluster, end)) this.#unfinished.delete(cluster);
  }

  #isClearedBy(cluster: string, end: number): boolean {
    return end >= (this.#unfinished.get(cluster) ?? Number.POSITIVE_INFINITY);
  }
}
