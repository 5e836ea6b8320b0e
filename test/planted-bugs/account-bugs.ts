// Planted bugs of accounts: the rules, the leader's pending effects, responses, time, retention and snapshots. The
// simulator searches for them in the seeds that have an account workload.
import type { Bug } from './bug.ts';

const RULES = 'consensus/accounts/rules.js';
const HOLD_RULES = 'consensus/accounts/hold-rules.js';
const CHECKS = 'consensus/accounts/movement-checks.js';
const PENDING = 'consensus/accounts/pending-accounts.js';
const GROUP = 'consensus/accounts/transfer-group.js';
const LEDGER = 'consensus/ledger/ledger.js';
const ADMISSION = 'consensus/node/clients/admission.js';
export const LOADING = 'consensus/node/snapshots/snapshot-loading.js';
export const LOAD_KEYS = "namedKeys(sections.take('named-keys')), offset, info.namedKeys);";
/** The table returns a new copy of a hold for each read. With this change, a rule that modifies one has an effect. */
const SHARED_HOLDS = {
  file: 'consensus/accounts/holds.js',
  find: 'return slot === NO_ROW ? undefined : this.#read(slot);',
  replace: `if (slot === NO_ROW) return undefined;
    const hold = this.#read(slot);
    return ((this.shared ??= {})[[digest, hold.amount, hold.expiresAt]] ??= hold);`,
};
const GROUP_TESTS = 'unit/consensus/accounts/transfer-group';
const PACKED_LEGS = 'unit/client-sdk/codec/packed-legs';
const SCAN_MODEL = 'unit/consensus/node/accounts/scan-steps: the list, totals and the tree match the model at their offset (3 assets)';

/** Loads the key index from a snapshot without the records for which `isDropped`, an expression of `key`, is true. */
export function loadKeysWithout(isDropped: string): string {
  const key = '{ id: row.subarray(0, 16), record: { content: row.subarray(24, 40) }, isOrdered: (row[40] & 2) !== 0 }';
  const rows = `for (let at = 0; at < rows.length; at += 41) { const row = rows.subarray(at, at + 41), key = ${key}; if (!(${isDropped})) yield row; }`;
  const keys = `for await (const rows of namedKeys(sections.take('named-keys'))) ${rows}`;
  return `(async function* () { ${keys} })(), offset);`;
}

