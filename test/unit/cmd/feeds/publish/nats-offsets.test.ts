// When a publisher may rely on an offset that a NATS stream no longer shows.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoredOffsets } from '../../../../../cmd/feeds/publish/nats-offsets.ts';

const SOURCE = { partition: 1, generation: 'first' };
const stateAt = (sequence: number, created = '2027-01-01T00:00:00Z') => ({ created, sequence });

function offsetsAt(sequence: number): StoredOffsets {
  const offsets = new StoredOffsets();
  offsets.set(SOURCE, 42, stateAt(sequence));
  return offsets;
}

test('an offset is kept while the sequence does not decrease', async () => {
  const offsets = offsetsAt(7);
  for (const state of [stateAt(7), stateAt(9)]) {
    await offsets.forgetLost(async () => state);
    assert.equal(offsets.get(SOURCE, state), 42);
  }
});

test('an offset applies only to its partition and generation', () => {
  assert.equal(offsetsAt(7).get({ ...SOURCE, partition: 2 }, stateAt(7)), 0);
  assert.equal(offsetsAt(7).get({ ...SOURCE, generation: 'second' }, stateAt(7)), 0);
});

test('an offset does not apply to a stream that was created again', () => {
  assert.equal(offsetsAt(7).get(SOURCE, stateAt(7, '2027-01-02T00:00:00Z')), 0);
});

test('a lost offset stays forgotten when other partitions raise the sequence', async () => {
  const offsets = offsetsAt(7);
  await offsets.forgetLost(async () => stateAt(6));
  assert.equal(offsets.get(SOURCE, stateAt(9)), 0);
});

test('an offset that is stored during a read outlasts the older state', async () => {
  const offsets = offsetsAt(7);
  await offsets.forgetLost(async () => {
    offsets.set(SOURCE, 43, stateAt(8));
    return stateAt(7);
  });
  assert.equal(offsets.get(SOURCE, stateAt(8)), 43);
});
