// The one description of the account operations. The SDK's validation, the writer, the parser and the HTTP schemas read
// it at run time. `make proto` generates their part of client.proto and their types from it: run it after a change.
// docs/internals/accounts.md has the steps for a new field.

import type { AccountCaptureExcess, AccountStatus } from '../model/account-operations.gen.ts';
import { checkAtLeast, checkGrant, checkGroups, checkRefund, checkSources } from './account-field-checks.ts';
import { type Enumeration, type Field, type FieldDescription, fieldsOf, isSet, type OperationDescription } from './account-fields.ts';
import type { WireLeg } from './messages-accounts.ts';

export const ACCOUNT_STATUS: Enumeration<AccountStatus> = {
  name: 'AccountStatus',
  doc: 'The status of an account.',
  httpDoc: 'A frozen account cannot be debited by new transfers or holds. A closed account cannot be used.',
  values: {
    open: { doc: 'the account can be debited and credited.', protoDoc: null },
    frozen: { doc: 'no new transfers or holds from the account.' },
    closed: { doc: 'no transfers, holds or captures from or to the account.' },
  },
};

const CAPTURE_EXCESS: Enumeration<AccountCaptureExcess> = {
  name: 'AccountCaptureExcess',
  doc: 'How a capture posts an amount that exceeds the hold.',
  httpDoc:
    '`checked` posts the excess if a transfer of it would succeed. `forced` posts it with `force`, and also clears a released or expired hold, at most once.',
  values: {
    checked: { doc: 'the excess is posted if a transfer of it would succeed. Otherwise the whole capture is declined.' },
    forced: {
      doc: 'the excess is posted with `force`. It also clears a released or expired hold, at most once, which needs `amount`.',
    },
  },
};

const LEG: OperationDescription = {
  number: 1,
  format: 2,
  posts: true,
  movesMoney: true,
  defaultType: 'ledgerline.account.transfer',
  input: 'AccountLegInput',
  doc: 'One leg of a transfer. It debits `from` and credits `to`, which must differ and have the same asset.',
  fields: {
    from: {
      number: 1,
      format: 2,
      type: 'accountId',
      doc: 'The id of the account to debit.',
      httpDoc: 'The account to debit.',
      replacedBy: 'sources',
    },
    to: {
      number: 2,
      format: 2,
      type: 'accountId',
      differsFrom: 'from',
      doc: 'The id of the account to credit.',
      httpDoc: 'The account to credit.',
    },
    amount: { number: 3, format: 2, type: 'amount', doc: 'The amount to move, in the smallest unit of the asset.', httpDoc: null },
    upTo: {
      number: 4,
      format: 2,
      type: 'flag',
      doc: 'Moves as much of `amount` as the limits of both accounts allow, possibly zero. Fails with INVALID inside `transact`. Default: false.',
      protoDoc: 'Moves as much of `amount` as the limits of both accounts allow, possibly zero.',
      httpDoc: 'Moves as much of `amount` as the limits allow, possibly zero.',
    },
    force: {
      number: 5,
      format: 3,
      type: 'flag',
      excludes: 'upTo',
      doc: 'Ignores `min`, `max` and the status `frozen`, for money that has already moved elsewhere. It needs the role that changes limits, and is recorded in the audit log.',
    },
    sources: {
      number: 6,
      format: 5,
      type: 'sources',
      optional: true,
      excludes: 'force',
      doc: 'Instead of `from`: up to 16 distinct accounts that give, in order, what is still needed. Each one that gives something is posted as an ordinary leg.',
    },
    atLeast: {
      number: 7,
      format: 5,
      type: 'amount',
      optional: true,
      doc: 'With `upTo`, the smallest amount to move. If the limits allow less, the transfer is declined. Default: 0, or 1 with `sources`.',
    },
  },
  check: (values, quote) => checkSources(values, quote) ?? checkAtLeast(values, quote, values.sources === undefined ? 0n : 1n),
};

