// The option names of each call of a client. The compiler checks each list against its type, and unknown-options.ts
// refuses any other name. Account writes and searches check their fields against their own descriptions.
import type * as api from '../api/api.ts';
import type { AnnotationOptions } from '../api/api-account-annotations.ts';
import type * as reads from '../api/api-account-reads.ts';
import type { ActivityOptions } from '../api/api-activity.ts';
import type { ConnectOptions, OnBehalfOf, RetiredOptions, TlsOptions } from '../api/api-connect.ts';
import type * as derive from '../api/api-derive.ts';
import type { MembersChange, NewMember } from '../api/api-members.ts';
import type * as storage from '../api/api-storage.ts';
import type { TailOptions } from '../api/api-tail.ts';
import type { RowsTransactOptions } from '../api/api-transact.ts';

export type OptionNames = ReadonlySet<string>;

type NameOf<Options> = Options extends unknown ? keyof Options & string : never;

/** `namesOf<Options>()('a', 'b')` compiles only if the arguments are exactly the field names of `Options`. */
export function namesOf<Options>() {
  return <const Names extends readonly NameOf<Options>[]>(
    ...names: Names & ([NameOf<Options>] extends [Names[number]] ? unknown : { missing: Exclude<NameOf<Options>, Names[number]> })
  ): OptionNames => new Set<string>(names);
}

type Partitioned = Pick<api.PartitionOptions, 'partition'>;
type Transaction = api.TransactionInput & { readonly payload: unknown };

const CALL = ['deadlineMs', 'signal'] as const;
const PARTITION = [...CALL, 'partition'] as const;
const PAST = [...PARTITION, 'asOf', 'effectiveBefore'] as const;
const PAGE = ['after', 'limit'] as const;
const REPORT = ['prefix', 'onProgress'] as const;
const ANNOTATIONS = ['tags', 'effectiveAt'] as const;
const TRANSACTION = ['type', 'header', 'locks', 'data', 'payload', 'key', 'replaces', 'seen', 'commitBefore', 'partition'] as const;
const FILTER = ['types', 'accounts', 'accountPrefixes', 'callers', 'tags'] as const;
const FOLLOW = [...FILTER, 'name', 'store', 'partitions', 'takeoverMs', 'slowMs', 'onState', 'onFailure'] as const;
const DETAILS = ['declined', 'assets'] as const;
const TAIL_RANGE = ['partition', 'partitions', 'from', 'after', 'since', 'to'] as const;
const MEMBER = ['id', 'peerAddress', 'clientAddress'] as const;

const call = namesOf<api.CallOptions>()(...CALL);
const handle = namesOf<Partitioned>()('partition');
const partitionCall = namesOf<api.PartitionOptions>()(...PARTITION);
const read = namesOf<api.ReadOptions>()(...PARTITION, 'node');

