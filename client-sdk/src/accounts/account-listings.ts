// Lists the current or past counters of accounts, and derives the movements of a period from two past listings.
import { withJson } from '../../protocol/account-json.ts';
import type { WireAccountState } from '../../protocol/codec-account-reads.ts';
import { type ByteString, textOfBytes } from '../../protocol/messages-accounts.ts';
import type { AccountMovement } from '../api/api-account-reads.ts';
import { LedgerlineError, unexpectedAnswer } from '../api/errors.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { type AccountReadOptions, checkNotAborted, scanAccounts } from './account-read-calls.ts';
import type { PastBounds } from './account-read-input.ts';

const UINT32_MAX = 2 ** 32 - 1;

export interface Listing {
  readonly prefix: ByteString;
  readonly after: ByteString;
  readonly limit: number | undefined;
  /** `undefined` selects the current state. */
  readonly past: PastBounds | undefined;
}

interface Listed {
  readonly account: WireAccountState;
  readonly offset: number;
  readonly final: boolean;
}

/** A past listing resumes at the offset of its first account, and keeps the `final` that was reported with it. */
export async function* listAccounts(context: ClientContext, listing: Listing, call: AccountReadOptions): AsyncGenerator<Listed[], void> {
  let { after, past, limit: left = Number.POSITIVE_INFINITY } = listing;
  let final: boolean | undefined;
  if (left === 0) return;
  const rest = () => {
    const report = { kind: 'list', prefix: listing.prefix, after, limit: left > UINT32_MAX ? undefined : left } as const;
    return past === undefined ? report : ({ kind: 'past', ...past, report } as const);
  };
  for await (const part of scanAccounts(context, rest, call)) {
    const { offset } = part;
    const batch: Listed[] = [];
    for (const account of part.accounts.slice(0, left)) {
      if (account === undefined) throw unexpectedAnswer();
      final ??= part.final;
      after = account.id;
      batch.push({ account, offset, final });
    }
    if (batch.length === 0) continue;
    past &&= { ...past, asOf: { kind: 'offset', offset } };
    left -= batch.length;
    yield batch;
    if (left === 0) return;
  }
}

/**
 * The listing at the end of the period determines the offset and `final`. The one at its start is read at that offset,
 * so it has the same accounts, unless the caller's grant changes in between.
 */
export async function* listMovements(
  context: ClientContext,
  { opening, closing, ...page }: Omit<Listing, 'past'> & { readonly opening: PastBounds; readonly closing: PastBounds },
  call: AccountReadOptions,
): AsyncGenerator<AccountMovement, void> {
  const { closingCall, openingCall } = withCombinedProgress(call);
  let starts: AsyncGenerator<Listed, void> | undefined;
  try {
    for await (const { account, offset, final } of oneByOne(listAccounts(context, { ...page, past: closing }, closingCall))) {
      starts ??= oneByOne(listAccounts(context, { ...page, past: { ...opening, asOf: { kind: 'offset', offset } } }, openingCall));
      const { done, value: start } = await starts.next();
      checkNotAborted(call);
      if (done || start.account.id !== account.id)
        throw new LedgerlineError('OVERLOADED', "the caller's grant changed during the report", { hint: 'request the movements again' });
      yield withJson({ ...movementBetween(start.account, account), offset, final });
    }
  } finally {
    await starts?.return();
  }
}

async function* oneByOne(batches: AsyncIterable<Listed[]>): AsyncGenerator<Listed, void> {
  for await (const batch of batches) yield* batch;
}

function movementBetween(start: WireAccountState, end: WireAccountState): Omit<AccountMovement, 'offset' | 'final'> {
  return {
    id: textOfBytes(end.id),
    asset: textOfBytes(end.asset),
    opening: start.credits - start.debits,
    debits: end.debits - start.debits,
    credits: end.credits - start.credits,
    closing: end.credits - end.debits,
  };
}

/** Reports two listings as one. Until the second starts, it is assumed to be as long as the first. */
function withCombinedProgress(call: AccountReadOptions): Record<'closingCall' | 'openingCall', AccountReadOptions> {
  let firstDone = 0;
  return {
    closingCall: {
      ...call,
      onProgress: ({ done, total }) => {
        firstDone = done;
        call.onProgress?.({ done, total: 2 * total });
      },
    },
    openingCall: { ...call, onProgress: ({ done, total }) => call.onProgress?.({ done: firstDone + done, total: firstDone + total }) },
  };
}
