// Planted bugs in the code that admits and applies transfers in groups. The first three have no effect on a message
// with one transfer, so they prove that the simulator sends real groups.
import type { Bug } from './bug.ts';

const LEDGER = 'consensus/ledger/ledger.js';
const MESSAGES = 'unit/consensus/accounts/transfer-messages';
const DIGEST_QUEUE = 'consensus/vocabulary/digest-queue.js';
const DIGESTS = 'unit/client-sdk/codec/digest-queue';
const ADMISSION = 'consensus/node/clients/admission.js';
const PLAIN_TRANSFER = 'rpc/protocol/plain-transfer.js';
const PARSERS = 'unit/rpc/protocol/plain-transfer: the one-pass parser returns what the general parser returns, or nothing';
const RUNS = 'unit/consensus/node/clients/transfer-runs: runs of transfers get the replies, the log and the state of single admissions';
export const WHOLE_MESSAGES = `${MESSAGES}: whole messages get the decisions and the rows of the general rules`;

export const GROUP_BUGS = {
  'group-debits-its-first-payer': {
    story: 'Every transfer of a group debits the payer of the first one.',
    file: 'consensus/accounts/transfer-group.js',
    find: 'this.#payers[leg - this.#firstLeg]',
    replace: 'this.#payers[leg - firstLeg]',
    simulator: ['accounts'],
  },
  'group-uses-its-first-key-hash': {
    story: 'Every transfer of a group is checked and recorded under the hash of the first key, so its retry commits again.',
    file: LEDGER,
    find: 'this.#keyHashes[transfer.index - group.first]',
    replace: 'this.#keyHashes[0]',
    simulator: ['exactly-once', 'node-failed'],
  },
  'group-shares-its-first-screen': {
    story: 'If the key index lacks the first key of a group, the other keys count as unused too.',
    file: 'consensus/node/clients/key-screen.js',
    find: 'isAbsent[key] === 1',
    replace: 'isAbsent[0] === 1',
    simulator: ['exactly-once', 'node-failed'],
  },
  'screened-key-skips-the-overlay': {
    story: 'A transfer whose key the index lacks is admitted although a pending transaction has that key.',
    file: LEDGER,
    find: ' && !this.#overlay.mayHave(keyHash)',
    replace: '',
    simulator: ['exactly-once', 'node-failed'],
  },
  'screen-outlives-a-flush': {
    story: 'A key is screened while it is in the memtable, and still counts as unused after the memtable is flushed.',
    file: LEDGER,
    find: 'appliedOffset: this.#namedKeys.indexedThrough',
    replace: 'appliedOffset: this.#appliedOffset',
    unit: WHOLE_MESSAGES,
  },
  'group-outlives-an-apply': {
    story: 'The rest of a message is admitted with a group that was loaded before an entry was applied.',
    file: LEDGER,
    find: 'this.#group.clear();\n        const cursor',
    replace: 'const cursor',
    unit: `${MESSAGES}: a key twice in a group commits once, although an entry is applied in the middle of the group`,
  },
  'group-applies-its-first-key-hash': {
    story: 'Every key of an applied group enters the memtable under the hash of the first one, so its retry commits again.',
    file: LEDGER,
    find: 'addTransfer(posted, row, offset, hashes[row])',
    replace: 'addTransfer(posted, row, offset, hashes[0])',
    unit: WHOLE_MESSAGES,
  },
  'plain-transfer-ignores-up-to': {
    story: 'A leg with `upTo` is parsed as a plain transfer of a fractional amount.',
    file: PLAIN_TRANSFER,
    find: 'value === 2 * amount',
    replace: 'true',
    unit: PARSERS,
  },
  'plain-transfer-ignores-further-legs': {
    story: 'The bytes of a second leg are read as part of the amount of the first.',
    file: PLAIN_TRANSFER,
    find: 'byte < CONTINUATION',
    replace: 'false',
    unit: PARSERS,
  },
  'plain-transfer-pays-itself': {
    story: 'A plain transfer may have the same account on both sides.',
    file: PLAIN_TRANSFER,
    find: 'legs.hasEqualIds(leg)',
    replace: 'false',
    unit: PARSERS,
  },
  'plain-transfer-keeps-foreign-legs': {
    story: 'A plain transfer also posts the legs that the rejected transaction before it left in the columns.',
    file: PLAIN_TRANSFER,
    find: 'legs.count = leg;',
    replace: '',
    unit: PARSERS,
  },
  'plain-transfer-ignores-the-size-limit': {
    story: 'A plain transfer is accepted although its canonical encoding exceeds the limit.',
    file: PLAIN_TRANSFER,
    find: 'limits.transactionBytesMax < CANONICAL_BYTES_MAX',
    replace: 'false',
    unit: PARSERS,
  },
  'run-skips-the-pause': {
    story: 'A transfer in a run may use the key that ends a pause.',
    file: ADMISSION,
    find: ' || this.#refusalBeforeLedger(submission, message) !== undefined',
    replace: '',
    unit: RUNS,
  },
  'run-shares-its-first-lookup': {
    story: 'Every transfer of a run uses the key lookup of the first one, so a retry commits again.',
    file: ADMISSION,
    find: 'transfer, lookups[at]',
    replace: 'transfer, lookups[position]',
    unit: RUNS,
  },
  'run-continues-after-a-decline': {
    story: 'A run skips a transfer that the rules must decide, so later results go to the wrong transfers.',
    file: ADMISSION,
    find: 'if (logged === undefined)\n                break;',
    replace: 'if (logged === undefined) continue;',
    unit: RUNS,
  },
  'run-reveals-balances': {
    story: 'A scoped caller receives the balances of all accounts of a transfer in a run.',
    file: ADMISSION,
    find: 'outcomes.push(this.#visibleTransfer(row, submission))',
    replace: 'outcomes.push(row)',
    unit: RUNS,
  },
  'run-ignores-the-budget': {
    story: 'A run continues after the budget of the event-loop iteration is spent.',
    file: ADMISSION,
    find: 'at < submissions.length && !batches.isBudgetSpent',
    replace: 'at < submissions.length',
    unit: RUNS,
  },
  'digest-queues-overlap': {
    story: 'The last block of a digest queue is also the first of the next queue, so a long input corrupts another digest.',
    file: DIGEST_QUEUE,
    find: '+= BLOCKS_MAX * BLOCK_WORDS',
    replace: '+= (BLOCKS_MAX - 1) * BLOCK_WORDS',
    unit: `${DIGESTS}: inputs of every length get the digest of node:crypto, whichever inputs share their lanes`,
  },
  'digest-self-test-ignored': {
    story: 'A WebAssembly module hashes idempotency keys although it disagrees with node:crypto.',
    file: DIGEST_QUEUE,
    find: 'isCorrect(queue, options) ? queue : undefined',
    replace: 'queue',
    unit: `${DIGESTS}: a module that computes wrong digests is not used`,
  },
} as const satisfies Readonly<Record<string, Bug>>;
