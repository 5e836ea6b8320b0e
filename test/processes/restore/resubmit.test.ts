// docs/resubmit.py without any Python package. Two partitions stand for a lost log and its restored prefix: each
// request commits in the first, and is resubmitted in the second, at first without a transaction that preceded it.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { withChange } from '../../planted-bugs/plant.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, temporaryDirectory } from '../../support/processes.ts';

type Call = readonly [call: keyof typeof ROUTES, request: object];
/** The last call but one is the missing transaction. Keys are `$0`, `$1` and so on. */
type Case = readonly Call[];

const SCRIPT = resolve('docs/resubmit.py');
const ROUTES = {
  transfer: 'transfers',
  hold: 'holds',
  adjust: 'adjustments',
  capture: 'captures',
  release: 'releases',
  reverse: 'reversals',
  submit: 'transactions',
} as const;
/** `$` makes a name unique to its case. `$a` starts with 1,000, and `$capped` can receive 500. */
const leg = (from: string, to: string, amount: number, more = {}) => ({ from_: `$${from}`, to: `$${to}`, amount, ...more });
const sweep = (from: string, to: string) => leg(from, to, 10 ** 9, { up_to: true });
const submit = (...operations: object[]): Call => ['submit', { type: 'order', tags: { order_id: '7' }, operations }];
const SALE: Call = ['transfer', leg('bank', 'a', 150)];
const HOLD: Call = ['hold', leg('a', 'b', 300, { expires_at: '2999-01-01T01:00:00+01:00' })];
const SPLIT: Call = ['transfer', { legs: [leg('a', 'b', 700), leg('b', 'c', 33), leg('a', 'c', 101), leg('bank', 'c', 0)] }];
const SOURCES = [{ account: '$a', keep: 100, at_most: 5000 }, { account: '$b' }, { account: '$bank' }];

const CASES: Readonly<Record<string, Case>> = {
  'a sweep after a fee': [SALE, ['transfer', { legs: [leg('a', 'c', 100), sweep('a', 'b')], commit_before: '2999-01-01T00:00:00Z' }]],
  'a chain of sweeps, one of nothing': [SALE, ['transfer', { legs: [sweep('c', 'b'), sweep('a', 'b'), sweep('b', 'c')], force: null }]],
  'a sweep up to a limit': [
    ['hold', leg('bank', 'capped', 70)],
    ['transfer', { legs: [leg('a', 'capped', 30), sweep('a', 'capped')] }],
  ],
  'sources in a later leg': [SALE, ['transfer', { legs: [leg('a', 'b', 40), { sources: SOURCES, to: '$c', amount: 2000 }] }]],
  'a frozen source': [submit({ update: { id: '$a', status: 'frozen' } }), ['transfer', { sources: SOURCES, to: '$c', amount: 2000 }]],
  'a hold of the rest': [SALE, ['hold', sweep('a', 'b')]],
  'a capture of the rest': [HOLD, ['adjust', { hold: '$0', by: 50 }], ['capture', { hold: '$0' }]],
  'a sweep after a release': [HOLD, ['release', { hold: '$0' }], ['transfer', sweep('a', 'b')]],
  'a refund of the rest': [SPLIT, ['reverse', { of: '$0', amount: 77 }], ['reverse', { of: '$0' }]],
  'a rounded refund': [SPLIT, ['reverse', { of: '$0', amount: 7 }], ['reverse', { of: '$0', amount: 20 }]],
  'a share of what listed amounts have left': [
    SPLIT,
    ['reverse', { of: '$0', amounts: [0, 0, 90, 0] }],
    ['reverse', { of: '$0', amount: 200 }],
  ],
  'a sweep after a whole reversal': [SPLIT, SALE, submit({ reverse: { of: '$0' } }, { transfer: sweep('a', 'b') })],
  'a sweep after a reinstatement': [
    SPLIT,
    ['reverse', { of: '$0', amount: 77 }],
    SALE,
    submit({ reverse: { of: '$1', reinstate: true } }, { transfer: sweep('a', 'b') }),
  ],
  'every operation before a sweep': [
    HOLD,
    SALE,
    submit(
      { open: { id: '$new', asset: 'EUR/2', max: 9000, metadata: { expires_at: 'never' } } },
      { update: { id: '$a', min: -20 } },
      { require: { account: '$a', balance: { gte: 1 } } },
      { adjust: { hold: '$0', by: -10 } },
      { capture: { hold: '$0', amount: 40, keep_rest: true } },
      { hold: { id: '$h', ...leg('a', 'c', 60) } },
      { release: { hold: '$h' } },
      { transfer: { legs: [sweep('a', 'new'), sweep('new', 'c')] } },
    ),
  ],
  'a hold of the rest among operations': [SALE, submit({ transfer: leg('a', 'c', 5) }, { hold: { id: '$h', ...sweep('a', 'b') } })],
};

