// Records the result of each check as soon as it is known, so that an interrupted or failed run can continue. The
// failures are kept outside the clone, so that a new clone repeats them too.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface RecordOptions {
  /** Has a file for each check that has passed in this run, with the revision. */
  readonly passesDirectory: string;
  /** Has a file for each check whose last run failed. */
  readonly failuresDirectory: string;
  /** Identifies the current sources. */
  readonly revision: string;
}

export class Records {
  readonly #options: RecordOptions;

  constructor(options: RecordOptions) {
    this.#options = options;
  }

  failures(): ReadonlySet<string> {
    return new Set(namesIn(this.#options.failuresDirectory));
  }

  passes(): ReadonlySet<string> {
    const failures = this.failures();
    return new Set(namesIn(this.#options.passesDirectory).filter((name) => !failures.has(name)));
  }

  /** The passes that precede a change of the sources. */
  outdatedPasses(): string[] {
    const { passesDirectory, revision } = this.#options;
    return [...this.passes()].filter((name) => readFileSync(join(passesDirectory, encodeURIComponent(name)), 'utf8') !== revision);
  }

  clearPasses(): void {
    rmSync(this.#options.passesDirectory, { recursive: true, force: true });
  }

  record(name: string, { hasPassed }: { readonly hasPassed: boolean }): void {
    const { passesDirectory, failuresDirectory, revision } = this.#options;
    const [to, from] = hasPassed ? [passesDirectory, failuresDirectory] : [failuresDirectory, passesDirectory];
    mkdirSync(to, { recursive: true });
    writeFileSync(join(to, encodeURIComponent(name)), revision);
    rmSync(join(from, encodeURIComponent(name)), { force: true });
  }
}

function namesIn(directory: string): string[] {
  return existsSync(directory) ? readdirSync(directory).map(decodeURIComponent) : [];
}
