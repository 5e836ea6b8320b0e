// Runs the fault proxy in a thread of its own. On the event loop of the workloads, a backlog of calls would delay the
// heartbeats between nodes, which causes elections and thus a larger backlog. Calls block until the thread has
// responded, so a rule is in effect when `apply` returns.
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { ProxyChannel, ProxyMethods } from './proxy-worker.ts';
import type { Link, LinkEffect, LinkRule, Network } from './target.ts';

/** The timeout of a call. The thread responds immediately unless it has crashed. */
const RESPONSE_MS = 60_000;

export class ProxyThread implements Network {
  readonly #worker: Worker;
  readonly #channel: ProxyChannel;
  #nextRule = 1;
  #isClosed = false;

  /** `onCrash` receives an exception that ended the thread. */
  constructor(onCrash: (error: Error) => void) {
    const { port1, port2 } = new MessageChannel();
    this.#channel = { port: port1, hasResponse: new Int32Array(new SharedArrayBuffer(4)) };
    const workerData: ProxyChannel = { ...this.#channel, port: port2 };
    this.#worker = new Worker(new URL(import.meta.resolve('#bin/chaos-proxy.mjs')), { workerData, transferList: [port2], execArgv: [] });
    this.#worker.on('error', (error) => {
      this.#isClosed = true;
      onCrash(error);
    });
  }

  /**
   * Opens a client port and a peer port that forward to these ports of the node, and returns their numbers. The node
   * takes over the client port of `replaced`, if that is given.
   */
  listen(node: string, ports: Readonly<Record<'client' | 'peer', number>>, replaced?: string): Record<'client' | 'peer', number> {
    return this.#call('listen', node, ports, replaced);
  }

  apply(links: readonly Link[], effect: LinkEffect): LinkRule {
    const id = this.#nextRule++;
    this.#call('apply', id, links, effect);
    let totals: ReturnType<LinkRule['affected']> | undefined;
    return {
      affected: () => totals ?? this.#call('affected', id),
      remove: () => {
        if (!this.#isClosed) totals ??= this.#call('remove', id);
      },
    };
  }

  reset(links: readonly Link[]): number {
    return this.#call('reset', links);
  }

  removeRules(): void {
    if (!this.#isClosed) this.#call('removeRules');
  }

  /** Closes all ports and connections. Idempotent. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#worker.terminate();
  }

  #call<Name extends keyof ProxyMethods>(method: Name, ...args: Parameters<ProxyMethods[Name]>): Awaited<ReturnType<ProxyMethods[Name]>> {
    if (this.#isClosed) throw new Error('the proxy has stopped');
    const { port, hasResponse } = this.#channel;
    Atomics.store(hasResponse, 0, 0);
    port.postMessage({ method, args });
    const deadline = performance.now() + RESPONSE_MS;
    // A late notification for the previous response can wake this thread early.
    while (Atomics.wait(hasResponse, 0, 0, deadline - performance.now()) === 'ok');
    const response = receiveMessageOnPort(port)?.message;
    this.#isClosed = response === undefined;
    if (response === undefined || 'error' in response) throw new Error(`the proxy failed: ${response?.error ?? 'it does not respond'}`);
    return response.value;
  }
}
