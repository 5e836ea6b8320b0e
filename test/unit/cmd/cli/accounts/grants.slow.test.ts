// `ledgerline grants` against an in-memory node.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blockIn } from '../../../../support/page.ts';
import { openBank } from './bank.ts';

const SET = 'grants set cards --key-prefix card: --debit wallets:* --debit alice --credit shop';
const CARDS = { name: 'cards', keyPrefix: 'card:', debit: ['wallets:*', 'alice'], credit: ['shop'], read: [], manage: [], force: [] };

test('the example of docs/commands.md runs', async (context) => {
  const { out } = await openBank(context);
  const example = blockIn('docs/commands.md#grants', 'sh').trimEnd();
  for (const line of example.split('\n')) await out(line.replace('ledgerline ', '').replaceAll("'", ''));
});

test('set and revoke print the grant that they replace, and list prints those of one partition', async (context) => {
  const { run, out, json } = await openBank(context);
  const flags = "--key-prefix card: --debit 'wallets:*' --debit alice --credit shop";
  const first = await run(`${SET} --partition 1`);
  assert.deepEqual([first.out.split('\n').slice(1), first.err], [[`granted cards: ${flags}`, ''], '']);
  assert.deepEqual([await json('grants list'), await json('grants list --partition 2')], [[CARDS], []]);
  assert.match(
    await out('grants list'),
    /^NAME +KEY PREFIX +DEBIT +CREDIT +READ +MANAGE +FORCE\ncards +card: +wallets:\* alice +shop +- +- +-\n$/,
  );
  assert.ok((await out('grants set cards --key-prefix card: --read *')).endsWith(`--read '*'\nreplaced cards: ${flags}\n`));
  assert.deepEqual((await json(SET)).previous, { ...CARDS, debit: [], credit: [], read: ['*'] });
  assert.ok((await out('grants revoke cards')).endsWith(`\nrevoked cards: ${flags}\n`));
  assert.deepEqual(await json('grants list'), []);
});

test('an overlapping key prefix, an inner asterisk and an unknown name are warnings', async (context) => {
  const { run, out } = await openBank(context);
  await out(SET);
  for (const prefix of ['card:v2:', 'card:', 'card'])
    assert.match(
      (await run(`grants set other --partition 1 --key-prefix ${prefix}`)).err,
      /^warning: the key prefix '\S+' overlaps 'card:' of 'cards'.*\n$/,
    );
  await out('grants revoke other');
  assert.equal((await run('grants set second --partition 1 --key-prefix cards:')).err, '');
  const misspelled = await run('grants revoke card');
  assert.equal(misspelled.code, 1);
  assert.match(misspelled.err, /NOT_FOUND: 'card' has no grant/);
  const { code, err } = await run('grants revoke card --partition 2');
  assert.equal(code, 0);
  assert.match(err, /partition 2 has no grant 'card', so nothing was revoked: see `ledgerline grants list --partition 2`/);
});

test('a key prefix that excludes earlier keys of the caller is a warning', async (context) => {
  const { run, out } = await openBank(context);
  await out(SET);
  for (const prefix of ['card:', 'card']) assert.equal((await run(`grants set cards --partition 1 --key-prefix ${prefix}`)).err, '');
  for (const prefix of ['card:v2:', 'pay:'])
    assert.match(
      (await run(`grants set cards --partition 1 --key-prefix ${prefix}`)).err,
      /^warning: 'cards' loses its keys and holds .* pays twice.*\n$/,
    );
});

