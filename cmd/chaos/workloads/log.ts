// The `log` workload: submits transactions with data, and tails the log on individual nodes.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../shared/random.ts';
import { LOG_WORKLOAD_TYPE } from '../record/calls.ts';
import { Readers } from './readers.ts';
import { receiptFields } from './recorder.ts';
import { sdkTransport, type Workload, type WorkloadContext, WRITE_MS, Writer, writeOptions } from './workload.ts';

const RESOLVE_BACKOFF_MS = 200;

export async function startLog(context: WorkloadContext): Promise<Workload> {
  const writer = new Writer(context, sdkTransport(context.recorder));
  const readers = new Readers(context, (await context.reader.ledger.committedOffset()) + 1);
  const submit = (random: Random): Promise<unknown> => {
    if (random.chance(0.1)) return writer.repeat(random);
    const key = writer.newKey();
    const data = `data ${Buffer.from(random.bytes(random.integer(4, 48))).toString('base64url')}`;
    // A transaction with a generated key has no prefix, so it is sent only to a cluster that the run owns.
    if (context.runPrefix === '' && random.chance(0.3)) return submitWithGeneratedKey(context, { key, data }, random);
    return writer.perform(
      {
        request: { op: 'submit', key, data },
        send: async (ledger, options) => receiptFields(await ledger.submit({ type: LOG_WORKLOAD_TYPE, key, data }, options)),
      },
      random,
    );
  };
  const pinned = (name: string) => {
    const random = context.random.fork(name);
    return () => readers.followOneNode(random);
  };
  return {
    loops: [{ share: 1, inFlightMax: 512, operation: submit }],
    background: [pinned('first reader'), pinned('second reader')],
  };
}

/** Nodes remember generated keys separately, and only for a while, so an unknown outcome is resolved at once. */
async function submitWithGeneratedKey(
  { clients, recorder, signal }: WorkloadContext,
  request: { readonly key: string; readonly data: string },
  random: Random,
): Promise<void> {
  const client = random.pick(clients);
  const send = () => client.ledger.submit({ type: LOG_WORKLOAD_TYPE, data: request.data }, writeOptions(random)).then(receiptFields);
  const { key, outcome } = await recorder.call(client, { op: 'submit', ...request }, send);
  while (outcome === 'unknown' && !signal.aborted) {
    if ((await recorder.resolve(client, { key, isGenerated: true }, { deadlineMs: WRITE_MS })).outcome === 'ok') return;
    await sleep(RESOLVE_BACKOFF_MS);
  }
}
