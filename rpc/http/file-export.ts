// Sends a statement or a report as a file, framed so that a reader or a proxy can detect a file that was cut short.

import type { Account, AccountMovement, AccountStatementLine } from '@ledgerline/client';
import { MOVEMENT_COLUMNS } from '../formats/movement-columns.ts';
import { daysOf, type MovementReport, movementXlsx } from '../formats/movement-xlsx.ts';
import { csvLines, type StatementLayout, statementCsv } from '../formats/statement-csv.ts';
import { statementXlsx } from '../formats/statement-xlsx.ts';
import { XLSX_TYPE } from '../formats/workbook.ts';
import type { ResponseStream } from './response-stream.ts';

const FORMATS = {
  csv: { type: 'text/csv; charset=utf-8', encode: statementCsv },
  xlsx: { type: XLSX_TYPE, encode: statementXlsx },
} as const;

/** How long measuring a file may delay its headers. Proxies commonly wait 60 s for them. */
const MEASURE_MS = 20_000;
const CHUNKED = { 'transfer-encoding': 'chunked' };

type Lines = AsyncIterable<AccountStatementLine>;

export interface StatementExport {
  readonly account: Account;
  readonly format: keyof typeof FORMATS;
  readonly layout: StatementLayout;
  readonly httpVersion: string;
  /** False if `until` cannot exclude later postings, as in a statement by value date. */
  readonly isRepeatable: boolean;
  /** Reads the statement. `until` replaces the end of its range. */
  read(range?: { readonly until: number }): Lines;
}

export async function sendStatement(stream: ResponseStream, file: StatementExport): Promise<void> {
  const { account, format } = file;
  const { type, encode } = FORMATS[format];
  const { framing, lines } = file.httpVersion === '1.0' ? await measure(file) : { framing: {}, lines: file.read() };
  const name = `statement-${[...account.id.replace(/[^\p{L}\p{M}\p{N}_.-]+/gu, '_')].slice(0, 100).join('')}.${format}`;
  await sendFile(stream, encode(lines, file.layout), { type, name, framing });
}

/** The report is too costly to measure first, so HTTP/1.0 gets chunks. */
export function sendMovements(
  stream: ResponseStream,
  rows: AsyncIterable<AccountMovement>,
  { report, format, httpVersion }: Pick<StatementExport, 'format' | 'httpVersion'> & { readonly report: MovementReport },
): Promise<void> {
  const framing = httpVersion === '1.0' ? CHUNKED : {};
  const { type } = FORMATS[format];
  if (format === 'csv') return sendFile(stream, csvLines(rows, MOVEMENT_COLUMNS), { type, name: 'movements.csv', framing });
  const { from, to } = daysOf(report);
  const name = `movements-partition-${report.partition}-${from}-${to}.xlsx`;
  return sendFile(stream, movementXlsx(rows, report), { type, name, framing });
}

/** A header is ASCII, so any other name needs the encoded form of RFC 6266 too. */
function dispositionOf(name: string): string {
  const ascii = name.replace(/[^\w.-]+/g, '_');
  return `attachment; filename="${ascii}"${ascii === name ? '' : `; filename*=UTF-8''${encodeURIComponent(name)}`}`;
}

/** The headers wait for the first part, so that an early failure is an ordinary problem. */
async function sendFile(
  stream: ResponseStream,
  parts: AsyncIterable<string | Uint8Array>,
  { type, name, framing }: { readonly type: string; readonly name: string; readonly framing: Record<string, string> },
): Promise<void> {
  for await (const part of parts) {
    if (!stream.hasBegun) stream.begin({ 'content-type': type, 'content-disposition': dispositionOf(name), ...framing });
    await stream.write(part);
  }
  stream.end();
}

/**
 * In HTTP/1.0, which nginx uses by default, a body without a length ends with its connection, so a crash looks like
 * the end of the file. This reads the statement once for its length, and returns the same lines again. If that takes
 * too long or is impossible, it selects chunks, which HTTP/1.0 does not define but proxies accept.
 */
async function measure({
  format,
  layout,
  isRepeatable,
  read,
}: StatementExport): Promise<{ framing: Record<string, string>; lines: Lines }> {
  if (!isRepeatable) return { framing: CHUNKED, lines: read() };
  const deadline = performance.now() + MEASURE_MS;
  let lastOffset = 0;
  async function* observed(): Lines {
    for await (const line of read()) {
      lastOffset = Math.max(lastOffset, line.offset);
      yield line;
    }
  }
  let bytes = 0;
  for await (const part of FORMATS[format].encode(observed(), layout)) {
    if (performance.now() > deadline) return { framing: CHUNKED, lines: read() };
    bytes += Buffer.byteLength(part);
  }
  return { framing: { 'content-length': String(bytes) }, lines: lastOffset === 0 ? noLines() : read({ until: lastOffset + 1 }) };
}

async function* noLines(): Lines {}
