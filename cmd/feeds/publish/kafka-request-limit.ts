// Recognizes the limit of Azure Event Hubs, which closes the connection on a large request instead of refusing it. An
// outage closes connections too, so the limit is measured with requests that store nothing. Requests just below
// it must be answered until their total reaches the size of the event, which rules out a proxy that resets after some
// bytes. One just above it must then close the connection. If a service has another limit, or exempts `ApiVersions`
// from it, no trial passes and the event is retried indefinitely.
import type { Message } from './broker.ts';

/** As Microsoft documents it. */
export const REQUEST_BYTES_MAX = 1_046_528;
/** More than the headers of a request with one record, and the longest name of a topic. */
const MARGIN_BYTES = 512;
const BELOW_BYTES = REQUEST_BYTES_MAX - MARGIN_BYTES;
const ABOVE_BYTES = REQUEST_BYTES_MAX + MARGIN_BYTES;
/** Resets that hit requests at random, at any rate, pass this many consecutive trials less than once in a million. */
const TRIALS = 4;

/** A new connection to the leader that has closed the connection. */
export interface TrialConnection {
  /** Sends a request of about this size. `failed` is any other outcome, such as a timeout or a refused connection. */
  request(bytes: number): Promise<'answered' | 'closed' | 'failed'>;
  close(): void;
}

export class RequestLimit {
  /** For each partition of the ledger, its blocked event, and the consecutive trials that have confirmed the limit. */
  readonly #suspects = new Map<number, { readonly id: string; readonly trials: number }>();

  /** Call it each time a connection closes under a batch of one message. Runs at most one trial. */
  async isExceeded(partition: number, { id, key, body }: Message, open: () => TrialConnection): Promise<boolean> {
    const bytes = body.length + Buffer.byteLength(key + id);
    if (bytes <= BELOW_BYTES) return false;
    const suspect = this.#suspects.get(partition);
    const passed = suspect?.id === id ? suspect.trials : 0;
    // The connection carries more than the event, and more in each trial. No limit on its age or its bytes fits that.
    const answersNeeded = Math.ceil(bytes / BELOW_BYTES) + (passed % TRIALS);
    const connection = open();
    const isConfirmed = await runTrial(connection, answersNeeded).finally(() => connection.close());
    const trials = isConfirmed ? passed + 1 : 0;
    this.#suspects.set(partition, { id, trials });
    return trials >= TRIALS;
  }
}

async function runTrial(connection: TrialConnection, answersNeeded: number): Promise<boolean> {
  for (let answers = 0; answers < answersNeeded; answers++) if ((await connection.request(BELOW_BYTES)) !== 'answered') return false;
  return (await connection.request(ABOVE_BYTES)) === 'closed';
}
