// The codec of ReadAccounts and ScanAccounts. Encoders throw RangeError on invalid arguments, and decoders throw
// WireError on a malformed message.
import { ledgerline } from '#gen/client.js';
import {
  clientHelloOf,
  decoded,
  decodedUint,
  digestOf,
  finished,
  fromClient,
  fromServer,
  keyFields,
  keyOf,
  refusalFields,
  refusalOf,
  serverHelloOf,
} from './codec-parts.ts';
import type {
  AccountsRequest,
  ReadAccountsResponse,
  ScanAccountsMessage,
  WireAccountQuery,
  WireAccountScan,
  WireAccountState,
  WireAssetTotal,
  WireLogBound,
  WireScanPart,
  WireStatementLine,
} from './messages-account-reads.ts';
import { type ByteString, byteStringOf, textOfBytes } from './messages-accounts.ts';
import { checkUint, checkUint32, tag, WIRE_BYTES, WireError, WireReader } from './wire.ts';

const v1 = ledgerline.client.v1;
type ReadRequestFields = ledgerline.client.v1.ReadAccountsRequest.$Properties;
type ReadResponseFields = ledgerline.client.v1.ReadAccountsResponse.$Properties;
type ScanRequestFields = ledgerline.client.v1.ScanAccountsRequest.$Properties;
type PartFields = ledgerline.client.v1.ScanAccountsMessage.Part.$Properties;
type TotalFields = ledgerline.client.v1.ScanAccountsMessage.Total.$Properties;
type TreeFields = ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties;
type AccountFields = ledgerline.client.v1.AccountState.$Properties;
type LineFields = ledgerline.client.v1.ReadAccountsResponse.Line.$Properties;
type BoundFields = ledgerline.client.v1.LogBound.$Properties;

/** The maximum number of ids in one ReadAccounts call, which a node serves in one event loop iteration. */
export const ACCOUNT_READ_IDS_MAX = 1_024;
/** The maximum number of ids in one ScanAccounts call. A node decodes them in one event loop iteration. */
export const ACCOUNT_SCAN_IDS_MAX = 100_000;
/** The maximum number of children in one page of the tree. It bounds the memory that a node uses to select them. */
export const ACCOUNT_TREE_CHILDREN_MAX = 1_000;
export const ACCOUNT_TREE_DELIMITERS = /^\p{ASCII}{1,8}$/u;

/** Indexed by the enum value on the wire. */
const STATUSES = [undefined, 'open', 'frozen', 'closed'] as const;
/** 49 digits are enough for the largest value, a sum of 2^32 counters. */
const INTEGER = /^-?[0-9]{1,49}$/;
const GET_TAG = tag(4, WIRE_BYTES);
const BALANCES_TAG = tag(5, WIRE_BYTES);
const IDS_TAG = tag(1, WIRE_BYTES);

export function encodeReadAccountsRequest(request: AccountsRequest<WireAccountQuery>): Buffer {
  const { query } = request;
  const common = commonFields(request);
  if (query.kind === 'get') return finished(v1.ReadAccountsRequest.encode({ ...common, get: { ids: query.ids.map(textOfBytes) } }));
  if (query.kind === 'balances') {
    const balances = { ids: query.ids.map(textOfBytes), asOf: boundFields(query.asOf) };
    return finished(v1.ReadAccountsRequest.encode({ ...common, balances }));
  }
  const statement = {
    account: textOfBytes(query.account),
    ...(query.since && { since: boundFields(query.since) }),
    ...(query.until && { until: boundFields(query.until) }),
    afterOffset: checkUint(query.after?.offset ?? 0, 'after_offset'),
    afterLeg: checkUint32(query.after?.leg ?? 0, 'after_leg'),
    limit: checkUint32(query.limit ?? 0, 'limit'),
    newestFirst: query.newestFirst,
  };
  return finished(v1.ReadAccountsRequest.encode({ ...common, statement }));
}

export function decodeReadAccountsRequest(bytes: Uint8Array): AccountsRequest<WireAccountQuery> {
  checkIdCount(bytes, [GET_TAG, BALANCES_TAG], ACCOUNT_READ_IDS_MAX);
  const message = decoded('ReadAccountsRequest', () => v1.ReadAccountsRequest.decode(bytes));
  return { hello: clientHelloOf(message.hello), partition: message.partition, timeoutMs: message.timeoutMs, query: queryOf(message) };
}

