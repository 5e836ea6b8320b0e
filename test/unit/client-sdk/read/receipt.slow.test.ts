// Inclusion proofs: a transaction of a real node verifies against the node's digests, and any modification fails.
// Receipts of every released format remain valid.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { Ledgerline, LedgerlineError, type SubmitReceipt, verifyReceipt } from '@ledgerline/client';
import { readReceipt } from '@ledgerline/client/internal';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { z } from 'zod';
import { Random } from '../../../../cmd/shared/random.ts';
import { commandInProcess, temporaryDirectory } from '../../../support/processes.ts';
import { eachWithCluster, failureOf, type SdkWorld } from '../../../support/sdk-world.ts';

const FIXTURE = readFileSync(join(process.cwd(), 'test/fixtures/receipt-format-1/receipt.txt'), 'utf8');
/** The node's digest when the fixture was created. */
const HELD = '15a9a4db1a06d59fff2267aacd54b3d14e67244e147e3375c10efe7c19112194';
const FORGERIES = 500;

function pay(ledger: MemoryLedger['ledger'], invoice: string): Promise<SubmitReceipt> {
  return ledger.submit({ type: 'pay.v1', key: invoice, deltas: [{ put: 'alice', value: invoice }, { record: 'paid' }] });
}

/** Whether a receipt verifies against `digest`. Any error other than a rejection fails the test. */
function isProven(receipt: string, digest: string): boolean {
  try {
    verifyReceipt(receipt, digest);
    return true;
  } catch (error) {
    assert.ok(LedgerlineError.is(error) && ['INVALID', 'OTHER_HISTORY', 'VERSION_SKEW'].includes(error.code), String(error));
    return false;
  }
}

test('a proven transaction has its payload, with and without schemas, and a receipt reports what it discloses', async () => {
  await using testing = await memoryLedger();
  const types = { 'pay.v1': z.object({ buyer: z.string().transform((name) => name.toUpperCase()), cents: z.bigint() }) };
  await using ledger = await Ledgerline.connect(testing.url, { types });
  const cents = 2n ** 70n;
  const paid = await Promise.all([
    ledger.submit({ type: 'pay.v1', payload: { buyer: 'alice', cents } }),
    ledger.submit({ type: 'pay.v1', payload: { buyer: 'bob', cents }, deltas: [{ put: 'bob', value: '1' }] }),
    ledger.submit({ type: 'raw', data: '{"cents":12345678901234567890}' }),
  ]);
  const places = paid.map(({ place }) => place ?? '');
  const receipts = await Promise.all(places.map((place) => ledger.receipt(place)));
  assert.deepEqual(
    receipts.map((receipt, at) => verifyReceipt(receipt, places[at] ?? '').payload),
    [{ buyer: 'alice', cents }, { buyer: 'bob', cents }, undefined],
  );
  const [, receipt = '', raw = ''] = receipts;
  assert.equal(verifyReceipt(receipt, places[1] ?? '', { types }).payload.buyer, 'BOB');
  assert.throws(() => verifyReceipt(raw, places[2] ?? '', { types }), { code: 'INVALID', message: /raw is not among/ });
  assert.deepEqual(readReceipt(receipt).discloses, { fromOffset: 1, toOffset: 3, otherTransactions: 2 });

  const file = join(await temporaryDirectory({ after }), 'receipt');
  const saved = await commandInProcess(['receipt', 'save', places[1] ?? '', file], { url: testing.url });
  assert.match(saved.out, /DISCLOSES 2 OTHER TRANSACTIONS \(offsets 1 to 3\)/);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  const verify = (...flags: string[]) => commandInProcess(['receipt', 'verify', file, '--digest', places[1] ?? '', ...flags]);
  assert.ok((await verify()).out.includes(`payload { buyer: 'bob', cents: ${cents}n }`));
  assert.deepEqual(JSON.parse((await verify('-o', 'json')).out).payload, { buyer: 'bob', cents: { $bigint: String(cents) } });
});

test('a receipt verifies against its own cursor, a later cursor, and the digest from status', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  await pay(ledger, 'invoice-0');
  const [, paid] = await Promise.all([pay(ledger, 'invoice-1'), pay(ledger, 'invoice-2'), pay(ledger, 'invoice-3')]);
  const later = await pay(ledger, 'invoice-4');
  await ledger.snapshots().take();
  const { partitions } = await ledger.status();
  const digest = partitions[0]?.nodes[0]?.digest;
  assert.ok(paid.place !== undefined && later.place !== undefined && digest !== undefined);
  const committed = await ledger.get(paid.offset);
  for (const [upTo, entries] of [[undefined, 1] as const, [later.place, 2] as const, [digest, 3] as const]) {
    const receipt = await ledger.receipt(paid.place, { upTo });
    assert.deepEqual(verifyReceipt(receipt, upTo ?? paid.place), committed);
    assert.equal(readReceipt(receipt).ends.length, entries);
    assert.equal(isProven(receipt, digest), upTo === digest);
  }

  await using other = await memoryLedger();
  const foreign = await pay(other.ledger, 'invoice-1');
  const codeOf = async (place = '', upTo?: string) => (await failureOf(ledger.receipt(place, { upTo }))).code;
  assert.equal(await codeOf(foreign.place), 'OTHER_HISTORY');
  assert.equal(await codeOf(paid.place, '0'.repeat(64)), 'OTHER_HISTORY');
  assert.equal((await failureOf(other.ledger.receipt(later.place))).code, 'OTHER_HISTORY', 'its log ends before');
  assert.equal(await codeOf(later.place, paid.place), 'INVALID', 'the digest is older');
  assert.equal(await codeOf(paid.place, digest.slice(0, 16)), 'INVALID');
  assert.equal(await codeOf('1'), 'INVALID');
});

