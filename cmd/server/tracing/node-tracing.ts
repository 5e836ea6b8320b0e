// The spans of a node: one for each transaction that its client traces, with a child span for each step. They are
// created when the response is sent, from timestamps recorded earlier. The OpenTelemetry SDK exports them, or drops
// them if the collector is too slow, so no transaction waits. The SDK reads its OTEL_* variables from `process.env`.
import { performance } from 'node:perf_hooks';
import { type Context, ROOT_CONTEXT, SpanKind, SpanStatusCode, TraceFlags, type Tracer, trace } from '@opentelemetry/api';
import { type ExportResult, ExportResultCode, getNumberFromEnv, parseTraceParent } from '@opentelemetry/core';
import { OTLPTraceExporter as GrpcExporter } from '@opentelemetry/exporter-trace-otlp-grpc';
import { OTLPTraceExporter as JsonExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { OTLPTraceExporter as ProtobufExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from '@opentelemetry/resources';
import { BasicTracerProvider, BatchSpanProcessor, type SpanExporter } from '@opentelemetry/sdk-trace-base';
import type { WireResult } from '#protocol';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import type { SubmitTracer } from '../../../rpc/events.ts';
import { VERSION } from '../../../rpc/version.ts';
import { EntryClock, type EntryTimes } from './entry-times.ts';
import type { OtlpProtocol } from './tracing-settings.ts';

/** The export queue size. Further spans are dropped. */
const QUEUE_MAX = 16 * 1024;
/** The batching delay of the exporter. */
const BATCH_DELAY_MS = 1_000;
/** Shorter parts of headers and URLs are not treated as secrets: they would match ordinary words. */
const SECRET_LENGTH_MIN = 6;

const EXPORTERS = { 'http/json': JsonExporter, 'http/protobuf': ProtobufExporter, grpc: GrpcExporter } as const;

export interface NodeTracingOptions {
  /** Id of this node. */
  readonly node: string;
  /** The collector's URL. */
  readonly endpoint: string;
  /** Default: `http/json`. */
  readonly protocol?: OtlpProtocol;
  /** Called when exports start to fail. The reason contains no credentials. */
  readonly failed: (reason: string) => void;
  readonly recovered: () => void;
}

export class NodeTracing implements SubmitTracer {
  readonly steps = new EntryClock();
  readonly #provider: BasicTracerProvider;
  readonly #tracer: Tracer;

  constructor({ node, endpoint, protocol = 'http/json', failed, recovered }: NodeTracingOptions) {
    const report = (error: unknown): void => failed(withoutCredentials(messageOf(error), endpoint));
    const exporter = monitored(new EXPORTERS[protocol]({ url: endpoint }), report, recovered);
    const own = resourceFromAttributes({ 'service.name': 'ledgerline', 'service.version': VERSION, 'service.instance.id': node });
    const batching = {
      maxQueueSize: numberFromEnv('OTEL_BSP_MAX_QUEUE_SIZE', { min: 1 }) ?? QUEUE_MAX,
      scheduledDelayMillis: numberFromEnv('OTEL_BSP_SCHEDULE_DELAY', { min: 0 }) ?? BATCH_DELAY_MS,
    };
    // The default sampler follows the client's decision. OTEL_TRACES_SAMPLER can drop more.
    this.#provider = new BasicTracerProvider({
      resource: defaultResource()
        .merge(own)
        .merge(detectResources({ detectors: [envDetector] })),
      spanProcessors: [new BatchSpanProcessor(exporter, batching)],
    });
    this.#tracer = this.#provider.getTracer('ledgerline', VERSION);
  }

  received(partition: number, traceparent: string): (result: WireResult) => void {
    const parent = parseTraceParent(traceparent);
    if (parent === null || (parent.traceFlags & TraceFlags.SAMPLED) === 0) return () => undefined;
    const received = performance.now();
    const context = trace.setSpanContext(ROOT_CONTEXT, { ...parent, isRemote: true });
    return (result) => this.#recordSpans(context, { partition, received, answered: performance.now(), result });
  }

  /** Flushes the queued spans. */
  close(): Promise<void> {
    return this.#provider.shutdown();
  }

  #recordSpans(parent: Context, { partition, received, answered, result }: CompletedSubmit): void {
    // Recompute the clock offset each time, because the system clock can be stepped relative to the monotonic clock.
    const wallClock = Date.now() - performance.now();
    const span = this.#tracer.startSpan(
      'submit',
      {
        kind: SpanKind.SERVER,
        startTime: wallClock + received,
        attributes: { 'messaging.system': 'ledgerline', 'messaging.destination.partition.id': String(partition) },
      },
      parent,
    );
    if (result.kind === 'refused') {
      span.setAttributes({ 'error.type': result.code, 'ledgerline.outcome': result.outcome });
      span.setStatus({ code: SpanStatusCode.ERROR });
    } else {
      const { offset, duplicate } = result;
      span.setAttributes({ 'ledgerline.outcome': 'committed', 'ledgerline.offset': offset, 'ledgerline.duplicate': duplicate });
      const times = duplicate ? undefined : this.steps.timesAt(partition, offset);
      const own = trace.setSpan(parent, span);
      for (const { name, from, to } of times === undefined ? [] : stepsOf(times, received, answered))
        this.#tracer.startSpan(name, { startTime: wallClock + from }, own).end(wallClock + to);
    }
    span.end(wallClock + answered);
  }
}

