// The error of the CSV and JSON readers after which no further record of a file can be read.

/** An unrecoverable parse error: the start of the next row cannot be determined. */
export class BrokenRowError extends Error {
  override readonly name = 'BrokenRowError';
  readonly line: number;

  constructor(line: number, reason: string) {
    super(reason);
    this.line = line;
  }
}
