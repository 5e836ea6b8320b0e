// How long-running work reports its progress. The caller decides whether and where to show it.

/** Disposing of it stops it. */
export interface Progress extends Disposable {
  /** `note` is printed after the bar. */
  update(value: number, note?: string): void;
  stop(): void;
}

export interface ProgressOptions {
  readonly label: string;
  readonly total: number;
  readonly unit: string;
}

export type StartProgress = (options: ProgressOptions) => Promise<Progress>;
