// The calls of the `bank` workload, and their implementation with the SDK. bank-http.ts implements them with HTTP.
import type { Accounts, CallOptions, SubmitReceipt } from '@ledgerline/client';
import type { Call } from '../record/calls.ts';
import { type Client, type Recorder, receiptFields, type WriteRequest } from './recorder.ts';
import { sdkTransport, type Transport } from './workload.ts';

export type AccountRequest = Extract<WriteRequest, { op: 'transfer' | 'hold' | 'capture' | 'release' | 'reverse' }>;
export type AccountOpenings = Extract<Call, { op: 'open' }>['accounts'];

export interface AccountWrite {
  readonly request: AccountRequest;
}

/** Every method records its calls. */
export interface BankApi extends Transport<AccountWrite> {
  open(client: Client, accounts: AccountOpenings, options: CallOptions): Promise<Call>;
  /** Reads balances at one offset. They include that of the first account. */
  read(client: Client, ids: readonly string[], options: CallOptions): Promise<unknown>;
}

export function sdkBankApi(recorder: Recorder): BankApi {
  return {
    send: (client, { request }, options) =>
      recorder.call(client, request, async () => receiptFields(await sendRequest(client.ledger.accounts(), request, options))),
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

function sendRequest(accounts: Accounts, request: AccountRequest, options: CallOptions): Promise<SubmitReceipt> {
  const { key } = request;
  switch (request.op) {
    case 'transfer':
      return accounts.transfer({ key, legs: request.legs }, options);
    case 'hold':
      return accounts.hold({ key, id: request.hold, from: request.from, to: request.to, amount: request.amount }, options);
    case 'capture':
      return accounts.capture({ key, hold: request.hold, amount: request.amount }, options);
    case 'release':
      return accounts.release({ key, hold: request.hold }, options);
    case 'reverse':
      return accounts.reverse({ key, of: request.of }, options);
  }
}
