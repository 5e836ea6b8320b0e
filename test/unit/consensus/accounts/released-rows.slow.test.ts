// This build and release 0.3.0 play the same random histories of whole messages, each with its own parser, ledger and
// batch encoder. They must write the same log and the same records for retries.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import type { Ledger } from '../../../../consensus/ledger/ledger.ts';
import type { batchRows, encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import type { Envelope } from '../../../../rpc/protocol/envelope.ts';
import type { parseEnvelope } from '../../../support/parse-envelope.ts';
import { needs } from '../../../support/prerequisites.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { releasedLedger } from '../../../support/released.ts';
import {
  COLUMNS,
  decisionText,
  hex,
  type Implementation,
  MESSAGE_LIMITS,
  MessageLeader,
  mutated,
  parsedOrRefused,
  RandomRequests,
  randomHistory,
} from '../../../support/transfer-messages.ts';

const HISTORIES = runsOf(15);
const MESSAGES = 10;
/** A mutation can produce a field of a later cluster format, which the release does not parse. */
const LATER_FORMAT_REFUSAL =
  /the grant has the unknown field (8|9|10|11)\b|the leg has the unknown field [67]\b|the reverse has the unknown field [345]\b|`key_prefix` has 0 bytes/;

interface ReleasedModules {
  readonly Ledger: typeof Ledger;
  readonly parseEnvelope: typeof parseEnvelope;
  readonly encodeBatch: typeof encodeBatch;
  readonly batchRows: typeof batchRows;
}

async function release(): Promise<Implementation> {
  const released = (await releasedLedger('f47f8a6')) as ReleasedModules;
  class ReleasedLedger extends released.Ledger {
    /** The release reads the loaded mutations from `postings`, here and in the `admit` that follows. */
    override listRequiredLookups(...[request, lookup, wanted, options]: Parameters<Ledger['listRequiredLookups']>): void {
      super.listRequiredLookups(request, Object.assign(lookup, { postings: lookup.mutations }), wanted, options);
    }
  }
  return {
    createLedger: (options) => new ReleasedLedger(options),
    parsersOf: (transactions) => transactions.map((bytes) => () => released.parseEnvelope(bytes, MESSAGE_LIMITS)),
    encodeBatch: released.encodeBatch,
    // The release applies rows instead of a payload.
    apply: (ledger, batch) => void ledger.apply(Object.assign({ rows: released.batchRows(batch.payload, batch.count) }, batch)),
    screensKeys: false,
  };
}

function keyRecordsOf({ ledger }: MessageLeader): string {
  return hex(ledger.namedKeysToIndex(Number.POSITIVE_INFINITY).rows);
}

test('whole messages get the decisions, log bytes and key records of 0.3.0', { skip: needs('the release history') }, async () => {
  const released = await release();
  let committed = 0;
  for (let seed = 1001; seed <= 1000 + HISTORIES; seed++) {
    const random = new Random(seed);
    const [current, earlier] = [new MessageLeader(COLUMNS, random.next()), new MessageLeader(released, random.next())];
    for (const event of randomHistory(random, MESSAGES)) {
      const [played, expected] = [current.play(event), earlier.play(event)];
      // The release has another name for this field, which is neither stored nor sent.
      const decisions = expected.decisions.map((decision) => decisionText(decision).replace('"postingsRead":', '"mutationsRead":'));
      assert.deepEqual([seed, ...played.decisions.map(decisionText)], [seed, ...decisions]);
      assert.equal(hex(played.batch?.payload), hex(expected.batch?.payload), `a batch with seed ${seed}`);
      if (played.batch !== undefined) assert.equal(keyRecordsOf(current), keyRecordsOf(earlier), `the key records with seed ${seed}`);
    }
    committed += current.ledger.appliedOffset;
  }
  assert.ok(committed > 400 * HISTORIES, `only ${committed} transactions committed`);
});

test('mutated requests get the refusals and the retry identities of 0.3.0', { skip: needs('the release history') }, async () => {
  const released = await release();
  const random = new Random(64_003);
  const requests = new RandomRequests(random);
  requests.setup();
  const identityOf = (parse: () => Envelope): string => {
    const parsed = parsedOrRefused(parse);
    return typeof parsed === 'string' ? parsed : [parsed.key.id, parsed.content, parsed.bytes].map(hex).join(' ');
  };
  for (let round = 0; round < runsOf(200); round++) {
    const transactions = Array.from({ length: 50 }, () => mutated(requests.next(0.1), random));
    const expected = released.parsersOf(transactions).map(identityOf);
    const isComparable = (_: string, at: number): boolean => !LATER_FORMAT_REFUSAL.test(expected[at] ?? '');
    assert.deepEqual(COLUMNS.parsersOf(transactions).map(identityOf).filter(isComparable), expected.filter(isComparable));
  }
});
