// The clock checks: this machine's skew against the reachable nodes, and the skew that the nodes report.
import { ChannelCredentials, Client, type Metadata, type ServiceError } from '@grpc/grpc-js';
import { dialCredentials, TlsIdentity } from '@ledgerline/client/internal';
import { CLOCK_TOLERANCE_MS } from '../../../consensus/vocabulary/limits.ts';
import { healthService } from '../../../rpc/health/health.ts';
import { clockWarnings } from '../../shared/status/clock-text.ts';
import { timeAmount } from '../../shared/units.ts';
import { type Finding, orOk, warn } from './finding.ts';
import type { Cluster, Machine } from './subjects.ts';

const REMEDY = 'set up NTP on both machines: docs/operating/runbook.md';
/** The timeout of a request. */
const REQUEST_TIMEOUT_MS = 2_000;
/** The resolution of the `date` header. */
const SECOND_MS = 1_000;

export async function machineClockFindings({ config, now }: Machine): Promise<readonly Finding[]> {
  const { cluster, node, tls } = config;
  const others =
    cluster.kind === 'form'
      ? cluster.initialMembers.filter(({ id }) => id !== node.id).map(({ id, client }) => ({ id, address: client }))
      : cluster.join.map((address) => ({ id: address, address }));
  const identity = tls === undefined ? undefined : await TlsIdentity.open(tls);
  const credentials = identity === undefined ? ChannelCredentials.createInsecure() : dialCredentials(identity);
  const skews = await Promise.all(others.map(async ({ id, address }) => ({ id, aheadMs: await skewOf(address, credentials, now) })));
  identity?.close();
  const known = skews.filter(({ aheadMs }) => aheadMs !== undefined).map(({ id }) => id);
  const problems = skews.flatMap(({ id, aheadMs = 0 }) => {
    if (Math.abs(aheadMs) <= CLOCK_TOLERANCE_MS + SECOND_MS) return [];
    return [warn(`the clock of ${id} is ${timeAmount(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'} this one`, REMEDY)];
  });
  return orOk(
    problems,
    known.length === 0 ? 'no other node is reachable yet, so no clocks were compared' : `this one agrees with ${known.join(', ')}`,
  );
}

/**
 * How many milliseconds the node's clock is ahead of the local one, or `undefined` if it is unreachable. Every response
 * has a `date` header, including an error response.
 */
function skewOf(address: string, credentials: ChannelCredentials, now: () => number): Promise<number | undefined> {
  const client = new Client(address, credentials, { 'grpc.enable_http_proxy': 0 });
  const requestedAt = now();
  return new Promise<number | undefined>((resolve) => {
    const readDate = (metadata: Metadata): void => {
      const [date] = metadata.get('date');
      if (date !== undefined) resolve(Date.parse(String(date)) + SECOND_MS / 2 - (requestedAt + now()) / 2);
    };
    const asIs = (bytes: Buffer): Buffer => bytes;
    const onEnd = (error: ServiceError | null): void => {
      if (error !== null) readDate(error.metadata);
      resolve(undefined);
    };
    const options = { deadline: Date.now() + REQUEST_TIMEOUT_MS };
    client.makeUnaryRequest(healthService.check.path, asIs, asIs, Buffer.alloc(0), options, onEnd).on('metadata', readDate);
  }).finally(() => client.close());
}

export function clusterClockFindings({ status }: Pick<Cluster, 'status'>): readonly Finding[] {
  const warnings = status.clocks === undefined ? [] : clockWarnings(status.clocks);
  return orOk(
    warnings.map((summary) => warn(summary, 'docs/operating/runbook.md')),
    'the clocks of the nodes agree',
  );
}