function queryOf({ get, balances, statement }: ReadRequestFields): WireAccountQuery {
  if (get) return { kind: 'get', ids: (get.ids ?? []).map(byteStringOf) };
  if (balances) {
    const asOf = boundOf(balances.asOf);
    if (asOf === undefined) throw new WireError('as_of is missing');
    return { kind: 'balances', ids: (balances.ids ?? []).map(byteStringOf), asOf };
  }
  if (!statement) throw new WireError('the query is missing');
  const offset = decodedUint(statement.afterOffset ?? 0, 'after_offset');
  return {
    kind: 'statement',
    account: bytesOf(statement.account),
    since: boundOf(statement.since),
    until: boundOf(statement.until),
    after: offset === 0 ? undefined : { offset, leg: statement.afterLeg ?? 0 },
    limit: statement.limit || undefined,
    newestFirst: statement.newestFirst ?? false,
  };
}

export function encodeReadAccountsResponse({ hello, answer }: ReadAccountsResponse): Buffer {
  const common = fromServer(hello);
  switch (answer.kind) {
    case 'refused':
      return finished(v1.ReadAccountsResponse.encode({ ...common, refusal: refusalFields(answer) }));
    case 'accounts': {
      const accounts = { offset: checkUint(answer.offset, 'offset'), accounts: answer.accounts.map(accountFields) };
      return finished(v1.ReadAccountsResponse.encode({ ...common, accounts }));
    }
    case 'balances': {
      const balances = answer.balances.map((found) => (found ? { asset: textOfBytes(found.asset), balance: String(found.balance) } : {}));
      return finished(v1.ReadAccountsResponse.encode({ ...common, balances: { offset: checkUint(answer.offset, 'offset'), balances } }));
    }
    case 'statement': {
      const statement = { untilOffset: checkUint(answer.untilOffset, 'until'), lines: answer.lines.map(lineFields), more: answer.more };
      return finished(v1.ReadAccountsResponse.encode({ ...common, statement }));
    }
  }
}

export function decodeReadAccountsResponse(bytes: Uint8Array): ReadAccountsResponse {
  const message = decoded('ReadAccountsResponse', () => v1.ReadAccountsResponse.decode(bytes));
  return { hello: serverHelloOf(message.hello), answer: answerOf(message) };
}

function answerOf({ refusal, accounts, balances, statement }: ReadResponseFields): ReadAccountsResponse['answer'] {
  if (refusal) return refusalOf(refusal);
  if (accounts)
    return { kind: 'accounts', offset: decodedUint(accounts.offset ?? 0, 'offset'), accounts: (accounts.accounts ?? []).map(accountOf) };
  if (balances) {
    return {
      kind: 'balances',
      offset: decodedUint(balances.offset ?? 0, 'offset'),
      balances: (balances.balances ?? []).map(({ asset, balance }) =>
        asset ? { asset: bytesOf(asset), balance: integerOf(balance) } : undefined,
      ),
    };
  }
  if (!statement) throw new WireError('the result is missing');
  const untilOffset = decodedUint(statement.untilOffset ?? 0, 'until_offset');
  return { kind: 'statement', untilOffset, lines: (statement.lines ?? []).map(lineOf), more: statement.more ?? false };
}

export function encodeScanAccountsRequest(request: AccountsRequest<WireAccountScan>): Buffer {
  const { query } = request;
  const common = commonFields(request);
  switch (query.kind) {
    case 'get':
      return finished(v1.ScanAccountsRequest.encode({ ...common, get: { ids: query.ids.map(textOfBytes) } }));
    case 'list': {
      const list = {
        prefix: textOfBytes(query.prefix),
        after: textOfBytes(query.after),
        limit: checkUint32(query.limit ?? 0, 'limit'),
      };
      return finished(v1.ScanAccountsRequest.encode({ ...common, list }));
    }
    case 'holds': {
      const holds = { account: textOfBytes(query.account), afterOffset: checkUint(query.afterOffset, 'after_offset') };
      return finished(v1.ScanAccountsRequest.encode({ ...common, holds }));
    }
    case 'totals':
      return finished(v1.ScanAccountsRequest.encode({ ...common, totals: { prefix: textOfBytes(query.prefix) } }));
    case 'tree': {
      const { prefix, delimiters, after, limit } = query;
      const tree = { prefix: textOfBytes(prefix), delimiters, after: textOfBytes(after), limit: checkUint32(limit, 'limit') };
      return finished(v1.ScanAccountsRequest.encode({ ...common, tree }));
    }
  }
}

