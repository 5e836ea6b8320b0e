// Raw tail streams to real nodes in memory, for tests that inspect what a node sends to a scoped caller.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { Client, credentials, Metadata, ServerCredentials } from '@grpc/grpc-js';
import * as sdk from '@ledgerline/client/internal';
import type { NodeService } from '../../consensus/ports/service.ts';
import { ClientServer } from '../../rpc/clients/client-server.ts';
import type { RpcEvent } from '../../rpc/events.ts';
import { HELLO, observe } from './client-world.ts';
import type { Host } from './node-cluster.ts';

/** Below the limit of a connection. */
const CALLS_PER_CONNECTION = 200;

export const NO_CONDITION: sdk.WireFilter = { types: [], headers: [], lockPrefixes: [] };

/** Opens a client port for a running node. `open` tails as the named scoped caller, or else as a reader. */
export async function portOf(t: TestContext, host: Host) {
  const events: RpcEvent[] = [];
  const options = { credentials: ServerCredentials.createInsecure(), waitingFor: () => 'the test' };
  const server = await ClientServer.listen({ ...options, address: '127.0.0.1:0', log: (event) => events.push(event) });
  server.serve(host.node as NodeService);
  const address = `127.0.0.1:${server.port}`;
  const clients: Client[] = [];
  const calls: { cancel(): void }[] = [];
  t.after(async () => {
    for (const call of calls) call.cancel();
    for (const client of clients) client.close();
    await server.close();
  });
  const open = (name: string | undefined, request: Partial<sdk.TailRequest> = {}) => {
    const metadata = new Metadata();
    if (name !== undefined) {
      metadata.set('ledgerline-caller-bin', Buffer.from(name));
      metadata.set('ledgerline-caller-role', 'scoped');
    }
    const hello = { ...HELLO, protocolMax: sdk.PROTOCOL_MAX };
    const message = sdk.encodeTailRequest({ hello, partition: 1, fromOffset: 1, toOffset: undefined, filter: undefined, ...request });
    const { path, requestSerialize, responseDeserialize } = sdk.ledgerService.tail;
    if (calls.length % CALLS_PER_CONNECTION === 0)
      clients.push(new Client(address, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 }));
    const client = clients.at(-1) as Client;
    const call = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, message, metadata);
    calls.push(call);
    const { messages, ended } = observe(call, sdk.decodeTailMessage);
    const batches = () => messages.flatMap((one) => one.batches);
    /** The last offset that a batch has covered. */
    const progress = () => batches().reduce((_, { firstOffset, count }) => firstOffset + count - 1, 0);
    return { call, messages, ended, batches, progress, offsets: () => offsetsOf(batches()) };
  };
  return { server, address, events, open };
}

/** The offsets of the transactions in batches that have a selection. */
export function offsetsOf(batches: readonly sdk.TailBatch[]): number[] {
  return batches.flatMap(({ firstOffset, selection }) => (selection ?? assert.fail()).positions.map((at) => firstOffset + at));
}