/** By the name that messages use for the call, or for the nested object. */
export const OPTION_NAMES = {
  connect: namesOf<Omit<ConnectOptions, keyof RetiredOptions>>()(
    ...CALL,
    'defaultDeadlineMs',
    'name',
    'types',
    'onlyGivenAddresses',
    'tls',
    'onBehalfOf',
    'reconcile',
    'tracer',
  ),
  tls: namesOf<TlsOptions>()('ca', 'certificate', 'key', 'passphraseFile', 'plain'),
  onBehalfOf: namesOf<OnBehalfOf>()('name', 'role'),
  close: namesOf<{ readonly finish: boolean }>()('finish'),

  submit: call,
  'the transaction': namesOf<Transaction>()(...TRANSACTION, 'deltas'),
  'the key': namesOf<api.KeyInput>()('named', 'generated', 'partition'),
  'a lock': namesOf<api.Lock>()('mode', 'name'),
  'a delta': namesOf<api.DeltaInput>()('put', 'value', 'delete', 'record'),
  begin: namesOf<Omit<Transaction, 'deltas'> & AnnotationOptions>()(...TRANSACTION, ...ANNOTATIONS),
  transact: namesOf<RowsTransactOptions<unknown>>()(
    ...PARTITION,
    ...ANNOTATIONS,
    'type',
    'header',
    'route',
    'key',
    'replaces',
    'request',
    'view',
  ),

  get: read,
  committedOffset: read,
  offsetAt: read,
  lookup: namesOf<api.LookupOptions>()(...PARTITION, 'linearizable'),
  resolve: partitionCall,
  tail: namesOf<TailOptions>()(...FILTER, ...TAIL_RANGE, ...DETAILS, 'headers', 'lockPrefixes', 'data', 'node', 'signal', 'onState'),
  entries: namesOf<storage.EntriesOptions>()(...PARTITION, 'from', 'to', 'node'),
  receipt: namesOf<storage.ReceiptOptions>()(...CALL, 'upTo'),
  state: handle,
  'state.get': namesOf<storage.StateReadOptions>()(...CALL, 'at', 'node'),
  'state.range': namesOf<storage.StateRangeOptions>()(...CALL, 'at', 'node', 'from', 'to', 'prefix', 'limit'),

  // An account read accepts `partition` if it is that of its handle.
  'accounts.get': namesOf<reads.AccountGetOptions & Partitioned>()(...PAST),
  'accounts.list': namesOf<reads.AccountListOptions & reads.AccountGetOptions & Partitioned>()(...PAST, ...PAGE, ...REPORT),
  'accounts.totals': namesOf<reads.AccountPrefixOptions & reads.AccountGetOptions & Partitioned>()(...PAST, ...REPORT),
  'accounts.tree': namesOf<reads.AccountTreeOptions & Partitioned>()(...PAST, ...PAGE, ...REPORT, 'delimiters'),
  'accounts.movements': namesOf<reads.AccountMovementsOptions & Partitioned>()(...PARTITION, ...PAGE, ...REPORT, 'since', 'until', 'asOf'),
  'accounts.holds': namesOf<reads.AccountHoldsOptions & Partitioned>()(...PARTITION, ...PAGE),
  'accounts.statement': namesOf<reads.AccountStatementOptions & Partitioned>()(
    ...PARTITION,
    ...PAGE,
    'by',
    'since',
    'until',
    'newestFirst',
    'withData',
  ),
  'accounts.getHold': partitionCall,
  'accounts.transaction': partitionCall,
  'accounts.grants': partitionCall,

  view: namesOf<derive.ViewOptions<unknown>>()(...FOLLOW, 'clear', 'apply', 'applyState', 'ignoresAccounts'),
  'view.read': namesOf<derive.ViewReadOptions>()(...CALL, 'after'),
  'view.rebuild': namesOf<derive.RebuildOptions>()(...CALL, 'restart', 'onProgress'),
  'view.status': call,
  consume: namesOf<derive.ConsumeOptions>()(
    ...FOLLOW,
    ...DETAILS,
    'handle',
    'from',
    'concurrency',
    'orderBy',
    'timeoutMs',
    'attempts',
    'rewind',
  ),
  'consumer.status': call,
  'consumer.moveTo': namesOf<Parameters<derive.Consumer['moveTo']>[0] | derive.DeadLetter>()(
    'partition',
    'offset',
    'type',
    'idempotencyKey',
    'error',
  ),

  status: call,
  activity: namesOf<ActivityOptions>()(...CALL, 'since'),
  transferLeadership: namesOf<api.LeadershipTransferOptions>()(...PARTITION, 'to'),
  members: call,
  changeMembers: call,
  'the change': namesOf<MembersChange>()(...MEMBER, 'kind', 'force', 'by'),
  'the new node': namesOf<NewMember>()(...MEMBER),
  clusterFormat: call,
  finalizeUpgrade: call,
  snapshots: handle,
  'snapshots.take': call,
  'snapshots.list': call,
  'snapshots.verify': namesOf<Omit<api.ReadOptions, 'partition'>>()(...CALL, 'node'),
  'snapshots.fetch': namesOf<storage.FetchOptions>()(...CALL, 'node', 'position'),
};

export type CallName = keyof typeof OPTION_NAMES;
