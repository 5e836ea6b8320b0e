// A leader that cannot read the original of a refund may decline a request that would otherwise be invalid.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeTransaction } from '@ledgerline/client/internal';
import { AccountLookup } from '../../../consensus/ledger/account-lookup.ts';
import { Ledger } from '../../../consensus/ledger/ledger.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { encodeBatch, outcomeOf } from '../../../consensus/vocabulary/batch.ts';
import { mutationsOf } from '../../../consensus/vocabulary/effects.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../consensus/vocabulary/limits.ts';
import { AccountChecker } from '../../simulation/account-checker.ts';
import { keyOf, namedKey, wireOperationOf } from '../../simulation/account-wire.ts';
import { Coverage } from '../../simulation/coverage.ts';
import type { Operation } from '../../support/account-books.ts';
import { parseEnvelope } from '../../support/parse-envelope.ts';
import { effectsOf } from '../../support/transfer-messages.ts';

const NOW = 1_000;
const PAYMENT_OFFSET = 2;
const FIELDS = { type: 'test', header: 0, locks: [], seen: undefined, data: new Uint8Array(0) };
const REVERSAL: Operation = { kind: 'reverse', of: 'payment' };
/** The payment has only one leg. */
const INVALID_REFUND: Operation = { ...REVERSAL, amounts: [1n, 1n] };

/** A real ledger with one payment, and a checker of what it logs. */
function withPayment() {
  const violations: string[] = [];
  const report = (_: string, message: string) => void violations.push(message);
  const checker = new AccountChecker({ report, coverage: new Coverage(), clock: () => NOW, format: () => 5 });
  const ledger = new Ledger({ limits: DEFAULT_CLUSTER_LIMITS, namedKeysIndexedThrough: 0 });
  const lookup = new AccountLookup();

  /** The ledger runs `operations`, and the checker expects `requested`. Returns the reason for a decline. */
  const commit = (name: string, operations: readonly Operation[], requested = operations) => {
    const accountOperations = operations.map((one) => wireOperationOf(one));
    const envelope = parseEnvelope(encodeTransaction({ ...FIELDS, key: namedKey(name), accountOperations }), DEFAULT_CLUSTER_LIMITS);
    const absent = { record: undefined, appliedOffset: ledger.appliedOffset };
    const wanted = { ids: new Map<string, Uint8Array>(), offsets: new Set<number>() };
    ledger.listRequiredLookups(defined(envelope.accounts, 'operations'), lookup, wanted);
    for (const id of wanted.ids.keys()) lookup.records.set(id, absent);
    const decision = ledger.admit(envelope, absent, NOW, lookup);
    assert.ok(decision.kind === 'decided', decision.kind);
    const { offset, logged, decline } = decision;
    const effects = defined(effectsOf(logged), 'effects');
    ledger.apply({ firstOffset: offset, payload: encodeBatch([logged]), count: 1 });
    if (offset === PAYMENT_OFFSET) lookup.mutations.set(offset, mutationsOf(effects));

    const identity = { key: checker.registerKey(namedKey(name)), content: name };
    checker.register(identity, { operations: requested.map((one) => ('of' in one ? { ...one, of: keyOf(namedKey(one.of)) } : one)) });
    const flags = { isVoid: decline !== undefined, hasContent: false, usesState: false };
    const position = { entry: { index: offset, term: 1 }, offset, timestamp: NOW };
    checker.add({ ...identity, ...flags, ...position, type: FIELDS.type, outcome: outcomeOf(effects) });
    return decline?.reason;
  };
  const openings = ['a', 'b'].map((id): Operation => ({ kind: 'open', id, asset: 'EUR/2', min: null }));
  commit('accounts', openings);
  commit('payment', [{ kind: 'leg', from: 'a', to: 'b', amount: 5n }]);
  return { violations, lookup, commit };
}

test('an invalid refund of a reversed original may be declined if the original is compacted', () => {
  const { violations, lookup, commit } = withPayment();
  commit('reversal', [REVERSAL]);
  lookup.mutations.set(PAYMENT_OFFSET, 'compacted');
  assert.deepEqual([commit('refund', [INVALID_REFUND]), violations], ['ALREADY_REVERSED', []]);
});

test('an invalid refund that commits is a violation', () => {
  const { violations, commit } = withPayment();
  commit('refund', [REVERSAL], [INVALID_REFUND]);
  assert.match(violations.join(), /^offset 3 has an invalid late clearing or refund/);
});
