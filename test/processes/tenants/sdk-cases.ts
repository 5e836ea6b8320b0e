// The cases for the SDK: every method of `ledger.accounts()`, and the calls of the client that reach keys or the log.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import type { OperationKind } from '#protocol';
import { listOf } from '../../support/account-history.ts';
import {
  all,
  type Case,
  denied,
  type Fields,
  FUTURE,
  filtered,
  free,
  LISTED_KINDS,
  ORDER,
  ownOnly,
  publicNameOf,
  RED,
  type Reply,
  textOf,
  writes,
} from './cases.ts';

export async function replyOf(call: () => unknown): Promise<Reply> {
  try {
    const result = await call();
    const isStream = typeof result === 'object' && result !== null && Symbol.asyncIterator in result;
    return { code: 'OK', text: textOf([isStream ? await listOf(result as AsyncIterable<unknown>) : result]) };
  } catch (error) {
    if (!LedgerlineError.is(error)) throw error;
    return { code: error.code, text: textOf({ ...error, message: error.message }) };
  }
}

function invoke(target: object, kind: OperationKind, fields: Fields): unknown {
  return Reflect.apply(Reflect.get(target, publicNameOf(kind)), target, [fields]);
}

type Accounts = ReturnType<Ledgerline['accounts']>;

const single = (kind: OperationKind): Case<Ledgerline> =>
  writes([kind], (ledger, { key, fields }) => replyOf(() => invoke(ledger.accounts(), kind, { key, ...fields })));
const ownRead = (read: (accounts: Accounts, target: string) => unknown): Case<Ledgerline> =>
  ownOnly((ledger, target) => replyOf(() => read(ledger.accounts(), target)));
const filteredRead = (read: (accounts: Accounts) => unknown): Case<Ledgerline> =>
  filtered((ledger) => replyOf(() => read(ledger.accounts())));
const report = (name: 'list' | 'totals' | 'tree'): Case<Ledgerline> =>
  all(
    filteredRead((accounts) => accounts[name]()),
    filteredRead((accounts) => accounts[name]({ effectiveBefore: FUTURE })),
  );
const deniedCall = (call: (ledger: Ledgerline, self: string) => unknown): Case<Ledgerline> =>
  denied((ledger, self) => replyOf(() => call(ledger, self)));

/** Keyed by the method of `ledger.accounts()`. */
export const ACCOUNT_METHOD_CASES: Readonly<Record<string, Case<Ledgerline>>> = {
  open: writes(['open'], (ledger, { fields }) => replyOf(() => invoke(ledger.accounts(), 'open', fields)), { hasKey: false }),
  update: single('update'),
  transfer: single('leg'),
  transferMany: writes(['leg'], (ledger, { key, fields }) =>
    replyOf(async () => {
      const [result] = await ledger.accounts().transferMany([{ key, ...fields } as never]);
      if (result?.ok === false) throw result.error;
      return result;
    }),
  ),
  hold: single('hold'),
  adjust: single('adjust'),
  capture: single('capture'),
  release: single('release'),
  reverse: single('reverse'),
  closePeriod: single('closePeriod'),
  grant: single('grant'),
  revoke: single('revoke'),
  grants: deniedCall((ledger) => ledger.accounts().grants()),
  get: all(
    ownRead((accounts, target) => accounts.get(`${target}:alice`)),
    ownRead((accounts, target) => accounts.get(`${target}:alice`, { effectiveBefore: FUTURE })),
    deniedCall((ledger, self) => ledger.accounts().get([`${self}:alice`, 'fees'])),
  ),
  holds: ownRead((accounts, target) => accounts.holds(`${target}:alice`)),
  getHold: ownRead((accounts, target) => accounts.getHold(`${target}/hold`)),
  statement: all(
    ownRead((accounts, target) => accounts.statement(`${target}:alice`)),
    ownRead((accounts, target) => accounts.statement(`${target}:alice`, { by: 'effectiveAt' })),
  ),
  transaction: ownRead((accounts, target) => accounts.transaction(`${target}/paid`)),
  transactions: all(
    filteredRead((accounts) => accounts.transactions({ declined: true })),
    filteredRead((accounts) => accounts.transactions({ tags: ORDER })),
    ownRead((accounts, target) => accounts.transactions({ hold: `${target}/hold` })),
  ),
  list: report('list'),
  totals: report('totals'),
  tree: report('tree'),
  movements: filteredRead((accounts) => accounts.movements({ since: new Date(0), until: FUTURE })),
};

/** grpc-cases.ts has the complete list of the calls behind these. */
export const CLIENT_CASES: Readonly<Record<string, Case<Ledgerline>>> = {
  'ledger.begin': writes(LISTED_KINDS, (ledger, { kind, key, fields }) =>
    replyOf(() => {
      const transaction = ledger.begin({ type: 'order.v1', key });
      invoke(transaction, kind, fields);
      return transaction.commit();
    }),
  ),
  'ledger.lookup': ownOnly((ledger, target) => replyOf(() => ledger.lookup({ named: `${target}/paid` })), /committed/),
  'ledger.resolve': ownOnly(
    (ledger, target) => replyOf(async () => ledger.resolve(`${target}/void-${await ledger.committedOffset()}`)),
    /void/,
  ),
  'ledger.status': free((ledger) => replyOf(() => ledger.status())),
  'ledger.submit': deniedCall((ledger, self) => ledger.submit({ type: 'note.v1', key: `${self}/unused`, data: 'x' })),
  'ledger.transact': deniedCall((ledger, self) =>
    ledger.transact({ type: 'note.v1', key: `${self}/unused` }, (state) => void state.put('k', 'v')),
  ),
  'ledger.state': deniedCall((ledger) => ledger.state().get('k')),
  'ledger.tail': all(
    filtered((ledger) => replyOf(async () => listOf(ledger.tail({ to: await ledger.committedOffset(), declined: true, assets: true })))),
    ownOnly((ledger, target) =>
      replyOf(async () => listOf(ledger.tail({ to: await ledger.committedOffset(), accounts: [`${target}:alice`] }))),
    ),
  ),
  // The offsets of `red/paid` and `blue/paid`.
  'ledger.get': ownOnly((ledger, target) => replyOf(() => ledger.get(target === RED.name ? 4 : 8))),
};
