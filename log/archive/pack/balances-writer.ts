// Stores the counters of all accounts at the end of each day that has enough log. It asks the node for an ordinary past
// report, newest day first, so that each starts from the balances of the day after it, or from the present.
import { type ChunkEnd, LostHistoryError, lossIn } from '../../../consensus/ports/archive.ts';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { createBalances, encodeGroup } from '../balances-object.ts';
import type { JobContext } from './pack-job.ts';

/** A transaction in a pack is larger than this many stored accounts, so the balances at most double a day's size. */
const ACCOUNTS_PER_TRANSACTION = 8;
const REPORT_START_MS = 10_000;

export class BalancesWriter {
  /** By the offset of stored balances: an earlier offset, such that no balances are due between the two. */
  readonly #settled = new Map<number, number>();

  /** Stores all balances that are due. Returns false if the start of the history is not known yet. */
  async writeAll(context: JobContext, end: ChunkEnd): Promise<boolean> {
    const { archive, history, service, limits, lostThrough = 0 } = context;
    const accounts = service.accountStats()?.accounts ?? 0;
    const distance = Math.max(limits.balancesTransactionsMin, Math.ceil(accounts / ACCOUNTS_PER_TRANSACTION));
    const lastOffset = end.last.nextOffset - 1;
    if (accounts === 0 || lastOffset < 2 * distance) return true;
    const start = history.startBefore(service.logBase());
    if (start === undefined) return false;
    const firstOffset = Math.max(start.nextOffset - 1, lostThrough);
    const stored: number[] = [];
    for await (const offset of archive.balances.numbers(lastOffset)) if (offset > firstOffset) stored.push(offset);
    let later = lastOffset;
    for (const earlier of [...stored, firstOffset]) {
      while (this.#settled.get(later) !== earlier) {
        const position = await lastMidnightIn(context, { from: earlier + distance, to: later - distance });
        if (position === undefined) break;
        await store(context, position);
        later = position.nextOffset - 1;
      }
      if (later !== lastOffset) this.#settled.set(later, earlier);
      later = earlier;
    }
    return true;
  }
}

/** The last position at which a day ends, if its offset is in this inclusive range. */
async function lastMidnightIn(
  { history, limits, pause }: JobContext,
  { from, to }: { from: number; to: number },
): Promise<LogBase | undefined> {
  if (from > to) return undefined;
  const index = await history.indexOfOffset(to + 1);
  const [{ timestamp } = { timestamp: 0 }] = await history.read({ from: index, to: index, bytesMax: 0 });
  const first = await history.firstEntryAt({ time: timestamp - (timestamp % limits.dayMs), to: index }).catch(lossIn);
  // Both searches take a few requests.
  await pause({ chunks: 10 });
  if (first === undefined || first instanceof LostHistoryError || first.firstOffset <= from) return undefined;
  return { index: first.index - 1, term: 0, nextOffset: first.firstOffset, digest: first.previousDigest };
}

async function store(context: JobContext, position: LogBase): Promise<void> {
  const offset = position.nextOffset - 1;
  const groups = await countersAt(context, offset);
  await context.checkIdentity();
  const { isCreated, bytes } = await createBalances(context.archive.balances, position, groups);
  if (isCreated) context.observe({ kind: 'balances-uploaded', offset, bytes });
}

async function countersAt({ service, pause }: JobContext, offset: number): Promise<Uint8Array[]> {
  const report = { kind: 'list', prefix: '', after: '' } as const;
  const scan = await service.scanAccounts(
    { kind: 'past', asOf: { kind: 'offset', offset }, effectiveBefore: undefined, report },
    REPORT_START_MS,
  );
  const failure = ({ code, detail }: { code: string; detail?: string }) =>
    new Error(`the report as of offset ${offset} failed: ${detail ?? code}`);
  if (scan.kind === 'refused') throw failure(scan);
  try {
    const groups: Uint8Array[] = [];
    for (let done = 0; ; ) {
      const part = await scan.next();
      if (part.kind === 'refused') throw failure(part);
      const accounts = part.accounts.flatMap((account) => account ?? []);
      if (accounts.length > 0 || part.isLast) groups.push(encodeGroup(accounts));
      if (part.isLast) return groups;
      const transactions = (part.progress?.done ?? done) - done;
      done += transactions;
      await pause({ transactions, accounts: accounts.length });
    }
  } finally {
    scan.close();
  }
}
