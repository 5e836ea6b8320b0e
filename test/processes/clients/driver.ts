// The suite's side of the line protocol with a driver, which README.md specifies.
import type { CleanupScope } from '../../support/processes.ts';
import type { Command } from './language.ts';
import { startProgram } from './run.ts';

export interface Result {
  readonly value?: unknown;
  readonly error?: { readonly kind: string; readonly message?: string; readonly hint?: string } | null;
}

/** Sends a request. Throws if the driver exits, and reports the kind `NoResponse` after `timeoutMs`. */
export type Driver = (request: object, timeoutMs: number) => Promise<Result>;

export function startDriver(scope: CleanupScope, command: Command): Driver {
  const { lines, send } = startProgram(scope, command);
  const pending = new Map<number, (result: Result) => void>();
  const failure = (async () => {
    for await (const line of lines) {
      const { id, ...result } = JSON.parse(line);
      pending.get(id)?.(result);
    }
    throw new Error('the driver exited');
  })();
  // Only a pending request reports it.
  failure.catch(() => undefined);
  let lastId = 0;
  return (request, timeoutMs) => {
    const id = ++lastId;
    const timer = setTimeout(() => pending.get(id)?.({ error: { kind: 'NoResponse' } }), timeoutMs);
    send(JSON.stringify({ id, ...request }));
    return Promise.race([failure, new Promise<Result>((resolve) => pending.set(id, resolve))]).finally(() => {
      clearTimeout(timer);
      pending.delete(id);
    });
  };
}
