// A long list without receipts is first sent as a bulk attempt. Whatever the node answers, the list must end as it does
// when each item has a call from the start.
import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { createHash } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { getEventListeners } from 'node:events';
import { describe, type TestContext, test } from 'node:test';
import { type AccountTransferStatus, Ledgerline, type LedgerlineEvents, type Tracer } from '@ledgerline/client';
import type { IdentifiedResult, WireRefusal, WireResult } from '@ledgerline/client/internal';
import { INVALID_SPAN_CONTEXT, trace } from '@opentelemetry/api';
import { BasicTracerProvider, SamplingDecision } from '@opentelemetry/sdk-trace-base';
import { BulkAttempt } from '#client-sdk/dist/src/submit/bulk-attempt.js';
import { SubmitSender } from '#client-sdk/dist/src/submit/submit-sender.js';
import { encodeSubmitResponse, type ResultRun } from '../../../../rpc/protocol/submit-codec.ts';
import { LIMITS } from '../../../support/fake-log.ts';
import type { FakeCluster, FakeNode } from '../../../support/fake-server.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { sized } from '../../../support/property-runs.ts';
import { eachWithCluster } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';

const LENGTH = 600;
const RUN_MAX = 64;
const BALANCES = [2, 1, 1];

interface Attempt {
  /** The position of the item in the list, and how often the node has received it before. */
  readonly item: number;
  readonly earlier: number;
  readonly commit: () => WireResult;
  readonly node: FakeNode;
}

type Script = (attempt: Attempt) => WireResult | 'lost';

function refused(code: WireRefusal['code'], outcome: WireRefusal['outcome'] = 'none'): WireRefusal {
  return { kind: 'refused', code, outcome };
}

/** Commits, but sends no result. */
function silently({ commit }: Attempt): 'lost' {
  commit();
  return 'lost';
}

function listOf(length: number, first = 0) {
  return Array.from({ length }, (_, at) => ({ key: String(first + at), from: 'a', to: 'b', amount: 5n }));
}

/** Like a node, it reports new commits as runs, and after all other results. */
function runsOf(results: readonly IdentifiedResult[]): ResultRun[] {
  const runs: { id: number; result: WireResult & { offset: number }; count: number }[] = [];
  const others: IdentifiedResult[] = [];
  for (const { id, result } of results) {
    const last = runs.at(-1);
    if (result.kind !== 'committed' || result.duplicate) others.push({ id, result });
    else if (last !== undefined && last.count < RUN_MAX && id === last.id + last.count) last.count++;
    else runs.push({ id, result, count: 1 });
  }
  const encoded = runs.map((run) => ({ ...run, balances: Uint8Array.from(Array(run.count).fill(BALANCES).flat()) }));
  return [...encoded.slice(0, 1), ...others, ...encoded.slice(1)];
}

function summary(status: AccountTransferStatus): string {
  if (status.ok) return `${status.offset}${status.duplicate ? ' duplicate' : ''}`;
  const { code, outcome, attempts, key } = status.error;
  return `${code} ${outcome} ${attempts} ${String(key)}`;
}

