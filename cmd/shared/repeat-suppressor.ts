// Rate-limits a log: suppresses and counts lines that repeat within a minute.

const REPEAT_MS = 60_000;
/** Maximum number of tracked causes. On overflow the table is cleared, so any line may be logged again. */
const CAUSES_MAX = 1_000;

type Fields = Readonly<Record<string, unknown>>;
/** The events that are rate-limited, each with the fields that identify a repeat. */
type RepeatedBy = Readonly<Partial<Record<string, readonly string[]>>>;

export class RepeatSuppressor {
  readonly #repeatedBy: RepeatedBy;
  /** The clock, in milliseconds. */
  readonly #now: () => number;
  readonly #lastLogged = new Map<string, { readonly at: number; suppressed: number }>();

  constructor(repeatedBy: RepeatedBy, now: () => number) {
    this.#repeatedBy = repeatedBy;
    this.#now = now;
  }

  /**
   * Returns the fields to log, with the number of suppressed lines in `repeated`, or `undefined` to suppress this line.
   */
  take(event: string, fields: Fields = {}): Fields | undefined {
    const by = this.#repeatedBy[event];
    if (by === undefined) return fields;
    // Ignore the remote port, which differs for each connection.
    const cause = [event, ...by.map((name) => String(fields[name]).replace(/:\d+$/, ''))].join(' ');
    const previous = this.#lastLogged.get(cause);
    if (previous !== undefined && this.#now() - previous.at < REPEAT_MS) {
      previous.suppressed++;
      return undefined;
    }
    if (this.#lastLogged.size >= CAUSES_MAX) this.#lastLogged.clear();
    this.#lastLogged.set(cause, { at: this.#now(), suppressed: 0 });
    return previous === undefined || previous.suppressed === 0 ? fields : { ...fields, repeated: previous.suppressed };
  }
}
