// `ledgerline audit verify`: reads the files, which may be gzipped, and prints the findings of verify-chain.ts.
import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { createGunzip, gunzipSync } from 'node:zlib';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { type AuditVerdict, type LoggedEnd, verifyAudit } from '../../shared/audit/verify-chain.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { AuditVerifyArguments } from './audit-commands.ts';

/** Maximum number of findings to print. The first ones are the most informative. */
const FINDINGS_MAX = 100;

export async function runAuditVerify(args: AuditVerifyArguments, context: Context): Promise<ExitCode> {
  // Read the node's log first: the audit log only grows, so it will contain every line that the node's log refers to.
  const loggedEnds = (await Promise.all((args.log ?? []).map((file) => readOrFail(file, () => readLoggedEnds(pathOf(file)))))).flat();
  const names = [...new Set(args.files.map((file) => pathOf(file)))];
  const parts = await Promise.all(names.map(async (name) => ({ name, bytes: await readOrFail(name, () => contentOf(name)) })));
  const verdict = verifyAudit(parts, args.log === undefined ? undefined : loggedEnds);
  const { findings, first, last, lines, notes } = verdict;
  const bounds = { first: first?.number, last: last?.number, digest: last?.digest };
  rendererOf(args, context).document({ lines, ...bounds, findings, notes }, () => textOf(verdict));
  return findings.length === 0 ? EXIT.ok : EXIT.damage;
}

async function readOrFail<T>(file: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (cause) {
    throw usageError(`${file} cannot be read: ${messageOf(cause)}`, 'check the path and its permissions');
  }
}

async function contentOf(path: string): Promise<Buffer> {
  const bytes = await readFile(path);
  return bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes) : bytes;
}

/** Collects the `audit-end` events. The node's log may be large, so it is streamed. */
async function readLoggedEnds(path: string): Promise<LoggedEnd[]> {
  const file = createReadStream(path);
  const input: Readable = path.endsWith('.gz') ? file.pipe(createGunzip()) : file;
  file.on('error', (error) => input.destroy(error));
  const loggedEnds: LoggedEnd[] = [];
  for await (const line of createInterface({ input })) {
    if (!line.includes('"event":"audit-end"')) continue;
    try {
      loggedEnds.push(JSON.parse(line) as LoggedEnd);
    } catch {
      // Skip a truncated line.
    }
  }
  return loggedEnds;
}

function textOf({ lines, first, last, findings, notes }: AuditVerdict): string {
  const found = findings.slice(0, FINDINGS_MAX).map(({ file, line, what }) => `${file}:${line}: ${what}`);
  if (findings.length > FINDINGS_MAX) found.push(`and ${findings.length - FINDINGS_MAX} more`);
  const range = first === undefined || last === undefined ? 'no lines' : `lines ${first.number} to ${last.number}`;
  const verdict =
    findings.length === 0 ? `sound: ${range}, the last digest is ${last?.digest}` : `CHANGED: ${range}, ${lines} of them read`;
  return [...found, ...notes.map((note) => `not proven: ${note}`), verdict].join('\n');
}
