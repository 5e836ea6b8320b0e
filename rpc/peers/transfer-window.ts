// Sizes a flow-control window from the measured rate of a link, so that less than a second of data is queued on it.
import { HTTP2_WINDOW_BYTES, PEER_WINDOW_BYTES_MIN, PEER_WINDOW_PERIOD_MS } from '../../consensus/vocabulary/limits.ts';

export class TransferWindow {
  #periodStart = performance.now();
  #current = 0;
  #previous = 0;

  /** Twice the bytes delivered in a period, so a window that limits the rate doubles. */
  get bytes(): number {
    this.#advance();
    return Math.min(HTTP2_WINDOW_BYTES, Math.max(PEER_WINDOW_BYTES_MIN, 2 * this.#current, 2 * this.#previous));
  }

  delivered(bytes: number): void {
    this.#advance();
    this.#current += bytes;
  }

  #advance(): void {
    const elapsedMs = performance.now() - this.#periodStart;
    if (elapsedMs < PEER_WINDOW_PERIOD_MS) return;
    this.#previous = elapsedMs < 2 * PEER_WINDOW_PERIOD_MS ? this.#current : 0;
    this.#current = 0;
    this.#periodStart += elapsedMs;
  }
}
