// The account reads of one simulated call to a node, and the check of their refusals. The callers check the responses.
import type { AccountAnswer, AccountQuery, AccountScanQuery, ScanPart } from '../../consensus/ports/account-reads.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { Refusal } from '../../consensus/vocabulary/types.ts';
import type { Format } from '../support/account-books.ts';
import type { AccountModel } from '../support/account-model.ts';
import { show } from './account-checker.ts';
import { type Coverage, REPORT_ADVANCED } from './coverage.ts';
import type { Report } from './violation.ts';

const READ_MS = 300;

/** A node's response, and the model's value at the same offset. */
export interface Read {
  readonly kind: string;
  /** The newest offset that the response reflects. `undefined` for a historical read. */
  readonly offset: number | undefined;
  readonly found: unknown;
  /** Called once the model has everything that the node has committed. */
  readonly expected: (model: AccountModel) => unknown;
}

/** Returns the first offset that a read needs from the log. COMPACTED is valid only if that offset was compacted. */
export type FirstNeeded = () => number;

export interface AccountQueriesOptions {
  readonly service: PartitionService;
  /** The committed offset when the call arrived. */
  readonly floor: number;
  /** The cluster format when the call arrived. */
  readonly format: Format;
  /** The name of the caller, if it is scoped. */
  readonly scope?: string;
  readonly report: Report;
  readonly coverage: Coverage;
}

/** Each method returns `undefined` if the node refuses. */
export class AccountQueries {
  readonly floor: number;
  /** The latest query, for the report of a violation. */
  asked: AccountQuery | AccountScanQuery | undefined;
  /** Whether a query was refused as FORBIDDEN. */
  isForbidden = false;
  readonly #options: AccountQueriesOptions;

  constructor(options: AccountQueriesOptions) {
    this.floor = options.floor;
    this.#options = options;
  }

  /** The first offset that the node retains. */
  get firstOffset(): number {
    return this.#options.service.firstOffset();
  }

  async query(query: AccountQuery, firstNeeded?: FirstNeeded): Promise<AccountAnswer | undefined> {
    this.asked = query;
    const { service, scope } = this.#options;
    const answer = await service.readAccounts(query, { timeoutMs: READ_MS, schedule: (read) => read(), scope });
    return answer.kind === 'refused' ? this.#check(answer, firstNeeded) : answer;
  }

  /** Returns all parts as one. */
  async scan(query: AccountScanQuery, firstNeeded?: FirstNeeded): Promise<ScanPart | undefined> {
    this.asked = query;
    const scan = await this.#options.service.scanAccounts(query, READ_MS, this.#options.scope);
    if (scan.kind === 'refused') return this.#check(scan, firstNeeded);
    for (const parts: ScanPart[] = []; ; ) {
      const part = await scan.next();
      if (part.kind === 'refused') return this.#check(part, firstNeeded);
      if (parts.every(({ progress }) => (progress?.done ?? 0) < (part.progress?.done ?? 0))) this.#options.coverage.hit(REPORT_ADVANCED);
      parts.push(part);
      if (!part.isLast) continue;
      return {
        ...part,
        accounts: parts.flatMap(({ accounts }) => accounts),
        holds: parts.flatMap(({ holds }) => holds),
        totals: parts.flatMap(({ totals }) => totals),
        children: parts.flatMap(({ children }) => children),
      };
    }
  }

  #check(refusal: Refusal, firstNeeded: FirstNeeded = () => Number.POSITIVE_INFINITY): undefined {
    const { code, offset = 0 } = refusal;
    this.isForbidden ||= code === 'FORBIDDEN';
    const isWrong =
      code === 'INVALID' ||
      (code === 'FORBIDDEN' && this.#options.scope === undefined) ||
      (code === 'NOT_FINALIZED' && this.#options.format >= 3) ||
      (code === 'COMPACTED' && Math.max(1, firstNeeded()) >= offset);
    if (isWrong) this.#options.report('answer', `${show(this.asked)} is refused with ${show(refusal)}`);
    if (code === 'COMPACTED') this.#options.coverage.hit('accounts: read below retention');
    if (code === 'COMPACTED' && this.asked !== undefined && 'hold' in this.asked && this.asked.hold !== undefined)
      this.#options.coverage.hit(`cards: read ${this.asked.kind} below retention`);
  }
}
