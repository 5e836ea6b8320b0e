// A node that parses whole messages and admits their transfers in runs equals one that parses and admits one
// transaction at a time. transfer-messages.test.ts compares the latter with the general account rules.
import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { resumeKeyOf } from '#model/pause.js';
import { encodedOutcome } from '#model/transfer-row.js';
import { TRANSFER_TYPE } from '#protocol';
import { Random } from '../../../../../cmd/shared/random.ts';
import { Ledger } from '../../../../../consensus/ledger/ledger.ts';
import { encodeTables } from '../../../../../consensus/ledger/tables.ts';
import { ClientReplies } from '../../../../../consensus/node/clients/client-replies.ts';
import type { SubmitStream } from '../../../../../consensus/ports/service.ts';
import { ITERATION_TRANSACTIONS_MAX } from '../../../../../consensus/vocabulary/limits.ts';
import type { SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { type Envelope, EnvelopeError } from '../../../../../rpc/protocol/envelope.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';
import { encodePacked } from '../../../../support/packed-request.ts';
import { runsOf } from '../../../../support/property-runs.ts';
import { parseMessage } from '../../../../support/submit-request.ts';
import { hex, MESSAGE_LIMITS, mutated, RandomRequests, randomHistory, type SubmitMessage } from '../../../../support/transfer-messages.ts';

const HISTORIES = runsOf(12, { quick: 4 });
const MESSAGES = 10;
const MUST_HAPPEN = ['committed', 'duplicate', 'DECLINED', 'WOULD_DECLINE', 'KEY_REUSED', 'FORBIDDEN', 'INVALID', 'NOT_FINALIZED'];

type Admitting = 'in runs' | 'singly';

/** A single node, and the replies that it has sent. */
class Leader {
  readonly replies: string[] = [];
  readonly kinds = new Set<string>();
  readonly cluster: TestCluster;
  readonly #admitting: Admitting;
  #streams: SubmitStream[] = [];
  #messages = 0;
  #unanswered = 0;

  constructor(cluster: TestCluster, admitting: Admitting) {
    this.cluster = cluster;
    this.#admitting = admitting;
  }

  submit(stream: number, { transactions, scope, caller }: SubmitMessage): void {
    const parts = this.#admitting === 'in runs' ? [transactions] : transactions.map((bytes) => [bytes]);
    const parsed = parts.flatMap((part) => parseMessage(part, MESSAGE_LIMITS));
    const submissions = parsed.filter((one): one is Envelope => !(one instanceof EnvelopeError));
    for (const submission of submissions) {
      if (scope !== undefined) submission.scope = scope;
      if (submission.accounts !== undefined) submission.accounts.caller = caller;
    }
    const message = ++this.#messages;
    const record = (position: number, result: SubmitResult, outcomes: readonly string[] = [], count = 1): void => {
      this.#unanswered -= count;
      this.kinds.add(result.kind === 'refused' ? result.code : result.duplicate ? 'duplicate' : result.kind);
      this.replies.push(JSON.stringify([message, position, count, result, outcomes], (_, value) => textOf(value)));
    };
    this.#unanswered += submissions.length;
    // Only a reconciling stream may write during a pause.
    this.#streams[stream] ??= this.cluster.partition(this.cluster.host(1)).openSubmitStream({ isReconciling: true });
    this.#streams[stream].submit(
      submissions,
      (position, result) => record(position, result),
      (position, first, count, outcomes) => record(position, first, outcomes?.map(encodedOutcome).map(hex), count),
      message,
    );
  }

  async answered(): Promise<void> {
    await this.cluster.time.until(() => this.#unanswered === 0);
  }

  async restart(): Promise<void> {
    await this.cluster.stop(this.cluster.host(1));
    this.#streams = [];
    await this.cluster.start(this.cluster.host(1));
    await this.cluster.leading();
  }
}

function textOf(value: unknown): unknown {
  if (value instanceof Uint8Array) return hex(value);
  return typeof value === 'bigint' ? `${value}` : value;
}

function payment(key: string, effectiveAt?: number): Uint8Array {
  const fields = { type: TRANSFER_TYPE, header: 0, locks: [], seen: undefined, data: new Uint8Array(0) };
  const accountOperations = [{ kind: 'leg', from: 'x', to: 'y', amount: 1n, upTo: false }] as const;
  const annotations = effectiveAt === undefined ? undefined : { effectiveAt, tags: '' };
  return encodePacked({ ...fields, key: { kind: 'named', bytes: Buffer.from(key) }, accountOperations, annotations });
}

/** Records the ledger that admits. For `singly`, it also ends every run before its first transfer. */
function interceptLedger(admitting: Admitting): { ledger: Ledger | undefined; restore: () => void } {
  const { admit, maybeAcceptTransfer } = Ledger.prototype;
  const seen = {
    ledger: undefined as Ledger | undefined,
    restore: () => void Object.assign(Ledger.prototype, { admit, maybeAcceptTransfer }),
  };
  let isInAdmit = false;
  Ledger.prototype.admit = function (...parameters) {
    isInAdmit = true;
    const decision = admit.apply(this, parameters);
    isInAdmit = false;
    return decision;
  };
  Ledger.prototype.maybeAcceptTransfer = function (...parameters) {
    seen.ledger = this;
    return isInAdmit || admitting === 'in runs' ? maybeAcceptTransfer.apply(this, parameters) : undefined;
  };
  return seen;
}

async function playHistory(leader: Leader, random: Random, options: { hasBudgets: boolean }): Promise<void> {
  const { cluster } = leader;
  const damage = random.fork('damage');
  leader.submit(0, { transactions: [payment('needs format 3', 0)] });
  let received = 0;
  for (const event of randomHistory(random, MESSAGES, options)) {
    if (event.kind === 'receive') {
      // The first messages open the accounts.
      const share = ++received > (options.hasBudgets ? 3 : 2) ? 0.03 : 0;
      const transactions = event.message.transactions.map((bytes) => (damage.chance(share) ? mutated(bytes, damage) : bytes));
      leader.submit(event.stream, { ...event.message, transactions });
    } else if (event.kind === 'finalize') cluster.clusterFormat = () => (options.hasBudgets ? 6 : 3);
    else if (event.kind === 'commit') await leader.answered();
    else if (event.kind === 'lose-leadership') await leader.restart();
    else if (event.kind === 'admit' && event.count > 50) await cluster.time.pass(10);
  }
  const keys = Array.from({ length: ITERATION_TRANSACTIONS_MAX + 10 }, (_, at) => `many:${at}`);
  leader.submit(0, { transactions: keys.map((key) => payment(key)) });
  await leader.answered();
  // After a snapshot and a restart, only the key index has the key of this retry.
  await cluster.snapshot();
  await leader.restart();
  leader.submit(0, {
    transactions: ['new:1', 'many:1', 'new:2', 'new:2', resumeKeyOf('0'.repeat(64)), 'new:3'].map((key) => payment(key)),
  });
  await leader.answered();
}

async function play(seed: number, admitting: Admitting) {
  const genesis = {
    limits: MESSAGE_LIMITS,
    ...(seed % 4 === 0 && { paused: true as const }),
    ...(seed % 3 === 0 && { acknowledge: 'received' as const }),
  } as const;
  const cluster = new TestCluster(1, {}, genesis);
  cluster.host(1).clockMs = new RandomRequests(new Random(seed)).timestamp - cluster.time.wallClock();
  const leader = new Leader(cluster, admitting);
  const intercepted = interceptLedger(admitting);
  const runs = mock.method(ClientReplies.prototype, 'addTransfers');
  const { log } = cluster.host(1);
  const appends = mock.method(log, 'append');
  try {
    await cluster.startAll(2);
    await playHistory(leader, new Random(seed), { hasBudgets: seed % 2 === 0 });
    const tables = (intercepted.ledger ?? assert.fail('no transfer was submitted')).dumpTables();
    const state = Array.from(encodeTables(tables), hex);
    tables.release();
    const entries = appends.mock.calls.flatMap((call) => call.arguments[0]).map((entry) => `${entry.timestamp} ${hex(entry.payload)}`);
    await cluster.close();
    return { replies: leader.replies, kinds: leader.kinds, entries, state, runs: runs.mock.callCount() };
  } finally {
    intercepted.restore();
    mock.reset();
  }
}

test('runs of transfers get the replies, the log and the state of single admissions', async () => {
  const kinds = new Set<string>();
  for (let seed = 1; seed <= HISTORIES; seed++) {
    const [actual, expected] = [await play(seed, 'in runs'), await play(seed, 'singly')];
    for (const part of ['replies', 'entries', 'state'] as const) {
      assert.equal(actual[part].length, expected[part].length, `the number of ${part} with seed ${seed}`);
      for (const [at, text] of actual[part].entries()) assert.ok(text === expected[part][at], `${part}[${at}] with seed ${seed}: ${text}`);
    }
    assert.deepEqual([actual.runs > 0, expected.runs], [true, 0]);
    for (const kind of actual.kinds) kinds.add(kind);
  }
  const missing = MUST_HAPPEN.filter((kind) => !kinds.has(kind));
  assert.deepEqual(missing, []);
});
