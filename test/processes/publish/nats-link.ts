// The link of a publisher without its consumer, for tests that must control each batch.
import assert from 'node:assert/strict';
import { BrokerLink } from '../../../cmd/feeds/publish/broker-link.ts';
import { parseTarget } from '../../../cmd/feeds/publish/broker-target.ts';
import { natsConnector } from '../../../cmd/feeds/publish/nats.ts';
import { StreamHistory } from '../../../cmd/feeds/publish/nats-history.ts';
import type { CleanupScope } from '../../support/processes.ts';

interface SendOptions {
  readonly partition?: number;
  readonly generation?: string;
  /** Runs where a publisher checks its lease in the database, after it has read the stream. */
  readonly database?: () => Promise<unknown>;
}

const failOnLoss = (sequence: number): void => assert.fail(`the stream has lost the sequence ${sequence}`);

/** The body of each message is its offset. */
export function linkTo(scope: CleanupScope, stream: string, addresses: readonly string[], onTruncated = failOnLoss) {
  const target = parseTarget({ to: `nats://${addresses.join()}`, stream, subject: stream });
  assert.ok(target.broker === 'nats');
  const connector = natsConnector(target, new StreamHistory({ isContinued: async () => false, onTruncated }));
  const link = new BrokerLink({ target, credentialsFile: undefined, caFile: undefined }, connector);
  scope.after(async () => link.close());
  let lease = new AbortController();
  const send = (offsets: readonly number[], { partition = 1, generation = 'first', database }: SendOptions = {}): Promise<number> => {
    const messages = offsets.map((offset) => ({ offset, id: `${offset}`, key: '', body: Buffer.from(`${offset}`) }));
    const storedThrough = async (body: Buffer | undefined) => {
      await database?.();
      return Number(body ?? 0);
    };
    return link.send({ partition, generation, messages, storedThrough }, lease.signal);
  };
  const regainLease = () => {
    lease.abort();
    lease = new AbortController();
  };
  return { send, regainLease, check: () => link.check() };
}
