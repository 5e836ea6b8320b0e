// Schedules this node's probes of the client addresses of its peers, and keeps the latest results. address-watch.ts
// draws the conclusions.

import type { AddressProber, ProbeResult, ProbeTarget } from '../../ports/address-prober.ts';
import type { NodeId } from '../../vocabulary/types.ts';

/** Probes overlap, so all nodes notice the start or the end of a fault within this time of each other. */
export const PROBE_INTERVAL_MS = 500;
/** Probes that were useless for this long are sent at this interval, to spare the logs of firewalls and proxies. */
const BACKOFF_MS = 30_000;
/** In election timeouts. A probe needs two round trips, and a leader that is slower than that is deposed anyway. */
const PROBE_TIMEOUTS = 3;

export interface AddressProbesOptions {
  readonly prober: AddressProber;
  readonly timeoutMs: number;
  /** Called when an address is reached again, after probes that it missed while its node was running. */
  readonly onInterrupted: (node: NodeId) => void;
}

interface Series {
  readonly target: ProbeTarget;
  result: ProbeResult | undefined;
  /** When these probes began: the last one, the one that `result` is from, and the first that succeeded. */
  sentAt: number;
  resultAt: number;
  firstReachedAt: number;
  usefulAt: number;
}

export class AddressProbes {
  readonly #options: AddressProbesOptions;
  readonly #series = new Map<NodeId, Series>();
  #nowMs = 0;

  constructor(options: AddressProbesOptions) {
    this.#options = options;
  }

  resultOf(node: NodeId): ProbeResult | undefined {
    return this.#series.get(node)?.result;
  }

  nodesWith(result: ProbeResult): NodeId[] {
    return [...this.#series.keys()].filter((node) => this.resultOf(node) === result);
  }

  /** Sends the probes that are due, and forgets other targets. `isAnyReached` includes the results of peers. */
  check(elapsedMs: number, targets: readonly ProbeTarget[], { isAnyReached }: { readonly isAnyReached: boolean }): void {
    this.#nowMs += elapsedMs;
    for (const [node, { target }] of this.#series) {
      if (!targets.some(({ id, clientAddress }) => id === node && clientAddress === target.clientAddress)) this.#series.delete(node);
    }
    for (const target of targets) {
      const series = this.#series.get(target.id) ?? this.#begin(target);
      if (isAnyReached && series.result !== 'inconclusive') series.usefulAt = this.#nowMs;
      const intervalMs = this.#nowMs - series.usefulAt < BACKOFF_MS ? PROBE_INTERVAL_MS : BACKOFF_MS;
      // The prober never rejects.
      if (this.#nowMs - series.sentAt >= intervalMs) void this.#probe(series);
    }
  }

  #begin(target: ProbeTarget): Series {
    const series = { target, result: undefined, firstReachedAt: Infinity, sentAt: -Infinity, resultAt: -Infinity, usefulAt: this.#nowMs };
    this.#series.set(target.id, series);
    return series;
  }

  async #probe(series: Series): Promise<void> {
    const { prober, timeoutMs, onInterrupted } = this.#options;
    const sentAt = this.#nowMs;
    series.sentAt = sentAt;
    const result = await prober.probe(series.target, PROBE_TIMEOUTS * timeoutMs);
    if (this.#series.get(series.target.id) !== series) return;
    const isLatest = sentAt > series.resultAt;
    const [earlier, later] = isLatest ? [series.result, result] : [result, series.result];
    const wasReached = series.firstReachedAt < Math.min(sentAt, series.resultAt);
    if (wasReached && earlier === 'missed' && later === 'reached') onInterrupted(series.target.id);
    if (!isLatest) return;
    series.result = result;
    series.resultAt = sentAt;
    if (result === 'reached') series.firstReachedAt = Math.min(series.firstReachedAt, sentAt);
  }
}
