// Clients repeat an OVERLOADED `lookup` or `resolve` on the same node, so only a leader may report the pause there.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as client from '@ledgerline/client/internal';
import { lookUp, resolve } from '../../../../rpc/clients/account-calls.ts';
import type { CallReads } from '../../../../rpc/clients/call-reads.ts';
import { CallRights } from '../../../../rpc/clients/call-rights.ts';
import { voidEnvelope } from '../../../../rpc/protocol/envelope.ts';
import { type Host, TestCluster } from '../../../support/node-cluster.ts';

const named = (name: string) => ({ kind: 'named', bytes: Buffer.from(name) }) as const;

/** The refusals of a scoped caller's `lookup` and `resolve`. */
async function checkRefusals(host: Host, expected: { readonly code: string; readonly leader?: string }): Promise<void> {
  const node = host.node ?? assert.fail();
  const call = { getAuthContext: (): object => ({ onBehalfOf: { name: 'shop', role: 'scoped' } }), getPeer: () => 'test' };
  const rights = new CallRights(call, 'lookup', () => undefined);
  const hello = { protocolMin: client.PROTOCOL_MIN, protocolMax: client.PROTOCOL_MAX, cluster: undefined, client: 'test' };
  const request = { hello, partition: 1, key: named('shop:1') };
  for (const { answer } of [
    client.decodeLookupResponse(await lookUp(node, client.encodeLookupRequest(request), {} as CallReads, rights)),
    client.decodeResolveResponse(await resolve(node, client.encodeResolveRequest(request), rights)),
  ])
    assert.deepEqual(answer.kind === 'refused' && [answer.code, answer.leader], [expected.code, expected.leader]);
}

test('a former leader that has missed the end of the pause redirects a scoped caller', async (context) => {
  const cluster = await TestCluster.started(3, {}, { paused: true });
  context.after(() => cluster.close());
  await cluster.caughtUp();
  const former = await cluster.leading();
  await checkRefusals(former, { code: 'OVERLOADED' });
  await checkRefusals(await cluster.follower(), { code: 'NOT_LEADER', leader: former.id });
  cluster.isolated.add(former.id);
  await cluster.time.pass(2_000);
  const resume = voidEnvelope(named(client.resumeKeyOf('0'.repeat(64))));
  await cluster.resolved(cluster.partition(await cluster.leading()).resolve(resume, { isReconciling: true }));
  await checkRefusals(former, { code: 'NOT_LEADER' });
  await cluster.stop(former);
  await cluster.start(former);
  await checkRefusals(former, { code: 'NOT_LEADER' });
});