describe('resubmit.py', { skip: needs('Python') }, () => {
  const scope = new Cleanups();
  let site: { directory: string; http: string; token: string; memory: Awaited<ReturnType<typeof memoryLedger>> };
  let cases = 0;
  before(async () => {
    const [directory, memory] = [await temporaryDirectory(scope), await memoryLedger({ partitions: 2 })];
    scope.after(() => memory.close());
    await mkdir(join(directory, 'tokens'));
    const tokens = join(directory, 'tokens.txt');
    const token = await createToken(tokens, { name: 'operator', role: 'admin' });
    await writeFile(join(directory, 'tokens/operator'), `${token}\n`);
    const { http } = await startGateway(scope, memory.url, { args: ['--tokens', tokens], env: { LEDGERLINE_TIMEOUT: '60s' } });
    site = { directory, memory, http, token };
  });
  after(() => scope.run());

  /** `-I -S` hides every installed package. */
  async function resubmit(records: readonly object[], script: string): Promise<string> {
    await writeFile(join(site.directory, 'records'), records.map((record) => JSON.stringify(record)).join('\n'));
    const args = ['-B', '-I', '-S', script, 'records', '--gateway', site.http, '--tokens', 'tokens'];
    return new Promise((done) =>
      execFile('python3', args, { cwd: site.directory }, (error, out, err) => done(error ? `failed: ${err}` : out)),
    );
  }

  async function post(partition: number, { key, call, request }: { key: string; call: Call[0]; request: object }) {
    const body = JSON.stringify(request, (_, value) => value ?? undefined)
      .replace(/"(from_|up_to|at_most|keep_rest|commit_before|expires_at(?=":"2))"/g, (name) =>
        name.replace(/_(\w?)/, (_, next) => next.toUpperCase()),
      )
      .replace(/(?<=[:[,])-?\d+(?=[,\]}])/g, '"$&"');
    const headers = { authorization: `Bearer ${site.token}`, 'content-type': 'application/json', 'idempotency-key': key };
    const response = await fetch(`${site.http}/v1/${ROUTES[call]}?partition=${partition}`, { method: 'POST', headers, body });
    const receipt = (await response.json()) as { offset: number } & Record<
      'legs' | 'holds',
      { amount: string; state?: string }[] | undefined
    >;
    assert.equal(response.status, 200, JSON.stringify(receipt));
    return receipt;
  }

  async function check(calls: Case, script = SCRIPT): Promise<void> {
    const [prefix, { ledger }] = [`c${cases++}:`, site.memory];
    const limits = { bank: { min: null }, a: {}, b: {}, c: {}, capped: { max: 500n } };
    for (const accounts of [1, 2].map((partition) => ledger.accounts({ partition }))) {
      await accounts.open(Object.entries(limits).map(([id, limit]) => ({ id: prefix + id, asset: 'EUR/2', ...limit })));
      await accounts.transfer({ key: `${prefix}funds`, from: `${prefix}bank`, to: `${prefix}a`, amount: 1000n });
    }
    const records = [];
    for (const [at, [call, template]] of calls.entries()) {
      const attempt = { key: prefix + at, call, request: JSON.parse(JSON.stringify(template).replaceAll('$', prefix)) };
      const { offset, legs = [], holds = [] } = await post(1, attempt);
      const hasHold = call === 'hold' || attempt.request.operations?.at(-1).hold !== undefined;
      const amounts = [...legs, ...(hasHold ? holds : [])].map(({ amount }) => Number(amount));
      records.push({ ...attempt, partition: 2, result: 'committed', caller: 'operator', offset, amounts });
    }
    const key = prefix + (calls.length - 1);
    const refusal = await resubmit(records.toSpliced(-2, 1), script);
    assert.equal(await ledger.accounts({ partition: 2 }).transaction(key), undefined, `it has committed other amounts: ${refusal}`);
    assert.match(refusal, new RegExp(`^failed: ${key} would move`));
    assert.match(await resubmit(records, script), new RegExp(`${key}: resubmitted at offset \\d+\n$`));
    const ids = Object.keys(limits).map((id) => prefix + id);
    const books = async (partition: number) => (await ledger.accounts({ partition }).get(ids)).map((one) => [one?.balance, one?.available]);
    assert.deepEqual(await books(2), await books(1));
    // The service's own retry has the same content.
    for (const record of records) await post(2, record);
  }

  for (const [name, calls] of Object.entries(CASES)) test(`${name} is sent only when it moves the recorded amounts`, () => check(calls));

  test('a planted bug that sends before it checks is detected', async () => {
    const [file, planted] = [SCRIPT, join(site.directory, 'planted.py')];
    await writeFile(
      planted,
      withChange(await readFile(file, 'utf8'), { file, find: '    check_amounts(operator, record)\n', replace: '    pass\n' }),
    );
    await assert.rejects(check([SALE, ['transfer', sweep('a', 'b')]], planted), /it has committed other amounts/);
  });

  test('it voids, updates, can be repeated, and stops at a record that it cannot check', async () => {
    const accounts = site.memory.ledger.accounts();
    await accounts.open(['x', 'y'].map((id) => ({ id, asset: 'EUR/2', min: -9n })));
    const committed = { partition: 1, result: 'committed', caller: 'operator', offset: 1, amounts: [] };
    const records = [
      { partition: 1, key: 'no /?&é', result: 'declined' },
      { ...committed, key: 'limit', call: 'update', request: { id: 'x', max: 5 } },
    ];
    assert.match(await resubmit(records, SCRIPT), /^limit: resubmitted/);
    assert.equal(await resubmit(records, SCRIPT), '');
    assert.deepEqual([(await accounts.get('x'))?.max, (await accounts.transaction('no /?&é'))?.status], [5n, 'void']);
    const hold = { id: 'h', from_: 'x', to: 'y', amount: 50, up_to: true };
    for (const [fields, message] of [
      [{ call: 'submit', request: { type: 't', operations: [{ hold }] } }, /would reserve \[9\], and it was not sent/],
      [{ call: 'capture', request: { hold: 'absent' } }, /holds has no absent/],
      [{ call: 'transfer', request: { from_: 'x', amount: 1 } }, /incomplete/],
      [{ call: 'transfer', request: { from_: 'x', to: 'y', amount: 1.5 } }, /line 1: amount must be an integer/],
      [{ call: 'update', request: { id: 'x' }, key: 'refused ' }, /line 1: key must be/],
    ] as const)
      assert.match(await resubmit([{ ...committed, key: 'refused', ...fields }], SCRIPT), message);
    assert.equal(await accounts.transaction('refused'), undefined);
  });
});
