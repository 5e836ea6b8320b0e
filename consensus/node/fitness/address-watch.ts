// Decides whose client address is unreachable, for all partitions (docs/internals/consensus.md#client-addresses). Only
// a leader hears from all nodes, so leaders name the suspects, and each suspect confirms the verdict on itself.

import type { AddressProber, ProbeTarget } from '../../ports/address-prober.ts';
import type { AddressReport, BrokenLinks } from '../../vocabulary/fitness.ts';
import type { PeerMessage } from '../../vocabulary/messages.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import { AddressProbes, type AddressProbesOptions, PROBE_INTERVAL_MS } from './address-probes.ts';
import { EXPIRY_TIMEOUTS } from './peer-reports.ts';

/** How long the verdict holds while no leader can renew it, as during elections. */
const VERDICT_MS = 60_000;

export interface AddressWatchOptions extends AddressProbesOptions {
  readonly id: NodeId;
  readonly members: () => readonly ProbeTarget[];
  readonly voters: () => readonly NodeId[];
  /** Whether this node leads any partition. */
  readonly isLeader: () => boolean;
  readonly links: BrokenLinks;
}

type Results = Pick<AddressReport, 'reached' | 'missed'>;

export class AddressWatch {
  /** Replaced only when its content changes. */
  report: AddressReport = { reached: [], missed: [], suspects: [] };
  readonly #options: AddressWatchOptions;
  readonly #prober: AddressProber;
  readonly #probes: AddressProbes;
  readonly #peers = new Map<NodeId, { readonly report: AddressReport; readonly at: number }>();
  /** How long each suspect has been one. For this node, it excludes the time for which its port was busy. */
  readonly #suspectMs = new Map<NodeId, number>();
  /** The latest conclusion of a leader, which may be this node. */
  #named: { readonly suspects: readonly NodeId[]; readonly at: number } = { suspects: [], at: 0 };
  #nowMs = 0;

  constructor(options: AddressWatchOptions) {
    this.#options = options;
    this.#prober = options.prober;
    this.#probes = new AddressProbes(options);
  }

  /** The verdict on this node. If all addresses fail or recover together, the reports agree within this time. */
  get isUnreachable(): boolean {
    const { id, timeoutMs } = this.#options;
    return this.suspectMs(id) >= 2 * PROBE_INTERVAL_MS + timeoutMs;
  }

  isSuspect(node: NodeId): boolean {
    return this.#suspectMs.has(node);
  }

  suspectMs(node: NodeId): number {
    return this.#suspectMs.get(node) ?? 0;
  }

  isReached(node: NodeId): boolean {
    return this.report.reached.includes(node) || [...this.#peers.values()].some(({ report }) => report.reached.includes(node));
  }

  /** Whether the first probe of a peer that has just connected has yet to be evaluated. */
  isPending(node: NodeId): boolean {
    if (this.report.reached.includes(node) || this.report.missed.includes(node)) return false;
    return this.#probes.resultOf(node) !== 'inconclusive' && this.#targets().some(({ id }) => id === node);
  }

  record(from: NodeId, message: PeerMessage): void {
    const report = 'entries' in message ? undefined : message.fitness?.addresses;
    if (report === undefined) return;
    this.#peers.set(from, { report, at: this.#nowMs });
    if (message.message.kind === 'heartbeat') this.#named = { suspects: report.suspects, at: this.#nowMs };
  }

  check(elapsedMs: number): void {
    const { id, links, isLeader, voters } = this.#options;
    this.#nowMs += elapsedMs;
    for (const [node, { at }] of this.#peers) if (this.#isExpired(at)) this.#peers.delete(node);
    const results = new Map<NodeId, Results>([[id, this.report]]);
    for (const [node, { report }] of this.#peers) results.set(node, report);
    const running = this.#targets().filter((target) => !links.downPeers.includes(target.id));
    this.#probes.check(elapsedMs, running, { isAnyReached: [...results.values()].some(({ reached }) => reached.length > 0) });

    const own = { reached: this.#probes.nodesWith('reached'), missed: this.#probes.nodesWith('missed') };
    if (isLeader()) this.#named = { suspects: suspectsAmong(results.set(id, own), voters()), at: this.#nowMs };
    this.#ageSuspects(elapsedMs);
    const report = { ...own, suspects: [...this.#suspectMs.keys()] };
    if (textOf(report) !== textOf(this.report)) this.report = report;
  }

  /** An address that several members share is that of a load balancer, and proves nothing about any one of them. */
  #targets(): ProbeTarget[] {
    const members = this.#options.members();
    const isShared = (one: ProbeTarget) => members.some((other) => other !== one && other.clientAddress === one.clientAddress);
    return members.filter((member) => member.id !== this.#options.id && this.#prober.canProbe(member.id) && !isShared(member));
  }

  #ageSuspects(elapsedMs: number): void {
    const { id } = this.#options;
    const { at } = this.#named;
    const holds = (node: NodeId) => !this.#isExpired(at) || (node === id && this.isUnreachable && this.#nowMs - at < VERDICT_MS);
    const suspects = this.#named.suspects.filter(holds);
    for (const node of this.#suspectMs.keys()) if (!suspects.includes(node)) this.#suspectMs.delete(node);
    for (const node of suspects) {
      const isExcused = node === id && this.#prober.isPortBusy();
      this.#suspectMs.set(node, this.suspectMs(node) + (isExcused ? 0 : elapsedMs));
    }
  }

  #isExpired(at: number): boolean {
    return this.#nowMs - at > EXPIRY_TIMEOUTS * this.#options.timeoutMs;
  }
}

/**
 * The nodes that no peer reaches, although one that misses them reaches another voter. If only two nodes probe each
 * other, the comparison is with the opposite direction.
 */
function suspectsAmong(results: ReadonlyMap<NodeId, Results>, voters: readonly NodeId[]): NodeId[] {
  const suspects = new Set<NodeId>();
  for (const [peer, { reached, missed }] of results) {
    for (const node of missed) {
      const isOneWay = missed.length === 1 && voters.includes(peer) && results.get(node)?.reached.includes(peer) === true;
      if (isOneWay || reached.some((other) => voters.includes(other))) suspects.add(node);
    }
  }
  for (const { reached } of results.values()) for (const node of reached) suspects.delete(node);
  return [...suspects];
}

function textOf({ reached, missed, suspects }: AddressReport): string {
  return `${reached} ${missed} ${suspects}`;
}
