// The requests that a release sends to the cluster of its fixture. Add one for each new kind of write, and each form
// that the next release will refuse. The fixture stores them, so a change here does not affect earlier releases.
import type { Request } from './stored-requests.ts';

/** What the holds still reserve after the last request. */
export const HELD_AT_END = 95n;
const PAY = { from: 'ann', to: 'shop', amount: 100n };
const FEE = { from: 'shop', to: 'fees', amount: 3n };
const DELTAS = [{ put: 'a', value: '1' }, { delete: 'b' }, { record: 'é' }];
const CARD = { card: '4111', cents: 100n };
const ORDER = { b: [1n], a: 'é', 2: 0, 10: { z: null, Z: 1.5 }, é: true };
const REORDERED = { é: true, 10: { Z: 1.5, z: null }, a: 'é', b: [1n], 2: 0 };
const VERSIONS = [
  ['.v1', '.v2'],
  ['.v2', '.v1'],
  ['', '.v1'],
  ['.v3', ''],
  ['.v700', '.v2'],
  ['.v2025', '.v2026'],
  ['.v01', '.v02'],
];
const BY_DAY = ['--key-field', 'day', '--key-field', 'text', '--equal-rows', 'count'];

const write = (call: string, input: Request['input'], rest: Partial<Request> = {}): Request => ({ call, input, ...rest });
const post = (route: string, key: string, body: string) => write('http', { route, key, body });
const file = (name: string, content: string | Uint8Array, flags: string[] = [], rest: Partial<Request> = {}) =>
  write('import', { name, content, flags }, rest);

const SUBMITS = [
  write('submit', { key: 'note', type: 'note', data: 'première' }, { conflicts: [{ data: 'other' }, { header: 1 }] }),
  write('submit', { key: ' clé 1 ', type: 'bytes', header: 7, data: Buffer.of(0, 255, 128) }),
  write('submit', { key: 'deltas', type: 'state.v1', deltas: DELTAS }, { retries: [{ type: 'state.v2' }], conflicts: [{ type: 'x.v1' }] }),
  write('submit', { type: 'unnamed', data: 'a generated key' }),
];

/** A decision without steps is a refusal. */
const DECISIONS = [[['log', 'paid']], []].flatMap((steps) =>
  VERSIONS.map(([first, retry]) => {
    const [type, answer] = [`checkout${retry}`, steps.length === 0 ? 'declined' : 'paid'];
    const input = { key: `${answer}${first}`, type: `checkout${first}`, request: ORDER, steps, answer };
    const conflicts = [{ type: `refund${first}` }, { type, request: 2 }];
    return write('transact', input, { retries: [{ type, request: REORDERED }], conflicts });
  }),
);

/** The schema strips a field. */
const PAYLOADS = [
  write('submit', { key: 'charge.v1:data', type: 'charge.v1', payload: CARD }, { conflicts: [{ payload: { cents: 101n } }] }),
  write('submit', { key: 'charge.v1:deltas', type: 'charge.v1', payload: CARD, deltas: DELTAS }),
  write('transact', { key: 'charge.v1:decision', type: 'charge.v1', steps: [['payload', CARD]], answer: 'paid' }),
];

const ACCOUNTS = [
  ...['ann', 'shop', 'fees', 'bank'].map((id) => write('open', { id, asset: 'EUR/2', min: id === 'bank' ? null : 0n })),
  write('transfer', { key: 'deposit', from: 'bank', to: 'ann', amount: 100_000n }, { conflicts: [{ amount: 1n }] }),
  write('transfer', { key: 'legs', legs: [PAY, FEE], type: 'sale.v1', data: 'goods' }, { retries: [{ type: 'sale.v2' }] }),
  write('transfer', { key: 'too-much', ...PAY, amount: 10n ** 20n }),
  write('transfer', { key: 'up-to', from: 'fees', to: 'bank', amount: 1000n, upTo: true }),
  write('transfer', { key: 'payload', ...PAY, type: 'charge.v1', payload: CARD }),
  write('transfer', { key: 'returned', ...PAY }),
  write('reverse', { key: 'reversal', of: 'returned' }, { conflicts: [{ of: 'legs' }] }),
  ...['captured', 'released', 'open'].map((id) => write('hold', { key: `place-${id}`, id, ...PAY })),
  ...['captured', 'released', 'open'].map((hold) => write('capture', { key: `part-${hold}`, hold, amount: 10n, keepRest: true })),
  write('capture', { key: 'capture', hold: 'captured' }, { conflicts: [{ amount: 1n }] }),
  write('release', { key: 'release', hold: 'released' }),
  write('update', { key: 'limit', id: 'shop', min: -500n, metadata: { name: 'Café' } }),
  write('transact', { key: 'renewal', type: 'renewal.v1', request: ORDER, steps: [['transfer', PAY]], answer: 'paid' }),
  post('transfers', 'http+1', '{"from":"ann","to":"shop","amount":"100"}'),
  post('transactions', 'http-2', '{"type":"note","data":"x"}'),
  write('transfer', { key: 'dated', ...PAY, effectiveAt: new Date('2024-01-10T00:00Z'), tags: { order: '1', a: 'é' } }),
  write('transfer', { key: 'forced', from: 'fees', to: 'bank', amount: 50n, force: true }),
  write('adjust', { key: 'adjust', hold: 'open', by: 5n }),
  write('grant', { key: 'grant', name: 'cards', keyPrefix: 'card:', debit: ['ann'], credit: ['shop*'] }, { retries: [{ readTags: [] }] }),
  write('grant', { key: 'auditor', name: 'auditor', read: ['*'], readTags: ['order'] }),
  write('reverse', { key: 'part', of: 'legs', amount: 33n }, { conflicts: [{ amount: 34n }] }),
  write('reverse', { key: 'reinstated', of: 'reversal', reinstate: true }),
  write('transfer', { key: 'split', to: 'shop', amount: 100n, sources: [{ account: 'ann', atMost: 40n }, { account: 'bank' }] }),
  write('transfer', { key: 'second-attempt', replaces: ['too-much'], ...PAY }),
];