test('a receipt is created only if it contains at most 32 MiB of the log', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const data = Buffer.alloc(1_000_000);
  const { place = '' } = await ledger.submit({ type: 't', data });
  const places = [place];
  for (let count = 1; count < 34; count++) places.push((await ledger.submit({ type: 't', data })).place ?? '');
  const { code, outcome } = await failureOf(ledger.receipt(place, { upTo: places[33] }));
  assert.deepEqual([code, outcome], ['TOO_LARGE', 'none']);
  const upTo = places[32] ?? '';
  assert.equal(verifyReceipt(await ledger.receipt(place, { upTo }), upTo).offset, 1);
});

test('a receipt of format 1 is readable, even if mail has changed its line endings', () => {
  for (const text of [FIXTURE, FIXTURE.replaceAll('\n', '\r\n')]) {
    const { offset, type, key, deltas } = verifyReceipt(text, HELD);
    const changes = deltas.map((delta) => (delta.kind === 'put' ? `${Buffer.from(delta.key)}=${Buffer.from(delta.value)}` : delta.kind));
    assert.deepEqual([offset, type, key], [3, 'pay.v1', { named: Buffer.from('invoice-2'), partition: 1 }]);
    assert.deepEqual(changes, ['alice=300', 'bob=200']);
  }
  assert.throws(() => verifyReceipt(FIXTURE.replace('receipt 1', 'receipt 2'), HELD), { code: 'VERSION_SKEW' });
});

test('any flipped bit of a receipt is refused', () => {
  const bytes = Buffer.from(FIXTURE);
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    const at = bit >> 3;
    bytes[at] = Number(bytes[at]) ^ (1 << (bit & 7));
    assert.equal(isProven(bytes.toString('latin1'), HELD), false, `bit ${bit}`);
    bytes[at] = Number(bytes[at]) ^ (1 << (bit & 7));
  }
});

/** The digest before the first entry, and the digest inputs of each entry. */
interface History {
  after: Buffer;
  links: Buffer[];
}

function historyOf(receipt: string): History {
  const values = (name: string) =>
    receipt.split('\n').flatMap((line) => (line.startsWith(`${name} `) ? [line.slice(name.length + 1)] : []));
  return { after: Buffer.from(values('after').join(''), 'hex'), links: values('entry').map((value) => Buffer.from(value, 'base64')) };
}

const sha256 = (...parts: readonly (string | Buffer)[]): Buffer =>
  parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest();

/** Forges a well-formed receipt with valid indexes, cursor and checksum. */
function forged({ after, links }: History): string {
  for (const [at, link] of links.entries()) link.writeBigUInt64LE(BigInt(3 + at));
  const place = `p1-568d810270daadb9-1-3-3-${sha256('LLENTRY1', after, links[0] ?? '').toString('hex', 0, 16)}`;
  const entries = links.map((link) => `entry ${link.toString('base64')}\n`).join('');
  const text = `ledgerline receipt 1\nplace ${place}\nafter ${after.toString('hex')}\n${entries}`;
  return `${text}checksum ${sha256(text).toString('hex')}\n`;
}

/** Counts the forged receipts that verify. `digestFor` returns the digest that the auditor checks each against. */
function believed(digestFor: (receipt: string) => string): number {
  const random = new Random(1);
  const other = historyOf(FIXTURE).links.map((link) => Buffer.from(link.toString('latin1').replaceAll('invoice', 'voucher'), 'latin1'));
  let count = 0;
  for (let forgery = 0; forgery < FORGERIES; forgery++) {
    const history = historyOf(FIXTURE);
    const { links } = history;
    const at = random.next() % links.length;
    const [link] = links.splice(at, 1);
    assert.ok(link !== undefined);
    const kind = forgery % 4;
    if (kind === 0) links.splice((at + 1) % (links.length + 1), 0, link);
    if (kind === 1) links.splice(at, 0, other[at % 2] ?? link);
    if (kind === 2) {
      const bit = 64 + (random.next() % (link.length * 8 - 64));
      link[bit >> 3] = Number(link[bit >> 3]) ^ (1 << (bit & 7));
      links.splice(at, 0, link);
    }
    if (isProven(forged(history), digestFor(forged(history)))) count++;
  }
  return count;
}

test('a forged receipt with a changed, omitted, moved or foreign entry is rejected', () => {
  assert.equal(forged(historyOf(FIXTURE)), FIXTURE, 'the forger knows the format');
  assert.equal(
    believed(() => HELD),
    0,
  );
  // Validates the test: most forgeries verify if the auditor takes the digest from the receipt itself.
  const fromFile = believed((receipt) => {
    const { after, links } = historyOf(receipt);
    return links.reduce((digest, link) => sha256('LLENTRY1', digest, link), after).toString('hex');
  });
  assert.ok(fromFile > FORGERIES / 4, `${fromFile} were believed`);
});

describe('when a node cannot serve it', () => {
  let world: SdkWorld;
  eachWithCluster((next) => {
    world = next;
  });

  test("a receipt is not created from entries that do not match the node's digests", async () => {
    const { place = '' } = await world.ledger.submit({ type: 't', data: '' });
    assert.equal((await failureOf(world.ledger.receipt(place))).code, 'PROTOCOL');
  });

  test('a receipt for a compacted transaction fails with COMPACTED', async () => {
    const { ledger, cluster } = world;
    const { place = '' } = await ledger.submit({ type: 't', data: '' });
    await ledger.submit({ type: 't', data: '' });
    for (const node of cluster.nodes.values()) node.tailStatus = { code: 'COMPACTED', offset: 2 };
    const { code, offset } = await failureOf(ledger.receipt(place));
    assert.deepEqual([code, offset], ['COMPACTED', 2]);
  });
});
