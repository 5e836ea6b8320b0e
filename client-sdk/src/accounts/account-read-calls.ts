// Sends account reads to the nodes and retries them: a query is one call, and a scan is a stream that resumes after a
// failure. account-reader.ts builds the public reads from these.

import { decodeDigestAtResponse, encodeDigestAtRequest } from '../../protocol/codec.ts';
import type { WireAccountAnswer, WireAccountQuery, WireAccountScan, WireScanPart } from '../../protocol/codec-account-reads.ts';
import {
  asksForData,
  decodeReadAccountsResponse,
  decodeScanAccountsMessage,
  encodeReadAccountsRequest,
  encodeScanAccountsRequest,
} from '../../protocol/codec-account-reads.ts';
import type { WireRefusal } from '../../protocol/codec-parts.ts';
import { PROTOCOL_STATEMENT_DATA, STATE_WAIT_MS_MAX } from '../../protocol/hello.ts';
import type { CallOptions } from '../api/api.ts';
import type { AccountPrefixOptions } from '../api/api-account-reads.ts';
import { LedgerlineError, unexpectedAnswer } from '../api/errors.ts';
import { type CallScope, type ClientContext, READ_RETRY, withScope } from '../cluster/call-scope.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { callLeader, callNode } from '../cluster/leader-call.ts';
import { hasBetterNode } from '../cluster/node-choice.ts';
import { isOfCluster, type ParsedCursor } from '../input/cursor.ts';
import { checkDigest, checkFork } from '../read/history-mark.ts';
import { type ResumableRead, readAll } from '../read/resumable-read.ts';
import { refusalError } from '../submit/refusal-errors.ts';
import { AccountNodes, NO_STATEMENT_DATA } from './account-nodes.ts';

/** How long a node may first wait to catch up with the leader. Shorter than the timeout of an attempt. */
const WAIT_MS = 800;
/** The timeout of the first attempt of a query that reads the log from disk. */
const HISTORY_ATTEMPT_MS = 2_000;
/**
 * The maximum number of consecutive scan attempts that a node starts and then aborts without sending an item. The
 * deadline cannot bound these retries, because each response restarts it.
 */
const EMPTY_ATTEMPTS_MAX = 5;
/** A node keeps the sums of an aborted past report, so an attempt without an item usually still makes progress. */
const EMPTY_PAST_ATTEMPTS_MAX = 100;
const BUSY = 'has not applied all committed transactions yet';

export interface AccountReadOptions extends CallOptions, Pick<AccountPrefixOptions, 'onProgress'> {
  readonly partition: number;
}

export interface Answered<Kind> {
  readonly answer: Extract<WireAccountAnswer, { readonly kind: Kind }>;
  /** The node that responded. It is the first choice for the next page. */
  readonly node: NodeConnection | undefined;
}

interface QueryCall<Kind> {
  readonly query: WireAccountQuery;
  readonly kind: Kind;
  readonly node?: NodeConnection | undefined;
}

/** Runs one query, which expects a response of type `kind`. Rejects with LedgerlineError. */
export function queryAccounts<Kind extends WireAccountAnswer['kind']>(
  context: ClientContext,
  what: QueryCall<Kind>,
  options: AccountReadOptions,
): Promise<Answered<Kind>> {
  return withScope(context, options, (scope) => queryInScope(context, what, scope));
}

export function queryInScope<Kind extends WireAccountAnswer['kind']>(
  context: ClientContext,
  what: QueryCall<Kind>,
  scope: CallScope,
): Promise<Answered<Kind>> {
  return context.cluster.reads.run(scope, `readAccounts ${what.query.kind}`, () => sendQuery(context, what, scope));
}

async function sendQuery<Kind extends WireAccountAnswer['kind']>(
  { cluster }: ClientContext,
  what: QueryCall<Kind>,
  scope: CallScope,
): Promise<Answered<Kind>> {
  const { partition } = scope;
  const { query, kind } = what;
  const withData = asksForData(query);
  const hello = () => (withData ? { ...cluster.hello(), protocolMin: PROTOCOL_STATEMENT_DATA } : cluster.hello());
  const call = {
    method: 'readAccounts',
    request: (factor: number) => encodeReadAccountsRequest({ hello: hello(), partition, timeoutMs: factor * WAIT_MS, query }),
    decode: decodeReadAccountsResponse,
    writes: false,
    isForAnyNode: true,
    busy: BUSY,
    versionSkew: withData ? NO_STATEMENT_DATA : undefined,
    attemptMs: query.kind === 'get' ? undefined : HISTORY_ATTEMPT_MS,
  } as const;
  const nodes = new AccountNodes(cluster, { partition, kind: query.kind, preferred: what.node });
  for (;;) {
    const answer = await callNode(cluster, scope, call, () => nodes.next());
    if (isKind(answer, kind)) return { answer, node: nodes.latest };
    if (answer.kind !== 'refused') throw unexpectedAnswer();
    if (!nodes.maybeTryOthers(answer)) throw refusalError(scope, answer);
  }
}

