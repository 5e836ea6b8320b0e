// The key-value workload of the fault tests, on the driver and the history of the chaos engine, and the checks that
// compare it with the log, the state and the keys of every node. The tests inject the faults.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterStatus, type CommittedTransaction, type DeltaInput, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { checkEvidence } from '../../cmd/chaos/check/check-run.ts';
import { type Call, now } from '../../cmd/chaos/record/calls.ts';
import type { RunEvent } from '../../cmd/chaos/record/run-record.ts';
import { type Client, type HistoryKey, Recorder, receiptFields } from '../../cmd/chaos/workloads/recorder.ts';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { transactionJson } from '../../rpc/formats/transaction-json.ts';
import { PausableDriver } from './pausable-driver.ts';
import { commandsOf, SETTLE_MS, timeoutSignal, until } from './processes.ts';

const TYPE = 'load.v1';
/** The deadline of a submit, including its retries. It is short, so that some outcomes are unknown. */
const SUBMIT_MS = 3_000;
const BACKOFF_MS = 50;
/** The errors after which `resolve` is retried. */
const TRANSIENT_CODES = ['OVERLOADED', 'NO_SPACE', 'NO_QUORUM', 'UNREACHABLE', 'DEADLINE', 'FORBIDDEN'];
/** The number of named keys that are submitted again. */
const REPEATS = 30;

interface Acknowledgement {
  readonly id: string;
  readonly offset: number;
  /** Whether the id was its idempotency key. Otherwise the SDK generated one. */
  readonly isNamed: boolean;
  /** `duplicate`: a retry found an earlier attempt in the log. `resolved`: the call ended with an unknown outcome. */
  readonly via: 'receipt' | 'duplicate' | 'resolved';
  readonly endedAt: number;
}

interface Outcomes {
  /** The ids of the writes that were resolved as void. */
  readonly voided: string[];
  /** The number of calls that were refused without any effect, by error code. */
  readonly refused: Map<string, number>;
  /** The number of unknown outcomes that were resolved, as committed or as void. */
  resolved: number;
}

export interface LoadOptions {
  readonly writers: number;
  /** The size of the value that each transaction puts under its id. */
  readonly valueBytes: number;
  /** The size of an additional record, which grows the log but not the state. Default: none. */
  readonly recordBytes?: number;
  /** The delay between two transactions of a writer. Default: none. */
  readonly thinkTimeMs?: number;
  /** The prefix of every id, to distinguish several loads on one partition. Default `w`. */
  readonly name?: string;
  /** Default 1. */
  readonly partition?: number;
  /** Use the client's default deadline instead of the short one. */
  readonly hasDefaultDeadline?: boolean;
}