test('the hint for a reused key names a command that a scoped caller may run', async (context) => {
  const { run, out } = await openBank(context);
  await out('transfer --from bank --to shop --units 1 --key card:1');
  const { err } = await run('transfer --from bank --to shop --units 2 --key card:1');
  assert.match(err, /as a scoped caller `ledgerline accounts transaction KEY --partition 1/);
});

test('a retry is a duplicate, and a revocation fails if the grant was set again since', async (context) => {
  const { run, out, json } = await openBank(context);
  await out(SET);
  await out('grants revoke cards --key leak');
  const retry = await run('grants revoke cards --key leak --partition 1 -o json');
  assert.deepEqual([JSON.parse(retry.out).duplicate, retry.err], [true, '']);
  await out(SET);
  const stale = await run('grants revoke cards --key leak');
  assert.doesNotMatch(stale.out, /revoked/);
  assert.equal(stale.code, 5);
  assert.match(stale.err, /this command changed nothing.*use a new key/s);
  assert.deepEqual(await json('grants list'), [CARDS]);
});

test('check names the matching pattern, or prints a command that adds what is missing', async (context) => {
  const { run, out, json } = await openBank(context);
  await out(`${SET} --partition 2`);
  assert.equal(
    await out('grants check cards --partition 2 --debit wallets:7 --debit alice --key card:1'),
    "allowed: debit wallets:7: it matches 'wallets:*'\nallowed: debit alice: it matches 'alice'\n" +
      "allowed: key card:1: it begins with the key prefix 'card:'\n",
  );
  const check = 'grants check cards --partition 2 --debit alice2 --credit shop --read=-a';
  const denied = await run(check);
  const [debit, , read, fix = ''] = denied.out.split('\n');
  assert.deepEqual(
    [denied.code, debit, read],
    [1, "denied: debit alice2: it matches none of 'wallets:*', 'alice'", 'denied: read -a: the grant has no read patterns'],
  );
  await out(fix.replace('to add what is missing: ledgerline ', '').replaceAll("'", ''));
  assert.equal((await json(check)).allowed, true);
  assert.deepEqual(await json('grants list --partition 2'), [{ ...CARDS, debit: [...CARDS.debit, 'alice2'], read: ['-a'] }]);

  const key = await run('grants check cards --partition 2 --key card -o json');
  const checks = [{ right: 'key', id: 'card', matched: null }];
  assert.deepEqual([key.code, JSON.parse(key.out)], [1, { name: 'cards', partition: 2, allowed: false, checks, command: null }]);
  assert.match(
    (await run('grants check cards --partition 1 --force a')).out,
    /partition 1 has no grant 'cards'\n.* --key-prefix PREFIX --force a\n$/,
  );
});

test('tags, key prefixes to read and a limit on holds are set, listed, checked and kept', async (context) => {
  const { run, out, json } = await openBank(context);
  assert.match(await out(`${SET} --read-tag order --holds-max 0`), /^granted cards: .* --credit shop --read-tag order --holds-max 0$/m);
  const support = await run('grants set support --partition 1 --read-key card:');
  assert.deepEqual([support.out.split('\n')[1], support.err], ['granted support: --read-key card:', '']);
  assert.match(await out('grants list'), /FORCE +READ TAGS +READ KEYS +HOLDS MAX\ncards .* order +- +0\nsupport( +-){7} +card: +-\n$/);
  const lines = async (line: string) => (await run(`grants check ${line}`)).out.trimEnd().split('\n');
  assert.deepEqual(await lines('support --read-tag order --read-key card:1 --read-key pay:'), [
    'denied: read-tag order: the grant has no readTags',
    "allowed: read-key card:1: it matches 'card:'",
    "denied: read-key pay:: it matches none of 'card:'",
    'to add what is missing: ledgerline grants set support --read-tag order --read-key card: --read-key pay:',
  ]);
  assert.deepEqual(await lines('support --key card:1'), [
    'denied: key card:1: the grant has no key prefix',
    'to add what is missing: ledgerline grants set support --key-prefix PREFIX --read-key card:',
  ]);
  assert.equal((await json('grants check cards --read-tag order --read-key card:1')).allowed, true);
  await out((await lines('cards --read a')).at(-1)?.replace('to add what is missing: ledgerline ', '').replaceAll("'", '') ?? '');
  assert.deepEqual((await json('grants list'))[0], { ...CARDS, read: ['a'], readTags: ['order'], holdsMax: 0 });
  assert.match(
    (await run('grants set cards --partition 1 --read-key pay:')).err,
    /^warning: 'cards' loses its keys and holds that begin with 'card:': .*\n$/,
  );
  for (const flags of ['--key-prefix x:*', '--read-tag *', '--read-key pay:*', '--read a:*:b']) {
    const { code, err } = await run(`grants set cards --partition 1 ${flags}`);
    assert.match(err, /INVALID: .*is not a wildcard.*\n.*correct the grant/);
    assert.equal(code, 7);
  }
});

test('an incomplete command or an oversized grant is a usage error, and writes nothing', async (context) => {
  const { run, offset } = await openBank(context);
  const before = await offset();
  const many = Array.from({ length: 257 }, (_, at) => `--read a${at}`).join(' ');
  for (const line of ['grants check cards', 'grants set cards', 'grants revoke', `${SET} --force`, `${SET} --read a b`, `${SET} ${many}`])
    assert.equal((await run(line)).code, 2, line);
  for (const line of ['grants set cards --debit a', `${SET} --holds-max many`, `${SET} --read-tag a=b`])
    assert.equal((await run(line)).code, 2, line);
  assert.equal(await offset(), before);
});

test('the error for one grant too many advises revoking another', async (context) => {
  const { run, accounts } = await openBank(context);
  await Promise.all(Array.from({ length: 1_000 }, (_, at) => accounts.grant({ key: `grant-${at}`, name: `${at}`, keyPrefix: `${at}:` })));
  assert.match((await run(SET)).err, /TOO_LARGE: .* at most 1000 grants.*\n.*next step: find unused grants/);
  assert.deepEqual([(await run('grants revoke 7')).code, (await run(SET)).code], [0, 0]);
});

test('key prefixes to refund are set, listed, checked and kept', async (context) => {
  const { run, out, json, assertRefused } = await openBank(context);
  const flags = '--key-prefix r: --reverse-keys pay: --reverse-keys a,b';
  assert.ok((await out(`grants set desk ${flags}`)).endsWith(`granted desk: ${flags}\n`));
  assert.deepEqual((await json('grants list'))[0].reverseKeys, ['pay:', 'a,b']);
  assert.match(await out('grants list'), /FORCE +REVERSE KEYS\ndesk .* pay: a,b\n$/);
  const checked = await run('grants check desk --reverse-keys pay:1 --reverse-keys r:1');
  assert.deepEqual(
    [checked.code, ...checked.out.trimEnd().split('\n')],
    [
      1,
      "allowed: reverse-keys pay:1: it matches 'pay:'",
      "denied: reverse-keys r:1: it matches none of 'pay:', 'a,b'",
      `to add what is missing: ledgerline grants set desk ${flags} --reverse-keys r:1`,
    ],
  );
  const replaced = await run('grants set desk --partition 1 --key-prefix r: --reverse-keys pay:');
  assert.ok(replaced.out.endsWith(`replaced desk: ${flags}\n`));
  await out('grants set viewer --read a');
  assert.match(
    (await run('grants check viewer --reverse-keys p')).out,
    /has no reverseKeys\n.* --key-prefix PREFIX --read a --reverse-keys p\n/,
  );
  await assertRefused('grants set desk', [
    ['--reverse-keys pay:', /need --key-prefix/],
    ['--key-prefix r: --reverse-keys ', /is empty/],
  ]);
});
