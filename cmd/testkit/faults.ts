// Fault injection between a node and its clients: delayed calls, lost responses, and concurrent writers that commit
// first. The node itself is unmodified.
import { channel } from 'node:diagnostics_channel';
import { OVERTAKING_CHANNEL } from '@ledgerline/client/internal';
import type { CommittedReply, NodeService, PartitionService, SubmitReply, SubmitStream } from '../../consensus/ports/service.ts';
import type { Committed, SubmitResult } from '../../consensus/vocabulary/types.ts';
import type { Delays } from './delays.ts';

/** Replaces a lost response, as if the leader had crashed before it could respond. */
const LOST: SubmitResult = { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown', detail: 'the test ledger dropped the response' };

export class Faults {
  readonly #delays: Delays;
  readonly #concurrentWriters: (() => Promise<void>)[] = [];
  #isWriterRunning = false;
  #responsesToDrop = 0;
  #dropAllDepth = 0;
  #isClosed = false;

  constructor(delays: Delays) {
    this.#delays = delays;
  }

  dropNextResponse(): void {
    this.#responsesToDrop++;
  }

  async dropResponses<T>(during: () => Promise<T>): Promise<T> {
    this.#dropAllDepth++;
    try {
      return await during();
    } finally {
      this.#dropAllDepth--;
    }
  }

  /** Settles as `writer` does, once it has run. */
  addConcurrentWriter(writer: () => Promise<unknown>): Promise<void> {
    return new Promise((resolve, reject) => {
      const run = async (): Promise<void> => void (await writer());
      this.#concurrentWriters.push(() => run().then(resolve, reject));
    });
  }

  /** Returns a proxy of the node that injects the faults. */
  wrap(node: NodeService): NodeService {
    const partitions = new Map<number, PartitionService>();
    return withMethods(node, {
      partition: (number) => {
        const known = partitions.get(number);
        const service = known ?? node.partition(number);
        if (service === undefined || known !== undefined) return service;
        const wrapped = this.#partition(service);
        partitions.set(number, wrapped);
        return wrapped;
      },
    });
  }

  /** Calls that are still delayed never resume. */
  close(): void {
    this.#isClosed = true;
    this.#delays.close();
  }

  #partition(service: PartitionService): PartitionService {
    return withMethods(service, {
      openSubmitStream: () => this.#submits(service.openSubmitStream()),
      lookup: (key, scope) => this.#delayed(() => service.lookup(key, scope)),
      committedOffset: () => this.#delayed(() => service.committedOffset()),
      readApplied: (options) => this.#delayed(() => service.readApplied(options)),
      readState: (query, at, timeoutMs) => this.#delayed(() => service.readState(query, at, timeoutMs)),
      readAccounts: (query, options) => this.#delayed(() => service.readAccounts(query, options)),
      scanAccounts: (...parameters) => this.#delayed(() => service.scanAccounts(...parameters)),
    });
  }

  #submits(stream: SubmitStream): SubmitStream {
    let isClosed = false;
    /** Keeps the transactions of one stream in order, whatever their delays. */
    let delayed = Promise.resolve();
    return {
      submit: (submissions, reply, committed, requestId) => {
        const submit = (): void => {
          if (!isClosed && !this.#isClosed)
            stream.submit(submissions, this.#droppingReply(reply), committed && this.#droppingRuns(committed, reply), requestId);
        };
        if (!this.#delays.any && this.#concurrentWriters.length === 0) {
          submit();
          return;
        }
        delayed = delayed.then(() => this.#delays.pause());
        void delayed.then(() => this.#runConcurrentWriter()).then(submit);
      },
      close: () => {
        isClosed = true;
        stream.close();
      },
    };
  }

  #droppingReply(reply: SubmitReply): SubmitReply {
    return (position, result, isVoid) => {
      const isDecline = result.kind === 'refused' && result.code === 'DECLINED';
      const isDropped = result.kind === 'committed' ? this.#shouldDrop(result) : isDecline && this.#dropAllDepth > 0;
      reply(position, isDropped ? LOST : result, isVoid);
    };
  }

  #droppingRuns(committed: CommittedReply, reply: SubmitReply): CommittedReply {
    return (position, first, count, outcomes) => {
      let dropped = 0;
      while (dropped < count && this.#shouldDrop(first)) reply(position + dropped++, LOST, false);
      if (dropped < count)
        committed(position + dropped, { ...first, offset: first.offset + dropped }, count - dropped, outcomes?.slice(dropped));
    };
  }

  /** The response to a retry is delivered, unless `dropResponses` is active. */
  #shouldDrop({ duplicate }: Committed): boolean {
    if (this.#dropAllDepth > 0) return true;
    if (duplicate || this.#responsesToDrop === 0) return false;
    this.#responsesToDrop--;
    return true;
  }

  /** Runs the next concurrent writer, unless one is running: its own submits must not trigger another. */
  async #runConcurrentWriter(): Promise<void> {
    const writer = this.#isWriterRunning ? undefined : this.#concurrentWriters.shift();
    if (writer === undefined) return;
    this.#isWriterRunning = true;
    channel(OVERTAKING_CHANNEL).publish(undefined);
    await writer();
    this.#isWriterRunning = false;
  }

  async #delayed<T>(call: () => Promise<T>): Promise<T> {
    if (this.#delays.any) await this.#delays.pause();
    return call();
  }
}

/** Returns a proxy of `target` with these methods overridden. */
function withMethods<T extends object>(target: T, methods: Partial<T>): T {
  return new Proxy(target, {
    get: (_, name) => {
      const replaced: unknown = Reflect.get(methods, name);
      if (replaced !== undefined) return replaced;
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}
