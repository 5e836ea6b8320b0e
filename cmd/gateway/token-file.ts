// The format of the tokens file: one line per token, with its name, role, SHA-256 hash and creation time. A token has
// 256 random bits, so a fast hash without a salt is enough. token-edits.ts writes the file.

import { hash, randomBytes } from 'node:crypto';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { readTextFile } from '../../log/disk/text-file.ts';
import type { CallerRole } from '../../rpc/http/api-context.ts';
import { CALLER_ROLES } from '../../rpc/roles.ts';
import { CommandError } from '../shared/exit.ts';

export const TOKEN_NAME = /^[A-Za-z0-9][\w.@-]{0,63}$/;
/** Finds tokens in text, even truncated ones. A token's prefix also lets secret scanners recognize it. */
const TOKEN_PATTERN = /llt_[\da-f]{16,}/gi;
/** The base64 of `{"`, or of `{` and white space. Within a word, it must be longer than any name of a caller. */
const JWT_PATTERN = /\be(?:yJ|yA|w[ko][giJ]|w0K)[\w.-]{16,}|eyJ[\w.-]{64,}/g;
export const FILE_HEADER = '# Tokens of `ledgerline gateway`: NAME ROLE sha256:HASH CREATED';

export interface TokenEntry {
  readonly name: string;
  readonly role: CallerRole;
  /** In lowercase hexadecimal. */
  readonly hash: string;
  readonly created: string | undefined;
  /** Its line in the file, from 1. */
  readonly line: number;
}

export interface TokenFile {
  readonly lines: readonly string[];
  readonly entries: readonly TokenEntry[];
}

export function newToken(): string {
  return `llt_${randomBytes(32).toString('hex')}`;
}

/** For logs. A caller can put its token anywhere, such as in a path or a header that an error message quotes. */
export function withoutTokens(text: string): string {
  return text.replace(TOKEN_PATTERN, '(left out)').replace(JWT_PATTERN, '(left out)');
}

export function hashOf(token: string | Buffer): string {
  return hash('sha256', token);
}

/** Identifies a revoked token. It is not the token's hash, so that a search for that finds only a valid token. */
export function revocationIdOf(token: TokenEntry): string {
  return hashOf(token.hash);
}

/** A revocation leaves a comment, from which the bundles of a site learn of it. Gateways ignore it. */
export function revocationIdsIn(text: string): string[] {
  return text.match(/(?<=^# revoked )[\da-f]{64}/gm) ?? [];
}

/** Throws a `CommandError` if the file cannot be read, or if any line is invalid. Messages never quote a line. */
export async function readTokenFile(file: string): Promise<TokenFile> {
  return parseTokens(await readTokensText(file), file);
}

export async function readTokensText(file: string): Promise<string> {
  try {
    return await readTextFile(file);
  } catch (cause) {
    const hint = 'check the path, its permissions and its encoding, or create the file with `ledgerline gateway token create`';
    throw tokensError(`${file} cannot be read: ${messageOf(cause)}`, hint, cause);
  }
}

export function parseTokens(text: string, file: string): TokenFile {
  const lines = text.trim() === '' ? [] : text.trimEnd().split(/\r\n|\r|\n/);
  const entries: TokenEntry[] = [];
  const lineOf = new Map<string, number>();
  for (const [at, content] of lines.entries()) {
    const entry = parseLine(content, at + 1);
    if (entry === undefined) continue;
    const invalid = (fault: string) => tokensError(`${file}, line ${at + 1}: ${fault}`, 'correct or delete that line');
    if (typeof entry === 'string') throw invalid(entry);
    for (const field of ['name', 'hash'] as const) {
      const earlier = lineOf.get(`${field} ${entry[field]}`);
      if (earlier !== undefined) throw invalid(`line ${earlier} has the same ${field}`);
      lineOf.set(`${field} ${entry[field]}`, entry.line);
    }
    entries.push(entry);
  }
  return { lines, entries };
}

/** Returns `undefined` for a blank line or a comment, and the fault of an invalid line. */
function parseLine(content: string, line: number): TokenEntry | string | undefined {
  const fields = content.replace(/#.*/s, '').trim().split(/\s+/);
  const [name = '', roleText = '', hashText = '', created] = fields;
  if (name === '') return undefined;
  if (fields.length < 3 || fields.length > 4) return 'expected NAME ROLE sha256:HASH, and optionally a time, separated by spaces';
  if (!TOKEN_NAME.test(name)) return 'the name must have 1 to 64 letters, digits, or any of . _ @ -';
  const role = CALLER_ROLES.find((known) => known === roleText.toLowerCase());
  if (role === undefined) return `the role must be one of ${CALLER_ROLES.join(', ')}`;
  const hash = /^sha256:([\da-f]{64})$/.exec(hashText.toLowerCase())?.[1];
  if (hash === undefined) return 'the hash must be sha256: followed by 64 hexadecimal digits';
  return { name, role, hash, created, line };
}

export function tokensError(message: string, hint: string, cause?: unknown): CommandError {
  return new CommandError(message, { code: 'TOKENS', hint, cause });
}
