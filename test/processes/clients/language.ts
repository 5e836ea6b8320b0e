// What each language supplies to the shared tests. README.md specifies the driver, the service and the benchmark.

/** A program and its arguments. */
export type Command = readonly [string, ...string[]];

/** An empty project in which the packaged client is installed. The commands work in any directory. */
export interface Project {
  /** One driver for each name in `Language.clients`. */
  driver(client: string): Promise<Command>;
  service(): Promise<Command>;
  follower(): Promise<Command>;
  benchmark(client: string): Promise<Command>;
  /** Runs a unit test of this project that uses `TestLedger`. */
  testWithLedger(): Promise<void>;
}

export interface ClientBug {
  readonly name: string;
  /** Relative to the directory of the client. */
  readonly file: string;
  /** Occurs exactly once in the file. */
  readonly correct: string;
  readonly planted: string;
  /** The name of a scenario that must fail. */
  readonly scenario: string;
  /** Default: the first of `Language.clients`. */
  readonly client?: string;
}

/** `source` is a temporary copy of `client-sdk/<name>`. A step fails by throwing. */
export interface Language {
  readonly name: string;
  /** The result of `needs`. */
  readonly skip: string | false;
  readonly clients: readonly [string, ...string[]];
  readonly bugs: readonly ClientBug[];
  /** The example that follows the log into PostgreSQL, and the result of `needs` for it. */
  readonly follower: { readonly file: string; readonly skip: string | false };
  lint(source: string): Promise<void>;
  unitTests(source: string): Promise<void>;
  /** Builds the package, and installs it in the empty directory `project`. */
  install(source: string, project: string): Promise<Project>;
}
