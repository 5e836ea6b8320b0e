// This build plays the histories of whole messages that release 0.3.0 played with its own parser, ledger and batch
// encoder. It must write the same log and the same records for retries. The fixture has digests of what 0.3.0 wrote.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { readFixtureJson } from '../../../support/stored-requests.ts';
import { COLUMNS, decisionText, type HistoryEvent, hex, MessageLeader, parsedOrRefused } from '../../../support/transfer-messages.ts';

interface Rows {
  readonly histories: readonly (readonly ({ readonly event: HistoryEvent } & Record<'decisions' | 'batch' | 'keys', string>)[])[];
  /** The identity is the code of the refusal, or a digest of the key, the content hash and the bytes. */
  readonly mutated: readonly { readonly bytes: Uint8Array; readonly identity: string }[];
}

const { histories, mutated } = await readFixtureJson<Rows>('test/fixtures/release-f47f8a6/rows.json.gz');
const digestOf = (text: string): string => hash('sha256', text).slice(0, 16);
const codeOf = (refusal: string): string => refusal.slice(0, refusal.indexOf(':'));

test('whole messages get the decisions, log bytes and key records of 0.3.0', () => {
  let committed = 0;
  for (const [history, steps] of histories.entries()) {
    const leader = new MessageLeader(COLUMNS, history);
    for (const [step, { event, ...expected }] of steps.entries()) {
      const { decisions, batch } = leader.play(event);
      const written = {
        decisions: digestOf(decisions.map((one) => (typeof one === 'string' ? codeOf(one) : decisionText(one))).join('\n')),
        batch: digestOf(hex(batch?.payload)),
        keys: batch === undefined ? '' : digestOf(hex(leader.ledger.namedKeysToIndex(Number.POSITIVE_INFINITY).rows)),
      };
      assert.deepEqual({ history, step, ...written }, { history, step, ...expected });
    }
    committed += leader.ledger.appliedOffset;
  }
  assert.ok(committed > 4000, `only ${committed} transactions committed`);
});

test('mutated requests get the refusals and the retry identities of 0.3.0', () => {
  assert.ok(mutated.length > 1000);
  for (const { bytes, identity } of mutated) {
    const parsed = parsedOrRefused(COLUMNS.parsersOf([bytes])[0] ?? assert.fail());
    const actual = typeof parsed === 'string' ? codeOf(parsed) : digestOf([parsed.key.id, parsed.content, parsed.bytes].map(hex).join(' '));
    assert.equal(actual, identity, hex(bytes));
  }
});
