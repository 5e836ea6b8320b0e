// Follows the administrative changes of the source during one pass. From the earlier ones, it derives how to repeat a
// change, and whether it has overtaken another.
import type { ScratchMap } from '../../../log/level/scratch-map.ts';
import { type Change, isOrdered, type LoggedTransaction, subjectOf } from '../source/logged-changes.ts';
import type { Verdict } from './finding.ts';
import { hasUnknownAccount, narrowed, originalOperations, settingsOf } from './requests.ts';

/** Stands for the restored offset of a change that is still to be made. */
export const PENDING = Number.MAX_SAFE_INTEGER;

/** What the source has done to an account or a grant so far. */
interface Subject {
  /** The highest restored offset of those changes. */
  readonly newOffset: number;
  readonly settings: readonly string[];
}

export class SourceChanges {
  readonly #scratch: ScratchMap;
  readonly #pass: number;
  /** The times before which excluded transactions had closed the period. */
  readonly #excludedCloses = new Set<number>();

  constructor(scratch: ScratchMap, pass: number) {
    this.#scratch = scratch;
    this.#pass = pass;
  }

  /** Call it for an excluded transaction that has not committed. */
  exclude({ changes }: LoggedTransaction): void {
    for (const one of changes) if (one.kind === 'closePeriod') this.#excludedCloses.add(one.before);
  }

  /** One operation for each change, as it was requested if the content hash shows that. */
  changesToRepeat(transaction: LoggedTransaction): readonly Change[] | undefined {
    const { kind, changes } = transaction;
    if (changes.length === 0) return changes;
    const original = kind === 'change' && changes.some((one) => one.kind === 'update') ? originalOperations(transaction) : undefined;
    return original ?? this.#narrowedChanges(transaction);
  }

  /** `undefined` if only the service can repeat them. */
  #narrowedChanges(transaction: LoggedTransaction): Change[] | undefined {
    const { changes } = transaction;
    if (hasUnknownAccount(transaction)) return undefined;
    // The log has the time of the excluded close, and only the service knows the one that it requested.
    if (changes.some((one) => one.kind === 'closePeriod' && this.#excludedCloses.has(one.before))) return undefined;
    const operations: Change[] = [];
    const latest = new Map<string, readonly string[]>();
    for (const change of changes) {
      if (change.kind !== 'update') {
        operations.push(change);
        continue;
      }
      const name = subjectOf(change);
      const before = latest.get(name) ?? this.#subject(name)?.settings;
      operations.push(narrowed(change, before ?? []));
      latest.set(name, settingsOf(change));
    }
    return operations;
  }

  /** A revocation that precedes the grant which it followed has the same content, and the opposite effect. */
  inOrder({ changes }: LoggedTransaction, verdict: Verdict): Verdict {
    const { result, newOffset } = verdict;
    if (result !== 'same' || newOffset === undefined) return verdict;
    const early = changes.find((change) => isOrdered(change) && (this.#subject(subjectOf(change))?.newOffset ?? 0) > newOffset);
    return early === undefined
      ? verdict
      : { result: 'differs', newOffset, difference: `it has overtaken an earlier change of ${subjectOf(early)}` };
  }

  #subject(name: string): Subject | undefined {
    const stored = this.#scratch.get(`${this.#pass} ${name}`);
    return stored === undefined ? undefined : JSON.parse(stored);
  }

  /** `newOffset` is that of its counterpart, 0 if it has none, or `PENDING`. */
  add({ changes }: LoggedTransaction, newOffset: number): void {
    for (const change of changes) {
      if (!isOrdered(change)) continue;
      const name = subjectOf(change);
      const settings = change.kind === 'update' ? settingsOf(change) : [];
      const subject: Subject = { newOffset: Math.max(newOffset, this.#subject(name)?.newOffset ?? 0), settings };
      this.#scratch.set(`${this.#pass} ${name}`, JSON.stringify(subject));
    }
  }
}
