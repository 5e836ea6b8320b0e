// Streams the findings to stdout, followed by the summary, in each output format. It waits for a slow reader, so that a
// long list never accumulates in memory.
import { textOf } from '#model/bytes.js';
import { escapedLine, escapedText } from '../../../rpc/formats/printable.ts';
import { keyJson } from '../../../rpc/formats/transaction-json.ts';
import { changeText, type LoggedTransaction } from '../backup/logged-changes.ts';
import type { ClientContext } from '../common/context.ts';
import type { Finding } from './comparison.ts';
import { keyOf, keyText } from './keys.ts';
import type { OldLog } from './old-log.ts';

/** One write for each transaction would take longer than comparing it. */
const BUFFERED_CHARACTERS = 64 * 1024;
/** A line shows this many legs. A transaction can have tens of thousands. */
const SHOWN_LEGS_MAX = 4;

export class Listing {
  readonly #client: ClientContext;
  #buffered: string;
  #separator = '';

  constructor(client: ClientContext) {
    this.#client = client;
    this.#buffered = client.render.format === 'json' ? '{"transactions":[' : '';
  }

  async add(old: OldLog, findings: readonly Finding[]): Promise<void> {
    const { format } = this.#client.render;
    for (const finding of findings) {
      const line = format === 'table' ? escapedLine(findingText(old, finding)) : JSON.stringify(findingJson(old, finding));
      this.#buffered += format === 'json' ? `${this.#separator}${line}` : `${line}\n`;
      this.#separator = ',\n';
    }
    if (this.#buffered.length >= BUFFERED_CHARACTERS) await this.#flush();
  }

  /** With `-o json`, the members of `summary` follow `transactions` in one object. */
  async end(summary: object, lines: readonly string[]): Promise<void> {
    const json = JSON.stringify(summary);
    const endings = { table: lines.map(escapedLine).join('\n'), ndjson: json, json: `],\n${json.slice(1)}` };
    this.#buffered += `${endings[this.#client.render.format]}\n`;
    await this.#flush();
  }

  async #flush(): Promise<void> {
    const { writeBytes, streams } = this.#client;
    const text = escapedText(this.#buffered);
    this.#buffered = '';
    if (writeBytes === undefined) streams.out(text);
    else await writeBytes(Buffer.from(text));
  }
}

function findingJson({ partition, provenOffset }: OldLog, { transaction, verdict, warning }: Finding): object {
  const { offset, timestamp, kind, fields, outcome } = transaction;
  return {
    partition,
    offset,
    timestamp,
    key: keyJson(keyOf(transaction)),
    result: verdict.result,
    action: verdict.action,
    kind,
    type: fields.type,
    caller: outcome.caller ? textOf(outcome.caller) : undefined,
    description: descriptionOf(transaction),
    newOffset: verdict.newOffset,
    difference: verdict.result === 'differs' ? verdict.difference : undefined,
    unproven: offset > provenOffset || undefined,
    warning,
  };
}

function findingText({ partition }: OldLog, { transaction, verdict }: Finding): string {
  const difference = verdict.result === 'differs' ? `; ${verdict.difference} (new offset ${verdict.newOffset})` : '';
  return `${verdict.result.padEnd(8)} ${(verdict.action ?? '').padEnd(8)} ${transactionText(partition, transaction)}${difference}`;
}

/** Begins with the value that `--exclude` takes. */
export function transactionText(partition: number, transaction: LoggedTransaction): string {
  const { offset, outcome } = transaction;
  return `${partition}:${keyText(transaction)}  offset ${offset}${outcome.caller ? ` by ${textOf(outcome.caller)}` : ''}: ${descriptionOf(transaction)}`;
}

function descriptionOf({ kind, fields, outcome: { accounts, legs, holds, decline }, changes }: LoggedTransaction): string {
  if (decline !== undefined) return `declined with ${decline.reason}`;
  if (kind === 'void') return 'void';
  if (kind === 'answer') return 'an answer of transact without writes';
  const idAt = (position: number): string => textOf(accounts[position]?.id ?? '');
  const parts = legs.slice(0, SHOWN_LEGS_MAX).map(({ from, to, amount }) => `${amount} from '${idAt(from)}' to '${idAt(to)}'`);
  if (legs.length > SHOWN_LEGS_MAX) parts.push(`${legs.length} legs in all`);
  for (const { id, state, amount } of holds) parts.push(`hold '${textOf(id)}' ${state === 'open' ? `reserves ${amount}` : state}`);
  for (const change of changes) parts.push(changeText(change));
  return parts.length === 0 ? fields.type : parts.join(', ');
}
