// The part of a release fixture that proves retries: `killed` has the nodes of a cluster after kill -9, and every
// request that the release's own client, gateway and importer sent to it. fixture-requests.ts writes it.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Decision, KeyInput, Ledgerline } from '@ledgerline/client';
import { z } from 'zod';
import { listOf } from './account-history.ts';
import type { CommandResult } from './processes.ts';

type Fields = Readonly<Record<string, unknown>>;

export interface Request {
  /** `submit`, `transact`, `http`, `import`, or a method of `accounts`. */
  readonly call: string;
  readonly input: Fields;
  /** Changes to `input` with which it is still the same request. */
  readonly retries?: readonly Fields[];
  /** Changes to `input` that make it another request under the same key. */
  readonly conflicts?: readonly Fields[];
  /** The form can move wrong money, so a later release may refuse it. */
  readonly isRefusable?: true;
}

export interface Result {
  readonly offset?: number | undefined;
  readonly duplicate?: boolean | undefined;
  readonly key?: KeyInput | undefined;
  /** The result of `transact`, or the number of rows that an import has committed or recognized. */
  readonly value?: unknown;
  readonly code?: string | undefined;
  readonly reason?: string | undefined;
  readonly outcome?: string | undefined;
  readonly message?: string | undefined;
}

export interface KilledFixture {
  /** The stored membership fixes the addresses. */
  readonly layout: { readonly nodes: number; readonly partitions: number; readonly basePort: number };
  readonly requests: readonly (Request & { readonly first: Result })[];
  readonly books: Books;
}

export interface Books {
  readonly offset: number;
  readonly balances: Readonly<Record<string, bigint>>;
}

/** The programs of one build. `ledger` has the schemas of `TYPES`. */
export interface Senders {
  readonly ledger: Ledgerline;
  /** The URL of a gateway. */
  readonly http: () => Promise<string>;
  readonly command: (args: readonly string[]) => Promise<CommandResult>;
  readonly scratch: string;
}

/** Only the clients before 0.2.0 wrote `payout.v1`, whose default is random. */
export const TYPES = {
  'charge.v1': z.object({ cents: z.bigint() }),
  'payout.v1': z.object({ cents: z.bigint(), reference: z.string().default(() => crypto.randomUUID()) }),
  'masked.v1': z.object({ card: z.string().transform((number) => `****${number.slice(-4)}`) }),
};

/** Resolves also if the request is refused or declined. */
export async function send(senders: Senders, { call, input }: Request): Promise<Result> {
  if (call === 'http') return post(await senders.http(), input);
  if (call === 'import') return importFile(senders, input);
  const { ledger } = senders;
  try {
    if (call === 'transact') return await transact(ledger, input);
    const { offset, duplicate, key } = (await invoke(call === 'submit' ? ledger : ledger.accounts(), call, input)) as Result;
    return { offset, duplicate, key };
  } catch (error) {
    const { code, reason, outcome, offset, duplicate, message } = error as Result;
    if (code === undefined) throw error;
    return { code, reason, outcome, offset, duplicate, message };
  }
}

function invoke(target: object, method: string, ...args: unknown[]): unknown {
  return Reflect.apply(Reflect.get(target, method), target, args);
}

/** Each of `steps` is a method of the decision with its arguments. */
async function transact(ledger: Ledgerline, { steps, answer, ...options }: Fields): Promise<Result> {
  const decide = (decision: Decision): unknown => {
    for (const [method, ...args] of steps as [string, ...unknown[]][]) invoke(decision, method, ...args);
    return answer;
  };
  const { value, receipt } = (await invoke(ledger, 'transact', options, decide)) as { value: unknown; receipt?: Result };
  return { value, offset: receipt?.offset, duplicate: receipt?.duplicate, key: receipt?.key };
}

async function post(url: string, { method = 'POST', route, key, body }: Fields): Promise<Result> {
  const headers = { 'content-type': 'application/json', 'idempotency-key': String(key) };
  const response = await fetch(`${url}/v1/${route}`, { method: String(method), headers, body: String(body) });
  const { error, ...fields } = (await response.json()) as Result & { readonly error?: Result };
  const { offset, duplicate, code, reason, outcome, message } = error ?? fields;
  return { offset, duplicate, code: response.ok ? undefined : (code ?? String(response.status)), reason, outcome, message };
}

async function importFile({ command, scratch }: Senders, { name, content, flags }: Fields): Promise<Result> {
  const file = join(scratch, String(name));
  await writeFile(file, content as string | Uint8Array);
  const { code, out, err } = await command(['import', file, ...(flags as string[]), '-o', 'json']);
  if (code !== 0) return { code: `exit ${code}`, message: out + err };
  const { committed, duplicates } = JSON.parse(out);
  return { value: committed + duplicates, duplicate: committed === 0 };
}

/** Reads the balances from the log, because a cluster of format 1 refuses to list accounts. */
export async function booksOf(ledger: Ledgerline): Promise<Books> {
  const offset = await ledger.committedOffset();
  const log = await listOf(ledger.tail({ from: 1, to: offset }));
  return { offset, balances: Object.assign({}, ...log.map(({ balances }) => balances)) };
}

/** JSON that keeps bigints, dates, bytes and explicitly undefined fields. */
export function writeFixtureJson(path: string, value: unknown): Promise<void> {
  function tagged(this: Fields, name: string, member: unknown): unknown {
    const original = this[name];
    if (original instanceof Date) return { $date: member };
    if (original instanceof Uint8Array) return { $bytes: Buffer.from(original).toString('base64') };
    if (original === undefined) return { $undefined: true };
    return typeof original === 'bigint' ? { $bigint: String(original) } : member;
  }
  return writeFile(path, `${JSON.stringify(value, tagged).replaceAll('{"call":', '\n$&')}\n`);
}

export async function readFixtureJson<Value>(path: string): Promise<Value> {
  // A reviver cannot return an undefined field.
  const untagged = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map(untagged);
    if ('$undefined' in value) return undefined;
    if ('$bigint' in value) return BigInt(String(value.$bigint));
    if ('$date' in value) return new Date(String(value.$date));
    if ('$bytes' in value) return Buffer.from(String(value.$bytes), 'base64');
    return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, untagged(member)]));
  };
  const bytes = await readFile(path);
  return untagged(JSON.parse(String(path.endsWith('.gz') ? gunzipSync(bytes) : bytes))) as Value;
}
