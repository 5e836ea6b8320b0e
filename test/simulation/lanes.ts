// A model of the two TCP lanes from each node to each peer, for histories with permanent faults. Appends use the bulk
// lane, and all other messages the control lane. A lane delivers in order, and can be slow or stop.

import type { Random } from '../../cmd/shared/random.ts';
import type { LaneProgress } from '../../consensus/vocabulary/fitness.ts';
import { PEER_DEAD_PINGS, PEER_DROP_REPORT_MS, PEER_PING_MS, PEER_STALLED_PINGS } from '../../consensus/vocabulary/limits.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { LinkLoss } from './availability-plan.ts';
import type { Scheduler } from './scheduler.ts';

/** More bytes than this need a large packet. */
const SMALL_BYTES_MAX = 1400;

interface Lane {
  /** A `closed` lane cannot reconnect. A `stalled` one stays open, or reconnects and stalls again. */
  state: 'working' | 'stalled' | 'closed';
  /** When its last message arrives. */
  busyUntil: number;
  /** The number of the last ping that the peer has confirmed. */
  ping: number;
  readonly pingPhaseMs: number;
}

interface Link {
  readonly control: Lane;
  readonly bulk: Lane;
  losesLargePackets: boolean;
  isDropReportDue: boolean;
}

export interface LanesOptions {
  readonly scheduler: Scheduler;
  readonly random: Random;
  /** Whether the node has a process that responds to pings. */
  readonly isRunning: (node: NodeId) => boolean;
  readonly reportUnreachable: (from: NodeId, to: NodeId) => void;
}

export class Lanes {
  /** The time for which a large entry occupies a bulk lane. */
  largeEntryMs = 0;
  readonly #options: LanesOptions;
  readonly #links = new Map<NodeId, Map<NodeId, Link>>();

  constructor(options: LanesOptions) {
    this.#options = options;
  }

  /** The pings of the bulk lane are padded, so the loss of large packets stalls it even if all entries are small. */
  lose(what: LinkLoss, from: NodeId, to: NodeId): void {
    const { scheduler, random, reportUnreachable } = this.#options;
    const link = this.#link(from, to);
    const lane = what === 'control lane' ? link.control : link.bulk;
    lane.state = 'stalled';
    link.losesLargePackets ||= what === 'large packets';
    const timeOutLater = () =>
      scheduler.after(PEER_PING_MS * random.between(PEER_STALLED_PINGS, PEER_DEAD_PINGS), () => {
        if (lane.state !== 'stalled') return;
        reportUnreachable(from, to);
        if (what === 'large packets') timeOutLater();
        else lane.state = 'closed';
      });
    timeOutLater();
  }

  heal(): void {
    this.largeEntryMs = 0;
    for (const link of [...this.#links.values()].flatMap((links) => [...links.values()])) {
      link.losesLargePackets = false;
      for (const lane of [link.control, link.bulk]) {
        lane.state = 'working';
        lane.busyUntil = 0;
      }
    }
  }

  progress(from: NodeId, to: NodeId): LaneProgress {
    const { scheduler, isRunning } = this.#options;
    const { control, bulk } = this.#link(from, to);
    for (const lane of isRunning(to) ? [control, bulk] : []) {
      if (lane.state === 'working') lane.ping = Math.floor((scheduler.now + lane.pingPhaseMs) / PEER_PING_MS);
    }
    return { control: control.ping, bulk: bulk.ping };
  }

  /** Whether a response of this size is lost. Peer requests do not use the lanes, but they do use the link. */
  losesResponse(from: NodeId, to: NodeId, bytes: number): boolean {
    return bytes > SMALL_BYTES_MAX && this.#link(from, to).losesLargePackets;
  }

  /** Calls `arrive` after `delayMs` and after the earlier messages of the lane, unless the lane has stopped. */
  carry(message: PeerMessage, delayMs: number, arrive: () => void): void {
    const { scheduler, reportUnreachable } = this.#options;
    const { from, to } = message.message;
    const link = this.#link(from, to);
    const lane = 'entries' in message ? link.bulk : link.control;
    if (lane.state === 'working') {
      const large = 'entries' in message ? message.entries.filter(({ payload }) => payload.length > SMALL_BYTES_MAX).length : 0;
      lane.busyUntil = Math.max(lane.busyUntil, scheduler.now + delayMs) + large * this.largeEntryMs;
      scheduler.at(lane.busyUntil, arrive);
    } else if (lane === link.bulk && lane.state === 'closed' && !link.isDropReportDue) {
      link.isDropReportDue = true;
      scheduler.after(PEER_DROP_REPORT_MS, () => {
        link.isDropReportDue = false;
        reportUnreachable(from, to);
      });
    }
  }

  #link(from: NodeId, to: NodeId): Link {
    const known = this.#links.get(from)?.get(to);
    if (known !== undefined) return known;
    const lane = (): Lane => ({ state: 'working', busyUntil: 0, ping: 0, pingPhaseMs: this.#options.random.between(0, PEER_PING_MS) });
    const link = { control: lane(), bulk: lane(), losesLargePackets: false, isDropReportDue: false };
    this.#links.set(from, (this.#links.get(from) ?? new Map<NodeId, Link>()).set(to, link));
    return link;
  }
}
