// The messages of ReadAccounts and ScanAccounts.

import { type Budget, DEFAULT_TIME_ZONE } from '../model/budget.ts';
import { balanceLimit, loggedTags, requestedTags, status, transactionRef } from './account-annotations.ts';
import { HOLD_STATES } from './account-outcome.ts';
import { answer, hasMoreElements, key, refused, request, response } from './codec-parts.ts';
import {
  checked,
  codec,
  convert,
  type Field,
  group,
  message,
  named,
  nested,
  nonDefault,
  omitted,
  oneof,
  optional,
  optionalKey,
  optionalOneof,
  repeated,
  required,
  unrolled,
  type ValueOf,
} from './description.ts';
import { amount, bool, byteString, bytes, digest, enumeration, integerOf, string, time, uint32, uint64 } from './fields.ts';
import { v1 } from './generated.ts';
import { textOfBytes } from './messages-accounts.ts';
import { tag, WIRE_BYTES, WireError } from './wire.ts';

/** The maximum number of ids in one ReadAccounts call, which a node serves in one event loop iteration. */
export const ACCOUNT_READ_IDS_MAX = 1_024;
/** The maximum number of ids in one ScanAccounts call. A node decodes them in one event loop iteration. */
export const ACCOUNT_SCAN_IDS_MAX = 100_000;
/** The maximum number of children in one page of the tree. It bounds the memory that a node uses to select them. */
export const ACCOUNT_TREE_CHILDREN_MAX = 1_000;
export const ACCOUNT_TREE_DELIMITERS = /^\p{ASCII}{1,8}$/u;

const GET_TAG = tag(4, WIRE_BYTES);
const BALANCES_TAG = tag(5, WIRE_BYTES);
const DATED_BALANCES_TAG = tag(7, WIRE_BYTES);

/** An element of a list that is `undefined` if the account does not exist. Its field `marker` is then empty. */
function ifFound<T>(field: Field<T>, marker: string): Field<T | undefined> {
  return {
    shape: field.shape,
    encode: (value, name) => (value === undefined ? {} : field.encode(value, name)),
    decode: (wire, name) => ((wire as Record<string, unknown>)[marker] ? field.decode(wire, name) : undefined),
  };
}

const periodAmount = omitted(optional(amount));
const periodAmounts = { day: periodAmount, week: periodAmount, month: periodAmount };
const budget = optionalKey(
  optional(
    convert(message({ ...periodAmounts, timeZone: string, none: bool }), {
      decode: ({ none: _, ...fields }): Budget => ({ ...fields, timeZone: fields.timeZone || DEFAULT_TIME_ZONE }),
      encode: (value) => ({ ...value, none: false }),
    }),
  ),
);
const budgetGroups = optionalKey(nonDefault(repeated(byteString)));
const budgetUsed = optionalKey(optional(message(periodAmounts)));

/** An empty `metadata` stands for `{}`. */
const accountFields = message({
  id: byteString,
  asset: byteString,
  debits: amount,
  credits: amount,
  heldDebits: amount,
  heldCredits: amount,
  min: balanceLimit,
  max: balanceLimit,
  status,
  metadata: byteString,
  budget,
  budgetGroups,
  budgetUsed,
});
const account = unrolled(accountFields, {
  encode: (value) => ({
    id: textOfBytes(value.id),
    asset: textOfBytes(value.asset),
    debits: String(value.debits),
    credits: String(value.credits),
    heldDebits: String(value.heldDebits),
    heldCredits: String(value.heldCredits),
    min: balanceLimit.encode(value.min, 'min'),
    max: balanceLimit.encode(value.max, 'max'),
    status: status.encode(value.status, 'status'),
    metadata: textOfBytes(value.metadata),
    budget: budget.encode(value.budget, 'budget'),
    budgetGroups: budgetGroups.encode(value.budgetGroups, 'budget_groups'),
    budgetUsed: budgetUsed.encode(value.budgetUsed, 'budget_used'),
  }),
  decode: (wire) => ({
    id: byteString.decode(wire.id, 'id'),
    asset: byteString.decode(wire.asset, 'asset'),
    debits: amount.decode(wire.debits, 'debits'),
    credits: amount.decode(wire.credits, 'credits'),
    heldDebits: amount.decode(wire.heldDebits, 'held_debits'),
    heldCredits: amount.decode(wire.heldCredits, 'held_credits'),
    min: balanceLimit.decode(wire.min, 'min'),
    max: balanceLimit.decode(wire.max, 'max'),
    status: status.decode(wire.status, 'status'),
    metadata: byteString.decode(wire.metadata, 'metadata'),
    budget: budget.decode(wire.budget ?? undefined, 'budget'),
    budgetGroups: budgetGroups.decode(wire.budgetGroups, 'budget_groups'),
    budgetUsed: budgetUsed.decode(wire.budgetUsed ?? undefined, 'budget_used'),
  }),
});
export type WireAccountState = ValueOf<typeof account>;
const accounts = repeated(ifFound(account, 'id'));
const get = message({ ids: repeated(byteString) });

