// The publisher of a release fixture. The release and this build run it with the same command line.
import { publisherOf } from '../processes/publish/publishers.ts';
import type { BrokerMessage } from './brokers/broker.ts';
import { startNats } from './brokers/nats.ts';
import { CURRENT_NATS } from './prerequisites.ts';
import type { CleanupScope } from './processes.ts';

/** The filters are stored with the checkpoint. */
const FLAGS = '--declined';

export interface Published {
  /** Their headers include the ids, and the generation that the stored records determine. */
  readonly messages: readonly BrokerMessage[];
  readonly log: string;
}

/**
 * Runs the publisher of the command `main` against a new NATS server, until that has the event at `offset`. The stream
 * looks as if retention had emptied it, unless `isLost`. The run then ends once the publisher has refused it.
 */
export async function publishThrough(
  scope: CleanupScope,
  offset: number,
  { main, url, database, isLost = false }: Readonly<Record<'main' | 'url' | 'database', string>> & { readonly isLost?: boolean },
): Promise<Published> {
  const rig = { broker: await startNats(scope, { program: CURRENT_NATS }), databases: [database, database], program: main } as const;
  // The sequence is beyond that of every earlier run.
  const destination = await rig.broker.create('events', isLost ? {} : { first_seq: Date.now() });
  const { start, waitFor } = await publisherOf(scope, rig, { name: 'events', url, destination });
  const instance = start(FLAGS);
  if (isLost) await instance.logs(/was not published: the stream has lost its messages/);
  const isStored = async () => (await destination.read()).some(({ body }) => JSON.parse(body).data.offset === offset);
  await waitFor(`the broker has offset ${offset}`, async () => isLost || instance.code !== undefined || (await isStored()));
  await instance.stop();
  return { messages: await destination.read(), log: instance.err };
}
