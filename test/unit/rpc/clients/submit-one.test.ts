// SubmitOne on a fake node: its defaults, its results and statuses, and the limits that it shares with the stream.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ServiceError, status as Status } from '@grpc/grpc-js';
import * as sdk from '@ledgerline/client/internal';
import { ledgerline } from '#client-sdk/gen/client.js';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { ClientUsage } from '../../../../rpc/limits/client-usage.ts';
import { callUnary, failureOf, submitOneRequest, transactionOf, type World, worldOf } from '../../../support/client-world.ts';
import { until } from '../../../support/until.ts';

const v1 = ledgerline.client.v1;
const REQUEST = submitOneRequest(transactionOf(1));

async function submitOne(world: World, request: Buffer = REQUEST) {
  return v1.SubmitOneResponse.decode(await callUnary(world, 'submitOne', request));
}

function failureCodeOf(world: World, request: Buffer = REQUEST): Promise<string | number> {
  return submitOne(world, request).then(
    () => assert.fail('the call succeeded'),
    (error: ServiceError) => failureOf(error).code ?? error.code,
  );
}

const withFields = (fields: ledgerline.client.v1.SubmitOneRequest.$Properties): Buffer =>
  Buffer.concat([REQUEST, v1.SubmitOneRequest.encode(fields).finish()]);

test('a request without a hello or a partition commits in partition 1, and leaves no stream open', async (t) => {
  const world = await worldOf(t);
  const { hello, result, entry, leaderAddress } = await submitOne(world);
  assert.deepEqual([hello?.node, Number(result?.offset), Number(entry?.index), leaderAddress], ['n1', 1, 1, '']);
  await until(() => world.partition.openStreams === 0 && world.server.openStreams().length === 0);
});

test('a refusal keeps its outcome, and names the address of the leader', async (t) => {
  const world = await worldOf(t);
  world.partition.answer = () => ({ kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown', leader: 'n1' as NodeId });
  const { result, leaderAddress } = await submitOne(world);
  const expected = [v1.RefusalCode.REFUSAL_CODE_LEADERSHIP_LOST, v1.Outcome.OUTCOME_UNKNOWN, 'h:2'];
  assert.deepEqual([result?.refusal?.code, result?.refusal?.outcome, leaderAddress], expected);
});

test('a shutdown ends an admitted call with a status, not with a refusal that has an outcome', async (t) => {
  const world = await worldOf(t);
  world.partition.isStalled = true;
  const failure = failureCodeOf(world);
  await until(() => world.partition.submitted === 1);
  await world.server.close();
  assert.equal(await failure, 'SHUTTING_DOWN');
});

test('a cancelled call releases its stream', async (t) => {
  const { client, partition, server } = await worldOf(t);
  partition.isStalled = true;
  const { path, requestSerialize, responseDeserialize } = sdk.ledgerService.submitOne;
  const call = client.makeUnaryRequest(path, requestSerialize, responseDeserialize, REQUEST, () => undefined);
  await until(() => partition.submitted === 1);
  call.cancel();
  await until(() => partition.openStreams === 0 && server.openStreams().length === 0);
});

test('an invalid request fails before admission', async (t) => {
  const world = await worldOf(t);
  assert.equal(await failureCodeOf(world, Buffer.alloc(0)), 'INVALID');
  assert.equal(await failureCodeOf(world, REQUEST.subarray(0, -1)), 'INVALID');
  assert.equal(await failureCodeOf(world, Buffer.from('1a00'.repeat(4_097), 'hex')), 'INVALID');
  assert.equal(await failureCodeOf(world, withFields({ partition: 99 })), 'UNKNOWN_PARTITION');
  assert.equal(await failureCodeOf(world, withFields({ hello: { cluster: 'other', protocolMin: 1, protocolMax: 1 } })), 'WRONG_CLUSTER');
  // A second occurrence of the transaction adds the unknown field 20.
  const { result } = await submitOne(world, Buffer.concat([REQUEST, Buffer.from('1a03a00101', 'hex')]));
  assert.equal(result?.refusal?.code, v1.RefusalCode.REFUSAL_CODE_INVALID);
  assert.equal(world.partition.submitted, 0);
  assert.equal(await failureCodeOf(await worldOf(t, { serves: false })), Status.UNAVAILABLE);
});

test('the size limits are those of the stream', async (t) => {
  const world = await worldOf(t);
  const ofSize = (bytes: number) => submitOneRequest(transactionOf(1, { data: Buffer.alloc(bytes) }));
  const { result } = await submitOne(world, ofSize(world.node.genesis.limits.transactionBytesMax + 1));
  assert.equal(result?.refusal?.code, v1.RefusalCode.REFUSAL_CODE_TOO_LARGE);
  assert.equal(await failureCodeOf(world, ofSize(sdk.MESSAGE_BYTES_MAX)), Status.RESOURCE_EXHAUSTED);
});

test('calls count against the rate limit of transactions, and are delayed but not refused', async (t) => {
  const usage = new ClientUsage('shop');
  assert.equal(usage.ratesOf(sdk.ledgerService.submitOne.path), usage.submits);
  const world = await worldOf(t, { limits: { bytesPerSecond: 2_000 } });
  const requests = [1, 2].map((number) => submitOneRequest(transactionOf(number, { data: Buffer.alloc(600) })));
  for (let sent = 0; !world.events.some(({ kind }) => kind === 'client-slowed'); sent += 2) {
    assert.ok(sent < 100, 'the client is never throttled');
    const responses = await Promise.all(requests.map((request) => submitOne(world, request)));
    for (const { result } of responses) assert.ok(Number(result?.offset) > 0, result?.refusal?.detail ?? '');
  }
});