const bound = nested(
  oneof({ time: group({ time: uint64 }), offset: group({ offset: uint64 }) }, 'a bound has neither an offset nor a time'),
);
export type WireLogBound = ValueOf<typeof bound>;
const linePosition = group({ offset: named('afterOffset', uint64), leg: named('afterLeg', uint32) });
export type WireLinePosition = ValueOf<typeof linePosition>;
const afterLine = convert(optional(linePosition), { decode: (after) => (after?.offset ? after : undefined), encode: (after) => after });
/** Absent from a decoded query unless it is set. */
const flag = optionalKey(omitted(nonDefault(bool)));

const query = oneof(
  {
    get,
    balances: message({ ids: repeated(byteString), asOf: required(optional(bound), 'as_of is missing') }),
    statement: message({
      account: byteString,
      since: optional(bound),
      until: optional(bound),
      after: afterLine,
      limit: nonDefault(uint32),
      newestFirst: bool,
      withData: flag,
    }),
    datedBalances: message({ ids: repeated(byteString), asOf: optional(bound), effectiveBefore: time }),
    datedStatement: message({
      account: byteString,
      since: optional(time),
      until: optional(time),
      untilOffset: nonDefault(uint64),
      after: optional(message({ effectiveAt: time, offset: uint64, leg: uint32 })),
      limit: nonDefault(uint32),
      newestFirst: bool,
      withData: flag,
    }),
    transaction: message({ key, ownOnly: flag }),
    transactions: message({
      tags: requestedTags,
      since: optional(bound),
      until: optional(bound),
      afterOffset: nonDefault(uint64),
      limit: nonDefault(uint32),
      newestFirst: bool,
      declined: bool,
      hold: optionalKey(nonDefault(byteString)),
      reportEnd: flag,
    }),
    hold: message({ id: byteString }),
    grants: message({}),
  },
  'the query is missing',
);
export type WireAccountQuery = ValueOf<typeof query>;

/** Whether the query needs `PROTOCOL_STATEMENT_DATA`. */
export function asksForData(query: WireAccountQuery): boolean {
  return 'withData' in query && query.withData === true;
}

export const readAccountsRequestCodec = codec(v1, 'ReadAccountsRequest', request({ partition: uint32, timeoutMs: uint32, query }));
export const encodeReadAccountsRequest = readAccountsRequestCodec.encode;

export function decodeReadAccountsRequest(encoded: Uint8Array): ValueOf<typeof readAccountsRequestCodec> {
  if (hasMoreElements(encoded, [GET_TAG, BALANCES_TAG, DATED_BALANCES_TAG], ACCOUNT_READ_IDS_MAX))
    throw new WireError(`more than ${ACCOUNT_READ_IDS_MAX} account ids in one read`);
  return readAccountsRequestCodec.decode(encoded);
}

