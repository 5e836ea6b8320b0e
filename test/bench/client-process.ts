// A client in a process of its own, which replies to one command at a time. Separate processes keep the clients of
// two systems from sharing a heap or compiled code.
import { type ChildProcess, type ForkOptions, fork } from 'node:child_process';
import { on, once } from 'node:events';
import { Cleanups } from '../support/processes.ts';

/** The parent's side. The script calls `serveCommands`. */
export class ClientProcess<Command extends object> {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  readonly #name: string;
  /** Resolves when the client accepts commands. */
  readonly ready: Promise<unknown>;

  constructor(script: URL, { name, setup, ...options }: { readonly name: string; readonly setup: object } & ForkOptions) {
    this.#child = fork(script, [JSON.stringify(setup)], { ...options, stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    this.#exited = once(this.#child, 'exit');
    this.#name = name;
    this.ready = this.#reply();
  }

  /** Throws if the client exits. */
  request(command: Command): Promise<unknown> {
    // A send fails only if the process has exited.
    this.#child.send(command, () => undefined);
    return this.#reply();
  }

  /** The client stops its servers and removes their files. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGTERM');
    await this.#exited;
  }

  async #reply(): Promise<unknown> {
    const reply = await Promise.race([once(this.#child, 'message'), this.#exited.then(() => undefined)]);
    if (reply === undefined) throw new Error(`${this.#name} exited`);
    return reply[0];
  }
}

/** The child's side. `prepare` returns the handler of the commands. An error ends the process. */
export async function serveCommands<Setup, Command>(
  prepare: (scope: Cleanups, setup: Setup) => Promise<(command: Command) => Promise<object>>,
): Promise<void> {
  const cleanups = new Cleanups();
  let stopping: Promise<void> | undefined;
  const stop = (): void => {
    stopping ??= cleanups.run().finally(() => process.exit());
  };
  for (const event of ['disconnect', 'SIGINT', 'SIGTERM'] as const) process.on(event, stop);
  try {
    const handle = await prepare(cleanups, JSON.parse(process.argv[2] ?? '') as Setup);
    const commands = on(process, 'message') as AsyncIterable<[Command]>;
    process.send?.({});
    for await (const [command] of commands) process.send?.(await handle(command));
  } catch (error) {
    if (stopping === undefined) console.error(error);
    process.exitCode = 1;
    stop();
  }
}
