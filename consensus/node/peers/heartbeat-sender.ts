// Sends the heartbeats for one follower. Each ReadIndex round has one, so frequent reads would wake every follower for
// every read. A follower that the rounds do not need gets only the newest one of each interval, which confirms the
// earlier rounds too. The core sees network delay and loss.
import type { Heartbeat } from '../../vocabulary/messages.ts';
import type { PartitionContext } from '../background/context.ts';

/** The longest delay of a heartbeat, and thus of a read when a follower of the fastest quorum stops responding. */
export const HEARTBEAT_COALESCE_MS = 10;

type SenderContext = Pick<PartitionContext, 'partition' | 'timers' | 'scheduler' | 'transport'>;

export class HeartbeatSender {
  readonly #context: SenderContext;
  /** In monotonic milliseconds. */
  #sentAt = Number.NEGATIVE_INFINITY;
  #delayed: Heartbeat | undefined;

  constructor(context: SenderContext) {
    this.#context = context;
  }

  /** `canWait`: the leader is confirming its reads without this follower. */
  push(heartbeat: Heartbeat, { canWait }: { readonly canWait: boolean }): void {
    const { timers, scheduler } = this.#context;
    const ms = canWait ? this.#sentAt + HEARTBEAT_COALESCE_MS - timers.monotonic() : 0;
    if (ms > 0 && this.#delayed === undefined) scheduler.defer(this.flush, { ms, slackMs: 0 });
    this.#delayed = heartbeat;
    if (ms <= 0) this.flush();
  }

  /** Sends the delayed heartbeat now, if there is one. */
  readonly flush = (): void => {
    const { partition, timers, transport } = this.#context;
    const message = this.#delayed;
    if (message === undefined) return;
    this.discard();
    this.#sentAt = timers.monotonic();
    transport.send(message.to, { partition, message });
  };

  /** Drops the delayed heartbeat, if there is one. */
  discard(): void {
    this.#context.scheduler.cancel(this.flush);
    this.#delayed = undefined;
  }
}