export function decodeScanAccountsRequest(bytes: Uint8Array): AccountsRequest<WireAccountScan> {
  checkIdCount(bytes, [GET_TAG], ACCOUNT_SCAN_IDS_MAX);
  const message = decoded('ScanAccountsRequest', () => v1.ScanAccountsRequest.decode(bytes));
  return { hello: clientHelloOf(message.hello), partition: message.partition, timeoutMs: message.timeoutMs, query: scanOf(message) };
}

function scanOf({ get, list, holds, totals, tree }: ScanRequestFields): WireAccountScan {
  if (get) return { kind: 'get', ids: (get.ids ?? []).map(byteStringOf) };
  if (list) return { kind: 'list', prefix: bytesOf(list.prefix), after: bytesOf(list.after), limit: list.limit || undefined };
  if (holds) return { kind: 'holds', account: bytesOf(holds.account), afterOffset: decodedUint(holds.afterOffset ?? 0, 'after_offset') };
  if (totals) return { kind: 'totals', prefix: bytesOf(totals.prefix) };
  if (tree) return treeOf(tree);
  throw new WireError('the query is missing');
}

function treeOf(tree: TreeFields): WireAccountScan {
  const delimiters = tree.delimiters ?? '';
  const limit = tree.limit ?? 0;
  if (!ACCOUNT_TREE_DELIMITERS.test(delimiters)) throw new WireError('delimiters must have 1 to 8 ASCII characters');
  if (limit < 1 || limit > ACCOUNT_TREE_CHILDREN_MAX)
    throw new WireError(`limit is ${limit}, but must be 1 to ${ACCOUNT_TREE_CHILDREN_MAX}`);
  return { kind: 'tree', prefix: bytesOf(tree.prefix), delimiters, after: bytesOf(tree.after), limit };
}

export function encodeScanAccountsMessage({ hello, content }: ScanAccountsMessage): Buffer {
  const common = fromServer(hello);
  if (content === undefined) return finished(v1.ScanAccountsMessage.encode(common));
  if (content.kind === 'refused') return finished(v1.ScanAccountsMessage.encode({ ...common, refusal: refusalFields(content) }));
  const part = {
    offset: checkUint(content.offset, 'offset'),
    accounts: content.accounts.map(accountFields),
    holds: content.holds.map(({ id, from, to, amount, expiresAt, placedAt }) => ({
      id: textOfBytes(id),
      from: textOfBytes(from),
      to: textOfBytes(to),
      amount: String(amount),
      expiresAt: expiresAt === undefined ? null : checkUint(expiresAt, 'expires_at'),
      placedAt: checkUint(placedAt, 'placed_at'),
    })),
    totals: content.totals.map(totalFields),
    children: content.children.map(({ name, isGroup, accounts, totals }) => ({
      name: textOfBytes(name),
      isGroup,
      accounts: checkUint(accounts, 'accounts'),
      totals: totals.map(totalFields),
    })),
    isLast: content.isLast,
  };
  return finished(v1.ScanAccountsMessage.encode({ ...common, part }));
}

export function decodeScanAccountsMessage(bytes: Uint8Array): ScanAccountsMessage {
  const { hello, part, refusal } = decoded('ScanAccountsMessage', () => v1.ScanAccountsMessage.decode(bytes));
  if (refusal) return { hello: serverHelloOf(hello), content: refusalOf(refusal) };
  return { hello: serverHelloOf(hello), content: part ? partOf(part) : undefined };
}

function partOf(part: PartFields): WireScanPart {
  return {
    kind: 'part',
    offset: decodedUint(part.offset ?? 0, 'offset'),
    accounts: (part.accounts ?? []).map(accountOf),
    holds: (part.holds ?? []).map(({ id, from, to, amount, expiresAt, placedAt }) => ({
      id: bytesOf(id),
      from: bytesOf(from),
      to: bytesOf(to),
      amount: integerOf(amount),
      expiresAt: expiresAt === null || expiresAt === undefined ? undefined : decodedUint(expiresAt, 'expires_at'),
      placedAt: decodedUint(placedAt ?? 0, 'placed_at'),
    })),
    totals: (part.totals ?? []).map(totalOf),
    children: (part.children ?? []).map(({ name, isGroup, accounts, totals }) => ({
      name: bytesOf(name),
      isGroup: isGroup ?? false,
      accounts: decodedUint(accounts ?? 0, 'accounts'),
      totals: (totals ?? []).map(totalOf),
    })),
    isLast: part.isLast ?? false,
  };
}

function totalFields({ asset, debits, credits }: WireAssetTotal): TotalFields {
  return { asset: textOfBytes(asset), debits: String(debits), credits: String(credits) };
}

