// Whether the gateway can reach its cluster, for `/readyz`. One responding node is enough: without a quorum, the status
// and the console are still needed, and another gateway would do no better.
import type { Ledgerline } from '@ledgerline/client';
import { isDrillError } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import { within } from '../../consensus/waits/within.ts';
import { describeError } from '../shared/exit.ts';

/** The minimum interval between checks. `/readyz` is unauthenticated, so it must not pass its load on to the nodes. */
const CHECK_INTERVAL_MS = 1_000;
/** After this time, a probe gets the previous result. The default timeout of a Kubernetes probe is one second. */
const WAIT_MS = 500;

export class Readiness {
  readonly #connect: () => Promise<Ledgerline>;
  readonly #log: Logger;
  #ledger: Ledgerline | undefined;
  #connecting: Promise<Ledgerline> | undefined;
  #checking: Promise<void> | undefined;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #state = 'CONNECTING';
  #isClosed = false;

  constructor(connect: () => Promise<Ledgerline>, log: Logger) {
    this.#connect = connect;
    this.#log = log;
  }

  /** Resolves with `READY`, `CONNECTING`, or the code of the SDK's error. Never rejects. */
  async state(): Promise<string> {
    if (performance.now() - this.#checkedAt >= CHECK_INTERVAL_MS) this.#checking ??= this.#check();
    const checking = this.#checking;
    if (checking !== undefined) await within(() => checking, { timeoutMs: WAIT_MS, ref: false });
    return this.#state;
  }

  /** The gateway's own client of the cluster, which `close` closes. After a rejection, the next call connects again. */
  async client(): Promise<Ledgerline> {
    this.#connecting ??= this.#connect().catch((error: unknown) => {
      this.#connecting = undefined;
      throw error;
    });
    this.#ledger = await this.#connecting;
    if (this.#isClosed) await this.#ledger.close();
    return this.#ledger;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#ledger?.close();
  }

  async #check(): Promise<void> {
    try {
      const { cluster, partitions } = await (await this.client()).status();
      if (!partitions.some(({ nodes }) => nodes.some(({ role }) => role !== 'unreachable')))
        return this.#fail('UNREACHABLE', 'no node responds');
      if (this.#state !== 'READY') this.#log.info({ event: 'cluster-reachable', cluster }, 'connected to the cluster');
      this.#state = 'READY';
    } catch (error) {
      const { code, message } = describeError(error);
      this.#fail(code, message);
    } finally {
      this.#checkedAt = performance.now();
      this.#checking = undefined;
    }
  }

  #fail(code: string, reason: string): void {
    if (code === this.#state || this.#isClosed) return;
    this.#state = code;
    const isReplaced = code === 'WRONG_CLUSTER' && !isDrillError({ code, message: reason });
    const next = isReplaced ? 'reconcile recent payments, then restart the gateway' : 'check the nodes, --url and --tls-*';
    this.#log.error({ event: 'cluster-unavailable', code, reason, next }, 'cannot use the cluster');
  }
}
