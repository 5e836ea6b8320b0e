// Runs the scans of one partition step by step, and bounds their number and their memory. A scan that completes in its
// first step does not count toward the limits. The reader of an aborted scan gets a refusal, and can resume.
import type { AccountScan, ScanPart } from '../../ports/account-reads.ts';
import type { ReleaseBudget } from '../../ports/service.ts';
import type { Cancel } from '../../ports/timers.ts';
import { ACCOUNT_SCAN_CHECK_MS, ACCOUNT_SCAN_IDLE_MS, ACCOUNT_SCANS_BYTES_MAX, ACCOUNT_SCANS_MAX } from '../../vocabulary/limits.ts';
import type { Refusal } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { READ_SHARE_MIN } from '../background/read-throttle.ts';
import type { ReadPacer } from './read-pacer.ts';
import type { ScanSteps } from './scan-steps.ts';

const SHUTTING_DOWN: Refusal = { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'none' };
const TOO_MANY = overloaded(`the node is already serving ${ACCOUNT_SCANS_MAX} long reads of accounts in this partition`);
const TOO_LARGE = overloaded('too many accounts changed during a long read: read faster, or when there is less load');

export interface Steps extends Pick<ScanSteps, 'close' | 'memoryBytes' | 'heapBytes'> {
  /** The next step reads what was written during the scan. If it were throttled, the writers could outrun it. */
  readonly isCatchingUp?: boolean;
  /** A refusal ends the scan. */
  next(release?: ReleaseBudget): ScanPart | Promise<ScanPart | Refusal>;
}

type Context = Pick<PartitionContext, 'partition' | 'budget' | 'timers' | 'closableTimers'>;

interface Scan {
  readonly steps: Steps;
  /** The time of its latest step, on the monotonic clock. */
  steppedAt: number;
  /** The cost of that step. It is infinite before the first, and after one that read from the disk. */
  costMs: number;
  /** Set once the scan has ended: the refusal that further steps return. */
  end: Refusal | undefined;
}

export class OpenScans {
  readonly #context: Context;
  readonly #pacer: ReadPacer;
  /** The oldest first. */
  readonly #open = new Set<Scan>();
  #timer: Cancel | undefined;

  constructor(context: Context, pacer: ReadPacer) {
    this.#context = context;
    this.#pacer = pacer;
    context.budget.scanBytes.track(context.partition, () => this.#total('heapBytes'));
  }

  /** `checkRefusal` is called before each step, and aborts the scan if it returns a refusal. */
  open(steps: Steps, checkRefusal: () => Refusal | undefined): AccountScan {
    const scan: Scan = { steps, steppedAt: 0, costMs: Number.POSITIVE_INFINITY, end: undefined };
    this.#pacer.charge('call');
    return {
      kind: 'scan',
      next: async (release) => {
        // A scan has many short steps. If each waited for the charges of all readers, the scan would take minutes.
        const waitMsMax = (scan.costMs * Math.max(1, this.#open.size)) / READ_SHARE_MIN;
        if (!steps.isCatchingUp) await this.#pacer.throttle(release, waitMsMax);
        return this.#pacer.run(() => this.#step(scan, checkRefusal(), release));
      },
      close: () => this.#end(scan, SHUTTING_DOWN),
    };
  }

  close(): void {
    for (const scan of this.#open) this.#end(scan, SHUTTING_DOWN);
  }

  async #step(scan: Scan, checkRefusal: Refusal | undefined, release?: ReleaseBudget): Promise<ScanPart | Refusal> {
    if (checkRefusal !== undefined) this.#end(scan, checkRefusal);
    if (scan.end !== undefined) return scan.end;
    const { timers } = this.#context;
    const startedAt = timers.monotonic();
    const step = this.#pacer.timed(() => scan.steps.next(release));
    scan.costMs = step instanceof Promise ? Number.POSITIVE_INFINITY : timers.monotonic() - startedAt;
    const part = await step;
    if (part.kind === 'refused') this.#end(scan, part);
    if (part.kind === 'refused' || scan.end !== undefined) return scan.end ?? part;
    scan.costMs += this.#pacer.charge('message');
    scan.costMs += this.#pacer.charge('scannedItem', part.accounts.length + part.holds.length + part.children.length);
    scan.steppedAt = timers.monotonic();
    if (part.isLast) this.#end(scan, SHUTTING_DOWN);
    else if (!this.#open.has(scan) && !this.#maybeAdmit(scan)) return TOO_MANY;
    return part;
  }

  #maybeAdmit(scan: Scan): boolean {
    const displaced = this.#open.size < ACCOUNT_SCANS_MAX ? undefined : (this.#findIdleScan() ?? scan);
    if (displaced !== undefined) this.#end(displaced, TOO_MANY);
    if (displaced === scan) return false;
    this.#open.add(scan);
    // Transfers add before-images to the scans' table views, so memory grows even while no scan is advancing.
    this.#timer ??= this.#context.timers.every(ACCOUNT_SCAN_CHECK_MS, () => this.#limitMemory());
    return true;
  }

  /** Aborts idle scans first, and then the newest, so that the oldest active scan can finish. */
  #limitMemory(): void {
    const { budget, partition } = this.#context;
    while (this.#open.size > 0) {
      if (this.#total('memoryBytes') <= ACCOUNT_SCANS_BYTES_MAX && budget.scanBytes.hasCapacity(partition, { more: 0 })) return;
      this.#end(this.#findIdleScan() ?? ([...this.#open].at(-1) as Scan), TOO_LARGE);
    }
  }

  #total(measure: 'memoryBytes' | 'heapBytes'): number {
    return [...this.#open].reduce((bytes, { steps }) => bytes + steps[measure], 0);
  }

  #findIdleScan(): Scan | undefined {
    const now = this.#context.timers.monotonic();
    return [...this.#open].find(({ steppedAt }) => now - steppedAt >= ACCOUNT_SCAN_IDLE_MS);
  }

  #end(scan: Scan, refusal: Refusal): void {
    if (scan.end !== undefined) return;
    scan.end = refusal;
    scan.steps.close();
    this.#open.delete(scan);
    if (this.#open.size > 0) return;
    this.#timer?.();
    this.#timer = undefined;
  }
}

function overloaded(detail: string): Refusal {
  return { kind: 'refused', code: 'OVERLOADED', outcome: 'none', detail };
}
