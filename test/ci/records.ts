// Records the result of each check as soon as it is known, so that an interrupted or failed run can continue. The
// failures are also kept outside the clone, so that a new clone repeats them too.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface RecordOptions {
  /** Has a file for each check that has passed in this run, with the revision. */
  readonly passesDirectory: string;
  /** Each has a file for each check whose last run failed. A pass in another clone clears only a shared one. */
  readonly failureDirectories: readonly string[];
  /** Identifies the current sources. */
  readonly revision: string;
}

export class Records {
  readonly #options: RecordOptions;

  constructor(options: RecordOptions) {
    this.#options = options;
  }

  failures(): ReadonlySet<string> {
    return new Set(this.#options.failureDirectories.flatMap(namesIn));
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
    const { passesDirectory, failureDirectories, revision } = this.#options;
    const [added, removed] = hasPassed ? [[passesDirectory], failureDirectories] : [failureDirectories, [passesDirectory]];
    for (const directory of added) {
      mkdirSync(directory, { recursive: true });
      writeFileSync(join(directory, encodeURIComponent(name)), revision);
    }
    for (const directory of removed) rmSync(join(directory, encodeURIComponent(name)), { force: true });
  }
}

function namesIn(directory: string): string[] {
  return existsSync(directory) ? readdirSync(directory).map(decodeURIComponent) : [];
}
