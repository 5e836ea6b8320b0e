// Runs file system calls on a dedicated thread. A call to a hung volume cannot be cancelled, so files outside the data
// directory must use neither the event loop nor the small thread pool that writes the Raft log.
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';

interface Calls {
  open(path: string, flags: string, mode?: number): number;
  close(fd: number): void;
  /** Returns the number of bytes written. */
  write(fd: number, bytes: Uint8Array): number;
  datasync(fd: number): void;
  /** 0 unless it is a regular file. */
  size(fd: number): number;
  read(fd: number, range: { readonly position: number; readonly length: number }): Uint8Array;
  readFile(path: string): Uint8Array;
}

/** Source text, so that the thread starts without reading a file. */
const PROGRAM = `
const fs = require('node:fs');
const { port, replies } = require('node:worker_threads').workerData;
const calls = {
  open: fs.openSync,
  close: fs.closeSync,
  write: fs.writeSync,
  datasync: fs.fdatasyncSync,
  readFile: (path) => new Uint8Array(fs.readFileSync(path)),
  size(fd) {
    const stat = fs.fstatSync(fd);
    return stat.isFile() ? stat.size : 0;
  },
  read(fd, range) {
    const bytes = new Uint8Array(range.length);
    return bytes.subarray(0, fs.readSync(fd, bytes, range));
  },
};
port.on('message', ({ name, args }) => {
  try {
    port.postMessage({ value: calls[name](...args) });
  } catch ({ message, code }) {
    port.postMessage({ error: { message, code } });
  }
  Atomics.add(replies, 0, 1);
  Atomics.notify(replies, 0);
});`;

/** A wait counts steps instead of reading a clock, so that a pause of the process does not end it. */
const WAIT_STEP_MS = 10;

export type Reply<T> = { readonly value: T } | { readonly error: { readonly message: string; readonly code?: string } };

/** Calls run in order. The thread keeps the process alive only while a call is pending. */
export class FileThread {
  readonly #port: MessagePort;
  readonly #replies = new Int32Array(new SharedArrayBuffer(4));
  readonly #pending: ((reply: Reply<never>) => void)[] = [];

  constructor() {
    const { port1, port2 } = new MessageChannel();
    new Worker(PROGRAM, {
      eval: true,
      workerData: { port: port2, replies: this.#replies },
      transferList: [port2],
      // It inherits neither preloaded modules nor the standard streams.
      execArgv: [],
      env: {},
      stdout: true,
      stderr: true,
      trackUnmanagedFds: false,
    }).unref();
    this.#port = port1.on('message', (reply) => this.#handleReply(reply));
    port1.unref();
  }

  get isBusy(): boolean {
    return this.#pending.length > 0;
  }

  call<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): Promise<ReturnType<Calls[Name]>> {
    return new Promise((resolve, reject) =>
      this.start(name, args, (reply) =>
        'error' in reply ? reject(Object.assign(new Error(reply.error.message), reply.error)) : resolve(reply.value),
      ),
    );
  }

  /** Like `call`, with a callback that also runs during `wait`. */
  start<Name extends keyof Calls>(name: Name, args: Parameters<Calls[Name]>, done: (reply: Reply<ReturnType<Calls[Name]>>) => void): void {
    this.#pending.push(done);
    this.#port.ref();
    // A message includes the whole memory behind a view, which for a small Buffer is a pool of up to 64 KiB.
    this.#port.postMessage({ name, args: args.map((arg) => (arg instanceof Uint8Array ? new Uint8Array(arg) : arg)) });
  }

  /** Blocks the event loop until no call is pending, or for `timeoutMs`. Returns the time waited, in whole steps. */
  wait(timeoutMs: number): number {
    let waitedMs = 0;
    while (this.isBusy && waitedMs < timeoutMs) {
      const count = Atomics.load(this.#replies, 0);
      const received = receiveMessageOnPort(this.#port);
      if (received !== undefined) this.#handleReply(received.message);
      else if (Atomics.wait(this.#replies, 0, count, WAIT_STEP_MS) === 'timed-out') waitedMs += WAIT_STEP_MS;
    }
    return waitedMs;
  }

  /** The thread exits after the pending calls, whose results are discarded. Idempotent. */
  close(): void {
    this.#port.close();
  }

  #handleReply(reply: Reply<never>): void {
    this.#pending.shift()?.(reply);
    if (!this.isBusy) this.#port.unref();
  }
}
