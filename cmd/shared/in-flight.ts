// Holds one batch of work that runs while its owner prepares the next, and keeps its failure until the owner waits.

export class InFlight {
  #outcome: Promise<{ readonly error: unknown } | undefined> | undefined;

  /** Call `settle` first. */
  start(work: Promise<unknown>): void {
    this.#outcome = work.then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
  }

  /** Waits for the work, if there is any, and rejects like it. */
  async settle(): Promise<void> {
    const failure = await this.#outcome;
    if (failure !== undefined) throw failure.error;
  }
}
