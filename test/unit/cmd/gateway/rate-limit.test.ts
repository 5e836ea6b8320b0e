// The fixed windows of the gateway's rate limits.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RATE_KEYS_MAX, RateLimit } from '../../../../cmd/gateway/rate-limit.ts';

const OPTIONS = { windowMs: 60_000, detail: 'too many', hint: 'wait' };

function limited(seconds: number): object {
  return { code: 'RATE_LIMITED', message: 'too many', headers: { 'retry-after': `${seconds}` } };
}

test('each key has its own window, which a refused event does not extend', () => {
  const limit = new RateLimit({ ...OPTIONS, max: 2 });
  for (const now of [0, 1]) limit.count('a', now);
  assert.throws(() => limit.count('a', 2), limited(60));
  for (const now of [30_000, 30_001]) limit.count('b', now);
  assert.throws(() => limit.count('a', 59_999), limited(1));
  for (const now of [60_000, 60_000]) limit.count('a', now);
  assert.throws(() => limit.count('a', 60_000), limited(60));
  assert.throws(() => limit.count('b', 60_000), limited(30));
});

test('beyond the maximum number of keys, only the oldest window is forgotten', () => {
  const limit = new RateLimit({ ...OPTIONS, max: 1 });
  for (let key = 0; key < RATE_KEYS_MAX; key++) limit.count(`${key}`, 0);
  assert.throws(() => limit.count('0', 0), limited(60));
  limit.count('one more', 0);
  assert.throws(() => limit.count('1', 0), limited(60));
  limit.count('0', 0);
});