function totalOf({ asset, debits, credits }: TotalFields): WireAssetTotal {
  return { asset: bytesOf(asset), debits: integerOf(debits), credits: integerOf(credits) };
}

function commonFields({ hello, partition, timeoutMs }: AccountsRequest<unknown>) {
  return { ...fromClient(hello), partition: checkUint32(partition, 'partition'), timeoutMs: checkUint32(timeoutMs, 'timeout_ms') };
}

/** Counts the ids in all occurrences of the fields `queryTags`, before the generated decoder allocates any of them. */
function checkIdCount(bytes: Uint8Array, queryTags: readonly number[], idsMax: number): void {
  let count = 0;
  for (const request = new WireReader(bytes); !request.isAtEnd; ) {
    const fieldTag = request.varint();
    if (!queryTags.includes(fieldTag)) {
      request.skip(fieldTag);
      continue;
    }
    for (const query = request.field(); !query.isAtEnd; ) {
      const innerTag = query.varint();
      if (innerTag === IDS_TAG && ++count > idsMax) throw new WireError(`more than ${idsMax} account ids in one read`);
      query.skip(innerTag);
    }
  }
}

function boundFields(bound: WireLogBound): { offset: number } | { time: number } {
  return bound.kind === 'offset' ? { offset: checkUint(bound.offset, 'offset') } : { time: checkUint(bound.time, 'time') };
}

function boundOf(bound: BoundFields | null | undefined): WireLogBound | undefined {
  if (!bound) return undefined;
  if (bound.time !== null && bound.time !== undefined) return { kind: 'time', time: decodedUint(bound.time, 'time') };
  if (bound.offset === null || bound.offset === undefined) throw new WireError('a bound has neither an offset nor a time');
  return { kind: 'offset', offset: decodedUint(bound.offset, 'offset') };
}

function accountFields(account: WireAccountState | undefined): AccountFields {
  if (account === undefined) return {};
  return {
    id: textOfBytes(account.id),
    asset: textOfBytes(account.asset),
    debits: String(account.debits),
    credits: String(account.credits),
    heldDebits: String(account.heldDebits),
    heldCredits: String(account.heldCredits),
    min: String(account.min ?? ''),
    max: String(account.max ?? ''),
    status: STATUSES.indexOf(account.status),
    metadata: textOfBytes(account.metadata),
  };
}

function accountOf(account: AccountFields): WireAccountState | undefined {
  if (!account.id) return undefined;
  const status = STATUSES[account.status ?? 0];
  if (status === undefined) throw new WireError(`account status ${account.status} is unknown`);
  return {
    id: bytesOf(account.id),
    asset: bytesOf(account.asset),
    debits: integerOf(account.debits),
    credits: integerOf(account.credits),
    heldDebits: integerOf(account.heldDebits),
    heldCredits: integerOf(account.heldCredits),
    min: account.min ? integerOf(account.min) : null,
    max: account.max ? integerOf(account.max) : null,
    status,
    metadata: bytesOf(account.metadata),
  };
}

function lineFields(line: WireStatementLine) {
  return {
    offset: checkUint(line.offset, 'offset'),
    leg: checkUint32(line.leg, 'leg'),
    isLastOfTransaction: line.isLastOfTransaction,
    entry: { index: checkUint(line.entry.index, 'index'), digest: line.entry.digest },
    timestamp: checkUint(line.timestamp, 'timestamp'),
    key: keyFields(line.key),
    type: line.type,
    counterparty: textOfBytes(line.counterparty),
    amount: String(line.amount),
    balance: String(line.balance),
  };
}

function lineOf(line: LineFields): WireStatementLine {
  return {
    offset: decodedUint(line.offset ?? 0, 'offset'),
    leg: line.leg ?? 0,
    isLastOfTransaction: line.isLastOfTransaction ?? false,
    entry: { index: decodedUint(line.entry?.index ?? 0, 'index'), digest: digestOf(line.entry?.digest, 'the digest of a line') },
    timestamp: decodedUint(line.timestamp ?? 0, 'timestamp'),
    key: keyOf(line.key),
    type: line.type ?? '',
    counterparty: bytesOf(line.counterparty),
    amount: integerOf(line.amount),
    balance: integerOf(line.balance),
  };
}

function bytesOf(text: string | null | undefined): ByteString {
  return byteStringOf(text ?? '');
}

function integerOf(text: string | null | undefined): bigint {
  if (text === '0') return 0n;
  if (!text || !INTEGER.test(text)) throw new WireError('an amount is not a decimal integer');
  return BigInt(text);
}
