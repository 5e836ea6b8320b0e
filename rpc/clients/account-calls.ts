// The calls that a grant can allow, except submits. Each decodes its request, queries the partition, and encodes the
// response. Each throws `CallFailure` or `WireError` if it cannot respond.
import * as client from '@ledgerline/client/internal';
import { type AccountAnswer, type AccountQuery, type AccountScan, isPointQuery } from '../../consensus/ports/account-reads.ts';
import type { NodeService, PartitionService } from '../../consensus/ports/service.ts';
import type { Refusal } from '../../consensus/vocabulary/types.ts';
import { envelopeHold, envelopeKey, envelopeReference, voidEnvelope } from '../protocol/envelope.ts';
import { ADMIN } from '../roles.ts';
import { CallFailure } from './call-failure.ts';
import type { CallReads } from './call-reads.ts';
import type { CallRights } from './call-rights.ts';
import { logReadBytes, negotiateProtocol, partitionOf } from './client-session.ts';
import { pausedKeyRefusal, pausedReadRefusal, resumeRefusal } from './paused-calls.ts';
import type { ReadSource } from './read-handler.ts';
import { checkNotRedirected } from './redirects.ts';

/** What a lookup reserves. It lets 64 run at once, which compete with submits for reads of the key index. */
const LOOKUP_BYTES = 512 * 1024;

export async function lookUp(node: NodeService, request: Buffer, { schedulerOf }: CallReads, rights: CallRights): Promise<Buffer> {
  const { hello, partition, key } = client.decodeLookupRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const service = partitionOf(node, partition);
  const found =
    pausedKeyRefusal(node, service, rights) ??
    (await schedulerOf(partition, 'lookup')(LOOKUP_BYTES, () => service.lookup(envelopeKey(key), rights.scope)));
  const access = rights.scope === undefined || found.kind === 'refused' ? undefined : await checkKey(service, key, { scope: rights.scope });
  const answer = access?.kind === 'refused' ? access : found;
  return client.encodeLookupResponse({ hello: serverHello, answer: rights.audited(answer) });
}

export async function resolve(node: NodeService, request: Buffer, rights: CallRights): Promise<Buffer> {
  const { hello, partition, key } = client.decodeResolveRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const service = partitionOf(node, partition);
  const { scope } = rights;
  const refusal = resumeRefusal(key, rights) ?? pausedKeyRefusal(node, service, rights);
  if (refusal !== undefined) return client.encodeResolveResponse({ hello: serverHello, answer: rights.audited(refusal) });
  // A scoped caller cannot void a generated key. Its own committed transaction needs no void.
  const access = scope !== undefined && key.kind === 'generated' ? await checkKey(service, key, { scope, ownOnly: true }) : undefined;
  const isExempt = scope === undefined || (access?.kind === 'transactions' && access.transactions.length > 0);
  const submission = isExempt ? voidEnvelope(key) : { ...voidEnvelope(key), scope, keyBytes: key.bytes };
  const answer = access?.kind === 'refused' ? access : await service.resolve(submission, rights);
  return client.encodeResolveResponse({ hello: serverHello, answer: rights.audited(answer) });
}

/** Refuses a key that the caller may not read. For a generated key, it returns the transaction. */
function checkKey(
  service: PartitionService,
  key: client.WireKey,
  { scope, ownOnly }: { readonly scope: string; readonly ownOnly?: boolean },
): Promise<AccountAnswer | Refusal> {
  const query = { kind: key.kind === 'named' ? 'keyAccess' : 'transaction', key: envelopeReference(key), ownOnly } as const;
  return service.readAccounts(query, { timeoutMs: client.STATE_WAIT_MS_MAX, schedule: (read) => read(), scope });
}

