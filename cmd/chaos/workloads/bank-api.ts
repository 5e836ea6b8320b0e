// The calls of the `bank` workload, and their implementation with the SDK. bank-http.ts implements them with HTTP.
import type { AccountOpen, Accounts, AccountTransferInput, CallOptions, SubmitReceipt } from '@ledgerline/client';
import type { Call } from '../record/calls.ts';
import { type Client, type Recorder, receiptFields, type TransferCall, type TransferRequest, type WriteRequest } from './recorder.ts';
import { sdkTransport, type Transport } from './workload.ts';

export type AccountRequest = Extract<WriteRequest, { op: 'transfer' | 'hold' | 'adjust' | 'capture' | 'release' | 'reverse' }>;
/** The checker reads the budgets from the log. */
export type AccountOpenings = (Extract<Call, { op: 'open' }>['accounts'][number] & Pick<AccountOpen, 'budget' | 'budgetGroups'>)[];

export interface AccountWrite {
  readonly request: AccountRequest;
}

/** Every method records its calls. */
export interface BankApi extends Transport<AccountWrite> {
  open(client: Client, accounts: AccountOpenings, options: CallOptions): Promise<Call>;
  sendBatch(client: Client, requests: readonly TransferRequest[], options: CallOptions): Promise<TransferCall[]>;
  /** Reads balances at one offset. They include that of the first account. */
  read(client: Client, ids: readonly string[], options: CallOptions): Promise<unknown>;
}

export function sdkBankApi(recorder: Recorder): BankApi {
  return {
    send: (client, { request }, options) =>
      recorder.call(client, request, async () => receiptFields(await sendRequest(client.ledger.accounts(), request, options))),
    sendBatch: (client, requests, options) =>
      recorder.batch(client, requests, async () => {
        const results = await client.ledger.accounts().transferMany(requests.map(batchItemOf), options);
        return results.map((result) => (result.ok ? receiptFields(result.receipt) : result.error));
      }),
    resolve: sdkTransport(recorder).resolve,
    open: (client, accounts, options) =>
      recorder.call(client, { op: 'open', accounts }, async () => {
        await client.ledger.accounts().open(accounts, options);
        return {};
      }),
    read: (client, ids, options) =>
      recorder.call(client, { op: 'read-balances' }, async () => {
        const accounts = await client.ledger.accounts().get(ids, options);
        // A missing account is recorded with a zero balance, which the checker then compares with the log.
        return { balances: Object.fromEntries(ids.map((id, at) => [id, String(accounts[at]?.balance ?? 0n)])) };
      }),
  };
}

/** The optional fields of a request, as the SDK takes them. Their JSON form is that of the HTTP API. */
export function annotationsOf({ tags, effectiveAt, force }: AccountRequest) {
  return { ...(tags && { tags }), ...(effectiveAt !== undefined && { effectiveAt: new Date(effectiveAt) }), ...(force && { force }) };
}

/** The workload never combines `force` with `sources`. */
export function batchItemOf(request: TransferRequest) {
  return { key: request.key, legs: request.legs, ...annotationsOf(request) } as AccountTransferInput & { readonly key: string };
}

export function reversalOf({ of, amount, amounts, reinstate }: Extract<AccountRequest, { op: 'reverse' }>) {
  return { of, ...(amount !== undefined && { amount }), ...(amounts && { amounts }), reinstate };
}

function sendRequest(accounts: Accounts, request: AccountRequest, options: CallOptions): Promise<SubmitReceipt> {
  const common = { key: request.key, ...annotationsOf(request) };
  switch (request.op) {
    case 'transfer':
      return accounts.transfer(batchItemOf(request), options);
    case 'hold':
      return accounts.hold({ ...common, id: request.hold, from: request.from, to: request.to, amount: request.amount }, options);
    case 'adjust':
      return accounts.adjust({ ...common, hold: request.hold, by: request.by }, options);
    case 'capture':
      return accounts.capture({ ...common, hold: request.hold, ...(request.amount !== undefined && { amount: request.amount }) }, options);
    case 'release':
      return accounts.release({ ...common, hold: request.hold }, options);
    case 'reverse':
      return accounts.reverse({ ...common, ...reversalOf(request) }, options);
  }
}
