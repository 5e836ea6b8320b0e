// Calls a listener of the service. A faulty listener must neither stop the work nor crash the process.
import { messageOf } from '../api/stopped-error.ts';

/** Turns an exception or a rejected promise into a process warning. `name`: such as "the view balances: `onState`". */
export function notify<T>(name: string, listener: ((value: T) => unknown) | undefined, value: T): void {
  const call = async (): Promise<unknown> => listener?.(value);
  call().catch((error: unknown) => process.emitWarning(`${name} threw: ${messageOf(error)}`));
}
