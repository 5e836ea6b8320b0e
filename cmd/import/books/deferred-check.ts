// Lets a check share the pass that validates a file. Its failure is reported later, so that a bad line anywhere in the
// file takes precedence, and several checks fail in a fixed order.
import type { FileTransfer, Page } from './transfer-rows.ts';

/** Receives each page of valid rows, in order. It only reads from the cluster, and rejects to refuse the file. */
export type PageCheck = (rows: readonly FileTransfer[]) => Promise<void>;

export class DeferredCheck {
  readonly #check: PageCheck | undefined;
  #failure: { readonly error: unknown } | undefined;

  /** `undefined` if the file needs no such check. */
  constructor(check: PageCheck | undefined) {
    this.#check = check;
  }

  /** Passes the rows on. */
  async *survey(pages: AsyncIterable<Page>): AsyncGenerator<Page> {
    for await (const page of pages) {
      if (this.#failure === undefined)
        await this.#check?.(page.filter((item) => item.kind === 'row')).catch((error: unknown) => {
          this.#failure = { error };
        });
      yield page;
    }
  }

  /** Throws the first failure. Call it after `survey`. */
  report(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}