const balance = message({ asset: byteString, balance: amount });
const lineDigest = digest('the digest of a line');
const entry = unrolled(message({ index: uint64, digest: lineDigest }), {
  encode: (value) => ({ index: uint64.encode(value.index, 'index'), digest: value.digest }),
  decode: (wire) => ({ index: uint64.decode(wire.index, 'index'), digest: lineDigest.decode(wire.digest, 'digest') }),
});
const lineKey = optional(key);
const effectiveAt = optional(time);
const reverses = repeated(transactionRef);
const lineFields = message({
  offset: uint64,
  leg: uint32,
  isLastOfTransaction: bool,
  entry,
  timestamp: uint64,
  key: lineKey,
  type: string,
  counterparty: byteString,
  amount,
  balance: amount,
  effectiveAt,
  tags: loggedTags,
  reverses,
  partlyReverses: reverses,
  reinstates: reverses,
  data: optionalKey(optional(bytes)),
});
const line = unrolled(lineFields, {
  encode: (value) => ({
    offset: uint64.encode(value.offset, 'offset'),
    leg: uint32.encode(value.leg, 'leg'),
    isLastOfTransaction: value.isLastOfTransaction,
    entry: entry.encode(value.entry, 'entry'),
    timestamp: uint64.encode(value.timestamp, 'timestamp'),
    key: lineKey.encode(value.key, 'key'),
    type: value.type,
    counterparty: textOfBytes(value.counterparty),
    amount: String(value.amount),
    balance: String(value.balance),
    effectiveAt: value.effectiveAt,
    tags: value.tags === '' ? [] : loggedTags.encode(value.tags, 'tags'),
    reverses: reverses.encode(value.reverses, 'reverses'),
    partlyReverses: reverses.encode(value.partlyReverses, 'partly_reverses'),
    reinstates: reverses.encode(value.reinstates, 'reinstates'),
    data: value.data,
  }),
  decode: (wire) => ({
    offset: uint64.decode(wire.offset, 'offset'),
    leg: uint32.decode(wire.leg, 'leg'),
    isLastOfTransaction: bool.decode(wire.isLastOfTransaction, 'is_last_of_transaction'),
    entry: entry.decode(wire.entry ?? undefined, 'entry'),
    timestamp: uint64.decode(wire.timestamp, 'timestamp'),
    key: lineKey.decode(wire.key ?? undefined, 'key'),
    type: string.decode(wire.type, 'type'),
    counterparty: byteString.decode(wire.counterparty, 'counterparty'),
    amount: amount.decode(wire.amount, 'amount'),
    balance: amount.decode(wire.balance, 'balance'),
    effectiveAt: effectiveAt.decode(wire.effectiveAt ?? undefined, 'effective_at'),
    tags: loggedTags.decode(wire.tags, 'tags'),
    reverses: reverses.decode(wire.reverses, 'reverses'),
    partlyReverses: reverses.decode(wire.partlyReverses, 'partly_reverses'),
    reinstates: reverses.decode(wire.reinstates, 'reinstates'),
    data: (wire.data ?? undefined) as Uint8Array | undefined,
  }),
});
export type WireStatementLine = ValueOf<typeof line>;
const accountAsset = unrolled(message({ id: byteString, asset: byteString }), {
  encode: (value) => ({ id: textOfBytes(value.id), asset: textOfBytes(value.asset) }),
  decode: (wire) => ({ id: byteString.decode(wire.id, 'id'), asset: byteString.decode(wire.asset, 'asset') }),
});
const assets = repeated(accountAsset);
const reversedBy = optional(transactionRef);
const reversible = repeated(amount);
const reversalOffsets = repeated(uint64);
const loggedFields = message({
  offset: uint64,
  entry,
  timestamp: uint64,
  transaction: bytes,
  outcome: bytes,
  assets,
  reversedBy,
  reversible,
  reversalOffsets,
});
const logged = unrolled(loggedFields, {
  encode: (value) => ({
    offset: uint64.encode(value.offset, 'offset'),
    entry: entry.encode(value.entry, 'entry'),
    timestamp: uint64.encode(value.timestamp, 'timestamp'),
    transaction: value.transaction,
    outcome: value.outcome,
    assets: assets.encode(value.assets, 'assets'),
    reversedBy: reversedBy.encode(value.reversedBy, 'reversed_by'),
    reversible: reversible.encode(value.reversible, 'reversible'),
    reversalOffsets: reversalOffsets.encode(value.reversalOffsets, 'reversal_offsets'),
  }),
  decode: (wire) => ({
    offset: uint64.decode(wire.offset, 'offset'),
    entry: entry.decode(wire.entry ?? undefined, 'entry'),
    timestamp: uint64.decode(wire.timestamp, 'timestamp'),
    transaction: bytes.decode(wire.transaction, 'transaction'),
    outcome: bytes.decode(wire.outcome, 'outcome'),
    assets: assets.decode(wire.assets, 'assets'),
    reversedBy: reversedBy.decode(wire.reversedBy ?? undefined, 'reversed_by'),
    reversible: reversible.decode(wire.reversible, 'reversible'),
    reversalOffsets: reversalOffsets.decode(wire.reversalOffsets, 'reversal_offsets'),
  }),
});
export type WireLoggedTransaction = ValueOf<typeof logged>;
const holdFields = { id: byteString, from: byteString, to: byteString, amount, expiresAt: optional(uint64), placedAt: uint64 };
const captured = convert(string, { decode: (text) => (text ? integerOf(text) : undefined), encode: (sum) => String(sum ?? '') });
const foundHold = message({ ...holdFields, state: enumeration(HOLD_STATES, 'hold state'), captured });

