// The stored form of a webhook's activity.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '@ledgerline/client/memory';
import { readActivity } from '../../../../../cmd/feeds/delivery/delivery-activity.ts';

const VERSION_1 =
  '{"v":1,"lease":"id 7","holder":{"host":"a","pid":9,"renewedAt":"2026-01-31T02:14:07.120Z"},' +
  '"failures":[{"partition":1,"offset":2,"webhookId":"x","attempts":3,"reason":"the receiver responded with 500","response":"no"}]}';

function read(lease: string | undefined, activity: string) {
  return memoryStore().write('space', async (_, records) => {
    await records.set('turn/webhook/orders', lease);
    await records.set('webhook/orders/activity', activity);
    return readActivity(records, 'webhook/orders');
  });
}

test('the activity of a webhook is ignored once another release has changed the lease', async () => {
  const { holder, failures } = JSON.parse(VERSION_1);
  assert.deepEqual(await read('id 7', VERSION_1), { holder, failures });
  assert.deepEqual(await read('other 1', VERSION_1), { holder: {}, failures: [] });
  assert.deepEqual(await read('id 7', VERSION_1.replace('"v":1', '"v":2')), { holder: {}, failures: [] });
  assert.deepEqual(await read(undefined, VERSION_1), { holder: null, failures: [] });
});
