// A condition variable for asynchronous code.
import { Timer } from '../../cluster/timer.ts';

export class ConditionVariable {
  #notifyAll: () => void = () => undefined;
  #wait: Promise<void> | undefined;

  /** Resolves at the next notification. Check the condition first, with no `await` in between. */
  wait(): Promise<void> {
    this.#wait ??= new Promise((resolve) => {
      this.#notifyAll = resolve;
    });
    return this.#wait;
  }

  /**
   * Like `wait`, but notifies all waiters after `ms`. Racing the promise against a timer would leak a promise callback
   * on every call, until the next notification.
   */
  async waitAtMost(ms: number): Promise<void> {
    const timer = new Timer(() => this.notifyAll(), ms);
    await this.wait();
    timer.stop();
  }

  notifyAll(): void {
    this.#wait = undefined;
    this.#notifyAll();
  }

  /** Notifies all waiters when the signal is aborted. Returns a function that removes the listener. */
  notifyOnAbort(signal: AbortSignal): () => void {
    const onAbort = (): void => this.notifyAll();
    signal.addEventListener('abort', onAbort);
    return () => signal.removeEventListener('abort', onAbort);
  }
}