const patterns = repeated(byteString);
const grant = message({
  name: byteString,
  keyPrefix: byteString,
  debit: patterns,
  credit: patterns,
  read: patterns,
  manage: patterns,
  force: patterns,
  readTags: repeated(byteString),
  readKeys: repeated(byteString),
  holdsMax: optionalKey(optional(uint32)),
  reverseKeys: repeated(byteString),
});
export type WireGrant = ValueOf<typeof grant>;

export const readAccountsResponseCodec = codec(
  v1,
  'ReadAccountsResponse',
  response({
    answer: answer({
      accounts: message({ offset: uint64, accounts }),
      balances: message({ offset: uint64, balances: repeated(ifFound(balance, 'asset')), final: bool }),
      statement: message({ untilOffset: uint64, lines: repeated(line), more: bool }),
      transactions: message({
        transactions: repeated(logged),
        rest: optional(message({ since: uint64, until: uint64 })),
        end: optionalKey(omitted(optional(message({ offset: uint64, entry })))),
      }),
      hold: message({ hold: optional(foundHold) }),
      grants: message({ grants: repeated(grant) }),
    }),
  }),
);
export const { encode: encodeReadAccountsResponse, decode: decodeReadAccountsResponse } = readAccountsResponseCodec;
export type ReadAccountsResponse = ValueOf<typeof readAccountsResponseCodec>;
export type WireAccountAnswer = Exclude<ReadAccountsResponse['answer'], { kind: 'refused' }>;

const delimiters = checked(string, (text) =>
  ACCOUNT_TREE_DELIMITERS.test(text) ? undefined : 'delimiters must have 1 to 8 ASCII characters',
);
const childrenMax = checked(uint32, (limit) =>
  limit >= 1 && limit <= ACCOUNT_TREE_CHILDREN_MAX ? undefined : `limit is ${limit}, but must be 1 to ${ACCOUNT_TREE_CHILDREN_MAX}`,
);
const reports = {
  list: message({ prefix: byteString, after: byteString, limit: optionalKey(nonDefault(uint32)) }),
  totals: message({ prefix: byteString }),
  tree: message({ prefix: byteString, delimiters, after: byteString, limit: childrenMax }),
};
const scan = oneof(
  {
    get,
    holds: message({ account: byteString, afterOffset: uint64 }),
    ...reports,
    past: message({ asOf: optional(bound), effectiveBefore: optional(time), report: oneof(reports, 'the report is missing') }),
  },
  'the query is missing',
);
export type WireAccountScan = ValueOf<typeof scan>;
export type WireReport = Extract<WireAccountScan, { kind: keyof typeof reports }>;
export type WireTreeQuery = Extract<WireAccountScan, { kind: 'tree' }>;

export const scanAccountsRequestCodec = codec(v1, 'ScanAccountsRequest', request({ partition: uint32, timeoutMs: uint32, query: scan }));
export const encodeScanAccountsRequest = scanAccountsRequestCodec.encode;

export function decodeScanAccountsRequest(encoded: Uint8Array): ValueOf<typeof scanAccountsRequestCodec> {
  if (hasMoreElements(encoded, [GET_TAG], ACCOUNT_SCAN_IDS_MAX))
    throw new WireError(`more than ${ACCOUNT_SCAN_IDS_MAX} account ids in one read`);
  return scanAccountsRequestCodec.decode(encoded);
}

const hold = message(holdFields);
export type WireOpenHold = ValueOf<typeof hold>;
const total = message({ asset: byteString, debits: amount, credits: amount });
export type WireAssetTotal = ValueOf<typeof total>;
const child = message({ name: byteString, isGroup: bool, accounts: uint64, totals: repeated(total) });
export type WireTreeChild = ValueOf<typeof child>;
const part = message({
  offset: uint64,
  accounts,
  holds: repeated(hold),
  totals: repeated(total),
  children: repeated(child),
  isLast: bool,
  final: bool,
  closedBefore: optionalKey(omitted(optional(time))),
  progress: optionalKey(omitted(optional(message({ done: uint64, total: uint64 })))),
});

/** A message without content is a heartbeat. */
export const scanAccountsMessageCodec = codec(v1, 'ScanAccountsMessage', response({ content: optionalOneof({ refused, part }) }));
export const { encode: encodeScanAccountsMessage, decode: decodeScanAccountsMessage } = scanAccountsMessageCodec;
export type ScanAccountsMessage = ValueOf<typeof scanAccountsMessageCodec>;
export type WireScanPart = Extract<ScanAccountsMessage['content'], { kind: 'part' }>;
