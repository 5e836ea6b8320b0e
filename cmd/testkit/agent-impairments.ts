// The part of the node agent that delays disk operations and blocks peer lanes. It wraps the functions of Node.js and
// LevelDB that the node calls, so it needs neither root nor an option of the server.
import { EventEmitter, once } from 'node:events';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { Level } from 'level';
import { IMPAIRED_MESSAGE, type Impairment } from './agent-protocol.ts';

/** The first bytes of a pipe, as in peer.proto. */
const LANES = [
  { lane: 'bulk', preamble: Buffer.from('LLPEER1B') },
  { lane: 'control', preamble: Buffer.from('LLPEER1C') },
] as const;

/** Replaces a method. `proceed` calls the original with the same receiver and arguments. */
function wrap<Owner extends object, Result>(
  owner: Owner,
  name: keyof Owner,
  wrapper: (proceed: () => Result, values: unknown[], receiver: Owner) => unknown,
): void {
  const original = owner[name] as (...values: unknown[]) => Result;
  function wrapped(this: Owner, ...values: unknown[]): unknown {
    return wrapper(() => original.apply(this, values), values, this);
  }
  Reflect.set(owner, name, wrapped);
}

export class Impairments {
  readonly #changes = new EventEmitter().setMaxListeners(0);
  #current: Impairment | undefined;
  #isReported = false;

  /** Must run before the node opens any file or connection. */
  install(): void {
    this.#wrapFiles();
    this.#wrapLevel();
    this.#wrapLanes();
    syncBuiltinESMExports();
  }

  /** Operations that hang continue once no impairment applies to them. */
  set(impairment: Impairment | undefined): void {
    this.#current = impairment;
    this.#isReported = false;
    this.#changes.emit('change');
  }

  #wrapFiles(): void {
    const paths = new Map<unknown, string>();
    wrap(fs.promises, 'open', async (open: () => Promise<fs.promises.FileHandle>, [file]) => {
      const [handle, path] = [await open(), String(file)];
      paths.set(handle.fd, path);
      wrap(handle, 'read', (read) => this.#delay(read, { kind: 'reads', path }));
      for (const name of ['sync', 'datasync'] as const) wrap(handle, name, (sync) => this.#delay(sync, { kind: 'writes', path }));
      wrap(handle, 'close', (close) => {
        paths.delete(handle.fd);
        return close();
      });
      return handle;
    });
    wrap(fs, 'writev', (write, [fd]) => this.#delay(write, { kind: 'writes', path: paths.get(fd) ?? '' }));
  }

  #wrapLevel(): void {
    wrap(Level.prototype, 'batch', (create: () => { write(): unknown }, values, { location: path }) => {
      if (values.length > 0) return this.#delay(create, { kind: 'writes', path });
      const batch = create();
      wrap(batch, 'write', (write) => this.#delay(write, { kind: 'writes', path }));
      return batch;
    });
  }

  #delay(operation: () => unknown, access: { readonly kind: 'reads' | 'writes'; readonly path: string }): unknown {
    const current = this.#current;
    if (current?.kind !== access.kind || !access.path.includes(current.path)) return operation();
    this.#report();
    if (current.delayMs !== undefined) return sleep(current.delayMs).then(operation);
    return once(this.#changes, 'change').then(() => this.#delay(operation, access));
  }

  #wrapLanes(): void {
    wrap(Socket.prototype, 'write', (write, [bytes], socket) => {
      const found = LANES.find(({ preamble }) => Buffer.isBuffer(bytes) && preamble.equals(bytes));
      if (found !== undefined) this.#controlLane(socket, found.lane, socket.remotePort);
      return write();
    });
  }

  /** Keeps the stream corked while its lane is blocked. */
  #controlLane(stream: Writable, lane: string, port: number | undefined): void {
    let isCorked = false;
    const update = (): void => {
      const current = this.#current;
      const isBlocked = current?.kind === 'lane' && current.lane === lane && (current.port ?? port) === port;
      if (isBlocked) this.#report();
      if (isBlocked && !isCorked) stream.cork();
      if (!isBlocked && isCorked) stream.uncork();
      isCorked = isBlocked;
    };
    this.#changes.on('change', update);
    stream.once('close', () => this.#changes.off('change', update));
    update();
  }

  #report(): void {
    // The send fails only if the parent has exited.
    if (!this.#isReported) process.send?.(IMPAIRED_MESSAGE, () => undefined);
    this.#isReported = true;
  }
}
