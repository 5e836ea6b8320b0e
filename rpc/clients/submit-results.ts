// The results of a submit stream that wait to be sent, and their division into responses.
import { CLIENT_RESPONSE_RESULTS_MAX, DECODED_VALUE_BYTES } from '../../consensus/vocabulary/limits.ts';
import { accountOutcomesOf, type ResultRun } from '../protocol/submit-codec.ts';

/** The maximum size of the account outcomes in one response. A single larger outcome is sent alone. */
const RESPONSE_OUTCOME_BYTES_MAX = 1024 * 1024;

export class SubmitResults {
  #runs: ResultRun[] = [];
  #transactions = 0;
  #outcomeBytes = 0;

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  get transactions(): number {
    return this.#transactions;
  }

  get outcomeBytes(): number {
    return this.#outcomeBytes;
  }

  get memoryBytes(): number {
    return this.#outcomeBytes + this.#runs.length * DECODED_VALUE_BYTES;
  }

  /** Queues the results of `count` transactions, individually if their outcomes do not fit in one response. */
  add(run: ResultRun, count: number): void {
    const bytes = outcomeBytesOf(run);
    this.#outcomeBytes += bytes;
    this.#transactions += count;
    const { id, result, accountOutcomes } = run;
    if (bytes <= RESPONSE_OUTCOME_BYTES_MAX || accountOutcomes === undefined || result.kind !== 'committed') this.#runs.push(run);
    else {
      for (const [at, accountOutcome] of accountOutcomes.entries())
        this.#runs.push({ id: id + at, result: { ...result, offset: result.offset + at, accountOutcome } });
    }
  }

  /** Removes as many results as fit into one response. */
  takeResponse(): readonly ResultRun[] {
    let runs = 0;
    let transactions = 0;
    let bytes = 0;
    for (const run of this.#runs) {
      const { count = 1 } = run;
      const runBytes = outcomeBytesOf(run);
      if (runs > 0 && transactions + count > CLIENT_RESPONSE_RESULTS_MAX) break;
      if (runs > 0 && bytes + runBytes > RESPONSE_OUTCOME_BYTES_MAX) break;
      runs++;
      transactions += count;
      bytes += runBytes;
    }
    this.#outcomeBytes -= bytes;
    this.#transactions -= transactions;
    return this.#runs.splice(0, runs);
  }

  clear(): void {
    this.#runs = [];
    this.#transactions = 0;
    this.#outcomeBytes = 0;
  }
}

function outcomeBytesOf(run: ResultRun): number {
  return run.balances?.length ?? accountOutcomesOf(run)?.reduce((bytes, { length }) => bytes + length, 0) ?? 0;
}