const OPEN: OperationDescription = {
  number: 2,
  format: 2,
  posts: false,
  movesMoney: false,
  defaultType: 'ledgerline.account.open',
  input: 'AccountOpen',
  doc: 'An account to open.',
  protoDoc:
    'Changes nothing if the account has the same asset, and has or was opened with the same limits, and with the budget and the groups that the operation names.',
  fields: {
    id: {
      number: 1,
      format: 2,
      type: 'accountId',
      doc: 'The id of the account: 1 to 256 bytes of UTF-8, compared byte for byte.',
      httpDoc: null,
    },
    asset: {
      number: 2,
      format: 2,
      type: 'asset',
      doc: 'The unit of the account: 1 to 32 bytes of UTF-8. A suffix such as `/2` is the number of decimals. It is used only to format and parse decimal amounts.',
      httpDoc: 'The unit of the account, 1 to 32 bytes. A suffix such as `/2` in `EUR/2` is the number of decimals.',
    },
    min: {
      number: 3,
      format: 2,
      type: 'limit',
      default: 0n,
      doc: 'The lowest allowed available balance. It may be negative, or `null` for no limit. Default: `0n`.',
      protoDoc: 'A limit, or "none". Empty: 0.',
      httpDoc: 'The lowest allowed available balance, or `none` for no limit. Default: 0.',
    },
    max: {
      number: 4,
      format: 2,
      type: 'limit',
      default: null,
      notBelow: 'min',
      doc: 'The highest allowed balance, including held credits. Default: `null`, which means no limit.',
      protoDoc: 'A limit, or "none". Absent: none. It must not be below `min`.',
      httpDoc: 'The highest allowed balance, or `none` for no limit. Default: `none`.',
    },
    metadata: {
      number: 5,
      format: 2,
      type: 'metadata',
      default: '{}',
      doc: "The application's own data about the account: a JSON object of at most 1 KiB. Default: none.",
      protoDoc: 'A JSON object of at most 1,024 bytes. Empty: {}.',
      httpDoc: null,
    },
    budget: {
      number: 6,
      format: 6,
      type: 'budget',
      optional: true,
      doc: 'The most that the account, and the accounts that have it as a group, may spend in a day, a week or a month. Default: none.',
    },
    budgetGroups: {
      number: 7,
      format: 6,
      type: 'groups',
      optional: true,
      doc: 'Up to four other accounts with the same asset, against whose budgets its spending also counts. Default: none.',
    },
  },
  check: checkGroups,
};

const UPDATE: OperationDescription = {
  number: 3,
  format: 2,
  posts: false,
  movesMoney: false,
  defaultType: 'ledgerline.account.update',
  input: 'AccountUpdate',
  doc: 'The input of `accounts.update()`. An absent field stays unchanged.',
  httpDoc: 'A change to an account. An absent field stays unchanged.',
  protoDoc: 'Fields as in Open, except that an empty field leaves the value unchanged.',
  fields: {
    id: { number: 1, format: 2, type: 'accountId', doc: 'The id of the account.', httpDoc: null },
    min: {
      number: 2,
      format: 2,
      type: 'limit',
      optional: true,
      doc: 'The new lowest available balance, or `null` to remove the limit. The account may already be below it.',
      protoDoc: null,
      httpDoc: 'The new lowest available balance, or `none` to remove the limit.',
    },
    max: {
      number: 3,
      format: 2,
      type: 'limit',
      optional: true,
      notBelow: 'min',
      doc: 'The new highest balance, or `null` to remove the limit. The account may already be above it.',
      protoDoc: null,
      httpDoc: 'The new highest balance, or `none` to remove the limit.',
    },
    status: { number: 4, format: 2, type: 'enum', enumeration: ACCOUNT_STATUS, optional: true, doc: 'The new status.', httpDoc: null },
    metadata: {
      number: 5,
      format: 2,
      type: 'metadata',
      optional: true,
      doc: 'A JSON object of at most 1 KiB that replaces all existing metadata.',
      httpDoc: null,
    },
    budget: {
      number: 6,
      format: 6,
      type: 'budget',
      optional: true,
      doc: 'Replaces the whole budget, or removes it with `null`. A kind of period that stays keeps what is used.',
      protoDoc: 'Replaces the whole budget. A kind of period that stays keeps what is used.',
      httpDoc: 'Replaces the whole budget, or removes it with `none`. A kind of period that stays keeps what is used.',
    },
    budgetGroups: {
      number: 7,
      format: 6,
      type: 'groups',
      optional: true,
      doc: 'Replaces all groups. An empty list removes them.',
      protoDoc: 'Replaces all groups.',
      httpDoc: 'Replaces all groups, or removes them with `none`.',
    },
  },
  check: checkGroups,
};

