// Aggregates repeated events, so that a client cannot fill the disk with audit records. The first occurrence is written
// immediately. Repeats are summarized in one line at the end of the hour.
import type { AuditRecord } from './audit-line.ts';

/** Maximum number of distinct causes per hour. Further causes share a single counter. */
const CAUSES_MAX = 20;
/** Beyond that, this many scoped callers get a counter each, so that one tenant cannot crowd out the others. */
const SCOPED_CALLERS_MAX = 100;

interface Repeats {
  readonly since: string;
  last: AuditRecord;
  repeated: number;
}

export class Tally {
  readonly #counted = new Map<string, Repeats>();
  #others = 0;

  /** Returns the line to write now, if any. Records with the same `cause` count as repeats. */
  take(record: AuditRecord, cause: string): AuditRecord | undefined {
    const isByCaller = record.role === 'scoped' && this.#counted.size >= CAUSES_MAX && !this.#counted.has(cause);
    const key = isByCaller ? JSON.stringify([record.who, record.onBehalfOf]) : cause;
    const known = this.#counted.get(key);
    if (known !== undefined) {
      known.last = record;
      known.repeated++;
      return undefined;
    }
    if (this.#counted.size >= CAUSES_MAX + (isByCaller ? SCOPED_CALLERS_MAX : 0)) {
      this.#others++;
      return undefined;
    }
    this.#counted.set(key, { since: new Date().toISOString(), last: record, repeated: 0 });
    return record;
  }

  /** Returns the summary lines of the current hour and resets the counts. */
  end(): AuditRecord[] {
    const lines: AuditRecord[] = [];
    for (const { last, repeated, since } of this.#counted.values()) if (repeated > 0) lines.push({ ...last, repeated, since });
    if (this.#others > 0) lines.push({ event: 'others', repeated: this.#others });
    this.#counted.clear();
    this.#others = 0;
    return lines;
  }
}

/**
 * The maximum number of (client, host) pairs tracked per hour. Once it is reached, up to this many further clients are
 * tracked by name alone, so that one client on many hosts cannot crowd out the others. An hour's summary lines must fit
 * into the audit file's write queue.
 */
const CLIENTS_MAX = 200;
/**
 * How many of the further entries can be parties that a proxy acts for. Any client can invent such names, so the rest
 * is reserved for the names in certificates.
 */
const PARTIES_MAX = 100;

interface Total {
  readonly first: AuditRecord;
  readonly since: string;
  reads: number;
  bytes: number;
}

/**
 * Aggregates bulk reads per client. A client's first read in each hour is written immediately. At the end of the hour,
 * one line reports its number of reads and bytes received, which distinguish a full export from a single lookup.
 */
export class ReadTally {
  readonly #totals = new Map<string, Total>();

  /** Returns the line to write now, if any. `cause` identifies the kind of read, the client and its host. */
  take(record: AuditRecord, cause: string): AuditRecord | undefined {
    const { key, first } = this.#slotOf(record, cause);
    const total = this.#totals.get(key) ?? { first, since: new Date().toISOString(), reads: 0, bytes: 0 };
    this.#totals.set(key, total);
    if (record.outcome === 'begun') return ++total.reads === 1 && key !== 'others' ? record : undefined;
    total.bytes += Number(record.bytes);
    return undefined;
  }

  /** Returns the most specific key that has room, and the record that identifies the client in its summary line. */
  #slotOf(record: AuditRecord, cause: string): { readonly key: string; readonly first: AuditRecord } {
    const hasRoomFor = (key: string, size: number): boolean => this.#totals.has(key) || this.#totals.size < size;
    if (hasRoomFor(cause, CLIENTS_MAX)) return { key: cause, first: record };
    const { onBehalfOf, ...client } = record;
    const byParty = JSON.stringify([record.event, record.who, onBehalfOf]);
    if (onBehalfOf !== undefined && hasRoomFor(byParty, CLIENTS_MAX + PARTIES_MAX)) return { key: byParty, first: record };
    const byName = JSON.stringify([record.event, record.who]);
    if (hasRoomFor(byName, 2 * CLIENTS_MAX)) return { key: byName, first: { ...client, event: record.event } };
    return { key: 'others', first: { event: 'others' } };
  }

  /** Returns the summary lines of the current hour and resets the counts. */
  end(): AuditRecord[] {
    const lines = [...this.#totals.values()].map(({ first, since, reads, bytes }) => {
      const client = Object.entries(first).filter(([name]) => ['who', 'onBehalfOf', 'role', 'remote'].includes(name));
      return { event: first.event, ...Object.fromEntries(client), outcome: 'sent', reads, bytes, since };
    });
    this.#totals.clear();
    return lines;
  }
}
