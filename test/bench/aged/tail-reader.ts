// Reads the whole history of an aged ledger with a tail, and checks it. Like a service, it has its own process. Its
// argument is the job as JSON, and it sends one message when it has connected.
import assert from 'node:assert/strict';
import { Ledgerline } from '@ledgerline/client';
import { amountOf, type History, offsetOf, timeOf } from './history.ts';

export interface TailJob {
  readonly url: string;
  readonly history: History;
  readonly timeoutMs: number;
}

const { url, history, timeoutMs } = JSON.parse(process.argv[2] ?? '') as TailJob;
const ledger = await Ledgerline.connect(url);
process.send?.('connected');
const range = { from: 1, to: offsetOf(history, history.payments - 1), signal: AbortSignal.timeout(timeoutMs) };
let number = 0;
for await (const { offset, timestamp, legs } of ledger.tail(range)) {
  if (offset !== offsetOf(history, number)) continue;
  assert.ok(timestamp === timeOf(history, number) && legs?.[0]?.amount === BigInt(amountOf(number)), 'a transaction matches its payment');
  number++;
}
assert.equal(number, history.payments);
await ledger.close();
