// Limits the handshakes that a pool starts for a store. By default `pg` waits for a handshake indefinitely, so retries
// during an outage would fill the service's pool. This file reads private fields of `pg`, and changes none.

interface PooledClient {
  /** Set when the pool first hands the client out. */
  readonly release?: unknown;
  readonly _connecting?: boolean;
  readonly connection?: { readonly stream?: { destroy(error: Error): unknown } };
}

/** A wrapper around a pool may lack the optional members. Its handshakes are then not limited. */
interface Pool<Connection> {
  connect(): Promise<Connection>;
  readonly options?: { readonly connectionTimeoutMillis?: number | undefined };
  readonly _clients?: readonly PooledClient[];
  readonly _pendingQueue?: readonly object[];
}

/** A call of `pool.connect()`, which either opens a client immediately or joins the pool's queue. */
interface Checkout {
  readonly client: PooledClient | undefined;
  readonly queued: object | undefined;
}

/** The pending checkouts of all stores that share a pool, oldest first. */
const CHECKOUTS = new WeakMap<object, Set<Checkout>>();

/** Calls `pool.connect()`. `abortHandshake` closes the connection that the pool is opening for this call, if any. */
export function startCheckout<Connection>(pool: Pool<Connection>): { connecting: Promise<Connection>; abortHandshake(error: Error): void } {
  const [clients = 0, waiting = 0] = [pool._clients?.length, pool._pendingQueue?.length];
  const connecting = Promise.resolve(pool.connect());
  const checkout = { client: pool._clients?.[clients], queued: pool._pendingQueue?.[waiting] };
  const checkouts = CHECKOUTS.get(pool) ?? new Set();
  if ((checkout.client ?? checkout.queued) !== undefined) CHECKOUTS.set(pool, checkouts.add(checkout));
  return {
    connecting: connecting.finally(() => checkouts.delete(checkout)),
    abortHandshake(error) {
      if (pool.options?.connectionTimeoutMillis !== undefined) return;
      const client = checkout.client ?? clientOfQueued(pool, checkout, [...checkouts]);
      if (client?._connecting === true) client.connection?.stream?.destroy(error);
    },
  };
}

/**
 * The pool does not record for which queued call it opens a client. Returns `undefined` unless the stores' checkouts
 * account for every new client, so that a connection of the service is never closed.
 */
function clientOfQueued(pool: Pool<unknown>, checkout: Checkout, all: readonly Checkout[]): PooledClient | undefined {
  const dequeued = all.filter(({ queued }) => queued !== undefined && !pool._pendingQueue?.includes(queued));
  const opening = pool._clients?.filter((client) => client.release === undefined && !all.some((other) => other.client === client));
  return opening?.length === dequeued.length ? opening[dequeued.indexOf(checkout)] : undefined;
}
