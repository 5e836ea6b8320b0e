// The transactions of a message share its bytes and its columns. Each must still be parsed as if it were alone,
// however malformed its neighbours are.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import { loggedBytesOf } from '../../../../consensus/vocabulary/batch.ts';
import { type Envelope, MessageParser } from '../../../../rpc/protocol/envelope.ts';
import { field15 } from '../../../support/packed-request.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { bodyOf, hex, MESSAGE_LIMITS, mutated, parsedOrRefused, RandomRequests } from '../../../support/transfer-messages.ts';

/** All that admission reads from an envelope. */
function fieldsOf(parsed: Envelope | string): unknown {
  if (typeof parsed === 'string') return parsed;
  const { key, content, bytes, seen, commitBefore, locks, hasDeltas, accounts } = parsed;
  return {
    bytes: [key.id, content, bytes, accounts?.keyBytes, ...locks.map(({ id }) => id)].map(hex),
    values: [seen, commitBefore, hasDeltas, loggedBytesOf(parsed), accounts?.isPlain, accounts?.transfer?.flags],
    annotations: accounts?.annotations,
    operations: accounts?.operations.map((operation) => (operation.kind === 'leg' ? operation : operation.kind)),
  };
}

/** Parses the `transaction` of each part, in a message that also has the bytes of `after`. */
function assertParsedAsAlone(parts: readonly { transaction: Uint8Array; after: Uint8Array }[]): (Envelope | string)[] {
  // The message does not begin at the start of its buffer.
  const message = Buffer.concat([Uint8Array.of(0), ...parts.flatMap(({ transaction, after }) => [transaction, after])]).subarray(1);
  const starts: number[] = [];
  let start = 0;
  for (const { transaction, after } of parts) {
    starts.push(start);
    start += transaction.length + after.length;
  }
  const ends = parts.map(({ transaction }, at) => (starts[at] as number) + transaction.length);
  const parser = new MessageParser(message, { starts, ends }, MESSAGE_LIMITS);
  // A node parses a message in several steps.
  const parsed = [...parser.parse(1), ...parser.parse(parts.length - 1)].map((one) =>
    one instanceof Error ? `${one.code}: ${one.message}` : one,
  );
  // The fields are read last, because a later transaction could overwrite the columns of an earlier one.
  for (const [at, { transaction }] of parts.entries()) {
    const alone = parsedOrRefused(() => parseEnvelope(Uint8Array.from(transaction), MESSAGE_LIMITS));
    assert.deepEqual(fieldsOf(parsed[at] ?? ''), fieldsOf(alone));
  }
  return parsed;
}

function requestsOf(random: Random): RandomRequests {
  const requests = new RandomRequests(random);
  requests.setup();
  return requests;
}

test('a malformed transaction does not affect the others of its message', () => {
  const random = new Random(64_001);
  const requests = requestsOf(random);
  const counts = { refused: 0, transfers: 0, others: 0 };
  for (let round = 0; round < runsOf(100); round++) {
    const parts = Array.from({ length: random.pick([2, 10, 140]) }, () => {
      const valid = requests.next(0.1);
      return { transaction: random.chance(0.4) ? mutated(valid, random) : valid, after: random.bytes(random.pick([0, 0, 3])) };
    });
    for (const parsed of assertParsedAsAlone(parts))
      counts[typeof parsed === 'string' ? 'refused' : parsed.accounts?.transfer === undefined ? 'others' : 'transfers']++;
  }
  for (const [name, count] of Object.entries(counts)) assert.ok(count > runsOf(300), `only ${count} ${name}`);
});

test('a transaction that is cut short is not completed by the bytes that follow it', () => {
  const requests = requestsOf(new Random(64_002));
  for (let round = 0; round < runsOf(40); round++) {
    const body = bodyOf(requests.next(0)).subarray(0, 300);
    assertParsedAsAlone(Array.from(body, (_, cut) => ({ transaction: field15(body.subarray(0, cut)), after: body.subarray(cut) })));
  }
});
