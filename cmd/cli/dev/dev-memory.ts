// `ledgerline dev --memory`: serves an in-memory ledger over HTTP, for tests in other languages. The parent controls it
// through standard input (docs/reference/http-clients.md), so no gateway has a route that drops responses or moves the
// clock.
import { fstatSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemoryLedgerClock } from '@ledgerline/client/testing';
import type { FastifyInstance } from 'fastify';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { type Gateway, startGateway } from '../../gateway/gateway.ts';
import { openGatewayLog } from '../../gateway/gateway-log.ts';
import { memoryLedger } from '../../testkit/memory-ledger.ts';
import type { Context } from '../common/context.ts';
import type { Renderer } from '../common/render.ts';
import { DRAIN_MS, devGatewaySettings } from './dev-gateway.ts';

/** The input can outlast the parent, if a forked process has inherited the pipe. */
const PARENT_POLL_MS = 500;

interface MemoryOptions {
  readonly partitions: number;
  readonly parentPid: number;
  readonly render: Renderer;
}

/** Resolves after an interrupt, the end of a piped input, or the exit of the parent. */
export async function serveFromMemory({ partitions, parentPid, render }: MemoryOptions, context: Context): Promise<void> {
  await using memory = await memoryLedger({ partitions });
  const settings = { ...devGatewaySettings(memory.url, { timeZone: context.timeZone?.name }), isInMemory: true };
  const log = openGatewayLog(process.stderr.fd, 'warn');
  const gateways = new Map<string | undefined, Promise<Gateway>>();
  const gatewayFor = (name?: string): Promise<Gateway> => {
    const caller = name === undefined ? {} : { testCaller: { name, role: 'scoped' as const } };
    const started = gateways.get(name) ?? startGateway({ ...settings, ...caller }, log, (app) => controls.attachTo(app));
    gateways.set(name, started);
    return started;
  };
  const controls = new Controls(memory.clock, gatewayFor);
  const gateway = await gatewayFor();
  const inputEnded = new AbortController();
  const signal = AbortSignal.any([context.signal, inputEnded.signal]);
  // A background job has /dev/null, whose end must not stop it, or a terminal, which it must not read.
  const input = fstatSync(0).isCharacterDevice() ? undefined : process.stdin;
  try {
    const text = [`connect:  export LEDGERLINE_URL='${memory.url}'`, `HTTP API: ${gateway.url}`, 'Ctrl-C discards the ledger.'];
    render.document({ url: memory.url, http: gateway.url }, () => text.join('\n'));
    // A failed input counts as its end.
    const stop = (): void => inputEnded.abort();
    if (input !== undefined) void controls.serve(createInterface({ input }), render).then(stop, stop);
    while (!signal.aborted && process.ppid === parentPid) await sleep(PARENT_POLL_MS, undefined, { signal }).catch(() => undefined);
  } finally {
    input?.destroy();
    await Promise.all([...gateways.values()].map(async (started) => (await started).close(DRAIN_MS)));
  }
}

class Controls {
  readonly #clock: MemoryLedgerClock;
  readonly #gatewayFor: (scopedCaller: string) => Promise<Gateway>;
  #responsesToDrop = 0;

  constructor(clock: MemoryLedgerClock, gatewayFor: (scopedCaller: string) => Promise<Gateway>) {
    this.#gatewayFor = gatewayFor;
    this.#clock = clock;
  }

  /** A response that the node drops would be retried by the gateway, and the HTTP client would never notice. */
  attachTo(app: FastifyInstance): void {
    app.addHook('onSend', ({ method, socket }, _reply, _payload, done) => {
      if (this.#responsesToDrop > 0 && method !== 'GET' && method !== 'HEAD') {
        this.#responsesToDrop--;
        socket.destroy();
      }
      done();
    });
  }

  /** Prints one reply for each line, in order. */
  async serve(lines: AsyncIterable<string>, render: Renderer): Promise<void> {
    for await (const line of lines) {
      const reply = await this.#execute(line.trim()).then(
        (fields) => ({ ok: true, now: this.#clock.now(), ...fields }),
        (error: unknown) => ({ ok: false, error: messageOf(error) }),
      );
      render.document(reply, () => JSON.stringify(reply));
    }
  }

  async #execute(command: string): Promise<{ readonly http?: string }> {
    const name = /^scoped (.+)$/.exec(command)?.[1];
    if (name !== undefined) return { http: (await this.#gatewayFor(name)).url };
    const ms = /^advance (\d+)$/.exec(command)?.[1];
    if (ms !== undefined) await this.#clock.advance(Number(ms));
    else if (command === 'drop-next-response') this.#responsesToDrop++;
    else
      throw new Error(
        'expected `drop-next-response`, `scoped` and a name, or `advance` and a whole number of milliseconds that is not negative',
      );
    return {};
  }
}
