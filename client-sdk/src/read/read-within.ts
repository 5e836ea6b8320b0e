// Reads a range of the log within the deadline of a call.
import type { CommittedTransaction } from '../api/api.ts';
import type { TailOptions } from '../api/api-tail.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Tail } from './tail.ts';
import { TailOverload } from './tail-overload.ts';

/** `open` adds the range to the options, and opens the tail. */
export async function* readWithin(
  scope: CallScope,
  open: (options: Pick<TailOptions, 'partition' | 'signal' | 'onState'>) => Tail,
): AsyncGenerator<readonly CommittedTransaction[]> {
  const overload = new TailOverload();
  const tail = open({ partition: scope.partition, signal: scope.signal, onState: (state) => overload.onState(state) });
  try {
    for await (const batch of tail.batches()) {
      overload.onProgress();
      yield batch;
    }
  } catch (cause) {
    if (scope.hasExpired && overload.error !== undefined) throw overload.error;
    scope.check();
    throw cause;
  }
}
