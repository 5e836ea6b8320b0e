// What a node offers in the first response of a submit stream.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openSubmit, submitRequest, worldOf } from '../../../support/client-world.ts';

test('a node offers packed legs only to a client that accepts runs', async (t) => {
  const world = await worldOf(t);
  for (const acceptsRuns of [true, false]) {
    const { call, messages, ended } = openSubmit(world);
    call.end(submitRequest(1, [], { acceptsRuns }));
    assert.equal(await ended, undefined);
    assert.equal((messages[0] ?? assert.fail('no response')).acceptsPackedLegs === true, acceptsRuns);
  }
});