export const ACCOUNT_BUGS = {
  'pending-accounts-outlive-leadership': {
    story: 'A re-elected leader still counts the effects of transactions that were lost in its earlier term.',
    file: LEDGER,
    find: 'this.#pipelined.clear();\n        this.#pendingAccounts = new PendingAccounts(this.#accounts, this.#seed);',
    replace: 'this.#pipelined.clear();',
    simulator: ['accounts', 'node-failed'],
  },
  'pending-debits-not-counted': {
    story: 'Pending transfer rows do not count toward balances, so two transfers spend the same money.',
    file: 'consensus/accounts/pending-counters.js',
    find: 'if (slots[at + OFFSET] <= target.lastOffset)',
    replace: 'if (true)',
    simulator: ['accounts', 'node-failed'],
    chaos: { anomalies: ['limit-exceeded'], hasAssertions: false },
  },
  'pending-end-of-hold-ignored': {
    story: 'A hold whose capture is pending is captured again.',
    file: PENDING,
    find: 'this.#holds.get(digest)?.state ?? this.#book.holds.get(digest)',
    replace: 'this.#book.holds.get(digest) ?? this.#holds.get(digest)?.state',
    simulator: ['accounts', 'expiry', 'node-failed'],
    needs: ['busy', 'no-cards'],
  },
  'pending-reversal-ignored': {
    story: 'A transfer whose reversal is pending is reversed again, and the customer is refunded twice.',
    file: PENDING,
    find: 'return this.#reversed.get(offset)?.state;',
    replace: 'return undefined;',
    simulator: ['accounts', 'node-failed'],
    chaos: { anomalies: ['double-reversal'], hasAssertions: false },
    needs: ['no-cards', 'busy', 'slow-network', 'short-faults'],
  },
  'decline-answered-early': {
    story: 'A decline is returned before it commits. It may depend on a debit that is lost, and a retry then pays.',
    file: ADMISSION,
    find: 'replies.addAppended(offset, { ...to, reply: declining(to.reply, decline), isVoid: true });',
    replace: "{ declining(to.reply, decline)(to.position, { kind: 'committed', offset }); replies.addAppended(offset, NO_CLIENT); }",
    simulator: ['durability'],
  },
  'transfer-acknowledged-when-received': {
    story: 'With `acknowledge: received`, a transfer is acknowledged before it commits.',
    file: 'consensus/node/clients/client-replies.js',
    find: 'return isVoid || outcomes !== undefined;',
    replace: 'return isVoid;',
    simulator: ['answer'],
    needs: ['acknowledge-received'],
  },
  'decline-applies-its-puts': {
    story: 'A declined transaction keeps its deltas, so the order is stored although it was not paid.',
    file: 'consensus/accounts/logged.js',
    find: 'isVoid: true, hasDeltas: false, bytes,',
    replace: 'isVoid: true, hasDeltas: arguments[0].hasDeltas, bytes: arguments[0].hasDeltas ? arguments[0].bytes : bytes,',
    simulator: ['answer', 'accounts'],
  },
  'decline-takes-its-locks': {
    story: 'A declined transaction records its locks, so others conflict with a write that never happened.',
    file: 'consensus/accounts/logged.js',
    find: 'locks: [], isVoid: true,',
    replace: 'locks: arguments[0].locks, isVoid: true,',
    simulator: ['answer'],
  },
  'first-legs-of-a-decline-kept': {
    story: 'A transaction whose later leg is declined commits its earlier legs.',
    file: RULES,
    find: 'if (failure !== undefined)\n            return typeof failure',
    replace: "if (typeof failure === 'object' && legsBefore > 0) return undefined;\nif (failure !== undefined) return typeof failure",
    simulator: ['accounts'],
  },
  'declined-capture-changes-the-hold': {
    story: 'A capture changes the pending hold before its last check, and the decline does not undo that.',
    file: HOLD_RULES,
    find: 'if (amount > held.amount && operation.excess === undefined)',
    replace:
      "if (amount > held.amount && operation.excess === undefined) { held.amount = 0n; return declined('EXCEEDS_HOLD'); }\nif (false)",
    also: [SHARED_HOLDS],
    simulator: ['accounts'],
  },
  'held-credits-spendable': {
    story: 'An account spends money that is only on hold for it, and is overdrawn when the hold is released.',
    file: CHECKS,
    find: 'clamp(credits - debits - heldDebits - min, amount)',
    replace: 'clamp(credits + arguments[0].heldCredits - debits - heldDebits - min, amount)',
    simulator: ['accounts'],
  },
  'held-debits-spendable': {
    story: 'An account spends money that a hold has reserved, and is overdrawn by the capture.',
    file: CHECKS,
    find: 'credits - debits - heldDebits - min',
    replace: 'credits - debits - min',
    simulator: ['accounts'],
    needs: ['busy', 'no-cards'],
  },
  'fast-path-spends-held-debits': {
    story: 'Admission from columns accepts a transfer of money that a hold has reserved.',
    file: GROUP,
    find: ' - from.heldDebits - amount',
    replace: ' - amount',
    unit: `${GROUP_TESTS}: accepts up to each limit, and counts held amounts`,
  },
  'fast-path-rounds-counters': {
    story: 'Admission from columns uses a counter that a number does not hold exactly.',
    file: GROUP,
    find: 'amount <= COUNTERS_MAX',
    replace: 'amount <= Number.MAX_VALUE',
    unit: `${GROUP_TESTS}: has the effects of the rules in cluster format 3, whatever is pending`,
  },
  'plain-retry-is-key-reused': {
    story: 'The retry of a plain transfer is compared only by its content digest.',
    file: 'consensus/ledger/responses.js',
    find: 'isSamePlain(holder.content, submission, accounts) ||',
    replace: '',
    unit: `${GROUP_TESTS}: matches every retry and nothing else, after the canonical request in format 3`,
  },
  'plain-transfer-matches-other-content': {
    story: 'A request with the same leg, but other data or tags, is reported as a duplicate.',
    file: 'rpc/protocol/transfer-envelope.js',
    find: 'annotations === 0 && hasOnlyOperations(fields) &&',
    replace: '',
    unit: `${GROUP_TESTS}: matches every retry and nothing else, after the canonical request in format 3`,
  },
  'packed-legs-are-not-hashed': {
    story: 'A request with other legs under a used key is reported as a duplicate.',
    file: 'rpc/protocol/leg-scanner.js',
    find: 'legs: packed, restAt',
    replace: 'legs: undefined, restAt',
    unit: `${PACKED_LEGS}: have the content hash that earlier releases stored`,
  },
  'packed-legs-evade-the-size-limit': {
    story: 'A transfer commits with packed legs, and its retry in the canonical encoding is refused as too large.',
    file: 'rpc/protocol/envelope.js',
    find: '(legs === undefined ? 0 : canonicalLegsBytes(legs))',
    replace: '0',
    unit: `${PACKED_LEGS}: count toward the size limit as in the canonical encoding`,
  },
  'other-encoding-is-not-packed': {
    story: 'A plain transfer from another protobuf library is logged in a general row.',
    file: 'rpc/protocol/envelope.js',
    find: 'transfer || accountEnvelope',
    replace: 'accountEnvelope',
    unit: 'unit/client-sdk/codec/fast-parser: the fast parser accepts only what the general parser accepts, and returns the same values',
  },
  'transfer-row-drops-locks': {
    story: 'A transfer with a lock is logged without it.',
    file: 'rpc/protocol/envelope.js',
    find: 'fields.locks.length === 0 &&',
    replace: '',
    unit: `${GROUP_TESTS}: leaves a transfer with a lock, a state change or a generated key to the rules, which log them`,
  },
  'overflow-ignores-holds': {
    story: 'Overflow is checked without held amounts, so a later capture exceeds 128 bits.',
    file: CHECKS,
    find: 'from.debits + from.heldDebits + amount > AMOUNT_MAX',
    replace: 'from.debits + amount > AMOUNT_MAX',
    simulator: ['accounts'],
    needs: ['busy', 'no-cards'],
  },
  'zero-capture-takes-all': {
    story: 'A capture of zero is treated as a capture of the whole hold.',
    file: HOLD_RULES,
    find: 'const { amount = held.amount, keepRest } = operation;',
    replace: 'const { keepRest } = operation; const amount = operation.amount || held.amount;',
    simulator: ['accounts'],
  },
  'carry-lost': {
    story: 'A counter loses the carry between its 32-bit words. The check of each leg sees only the lowest word.',
    file: 'consensus/accounts/account-table.js',
    find: 'carry = sum > 0xffff_ffff ? 1 : 0;',
    replace: 'carry = 0;',
    simulator: ['accounts'],
  },
  'hold-usable-at-its-expiry': {
    story: 'A hold can be captured in the very millisecond in which it expires.',
    file: HOLD_RULES,
    find: 'return countsAsExpired(held, context) ?',
    replace: 'return isDue(held, context.timestamp - 1) ?',
    simulator: ['accounts'],
    needs: ['cards', 'no-refunds'],
  },
  'hold-expires-a-millisecond-early': {
    story: 'The leader frees the funds of a hold one millisecond before it is due.',
    file: 'consensus/accounts/holds.js',
    find: 'if (this.#expiryAt(at) > time)',
    replace: 'if (this.#expiryAt(at) > time + 1)',
    also: [
      { file: HOLD_RULES, find: "'id' in held && isDue(held, timestamp)", replace: "'id' in held" },
      { file: LEDGER, find: "'id' in hold && isDue(hold, timestamp)", replace: "'id' in hold && isDue(hold, timestamp + 1)" },
    ],
    simulator: ['expiry'],
    needs: ['cards', 'no-refunds'],
  },
  'hold-judged-by-another-timestamp': {
    story: 'Hold expiry is checked against the timestamp of the previous entry instead of the current one.',
    file: ADMISSION,
    find: 'admit(submission, lookup, batches.timestamp, message.accountLookup)',
    replace: 'admit(submission, lookup, this.#parts.core.tip.timestamp, message.accountLookup)',
    simulator: ['accounts'],
  },
  'idle-leader-expires-nothing': {
    story: 'Holds expire only when another transaction arrives, so an idle cluster never frees the funds.',
    file: 'consensus/node/accounts/hold-expiry.js',
    find: 'this.#core.guard(() => this.watch());',
    replace: '',
    simulator: ['expiry'],
  },
  'decline-lost-with-retention': {
    story: 'The reason for a decline is kept only as long as its log entry, so a late retry gets a different response.',
    file: 'consensus/node/accounts/account-history.js',
    find: 'if (first[0] === undefined)',
    replace: 'if (first[0] === undefined || offset < this.firstOffset)',
    simulator: ['answer'],
    needs: ['compaction'],
  },
  'repeat-without-its-outcome': {
    story: 'A retry gets no legs and balances, although its entry is retained.',
    file: 'consensus/node/accounts/account-replies.js',
    find: "if (logged === 'compacted' || !logged.posted.hasEffects)",
    replace: 'if (logged !== undefined)',
    simulator: ['answer'],
  },
  'read-sees-pending-effects': {
    story: 'The leader answers a read with the balances of transactions that may never commit.',
    file: 'consensus/node/accounts/account-reads.js',
    find: 'account && stateOf(account,',
    replace: 'account && stateOf({ ...account, ...this.#replica.ledger.pendingAccount(account.id) },',
    also: [
      {
        file: LEDGER,
        find: 'get accounts() {',
        replace: 'pendingAccount(id) { return this.#pendingAccounts.account(id); }\nget accounts() {',
      },
    ],
    simulator: ['accounts'],
  },
  'snapshot-forgets-ended-holds': {
    story: 'A node that loads a snapshot forgets which holds have ended, so their ids can be used again.',
    file: LOADING,
    find: LOAD_KEYS,
    replace: loadKeysWithout(
      '!key.isOrdered && key.record.content[0] >= 2 && key.record.content[0] <= 4 && key.record.content.subarray(1, 8).every((byte) => byte === 0)',
    ),
    simulator: ['accounts', 'state', 'key-index'],
    needs: ['compaction'],
  },
  'snapshot-forgets-reversals': {
    story: 'A node that loads a snapshot forgets which transfers were reversed, so they can be reversed again.',
    file: LOADING,
    find: LOAD_KEYS,
    replace: loadKeysWithout('!key.isOrdered && key.id[4] === 1 && key.record.content.every((byte) => byte === 0)'),
    simulator: ['accounts', 'state', 'key-index'],
    needs: ['compaction'],
  },
  'snapshot-sees-pending-effects': {
    story: "A leader's snapshot has the balances of its pending transactions, which a restart then applies again.",
    file: LEDGER,
    find: 'const accounts = copyAccounts(this.#accounts);',
    replace: `const accounts = copyAccounts(this.#accounts);
      const rows = Array.from({ length: accounts.view.count }, (_, number) => accounts.view.read(number));
      const pending = rows.map((row) => ({ ...row, ...this.#pendingAccounts.account(row.id) }));
      const copyRow = accounts.view.copyRow.bind(accounts.view);
      accounts.view.copyRow = (number, row) => {
        copyRow(number, row);
        const counters = pending[number].debits | (pending[number].credits << 128n);
        for (let word = 0; word < 8; word++) row[word] = Number(BigInt.asUintN(32, counters >> BigInt(32 * word)));
      };`,
    simulator: ['state', 'accounts', 'node-failed'],
  },
  'snapshot-sees-later-transfers': {
    story: 'A snapshot has transfers that were applied while it was written, which a restart then applies again.',
    file: 'consensus/accounts/table-view.js',
    find: 'this.#maybeRestore(account, row);',
    replace: '',
    simulator: ['state', 'accounts', 'node-failed'],
  },
  'scan-uses-incomplete-index': {
    story: 'A report omits accounts that were opened while the ordered index was being built.',
    file: 'consensus/node/accounts/scan-steps.js',
    find: 'yield* this.#extendOrder(opened.view.count);',
    replace: '',
    unit: 'unit/consensus/node/accounts/scan-steps: a list includes the accounts that were opened while it waited for the index',
  },
  'sort-confuses-end-of-id': {
    story: 'After a restart, an id is listed after the longer ids that add only zero bytes to it.',
    file: 'consensus/accounts/account-table.js',
    find: 'let low = length;',
    replace: 'let low = KEY_BYTES - length;',
    unit: SCAN_MODEL,
  },
  'overlapping-patterns-counted-twice': {
    story: 'A report has an account twice if two patterns of the grant match it.',
    file: 'consensus/node/accounts/scoped-reads.js',
    find: 'ranges.at(-1)?.before ?? range.from',
    replace: 'range.from',
    unit: SCAN_MODEL,
  },
  'granted-id-read-as-prefix': {
    story: 'A grant for one account also lists those whose ids start with its id.',
    file: 'consensus/node/accounts/scoped-reads.js',
    find: 'before: successorOf(pattern)',
    replace: 'before: prefixRange(pattern).before',
    unit: SCAN_MODEL,
  },
  'tree-repeats-group': {
    story: 'A page of the tree repeats the last group of the previous page.',
    file: 'consensus/node/accounts/tree-level.js',
    find: 'this.#childOf(after).before',
    replace: 'successorOf(after)',
    unit: SCAN_MODEL,
  },
  'totals-are-rounded': {
    story: 'Totals above 2^53 lose their last digits.',
    file: 'consensus/node/accounts/asset-sums.js',
    find: '> Number.MAX_SAFE_INTEGER',
    replace: '> 2 ** 54',
    unit: SCAN_MODEL,
  },
  'decline-reports-its-leg-as-operation': {
    story: 'A decline in or after a reversal of several legs names the wrong operation.',
    file: RULES,
    find: 'operation: index }',
    replace: 'operation: leg + failure.leg }',
    simulator: ['accounts'],
    needs: ['busy', 'no-cards', 'short-faults'],
  },
} as const satisfies Readonly<Record<string, Bug>>;
