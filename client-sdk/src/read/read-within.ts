// Reads a range of the log within the deadline of a call.
import type { TailOptions, TailPage } from '../api/api-tail.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Tail } from './tail.ts';
import { TailOverload } from './tail-overload.ts';

/** `open` adds the range to the options, and opens the tail. */
export async function* readWithin(
  scope: CallScope,
  open: (options: Pick<TailOptions, 'partition' | 'signal' | 'onState'>) => Tail,
): AsyncGenerator<TailPage> {
  const overload = new TailOverload();
  const tail = open({ partition: scope.partition, signal: scope.signal, onState: (state) => overload.onState(state) });
  try {
    for await (const page of tail.pages()) {
      overload.onProgress();
      yield page;
    }
  } catch (cause) {
    if (scope.hasExpired && overload.error !== undefined) throw overload.error;
    scope.check();
    throw cause;
  }
}