export async function readAccounts(
  node: NodeService,
  request: Buffer,
  { schedulerOf, isCancelled }: CallReads,
  rights: CallRights,
): Promise<Buffer> {
  const { hello, partition, timeoutMs, query } = client.decodeReadAccountsRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  if (client.asksForData(query) && serverHello.protocol < client.PROTOCOL_STATEMENT_DATA)
    throw new CallFailure('VERSION_SKEW', `with_data needs protocol version ${client.PROTOCOL_STATEMENT_DATA}: send it in the hello`);
  const { scope } = rights;
  const refusal = query.kind === 'grants' ? rights.refusal('listing the grants', ADMIN) : undefined;
  if (refusal !== undefined) return client.encodeReadAccountsResponse({ hello: serverHello, answer: rights.audited(refusal) });
  const service = partitionOf(node, partition);
  const answer =
    pausedReadRefusal(node, service, rights) ??
    (await service
      .readAccounts(withDigests(query), {
        timeoutMs: Math.min(timeoutMs, client.STATE_WAIT_MS_MAX),
        schedule: (read) => schedulerOf(partition, isPointQuery(query) ? 'short' : 'report')(logReadBytes(node), read),
        scope,
        isCancelled,
      })
      .catch(overloadRefusal));
  checkNotRedirected(service, answer);
  return client.encodeReadAccountsResponse({ hello: serverHello, answer: rights.audited(visibleAnswer(answer, rights)) });
}

/** Clients retry a refusal. After a failed call they also suspect the node, which may be their leader. */
function overloadRefusal(cause: unknown): Refusal {
  if (!(cause instanceof CallFailure) || cause.code !== 'OVERLOADED') throw cause;
  return { kind: 'refused', code: 'OVERLOADED', outcome: 'none', detail: cause.message };
}

function visibleAnswer(answer: AccountAnswer | Refusal, rights: CallRights): AccountAnswer | Refusal {
  if (rights.scope === undefined) return answer;
  if (answer.kind === 'statement') return { ...answer, lines: answer.lines.map((line) => rights.withoutDigest(line)) };
  if (answer.kind !== 'transactions') return answer;
  const transactions = answer.transactions.map((found) => rights.withoutDigest(found));
  return { ...answer, transactions, end: answer.end && rights.withoutDigest(answer.end) };
}

function withDigests(query: ReturnType<typeof client.decodeReadAccountsRequest>['query']): AccountQuery {
  if (query.kind === 'transaction') return { ...query, key: envelopeReference(query.key) };
  if (query.kind === 'transactions') return { ...query, hold: query.hold === undefined ? undefined : envelopeHold(query.hold) };
  return query.kind === 'hold' ? { kind: 'hold', hold: envelopeHold(query.id) } : query;
}

export function openAccountScan(node: NodeService, request: Buffer, rights: CallRights): ReadSource {
  const { hello, partition, timeoutMs, query } = client.decodeScanAccountsRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const service = partitionOf(node, partition);
  const paused = pausedReadRefusal(node, service, rights);
  const opening = paused
    ? Promise.resolve(paused)
    : service.scanAccounts(query, Math.min(timeoutMs, client.STATE_WAIT_MS_MAX), rights.scope);
  let hasEnded = false;
  const close = (scan: AccountScan | Refusal): void => {
    if (scan.kind === 'scan') scan.close();
  };
  return {
    partition: service,
    greeting: client.encodeScanAccountsMessage({ hello: serverHello, content: undefined }),
    opening,
    kind: 'report',
    async next(release) {
      if (hasEnded) return undefined;
      const scan = await opening;
      // A later refusal must reach the client, which counts those to limit its retries.
      checkNotRedirected(service, scan);
      const content = scan.kind === 'scan' ? await scan.next(release) : rights.audited(scan);
      hasEnded = content.kind === 'refused' || content.isLast;
      return client.encodeScanAccountsMessage({ hello: undefined, content });
    },
    heartbeat: () => client.encodeScanAccountsMessage({ hello: undefined, content: undefined }),
    // The handler reports a failure to open.
    close: () => void opening.then(close, () => undefined),
  };
}
