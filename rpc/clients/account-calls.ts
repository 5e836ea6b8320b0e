// The ReadAccounts and ScanAccounts calls: decodes the request, queries the partition, and encodes the response.
import * as client from '@ledgerline/client/internal';
import type { AccountQuery, AccountScan, LoggedDecoder } from '../../consensus/ports/account-reads.ts';
import type { NodeService, ReadScheduler } from '../../consensus/ports/service.ts';
import type { Refusal } from '../../consensus/vocabulary/types.ts';
import { envelopeHold, envelopeKey } from '../protocol/envelope.ts';
import { accountsOf, balanceOf, labelOf } from '../protocol/statement-fields.ts';
import { logReadBytes, negotiateProtocol, partitionOf } from './client-session.ts';
import type { ReadSource } from './read-handler.ts';

const DECODER: LoggedDecoder = { labelOf, balanceOf, accountsOf };

/** Throws `CallFailure` or `WireError`. */
export async function readAccounts(node: NodeService, request: Buffer, schedule: ReadScheduler): Promise<Buffer> {
  const { hello, partition, timeoutMs, query } = client.decodeReadAccountsRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const answer = await partitionOf(node, partition).readAccounts(withDigests(query), {
    timeoutMs: Math.min(timeoutMs, client.STATE_WAIT_MS_MAX),
    schedule: (read) => schedule(logReadBytes(node), read),
    decoder: DECODER,
  });
  return client.encodeReadAccountsResponse({ hello: serverHello, answer });
}

function withDigests(query: ReturnType<typeof client.decodeReadAccountsRequest>['query']): AccountQuery {
  if (query.kind === 'transaction') return { ...query, key: envelopeKey(query.key) };
  if (query.kind === 'transactions') return { ...query, hold: query.hold === undefined ? undefined : envelopeHold(query.hold) };
  return query.kind === 'hold' ? { kind: 'hold', hold: envelopeHold(query.id) } : query;
}

/** Throws `CallFailure` or `WireError`. */
export function openAccountScan(node: NodeService, request: Buffer): ReadSource {
  const { hello, partition, timeoutMs, query } = client.decodeScanAccountsRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const opening = partitionOf(node, partition).scanAccounts(query, Math.min(timeoutMs, client.STATE_WAIT_MS_MAX));
  let hasEnded = false;
  const close = (scan: AccountScan | Refusal): void => {
    if (scan.kind === 'scan') scan.close();
  };
  return {
    greeting: client.encodeScanAccountsMessage({ hello: serverHello, content: undefined }),
    opening,
    async next() {
      if (hasEnded) return undefined;
      const scan = await opening;
      const content = scan.kind === 'scan' ? await scan.next() : scan;
      hasEnded = content.kind === 'refused' || content.isLast;
      return client.encodeScanAccountsMessage({ hello: undefined, content });
    },
    heartbeat: () => client.encodeScanAccountsMessage({ hello: undefined, content: undefined }),
    // The handler reports a failure to open.
    close: () => void opening.then(close, () => undefined),
  };
}
