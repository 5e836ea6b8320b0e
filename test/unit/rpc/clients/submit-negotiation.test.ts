// What a node offers in the first response of a submit stream.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { v1 } from '#protocol';
import { submitRequestOf } from '../../../../rpc/protocol/submit-one-codec.ts';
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

test('a node confirms strict refunds only if the request has them, also that of SubmitOne', async (t) => {
  const world = await worldOf(t);
  for (const strictRefunds of [true, false]) {
    const { call, messages, ended } = openSubmit(world);
    call.end(submitRequestOf(v1.SubmitOneRequest.encode({ strictRefunds, transaction: {} }).finish()));
    assert.equal(await ended, undefined);
    assert.equal((messages[0] ?? assert.fail('no response')).strictRefunds === true, strictRefunds);
  }
});
