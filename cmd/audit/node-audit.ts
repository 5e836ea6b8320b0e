// The audit log of a running node. It hears every event that the node logs, writes down those for which somebody has to
// answer, and says in the log of the node where it ends.
import type { ClientAct } from '../../rpc/events.ts';
import { AuditFile } from './audit-file.ts';
import type { AuditPlace, AuditRecord } from './audit-line.ts';
import { auditedOf, type Group } from './audited.ts';
import { ReadTally } from './read-tally.ts';
import { Tally } from './tally.ts';

/** Milliseconds from a line to its `audit-end` in the log of the node. More lines come with it. */
const SAY_END_MS = 60_000;
const HOUR_MS = 3_600_000;

export interface NodeAuditOptions {
  /** `undefined`: there is no audit log. */
  readonly path: string | undefined;
  readonly node: string;
  /** Writes to the log of the node. */
  readonly say: (event: 'audit-end' | 'audit-failed' | 'audit-recovered', fields: Readonly<Record<string, unknown>>) => void;
}

export class NodeAudit {
  readonly #options: NodeAuditOptions;
  readonly #file: AuditFile | undefined;
  readonly #tallies: Readonly<Record<Group, Tally | ReadTally>> = {
    acts: new Tally(),
    reads: new ReadTally(),
    refusals: new Tally(),
    strangers: new Tally(),
  };
  /** What happened before `begin`; `undefined` after it. */
  #early: AuditRecord[] | undefined = [];
  #hour: NodeJS.Timeout | undefined;
  #end: AuditPlace | undefined;
  #sayEnd: NodeJS.Timeout | undefined;

  constructor(options: NodeAuditOptions) {
    const { path, node, say } = options;
    this.#options = options;
    if (path === undefined) return;
    this.#file = new AuditFile({
      path,
      node,
      failed: (why) => say('audit-failed', { file: path, why }),
      recovered: () => say('audit-recovered', { file: path, missing: this.missing }),
      wrote: (end) => this.#handleEnd(end),
    });
  }

  get waiting(): number {
    return this.#file?.waiting ?? 0;
  }

  get missing(): number {
    return this.#file?.missing ?? 0;
  }

  /** Takes the bulk reads of clients. `undefined` without an audit log, so that reads are not watched at all. */
  get onBulkRead(): ((read: ClientAct) => void) | undefined {
    return this.#file === undefined ? undefined : ({ kind, ...fields }) => this.hear(kind, fields);
  }

  /** Takes an event of the node's log. Never throws. */
  hear(event: string, fields: Readonly<Record<string, unknown>> = {}): void {
    if (this.#file === undefined) return;
    const audited = auditedOf(event, fields);
    if (audited === undefined) return;
    const { record, counted } = audited;
    const first = counted === undefined ? record : this.#tallies[counted.group].take(record, counted.cause);
    if (first !== undefined) this.#append(first);
    if (counted !== undefined) this.#hour ??= setTimeout(() => this.#endHour(), HOUR_MS).unref();
  }

  /** This process alone has the data directory now, so it alone writes the log. */
  begin(): void {
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const record of early) this.#append(record);
  }

  /** After SIGHUP. */
  reopen(): void {
    if (this.#early === undefined) this.#file?.reopen();
  }

  async close(): Promise<void> {
    if (this.#early !== undefined) return;
    this.#endHour();
    this.#append({ event: 'stop' });
    await this.#file?.close();
    clearTimeout(this.#sayEnd);
    this.#say();
  }

  #append(record: AuditRecord): void {
    if (this.#early === undefined) this.#file?.append(record);
    else this.#early.push(record);
  }

  #endHour(): void {
    clearTimeout(this.#hour);
    this.#hour = undefined;
    for (const tally of Object.values(this.#tallies)) for (const record of tally.end()) this.#append(record);
  }

  #handleEnd(end: AuditPlace): void {
    this.#end = end;
    this.#sayEnd ??= setTimeout(() => this.#say(), SAY_END_MS).unref();
  }

  #say(): void {
    this.#sayEnd = undefined;
    if (this.#end !== undefined) this.#options.say('audit-end', { ...this.#end });
    this.#end = undefined;
  }
}
