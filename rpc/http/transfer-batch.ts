// Commits the validated items of a transfer batch, and serializes one result for each, with or without receipts.
import type { Accounts, AccountTransfer, AccountWrite } from '@ledgerline/client';
import { AMOUNT, isText } from './fields.ts';
import { Problem, problemResponse } from './problem.ts';
import { quoted, receiptText } from './response-json.ts';
import type { Call } from './route.ts';

export type BatchItem = AccountWrite<AccountTransfer> & { readonly key: string };

interface BatchBody {
  readonly transfers: readonly unknown[];
  readonly receipts?: boolean | undefined;
}

/** Recognizes the most common valid item, for which the schema would take a fifth of the gateway's CPU time. */
export function isPlainTransfer(given: unknown): given is BatchItem {
  if (typeof given !== 'object' || given === null) return false;
  for (const name in given) if (name !== 'key' && name !== 'from' && name !== 'to' && name !== 'amount') return false;
  const { key, from, to, amount } = given as Readonly<Record<string, unknown>>;
  return isText(key) && typeof from === 'string' && typeof to === 'string' && typeof amount === 'string' && AMOUNT.test(amount);
}

/** `items` has an element for each transfer of the body: its input, or the reason why it is invalid. */
export async function transferBatch(
  accounts: Accounts,
  items: readonly (BatchItem | Problem)[],
  { body: { transfers, receipts = true }, options, reply, caller }: Call<unknown, unknown, BatchBody>,
): Promise<string> {
  const { partition } = accounts;
  const valid = items.filter((item): item is BatchItem => !(item instanceof Problem));
  const sent = await (receipts ? accounts.transferMany(valid, options) : accounts.transferMany(valid, { ...options, receipts }));

  function failureText(error: unknown, at: number): string {
    const { headers, document } = problemResponse(error, { isWrite: true, hasKey: true, partition, caller });
    if ('retry-after' in headers) reply.header('retry-after', headers['retry-after']);
    const { key } = Object(transfers[at]);
    const hint = document.hint.replace('Idempotency-Key', '`key`');
    return JSON.stringify({ ok: false, key: receipts || typeof key !== 'string' ? undefined : key, error: { ...document, hint } });
  }

  let next = 0;
  const results = items.map((item, at) => {
    if (item instanceof Problem) return failureText(item, at);
    const result = sent[next++];
    if (!result?.ok) return failureText(result?.error, at);
    if ('receipt' in result) return `{"ok":true,"receipt":${receiptText(result.receipt)}}`;
    return `{"ok":true,"key":${quoted(item.key)},"offset":${result.offset},"duplicate":${result.duplicate}}`;
  });
  return `{${receipts ? '' : `"partition":${partition},`}"results":[${results.join(',')}]}`;
}
