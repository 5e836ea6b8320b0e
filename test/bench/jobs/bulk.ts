// The process of the bulk job in the row `beside-bulk`. It uses the SDK of the checkout in its working directory.
import assert from 'node:assert/strict';
import { serveCommands } from '../client-process.ts';
import { callWhile } from '../measure.ts';
import { sdkOf } from '../transfers/builds/checkout.ts';
import { Driver } from '../transfers/driver.ts';
import { accountPayments } from '../transfers/ledgerline.ts';
import { BATCHES } from '../transfers/rows.ts';

export interface BulkSetup {
  readonly url: string;
}

/** The reply to `stop` has the `count` of the payments since `start`. */
export interface BulkCommand {
  readonly kind: 'start' | 'stop';
}

await serveCommands(async (scope, { url }: BulkSetup) => {
  const ledger = await (await sdkOf(process.cwd())).connect(url);
  scope.after(() => ledger.close());
  const pay = new Driver(accountPayments(ledger, [])).callOf(BATCHES, 0);
  let isRunning = false;
  let count = 0;
  let running: Promise<void> | undefined;
  const call = async (): Promise<void> => {
    const paid = await pay();
    assert.equal(paid, BATCHES.listLength, 'a payment of the bulk job failed');
    count += paid;
  };
  return async ({ kind }: BulkCommand) => {
    isRunning = kind === 'start';
    if (isRunning) {
      count = 0;
      running = callWhile({ outstanding: BATCHES.inFlight, condition: () => isRunning, call });
    } else await running;
    return { count };
  };
});