/** Each of these moves money in 0.8.0 with default settings. */
const REFUSABLE = [
  ...['undefined', '[object Object]', 'null', 'NaN', 'None', 'nil', '%!s(MISSING)'].map((id) =>
    write('transfer', { key: `fee:${id}`, ...PAY }),
  ),
  write('submit', { key: 'note:undefined', type: 'note', data: 'x' }),
  write('transact', { key: 'renewal:undefined', type: 'renewal.v1', steps: [['transfer', PAY]], answer: 'paid' }),
  write('transact', { type: 'renewal.v1', steps: [['transfer', PAY]], answer: undefined }),
  write('transact', { key: 'misspelled', type: 'quote.v1', commitBefor: 1, steps: [['transfer', PAY]], answer: 'paid' }),
  write('submit', { key: 'misspelled-submit', type: 'quote.v1', data: 'x', commitBefor: 1 }),
  write('capture', { key: 'undefined-amount', hold: 'whole', amount: undefined }),
  write('transfer', { key: 'undefined-keep', ...PAY, upTo: true, keep: undefined }),
  write('transfer', { key: 'undefined-most', to: 'shop', amount: 1n, sources: [{ account: 'ann', atMost: undefined }] }),
  write('reverse', { key: 'plain-reversal-of-a-reversal', of: 'dispute' }),
  write('transfer', { key: 'masked', ...PAY, type: 'masked.v1', payload: { card: '4242424242421881' } }),
  write('hold', { key: 'zero-expiry', ...PAY, expiresInMs: 0 }),
  post('transfers', 'http:undefined', '{"from":"ann","to":"shop","amount":"100"}'),
  post('transfers', 'http:None', '{"from":"ann","to":"shop","amount":"100"}'),
  post('transfers', 'decimal', '{"from":"ann","to":"shop","amount":50.00}'),
  post('transfers', 'order-7, order-7', '{"from":"ann","to":"shop","amount":"100"}'),
  post('holds', 'unset-time', '{"from":"ann","to":"shop","amount":"100","expiresAt":"0001-01-01T00:00:00Z"}'),
  write('http', { method: 'PATCH', route: 'accounts/fees', key: 'null-limit', body: '{"min":null}' }),
].map((request) => ({ ...request, isRefusable: true as const }));

/** The originals of the requests above, and a refund whose key the leader checks before it refuses the form. */
const UNSAFE_BUT_RECOGNIZED = [
  write('hold', { key: 'whole', ...PAY }),
  write('transfer', { key: 'disputed', ...PAY }),
  write('reverse', { key: 'dispute', of: 'disputed' }),
  write('transfer', { key: 'topped-up', legs: [{ from: 'bank', to: 'ann', amount: 20n }, PAY] }),
  write('reverse', { key: 'topped-up-refund', of: 'topped-up', amount: 20n }),
];

const latin1 = (text: string) => Buffer.from(text, 'latin1');
const NAMED_ENCODING = { retries: [{ flags: ['--encoding', 'windows-1252'] }], isRefusable: true } as const;
const IMPORTS = [
  file('lines.ndjson', '{"id":"line-1", "cents": 1.50}\n{"id":2,"text":"é"}\n'),
  file('padded.csv', 'id,amount\n"p-1\t",12.50\n p-2\u00a0,8.00\n'),
  file('headers.csv', 'id, amount ,text \nh-1,1.00,rent\n'),
  file('equal.csv', 'day,text\n1,rent \n1,rent \n', BY_DAY),
  file('mixed.csv', 'day,text\n2,rent\n2,rent \n2,rent\n', BY_DAY),
  file('western.csv', latin1('id;amount\nM\xfcller-1;12,50\n'), [], NAMED_ENCODING),
  // This is `Kučera` in Windows-1250.
  file('czech.csv', latin1('id;amount\nKu\xe8era-1;12,50\n'), [], NAMED_ENCODING),
  file('mapped.csv', 'id,from,to,units,date,tags,asset,description\nm-1,bank,shop,5,2024-01-10,a=1,EUR,rent\n', [
    '--transfers',
    '--column',
    'date=',
  ]),
  file('refunds.csv', 'id,from,to,units,reverses\np,bank,shop,100,\nr,shop,bank,60,p\n', ['--transfers']),
];

export const REQUESTS: readonly Request[] = [
  ...SUBMITS,
  ...DECISIONS,
  ...PAYLOADS,
  ...ACCOUNTS,
  ...UNSAFE_BUT_RECOGNIZED,
  ...REFUSABLE,
  ...IMPORTS,
  write('submit', { key: 'last', type: 'note', data: 'last' }),
];
