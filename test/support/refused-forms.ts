// The payments that the client of version 0.8.0 made by default, and that the SDK now refuses, with their corrections.
import type { Ledgerline } from '@ledgerline/client';

export interface RefusedForm {
  /** The key of `send`, if it has one. */
  readonly key: string | undefined;
  /** Runs before either request. */
  prepare?(ledger: Ledgerline): Promise<unknown>;
  send(ledger: Ledgerline, key: string | undefined): Promise<unknown>;
  /** The intended request. Its transaction has the type of the one of `send`. */
  corrected(ledger: Ledgerline, key: string): Promise<unknown>;
}

/** The forms need the accounts `bank`, without a limit, and `shop`. */
const PAY = { from: 'bank', to: 'shop', amount: 10n };
const UNSET_TIME = new Date('0001-01-01T00:00:00Z');
export const KEYLESS_TYPES: Readonly<Record<string, string>> = {
  'begin without a key': 'keyless-begin',
  'transact without a key': 'keyless-transact',
  'a request without a key': 'keyless-request',
};

type Write = (ledger: Ledgerline, key: never, fields: object) => Promise<unknown>;

function form(key: string | undefined, write: Write, { wrong = {}, right = {} } = {}): RefusedForm {
  return {
    key,
    send: (ledger, given) => write(ledger, given as never, wrong),
    corrected: (ledger, given) => write(ledger, given as never, right),
  };
}

const transfer: Write = (ledger, key, fields) => ledger.accounts().transfer({ ...PAY, key, ...fields });
const hold: Write = (ledger, key, fields) => ledger.accounts().hold({ ...PAY, key, ...fields });
const listed: Write = async (ledger, key, fields) => {
  const [result] = await ledger.accounts().transferMany([{ ...PAY, key, ...fields }]);
  if (!result?.ok) throw result?.error;
};
const begin: Write = async (ledger, key, fields) =>
  ledger
    .begin({ type: 'keyless-begin', key, ...fields })
    .transfer(PAY)
    .commit();
const transact =
  (type: string): Write =>
  (ledger, key, fields) =>
    ledger.transact({ type, key, ...fields }, (decision) => void decision.transfer(PAY));
const sourced: Write = (ledger, key, fields) =>
  ledger.accounts().transfer({ key, sources: [{ account: 'bank', ...fields }], to: 'shop', amount: 10n });
const conditional: Write = async (ledger, key, fields) =>
  ledger
    .begin({ type: 'conditional', key })
    .require({ account: 'shop', status: 'open', ...fields })
    .transfer(PAY)
    .commit();

function capture(id: string, write: (ledger: Ledgerline, key: string, input: { hold: string }) => Promise<unknown>): RefusedForm {
  const values = { wrong: { amount: undefined }, right: { amount: 4n } };
  return {
    ...form(`capture-${id}`, (ledger, key, fields) => write(ledger, key, { hold: id, ...fields }), values),
    prepare: (ledger) => ledger.accounts().hold({ ...PAY, key: id }),
  };
}

export const REFUSED_FORMS: Readonly<Record<string, RefusedForm>> = {
  'a key with undefined': form('fee:undefined', transfer),
  'a key from an object': form(`fee:${{}}`, transfer),
  'the JSON of a key': form('{"named":"fee","partition":1}', transfer),
  'a key with undefined in a list': form('list:undefined', listed),
  'a key with undefined in begin': form('begin:undefined', (ledger, key) => begin(ledger, key, { type: 'keyed' })),
  'a key with undefined in transact': form('transact:undefined', transact('keyed')),
  'a key with null': form('fee:null', transfer),
  'a key with null in transact': form('transact:null', transact('keyed')),
  'begin without a key': form(undefined, begin),
  'transact without a key': form(undefined, transact('keyless-transact')),
  'a request without a key': form(undefined, (ledger, key) => transact('keyless-request')(ledger, key, { request: 1 })),
  'an undefined amount': capture('h1', (ledger, key, input) => ledger.accounts().capture({ key, ...input })),
  'an undefined amount in begin': capture('h2', async (ledger, key, input) => ledger.begin({ type: 'a', key }).capture(input).commit()),
  'an undefined amount in transact': capture('h3', (ledger, key, input) =>
    ledger.transact({ type: 'a', key }, (one) => void one.capture(input)),
  ),
  'an undefined atLeast': form('at-least', listed, { wrong: { upTo: true, atLeast: undefined }, right: { upTo: true, atLeast: 5n } }),
  'an undefined keep': form('keep', sourced, { wrong: { keep: undefined }, right: { keep: -1_000n } }),
  'an undefined atMost': form('at-most', sourced, { wrong: { atMost: undefined }, right: { atMost: 20n } }),
  'an undefined condition': form('condition', conditional, { wrong: { balance: undefined }, right: { balance: { gte: 0n } } }),
  'an undefined max': form(
    'max',
    async (ledger, key, fields) =>
      ledger
        .begin({ type: 'a', key })
        .open({ id: 'capped', asset: 'EUR/2', ...fields })
        .transfer({ ...PAY, to: 'capped' })
        .commit(),
    { wrong: { max: undefined }, right: { max: 100n } },
  ),
  'a misspelled time limit': form('late', begin, {
    wrong: { type: 'a', comitBefore: 1 },
    right: { type: 'a', commitBefore: new Date('2100-01-01') },
  }),
  'a misspelled request': form('request', transact('a'), { wrong: { reqest: 1 }, right: { request: 1 } }),
  'a lifetime of 0': form('zero', hold, { wrong: { expiresInMs: 0 }, right: { expiresInMs: 3_600_000 } }),
  'an unset expiry': form('unset-expiry', hold, { wrong: { expiresAt: UNSET_TIME } }),
  'an unset value date': form('unset-date', transfer, { wrong: { effectiveAt: UNSET_TIME } }),
};

/** Sends every form through a client that accepts them. */
export async function sendRefusedForms(ledger: Ledgerline): Promise<void> {
  for (const { key, prepare, send } of Object.values(REFUSED_FORMS)) {
    await prepare?.(ledger);
    await send(ledger, key);
  }
}
