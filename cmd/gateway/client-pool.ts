// The gateway's clients of the cluster: one for each caller, so that the nodes apply its role and limits, and audit it
// by name. All clients belong to the first cluster that any of them reached.
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { CERTIFICATE_IDS } from '@ledgerline/client/internal';
import type { HttpCaller } from '../../rpc/http/api-context.ts';
import type { Admission } from '../../rpc/http/in-flight.ts';
import type { ClusterSettings } from './settings.ts';

/** A client is closed after it has been unused for one to two of these intervals. */
const IDLE_MS = 120_000;

interface Pooled {
  ledger: Ledgerline | Promise<Ledgerline>;
  /** The number of requests whose responses have not ended. */
  uses: number;
  /** `performance.now()` at the end of the latest use. */
  usedAt: number;
}

export class ClientPool {
  readonly #cluster: ClusterSettings;
  readonly #callersMax: number;
  readonly #pooled = new Map<string, Pooled>();
  readonly #closed = new AbortController();
  readonly #timer: NodeJS.Timeout;
  #clusterId: string | undefined;

  constructor(cluster: ClusterSettings, { callersMax, idleMs = IDLE_MS }: { readonly callersMax: number; readonly idleMs?: number }) {
    this.#cluster = cluster;
    this.#callersMax = callersMax;
    this.#timer = setInterval(() => this.#closeUnusedSince(performance.now() - idleMs), idleMs).unref();
  }

  /** The caller's client, which stays open until `request` ends. Throws OVERLOADED, or rejects as `connect` does. */
  clientFor(caller: HttpCaller, request: Pick<Admission, 'onEnd'>): Ledgerline | Promise<Ledgerline> {
    // A revoked certificate must not share a client with its replacement, or with a token of the same name.
    const key = `${caller.role} ${caller.certificateIds?.toString('base64') ?? ''} ${caller.name ?? ''}`;
    const pooled = this.#pooled.get(key) ?? this.#add(key, caller);
    pooled.uses++;
    request.onEnd(() => {
      pooled.uses--;
      pooled.usedAt = performance.now();
    });
    return pooled.ledger;
  }

  /** Connects a client outside the pool, which the caller must close. Rejects with LedgerlineError. */
  async connect({ name, role, certificateIds }: HttpCaller): Promise<Ledgerline> {
    const { url, tls, deadlineMs, reconcile } = this.#cluster;
    const onBehalfOf = name === undefined ? {} : { onBehalfOf: { name, role, [CERTIFICATE_IDS]: certificateIds } };
    const options = { name: 'ledgerline-gateway', tls, deadlineMs, defaultDeadlineMs: deadlineMs, signal: this.#closed.signal };
    const ledger = await Ledgerline.connect(url, { ...options, reconcile, ...onBehalfOf });
    this.#clusterId ??= ledger.cluster;
    if (ledger.cluster === this.#clusterId) return ledger;
    // A restored cluster may lack acknowledged payments and their keys. An operator decides when callers may use it.
    const message = `cluster ${ledger.cluster} has replaced cluster ${this.#clusterId}: restart the gateway to use it`;
    await ledger.close();
    throw new LedgerlineError('WRONG_CLUSTER', message);
  }

  /** Calls in flight reject with CLOSED. Idempotent. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#closed.abort();
    const all = [...this.#pooled.values()];
    this.#pooled.clear();
    await Promise.all(all.map((pooled) => closeClient(pooled, { finish: false })));
  }

  #add(key: string, caller: HttpCaller): Pooled {
    if (this.#pooled.size >= this.#callersMax) this.#evictOne();
    const connecting = this.connect(caller);
    const pooled: Pooled = { ledger: connecting, uses: 0, usedAt: 0 };
    this.#pooled.set(key, pooled);
    // The waiting requests report a failure, and the next request connects again.
    connecting.then(
      (ledger) => {
        pooled.ledger = ledger;
      },
      () => this.#pooled.get(key) === pooled && this.#pooled.delete(key),
    );
    return pooled;
  }

  #evictOne(): void {
    const [oldest] = this.#unused().sort(([, one], [, other]) => one.usedAt - other.usedAt);
    if (oldest === undefined)
      throw new LedgerlineError('OVERLOADED', `${this.#callersMax} other callers have requests in flight, which is --max-callers`);
    this.#remove(...oldest);
  }

  #closeUnusedSince(time: number): void {
    for (const [key, pooled] of this.#unused()) if (pooled.usedAt <= time) this.#remove(key, pooled);
  }

  #unused(): [string, Pooled][] {
    return [...this.#pooled].filter(([, { uses }]) => uses === 0);
  }

  #remove(key: string, pooled: Pooled): void {
    this.#pooled.delete(key);
    // Not awaited: it finishes the writes of callers that have disconnected, and never rejects.
    void closeClient(pooled, { finish: true });
  }
}

async function closeClient({ ledger }: Pooled, options: { readonly finish: boolean }): Promise<void> {
  const connected = await Promise.resolve(ledger).catch(() => undefined);
  await connected?.close(options);
}
