// The client's spans, recorded with the real OpenTelemetry SDK.
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { context, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { AlwaysOffSampler, BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

describe('spans of submits', () => {
  const exporter = new InMemorySpanExporter();
  const provider = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
  const tracer = provider.getTracer('payments');
  let cluster: FakeCluster;

  eachWithCluster((world) => {
    ({ cluster } = world);
  });
  before(() => context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable()));
  after(() => context.disable());
  beforeEach(() => exporter.reset());

  async function traced<T>(work: (ledger: Ledgerline) => Promise<T>, options: Parameters<typeof Ledgerline.connect>[1]): Promise<T> {
    const ledger = await Ledgerline.connect(cluster.url, options);
    try {
      return await work(ledger);
    } finally {
      await ledger.close();
    }
  }

  test('a submit is a child of the active span, and each attempt propagates the trace context to the node', async () => {
    let refusals = 1;
    cluster.node('n1').submitScript = () => (refusals-- > 0 ? { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } : undefined);
    const parent = tracer.startSpan('pay');
    await traced(
      (ledger) => context.with(trace.setSpan(context.active(), parent), () => ledger.submit({ type: 'transfer.v1', data: 'd' })),
      {
        tracer,
      },
    );
    const [span] = exporter.getFinishedSpans();
    assert.ok(span !== undefined);
    assert.equal(span.parentSpanContext?.spanId, parent.spanContext().spanId);
    assert.deepEqual([span.name, span.kind, span.status.code], ['submit transfer.v1', SpanKind.PRODUCER, SpanStatusCode.UNSET]);
    assert.deepEqual(span.attributes, {
      'messaging.system': 'ledgerline',
      'messaging.operation.name': 'submit',
      'messaging.operation.type': 'send',
      'messaging.destination.name': 'transfer.v1',
      'messaging.destination.partition.id': '1',
      'ledgerline.outcome': 'committed',
      'ledgerline.attempts': 2,
      'ledgerline.offset': 1,
    });
    const { traceId, spanId } = span.spanContext();
    const traceparent = `00-${traceId}-${spanId}-01`;
    assert.deepEqual(cluster.node('n1').traces, [
      { id: 1, traceparent },
      { id: 2, traceparent },
    ]);
  });

  for (const step of ['onStart', 'onEnd'] as const)
    test(`a payment commits and returns its receipt even if ${step} of a span processor throws`, async () => {
      const broken = {
        onStart: () => undefined,
        onEnd: () => undefined,
        shutdown: async () => undefined,
        forceFlush: async () => undefined,
        [step]: () => {
          throw new Error('no spans today');
        },
      };
      const throwing = new BasicTracerProvider({ spanProcessors: [broken] }).getTracer('payments');
      const { offset } = await traced((ledger) => ledger.submit({ type: 't', data: 'd' }, { deadlineMs: 2_000 }), { tracer: throwing });
      assert.equal(offset, 1);
    });

  test('the span of a failed submit has its code and outcome, but not its key or locks', async () => {
    await traced(
      async (ledger) => {
        await ledger.submit({ type: 't', deltas: [{ put: 'secret-account', value: 'secret-value' }], key: 'secret-key', header: 4711 });
        await failureOf(ledger.submit({ type: 't', deltas: [{ put: 'secret-account', value: 'other' }], seen: 0 }));
      },
      { tracer },
    );
    const [, failed] = exporter.getFinishedSpans();
    assert.equal(failed?.status.code, SpanStatusCode.ERROR);
    assert.equal(failed.attributes['error.type'], 'CONFLICT');
    assert.equal(failed.attributes['ledgerline.outcome'], 'none');
    const all = JSON.stringify(
      exporter.getFinishedSpans().map(({ name, attributes, status, events }) => ({ name, attributes, status, events })),
    );
    assert.doesNotMatch(all, /secret|4711/);
  });

  test('no trace context is sent without sampling or without a tracer', async () => {
    const unsampled = new BasicTracerProvider({ sampler: new AlwaysOffSampler() }).getTracer('payments');
    await traced((ledger) => ledger.submit({ type: 't', data: 'd' }), { tracer: unsampled });
    await traced((ledger) => ledger.submit({ type: 't', data: 'd' }), {});
    assert.deepEqual(cluster.node('n1').traces, []);
  });

  test('a sampled trace context is sent even if its span does not record', async () => {
    const [traceId, spanId] = ['a'.repeat(32), 'b'.repeat(16)];
    const startSpan = () => trace.wrapSpanContext({ traceId, spanId, traceFlags: 1 });
    await traced((ledger) => ledger.submit({ type: 't', data: 'd' }), { tracer: { startSpan } });
    assert.deepEqual(cluster.node('n1').traces, [{ id: 1, traceparent: `00-${traceId}-${spanId}-01` }]);
  });

  test('an invalid tracer is rejected', async () => {
    const wrong = Object.assign({}, { tracer: 'payments' }) as object;
    const error = await failureOf(Ledgerline.connect(cluster.url, wrong));
    assert.equal(error.code, 'INVALID');
    assert.match(error.message, /^tracer: expected/);
  });
});
