// Reads the pages of one statement or search. It can read one page ahead, so that the node works while the caller
// consumes the previous page. The iterators in account-reader.ts derive each query from the page before it.

import type { WireAccountAnswer, WireAccountQuery } from '../../protocol/codec-account-reads.ts';
import { CallScope, type ClientContext } from '../cluster/call-scope.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { type AccountReadOptions, type Answered, queryAccounts, queryInScope } from './account-read-calls.ts';

interface ReadAhead<Kind> {
  readonly scope: CallScope;
  readonly page: Promise<Answered<Kind>>;
  isRunning: boolean;
}

export class PageReader<Kind extends WireAccountAnswer['kind']> {
  readonly #context: ClientContext;
  readonly #kind: Kind;
  readonly #call: AccountReadOptions;
  #node: NodeConnection | undefined;
  #pageCount = 0;
  #ahead: ReadAhead<Kind> | undefined;

  constructor(context: ClientContext, kind: Kind, call: AccountReadOptions) {
    this.#context = context;
    this.#kind = kind;
    this.#call = call;
  }

  /** After `readAhead`, the query must be the same. The deadline counts from here. Rejects with LedgerlineError. */
  async read(query: WireAccountQuery): Promise<Answered<Kind>> {
    const ahead = this.#ahead?.scope.isOver ? undefined : this.#ahead;
    this.#ahead = undefined;
    if (ahead?.isRunning) ahead.scope.renew();
    const page = await (ahead?.page ?? queryAccounts(this.#context, { query, kind: this.#kind, node: this.#node }, this.#call));
    this.#node = page.node;
    this.#pageCount++;
    return page;
  }

  /** Starts to read the next page, unless the caller is on the first one, where most callers stop. Never rejects. */
  async readAhead(query: WireAccountQuery): Promise<void> {
    if (this.#pageCount < 2) return;
    const scope = new CallScope(this.#context, this.#call, this.#call);
    const page = queryInScope(this.#context, { query, kind: this.#kind, node: this.#node }, scope);
    const ahead = { scope, page, isRunning: true };
    this.#ahead = ahead;
    const settled = page
      // The cause of a failure may have passed when the caller needs the page, so `read` then starts again.
      .catch(() => scope.onAbort(undefined))
      .finally(() => {
        ahead.isRunning = false;
        scope.dispose();
      });
    // A caller may consume a whole page without a turn of the event loop, and the request needs two to leave.
    await Promise.race([settled, new Promise((resolve) => setImmediate(() => setImmediate(resolve)))]);
  }

  /** Cancels a page that is being read ahead. Idempotent. */
  close(): void {
    this.#ahead?.scope.onAbort(undefined);
    this.#ahead = undefined;
  }
}