/** `undefined` if the variable is unset or invalid. */
function numberFromEnv(name: string, { min }: { readonly min: number }): number | undefined {
  const value = getNumberFromEnv(name);
  return value !== undefined && value >= min ? value : undefined;
}

interface CompletedSubmit {
  readonly partition: number;
  /** Milliseconds on the monotonic clock, like `answered`. */
  readonly received: number;
  readonly answered: number;
  readonly result: WireResult;
}

/** Each step starts where the previous one ends. Steps that had not finished when the response was sent are omitted. */
function stepsOf({ appended, writing, synced, committed }: EntryTimes, received: number, answered: number) {
  const ends = [
    ['admit', appended],
    ['append', writing],
    ['sync', synced],
    ['commit', committed],
    ['apply', committed === undefined ? undefined : answered],
  ] as const;
  const steps: { readonly name: string; readonly from: number; readonly to: number }[] = [];
  let from = received;
  for (const [name, to] of ends) {
    if (to === undefined) break;
    steps.push({ name, from, to });
    from = to;
  }
  return steps;
}

/** Errors of the HTTP client and of the collector may quote the URL or a header. */
function withoutCredentials(message: string, endpoint: string): string {
  const { OTEL_EXPORTER_OTLP_HEADERS, OTEL_EXPORTER_OTLP_TRACES_HEADERS } = process.env;
  const urlSecrets = endpoint.replace(/^\w+:\/\/([^/]*@)?[^/?#]*/, '$1').replace('/v1/traces', '');
  const parts = [OTEL_EXPORTER_OTLP_HEADERS, OTEL_EXPORTER_OTLP_TRACES_HEADERS, urlSecrets].join().split(/%[\da-f]{2}|[^\w.~-]/i);
  const secrets = parts.filter(({ length }) => length >= SECRET_LENGTH_MIN).sort((a, b) => b.length - a.length);
  return secrets.reduce((rest, secret) => rest.replaceAll(secret, '(left out)'), message);
}

/** Wraps `exporter` to report when it begins to fail, and when it recovers. */
function monitored(exporter: SpanExporter, failed: (error: unknown) => void, recovered: () => void): SpanExporter {
  let isFailing = false;
  const onResult = ({ code, error }: ExportResult): void => {
    const fails = code === ExportResultCode.FAILED;
    if (fails && !isFailing) failed(error);
    if (!fails && isFailing) recovered();
    isFailing = fails;
  };
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        onResult(result);
        done(result);
      }),
    shutdown: () => exporter.shutdown(),
    forceFlush: async () => exporter.forceFlush?.(),
  };
}
