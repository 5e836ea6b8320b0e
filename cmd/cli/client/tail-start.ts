// Computes the start offset of `ledgerline tail` for `--since` and `--last`.
import { readFile } from 'node:fs/promises';
import { certificatesIn, commonNameOf, isInlinePem, organizationsOf } from '@ledgerline/client/internal';
import { roleAmong } from '../../../rpc/roles.ts';
import type { ClientContext } from '../common/context.ts';

/** The number of offsets that a filtered `--last` scans first. The range doubles in each further round. */
const INITIAL_SCAN_OFFSETS = 1_000;

/** The log of a scoped caller has gaps even without a filter, and it cannot read the key-value state. */
export interface TailClient extends ClientContext {
  readonly isScoped: boolean;
  /** The name in the certificate. Empty without TLS. */
  readonly caller: string;
}

export async function tailClient(client: ClientContext): Promise<TailClient> {
  const source = client.settings.tls?.certificate;
  const [own] = typeof source === 'string' ? certificatesIn(isInlinePem(source) ? source : await readFile(source)) : [];
  const caller = own === undefined ? '' : commonNameOf(own.toLegacyObject());
  return { ...client, caller, isScoped: own !== undefined && roleAmong(organizationsOf(own.toLegacyObject())) === 'scoped' };
}

/** Returns the first retained offset if the error is `COMPACTED`. */
export function compactedBefore(error: unknown): number | undefined {
  const isCompacted = error instanceof Error && 'code' in error && error.code === 'COMPACTED' && 'offset' in error;
  return isCompacted && typeof error.offset === 'number' ? error.offset : undefined;
}

/** The command that prints the state, for a hint. The partition may come from a cursor instead of a flag. */
export function stateCommand({ isScoped }: TailClient, partition: number): string {
  return `ledgerline ${isScoped ? 'accounts list' : 'state range'}${partition === 1 ? '' : ` --partition ${partition}`}`;
}

export function noteLogStart(client: TailClient, offset: number, partition: number): void {
  client.render.note(`-- the log begins at offset ${offset}; what came before is only in the state: ${stateCommand(client, partition)} --`);
}

/** The first offset at or after `time`, or the first retained offset if that part of the log may be compacted. */
export async function offsetSince(
  client: TailClient,
  time: number,
  { partition, node }: { readonly partition: number; readonly node: string | undefined },
): Promise<number> {
  const { ledger, signal } = client;
  try {
    return await ledger.offsetAt(time, { partition, node, signal });
  } catch (error) {
    const logStart = compactedBefore(error);
    if (logStart === undefined) throw error;
    noteLogStart(client, logStart, partition);
    return logStart;
  }
}

/** Selects the last `count` transactions up to offset `end`. `read` yields the matching ones in a range. */
export interface LastQuery {
  readonly partition: number;
  readonly count: number;
  readonly end: number;
  readonly read: (range: { readonly from: number; readonly to: number }) => AsyncIterable<{ readonly offset: number }>;
}

/** The offset of the earliest of the last `count` matching transactions, or of the first match if there are fewer. */
export async function offsetOfLast(client: TailClient, { partition, count, end, read }: LastQuery): Promise<number> {
  let found: number[] = [];
  let size = Math.max(INITIAL_SCAN_OFFSETS, count);
  let first = 1;
  for (let to = end; to >= first && found.length < count; ) {
    const from = Math.max(first, to - size + 1);
    const offsets: number[] = [];
    try {
      for await (const { offset } of read({ from, to })) offsets.push(offset);
    } catch (error) {
      const logStart = compactedBefore(error);
      if (logStart === undefined || logStart <= from) throw error;
      noteLogStart(client, logStart, partition);
      first = logStart;
      continue;
    }
    found = [...offsets, ...found];
    to = from - 1;
    size *= 2;
  }
  return found.at(-count) ?? found[0] ?? end + 1;
}
