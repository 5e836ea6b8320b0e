// Which subjects a NATS stream stores and republishes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { overlaps, republishedAs } from '../../../../../cmd/feeds/publish/nats-subjects.ts';

test('patterns overlap if a subject matches both', () => {
  const patterns = ['>', 'a.>', 'a.*', '*.1', 'a.1', 'a', '*', 'a.2', 'a.1.>', 'a.*.*', 'b.>'];
  assert.deepEqual(
    patterns.filter((pattern) => overlaps(pattern, 'a.1')),
    patterns.slice(0, 5),
  );
});

test('republished subjects follow the mapping of the stream', () => {
  for (const [src, dest, expected] of [
    ['', 'copy.>', 'copy.pay.events.*'],
    ['pay.>', 'copy.>', 'copy.events.*'],
    ['pay.*.*', 'copy.{{wildcard(2)}}.$1', 'copy.*.events'],
    ['pay.*.*', 'copy.{{partition(3,2)}}.all', 'copy.>'],
    ['pay.events.1', 'first', 'first'],
    ['other.>', 'copy.>', undefined],
  ] as const)
    assert.equal(republishedAs('pay.events.*', { src, dest }), expected, `${src} ${dest}`);
});