export class Load {
  readonly partition: number;
  readonly acknowledged: Acknowledgement[] = [];
  readonly history: Outcomes = { voided: [], refused: new Map(), resolved: 0 };
  /** The input of the chaos checker. */
  readonly calls: Call[] = [];
  readonly events: RunEvent[] = [{ kind: 'load', time: now(), state: 'started' }];
  readonly #options: LoadOptions;
  readonly #recorder = new Recorder((call) => this.calls.push(call));
  readonly #driver = new PausableDriver((error) => {
    this.#failure ??= error;
    // `stop` awaits it again, and reports the failure.
    void this.#driver.stop();
  });
  #failure: unknown;
  /** The start of the interval that `takeGapMs` measures next. */
  #gapFrom = now();

  /** Writes until it is stopped. */
  constructor(ledger: Ledgerline, options: LoadOptions) {
    this.partition = options.partition ?? 1;
    this.#options = options;
    for (let writer = 0; writer < options.writers; writer++) {
      const client = { name: `${options.name ?? 'w'}${String(writer).padStart(2, '0')}`, ledger };
      this.#driver.startClosedLoop({ thinkTimeMs: options.thinkTimeMs, operation: (sequence) => this.#write(client, sequence) });
    }
  }

  /** The number of submits whose retry found an earlier attempt in the log, because a response was lost. */
  get duplicates(): number {
    return this.acknowledged.filter(({ via }) => via === 'duplicate').length;
  }

  /** The longest time without a successful submit since the last call. */
  takeGapMs(): number {
    let gapMs = 0;
    for (const { via, endedAt } of this.acknowledged) {
      if (via === 'resolved' || endedAt <= this.#gapFrom) continue;
      gapMs = Math.max(gapMs, endedAt - this.#gapFrom);
      this.#gapFrom = endedAt;
    }
    return gapMs;
  }

  /** Waits for `count` further acknowledgements. */
  async more(count: number): Promise<void> {
    const target = this.acknowledged.length + count;
    await until(`${target} are acknowledged`, () => this.#failure !== undefined || this.acknowledged.length >= target, 60_000);
    assert.ifError(this.#failure);
  }

  /** Stops the writers. Every id is then acknowledged, void, or was refused without any effect. */
  async stop(): Promise<void> {
    this.events.push({ kind: 'load', time: now(), state: 'stopped' });
    await this.#driver.stop();
    assert.ifError(this.#failure);
  }

  /** Runs `work` while the writers are paused and every outcome is known. */
  async hold(work: () => Promise<void>): Promise<void> {
    this.#driver.pause();
    try {
      await until('no write is in flight', () => this.#driver.inFlight === 0, 60_000);
      assert.ifError(this.#failure);
      await work();
    } finally {
      this.#driver.resume();
    }
  }

  /** The value that is put under this id. */
  value(id: string): string {
    const digest = createHash('sha256').update(id).digest('hex');
    return `${id}:${digest.repeat(Math.ceil(this.#options.valueBytes / digest.length))}`.slice(0, this.#options.valueBytes);
  }

  /** The content of the transaction with this id. */
  deltas(id: string): DeltaInput[] {
    const { recordBytes = 0 } = this.#options;
    const put: DeltaInput = { put: id, value: this.value(id) };
    return recordBytes === 0 ? [put] : [put, { record: Buffer.alloc(recordBytes, id) }];
  }

  /** Asserts that no submit was refused or had an unknown outcome. */
  assertNoneFailed(): void {
    const { resolved, voided, refused } = this.history;
    assert.deepEqual([resolved, this.#failure, voided, [...refused]], [0, undefined, [], []], 'no submit fails');
  }

  summary(): string {
    const { voided, resolved, refused } = this.history;
    const refusals = [...refused].map(([code, count]) => `, ${count} refused with ${code}`).join('');
    return `${this.acknowledged.length} acknowledged, ${voided.length} void, ${resolved} settled by resolve${refusals}`;
  }

  async #write(client: Client, sequence: number): Promise<void> {
    const { partition } = this;
    const id = `${client.name}/${String(sequence).padStart(6, '0')}`;
    const isNamed = sequence % 2 === 0;
    const transaction = { type: TYPE, deltas: this.deltas(id), key: isNamed ? id : undefined, partition };
    const submit = () => client.ledger.submit(transaction, this.#options.hasDefaultDeadline ? {} : { deadlineMs: SUBMIT_MS });
    const call = await this.#recorder.call(client, { op: 'submit', key: id, partition }, () => submit().then(receiptFields));
    const { outcome, offset, duplicate, error = '' } = call;
    // A failed test closes its client, which must stop the writers.
    assert.notEqual(error, 'CLOSED', 'the client is open');
    if (outcome === 'refused') {
      this.history.refused.set(error, (this.history.refused.get(error) ?? 0) + 1);
      return sleep(BACKOFF_MS);
    }
    const committed = offset ?? (await this.#resolve(client, { key: call.key, partition, isGenerated: !isNamed }));
    const via = offset === undefined ? 'resolved' : duplicate ? 'duplicate' : 'receipt';
    if (committed === undefined) this.history.voided.push(id);
    else this.acknowledged.push({ id, offset: committed, isNamed, via, endedAt: now() });
  }

  /** Returns the offset of the key's transaction, or `undefined` if the key is void. */
  async #resolve(client: Client, which: HistoryKey): Promise<number | undefined> {
    for (const giveUpAt = now() + SETTLE_MS; ; await sleep(BACKOFF_MS)) {
      const { error, offset } = await this.#recorder.resolve(client, which, {});
      if (error === undefined) {
        this.history.resolved++;
        return offset;
      }
      assert.ok(TRANSIENT_CODES.includes(error) && now() < giveUpAt, `the outcome of ${which.key} could not be resolved: ${error}`);
    }
  }
}

/** The checked fields of a transaction, as a node serves it. */
export interface TailedTransaction {
  readonly offset: number;
  readonly index: number;
  readonly type: string;
  readonly deltas?: readonly { readonly put?: string; readonly value?: string }[];
}

/** Reads the log of one node from an offset, as one line of JSON per transaction. */
export type ReadLog = (node: string, from: number) => Promise<string[]>;

/** Reads with the CLI. */
export function byCommand(cluster: DevCluster): ReadLog {
  return async (node, from) => {
    const range = ['--node', node, '--from', String(from)];
    const { code, out, err } = await commandsOf(cluster).run('tail', ...range, '-o', 'ndjson', '--timeout', '30s');
    assert.equal(code, 0, `tail of ${node}: ${err}`);
    return out.split('\n').filter((line) => line !== '');
  };
}

/** Reads with the SDK. Records are represented by their digests. */
export function bySdk(ledger: Ledgerline, partition = 1): ReadLog {
  return async (node, from) => {
    const to = await ledger.committedOffset({ partition });
    const lines: string[] = [];
    if (to >= from)
      for await (const transaction of ledger.tail({ partition, node, from, to, signal: timeoutSignal() })) lines.push(lineOf(transaction));
    return lines;
  };
}

function lineOf({ offset, index, term, timestamp, type, key, deltas }: CommittedTransaction): string {
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
  const shown = deltas.map((delta) => {
    if (delta.kind === 'record') return { record: createHash('sha256').update(delta.data).digest('hex') };
    return delta.kind === 'put' ? { put: text(delta.key), value: text(delta.value) } : { delete: text(delta.key) };
  });
  return JSON.stringify({ offset, index, term, timestamp, type, key, deltas: shown });
}

/** The first offset that is still in the log of this node. */
async function firstOffsetOf(ledger: Ledgerline, node: string, partition = 1): Promise<number> {
  try {
    for await (const { offset } of ledger.tail({ partition, node, to: 1, signal: timeoutSignal() })) return offset;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED' && error.offset !== undefined) return error.offset;
    throw error;
  }
  return 1;
}

/**
 * Checks that all nodes serve the same log from this offset, and that it holds exactly the acknowledged writes, each
 * once and at its offset.
 */
export async function checkLogs(cluster: DevCluster, load: Load, read: ReadLog, from = 1): Promise<TailedTransaction[]> {
  let first: string[] | undefined;
  for (const { id: node } of cluster.nodes()) {
    const lines = await read(node, from);
    first ??= lines;
    const differing = lines.findIndex((line, at) => line !== first?.[at]);
    assert.deepEqual([lines.length, lines[differing]], [first.length, undefined], `the log of ${node} is that of the others`);
  }
  const log = (first ?? []).map((line) => JSON.parse(line) as TailedTransaction);
  assert.equal(
    log.findIndex(({ offset }, at) => offset !== from + at),
    -1,
    'no gaps',
  );
  const puts = log
    .filter(({ type }) => type === TYPE)
    .map(({ offset, deltas }) => ({ offset, id: deltas?.[0]?.put ?? '', value: deltas?.[0]?.value }));
  const expected = load.acknowledged.filter(({ offset }) => offset >= from).sort((left, right) => left.offset - right.offset);
  assert.deepEqual(
    puts.map(({ offset, id }) => `${offset} ${id}`),
    expected.map(({ offset, id }) => `${offset} ${id}`),
    'the log holds exactly the acknowledged writes',
  );
  for (const { id, value } of puts) assert.equal(value, load.value(id), `the value of ${id}`);
  assert.equal(new Set(puts.map(({ id }) => id)).size, puts.length, 'each once');
  return log;
}

/**
 * Checks partition 1 of three nodes with the chaos checker, which also verifies real-time order and chain digests. The
 * log must be complete.
 */
export async function checkEveryNode(ledger: Ledgerline, status: ClusterStatus, load: Load): Promise<void> {
  const { nodes, committed: to = 0 } = status.partitions[0] ?? assert.fail('partition 1');
  const logs = new Map<string, string[]>();
  for (const { id: node } of nodes) {
    const lines: string[] = [];
    let writes = 0;
    for await (const transaction of ledger.tail({ from: 1, to, node, signal: timeoutSignal() })) {
      lines.push(transactionJson(transaction));
      if (transaction.type === TYPE) writes++;
    }
    assert.equal(writes, load.acknowledged.length, `the log of ${node} holds only acknowledged writes`);
    logs.set(node, lines);
  }
  const { verdict, checks } = checkEvidence({
    run: { prefix: '', workloads: [], maxUnavailableMs: Number.POSITIVE_INFINITY, schedule: [] },
    events: [...load.events, { kind: 'end', time: now(), calls: load.calls.length }],
    calls: load.calls,
    serviceCalls: [],
    replicas: nodes.map(({ id: node, digest }) => ({ node, partition: 1, from: 1, to, digest, accounts: {} })),
    problems: [],
    isHistoryCut: false,
    log: (node) => logs.get(node) ?? [],
  });
  assert.deepEqual([verdict, checks.filter((check) => check.status === 'failed' || check.status === 'inconclusive')], ['PASS', []]);
  assert.equal(logs.size, 3);
  assert.ok(load.acknowledged.length > 100, `work was done: ${load.acknowledged.length}`);
}

/** `checkLogs` for the part of the log that no node has compacted. */
export async function checkKeptLogs(cluster: DevCluster, load: Load, ledger: Ledgerline): Promise<void> {
  for (;;) {
    const firsts = await Promise.all(cluster.ids().map((node) => firstOffsetOf(ledger, node, load.partition)));
    try {
      await checkLogs(cluster, load, bySdk(ledger, load.partition), Math.max(...firsts));
      return;
    } catch (error) {
      // A node compacted its log meanwhile. The loop terminates because nothing is being written.
      if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
    }
  }
}

/** Checks that the state of every node holds exactly the acknowledged writes. */
export async function checkStates(cluster: DevCluster, ledger: Ledgerline, load: Load): Promise<void> {
  const expected = load.acknowledged.map(({ id }) => id).sort();
  for (const { id: node } of cluster.nodes()) {
    const found: string[] = [];
    for await (const { key, value } of ledger.state({ partition: load.partition }).range({ prefix: 'w', node })) {
      const id = Buffer.from(key).toString();
      found.push(id);
      assert.equal(Buffer.from(value).toString(), load.value(id), `${node}: the value of ${id}`);
    }
    assert.deepEqual(found, expected, `the state of ${node}`);
  }
}

/** Checks old and new idempotency keys: a retry returns the original offset, and different content is refused. */
export async function checkNamedKeys(ledger: Ledgerline, load: Load): Promise<void> {
  const { partition } = load;
  const named = load.acknowledged.filter(({ isNamed }) => isNamed);
  const step = Math.max(1, Math.floor(named.length / REPEATS));
  for (let at = 0; at < named.length; at += step) {
    const { id, offset } = named[at] ?? assert.fail('within the list');
    const repeat = await ledger.submit({ type: TYPE, deltas: load.deltas(id), key: id, partition });
    assert.deepEqual([repeat.offset, repeat.duplicate], [offset, true], `the repeat of ${id}`);
  }
  const [{ id, offset } = assert.fail('a named key')] = named;
  await assert.rejects(ledger.submit({ type: TYPE, data: 'something else', key: id, partition }), { code: 'KEY_REUSED', offset });
}

/** Checks that nothing needs repair or an operator's attention, and that all nodes have the same history. */
export async function checkHealthy(cluster: DevCluster, ledger: Ledgerline, onAttention?: (line: string) => Promise<void>): Promise<void> {
  let attention: readonly string[] = [];
  let partitions: ClusterStatus['partitions'] = [];
  // One loop, because a read or the scrubber can find corruption in an old segment at any time. For the same reason,
  // the assertions use the response that reported none.
  const isHealthy = async (): Promise<boolean> => {
    ({ attention } = (await commandsOf(cluster).json('status')) as { attention: string[] });
    if (attention[0] !== undefined) await onAttention?.(attention[0]);
    if (attention.length > 0) return false;
    ({ partitions } = await ledger.status());
    return partitions.every(({ nodes }) => nodes.every(({ storage, digest }) => storage?.damagedRanges === 0 && digest !== ''));
  };
  await until('the cluster is healthy', isHealthy, 40_000).catch((cause: unknown) => {
    throw new Error(`status still reports: ${attention.join('; ') || JSON.stringify(partitions)}`, { cause });
  });
  for (const { partition, nodes } of partitions) {
    for (const { id, storage, digest } of nodes) {
      const name = `${id}, partition ${partition}`;
      assert.deepEqual([storage?.damage, storage?.damagedRanges, storage?.claim, storage?.diverged], [[], 0, undefined, []], name);
      assert.equal(digest, nodes[0]?.digest, `the chain digest of ${name}`);
    }
  }
}

/**
 * Checks that all nodes take identical snapshots, and that these pass verification. Corrupt snapshots are deleted as a
 * side effect.
 */
export async function checkSnapshots(cluster: DevCluster): Promise<void> {
  const commands = commandsOf(cluster);
  for (const _ of ['one to replace the damaged one', 'one to drop it']) {
    const taken = (await commands.json('snapshot', 'now', '--partition', '1')) as {
      nodes: { snapshot: { stateDigest: string; fileDigest: string } | null }[];
    };
    for (const digest of ['stateDigest', 'fileDigest'] as const) {
      const digests = taken.nodes.map(({ snapshot }) => snapshot?.[digest]);
      assert.deepEqual(digests, Array(digests.length).fill(digests[0] ?? 'one on every node'), digest);
    }
  }
  const verified = await commands.run('snapshot', 'verify', '--partition', '1');
  assert.equal(verified.code, 0, verified.out + verified.err);
}
