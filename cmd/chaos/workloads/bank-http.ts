// The calls of the `bank` workload through the HTTP API. They retry as docs/retries.md prescribes. Each attempt is a
// line of the history, so the checker judges every response of the gateway and not only the last one.
import { setTimeout as sleep } from 'node:timers/promises';
import type { CallOptions } from '@ledgerline/client';
import { z } from 'zod';
import { type Call, effectsSchema } from '../record/calls.ts';
import {
  type AccountOpenings,
  type AccountRequest,
  type AccountWrite,
  annotationsOf,
  type BankApi,
  batchItemOf,
  reversalOf,
} from './bank-api.ts';
import { type GatewayClient, type GatewayRequest, problemResult } from './gateway-client.ts';
import type { CallRequest, Client, ResolveCall, TransferCall, TransferRequest } from './recorder.ts';
import { type WorkloadContext, WRITE_MS } from './workload.ts';

const offset = z.int().positive();
const account = z.object({ id: z.string(), balance: z.string().regex(/^-?\d+$/) });

const RECEIPT = z.union([
  effectsSchema.extend({ offset, duplicate: z.boolean() }).transform(({ offset, duplicate, ...effects }) => ({
    offset,
    ...(duplicate && { duplicate }),
    effects,
  })),
  // The receipt of a retry may lack the effects.
  z.object({ offset, duplicate: z.literal(true), legs: z.never().optional() }),
]);
const BATCH_ITEM = z.union([
  z.object({ ok: z.literal(true), receipt: RECEIPT }).transform(({ receipt }) => ({ status: 200, ...receipt })),
  z
    .object({ ok: z.literal(false), error: z.looseObject({ status: z.int() }) })
    .transform(({ error }) => problemResult(error.status, JSON.stringify(error))),
]);
const RESOLUTION = z.union([
  z.object({ kind: z.literal('committed'), offset }).transform(({ offset }) => ({ result: 'committed', offset })),
  z.object({ kind: z.literal('void') }).transform(() => ({ result: 'void' })),
]);
const ACCOUNT = account.transform(({ id, balance }) => ({ balances: { [id]: balance } }));
const ACCOUNT_PAGE = z
  .object({ items: z.array(account).min(1) })
  .transform(({ items }) => ({ balances: Object.fromEntries(items.map(({ id, balance }) => [id, balance])) }));

/** One logical call: its line of the history, its request, and the schema of its response. */
interface Exchange<Request extends CallRequest> {
  readonly line: Request;
  readonly request: GatewayRequest;
  readonly schema: z.ZodType<object>;
}

export class HttpBankApi implements BankApi {
  /** The highest offset that a gateway has reported as committed. */
  highestOffset = 0;
  readonly #gateway: GatewayClient;
  readonly #context: WorkloadContext;
  #readCount = 0;

  constructor(gateway: GatewayClient, context: WorkloadContext) {
    this.#gateway = gateway;
    this.#context = context;
  }

  open(client: Client, accounts: AccountOpenings, options: CallOptions): Promise<Call> {
    const limit = (value: string | null | undefined) => (value === null ? 'none' : value);
    const body = accounts.map((account) => ({ ...account, min: limit(account.min), max: limit(account.max) }));
    const request = { method: 'POST', path: '/v1/accounts', body } as const;
    return this.#call(client, { line: { op: 'open', accounts }, request, schema: z.object({}) }, options);
  }

  send(client: Client, { request: line }: AccountWrite, options: CallOptions): Promise<Call> {
    const { path, body } = routeOf(line);
    const request = { method: 'POST', path, headers: { 'idempotency-key': line.key }, body: { ...body, ...annotationsOf(line) } } as const;
    return this.#call(client, { line, request, schema: RECEIPT }, options);
  }

  /** Makes one attempt. The workload follows up on each transfer separately. */
  sendBatch(client: Client, lines: readonly TransferRequest[], { signal, deadlineMs = WRITE_MS }: CallOptions): Promise<TransferCall[]> {
    const request = { method: 'POST', path: '/v1/transfer-batches', body: { transfers: lines.map(batchItemOf) } } as const;
    const schema = z.object({ results: z.array(BATCH_ITEM).length(lines.length) });
    return this.#context.recorder.batch(client, lines, async () => {
      const { result } = await this.#gateway.attempt(request, schema, signal ?? AbortSignal.timeout(deadlineMs));
      return 'results' in result ? result.results : lines.map(() => result);
    });
  }

  resolve(client: Client, key: string, options: CallOptions): Promise<ResolveCall> {
    const request = { method: 'POST', path: `/v1/keys/${encodeURIComponent(key)}/resolve` } as const;
    return this.#call(client, { line: { op: 'resolve', key }, request, schema: RESOLUTION }, options);
  }

  /** Alternates between the first account and a page of all accounts, because the API cannot read a chosen set. */
  read(client: Client, [id = '']: readonly string[], options: CallOptions): Promise<unknown> {
    const [path, schema] =
      this.#readCount++ % 2 === 0
        ? [`/v1/accounts/${encodeURIComponent(id)}`, ACCOUNT]
        : [`/v1/accounts?prefix=${encodeURIComponent(this.#context.prefix)}`, ACCOUNT_PAGE];
    return this.#call(client, { line: { op: 'read-balances' }, request: { method: 'GET', path }, schema }, options);
  }

  /** Repeats the request after a connection failure, a 429 or a 5xx, until the deadline. Returns the last attempt. */
  async #call<Request extends CallRequest>(client: Client, { line, request, schema }: Exchange<Request>, options: CallOptions) {
    type Line = Extract<Call, { op: Request['op'] }>;
    const deadline = new AbortController();
    const { signal } = deadline;
    const abort = (): void => deadline.abort();
    const timer = setTimeout(abort, options.deadlineMs ?? WRITE_MS);
    options.signal?.addEventListener('abort', abort);
    let wasInDoubt = false;
    try {
      for (;;) {
        let retryAfterMs: number | undefined;
        const call: Line = await this.#context.recorder.call(client, line, async () => {
          const attempt = await this.#gateway.attempt(request, schema, signal);
          retryAfterMs = attempt.retryAfterMs;
          return attempt.result as Partial<Line>;
        });
        if ('offset' in call && typeof call.offset === 'number') this.highestOffset = Math.max(this.highestOffset, call.offset);
        wasInDoubt ||= call.outcome === 'unknown';
        if (retryAfterMs !== undefined && (await sleep(retryAfterMs, true, { signal }).catch(() => false))) continue;
        // A refusal covers only its own request. The history keeps it, but the workload must still follow up.
        return wasInDoubt && call.outcome === 'refused' ? { ...call, outcome: 'unknown' as const } : call;
      }
    } finally {
      clearTimeout(timer);
    }
  }
}

function routeOf(request: AccountRequest): { readonly path: string; readonly body: object } {
  switch (request.op) {
    case 'transfer':
      return { path: '/v1/transfers', body: request.legs.length === 1 ? { ...request.legs[0] } : { legs: request.legs } };
    case 'hold':
      return { path: '/v1/holds', body: { id: request.hold, from: request.from, to: request.to, amount: request.amount } };
    case 'adjust':
      return { path: '/v1/adjustments', body: { hold: request.hold, by: request.by } };
    case 'capture':
      return { path: '/v1/captures', body: { hold: request.hold, amount: request.amount } };
    case 'release':
      return { path: '/v1/releases', body: { hold: request.hold } };
    case 'reverse':
      return { path: '/v1/reversals', body: reversalOf(request) };
  }
}