const HOLD: OperationDescription = {
  number: 4,
  format: 2,
  posts: false,
  movesMoney: true,
  defaultType: 'ledgerline.account.hold',
  input: 'AccountHoldInput',
  doc: 'A hold to place, which reserves an amount for a later transfer.',
  protoDoc: 'Reserves the amount on both accounts. A hold id can never be reused.',
  fields: {
    from: {
      number: 2,
      format: 2,
      type: 'accountId',
      doc: 'The id of the account that a capture debits.',
      httpDoc: 'The account to debit.',
    },
    to: {
      number: 3,
      format: 2,
      type: 'accountId',
      differsFrom: 'from',
      doc: 'The id of the account that a capture credits.',
      httpDoc: 'The account to credit.',
    },
    amount: { number: 4, format: 2, type: 'amount', doc: 'The amount to reserve, in the smallest unit of the asset.', httpDoc: null },
    id: {
      number: 1,
      format: 2,
      type: 'holdId',
      property: 'hold',
      defaultsToKey: true,
      doc: 'The id of the hold: 1 to 256 bytes of UTF-8. It cannot be reused, even after the hold has ended. Default: the idempotency key of the call.',
      protoDoc: null,
      httpDoc: 'The id of the hold, 1 to 256 bytes. It cannot be reused. Default: the idempotency key.',
    },
    expiresInMs: {
      number: 5,
      format: 2,
      type: 'duration',
      optional: true,
      doc: 'The lifetime of the hold in milliseconds, above 0, from the `timestamp` of the transaction. Default: it never expires.',
      protoDoc: 'Counted from the timestamp of the transaction: 1 to 2^52. Absent: the hold never expires.',
      httpDoc: 'The lifetime of the hold. Default: it never expires.',
    },
    expiresAt: {
      number: 8,
      format: 3,
      type: 'time',
      optional: true,
      excludes: 'expiresInMs',
      doc: 'The time at which the hold expires, as an alternative to `expiresInMs`. With a past time, it expires at once.',
      protoDoc: 'Milliseconds since 1970. An alternative to `expires_in_ms`. With a past time, the hold expires at once.',
    },
    upTo: {
      number: 6,
      format: 3,
      type: 'flag',
      doc: 'Reserves as much of `amount` as the limits of both accounts allow. Fails with INVALID inside `transact`. Default: false.',
      protoDoc: 'Reserves as much of `amount` as the limits of both accounts allow.',
      httpDoc: 'Reserves as much of `amount` as the limits allow.',
    },
    atLeast: {
      number: 7,
      format: 3,
      type: 'amount',
      optional: true,
      doc: 'With `upTo`, the smallest amount to reserve. If the limits allow less, the hold is declined. Default: 1.',
      protoDoc: 'Only with `up_to`, and at most `amount`. If the limits allow less, the hold is declined. Absent: 1.',
    },
  },
  check: (values, quote) => checkAtLeast(values, quote, 1n),
};

const CAPTURE: OperationDescription = {
  number: 5,
  format: 2,
  posts: true,
  movesMoney: true,
  defaultType: 'ledgerline.account.capture',
  input: 'AccountCapture',
  doc: 'The capture of a hold, which posts all or part of its amount.',
  fields: {
    hold: { number: 1, format: 2, type: 'holdId', doc: 'The id of the hold.' },
    amount: {
      number: 2,
      format: 2,
      type: 'amount',
      optional: true,
      doc: 'The amount to post, which may be zero. Default: the remaining amount of the hold.',
      protoDoc: 'Absent: the remaining amount of the hold.',
      httpDoc: null,
    },
    keepRest: {
      number: 3,
      format: 2,
      type: 'flag',
      doc: 'Keeps the remainder on hold. Default: false, which releases it.',
      protoDoc: 'Keeps the hold open while anything is left. Otherwise the rest is released.',
      httpDoc: 'Keeps the remainder on hold.',
    },
    excess: {
      number: 4,
      format: 3,
      type: 'enum',
      enumeration: CAPTURE_EXCESS,
      optional: true,
      doc: 'Allows an `amount` above the hold. `forced` needs the role that changes limits, and is recorded in the audit log. Default: an excess is declined with EXCEEDS_HOLD.',
      httpDoc: null,
    },
  },
};

