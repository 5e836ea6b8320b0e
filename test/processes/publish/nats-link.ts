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
  readonly isNotice?: boolean;
  readonly bodyOf?: (offset: number) => string;
  /** The log has other transactions beyond this offset than those that were sent. */
  readonly forkOffset?: number;
  /** Runs where a publisher checks its lease in the database, after it has read the stream. */
  readonly database?: () => Promise<unknown>;
}

const failOnLoss = (sequence: number): void => assert.fail(`the stream has lost the sequence ${sequence}`);

/** The body of each message is its offset. */
export function linkTo(scope: CleanupScope, stream: string, addresses: readonly string[], onTruncated = failOnLoss) {
  const target = parseTarget({ to: `nats://${addresses.join()}`, stream, subject: stream });
  assert.ok(target.broker === 'nats');
  const history = new StreamHistory({
    isContinued: async () => false,
    lost: ({ sequence }) => onTruncated(sequence),
    acknowledged: () => {},
    savedSequence: async () => 0,
    saveSequence: async () => {},
    flush: async () => {},
  });
  const connector = natsConnector(target, history, () => {});
  const link = new BrokerLink({ target, credentialsFile: undefined, caFile: undefined }, connector);
  scope.after(async () => link.close());
  let lease = new AbortController();
  const send = (offsets: readonly number[], options: SendOptions = {}): Promise<number> => {
    const {
      partition = 1,
      generation = 'first',
      isNotice = false,
      bodyOf = String,
      forkOffset = Number.POSITIVE_INFINITY,
      database,
    } = options;
    const messages = offsets.map((offset) => ({ offset, id: `${offset}`, key: '', body: Buffer.from(bodyOf(offset)) }));
    const storedThrough = async (body: Buffer | undefined) => {
      await database?.();
      if (Number(body ?? 0) > forkOffset) throw new Error('the log lacks the last event');
      return Number(body ?? 0);
    };
    return link.send({ partition, generation, messages, isNotice, storedThrough }, lease.signal);
  };
  const regainLease = () => {
    lease.abort();
    lease = new AbortController();
  };
  return { send, regainLease, check: () => link.check() };
}
