// Rate limiting of log lines that remote peers and clients can trigger many times a second.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPEATED_BY } from '../../../../cmd/server/log-lines.ts';
import { RepeatSuppressor } from '../../../../cmd/shared/repeat-suppressor.ts';

test('the same cause is logged once a minute, with the number of suppressed lines', () => {
  let now = 0;
  const repeats = new RepeatSuppressor(REPEATED_BY, () => now);
  const refused = (remote: string) => ({ remote, call: 'Submit', code: 'INVALID', detail: `${now}` });
  const take = (remote: string) => repeats.take('client-refused', refused(remote));
  assert.deepEqual(take('127.0.0.1:5000'), refused('127.0.0.1:5000'));
  now = 59_999;
  assert.equal(take('127.0.0.1:5001'), undefined);
  assert.equal(take('127.0.0.1:5002'), undefined);
  assert.deepEqual(take('127.0.0.2:5000'), refused('127.0.0.2:5000'), 'another client');
  now = 60_000;
  assert.deepEqual(take('127.0.0.1:5003'), { ...refused('127.0.0.1:5003'), repeated: 2 });
  now = 120_000;
  assert.deepEqual(take('127.0.0.1:5004'), refused('127.0.0.1:5004'), 'none was left out since');
});

test("a node's own events are never suppressed", () => {
  const repeats = new RepeatSuppressor(REPEATED_BY, () => 0);
  for (let times = 0; times < 2; times++) assert.deepEqual(repeats.take('peer-lost', { about: 'n2' }), { about: 'n2' });
  assert.deepEqual(repeats.take('stopped'), {});
});