const RELEASE: OperationDescription = {
  number: 6,
  format: 2,
  posts: false,
  movesMoney: true,
  defaultType: 'ledgerline.account.release',
  input: 'AccountRelease',
  doc: 'The release of a hold, which frees its remaining amount.',
  fields: {
    hold: { number: 1, format: 2, type: 'holdId', doc: 'The id of the hold.' },
  },
};

const REVERSE: OperationDescription = {
  number: 7,
  format: 2,
  posts: true,
  movesMoney: true,
  defaultType: 'ledgerline.account.reverse',
  input: 'AccountReverse',
  doc: 'The reversal of all or part of an earlier transaction. By default, it returns whatever is left.',
  protoDoc:
    'Posts the legs of a transaction in the opposite direction, last leg first. Without `amount`, `amounts` or `reinstate`, it returns whatever is left. An empty list is absent.',
  fields: {
    of: {
      number: 1,
      format: 2,
      type: 'key',
      doc: 'The idempotency key of a transfer, capture or `transact` in the same partition.',
      protoDoc: null,
      httpDoc: 'The idempotency key of the transaction to reverse, as in its receipt.',
    },
    force: { number: 2, format: 3, type: 'flag', doc: 'Posts every leg of the reversal with `force`.' },
    amount: {
      number: 3,
      format: 5,
      type: 'amount',
      optional: true,
      doc: 'What the payers get back together, above zero. Every other leg returns its proportion. It is INVALID if an account of the original was credited and paid out more than it received.',
    },
    amounts: {
      number: 4,
      format: 5,
      type: 'amounts',
      optional: true,
      excludes: 'amount',
      doc: 'Instead of `amount`: what each posted leg of the original returns, in their order. Not all may be zero.',
    },
    reinstate: {
      number: 5,
      format: 5,
      type: 'flag',
      excludes: 'amount',
      doc: 'Undoes the refund in `of`, with all its other legs. What it had returned can be refunded again.',
    },
  },
  check: checkRefund,
};

const CLOSE_PERIOD: OperationDescription = {
  number: 8,
  format: 3,
  posts: false,
  movesMoney: false,
  defaultType: 'ledgerline.account.close-period',
  input: 'AccountClosePeriod',
  doc: 'Closes the books: every later posting with an earlier value date is declined. It needs the role admin.',
  fields: {
    before: {
      number: 1,
      format: 3,
      type: 'time',
      doc: "The end of the period, exclusive. It must not be after the cluster's time. If the books are already closed up to a later time, nothing changes.",
    },
  },
};

const ADJUST: OperationDescription = {
  number: 9,
  format: 3,
  posts: false,
  movesMoney: true,
  defaultType: 'ledgerline.account.adjust',
  input: 'AccountAdjust',
  doc: 'A change to the amount or the expiry time of an open hold.',
  fields: {
    hold: { number: 1, format: 3, type: 'holdId', doc: 'The id of the hold.' },
    by: {
      number: 2,
      format: 3,
      type: 'signedAmount',
      doc: 'The amount to add to the hold. A negative amount reduces the hold, and releases it if nothing is left. Zero changes only the expiry time.',
    },
    expiresAt: {
      number: 3,
      format: 3,
      type: 'time',
      optional: true,
      doc: 'The new expiry time. Default: unchanged.',
      protoDoc: 'The new expiry time, in milliseconds since 1970. Absent: unchanged.',
    },
  },
};

const REQUIRE: OperationDescription = {
  number: 10,
  format: 3,
  posts: false,
  movesMoney: false,
  defaultType: null,
  input: 'AccountRequire',
  doc: 'A condition on an account, checked after the earlier operations of the transaction. Unless the account meets all of it, the transaction is declined with CONDITION_FAILED.',
  fields: {
    account: { number: 1, format: 3, type: 'accountId', doc: 'The id of the account.', httpDoc: null },
    status: {
      number: 2,
      format: 3,
      type: 'enum',
      enumeration: ACCOUNT_STATUS,
      optional: true,
      isCondition: true,
      doc: 'The required status.',
      httpDoc: null,
    },
    balance: { number: 3, format: 3, type: 'bounds', optional: true, doc: 'Bounds on the balance.' },
    available: { number: 4, format: 3, type: 'bounds', optional: true, doc: 'Bounds on the available balance.' },
    heldDebits: { number: 5, format: 3, type: 'bounds', optional: true, doc: 'Bounds on the sum of the open holds from the account.' },
    heldCredits: { number: 6, format: 3, type: 'bounds', optional: true, doc: 'Bounds on the sum of the open holds to the account.' },
  },
};

