// Every later version must open the data directories and the backups in test/fixtures/cluster-format-N. Version 0.2.0
// wrote those of format 2: three accounts, a deposit, a reversed transfer, a decline, an open and a captured hold, a
// snapshot, and one more transfer. Those of format 3 have the history of format-3-history.ts, as does
// release-f47f8a6, which version 0.3.0 wrote together with an archive and the messages of its client. Those of
// formats 4 to 6 have that of format-N-history.ts. Later releases have every history from 3 up to their format.

import assert from 'node:assert/strict';
import { cp, readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Ledgerline } from '@ledgerline/client';
import * as protocol from '#protocol';
import * as submitCodec from '../../../rpc/protocol/submit-codec.ts';
import * as tailCodec from '../../../rpc/protocol/tail-codec.ts';
import { copying, type FixtureNode, restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { checkFormat3History } from '../../support/format-3-history.ts';
import { checkFormat4History, FORMAT_4_GRANTS } from '../../support/format-4-history.ts';
import { checkFormat5History, checkRefundsInParts, FORMAT_5_GRANT } from '../../support/format-5-history.ts';
import { checkFormat6History } from '../../support/format-6-history.ts';
import { temporaryDirectory } from '../../support/processes.ts';
import { decodeSubmitRequest } from '../../support/submit-request.ts';

interface Fixture {
  readonly path: string;
  /** The format of a node that has started on it. Default: 5. */
  readonly format?: number;
  readonly check: (ledger: Ledgerline, url: string) => Promise<void>;
}

const FORMATS: readonly Fixture[] = [
  { path: 'test/fixtures/cluster-format-2', check: checkFormat2History },
  { path: 'test/fixtures/cluster-format-3', check: (ledger) => checkFormat3History(ledger) },
  { path: 'test/fixtures/cluster-format-4', check: checkFormat4History },
  { path: 'test/fixtures/cluster-format-5', check: checkFormat5History },
  { path: 'test/fixtures/cluster-format-6', format: 6, check: checkFormat6History },
];
const RELEASES: Readonly<Record<string, Fixture>> = {
  '0.3.0': { path: 'test/fixtures/release-f47f8a6', check: (ledger) => checkFormat3History(ledger) },
  '0.4.0': { path: 'test/fixtures/release-2f08052', check: checkBothHistories },
  '0.5.0': { path: 'test/fixtures/release-e106efe', check: checkBothHistories },
  '0.6.0': { path: 'test/fixtures/release-6f3c8a0', check: checkAllHistories },
  '0.7.0': { path: 'test/fixtures/release-6b5cdc4', check: checkAllHistories },
  '0.8.0': { path: 'test/fixtures/release-f702801', check: checkAllHistories },
};

async function checkNode({ format = 5, check }: Fixture, { cluster, ledger }: FixtureNode): Promise<void> {
  assert.equal(await ledger.clusterFormat(), format);
  await check(ledger, cluster.url);
}

async function checkBothHistories(ledger: Ledgerline, url: string): Promise<void> {
  await checkFormat3History(ledger, FORMAT_4_GRANTS);
  await checkFormat4History(ledger, url);
}

async function checkAllHistories(ledger: Ledgerline, url: string): Promise<void> {
  await checkFormat3History(ledger, [...FORMAT_4_GRANTS, FORMAT_5_GRANT]);
  await checkFormat4History(ledger, url);
  await checkFormat5History(ledger, url);
}

async function checkFormat2History(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  const [bank, alice, shop] = await accounts.get(['bank', 'alice', 'shop']);
  assert.deepEqual([bank?.balance, alice?.balance, alice?.available, shop?.balance], [-1000n, 963n, 763n, 37n]);
  assert.deepEqual(alice?.metadata, { name: 'Alice' });
  const amounts: bigint[] = [];
  for await (const { amount } of accounts.statement('alice')) amounts.push(amount);
  assert.deepEqual(amounts, [1000n, -100n, 100n, -30n, -7n]);
  const declined = accounts.transfer({ key: 'too-much', from: 'alice', to: 'shop', amount: 5000n });
  await assert.rejects(declined, { reason: 'INSUFFICIENT_FUNDS', duplicate: true, offset: 5 });
  await assert.rejects(accounts.reverse({ key: 'second-refund', of: 'order' }), { reason: 'ALREADY_REVERSED' });
  await assert.rejects(accounts.release({ key: 'late-release', hold: 'ended-hold' }), { reason: 'HOLD_CAPTURED' });
  assert.deepEqual((await accounts.capture({ key: 'last', hold: 'open-hold' })).balances, { alice: 763n, shop: 237n });
}

for (const fixture of [...FORMATS, ...Object.values(RELEASES)]) {
  const { path } = fixture;
  test(`a node starts on the data directory of ${path}`, async (context) =>
    checkNode(fixture, await startFixtureNode(context, copying(path))));

  test(`the backup of ${path} is verified and restored`, async (context) =>
    checkNode(fixture, await startFixtureNode(context, restoring(`${path}/backup`))));
}

test('the archive of version 0.2.0 is verified and restored', async (context) => {
  const archive = await temporaryDirectory(context);
  await cp('test/fixtures/release-568f56a/archive', archive, { recursive: true });
  await checkFormat2History((await startFixtureNode(context, restoring(pathToFileURL(archive).href))).ledger);
});

// The tools of these releases copied the cluster of 0.8.0, and labelled the copy with their own newest format.
for (const copy of ['3da0ee5/backup', '568f56a/backup', 'f47f8a6/backup', 'e106efe/backup', 'e106efe/archive']) {
  test(`a node that is restored from the mislabelled copy ${copy} adopts format 5`, async (context) => {
    const directory = await temporaryDirectory(context);
    await cp(`test/fixtures/release-${copy.replace('/', '/later-format/')}`, directory, { recursive: true });
    const { cluster, ledger } = await startFixtureNode(
      context,
      restoring(copy.endsWith('archive') ? pathToFileURL(directory).href : directory),
    );
    assert.equal(await ledger.clusterFormat(), 5);
    await checkAllHistories(ledger, cluster.url);
  });
}

/** A payment and, if the fixture has one, a reversal, which the version of the fixture logged. */
const PAYMENTS = [
  { path: 'test/fixtures/cluster-format-2', of: 'order', amounts: [100n], reversal: 'refund' },
  { path: 'test/fixtures/cluster-format-3', of: 'card:part', amounts: [10n] },
  { path: 'test/fixtures/release-f47f8a6', of: 'row:anonymous:1', amounts: [5n, 1n] },
  { path: 'test/fixtures/release-2f08052', of: 'card:clearing', amounts: [60n] },
  { path: 'test/fixtures/release-e106efe', of: 'row:till:1', amounts: [5n, 1n] },
];

for (const { path, of, amounts, reversal } of PAYMENTS) {
  test(`a payment of ${path} is refunded in parts and reinstated`, async (context) => {
    const { ledger } = await startFixtureNode(context, copying(path));
    const accounts = ledger.accounts();
    if (reversal !== undefined) await accounts.reverse({ key: 'undone', of: reversal, reinstate: true });
    await checkRefundsInParts(accounts, of, amounts);
  });
}

for (const [version, fixture] of Object.entries(RELEASES)) {
  test(`the archive of version ${version} is verified and restored`, async (context) => {
    const archive = await temporaryDirectory(context);
    await cp(`${fixture.path}/archive`, archive, { recursive: true });
    await checkNode(fixture, await startFixtureNode(context, restoring(pathToFileURL(archive).href)));
  });

  test(`the messages that version ${version} exchanged are decoded without loss`, async () => {
    const codecs = { ...protocol, ...submitCodec, ...tailCodec, decodeSubmitRequest };
    const lines = (await readFile(`${fixture.path}/messages.txt`, 'utf8')).trimEnd().split('\n');
    const numbersOf = ({ firstId, firstOffset, count }: Record<string, unknown>) => [firstId, firstOffset, count].map(Number);
    assert.ok(lines.length > 50);
    for (const line of lines) {
      const [method, direction, base64 = ''] = line.split(' ');
      const name = `${method}${direction === 'request' ? 'Request' : method === 'Tail' ? 'Message' : 'Response'}`;
      const bytes = Buffer.from(base64, 'base64');
      const [decode, encode] = [Reflect.get(codecs, `decode${name}`), Reflect.get(codecs, `encode${name}`)];
      const type = Reflect.get(protocol.v1, name);
      const message = type.decode(bytes);
      const decoded = decode(bytes);
      // `encodeSubmitResponse` does not write compact results.
      if (!message.runs?.length) assert.deepEqual(type.decode(Buffer.from(encode(decoded))), message, line);
      else assert.deepEqual(decoded.runs.map(numbersOf), message.runs.map(numbersOf), line);
    }
  });
}

for (const kind of ['backup', 'archive']) {
  test(`a restore of the ${kind} of 0.8.0 to a point between two refunds has only the first`, async (context) => {
    const [fixture, directory] = ['test/fixtures/release-f702801', await temporaryDirectory(context)];
    const original = (await startFixtureNode(context, copying(fixture))).ledger.accounts();
    const to = (await original.transaction('refund:both'))?.offset;
    await cp(`${fixture}/${kind}`, directory, { recursive: true });
    const source = kind === 'archive' ? pathToFileURL(directory).href : directory;
    const accounts = (await startFixtureNode(context, restoring(source, '--to', String(to)))).ledger.accounts();
    assert.deepEqual((await accounts.transaction('sale:both'))?.reversible, [667n, 21n]);
    await accounts.reverse({ key: 'refund:listed', of: 'sale:both', amounts: [25n, 0n] });
    assert.deepEqual((await accounts.transaction('sale:both'))?.reversible, [642n, 21n]);
  });
}
