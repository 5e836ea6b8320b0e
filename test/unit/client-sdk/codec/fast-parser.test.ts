// The fast parser of legs, value dates and tags agrees with the general parser, on valid and on mutated requests.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ledgerline } from '#client-sdk/gen/client.js';
import { canonicalSubmission, TIME_MAX, TIME_MIN } from '#protocol';
import { Random } from '../../../../cmd/shared/random.ts';
import { loggedBytesOf } from '../../../../consensus/vocabulary/batch.ts';
import { type Envelope, EnvelopeError } from '../../../../rpc/protocol/envelope.ts';
import { isSubarray } from '../../../support/packed-request.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { runsOf } from '../../../support/property-runs.ts';

const { SubmitRequest } = ledgerline.client.v1;
const LIMITS = { transactionBytesMax: 4096, locksMax: 8 };
const IDS = ['a', 'b', 'c', 'shop:1', 'shop:2', 'é', 'x'.repeat(256)];
const AMOUNTS = ['0', '1', '10', '999999999999999'];
const TAG_NAMES = ['a', 'a9', 'a<', 'b', 'c', 'd', 'e', 'n'.repeat(32), 'é'];

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** Most values are within their limits, and some are just beyond them. */
function randomRequest(random: Random): Buffer {
  const pick = <T>(usual: readonly T[], rare: readonly T[]): T => random.pick(random.chance(0.02) ? rare : usual);
  const maybe = <T>(value: T): T | null => (random.chance(0.3) ? value : null);
  const leg = () => {
    const [from = '', to = ''] = random.shuffle(IDS);
    const amount = pick(AMOUNTS, ['', '01', '-1', '9007199254740993']);
    return { leg: { from, to: pick([to], [from, '', 'x'.repeat(257)]), amount, upTo: maybe(true) } };
  };
  const density = random.pick([0, 0, 0.2, 0.2, 0.9]);
  const transaction = {
    type: random.pick(['ledgerline.account.transfer', 'order.v1']),
    header: maybe(1),
    namedKey: Buffer.from('key'),
    data: maybe(Buffer.from('data')),
    commitBefore: maybe(300),
    accountOperations: Array.from({ length: random.pick([1, 1, 3]) }, leg),
    effectiveAt: maybe(pick([0, -1, TIME_MIN, TIME_MAX], [TIME_MIN - 1, TIME_MAX + 1])),
    tags: TAG_NAMES.filter(() => random.chance(density)).map((name) => ({
      name: pick([name], ['', 'a', `${name}:`, `${name}=`, `${name}n`]),
      value: pick(['1', '€', 'v'.repeat(128)], ['', 'v'.repeat(129)]),
    })),
  };
  return Buffer.from(SubmitRequest.encode({ transactions: [transaction as object] }).finish());
}

/** Leaves the first byte, and prefers the end, where the annotations are. */
function mutate(bytes: Buffer, random: Random): void {
  const at = random.integer(random.chance(0.5) ? Math.max(1, bytes.length - 24) : 1, bytes.length - 1);
  const byte = bytes[at] as number;
  bytes[at] = random.pick([random.integer(0, 255), 0, byte + 1, byte - 1, byte ^ 0x80]);
}

function parsed(bytes: Uint8Array): Envelope | undefined {
  try {
    return parseEnvelope(bytes, LIMITS);
  } catch (error) {
    assert.ok(error instanceof EnvelopeError, `${hex(bytes)}: ${error}`);
    return undefined;
  }
}

/** What determines whether a retry matches. */
function identityOf(envelope: Envelope | undefined): unknown {
  return envelope && [hex(envelope.key.id), hex(envelope.content), envelope.accounts?.isPlain];
}

test('the fast parser accepts only what the general parser accepts, and returns the same values', () => {
  const random = new Random(43_001);
  const counts = { refused: 0, plain: 0, tagged: 0, dated: 0 };
  for (let round = 0; round < runsOf(6000); round++) {
    const bytes = randomRequest(random);
    for (let changes = random.integer(0, 2); changes > 0; changes--) mutate(bytes, random);
    const envelope = parsed(bytes);
    // An overlong encoding of the first tag selects the general parser.
    const overlong = Buffer.concat([Buffer.of(0xfa, 0), bytes.subarray(1)]);
    assert.deepEqual(identityOf(envelope), identityOf(parsed(overlong)), hex(bytes));
    if (envelope === undefined) counts.refused++;
    if (envelope?.accounts === undefined) continue;
    const { operations, annotations, transfer, isPlain, keyBytes } = envelope.accounts;
    assert.equal(parsed(overlong)?.accounts?.transfer?.flags, transfer?.flags);
    // Only the fast parser leaves the request in place.
    assert.ok(!isSubarray(parsed(overlong)?.accounts?.keyBytes, overlong));
    if (!isSubarray(keyBytes, bytes)) continue;
    const general = canonicalSubmission(bytes, LIMITS);
    assert.deepEqual(
      [
        operations.map((leg) => ({ force: false, sources: undefined, atLeast: undefined, ...leg })),
        annotations,
        envelope.commitBefore,
        hex(envelope.bytes),
        loggedBytesOf(envelope),
      ],
      [general.operations, general.annotations, general.commitBefore, hex(general.bytes), general.bytes.length],
      hex(bytes),
    );
    if (isPlain) counts.plain++;
    if (annotations?.tags) counts.tagged++;
    if (annotations?.effectiveAt !== undefined) counts.dated++;
  }
  for (const [name, count] of Object.entries(counts)) assert.ok(count > runsOf(50), `only ${count} requests were ${name}`);
});