/** Rejects with OTHER_HISTORY unless the log contains the transaction of the cursor. */
export function checkCursorHistory(context: ClientContext, mark: ParsedCursor, options: AccountReadOptions): Promise<void> {
  const { cluster } = context;
  const request = () => encodeDigestAtRequest({ hello: cluster.hello(), partition: mark.partition, index: mark.index });
  const decode = (bytes: Buffer) => {
    const { hello, digest } = decodeDigestAtResponse(bytes);
    return { hello, answer: { kind: 'digest', digest } as const };
  };
  return withScope(context, options, async (scope) => {
    if (!isOfCluster(mark, cluster.id)) await cluster.findAncestry();
    checkFork(mark, cluster);
    const answer = await callLeader(cluster, scope, { method: 'digestAt', request, decode, writes: false });
    if (answer.kind === 'digest') checkDigest(mark, answer.digest, cluster);
  });
}

function isKind<Kind extends string>(answer: WireAccountAnswer | WireRefusal, kind: Kind): answer is Answered<Kind>['answer'] {
  return answer.kind === kind;
}

class ScanRefused extends Error {
  override readonly name = 'ScanRefused';
  readonly refusal: WireRefusal;

  constructor(refusal: WireRefusal) {
    super(refusal.detail ?? refusal.code);
    this.refusal = refusal;
  }
}

/**
 * Yields the parts of a scan. `nextQuery` is called before each attempt, and returns what remains to be read. Rejects
 * with LedgerlineError.
 */
export async function* scanAccounts(
  context: ClientContext,
  nextQuery: () => WireAccountScan,
  options: AccountReadOptions,
): AsyncGenerator<WireScanPart, void> {
  const { cluster } = context;
  const { partition } = options;
  const { kind } = nextQuery();
  const nodes = new AccountNodes(cluster, { partition, kind });
  let isComplete = false;
  let latest: WireScanPart | undefined;
  let emptyAttempts = 0;
  let waitMs = WAIT_MS;
  const reading: ResumableRead<WireScanPart> = {
    method: 'scanAccounts',
    choice: nodes,
    request: () => encodeScanAccountsRequest({ hello: cluster.hello(), partition, timeoutMs: waitMs, query: nextQuery() }),
    take(bytes) {
      const { hello, content } = decodeScanAccountsMessage(bytes);
      if (content?.kind === 'refused') throw new ScanRefused(content);
      if (content !== undefined) nodes.answered();
      latest = content ?? latest;
      isComplete ||= content?.isLast === true;
      return { hello, item: content };
    },
    isComplete: () => isComplete,
    mustLeave: (connection) => waitMs > WAIT_MS && hasBetterNode(cluster, partition, connection),
    maybeHandleRefusal(cause, scope) {
      scope.lastBusy = undefined;
      if (!(cause instanceof ScanRefused)) return false;
      if (latest === undefined && cause.refusal.code === 'OVERLOADED') waitMs = Math.min(2 * waitMs, STATE_WAIT_MS_MAX);
      if (latest !== undefined) emptyAttempts = latest.accounts.length + latest.holds.length > 0 ? 0 : emptyAttempts + 1;
      latest = undefined;
      if (emptyAttempts === (kind === 'past' ? EMPTY_PAST_ATTEMPTS_MAX : EMPTY_ATTEMPTS_MAX)) throw refusalError(scope, cause.refusal);
      if (!nodes.maybeTryOthers(cause.refusal)) checkTemporary(cause.refusal, scope, nodes.latest?.node);
      return true;
    },
  };
  for await (const part of readAll(context, reading, { ...options, node: undefined })) {
    if (part.progress !== undefined) options.onProgress?.(part.progress);
    checkNotAborted(options);
    yield part;
  }
}

/** Checked before each item, so that an abort also stops iteration over a page that has already arrived. */
export function checkNotAborted({ signal }: CallOptions): void {
  if (signal?.aborted) throw new LedgerlineError('ABORTED', 'the call was aborted by its signal', { cause: signal.reason });
}

/** Throws the rejection, unless a later attempt can succeed. */
function checkTemporary(refusal: WireRefusal, scope: CallScope, node = 'the node'): void {
  const { code, detail } = refusal;
  if (code === 'OVERLOADED') scope.lastBusy = { code, message: detail ?? `${node} ${BUSY}`, hint: READ_RETRY };
  else if (code !== 'NOT_LEADER' && code !== 'SHUTTING_DOWN') throw refusalError(scope, refusal);
}