describe('a bulk attempt', () => {
  let cluster: FakeCluster;
  eachWithCluster((world) => ({ cluster } = world), { nodes: 1 });

  /** Returns a new client with an open stream, and a new log, which lists the items in the order of their commits. */
  async function prepare(script: Script, defaultDeadlineMs = 10_000, tracer?: Tracer): Promise<{ ledger: Ledgerline; log: number[] }> {
    const node = cluster.node('n1');
    const ledger = await Ledgerline.connect(cluster.url, { defaultDeadlineMs, ...(tracer && { tracer }) });
    node.submitScript = () => undefined;
    node.responseScript = () => undefined;
    await ledger.submit({ type: 't', data: '' });
    const log: number[] = [];
    const received = new Map<number, number>();
    node.submitMessages = [];
    node.submitScript = ({ bytes }) => {
      const item = Number(Buffer.from(parseEnvelope(bytes, LIMITS).accounts?.keyBytes ?? []));
      const earlier = received.get(item) ?? 0;
      received.set(item, earlier + 1);
      const duplicate = earlier > 0 && log.includes(item);
      const commit = (): WireResult => ({ kind: 'committed', offset: duplicate ? log.indexOf(item) + 1 : log.push(item), duplicate });
      return script({ item, earlier, commit, node });
    };
    node.responseScript = (results) =>
      encodeSubmitResponse({ hello: undefined, partition: 1, appliedOffset: 0, leader: 'n1', results: runsOf(results) });
    return { ledger, log };
  }

  /** Runs `use` without and with bulk attempts. Returns the common result. */
  async function compare(
    t: TestContext,
    script: Script,
    use: (ledger: Ledgerline, signal?: AbortSignal) => Promise<AccountTransferStatus[]>,
  ) {
    const sent = t.mock.method(BulkAttempt.prototype, 'encode');
    const runs = [];
    const { signal } = new AbortController();
    const disabled = t.mock.method(SubmitSender.prototype, 'canSendBulk', () => false);
    for (const isBulk of [false, true]) {
      if (isBulk) disabled.mock.restore();
      const { ledger, log } = await prepare(script);
      const results = (await use(ledger, signal)).map(summary);
      await ledger.close();
      runs.push({ results, log, messages: cluster.node('n1').submitMessages.splice(0) });
      assert.equal(sent.mock.callCount() > 0, isBulk);
      assert.deepEqual(getEventListeners(signal, 'abort'), []);
    }
    assert.deepEqual(runs[1], runs[0]);
    return runs[1] as (typeof runs)[number];
  }

  const sendList = (ledger: Ledgerline, signal?: AbortSignal, deadlineMs?: number) =>
    ledger.accounts().transferMany(listOf(LENGTH), { receipts: false, signal, deadlineMs });

  const breaksAt =
    (first: number): Script =>
    (attempt) => {
      if (attempt.earlier > 0 || attempt.item < first) return attempt.commit();
      if (attempt.item === LENGTH - 1) setImmediate(() => attempt.node.breakStreams());
      return attempt.item < 400 ? silently(attempt) : 'lost';
    };

  const SCRIPTS: Record<string, [script: Script, item: number, expected: string]> = {
    'everything commits': [({ commit }) => commit(), 599, '600'],
    'an item is invalid': [({ item, commit }) => (item === 300 ? refused('INVALID') : commit()), 300, 'INVALID none 1 300'],
    'the leader is overloaded halfway': [
      ({ item, earlier, commit }) => (item >= 300 && earlier === 0 ? refused('OVERLOADED') : commit()),
      599,
      '600',
    ],
    'leadership is lost after the commits': [
      (attempt) =>
        attempt.item >= 100 && attempt.earlier === 0 && silently(attempt) ? refused('LEADERSHIP_LOST', 'unknown') : attempt.commit(),
      100,
      '101 duplicate',
    ],
    'the stream breaks before any result': [breaksAt(0), 399, '400 duplicate'],
    'the stream breaks after some results': [breaksAt(200), 400, '401'],
    'the retry of a lost attempt is forbidden': [
      (attempt) => (attempt.earlier === 0 ? breaksAt(200)(attempt) : refused('FORBIDDEN')),
      200,
      'FORBIDDEN unknown 2 200',
    ],
  };
  for (const [name, [script, item, expected]] of Object.entries(SCRIPTS)) {
    test(`ends like separate calls if ${name}`, async (t) => {
      const { results, log } = await compare(t, script, sendList);
      assert.equal(results[item], expected);
      assert.deepEqual(
        log,
        [...new Set(log)].sort((left, right) => left - right),
      );
    });
  }

  const stallsAt200: Script = (attempt) => (attempt.item < 200 || attempt.earlier > 0 ? attempt.commit() : silently(attempt));

  test('leaves its unanswered items in doubt at the deadline, until a later list commits them', async (t) => {
    const { results } = await compare(t, stallsAt200, async (ledger, signal) => {
      const refusedAlone = async () => {
        const { submitScript } = cluster.node('n1');
        cluster.node('n1').submitScript = () => refused('FORBIDDEN');
        const statuses = await ledger.accounts().transferMany(listOf(1, 200), { receipts: false });
        cluster.node('n1').submitScript = submitScript;
        return statuses;
      };
      return [
        ...(await sendList(ledger, signal, 300)),
        ...(await refusedAlone()),
        ...(await sendList(ledger, signal)),
        ...(await refusedAlone()),
      ];
    });
    assert.deepEqual(
      [199, 200, LENGTH, LENGTH + 201, 2 * LENGTH + 1].map((at) => results[at]),
      ['200', 'DEADLINE unknown 1 200', 'FORBIDDEN unknown 1 200', '201 duplicate', 'FORBIDDEN none 1 200'],
    );
  });

  test('reports its unanswered items as unknown if the client is closed', async (t) => {
    const { results } = await compare(t, stallsAt200, async (ledger, signal) => {
      const statuses = sendList(ledger, signal);
      await until(() => cluster.node('n1').submitMessages.length > 0, 'the list is sent');
      await ledger.committedOffset();
      await ledger.close();
      return statuses;
    });
    assert.deepEqual([results[199], results[200]], ['200', 'CLOSED unknown 1 200']);
  });

  const HOOKS = ['start', 'event', 'end'] as const;
  const ACTIONS = ['abort', 'close', 'transfer'] as const;
  const DECISIONS = [SamplingDecision.NOT_RECORD, SamplingDecision.RECORD, SamplingDecision.RECORD_AND_SAMPLED];

  /** Sends a list, and runs the action inside a hook that the seed selects. Returns all that is observable. */
  async function observe(action: (typeof ACTIONS)[number], seed: number) {
    const random = createHash('shake256', { outputLength: 2 * LENGTH })
      .update(`${action} ${seed}`)
      .digest();
    const hook = HOOKS[seed % HOOKS.length];
    // The first seeds act within a run of an attempt that has not been expanded.
    const isPlain = seed < HOOKS.length;
    const actAt = hook === 'end' || isPlain ? random.readUInt8(0) : [0, RUN_MAX - 1, 350, LENGTH - 1][random.readUInt8(0) % 4];
    const script = Object.values(SCRIPTS)[isPlain ? 0 : random.readUInt8(1) % 4]?.[0] as Script;
    const observed: string[] = [];
    let [hookCalls, spans] = [0, 0];
    let act: (() => unknown) | undefined;
    let acted: unknown;
    const onHook = (name: typeof hook): void => {
      if (act !== undefined && name === hook && hookCalls++ === actAt) acted = act();
    };
    const tracer = new BasicTracerProvider({
      idGenerator: { generateTraceId: () => 'a'.repeat(32), generateSpanId: () => String(++spans).padStart(16, '0') },
      sampler: {
        shouldSample: () => {
          const choice = random.readUInt8(spans);
          onHook('start');
          if (choice < 8) throw new Error('the sampler failed');
          return { decision: DECISIONS[choice % DECISIONS.length] as SamplingDecision };
        },
      },
      spanProcessors: [
        {
          onStart: () => undefined,
          onEnd: (span) => {
            observed.push(JSON.stringify([span.name, span.spanContext(), span.attributes, span.status]));
            onHook('end');
          },
          shutdown: async () => undefined,
          forceFlush: async () => undefined,
        },
      ],
    }).getTracer('payments');
    const { ledger, log } = await prepare(script, 10_000, tracer);
    observed.length = 0;
    const caller = new AsyncLocalStorage<string>();
    const keys: string[] = [];
    const onEvent = (message: unknown): void => {
      const event = message as LedgerlineEvents['ledgerline:submit'];
      if (caller.getStore() === 'list') keys.push(String(event.key));
      observed.push(JSON.stringify([caller.getStore(), Object.entries({ ...event, durationMs: event.durationMs > 0 })]));
      onHook('event');
    };
    const own = new AbortController();
    act = {
      abort: () => own.abort(),
      close: () => ledger.close(),
      transfer: () =>
        caller.run('other', () => ledger.accounts().transfer({ key: '50', from: 'a', to: 'b', amount: 5n }, { receipts: false })),
    }[action];
    subscribe('ledgerline:submit', onEvent);
    try {
      const results = (await caller.run('list', () => sendList(ledger, own.signal))).map(summary);
      await acted;
      assert.ok(hookCalls > Number(actAt), 'the action has run');
      assert.equal(new Set(keys).size, keys.length);
      for (const item of log) assert.ok(keys.includes(String(item)) && !results[item]?.includes('none'), `${item}: ${results[item]}`);
      assert.deepEqual(getEventListeners(own.signal, 'abort'), []);
      return { results, log, observed, spans, traces: cluster.node('n1').traces.splice(0) };
    } finally {
      unsubscribe('ledgerline:submit', onEvent);
      caller.disable();
      await ledger.close();
    }
  }

  for (const action of ACTIONS) {
    test(`ends like separate calls if a subscriber or the tracer calls ${action}`, async (t) => {
      const sent = t.mock.method(BulkAttempt.prototype, 'encode');
      for (let seed = 0; seed < sized({ quick: 3, full: 12 }); seed++) {
        const disabled = t.mock.method(SubmitSender.prototype, 'canSendBulk', () => false);
        const expected = await observe(action, seed);
        disabled.mock.restore();
        sent.mock.resetCalls();
        assert.deepEqual({ seed, ...(await observe(action, seed)) }, { seed, ...expected });
        assert.equal(sent.mock.callCount(), HOOKS[seed % HOOKS.length] === 'start' ? 0 : 1);
      }
    });
  }

  test('commits the rest of a run after a subscriber has aborted another list', async (t) => {
    const script: Script = (attempt) => (attempt.item < LENGTH ? 'lost' : attempt.commit());
    const { results } = await compare(t, script, async (ledger) => {
      const controller = new AbortController();
      const abort = (): void => controller.abort();
      const stalled = sendList(ledger, controller.signal);
      subscribe('ledgerline:submit', abort);
      const committed = await ledger.accounts().transferMany(listOf(LENGTH, LENGTH), { receipts: false });
      unsubscribe('ledgerline:submit', abort);
      return [...(await stalled), ...committed];
    });
    assert.deepEqual([results[0], results[LENGTH + 1], results.at(-1)], ['ABORTED unknown 1 0', '2', '600']);
  });

  for (const code of ['ABORTED', 'CLOSED']) {
    test(`sends nothing if it is ${code} in the tick of the call`, async () => {
      const { ledger, log } = await prepare(({ commit }) => commit());
      const controller = new AbortController();
      const statuses = sendList(ledger, controller.signal);
      await Promise.resolve();
      if (code === 'ABORTED') controller.abort();
      else await ledger.close();
      assert.deepEqual(
        (await statuses).map(summary),
        listOf(LENGTH).map(({ key }) => `${code} none 0 ${key}`),
      );
      if (code === 'ABORTED') await ledger.accounts().transferMany(listOf(1, LENGTH), { receipts: false });
      assert.deepEqual([log, getEventListeners(controller.signal, 'abort')], [code === 'ABORTED' ? [LENGTH] : [], []]);
      await ledger.close();
    });
  }

  for (const isExpanded of [false, true]) {
    test(`precedes later calls of its tick${isExpanded ? ' if another list is aborted' : ''}`, async () => {
      const { ledger, log } = await prepare(({ commit }) => commit());
      const other = new AbortController();
      const send = (length: number, first: number, signal?: AbortSignal) =>
        ledger.accounts().transferMany(listOf(length, first), { receipts: false, signal });
      const lists = isExpanded ? [send(LENGTH, 5_000, other.signal)] : [];
      lists.push(send(LENGTH, 0, new AbortController().signal), send(LENGTH, LENGTH), send(2, 2 * LENGTH));
      other.abort();
      await Promise.all(lists);
      assert.deepEqual(log, [...Array(2 * LENGTH + 2).keys()]);
      await ledger.close();
    });
  }

  test('gives each unsampled span its own attributes, and ends it', async () => {
    const attributes = new Set<unknown>();
    let ended = 0;
    const startSpan: Tracer['startSpan'] = (_name, options) => {
      attributes.add(options?.attributes);
      return Object.assign(trace.wrapSpanContext(INVALID_SPAN_CONTEXT), { end: () => ended++ });
    };
    const { ledger } = await prepare(({ commit }) => commit(), 10_000, { startSpan });
    await sendList(ledger);
    // `prepare` submits once.
    assert.deepEqual([attributes.size, ended], [LENGTH + 1, LENGTH + 1]);
    await ledger.close();
  });

  test('skips an invalid item', async (t) => {
    const { results } = await compare(
      t,
      ({ commit }) => commit(),
      (ledger, signal) =>
        ledger.accounts().transferMany(
          listOf(LENGTH).map((item, at) => (at === 300 ? { ...item, amount: -1n } : item)),
          { receipts: false, signal },
        ),
    );
    assert.deepEqual([results[299], results[300]?.split(' ', 2), results[301]], ['300', ['INVALID', 'none'], '301']);
  });

  const SPLITS = [
    [10_000, [1_024, 7_168, 8_192]],
    [9_999, [1_024, 4_096, 3_072, 1_024, 4_096, 3_072]],
  ] as const;
  for (const [deadlineMs, messages] of sized({ quick: [SPLITS[0]], full: [...SPLITS] })) {
    test(`two lists take messages of ${messages}, with a deadline of ${deadlineMs} ms`, async (t) => {
      const { ledger, log } = await prepare(({ commit }) => commit(), deadlineMs);
      let now = performance.now();
      t.mock.method(performance, 'now', () => now);
      const send = (first: number, length: number) => ledger.accounts().transferMany(listOf(length, first), { receipts: false });
      for (const first of [0, 8_192]) assert.ok((await send(first, 8_192)).every((one, at) => one.ok && one.offset === first + at + 1));
      assert.deepEqual([cluster.node('n1').submitMessages.splice(0), log.length], [messages, 2 * 8_192]);
      now += 1_000;
      await send(20_000, 1_100);
      assert.deepEqual(cluster.node('n1').submitMessages, [1_024, 76]);
      await ledger.close();
    });
  }

  test('a large message that fails quickly does not let the next list begin large', async (t) => {
    const { ledger } = await prepare(({ item, commit }) => (item >= 1_024 && item < 6_000 ? refused('FORBIDDEN') : commit()));
    const now = performance.now();
    t.mock.method(performance, 'now', () => now);
    await ledger.accounts().transferMany(listOf(6_000), { receipts: false });
    await ledger.accounts().transferMany(listOf(1_100, 6_000), { receipts: false });
    assert.deepEqual(cluster.node('n1').submitMessages, [1_024, 4_976, 1_024, 76]);
    await ledger.close();
  });
});