function patterns(number: number, doc: string): FieldDescription {
  return { number, format: 3, type: 'patterns', default: [], doc };
}

const GRANT: OperationDescription = {
  number: 11,
  format: 3,
  posts: false,
  movesMoney: false,
  defaultType: 'ledgerline.account.grant',
  input: 'AccountGrantInput',
  doc: 'The rights of a caller with the role scoped in one partition. It replaces the grant of that name, and needs the role admin. A pattern is an account id, or a prefix followed by `*`. The lists are empty by default, and together have at most 256 entries and 8 KiB.',
  fields: {
    name: {
      number: 1,
      format: 3,
      type: 'name',
      doc: "The name of the caller's certificate or token, or `LABEL:NAME` for a JWT: 1 to 64 bytes of UTF-8.",
    },
    keyPrefix: {
      number: 2,
      format: 3,
      type: 'name',
      default: '',
      optionalFromFormat: 4,
      doc: 'The beginning of every idempotency key and hold id of the caller: at most 64 bytes of UTF-8. If it is absent or empty, the caller owns no key or hold and cannot write, which needs cluster format 4.',
    },
    debit: patterns(3, 'The accounts that its legs and holds may debit.'),
    credit: patterns(4, 'The accounts that its legs and holds may credit.'),
    read: patterns(5, 'The accounts whose balances, settings and history it may read.'),
    manage: patterns(6, 'The accounts that it may open and update.'),
    force: patterns(7, 'The accounts whose limits and status it may override or, with `manage`, change.'),
    readTags: {
      number: 8,
      format: 4,
      type: 'tagNames',
      default: [],
      doc: 'The names of the tags that it may read and search on the transactions of others that touch a readable account. It needs cluster format 4.',
    },
    readKeys: {
      number: 9,
      format: 4,
      type: 'names',
      default: [],
      doc: 'Key prefixes of 1 to 64 bytes, without `*`, whose transactions and holds it may read like its own. It allows no write, and needs cluster format 4.',
    },
    holdsMax: {
      number: 10,
      format: 4,
      type: 'count',
      optional: true,
      doc: 'A new hold of the caller is refused while this many open holds have its key prefix. It needs cluster format 4. Default: no limit.',
    },
    reverseKeys: {
      number: 11,
      format: 5,
      type: 'names',
      default: [],
      doc: 'Key prefixes of 1 to 64 bytes, without `*`, whose transactions it may look up and refund without `debit` or `credit`. That excludes `amounts`, `reinstate` and originals with reversals. It needs cluster format 5.',
    },
  },
  check: checkGrant,
};

const REVOKE: OperationDescription = {
  number: 12,
  format: 3,
  posts: false,
  movesMoney: false,
  defaultType: 'ledgerline.account.revoke',
  input: 'AccountRevoke',
  doc: 'The removal of a grant. It needs the role admin, and changes nothing if there is no such grant.',
  fields: {
    name: { number: 1, format: 3, type: 'name', doc: 'The name of the grant.' },
  },
};

export const OPERATIONS = {
  leg: LEG,
  open: OPEN,
  update: UPDATE,
  hold: HOLD,
  capture: CAPTURE,
  release: RELEASE,
  reverse: REVERSE,
  closePeriod: CLOSE_PERIOD,
  adjust: ADJUST,
  require: REQUIRE,
  grant: GRANT,
  revoke: REVOKE,
};

export type OperationKind = keyof typeof OPERATIONS;

/** Derives one value for each operation. */
export function byOperation<T>(derive: (operation: OperationDescription, kind: OperationKind) => T): Readonly<Record<OperationKind, T>> {
  const entries = Object.entries(OPERATIONS).map(([kind, operation]) => [kind, derive(operation, kind as OperationKind)]);
  return Object.fromEntries(entries);
}

export const OPERATION_FIELDS: Readonly<Record<OperationKind, readonly Field[]>> = byOperation(fieldsOf);

/** Whether the leg sets no field of `LEG` other than `from`, `to`, `amount` and `upTo`. It must test all the others. */
export function hasOnlyPackedFields(leg: WireLeg): boolean {
  return !isSet(leg.force) && leg.sources === undefined && leg.atLeast === undefined;
}
