// Clocks: this machine beside the nodes that answer, and what the nodes say of each other.
import { ChannelCredentials, Client, type Metadata, type ServiceError } from '@grpc/grpc-js';
import { dialCredentials, TlsIdentity } from '@ledgerline/client/internal';
import { CLOCK_TOLERANCE_MS } from '../../consensus/vocabulary/limits.ts';
import { healthService } from '../../rpc/health/health.ts';
import { clockAttention } from '../client/clock-text.ts';
import { timeAmount } from '../shared/units.ts';
import type { Cluster } from './cluster.ts';
import { type Finding, orOk, warn } from './finding.ts';
import type { Machine } from './machine.ts';

const CURE = 'set up NTP on both machines: docs/operating/clocks.md';
/** Milliseconds for an answer. */
const ANSWER_MS = 2_000;
/** Answers have the second in which they were written. */
const SECOND_MS = 1_000;

export async function machineClockFindings({ config, now }: Machine): Promise<readonly Finding[]> {
  const { cluster, node, tls } = config;
  const others =
    cluster.kind === 'form'
      ? cluster.initialMembers.filter(({ id }) => id !== node.id).map(({ id, client }) => ({ id, address: client }))
      : cluster.join.map((address) => ({ id: address, address }));
  const identity = tls === undefined ? undefined : await TlsIdentity.open(tls);
  const credentials = identity === undefined ? ChannelCredentials.createInsecure() : dialCredentials(identity);
  const aheads = await Promise.all(others.map(async ({ id, address }) => ({ id, aheadMs: await aheadOf(address, credentials, now) })));
  identity?.close();
  const known = aheads.filter(({ aheadMs }) => aheadMs !== undefined).map(({ id }) => id);
  const wrong = aheads.flatMap(({ id, aheadMs = 0 }) => {
    if (Math.abs(aheadMs) <= CLOCK_TOLERANCE_MS + SECOND_MS) return [];
    return [warn(`the clock of ${id} is ${timeAmount(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'later than'} this one`, CURE)];
  });
  return orOk(wrong, known.length === 0 ? 'no other node answers yet, so none was compared' : `this one agrees with ${known.join(', ')}`);
}

/**
 * By so many milliseconds the clock there is ahead; `undefined`: nobody answers. Every node says its time, whatever
 * else it answers.
 */
function aheadOf(address: string, credentials: ChannelCredentials, now: () => number): Promise<number | undefined> {
  const client = new Client(address, credentials, { 'grpc.enable_http_proxy': 0 });
  const askedAt = now();
  return new Promise<number | undefined>((resolve) => {
    const take = (metadata: Metadata): void => {
      const [date] = metadata.get('date');
      if (date !== undefined) resolve(Date.parse(String(date)) + SECOND_MS / 2 - (askedAt + now()) / 2);
    };
    const same = (bytes: Buffer): Buffer => bytes;
    const onEnd = (error: ServiceError | null): void => {
      if (error !== null) take(error.metadata);
      resolve(undefined);
    };
    const options = { deadline: Date.now() + ANSWER_MS };
    client.makeUnaryRequest(healthService.check.path, same, same, Buffer.alloc(0), options, onEnd).on('metadata', take);
  }).finally(() => client.close());
}

export function clusterClockFindings({ status }: Pick<Cluster, 'status'>): readonly Finding[] {
  const said = status.clocks === undefined ? [] : clockAttention(status.clocks);
  return orOk(
    said.map((says) => warn(says, 'docs/operating/clocks.md')),
    'the nodes agree about the time',
  );
}
